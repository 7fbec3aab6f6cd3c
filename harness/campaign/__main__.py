"""The command line of campaigns: selects a mode and runs it."""

import gc
import importlib
import sys

from harness.campaign import called
from harness.support import pipes
from harness.support.command_line import HELP_FLAGS

DESCRIPTION = f"""\
Tests the library, a state machine, another Raft or a server under random faults,
and records the violations and the coverage in a store. In a checkout, it first builds whatever is missing.

    {called.CAMPAIGN} --for 10m
    {called.CAMPAIGN} --program ./bank
    {called.CAMPAIGN} --subject ./adapter
    {called.CAMPAIGN} --server mine.py

Modes (each has its own --help):
    batch     search for violations until the time is up (the default)
    pr        test a change, mostly with the engines that cover its code
    coverage  measure each engine's code coverage, for `pr` and `report`
    canary    check that a campaign finds an injected bug
    prune     minimize the fuzz corpus and delete old campaign records
    merge     add other stores to this one
    report    write the report as HTML, Markdown, JSON, JUnit XML and SARIF
    trace     replay, minimize, bisect, acknowledge or retire a violation

These need a checkout of the source code: coverage, canary, fuzz targets and
trace --promote."""
MODES = {"batch": "batch_mode",
         **{mode: f"commands.{mode}_command" for mode in (
             "pr", "coverage", "canary", "prune", "merge", "report", "trace")}}


def main():
    words = sys.argv[1:]
    mode = "batch"
    if words and words[0] == "run":  # As `raftproof run` is called.
        words = words[1:]
        if asked := HELP_FLAGS & set(words):
            from harness.campaign.build import built_program
            from harness.campaign.program import Program
            from harness.campaign.store import Refused
            try:
                built = (words[words.index("--program") + 1]
                         if "--program" in words[:-1] else built_program())
                return Program(built).run("run", *asked, shown=("stdout", "stderr")).code
            except (Refused, OSError) as refused:
                print(f"{called.CAMPAIGN}: {refused}", file=sys.stderr)
                return 2
    elif words and not words[0].startswith("-"):
        mode, *words = words
        if mode not in MODES:
            print(f"{called.CAMPAIGN}: unknown mode '{mode}'; choose from "
                  f"{', '.join(MODES)}", file=sys.stderr)
            return 2
    # Modules live until the end, so the garbage collector need not scan them.
    gc.disable()
    module = importlib.import_module(f"harness.campaign.{MODES[mode]}")
    gc.freeze()
    gc.enable()
    return module.main(words, DESCRIPTION)


if __name__ == "__main__":
    pipes.outlast_readers()
    try:
        sys.exit(main())
    except KeyboardInterrupt:  # While it built: a campaign ends in good order.
        print(f"{called.CAMPAIGN}: interrupted", file=sys.stderr)
        sys.exit(130)  # Not 1: nothing fell.
