"""The options of `raftproof run` that `rapidcheck` and `explore` take too."""

import argparse
from collections.abc import Sequence

from harness.campaign.program import Program

NAMES = ("subject", "reply-timeout", "set", "ignore", "known", "without", "with", "level",
         "watchdog")


def shared_options(program: Program, run_options: Sequence[str]) -> list[str]:
    """Those that select the cluster and the checks. `run` has accepted them."""
    parser = argparse.ArgumentParser(add_help=False, allow_abbrev=False)
    parser.add_argument("--nodes", dest="set", action="append", type="nodes={}".format)
    for name in NAMES:
        parser.add_argument(f"--{name}", dest=name, action="extend", nargs="+")
    given = vars(parser.parse_known_args(run_options)[0])
    if given["watchdog"] and not program.takes("explore", "--watchdog"):
        given["watchdog"] = None
    return [*(word for name in NAMES for value in given[name] or ()
              for word in (f"--{name}", value)), *{"--isolate"} & set(run_options)]
