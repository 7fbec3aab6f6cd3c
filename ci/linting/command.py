"""Runs the linters on every source file that is not exempt.

    ci/lint                   the whole tree, untracked files included
    ci/lint raft/log ci/x.py  only these files and folders

C and C++: clang-format and clang-tidy. Python: ruff, and mypy except on tests.
Shell: shellcheck. Go: gofmt and go vet. ci/linting/exempt.txt lists the exempt
files.

Missing linters are installed: ruff from conda-forge (this needs micromamba,
mamba or conda), the others by `ci/setup --lint`.

The last line is `N passed, N failed`, counting each linter on each file. The
exit code is 1 if a check failed, and 2 for a bad argument or a missing tool.
"""

import argparse
import concurrent.futures
import os
import pathlib
import sys
import tempfile

from ci.linting import linters, sources, tidy, tools
from ci.linting.precompiled import Precompiled
from harness.support import children
from harness.support.command_line import Parser

BATCHES_TO_PRECOMPILE = 6  # Fewer do not repay it.


def parse() -> argparse.Namespace:
    parser = Parser("ci/lint", __doc__)
    parser.add_argument("paths", nargs="*", type=pathlib.Path, metavar="PATH",
                        help="files and folders to lint (the whole tree)")
    parser.add_argument("--jobs", type=int, metavar="N",
                        default=len(os.sched_getaffinity(0)),
                        help="checks that run at once (one per core)")
    options = parser.parse_args()
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    return options


def run(checks: list[linters.Check], jobs: int) -> int:
    """Prints the findings of each failed check. Returns how many failed."""
    failed = 0
    with (tempfile.TemporaryDirectory(dir=tools.WORK) as scratch,
          concurrent.futures.ThreadPoolExecutor(jobs) as pool):
        try:
            batches = tidy.batches([check.path for check in checks
                                    if check.linter == "clang-tidy"])
            precompiled = (Precompiled(pathlib.Path(scratch))
                           if len(batches) >= BATCHES_TO_PRECOMPILE else None)
            cleared = {("clang-tidy", path)
                       for paths in pool.map(tidy.cleared, batches, [precompiled] * len(batches))
                       for path in paths}
            checks = [check for check in checks
                      if (check.linter, check.path) not in cleared]
            for check, findings in zip(checks,
                                       pool.map(linters.Check.run, checks)):
                if findings is not None:
                    failed += 1
                    print(f"failed: {check.linter} {check.path}\n{findings}",
                          flush=True)
        finally:
            children.end_all()
    return failed


def main() -> None:
    options = parse()
    try:
        files, exempt = sources.select(options.paths)
        tools.install()
        checks = linters.checks_for(files)
        print(f"files to lint: {len(files)}, exempt: {exempt}", flush=True)
        failed = run(checks, options.jobs)
    except tools.LintError as error:
        print(f"ci/lint: {error}", file=sys.stderr)
        sys.exit(2)
    print(f"{len(checks) - failed} passed, {failed} failed")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    children.run_tool("ci/lint", main)
