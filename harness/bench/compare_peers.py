"""What a committed entry costs in our library, in etcd's raft (Go) and in
Canonical's (C), as Debian has them.

    ci/compare_peers                       3 and 5 nodes, 1 and 64 proposals
    ci/compare_peers --nodes 3 --batch 1   one of these

All do what library_bench does: nodes in one thread, storage and transport in
memory, payloads of 16 bytes; a round is some proposals, one by one, and then
all that follows from them. The peers' programs are in harness/bench/peers, and
fail unless count, sum and last index of what each node applied are right.

Figures are slopes between a short run and a long one: instructions by
valgrind, and CPU time without it. `ci/setup --peers` installs what is needed,
and this runs it.
"""

import argparse
import itertools
import pathlib
import subprocess
import sys

from harness.bench import peer_costs
from harness.support import building, children, units

OUT = building.ROOT / "out/peers"
DIFFERENCES = """
What differs:
* Ours and etcd's tell followers of each commit at once. (Our messages are not
  counted here.) Canonical's waits for the next append or heartbeat: it sends
  fewer messages, and its followers apply a round later.
* Ours and etcd's write entries to a storage, and nodes share payloads.
  Canonical's has the log in memory itself, so its storage keeps nothing; but
  its interface demands a copy of the entries for each receiver.
* Ours is optimized together with its benchmark; Canonical's is Debian's build.
* Etcd's figures include Go's collector, on the same core: even its instructions
  vary by a tenth between runs. Later versions of it may cost less."""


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
        say(f"{nodes} nodes, {batch} proposed in a round")
        our = peer_costs.Workload(ours.resolve(), nodes, batch).cost(*effort)
        print(peer_costs.row("ours", our, our), flush=True)
        for name, program in peers.items():
            workload = peer_costs.Workload(program, nodes, batch)
            cost = workload.cost(*effort)
            cost.messages = workload.messages_per_entry()
            print(peer_costs.row(name, cost, our), flush=True)
    print(DIFFERENCES)


def parse_options():
    parser = argparse.ArgumentParser(
        prog="ci/compare_peers", description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--ours", type=pathlib.Path, metavar="PROGRAM",
                        help="a library_bench that is built already")
    parser.add_argument("--nodes", type=units.count, nargs="+", default=(3, 5),
                        metavar="N", help="in a cluster, up to 9 (3 5)")
    parser.add_argument("--batch", type=units.count, nargs="+", default=(1, 64),
                        metavar="N",
                        help="proposals in a round, up to 256 (1 64)")
    parser.add_argument("--counted", type=units.count, default="10k",
                        metavar="N",
                        help="entries whose instructions are counted; best a "
                        "multiple of 10k, after which logs are compacted (10k)")
    parser.add_argument("--timed", type=units.count, default="100k",
                        metavar="N", help="entries that are timed (100k)")
    parser.add_argument("--repeats", type=units.count, default=3, metavar="N",
                        help="of each timed run; the fastest counts (3)")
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
