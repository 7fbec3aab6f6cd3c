"""Checks kv_server with large stores. Takes minutes, 10 GB of memory, and 25 GB
in $TMPDIR.

    writes     bytes written per byte put, over 3 snapshots: at 1,000,000 keys
               at most 1.5 times as many as at 100,000
    limit      a store at its quota of 2 GB returns 507, restarts, and brings a
               new member up to date
    stream     a store of 3 GiB restarts and brings a new member up to date;
               peak memory is at most 1.3 times the steady state
    synthetic  a generated state of 5 GiB is saved, restored and transferred
    on-disk    a state of 1 GiB on disk is copied only for a new member, and a
               restart reads less than 5% of it

The last line is `N passed, N failed`. The exit code is 1 if a check failed,
and 2 if a program is not available.
"""

import argparse
import functools
import os
import pathlib
import subprocess
import sys
from collections.abc import Callable

from harness.bench import large_store, store_size
from harness.support import building, children
from raft.example.kv_server import processes

CHECKS = ("writes", "limit", "stream", "synthetic", "on-disk")
DEFAULT_MIB = {"stream": 3072, "synthetic": 5120, "on-disk": 1024}
PACKAGE = "//raft/example/kv_server"


@functools.cache
def build(label: str, *config: str) -> str:
    subprocess.run([building.ROOT / "ci/setup", "--build"], check=True)
    return str(building.build(label, config=config)[0])


def program(path: str) -> str:
    if not (os.path.isfile(path) and os.access(path, os.X_OK)):
        raise argparse.ArgumentTypeError(f"{path} is not a program")
    return str(pathlib.Path(path).absolute())


def prepare(name: str, options: argparse.Namespace) -> Callable[[], None]:
    """Builds what the check needs, and returns the check."""
    size = (options.mib or DEFAULT_MIB.get(name, 0)) << 20
    if name == "synthetic":
        test = options.state_test or build(f"{PACKAGE}:large_state_test")
        return lambda: large_store.check_synthetic(test, size)
    if name == "on-disk":
        test = build("//raft/cluster/node:state_on_disk_test")
        return lambda: large_store.check_on_disk(test, size)
    server = options.server or build(f"{PACKAGE}:kv_server", "--config=opt")
    if name == "writes":
        return lambda: store_size.check_writes(server)
    if name == "limit":
        return lambda: store_size.check_limit(server)
    return lambda: large_store.check_store(server, size)


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="ci/lib/run_module.sh harness.bench.store_size_command",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", choices=CHECKS, metavar="CHECK",
                        help="run only this check")
    parser.add_argument("--mib", type=int, metavar="N",
                        help="the size for stream, synthetic and on-disk, "
                        "in MiB")
    parser.add_argument("--server", type=program, metavar="FILE",
                        help="use this kv_server instead of building one")
    parser.add_argument("--state-test", type=program, metavar="FILE",
                        help="the same for large_state_test")
    options = parser.parse_args()
    if options.mib is not None and options.mib < 256:
        parser.error("--mib must be at least 256")
    return options


def main() -> None:
    options = parse()
    names = [options.only] if options.only else CHECKS
    try:
        checks = {name: prepare(name, options) for name in names}
    except (building.Failed, subprocess.CalledProcessError) as error:
        print(f"store_size: {error}", file=sys.stderr)
        sys.exit(2)
    # Saving, sending and restoring gigabytes takes minutes on a busy machine.
    processes.AWAIT_SECONDS = 600
    failed = 0
    for name, check in checks.items():
        try:
            check()
        except (AssertionError, OSError) as error:
            print(f"failed: {name}: {error}")
            failed += 1
    print(f"{len(checks) - failed} passed, {failed} failed")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    children.run_tool("store_size", main)
