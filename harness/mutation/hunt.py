"""Checks that the test engines find injected bugs, called mutants.

    ci/hunt votes_for_any_log --engines all
    ci/hunt --random 100 --seed 7 raft/log
    ci/hunt --traces
"""

import argparse
import subprocess
import sys
import time

from harness.campaign.commands.options import names, seed
from harness.campaign.engines.strategies import SERVER
from harness.campaign.engines.table import Unknown
from harness.campaign.store import Refused
from harness.mutation import (
    mutant_tests,
    named_hunt,
    random_hunt,
    regression_traces,
)
from harness.mutation.bugs import read_mutants
from harness.mutation.contenders import CAMPAIGN
from harness.mutation.mutant_programs import NoReport
from harness.support import children, command_line, locks, token_mutants, units
from harness.support.building import Failed
from harness.support.paths import ROOT
from harness.support.stored_traces import Unreadable

DETAILS = """\
The mutants of corpus/bugs/ are searched for one at a time, with the options of `raftproof run`
in their `# run:` line. The default engine, `mixed`, is a plain `raftproof run`. Mutants of the
transport and the server always meet the engine `server` instead. Traces, explanations and logs
are saved as out/hunt/MUTANT/ENGINE.*.

Random mutants change one token, and meet all engines and then the unit tests. Survivors are saved
as patches in out/hunt/random/. They affect the exit code only through --floor."""
EXIT_CODES = ("Exit codes: 0 all scored mutants were found, 1 a mutant was missed or another check failed, "
              "2 bad usage.")
SECONDS = 60
SECONDS_WITH_ACTIONS = 3600
SEARCHES = ("seed", "engines", "seconds", "actions", "json")
# The options of each mode. The first one that is given selects it, and None is the default.
MODES = {"traces": (), "tests": (), "random": (*SEARCHES, "same_as", "floor", "no_tests"),
         None: (*SEARCHES, "no_options", "relink", "store", "keep")}


def parser_of() -> argparse.ArgumentParser:
    parser = command_line.Parser(
        "ci/hunt", __doc__, "--engines --for --actions --seed --no-options --store --keep --traces --tests "
        "--random --json", DETAILS, epilog=EXIT_CODES)
    add = parser.add_argument
    add("name", nargs="*", help="mutants to test (default: all); with --random, files or folders of raft/ "
        "(default: raft/core)")
    add("--engines", type=names, metavar="A,B", help="engines, or `all` (default: mixed, and with --random all)")
    add("--for", dest="seconds", type=units.seconds, metavar="TIME",
        help="time limit per search, like 10m (default: 60s, 30s with --random, 1h with --actions)")
    add("--actions", type=units.count, default=0, metavar="N", help="action limit per search, like 20M")
    add("--seed", type=seed, metavar="S",
        help="seed of the searches (default: 1); with --random, it selects the mutants (default: the time)")
    add("--no-options", action="store_true", help="run the default campaign, without the mutants' special options")
    add("--store", action="store_true", help="update the tested rows of corpus/bugs/scoreboard.json")
    add("--keep", action="store_true", help="save minimized traces as regression tests")
    add("--relink", action="store_true", help="use the default build, not the optimized one")
    add("--traces", action="store_true", help="only replay the regression traces on their mutants")
    add("--tests", action="store_true", help="only run the canaries, and the tests that the patches name")
    add("--random", type=units.count, metavar="N", help="generate and test N random mutants")
    add("--same-as", metavar="FILE",
        help="with --random: take the mutants from an earlier --json, as far as their lines still exist")
    add("--floor", type=int, default=0, metavar="PERCENT",
        help="with --random: fail if the engines detect a smaller share of the mutants")
    add("--no-tests", action="store_true", help="with --random: run only the engines")
    add("--json", metavar="FILE", help="also write the results to FILE as JSON")
    return parser


def parse(parser: argparse.ArgumentParser) -> argparse.Namespace:
    options = parser.parse_intermixed_args()
    mode = next(mode for mode in MODES if mode is None or getattr(options, mode))
    for key, value in vars(options).items():
        if key not in ("name", mode, *MODES[mode]) and value != parser.get_default(key):
            flag = "--for" if key == "seconds" else f"--{key.replace('_', '-')}"
            parser.error(f"{flag} does not work with --{mode}" if mode else f"{flag} needs --random")
    if options.same_as and (options.name or options.seed is not None):
        parser.error("--same-as selects the mutants; omit the paths and --seed")
    if options.no_options and options.engines:
        parser.error("--no-options selects the engines of a default campaign")
    if options.seed is None:
        options.seed = int(time.time()) if options.random else 1
    options.seconds = options.seconds or (
        SECONDS_WITH_ACTIONS if options.actions else random_hunt.SECONDS if options.random else SECONDS)
    return options


def hunt_at_random(options: argparse.Namespace) -> int:
    try:
        candidates = random_hunt.earlier_mutants(options.same_as) if options.same_as else token_mutants.shuffled(
            ROOT, random_hunt.sources_below(options.name or random_hunt.DEFAULT_PATHS), options.seed)
    except ValueError as error:
        raise Unknown(error) from None
    if not candidates:
        raise Unknown("there is no line to mutate")
    subprocess.run([ROOT / "ci/setup"], check=True)
    with locks.exclusive("hunt"):
        return random_hunt.run(options, candidates)


def hunt_by_name(options: argparse.Namespace) -> int:
    try:
        bugs = read_mutants(ROOT / "corpus/bugs", options.name)
    except ValueError as error:
        raise Unknown(f"{error}; `ci/raftproof bugs` lists the mutants") from None
    if options.traces or options.tests:
        subprocess.run([ROOT / "ci/setup", "--build"], check=True)
        return mutant_tests.check(bugs) if options.tests else regression_traces.check_on_mutants(bugs)
    for bug in bugs:
        if options.no_options:
            options.engines = [CAMPAIGN]
            bug.header.pop("run", None)
        elif options.engines == [SERVER]:
            bug.header["engine"] = SERVER
    subprocess.run([ROOT / "ci/setup", "--fuzz"], check=True)
    with locks.exclusive("hunt"):
        return named_hunt.run(options, bugs)


def main() -> None:
    parser = parser_of()
    options = parse(parser)
    try:
        sys.exit(hunt_at_random(options) if options.random else hunt_by_name(options))
    except Unknown as error:
        parser.exit(2, f"ci/hunt: {error}\n")
    except (Failed, NoReport, Refused, Unreadable) as error:
        sys.exit(f"ci/hunt: {error}")


if __name__ == "__main__":
    children.run_tool("ci/hunt", main)
