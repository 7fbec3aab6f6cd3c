"""The mode `prune`: the inputs in the store become as few as will do."""

import argparse
import sys
import time

from harness.campaign import called
from harness.campaign.build import built_program
from harness.campaign.commands.options import (add_program, add_store,
                                               at_least_one)
from harness.campaign.engines import targets
from harness.campaign.engines.fuzzers import Fuzzer
from harness.campaign.inputs import Inputs
from harness.campaign.program import Program
from harness.campaign.store import Refused, Store
from harness.support import units
from harness.support.installation import HAS_CHECKOUT, needs_checkout

DESCRIPTION = """Replays the new inputs of the fuzz targets twice: those that
fall or disagree are set aside in quarantine/, the others join the corpus. Of
this a set is kept that covers all that it covers, but for what takes too long:
every slice of a campaign begins by reading it. Slow and huge inputs are
named."""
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
    old = [name for name, run in store.runs().items()
           if run["ended"] < time.time() - days * 86400]
    for name in old:
        (store.path / f"runs/{name}.json").unlink(missing_ok=True)
    return len(old)


def prune(store, fuzzers, budget, say):
    for fuzzer in fuzzers:
        inputs = Inputs(store, fuzzer, say)
        new = inputs.hatch()
        before, after = inputs.cover()
        gone = inputs.spare(budget)
        slow = f"; {gone} took too long" * bool(gone)
        say(f"{fuzzer.name}: {new} new inputs, {after - gone} of {before} "
            f"kept{slow}")


def main(words, _):
    parser = argparse.ArgumentParser(
        prog=f"{called.CAMPAIGN} prune", description=DESCRIPTION)
    add_store(parser)
    add_program(parser)
    parser.add_argument("--days", type=at_least_one, default=DAYS, metavar="N",
                        help="how long records of campaigns are kept (90)")
    parser.add_argument("--budget", type=units.seconds, default=BUDGET,
                        metavar="TIME", help="that reading all inputs of a "
                        "target may take (30s)")
    options = parser.parse_args(words)
    try:
        store = Store(options.store)
        print(f"{forget_campaigns(store, options.days)} campaigns are older "
              f"than {options.days} days: their records went")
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
