"""Sets up and builds what is missing, then tries to break the library, and
remembers what it found.

    ci/campaign [--for 10m] [--jobs N] [OPTION...]
    ci/campaign batch --slurm N --for 8h --store DIR
    ci/campaign MODE ...

Runs for one minute, on all cores, unless told otherwise. Options that are not
listed here go to `raftproof run`: ci/campaign run --help names them.

Modes, each with a --help of its own:
    batch     look for falls until the time is over; so it is without a mode
    pr        ten minutes for a change, spent where it is
    coverage  which code each engine reaches; `pr` and `report` use it
    canary    a planted bug must be found, or campaigns say nothing
    prune     as few inputs of the fuzz targets as cover what all do
    merge     add what other stores know: of other machines, or of last night
    report    a page and files for other tools of what the store knows
    trace     one fall: replay, view, minimize, bisect, promote

These need a checkout of the source code: pr, coverage, canary, fuzz targets,
trace --bisect and trace --promote.

Exit codes: 0 nothing new (interrupted or not); 1 a fall that is new, or that
was mended and came back; 2 bad usage; 3 a milestone that must be reached was
not, or an engine died.
"""

import importlib
import sys

from harness.campaign import called
from harness.support.installation import with_local_commands

MODES = {"batch": "batch", "pr": "pr_command", "coverage": "coverage_command",
         "canary": "canary_command", "prune": "prune_command",
         "merge": "merge_command", "report": "report_command",
         "trace": "trace_command"}


def main():
    words = sys.argv[1:]
    mode = "batch"
    if words and words[0] == "run":  # As `raftproof run` is called.
        words = words[1:]
        if {"-h", "--help"} & set(words):
            from harness.campaign.build import built_program
            from harness.campaign.program import Program
            built = (words[words.index("--program") + 1]
                     if "--program" in words[:-1] else built_program())
            return Program(built).run("run", "--help").returncode
    elif words and not words[0].startswith("-"):
        mode, *words = words
        if mode not in MODES:
            print(f"{called.CAMPAIGN}: there is no mode {mode}; there are: "
                  f"{' '.join(MODES)}", file=sys.stderr)
            return 2
    return importlib.import_module(
        f"harness.campaign.commands.{MODES[mode]}").main(
            words, with_local_commands(__doc__))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:  # While it built: a campaign ends in good order.
        print(f"{called.CAMPAIGN}: interrupted", file=sys.stderr)
        sys.exit(130)  # Not 1: nothing fell.
