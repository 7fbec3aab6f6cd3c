"""The options of ci/campaign. What is not listed goes to `raftproof run`."""

import argparse
import os
import pathlib
import re

from harness.campaign import called
from harness.campaign.acknowledged import folder_of
from harness.campaign.store import USUAL
from harness.campaign.subject import add_subject
from harness.support import units
from harness.support.command_line import Parser

DETAILS = f"""Other options go to the simulator, and `{called.CAMPAIGN} run
--help-all` lists them. Arguments after `--` go to libFuzzer."""
EXIT_CODES = """\
Exit codes:
    0    no violation, or only acknowledged ones
    1    a violation, in the search or in the replay of a stored trace
    2    bad usage or input
    3    inconclusive: the campaign was interrupted, an engine failed, the
         disk was full, the store was damaged, a stored trace is stale, a
         required coverage goal was not reached, or known violations ended
         most runs
    130  interrupted before the campaign started"""


def shard(text):
    """The pair of `3/10`; a type for argparse."""
    match = re.fullmatch(r"(\d{1,4})/(\d{1,4})", text)
    if not match or not 1 <= int(match[1]) <= int(match[2]):
        raise argparse.ArgumentTypeError(
            f"must be I/N with I from 1 to N, like 3/10, not '{text}'")
    return int(match[1]), int(match[2])


def seed(text):
    if not re.fullmatch(r"\d{1,19}", text) or int(text) >= 2**63:
        raise argparse.ArgumentTypeError(
            f"must be a number from 0 to 2^63 - 1, not '{text}'")
    return int(text)


def at_least_one(text):
    if not re.fullmatch(r"\d{1,18}", text) or not int(text):
        raise argparse.ArgumentTypeError(f"must be 1 or more, not '{text}'")
    return int(text)


def names(text):
    return [name for name in text.split(",") if name]


def add_store(parser):
    parser.add_argument("--store", type=pathlib.Path, default=USUAL,
                        metavar="DIR", help="the folder that holds violations, "
                        "coverage and fuzz inputs (default: out/campaign, or "
                        "out/campaign-NAME for a state machine or a subject)")


def add_program(parser, of="raftproof"):
    parser.add_argument("--program", type=pathlib.Path, metavar="FILE",
                        help=f"a state machine's program, or another build of {of}")


def add_build(parser):
    parser.add_argument("--build", metavar="COMMAND",
                        help="the shell command that builds --program or --subject; it "
                        "runs in a clone of your repository at each commit")


def add_minimize_for(parser):
    parser.add_argument("--minimize-for", type=units.seconds, metavar="TIME",
                        help="time limit for minimizing one violation of the "
                        "subject (default: 30s) or the server (2m)")


def parser_of_campaigns(description, common="", usual="1m"):
    """`common` adds to the options of --help. `usual` is the default time."""
    parser = Parser(
        called.CAMPAIGN, description,
        common=f"--for --jobs --store --acknowledged --program --subject {common}",
        details=DETAILS, epilog=EXIT_CODES, allow_abbrev=False)
    parser.add_argument("--for", dest="seconds", type=units.seconds,
                        metavar="TIME", help="how long to test, not counting "
                        f"the build, like 30s, 10m or 8h (default: {usual})")
    parser.add_argument("--jobs", type=at_least_one, default=os.cpu_count(),
                        metavar="N", help="parallel processes (default: one "
                        "per core)")
    add_store(parser)
    parser.add_argument("--seed", type=seed, metavar="N",
                        help="the campaign's seed, which determines the seeds "
                        "of its runs (default: random)")
    parser.add_argument("--shard", type=shard, default=(1, 1), metavar="I/N",
                        help="run shard I of N; give every shard the same "
                        "--seed")
    parser.add_argument("--engines", type=names, metavar="A,B",
                        help="engines to run: `mixed` (a plain `run`), a strategy, "
                        "`guided` (the guided search of the core), `node` (the "
                        "threaded node), `server` (whole servers in virtual time), "
                        "`rapidcheck`, `explore` (the model checker), or a fuzz "
                        "target (TARGET-fast omits the sanitizers, TARGET-afl "
                        "uses AFL++). `strategies`, `fuzz` and `lin` name "
                        "groups, and `all` the engines of a long campaign. Default: "
                        "`mixed`, `node`, `rapidcheck`, `explore`, and `server` if "
                        "it is built; with --for 10m or more, also the fuzz targets")
    parser.add_argument("--strategy", help="run only this strategy")
    parser.add_argument("--runs", type=units.count, default=0, metavar="N",
                        help="stop after N runs")
    parser.add_argument("--actions", type=units.count, default=0, metavar="N",
                        help="stop after about N actions, like 20M")
    parser.add_argument("--until-violation", action="store_true",
                        help="stop at the first violation that is not acknowledged")
    parser.add_argument("--acknowledged", type=folder_of, metavar="DIR",
                        help="excuse the signature of each trace in DIR while that "
                        "trace fails with it; `trace --acknowledge` adds one")
    parser.add_argument("--no-minimize", action="store_true",
                        help="do not minimize failing traces")
    parser.add_argument("--counters", action="store_true",
                        help="print how often each coverage goal was reached")
    parser.add_argument("--json", action="store_true",
                        help="print the summary as one JSON object")
    parser.add_argument("--out", type=pathlib.Path, metavar="DIR",
                        help="also copy the traces of the failing violations to DIR")
    add_program(parser)
    add_subject(parser, "to test instead of Raftproof's library")
    add_minimize_for(parser)
    return parser
