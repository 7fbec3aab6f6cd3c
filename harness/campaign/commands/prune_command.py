"""The mode `prune`: the inputs in the store become as few as will do."""

import sys
import time

from harness.campaign import called, seeds, trace_set
from harness.campaign.build import built_program
from harness.campaign.commands.options import (add_program, add_store,
                                               at_least_one)
from harness.campaign.engines import targets
from harness.campaign.engines.fuzzers import Fuzzer
from harness.campaign.inputs import Inputs
from harness.campaign.program import Program
from harness.campaign.store import Refused, Store
from harness.campaign.wording import count
from harness.support import units
from harness.support.command_line import Parser
from harness.support.installation import HAS_CHECKOUT, needs_checkout

DESCRIPTION = f"""Minimizes the fuzz corpus, and deletes old campaign records and surplus traces.

    {called.CAMPAIGN} prune --days 30

Each new input is replayed twice: failing and nondeterministic inputs move to
quarantine/, and the others join the corpus. The corpus is then reduced to a set
with the same coverage. A slice replays only a part of a slow corpus, so inputs
are also dropped until the corpus fits --budget. Slow and very large inputs are
listed."""
EXIT_CODES = "Exit codes: 0 success, 2 bad usage or a failed build."
BUDGET = 30  # Seconds.
DAYS = 90


def kept_targets(store):
    """Those that have left inputs, and are still there."""
    return sorted({path.name for folder in ("corpus", "incubating")
                   for path in (store.path / folder).iterdir()} &
                  targets.targets().keys())


def forget_campaigns(store, days):
    """Removes the records of campaigns that ended so long ago. What fell and
    what was seen stays; seeds are drawn from so many that none comes twice."""
    stored = store.runs()
    old = {name for name, run in stored.items() if run["ended"] < time.time() - days * 86400}
    windows = {name: seeds.path_of(run["start"], run["shard"][0]) for name, run in stored.items()}
    unused = {windows[name] for name in old} - {windows[name] for name in stored.keys() - old}
    for path in *(f"runs/{name}.json" for name in old), *unused:
        (store.path / path).unlink(missing_ok=True)
    return len(old)


def prune(store, fuzzers, budget, say):
    for fuzzer in fuzzers:
        inputs = Inputs(store, fuzzer, say)
        new = inputs.hatch()
        before, after = inputs.cover()
        gone = inputs.spare(budget)
        slow = f"; dropped {gone} to fit --budget" * bool(gone)
        say(f"{fuzzer.name}: {count(new, 'new input')}, kept {after - gone} "
            f"of {before}{slow}")


def main(words, _):
    parser = Parser(f"{called.CAMPAIGN} prune", DESCRIPTION, epilog=EXIT_CODES)
    add_store(parser)
    add_program(parser)
    parser.add_argument("--days", type=at_least_one, default=DAYS, metavar="N",
                        help="delete campaign records older than N days "
                        "(default: 90)")
    parser.add_argument("--budget", type=units.seconds, default=BUDGET,
                        metavar="TIME", help="time limit for replaying the "
                        "corpus of one target (default: 30s)")
    options = parser.parse_args(words)
    try:
        store = Store(options.store)
        for name in trace_set.violations(store):
            trace_set.trim(store, name)
        deleted = forget_campaigns(store, options.days)
        print(f"deleted {count(deleted, 'campaign record')} older than "
              f"{count(options.days, 'day')}")
        if not HAS_CHECKOUT:
            print("Fuzz inputs are unchanged:", needs_checkout("pruning them"))
            return 0
        names = kept_targets(store)
        program = Program(options.program or built_program())
        binaries = targets.build_them(names, targets.targets())
    except (Refused, OSError) as refused:
        print(f"{called.CAMPAIGN} prune: {refused}", file=sys.stderr)
        return 2
    prune(store, [Fuzzer(name, path, store, program)
                  for name, path in binaries.items()], options.budget, print)
    return 0
