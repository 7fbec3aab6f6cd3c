"""The mode `canary`: the default campaign must find an injected bug."""

import pathlib
import sys
import tempfile

from harness.campaign import called, finish
from harness.campaign.build import built, require_checkout
from harness.campaign.campaign import Plan
from harness.campaign.commands.options import add_program
from harness.campaign.program import Program
from harness.campaign.store import Refused
from harness.mutation.contenders import CAMPAIGN, engines_of
from harness.mutation.search import CampaignSearch
from harness.mutation.sifting import sift
from harness.support import command_line, units

PLANTED = "//harness:planted_raftproof"  # With the bug votes_for_any_log.
FALLS = "elected_by_its_log"
# Programs with a mutant, and the invariant that each must violate.
MUTANTS = {PLANTED: FALLS, "//harness:planted_node_raftproof": "reads_are_fresh"}
DESCRIPTION = f"""Checks that campaigns can find bugs. Runs the default campaign on a mutant of the core and on one
of the threaded node, each with a temporary store, and expects their violations.

    {called.CAMPAIGN} canary --for 2m"""
EXIT_CODES = "Exit codes: 0 the violations were found, 2 bad usage or input, 3 a violation was not found."


def passes(path: pathlib.Path, invariant: str, seconds: float) -> bool:
    """Runs one canary, and prints its result. The program's mutant has no switch."""
    program = Program(path)
    with tempfile.TemporaryDirectory() as folder:
        sieve = sift([], CampaignSearch(program, engines_of(CAMPAIGN, program), pathlib.Path(folder)), Plan(seconds))
    for failure in sieve.unmodified:
        if failure.detail == invariant:
            print(f"Canary passed: {failure.engine} found the injected bug after {sieve.work.seconds:.1f} CPU s\n"
                  f"  {invariant}: {failure.evidence}")
            return True
        print(f"The campaign ended with {failure.detail}: {failure.evidence}")
    print(f"Canary failed: no violation of {invariant} in {seconds:.0f} s, so campaigns may miss real bugs")
    return False


def main(words: list[str], _: object) -> int:
    parser = command_line.Parser(f"{called.CAMPAIGN} canary", DESCRIPTION, epilog=EXIT_CODES)
    parser.add_argument("--for", dest="seconds", type=units.seconds, default=60, metavar="TIME",
                        help="time limit for each mutant (default: 1m)")
    parser.add_argument("--falls", default=FALLS, metavar="INVARIANT",
                        help="the invariant that the mutant given by --program must violate")
    add_program(parser)
    options = parser.parse_args(words)
    try:
        canaries = {options.program: options.falls}
        if not options.program:
            require_checkout("this mode")
            canaries = dict(zip(built("--config=opt", *MUTANTS), (MUTANTS | {PLANTED: options.falls}).values()))
        passed = [passes(path, invariant, options.seconds) for path, invariant in canaries.items()]
    except (Refused, OSError) as refused:
        print(f"{called.CAMPAIGN} canary: {refused}", file=sys.stderr)
        return int(finish.REFUSED)
    return int(finish.GOOD if all(passed) else finish.UNFIT)
