"""Shows, without the harness, that PySyncObj acknowledges a write and loses it.

Three nodes use the library's own TCP transport on loopback, and the real clock.
The only fault is a pause of the leader: this program stops calling its
doTick(). With --control the snapshot is not made, and the write fails, as it
should. Exits with 0 if the outcome is the expected one.
"""
# mypy: disable-error-code=import

import contextlib
import os
import socket
import sys
import time
from collections.abc import Callable, Sequence

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated

WAIT_SECONDS = 120
CONNECTION_TIMEOUT_SECONDS = 5
# A follower needs several reads from its socket for a snapshot of this size.
BALLAST_BYTES = 2_000_000


class Names(SyncObj):
    def __init__(self, address: str, others: list[str]) -> None:
        super().__init__(address, others, SyncObjConf(
            autoTick=False, raftMinTimeout=2, raftMaxTimeout=4,
            connectionTimeout=CONNECTION_TIMEOUT_SECONDS,
            connectionRetryTime=0.5))
        self.names: list[str] = []
        self.ballast = b""

    @replicated
    def add(self, name: str, ballast: bytes = b"") -> None:
        self.names.append(name)
        self.ballast += ballast


def free_addresses(count: int) -> list[str]:
    with contextlib.ExitStack() as stack:
        sockets = [stack.enter_context(socket.create_server(("127.0.0.1", 0)))
                   for _ in range(count)]
        ports = [each.getsockname()[1] for each in sockets]
    return [f"127.0.0.1:{port}" for port in ports]


def run_until(nodes: Sequence[Names], what: str,
              done: Callable[[], object]) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    while not done():
        if time.monotonic() > deadline:
            sys.exit(f"timed out before: {what}")
        for node in nodes:
            node.doTick(0.005)
    print(what)


def leader_of(nodes: Sequence[Names]) -> Names:
    run_until(nodes, "a leader is elected", lambda: all(
        node.isReady() and node._getLeader() == nodes[0]._getLeader()
        for node in nodes) and any(node._isLeader() for node in nodes))
    return next(node for node in nodes if node._isLeader())


def main(control: bool) -> int:
    addresses = free_addresses(3)
    nodes = [Names(address, [other for other in addresses if other != address])
             for address in addresses]
    old = leader_of(nodes)
    rest = [node for node in nodes if node is not old]

    # One tick appends the write to the log. The next heartbeat would send it.
    results: list[int] = []
    old.add("lost", callback=lambda _, error: results.append(error))
    old.doTick(0)
    resume_at = time.monotonic() + CONNECTION_TIMEOUT_SECONDS + 1
    print("the leader appends 'lost' and pauses")

    new = leader_of(rest)
    count = 40
    for _ in range(count):
        new.add("kept", os.urandom(BALLAST_BYTES // count))
    run_until(rest, "the others commit 'kept'",
              lambda: all(len(node.names) == count for node in rest))
    if not control:
        new.forceLogCompaction()
        run_until(rest, "the new leader compacts its log",
                  lambda: new._getRaftLogSize() < count)
    run_until(rest, "the old leader's connections time out",
              lambda: time.monotonic() > resume_at)
    run_until(nodes, "the old leader resumes and catches up",
              lambda: old.names == new.names)

    acknowledged = FAIL_REASON.SUCCESS in results
    survived = any("lost" in node.names for node in nodes)
    print(f"write acknowledged: {acknowledged}; on any node: {survived}")
    return 0 if not survived and acknowledged != control else 1


if __name__ == "__main__":
    sys.exit(main("--control" in sys.argv[1:]))
