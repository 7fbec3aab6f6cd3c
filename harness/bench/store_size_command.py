"""Checks kv_server with large stores. Takes minutes and 10 GB of memory.

    writes  bytes written per byte put, over 3 snapshots: at 1,000,000 keys
            at most 1.5 times as many as at 100,000
    limit   a store at its size limit returns 507, restarts, and brings a new
            member up to date; needs 15 GB in $TMPDIR

The last line is `N passed, N failed`. The exit code is 1 if a check failed,
and 2 if kv_server is not available.
"""

import argparse
import os
import pathlib
import subprocess
import sys

from harness.support import building, children

CHECKS = ("writes", "limit")


def build_server() -> pathlib.Path:
    subprocess.run([building.ROOT / "ci/setup", "--build"], check=True)
    label = "//raft/example/kv_server:kv_server"
    return building.build(label, config=("--config=opt",))[0]


def main() -> None:
    parser = argparse.ArgumentParser(
        prog="ci/store_size", description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", choices=CHECKS, help="run only this check")
    parser.add_argument("--server", type=pathlib.Path, metavar="FILE",
                        help="use this kv_server instead of building one")
    options = parser.parse_args()
    if options.server and not os.access(options.server, os.X_OK):
        parser.error(f"{options.server} is not a program")
    try:
        server = (options.server or build_server()).absolute()
    except (building.Failed, subprocess.CalledProcessError) as error:
        print(f"ci/store_size: {error}", file=sys.stderr)
        sys.exit(2)
    os.chdir(building.ROOT)
    os.execv(sys.executable, (sys.executable, "-m", "harness.bench.store_size",
                              server, *([options.only] if options.only else CHECKS)))


if __name__ == "__main__":
    children.run_tool("ci/store_size", main)
