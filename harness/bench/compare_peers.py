"""Measures the cost of a committed entry in Raftproof, etcd/raft (Go) and
Canonical's raft (C), using Debian's packages of the other two.

    ci/compare_peers                       3 and 5 nodes, 1 and 64 proposals
    ci/compare_peers --nodes 3 --batch 1   one configuration

All three run the workload of library_bench: all nodes in one thread, in-memory
storage and transport, and 16-byte payloads. A round makes a batch of separate
proposals and then delivers all resulting messages. The other libraries'
programs, in harness/bench/peers, check the count, sum and last index of the
entries that each node applied.

Each figure is the difference between a long and a short run, per entry.
Instructions are counted with valgrind, and CPU time is measured without it.
This command runs `ci/setup --peers` to install what it needs.
"""

import itertools
import pathlib
import subprocess
import sys

from harness.bench import peer_costs
from harness.support import building, children, units
from harness.support.command_line import Parser

OUT = building.ROOT / "out/peers"
DIFFERENCES = """
Differences between the workloads:
* Raftproof and etcd/raft notify followers of each commit immediately.
  (Raftproof's messages are not counted here.) Canonical's raft waits for the
  next append or heartbeat, so it sends fewer messages and its followers apply
  entries one round later.
* Raftproof and etcd/raft write entries to a storage, and nodes share payloads.
  Canonical's raft keeps the log in memory itself, so its storage is empty, but
  its interface requires a copy of the entries for each receiver.
* Raftproof is optimized together with its benchmark. Canonical's raft is
  Debian's build.
* The figures of etcd/raft include Go's garbage collector on the same core, so
  even its instruction count varies by 10%. Later versions may cost less."""


def refuse(why):
    print(f"ci/compare_peers: {why}", file=sys.stderr)
    sys.exit(2)


def say(what):
    print(f"== {what}", flush=True)


def version(package):
    return subprocess.check_output(
        ("dpkg-query", "-W", "-f=${source:Upstream-Version}", package),
        text=True)


def build_peers():
    """Returns the programs by their names."""
    return {
        f"etcd {version('golang-etcd-server-dev')}": building.build_go(
            OUT / "etcd", "harness/bench/peers/etcd.go"),
        f"Canonical {version('libraft-dev')}": building.build_c(
            OUT / "canonical", "harness/bench/peers/canonical.c", "raft"),
    }


def compare(options):
    say("building")
    ours = options.ours or building.build("//harness/bench:library_bench",
                                          config=("--config=opt",))[0]
    peers = build_peers()
    effort = options.counted, options.timed, options.repeats
    print(peer_costs.HEADER)
    for nodes, batch in itertools.product(options.nodes, options.batch):
        say(f"{nodes} nodes, batch size {batch}")
        our = peer_costs.Workload(ours.resolve(), nodes, batch).cost(*effort)
        print(peer_costs.row("Raftproof", our, our), flush=True)
        for name, program in peers.items():
            workload = peer_costs.Workload(program, nodes, batch)
            cost = workload.cost(*effort)
            cost.messages = workload.messages_per_entry()
            print(peer_costs.row(name, cost, our), flush=True)
    print(DIFFERENCES)


def parse_options():
    parser = Parser("ci/compare_peers", __doc__)
    parser.add_argument("--ours", type=pathlib.Path, metavar="PROGRAM",
                        help="use this library_bench instead of building one")
    parser.add_argument("--nodes", type=units.count, nargs="+", default=(3, 5),
                        metavar="N",
                        help="cluster sizes, up to 9 (default: 3 5)")
    parser.add_argument("--batch", type=units.count, nargs="+", default=(1, 64),
                        metavar="N",
                        help="proposals per round, up to 256 (default: 1 64)")
    parser.add_argument("--counted", type=units.count, default="10k",
                        metavar="N",
                        help="entries for the instruction count; use a "
                             "multiple of 10k, the compaction interval "
                             "(default: 10k)")
    parser.add_argument("--timed", type=units.count, default="100k",
                        metavar="N",
                        help="entries per timed run (default: 100k)")
    parser.add_argument("--repeats", type=units.count, default=3, metavar="N",
                        help="repetitions of each timed run; the fastest is "
                             "reported (default: 3)")
    return parser.parse_args()


def main():
    options = parse_options()
    if subprocess.run((building.ROOT / "ci/setup", "--peers")).returncode:
        sys.exit(2)  # It has said why.
    try:
        compare(options)
    except (building.Failed, peer_costs.Failed) as why:
        refuse(why)


if __name__ == "__main__":
    children.run_tool("ci/compare_peers", main)
