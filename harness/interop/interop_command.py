"""Holds the log and the snapshots of raft/durable against etcd's own packages,
and members of ours against those of its raftexample.

    ci/interop wal      what one writes, the other reads and goes on with
    ci/interop cluster  both kinds are members of one cluster, and say the same
    ci/interop bench    how fast both are, side by side on one disk, and our
                        key-value service beside etcd

For `wal` these are tried: random histories of logs, which ours and etcd's
packages write by turns; that without marks both write the same bytes; logs of
etcd's that were damaged, which `raftproof wal verify` must not call intact; and
directories of etcd's raftexample, before and after it was killed. Where etcd is
known to lose or to bring back something, that is counted; any other difference
is a failure.

Etcd's packages are Debian's: `ci/setup --interop` installs them, and this runs
it. The last line of `wal` and `cluster` is `N passed, N failed`.
"""

import argparse
import os
import pathlib
import random
import shutil
import subprocess
import sys
import tempfile

from harness.bench import log_speed, service_speed
from harness.interop import cluster_stories, interop_logs, raftexample
from harness.support import children, units
from harness.support.building import Failed, build, build_go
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
        say(f"{options.histories} histories that ours begins, and as many that "
            "etcd's packages do")
        interop_logs.try_histories(options.histories, draw, programs, folder,
                                   tally)
        say("the same bytes without marks")
        interop_logs.try_bytes(options.histories // 5, draw, programs, folder,
                               tally)
        say("damaged logs")
        interop_logs.try_damages(options.damages, draw, programs, raftproof,
                                 folder, tally)
        say("raftexample")
        interop_logs.try_example(example, steps, raftproof, folder, tally)
    for name, times in tally.differences.items():
        print(f"known: {times} times {name}")
    print(f"{tally.passed} passed, {tally.failed} failed")
    sys.exit(1 if tally.failed else 0)


def cluster(_):
    say("building")
    server, raftproof = build("//raft/example/kv_server:kv_server",
                              "//harness:raftproof")
    example = build_go(OUT / "raftexample", raftexample.PACKAGE)
    say("clusters of both")
    folder = OUT / "clusters"
    shutil.rmtree(folder, ignore_errors=True)
    sys.exit(cluster_stories.run(example, server, raftproof, folder))


def working_folder(options):
    options.folder.mkdir(parents=True, exist_ok=True)
    return tempfile.TemporaryDirectory(dir=options.folder)


def bench(options):
    if options.alone:
        wal, = build("//harness/bench:wal_bench", config=("--config=opt",))
        with working_folder(options) as folder:
            log_speed.measure(wal, folder, options.megabytes)
        return
    wal, load, server = build(
        "//harness/bench:wal_bench", "//harness/bench:kv_load",
        "//raft/example/kv_server:kv_server", config=("--config=opt",))
    with working_folder(options) as folder:
        if options.only != "service":
            etcds = build_go(OUT / "go_bench", "harness/interop/bench.go")
            log_speed.compare(wal, etcds, folder, options.rounds,
                              options.megabytes)
        if options.only != "log":
            service_speed.compare((server, "etcd", load, wal),
                                  pathlib.Path(folder), options.rounds,
                                  options.seconds)


def parse_options():
    parser = argparse.ArgumentParser(
        prog="ci/interop", description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    commands = parser.add_subparsers(required=True, metavar="COMMAND",
                                     help="wal, cluster or bench, each with a "
                                          "--help of its own")
    tried = commands.add_parser("wal")
    tried.set_defaults(run=wal)
    tried.add_argument("--histories", type=units.count, default=1000,
                       help="random ones, each way (1000)")
    tried.add_argument("--damages", type=units.count, default=1000,
                       help="ways of damaging logs (1000)")
    tried.add_argument("--seed", type=int, default=1,
                       help="of all that is random (1)")
    commands.add_parser("cluster").set_defaults(run=cluster)
    measured = commands.add_parser("bench")
    measured.set_defaults(run=bench)
    measured.add_argument("--only", choices=("log", "service"),
                          help="the log alone, or the key-value service")
    measured.add_argument("--folder", type=pathlib.Path, default=OUT,
                          help="on the disk to be measured (out/interop)")
    measured.add_argument("--rounds", type=units.count, default=3,
                          help="of which the medians are printed (3)")
    measured.add_argument("--megabytes", type=units.count, default=1000,
                          help="of the log that is opened (1000)")
    measured.add_argument("--alone", action="store_true",
                          help="only how fast ours writes, opens and reads "
                          "such a log, and the memory that takes; for large "
                          "ones, of which etcd's package keeps all in memory")
    measured.add_argument("--seconds", type=units.seconds, default=3,
                          help="of each load on a service, in each round (3)")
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
