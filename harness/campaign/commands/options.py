"""The options of ci/campaign. What is not listed goes to `raftproof run`."""

import argparse
import os
import pathlib
import re

from harness.campaign import called
from harness.campaign.store import USUAL
from harness.support import units


def shard(text):
    """The pair of `3/10`; a type for argparse."""
    match = re.fullmatch(r"(\d{1,4})/(\d{1,4})", text)
    if not match or not 1 <= int(match[1]) <= int(match[2]):
        raise argparse.ArgumentTypeError(
            f"must be a part of a whole like 3/10, not '{text}'")
    return int(match[1]), int(match[2])


def seed(text):
    if not re.fullmatch(r"\d{1,19}", text) or int(text) >= 2**63:
        raise argparse.ArgumentTypeError(
            f"must be a number from 0 to 2^63, not '{text}'")
    return int(text)


def at_least_one(text):
    if not re.fullmatch(r"\d{1,18}", text) or not int(text):
        raise argparse.ArgumentTypeError(f"must be 1 or more, not '{text}'")
    return int(text)


def names(text):
    return [name for name in text.split(",") if name]


def add_store(parser):
    parser.add_argument("--store", type=pathlib.Path, default=USUAL,
                        metavar="DIR", help="what campaigns remember "
                        "(out/campaign); a copy or a cache of it will do")


def add_program(parser, of="raftproof"):
    parser.add_argument("--program", type=pathlib.Path, metavar="FILE",
                        help=f"a build of {of} to use as it is")


def parser_of_campaigns(description, usual="1m"):
    """`usual` is how long they take if nobody says."""
    parser = argparse.ArgumentParser(
        prog=called.CAMPAIGN, allow_abbrev=False, description=description,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--for", dest="seconds", type=units.seconds,
                        metavar="TIME", help=f"like 30s, 10m, 8h ({usual}), "
                        "without building")
    parser.add_argument("--jobs", type=at_least_one, default=os.cpu_count(),
                        metavar="N", help="processes at a time (all cores)")
    add_store(parser)
    parser.add_argument("--resume", action="store_true",
                        help="go on from what the store knows: it always does")
    parser.add_argument("--seed", type=seed, metavar="N",
                        help="which seeds it runs (drawn anew, and printed)")
    parser.add_argument("--shard", type=shard, default=(1, 1), metavar="I/N",
                        help="this machine is the I-th of N that were given "
                        "the same --seed")
    parser.add_argument("--engines", type=names, metavar="A,B",
                        help="only these: strategies, fuzz targets (with -fast "
                        "without sanitizers, with -afl under AFL++), `explore`; "
                        "`strategies`, `fuzz` and `lin` are all of a kind "
                        "(strategies; from 10m on also explore and the fuzz "
                        "targets that are built)")
    parser.add_argument("--strategy", help="only this one")
    parser.add_argument("--runs", type=units.count, default=0, metavar="N",
                        help="no more than so many")
    parser.add_argument("--actions", type=units.count, default=0, metavar="N",
                        help="no new run after about so many, like 20M")
    parser.add_argument("--until-violation", action="store_true",
                        help="the first fall ends it, known or not")
    parser.add_argument("--no-minimize", action="store_true",
                        help="leave what fell as long as it is")
    parser.add_argument("--counters", action="store_true",
                        help="report each thing that was counted, too")
    parser.add_argument("--json", action="store_true",
                        help="the record of the campaign as one JSON object")
    parser.add_argument("--out", type=pathlib.Path, metavar="DIR",
                        help="copy the traces of new falls there, too")
    add_program(parser)
    return parser
