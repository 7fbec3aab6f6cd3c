"""The mode `canary`: a campaign that does not find a planted bug is itself
ill."""

import argparse
import pathlib
import sys
import tempfile

from harness.campaign import called, falls, finish, wording
from harness.campaign.build import built, require_checkout
from harness.campaign.campaign import Campaign, Plan
from harness.campaign.commands.options import add_program, at_least_one
from harness.campaign.engines import choose, table
from harness.campaign.program import Program
from harness.campaign.progress import Progress
from harness.campaign.store import Refused, Store
from harness.support import units

PLANTED = "//harness:planted_raftproof"  # With the bug votes_for_any_log.
FALLS = "elected_by_its_log"
# Programs with a mutant, and the invariant that each must violate.
MUTANTS = {PLANTED: FALLS,
           "//harness:planted_node_raftproof": "reads_are_fresh"}
SECONDS = 60
DESCRIPTION = """Checks that campaigns can find bugs. Runs the default campaign
on a mutant of the core and on one of the threaded node, each with a temporary
store, and expects their violations."""
EXIT_CODES = """Exit codes: 0 the violations were found, 2 bad usage or input, 3
a violation was not found."""


def find(program, invariant, options, progress):
    """Returns the fall, or None, and the seconds that it took."""
    with tempfile.TemporaryDirectory() as folder:
        store = Store(pathlib.Path(folder), progress.say)
        engines = choose.default_engines(
            table.Context(program, store, ["--until-violation"]), progress.say)
        campaign = Campaign(store, Plan(
            seconds=options.seconds, jobs=options.jobs, until_violation=True,
            mode="canary"),
                            engines, program.build, progress)
        run = campaign.run()
        found = [fall for fall in store.falls().values()
                 if fall["signature"].startswith(invariant + ":")]
        campaign.close()
    return next(iter(found), None), run["ended"] - run["began"]


def passes(path, invariant, options):
    """Runs one canary, and prints its result."""
    progress = Progress()
    fall, seconds = find(Program(path), invariant, options, progress)
    progress.clear()
    if fall is None:
        print(f"Canary failed: no violation of {invariant} in "
              f"{seconds:.0f} s, so campaigns may miss real bugs")
        return False
    print(f"Canary passed: {falls.sample(fall)['engine']} found the injected "
          f"bug after {seconds:.1f} s\n  {wording.title(fall)}")
    return True


def main(words, _):
    parser = argparse.ArgumentParser(
        prog=f"{called.CAMPAIGN} canary", description=DESCRIPTION,
        epilog=EXIT_CODES)
    parser.add_argument("--jobs", type=at_least_one, default=1, metavar="N",
                        help="parallel processes (default: 1)")
    parser.add_argument("--for", dest="seconds", type=units.seconds,
                        default=SECONDS, metavar="TIME",
                        help="time limit for each mutant (default: 1m)")
    parser.add_argument("--falls", default=FALLS, metavar="INVARIANT",
                        help="the invariant that the mutant given by --program "
                        "must violate")
    add_program(parser)
    options = parser.parse_args(words)
    try:
        if options.program:
            canaries = [(options.program, options.falls)]
        else:
            require_checkout("this mode")
            mutants = {**MUTANTS, PLANTED: options.falls}
            canaries = zip(built("--config=opt", *mutants), mutants.values())
        passed = [passes(*canary, options) for canary in canaries]
    except (Refused, OSError) as refused:
        print(f"{called.CAMPAIGN} canary: {refused}", file=sys.stderr)
        return finish.REFUSED
    return finish.GOOD if all(passed) else finish.UNFIT
