"""Checks of store_size_command.py for states that are too large for one message."""

import json
import math
import os
import pathlib
import re
import subprocess
import tempfile
import time

from harness.bench.store_writer import Writer, require
from raft.example.kv_server.processes import Cluster, await_that

VALUE_BYTES = 220_000
CONNECTIONS = 8
PEAK_RATIO_MAX = 1.3
# Memory that does not grow with the store: code, the log's cache and buffers.
BASE_BYTES = 64 << 20
FLAGS = ("--timeout", "120000")


def memory(cluster: Cluster, member: int, field: str) -> int:
    status = pathlib.Path(f"/proc/{cluster.processes[member].pid}/status")
    found = re.search(rf"{field}:\s*(\d+) kB", status.read_text())
    return int(found[1]) * 1024 if found else 0


def check_memory(cluster: Cluster, member: int, what: str, size: int) -> None:
    """The allocator may keep freed memory, so the store's size is a bound too."""
    peak, steady = (memory(cluster, member, name) for name in ("VmHWM", "VmRSS"))
    print(
        f"{what}: peak {peak >> 20:,} MiB, steady {steady >> 20:,} MiB, "
        f"ratio {peak / steady:.2f}",
        flush=True,
    )
    bound = PEAK_RATIO_MAX * min(steady, size + BASE_BYTES)
    require(0 < peak <= bound, f"{what}: the peak exceeds {bound / 2**20:.0f} MiB")


def await_member(cluster: Cluster, member: int, what: str, field: str, n: int) -> None:
    began = time.monotonic()

    def reached() -> bool:
        require(cluster.runs(member), cluster.log(member).read_text()[-500:])
        return bool(cluster.status(member).get(field, 0) >= n)

    await_that(what, reached)
    print(f"{what}: {time.monotonic() - began:.0f} s", flush=True)


def fill(cluster: Cluster, size: int) -> int:
    """Leaves all of the store in one snapshot. Returns the number of keys."""
    keys = CONNECTIONS * math.ceil(size / VALUE_BYTES / CONNECTIONS)
    last = keys + 10  # The server writes a few entries of its own.
    cluster.start(1, "--snapshot-every", str(last))
    cluster.leader()
    writer = Writer(cluster.ports[1], keys, VALUE_BYTES, CONNECTIONS)
    while writer.puts < last:
        writer.round()
    writer.close()
    require(set(writer.statuses) == {204}, f"puts failed: {writer.statuses}")
    await_member(cluster, 1, f"a snapshot of {keys:,} keys", "snapshot", last)
    cluster.kill(1)
    return keys


def check_store(server: str, size: int) -> None:
    """Fills a store, restarts it and adds a member."""
    with tempfile.TemporaryDirectory() as scratch:
        cluster = Cluster(server, scratch, 1, FLAGS)
        try:
            keys = fill(cluster, size)
            cluster.start(1)
            await_member(cluster, 1, "the restart", "keys", keys)
            check_memory(cluster, 1, "the restart", size)

            address = cluster.add_ports(2)
            added = cluster.retry("PUT", "/-/members/2?learner", address)
            require(added[0] == 204, f"cannot add a learner: {added}")
            cluster.start(2, "--join")
            await_member(cluster, 2, "the transfer", "keys", keys)
            value = cluster.retry("GET", f"/{keys - 1:08}", members=[2])[2]
            require(value == b"v" * VALUE_BYTES, "the learner lacks the last value")
            first, second = (
                json.loads(cluster.retry("GET", "/-/hash", members=[member])[2])
                for member in (1, 2)
            )
            require(first["hash"] == second["hash"], f"{first} differs from {second}")
            check_memory(cluster, 1, "the sender", size)
            check_memory(cluster, 2, "the receiver", size)
        finally:
            cluster.__exit__()


def run_test(test: str, cases: str, variables: dict[str, str], figures: str) -> str:
    """Requires that the cases pass. Returns their line that starts with `figures`."""
    with tempfile.TemporaryDirectory() as scratch:
        done = subprocess.run(
            (test, f"--gtest_filter={cases}"),
            env={**os.environ, **variables, "TEST_TMPDIR": scratch},
            stdout=subprocess.PIPE,
            text=True,
            check=False,
        )
    lines = [line for line in done.stdout.splitlines() if line.startswith(figures)]
    require(done.returncode == 0 and bool(lines), done.stdout[-2000:])
    return lines[0]


def check_synthetic(test: str, size: int) -> None:
    peak = run_test(
        test, "LargeState.*", {"RAFT_STATE_BYTES": str(size)}, "peak memory"
    )
    print(f"{size >> 20:,} MiB saved, restored and sent; {peak}")


def check_on_disk(test: str, size: int) -> None:
    counts = run_test(
        test,
        "StateOnDisk.IsCopiedOnlyForANewMember",
        {"RAFTPROOF_STATE_MB": str(size >> 20)},
        "state ",
    )
    print(f"on disk, in bytes: {counts}")
