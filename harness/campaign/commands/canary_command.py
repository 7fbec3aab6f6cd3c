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
from harness.campaign.engines.strategies import Strategy, strategies_of
from harness.campaign.program import Program
from harness.campaign.progress import Progress
from harness.campaign.store import Refused, Store
from harness.support import units

PLANTED = "//harness:planted_raftproof"  # With the bug votes_for_any_log.
FALLS = "elected_by_its_log"
SECONDS = 60
DESCRIPTION = f"""Checks that campaigns can find bugs. Runs a campaign on a
mutant of the library, with a temporary store, and expects a violation of
{FALLS}."""
EXIT_CODES = """Exit codes: 0 the violation was found, 2 bad usage or input, 3
the violation was not found."""


def find(program, options, progress):
    """Returns the fall, or None, and the seconds that it took."""
    with tempfile.TemporaryDirectory() as folder:
        store = Store(pathlib.Path(folder), progress.say)
        engines = [Strategy(name, program, ["--until-violation"])
                   for name in strategies_of(program)]
        campaign = Campaign(store, Plan(
            seconds=options.seconds, jobs=options.jobs, until_violation=True,
            mode="canary"),
                            engines, program.build, progress)
        run = campaign.run()
        found = [fall for fall in store.falls().values()
                 if fall["signature"].startswith(options.falls + ":")]
        campaign.close()
    return next(iter(found), None), run["ended"] - run["began"]


def main(words, _):
    parser = argparse.ArgumentParser(
        prog=f"{called.CAMPAIGN} canary", description=DESCRIPTION,
        epilog=EXIT_CODES)
    parser.add_argument("--jobs", type=at_least_one, default=1, metavar="N",
                        help="parallel processes (default: 1)")
    parser.add_argument("--for", dest="seconds", type=units.seconds,
                        default=SECONDS, metavar="TIME",
                        help="time limit (default: 1m)")
    parser.add_argument("--falls", default=FALLS, metavar="INVARIANT",
                        help="the invariant that the mutant given by --program "
                        "must violate")
    add_program(parser)
    options = parser.parse_args(words)
    try:
        if not options.program:
            require_checkout("this mode")
        program = Program(options.program or built("--config=opt", PLANTED)[0])
        fall, seconds = find(program, options, Progress())
    except (Refused, OSError) as refused:
        print(f"{called.CAMPAIGN} canary: {refused}", file=sys.stderr)
        return finish.REFUSED
    if fall is None:
        print(f"Canary failed: no violation of {options.falls} in "
              f"{seconds:.0f} s, so campaigns may miss real bugs")
        return finish.UNFIT
    print(f"Canary passed: {falls.sample(fall)['engine']} found the injected "
          f"bug after {seconds:.1f} s\n  {wording.title(fall)}")
    return finish.GOOD
