"""The flags that `chaos` has for --server."""

import argparse
import math
import pathlib

from harness.chaos.supervised.description import shipped_names
from harness.chaos.supervised.faults import FAULTS
from harness.chaos.supervised.trace import MEMBERS_MAX, SECONDS_MAX
from harness.support.units import count

EPILOG = "faults with --server:" + "".join(
    f"\n  {name:10}{kind.help}" for name, kind in FAULTS.items()
)
REPEAT_EVERY = 20


def add(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--server",
        metavar="FILE",
        help="a Python file that describes the server, or one of: " + ", ".join(shipped_names()),
    )
    parser.add_argument(
        "--runs", type=count, metavar="N", help="with --server: stop after N trials, not 1m"
    )
    parser.add_argument(
        "--repeat-every",
        type=count,
        metavar="N",
        help=f"with --server: check that every Nth trial repeats (default: {REPEAT_EVERY})",
    )
    parser.add_argument(
        "--replay", type=pathlib.Path, metavar="FILE", help="with --server: run a failing trace"
    )


def check(parser: argparse.ArgumentParser, options: argparse.Namespace) -> None:
    """Exits if flags conflict, and sets the defaults of --server."""
    if options.server is None:
        if options.runs or options.repeat_every or options.replay:
            parser.error("--runs, --repeat-every and --replay need --server")
        return
    if options.record or options.subject != "kv_server" or options.build in ("asan", "tsan"):
        parser.error("--server works without --record, --subject and sanitizers")
    if (
        options.members > MEMBERS_MAX
        or options.pace > 1000
        or (options.round_seconds or 0) > SECONDS_MAX
    ):
        parser.error(
            f"--server takes at most {MEMBERS_MAX} members, --pace 1000 and --trial {SECONDS_MAX}s"
        )
    options.seconds = options.seconds or (math.inf if options.runs else 60)
    options.repeat_every = options.repeat_every or REPEAT_EVERY
