"""The teaching Raft with one optional capability.

    faulty_tinyraft.py storage_errors|lost_calls|shutdown correct|buggy

The Python kit must be on PYTHONPATH.
"""
# mypy: disable-error-code=import

import contextlib
import json
import sys
from collections.abc import Iterator

import raftproof_kit as kit
from tinyraft import Message
from tinyraft_membership import MemberNode

CAPABILITY = sys.argv[1]
BUGGY = {"correct": False, "buggy": True}[sys.argv[2]]


class StorageNode(MemberNode):
    """Retries a storage call once, and then aborts. The bug: it ignores the
    error of an fsync."""

    def attempt(self) -> None:
        if all(self.storage_fails() for _ in range(2)):
            raise OSError

    def store(self, record: Message) -> None:
        self.attempt()
        super().store(record)

    def fsync(self) -> None:
        if BUGGY and self.storage_fails():
            return
        self.attempt()
        super().fsync()

    @contextlib.contextmanager
    def aborting(self) -> Iterator[None]:
        try:
            yield
        except OSError:
            self.report_abort()

    def on_tick(self) -> None:
        with self.aborting():
            super().on_tick()

    def on_deliver(self, sender: int, data: str) -> None:
        with self.aborting():
            super().on_deliver(sender, data)

    def on_call(self, call: int, command: int) -> None:
        with self.aborting():
            super().on_call(call, command)

    def on_change(self, peer: int, how: str) -> None:
        with self.aborting():
            super().on_change(peer, how)


class CallingNode(MemberNode):
    """Has one open append per peer, without a timeout. The bug: a call that
    fails counts as an acknowledgement."""

    def on_start(self, seed: int, disk: list[str]) -> None:
        self.open: dict[int, Message] = {}
        self.last_id = seed << 20
        self.serving = 0
        super().on_start(seed, disk)

    def transmit(self, to: int, message: Message) -> None:
        if message["type"] == "append":
            if to in self.open:
                return
            self.last_id += 1
            message = self.open[to] = {**message, "id": self.last_id}
        elif message["type"] == "append_reply":
            message = {**message, "id": self.serving}
        super().transmit(to, message)

    def is_open(self, peer: int, data: str) -> bool:
        return (peer in self.open and
                self.open[peer]["id"] == json.loads(data).get("id"))

    def on_deliver(self, sender: int, data: str) -> None:
        self.serving = json.loads(data).get("id", 0)
        if self.is_open(sender, data):
            del self.open[sender]
        super().on_deliver(sender, data)

    def on_lost(self, peer: int, sender: int, data: str) -> None:
        if sender and not self.is_open(peer, data):
            return
        call = self.open.pop(peer, None)
        if call and BUGGY:
            self.raft.receive(peer, {
                "type": "append_reply", "term": call["term"], "ok": True,
                "index": call["index"] + len(call["entries"])})


class LeavingNode(MemberNode):
    """Shuts down when its removal is committed. The bug: it does not wait for
    the commit."""

    def after_request(self) -> None:
        raft = self.raft
        removed = self.id in raft.previous and self.id not in raft.voters
        if removed and (BUGGY or not raft.is_needed()):
            self.report_shutdown()


NODES = {"storage_errors": StorageNode, "lost_calls": CallingNode,
         "shutdown": LeavingNode}
kit.serve(NODES[CAPABILITY], "faulty-tinyraft 1.0", network="calls",
          can=["log", "disk", "change", CAPABILITY])
