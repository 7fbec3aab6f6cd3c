"""Compares the memory of each special start of kv_server with an ordinary one."""

import concurrent.futures
import pathlib
import re
import shutil
from collections.abc import Iterator

from ci.checks.compat.cluster import Cluster, require

KEYS, VALUE_BYTES = 30_000, 4_000
CLIENTS = 50
RATIO_MAX = 1.25
# Small segments, so that the store takes most of the memory.
FLAGS = ("--segment-bytes", "4000000", "--snapshot-every", "20000", "--timeout", "60000")


def fill(cluster: Cluster) -> None:
    """Leaves a snapshot of two thirds of the store, and the rest in the log."""
    def put(key: int) -> int:
        return cluster.request(1, "PUT", b"/%d" % key, bytes(VALUE_BYTES)).status
    with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
        require(set(pool.map(put, range(KEYS))) == {204}, "a write failed")


def peak_of_start(cluster: Cluster, server: pathlib.Path, *flags: str) -> int:
    """Returns the highest resident size in MiB, until the member serves a read."""
    cluster.launch(1, *flags, server=server)
    value = cluster.request(1, "GET", b"/%d" % (KEYS - 1)).body
    require(len(value) == VALUE_BYTES, "the last key is missing")
    status = pathlib.Path(f"/proc/{cluster.processes[1].pid}/status").read_text()
    cluster.kill(1)
    return int(re.findall(r"VmHWM:\s+(\d+)", status)[0]) >> 10


def steps(old: pathlib.Path, new: pathlib.Path, folder: pathlib.Path) -> Iterator[str]:
    """Yields a description after each step. A failed one raises AssertionError."""
    with Cluster(old, folder, election_ticks=10) as cluster:
        cluster.flags[:2] = FLAGS  # In place of the tiny segments.
        cluster.peers = {1: cluster.peers[1]}
        cluster.launch(1)
        fill(cluster)
        cluster.kill(1)
        (folder / "kv-1/addresses").unlink(missing_ok=True)  # Only 0.7.0 has it.
        peaks = {"an upgrade": peak_of_start(cluster, new)}
        ordinary = peak_of_start(cluster, new)
        cluster.peers[1] = "http://127.0.0.1:9031"
        peaks["a start at a new URL"] = peak_of_start(cluster, new)
        peaks["a force"] = peak_of_start(cluster, new, "--force-new-cluster")
        backup = shutil.move(max(folder.glob("kv-1/snap/*.snap")), folder)
        shutil.rmtree(folder / "kv-1")
        peaks["a restore"] = peak_of_start(cluster, new, "--restore", str(backup))
    for start, peak in peaks.items():
        text = f"{start} needs {peak} MiB, and an ordinary start {ordinary}"
        require(peak <= RATIO_MAX * ordinary, text)
        yield text
