"""The tutorial's Raft with single-server membership changes (Raft thesis,
chapter 4), and its adapter.

It has the bug that Diego Ongaro published in 2015: a leader accepts a change
before it has committed an entry of its own term. --fixed removes that bug. The
tutorial's bug is always fixed.
"""
# mypy: disable-error-code=import

import argparse
import json
from typing import Any

import raftproof_kit as kit
import tinyraft
import tinyraft_adapter


class Raft(tinyraft.Raft):
    """A negative command is a configuration, with bit n for voter n. It takes
    effect as soon as it is in the log."""

    def __init__(self, node: int, voters: list[int], *rest: Any) -> None:
        super().__init__(node, voters, *rest)
        self.initial = voters if node in voters else []
        self.configure()

    def configure(self) -> None:
        self.changed_at = 0
        self.previous = self.voters = self.initial
        for index, (_, command) in enumerate(self.log, 1):
            if command < 0:
                self.changed_at, self.previous = index, self.voters
                self.voters = [node for node in range(command.bit_length())
                               if -command >> node & 1]
        self.peers = [voter for voter in self.voters if voter != self.id]
        self.quorum = len(self.voters) // 2 + 1
        for peer in self.peers:
            self.next.setdefault(peer, 1)
            self.match.setdefault(peer, 0)

    def may_change(self) -> bool:
        return self.role == "leader" and self.changed_at <= self.commit

    def change(self, peer: int, add: bool) -> None:
        voters = set(self.voters) ^ {peer}
        if self.may_change() and voters and add == (peer in voters):
            self.replicate(-sum(1 << voter for voter in voters))

    def is_needed(self) -> bool:
        """A node takes part until its removal is committed (thesis §4.2.2)."""
        return self.id in self.voters or (self.id in self.previous and
                                          self.commit < self.changed_at)

    def receive(self, sender: int, message: tinyraft.Message) -> None:
        if sender not in self.voters:
            # A removed node must not depose leaders for ever.
            ours = self.term_at(len(self.log)), len(self.log)
            if message["type"].endswith("_reply") or (
                    message["type"] == "vote" and
                    (message["log_term"], message["index"]) < ours):
                return
        super().receive(sender, message)

    def campaign(self) -> None:
        if self.is_needed():
            super().campaign()

    def count_vote(self, voter: int) -> None:
        if voter in self.voters:
            super().count_vote(voter)

    def advance_commit(self) -> None:
        match = {**self.match, self.id: len(self.log)}
        index = sorted(match[voter] for voter in self.voters)[-self.quorum]
        if self.term_at(index) == self.term:
            self.commit_to(index)
        if not self.is_needed():
            self.role, self.leader = "follower", 0

    def save_entry(self, index: int, entry: tuple[int, int]) -> None:
        super().save_entry(index, entry)
        if entry[1] < 0 or index <= self.changed_at:
            self.configure()

    def send(self, to: int, kind: str, **fields: Any) -> None:
        if kind == "append_reply":
            self.host.fsync()
        super().send(to, kind, **fields)


class FixedRaft(Raft):
    def may_change(self) -> bool:
        return super().may_change() and self.term_at(self.commit) == self.term


class MemberNode(tinyraft_adapter.TinyNode):
    raft_class: type[Raft] = FixedRaft
    raft: Raft

    def on_start(self, seed: int, disk: list[str]) -> None:
        self.commands: list[int] = []
        self.raft = self.raft_class(
            self.id, self.voters, self, [json.loads(row) for row in disk],
            seed, self.election_tick, self.heartbeat_tick)

    def on_change(self, peer: int, how: str) -> None:
        self.raft.change(peer, add=how == "voter")

    def status(self) -> kit.Json:
        log = [(term, max(command, kit.MEMBERSHIP))
               for term, command in self.raft.log]
        return {**super().status(), "log": log, "voters": self.raft.voters}

    def execute(self, command: int) -> int:
        return super().execute(command) if command > 0 else 0


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--fixed", action="store_true")
    fixed = parser.parse_args().fixed
    MemberNode.raft_class = FixedRaft if fixed else Raft
    kit.serve(MemberNode, "tinyraft-membership", can=["log", "disk", "change"],
              version="1.1" if fixed else "1.0", applies="at_most_once")


if __name__ == "__main__":
    main()
