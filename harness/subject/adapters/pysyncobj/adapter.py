"""Connects PySyncObj to Raftproof. The library keeps its own files."""
# mypy: disable-error-code=import

import base64
import pickle
import random
from typing import Any

import pysyncobj
import raftproof_kit as kit
from library import TICK_SECONDS, VERSION, status_of
from pysyncobj import FAIL_REASON
from pysyncobj.node import Node as Peer
from pysyncobj.transport import Transport

KINDS = {"request_vote": "vote", "response_vote": "vote_reply",
         "append_entries": "append", "next_node_idx": "append_reply"}
# After the other failure, LEADER_CHANGED, the command may still be applied.
REFUSALS = (FAIL_REASON.QUEUE_FULL, FAIL_REASON.MISSING_LEADER,
            FAIL_REASON.DISCARDED, FAIL_REASON.NOT_LEADER,
            FAIL_REASON.REQUEST_DENIED)


class Network(Transport):
    def send(self, peer: Peer, message: dict[str, Any]) -> bool:
        node = kit.current()
        if not node.raft.isNodeConnected(peer):
            return False
        kind = KINDS.get(message["type"], "other")
        index = (message.get("prevLogIdx") or message.get("last_log_index") or
                 message.get("next_node_idx", 1) - 1)
        node.send(peer.id, base64.b64encode(pickle.dumps(message)).decode(),
                  kind="snapshot" if "serialized" in message else kind,
                  term=message.get("term", 0), index=index,
                  last=index + len(message.get("entries", ())),
                  reject=not message.get("success", True))
        return True


class List(pysyncobj.SyncObj):
    def __init__(self, *args: Any, **options: Any) -> None:
        super().__init__(*args, **options)
        self.commands: list[int] = []

    @pysyncobj.replicated
    def append(self, command: int) -> int:
        kit.current().report_restore()
        self.commands.append(command)
        kit.current().apply(command)
        return len(self.commands)


class SyncObjNode(kit.Node):
    def on_start(self, seed: int, disk: list[str]) -> None:
        self.ticks, self.random = 0, random.Random(seed)
        timeout = self.election_tick * TICK_SECONDS
        conf = pysyncobj.SyncObjConf(
            autoTick=False, useFork=False, dynamicMembershipChange=True,
            raftMinTimeout=timeout, raftMaxTimeout=2 * timeout,
            connectionTimeout=2 * timeout,
            # A heartbeat is due when more than this period has passed.
            appendEntriesPeriod=(self.heartbeat_tick - 0.5) * TICK_SECONDS,
            appendEntriesBatchSizeBytes=self.options["batch_bytes"],
            logCompactionBatchSize=self.options["batch_bytes"],
            journalFile=f"{self.folder}/{self.id}.journal",
            fullDumpFile=f"{self.folder}/{self.id}.dump")
        self.network = Network(None, None, None)
        self.raft = List(Peer(self.id), map(Peer, self.voters), conf,
                         nodeClass=Peer, transport=self.network)
        self.reported = self.raft.commands

    def on_stop(self) -> None:
        self.raft.__dict__.clear()  # Closes the files at a fixed moment.

    def on_tick(self) -> None:
        self.ticks += 1

    def on_link(self, peer: int, up: bool) -> None:
        if up:
            self.network._onNodeConnected(Peer(peer))
        else:
            self.network._onNodeDisconnected(Peer(peer))

    def on_deliver(self, sender: int, data: str) -> None:
        # The TCP transport accepts no connection from an unknown node.
        if Peer(sender) in self.raft.otherNodes:
            self.network._onMessageReceived(
                Peer(sender), pickle.loads(base64.b64decode(data)))

    def on_call(self, call: int, command: int) -> None:
        def done(position: int, error: int) -> None:
            if error == FAIL_REASON.SUCCESS:
                self.answer(call, position)
            elif error in REFUSALS:
                self.refuse(call)

        self.raft.append(command, callback=done)

    def on_compact(self, keep: int) -> None:
        self.raft.forceLogCompaction()

    def on_change(self, peer: int, how: str) -> None:
        if how == "voter":
            self.raft.addNodeToCluster(Peer(peer))
        elif how == "remove" and peer != self.id:  # As syncobj_admin does.
            self.raft.removeNodeFromCluster(Peer(peer))

    def after_request(self) -> None:
        self.raft.doTick(0)
        self.report_restore()

    def report_restore(self) -> None:
        """The library loads a snapshot by replacing attributes, silently."""
        if self.raft.commands is not self.reported:
            self.reported = self.raft.commands
            self.restore(self.reported)

    def status(self) -> kit.Json:
        return status_of(self.raft)


kit.serve(SyncObjNode, "pysyncobj", version=VERSION,
          can=["log", "compact", "change"], network="connections",
          applies="at_most_once", options={"batch_bytes": [65536, 100]})
