"""The teaching Raft without its bug, and with legal variations as options.

    varied_tinyraft.py [any_log|old_acknowledgements]

The argument injects a bug. The Python kit must be on PYTHONPATH.
"""
# mypy: disable-error-code=import

import json
import sys
from typing import Any

import raftproof_kit as kit
from tinyraft import NO_OP, Message, Raft
from tinyraft_adapter import TinyNode

BUG = sys.argv[1] if sys.argv[1:] else ""
# When a leader syncs its entries. In the background, it may apply them first.
BEFORE_SENDING, AFTER_SENDING, IN_BACKGROUND = range(3)
OPTIONS = {
    "leader_fsync": [BEFORE_SENDING, AFTER_SENDING, IN_BACKGROUND],
    "pipeline": [0, 1],
    "batch": [0, 1],  # New entries wait for the next heartbeat.
    "append_max": [1000, 3, 1],
    "fast_backtracking": [0, 1],
    "skip_no_op": [0, 1],
    "store_commit": [0, 1],
    "pre_vote": [0, 1],
    # Append responses leave after the node's next input, as a handler thread's may.
    "late_replies": [0, 1],
}


class VariedRaft(Raft):
    def __init__(self, node: Any, records: list[Message], seed: int) -> None:
        super().__init__(node.id, node.voters, node,
                         [record for record in records if "commit" not in record],
                         seed, node.election_tick, node.heartbeat_tick)
        self.node, self.options = node, node.options
        self.flushes: list[tuple[int, int]] = []  # The term and the last index of each.
        self.durable = 0  # As the leader of this term.
        super().commit_to(max((record.get("commit", 0) for record in records), default=0))

    def receive(self, sender: int, message: Message) -> None:
        kind, term = message["type"], message["term"]
        if kind == "pre_vote":
            ours = self.term_at(len(self.log)), len(self.log)
            ok = term > self.term and (message["log_term"], message["index"]) >= ours
            self.send(sender, "pre_vote_reply", ok=ok, term=term if ok else self.term)
        elif kind == "pre_vote_reply":
            self.on_pre_vote_reply(sender, message)
        else:
            super().receive(sender, message)

    def campaign(self) -> None:
        if not self.options["pre_vote"] or not self.peers:
            super().campaign()
            return
        self.role, self.leader, self.votes = "pre_candidate", 0, {self.id}
        self.reset_timer()
        for peer in self.peers:
            self.send(peer, "pre_vote", term=self.term + 1, index=len(self.log),
                      log_term=self.term_at(len(self.log)))

    def on_pre_vote_reply(self, sender: int, message: Message) -> None:
        if not message["ok"]:
            super().receive(sender, {**message, "type": "vote_reply"})
        elif self.role == "pre_candidate" and message["term"] == self.term + 1:
            self.votes.add(sender)
            if len(self.votes) >= self.quorum:
                super().campaign()

    def on_vote(self, sender: int, message: Message) -> None:
        if BUG == "any_log":
            message = {**message, "log_term": message["term"]}
        super().on_vote(sender, message)

    def replicate(self, command: int) -> None:
        if command == NO_OP:
            self.durable = len(self.log)
        if command != NO_OP or not self.options["skip_no_op"]:
            self.save_entry(len(self.log) + 1, (self.term, command))
        if self.options["leader_fsync"] == BEFORE_SENDING:
            self.host.fsync()
        if command == NO_OP or not self.options["batch"]:
            self.broadcast()
        if self.options["leader_fsync"] == IN_BACKGROUND:
            self.flushes.append((self.term, len(self.log)))
            self.node.flush()
            return
        self.host.fsync()
        self.durable = len(self.log)
        self.advance_commit()

    def on_flushed(self) -> None:
        term, index = self.flushes.pop(0)
        if self.role == "leader" and term == self.term:
            self.durable = index
            self.advance_commit()

    def send_append(self, peer: int) -> None:
        index = self.next[peer] - 1
        entries = self.log[index:index + self.options["append_max"]]
        self.send(peer, "append", index=index, log_term=self.term_at(index),
                  entries=entries, commit=self.commit)
        if self.options["pipeline"]:
            self.next[peer] += len(entries)

    def on_append_reply(self, sender: int, message: Message) -> None:
        if BUG == "old_acknowledgements" and message["ok"] and message["index"] <= len(self.log):
            message = {**message, "term": self.term}
        super().on_append_reply(sender, message)

    def advance_commit(self) -> None:
        index = sorted([self.durable, *self.match.values()])[-self.quorum]
        if self.term_at(index) == self.term:
            self.commit_to(index)

    def commit_to(self, index: int) -> None:
        if index > self.commit and self.options["store_commit"]:
            self.host.store({"commit": index})
        super().commit_to(index)

    def send(self, to: int, kind: str, **fields: Any) -> None:
        if kind == "append_reply" and fields["ok"]:
            self.host.fsync()
        elif kind == "append_reply" and self.options["fast_backtracking"]:
            # Skips the rest of the conflicting entry's term.
            while (self.commit < fields["index"] < len(self.log) and
                   self.term_at(fields["index"]) == self.term_at(fields["index"] + 1)):
                fields["index"] -= 1
        super().send(to, kind, **fields)


class VariedNode(TinyNode):
    raft: VariedRaft

    def on_start(self, seed: int, disk: list[str]) -> None:
        self.commands: list[int] = []
        self.new_replies: list[tuple[int, Message]] = []
        self.old_replies: list[tuple[int, Message]] = []
        self.raft = VariedRaft(self, [json.loads(row) for row in disk], seed)

    def transmit(self, to: int, message: Message) -> None:
        if self.options["late_replies"] and message["type"] == "append_reply":
            self.new_replies.append((to, message))
        else:
            super().transmit(to, message)

    def after_request(self) -> None:
        for to, message in self.old_replies:
            super().transmit(to, message)
        self.old_replies, self.new_replies = self.new_replies, []

    def on_flushed(self) -> None:
        self.raft.on_flushed()

    def state_hash(self) -> None:
        return None


kit.serve(VariedNode, "varied-tinyraft 1.0", can=["log", "disk"], options=OPTIONS,
          applies="at_most_once")
