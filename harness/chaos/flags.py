"""The flags that shape a trial, which `chaos` and `campaign --server` share."""

import argparse

from harness.chaos.supervised.trace import MEMBERS_MAX, SECONDS_MAX
from harness.support import units

REPEAT_EVERY = 20
PACE_MAX = 1000


def add_trial(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--trial",
        dest="round_seconds",
        type=units.seconds,
        metavar="TIME",
        help="duration of each trial (default: 1m, or with --server 20 election timeouts)",
    )
    parser.add_argument(
        "--faults",
        default="",
        metavar="LIST",
        help="faults to inject, like kill,cut; --faults=-power means all except power (default: all)",
    )
    parser.add_argument(
        "--pace",
        type=float,
        default=1,
        metavar="N",
        help="inject and heal faults N times as fast (default: 1)",
    )
    parser.add_argument("--members", type=int, default=3, metavar="N", help="cluster size (default: 3)")
    parser.add_argument(
        "--clients", type=int, default=5, metavar="N", help="number of concurrent clients (default: 5)"
    )
    parser.add_argument(
        "--repeat-every",
        type=units.count,
        metavar="N",
        help=f"with --server: check that every Nth trial repeats (default: {REPEAT_EVERY})",
    )


def check_trial(parser: argparse.ArgumentParser, options: argparse.Namespace) -> None:
    """Exits if a value is out of range."""
    if options.members < 1 or options.clients < 1:
        parser.error("--members and --clients must be at least 1")
    if not options.pace > 0:
        parser.error("--pace must be greater than 0")
    if options.members > MEMBERS_MAX or options.pace > PACE_MAX or (options.round_seconds or 0) > SECONDS_MAX:
        parser.error(f"the limits are --members {MEMBERS_MAX}, --pace {PACE_MAX} and --trial {SECONDS_MAX}s")
    options.repeat_every = options.repeat_every or REPEAT_EVERY
