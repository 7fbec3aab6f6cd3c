"""The mode `canary`: a campaign that does not find a planted bug is itself
ill."""

import argparse
import pathlib
import sys
import tempfile

from harness.campaign import called, falls, finish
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
DESCRIPTION = f"""Runs a campaign on a library with a planted bug, in a store of
its own, until {FALLS} falls. Exit code 3 if it does not: then no campaign says
anything."""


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
        prog=f"{called.CAMPAIGN} canary", description=DESCRIPTION)
    parser.add_argument("--jobs", type=at_least_one, default=1, metavar="N",
                        help="processes at a time (1)")
    parser.add_argument("--for", dest="seconds", type=units.seconds,
                        default=SECONDS, metavar="TIME", help="at most (1m)")
    parser.add_argument("--falls", default=FALLS, metavar="INVARIANT",
                        help="what must fall with another --program")
    add_program(parser)
    options = parser.parse_args(words)
    try:
        if not options.program:
            require_checkout("this mode")
        program = Program(options.program or built("--config=opt", PLANTED)[0])
    except (Refused, OSError) as refused:
        print(f"{called.CAMPAIGN} canary: {refused}", file=sys.stderr)
        return finish.REFUSED
    fall, seconds = find(program, options, Progress())
    if fall is None:
        print(f"{options.falls} did not fall in {seconds:.0f} s, though a bug "
              "is planted: campaigns find nothing")
        return finish.UNFIT
    print(f"found after {seconds:.1f} s by {falls.sample(fall)['engine']}: "
          f"{fall['signature']}")
    return finish.GOOD
