"""Everything that depends on PySyncObj's version: the private names that are used."""
# mypy: disable-error-code=import

import functools
import gzip
import pickle
from types import SimpleNamespace
from typing import Any

import raftproof_kit as kit
from pysyncobj import syncobj

TICK_SECONDS = 1 / 16  # Sums of it are exact.
ROLES = ("follower", "candidate", "leader")
VERSION = syncobj.VERSION

syncobj.monotonicTime = lambda: kit.current().ticks * TICK_SECONDS
syncobj.random = SimpleNamespace(random=lambda: kit.current().random.random())
syncobj.createPoller = lambda _: SimpleNamespace(poll=lambda _: None)
vars(gzip)["time"] = SimpleNamespace(time=lambda: 0)  # Snapshots have a date.


@functools.lru_cache(maxsize=4096)
def command_of(entry: bytes) -> int:
    if entry[0] == syncobj._COMMAND_TYPE.REGULAR:
        return pickle.loads(entry[1:])[1][0]
    is_change = entry[0] == syncobj._COMMAND_TYPE.MEMBERSHIP
    return kit.MEMBERSHIP if is_change else kit.NO_COMMAND


def status_of(raft: Any) -> kit.Json:
    log, leader = raft._SyncObj__raftLog[:], raft._getLeader()
    peers = sorted(raft.otherNodes, key=hash) if raft._isLeader() else []
    return {
        "role": ROLES[raft._SyncObj__raftState],
        "term": raft.raftCurrentTerm, "commit": raft.raftCommitIndex,
        "vote": raft._SyncObj__votedForNodeId, "first": log[0][1],
        "leader": leader and leader.id,
        "log": [(term, command_of(entry)) for entry, _, term in log],
        "voters": sorted([raft.selfNode.id, *(n.id for n in raft.otherNodes)]),
        "peers": [(peer.id, raft._SyncObj__raftMatchIndex[peer],
                   raft._SyncObj__raftNextIndex[peer]) for peer in peers]}
