"""The options of `raftproof run` that `rapidcheck` and `explore` take too."""

import argparse
from collections.abc import Sequence

NAMES = ("subject", "reply-timeout", "set", "ignore", "known", "without", "with", "level",
         "watchdog")
CONSTANT_RESULTS = "--allow-constant-results"  # `explore` has no use for it.


def parse(run_options: Sequence[str]) -> tuple[argparse.Namespace, list[str]]:
    parser = argparse.ArgumentParser(add_help=False, allow_abbrev=False)
    parser.add_argument("--nodes", dest="set", action="append", type="nodes={}".format)
    for name in NAMES:
        parser.add_argument(f"--{name}", dest=name, action="extend", nargs="+")
    return parser.parse_known_args(run_options)


def only_for_run(run_options: Sequence[str]) -> list[str]:
    """The options that those commands cannot follow."""
    return [word.partition("=")[0] for word in parse(run_options)[1]
            if word.startswith("--") and word not in ("--isolate", "--until-violation", CONSTANT_RESULTS)]


def shared_options(run_options: Sequence[str]) -> list[str]:
    """Those that select the cluster and the checks. `run` has accepted them."""
    given = vars(parse(run_options)[0])
    return [*(word for name in NAMES for value in given[name] or ()
              for word in (f"--{name}", value)), *{"--isolate"} & set(run_options)]
