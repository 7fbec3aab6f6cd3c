"""Checks kv_server at sizes that are too large for a unit test."""

import contextlib
import pathlib
import tempfile
from collections.abc import Iterator

from harness.bench.store_writer import Writer, require
from raft.example.kv_server.processes import Cluster, await_that

VALUE_BYTES = 100
SNAPSHOTS_MEASURED = 3
RATIO_MAX = 1.5


@contextlib.contextmanager
def one_member(server: str, *flags: str) -> Iterator[Cluster]:
    with tempfile.TemporaryDirectory() as scratch:
        with Cluster(server, scratch, 1, ("--timeout", "60000", *flags)) as cluster:
            cluster.leader()
            yield cluster


def bytes_written(pid: int) -> int:
    lines = pathlib.Path(f"/proc/{pid}/io").read_text().splitlines()
    return int(dict(line.split(": ") for line in lines)["wchar"])


def write_amplification(server: str, keys: int) -> float:
    """Bytes written per byte put, from the end of one snapshot to a later one."""
    with one_member(server) as cluster:
        writer = Writer(cluster.ports[1], keys, VALUE_BYTES, 500)
        while writer.puts < keys:
            writer.round()
        marks: list[tuple[int, int]] = []
        snapshot = cluster.status(1)["snapshot"]
        while len(marks) <= SNAPSHOTS_MEASURED:
            writer.round()
            require(writer.puts < 50 * keys, "snapshots are too rare")
            before, snapshot = snapshot, cluster.status(1)["snapshot"]
            # A snapshot that began while the store was filling is smaller.
            if snapshot != before and snapshot >= keys:
                marks.append((writer.puts, bytes_written(cluster.processes[1].pid)))
        writer.close()
    require(set(writer.statuses) == {204}, f"puts failed: {writer.statuses}")
    puts, written = (last - first for first, last in zip(marks[0], marks[-1]))
    ratio = written / (puts * VALUE_BYTES)
    print(f"{keys:9,} keys: {ratio:.2f} bytes written per byte put, {puts:,} puts")
    return ratio


def check_writes(server: str) -> None:
    small = write_amplification(server, 100_000)
    large = write_amplification(server, 1_000_000)
    require(large <= RATIO_MAX * small, f"the ratio is {large / small:.2f}")


def check_limit(server: str) -> None:
    """Fills the store to its quota, then restarts it and adds a member."""
    keys, value_bytes, connections = 10_000, 220_000, 8
    with one_member(server, "--quota-bytes", "2000000000") as cluster:
        writer = Writer(cluster.ports[1], keys, value_bytes, connections)
        while writer.puts < keys:
            writer.round()
        print(f"{keys:,} puts of {value_bytes:,} bytes: {dict(writer.statuses)}")
        require(set(writer.statuses) == {204, 507}, "expected 204 and then 507")
        full = cluster.status(1)["applied"]
        # Overwrites still succeed, and lead to a snapshot of the full store.
        writer.keys = 100
        writer.statuses.clear()
        while cluster.status(1)["snapshot"] < full:
            writer.round()
            require(writer.puts < 5 * keys, "the full store gets no snapshot")
        writer.close()
        require(set(writer.statuses) == {204}, f"overwrites: {writer.statuses}")

        cluster.kill(1)
        cluster.start(1)
        address = cluster.add_ports(2)
        added = cluster.retry("PUT", "/-/members/2?learner", address)
        require(added[0] == 204, f"cannot add a learner: {added}")
        cluster.start(2, "--join")
        await_that("a snapshot arrives", lambda: cluster.status(2).get("applied"))
        value = cluster.retry("GET", "/00009000", members=[2])[2]
        require(len(value) == value_bytes, "a key is missing on the learner")

        def expect(status: int, method: str, target: str, body: bytes = b"") -> None:
            answer = cluster.retry(method, target, body, members=[2])
            require(answer[0] == status, f"{method} {target}: {answer[0]}")

        expect(507, "PUT", "/new", value)
        # Each connection's last put may have passed the quota.
        for key in range(connections + 1):
            expect(204, "DELETE", f"/-/kv/{key:08}")
        expect(204, "PUT", "/new", value)
