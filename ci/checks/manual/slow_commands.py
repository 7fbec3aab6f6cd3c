"""Runs the manual's `sh slow` blocks, with real builds and shortened times.

The commands run in a copy of the checkout, with a temporary home directory.
The last line is `N passed, N failed`, counted in pages.
"""

import argparse
import os
import pathlib
import subprocess
import sys
import tempfile

from ci.checks.manual import pages
from ci.checks.manual.session import Session, copy_checkout
from harness.support.paths import ROOT

INFO = "sh slow"
# --share is divided among all fuzz targets, and each must get past its seeds.
DURATIONS = {"--for": "30s", "--share": "5m"}
# Stops the Bazel server of the copy, and those of the copies that reference.py and
# similar commands make.
STOP_BAZEL = """. ci/lib/env.sh
for folder in . "$XDG_CACHE_HOME"/raftproof/*; do
  [[ ! -f $folder/.bazelrc ]] || (cd "$folder" && bazel shutdown)
done"""


def run(selected: list[pages.Page], scratch: pathlib.Path) -> int:
    """Returns the number of pages that failed."""
    checkout, home = scratch / "raftproof", scratch / "home"
    copy_checkout(ROOT, checkout)
    home.mkdir()
    environment = {"HOME": str(home), "XDG_CACHE_HOME": str(home / ".cache"),
                   "PYTHONPATH": ""}
    session = Session(checkout, scratch / "logs", environment, INFO, DURATIONS,
                      isolated=False)
    failed = 0
    try:
        for page in selected:
            print(page.path, flush=True)
            errors = list(session.errors(page))
            for error in errors:
                print(f"failed: {error}", flush=True)
            failed += bool(errors)
    finally:
        subprocess.run(("bash", "-c", STOP_BAZEL), cwd=checkout, check=False,
                       env={**os.environ, **environment})
    return failed


def main() -> int:
    available = {page.path: page for page in pages.manual(ROOT)
                 if any(block.info == INFO for block in page.blocks)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("page", nargs="*", help="such as README.md (all)")
    names = parser.parse_args().page or list(available)
    for name in names:
        if name not in available:
            parser.error(f"{name} is not a page with `{INFO}` blocks")
    with tempfile.TemporaryDirectory() as scratch:
        failed = run([available[name] for name in names], pathlib.Path(scratch))
    print(f"{len(names) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
