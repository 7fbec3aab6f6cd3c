"""Tests interoperability with etcd, and compares performance.

    ci/interop wal      each side reads and continues the other's log
    ci/interop cluster  kv_server and etcd's raftexample form one cluster
    ci/interop bench    compare the key-value server with etcd

`wal` checks that:
  - Raftproof and etcd can take turns writing random logs;
  - both write the same bytes when Raftproof's sync markers are off;
  - `raftproof wal verify` detects corruption in logs that etcd wrote;
  - Raftproof opens raftexample's data, before and after a kill -9.
Known cases in which etcd loses or resurrects data are counted. Any other
difference is a failure.

This command runs `ci/setup --interop` to install Debian's etcd packages. The
last line of `wal` and `cluster` is `N passed, N failed`.
"""

import os
import pathlib
import random
import shutil
import subprocess
import sys
import tempfile

from harness.interop import (cluster_stories, interop_logs, raftexample,
                             service_speed)
from harness.support import children, units
from harness.support.building import Failed, build, build_go
from harness.support.command_line import Parser
from harness.support.paths import ROOT

OUT = ROOT / "out/interop"


def refuse(why):
    print(f"ci/interop: {why}", file=sys.stderr)
    sys.exit(2)


def say(what):
    print(f"== {what}", flush=True)


def memory():
    """A folder where syncing costs nothing, if there is one with room for all
    that is tried."""
    shared = pathlib.Path("/dev/shm")
    if not shared.is_dir() or not os.access(shared, os.W_OK):
        return None
    return shared if shutil.disk_usage(shared).free > 4 << 30 else None


def wal(options):
    say("building")
    steps, raftproof = build("//harness/interop:log_steps",
                             "//harness:raftproof")
    etcds = build_go(OUT / "go_steps", "harness/interop/steps.go")
    example = build_go(OUT / "raftexample", raftexample.PACKAGE)
    programs = (steps, etcds)
    draw = random.Random(options.seed)
    tally = interop_logs.Tally()
    with tempfile.TemporaryDirectory(dir=memory()) as folder:
        say(f"{options.histories} random logs started by Raftproof, and "
            f"{options.histories} by etcd")
        interop_logs.try_histories(options.histories, draw, programs, folder,
                                   tally)
        say("identical bytes without sync markers")
        interop_logs.try_bytes(max(options.histories // 5, 1), draw, programs,
                               folder, tally)
        say("corrupt logs")
        interop_logs.try_damages(options.damages, draw, programs, raftproof,
                                 folder, tally)
        say("raftexample")
        interop_logs.try_example(example, steps, raftproof, folder, tally)
    for name, times in tally.differences.items():
        print(f"known difference ({times} times): {name}")
    print(f"{tally.passed} passed, {tally.failed} failed")
    sys.exit(1 if tally.failed else 0)


def cluster(_):
    say("building")
    server, raftproof = build("//raft/example/kv_server:kv_server",
                              "//harness:raftproof")
    example = build_go(OUT / "raftexample", raftexample.PACKAGE)
    say("mixed clusters")
    folder = OUT / "clusters"
    shutil.rmtree(folder, ignore_errors=True)
    sys.exit(cluster_stories.run(example, server, raftproof, folder))


def bench(options):
    wal, load, server = build(
        "//harness/bench:wal_bench", "//harness/bench:kv_load",
        "//raft/example/kv_server:kv_server", config=("--config=opt",))
    etcd_load = build_go(OUT / "etcd_load", "harness/interop/etcd_load.go")
    options.folder.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=options.folder) as folder:
        service_speed.compare((server, "etcd", load, etcd_load, wal),
                              pathlib.Path(folder), options.rounds,
                              options.seconds)


def parse_options():
    parser = Parser("ci/interop", __doc__)
    commands = parser.add_subparsers(required=True, metavar="COMMAND",
                                     help="wal, cluster or bench; each has "
                                          "--help")
    tried = commands.add_parser(
        "wal", description="Checks that each side reads and continues the "
        "other's log.\n\n    ci/interop wal --histories 100")
    tried.set_defaults(run=wal)
    tried.add_argument("--histories", type=units.count, default=1000,
                       help="random logs that each side starts (default: 1000)")
    tried.add_argument("--damages", type=units.count, default=1000,
                       help="random corruptions to try (default: 1000)")
    tried.add_argument("--seed", type=int, default=1,
                       help="random seed (default: 1)")
    commands.add_parser(
        "cluster", description="Runs kv_server and etcd's raftexample in one "
        "cluster.\n\n    ci/interop cluster").set_defaults(run=cluster)
    measured = commands.add_parser(
        "bench", description="Compares the speed of kv_server with etcd's."
        "\n\n    ci/interop bench --rounds 5")
    measured.set_defaults(run=bench)
    measured.add_argument("--folder", type=pathlib.Path, default=OUT,
                          help="working directory, on the disk to measure "
                               "(default: out/interop)")
    measured.add_argument("--rounds", type=units.count, default=3,
                          help="repetitions; medians are printed (default: 3)")
    measured.add_argument("--seconds", type=units.seconds, default=3,
                          help="duration of each server load test per round "
                               "(default: 3)")
    return parser.parse_args()


def main():
    options = parse_options()
    subprocess.run([ROOT / "ci/setup", "--interop"], check=True)
    try:
        options.run(options)
    except Failed as why:
        refuse(why)


if __name__ == "__main__":
    children.run_tool("ci/interop", main)
