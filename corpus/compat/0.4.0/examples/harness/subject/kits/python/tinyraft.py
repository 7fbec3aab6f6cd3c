"""A small Raft for the tutorial: elections and log replication (figure 2 of the
Raft paper), without snapshots or membership changes.

It has one deliberate bug. Do not use it for anything else.
"""

import random
from collections.abc import Callable
from typing import Any, Protocol

Message = dict[str, Any]
NO_OP = 0


class Host(Protocol):
    """The network, the disk and the state machine of one node."""

    def transmit(self, to: int, message: Message) -> None: ...

    def store(self, record: Message) -> None: ...

    def fsync(self) -> None: ...

    def execute(self, command: int) -> int: ...


class Raft:
    def __init__(self, node: int, voters: list[int], host: Host,
                 records: list[Message], seed: int, election_ticks: int,
                 heartbeat_ticks: int) -> None:
        """`records` are the ones that this node stored before a restart."""
        self.id, self.host = node, host
        self.peers = [voter for voter in voters if voter != node]
        self.quorum = len(voters) // 2 + 1
        self.random = random.Random(seed)
        self.election_ticks = election_ticks
        self.heartbeat_ticks = heartbeat_ticks
        self.term = self.vote = self.leader = self.commit = 0
        self.role = "follower"
        self.log: list[tuple[int, int]] = []  # (term, command); indexed from 1.
        self.votes: set[int] = set()
        self.next: dict[int, int] = {}
        self.match: dict[int, int] = {}
        self.callbacks: dict[tuple[int, int], Callable[[int], None]] = {}
        for record in records:
            if "entry" in record:
                term, command = record["entry"]
                self.log[record["index"] - 1:] = [(term, command)]
            else:
                self.term, self.vote = record["term"], record["vote"]
        self.reset_timer()

    def tick(self) -> None:
        self.timer -= 1
        if self.timer > 0:
            return
        if self.role == "leader":
            self.broadcast()
        else:
            self.campaign()

    def propose(self, command: int, done: Callable[[int], None]) -> bool:
        """Returns False unless this node leads. Otherwise `done` gets the state
        machine's result, if the command commits."""
        if self.role != "leader":
            return False
        self.callbacks[len(self.log) + 1, self.term] = done
        self.replicate(command)
        return True

    def receive(self, sender: int, message: Message) -> None:
        if message["term"] > self.term:
            if self.role == "leader":
                self.reset_timer()
            self.role, self.leader = "follower", 0
            self.save_term(message["term"], vote=0)
        handlers = {"vote": self.on_vote, "vote_reply": self.on_vote_reply,
                    "append": self.on_append,
                    "append_reply": self.on_append_reply}
        handlers[message["type"]](sender, message)

    # Elections.

    def reset_timer(self) -> None:
        self.timer = self.random.randrange(self.election_ticks,
                                           2 * self.election_ticks)

    def campaign(self) -> None:
        self.role, self.leader, self.votes = "candidate", 0, set()
        self.save_term(self.term + 1, vote=self.id)
        self.reset_timer()
        for peer in self.peers:
            self.send(peer, "vote", index=len(self.log),
                      log_term=self.term_at(len(self.log)))
        self.count_vote(self.id)

    def on_vote(self, sender: int, message: Message) -> None:
        ours = self.term_at(len(self.log)), len(self.log)
        ok = (message["term"] == self.term and self.vote in (0, sender) and
              (message["log_term"], message["index"]) >= ours)
        if ok:
            self.save_term(self.term, vote=sender)
            self.reset_timer()
        self.send(sender, "vote_reply", ok=ok)

    def on_vote_reply(self, sender: int, message: Message) -> None:
        if (self.role == "candidate" and message["term"] == self.term and
                message["ok"]):
            self.count_vote(sender)

    def count_vote(self, voter: int) -> None:
        self.votes.add(voter)
        if len(self.votes) >= self.quorum:
            self.role, self.leader = "leader", self.id
            self.next = dict.fromkeys(self.peers, len(self.log) + 1)
            self.match = dict.fromkeys(self.peers, 0)
            self.replicate(NO_OP)

    # Replication.

    def replicate(self, command: int) -> None:
        self.save_entry(len(self.log) + 1, (self.term, command))
        self.host.fsync()
        self.broadcast()
        self.advance_commit()

    def broadcast(self) -> None:
        self.timer = self.heartbeat_ticks
        for peer in self.peers:
            self.send_append(peer)

    def send_append(self, peer: int) -> None:
        index = self.next[peer] - 1
        self.send(peer, "append", index=index, log_term=self.term_at(index),
                  entries=self.log[index:], commit=self.commit)

    def on_append(self, sender: int, message: Message) -> None:
        index = message["index"]
        if message["term"] == self.term:
            self.role, self.leader = "follower", sender
            self.reset_timer()
        if (message["term"] < self.term or index > len(self.log) or
                self.term_at(index) != message["log_term"]):
            self.send(sender, "append_reply", ok=False,
                      index=max(min(index - 1, len(self.log)), 0))
            return
        for term, command in message["entries"]:
            index += 1
            if index > len(self.log) or self.term_at(index) != term:
                self.save_entry(index, (term, command))
        self.send(sender, "append_reply", ok=True, index=index)
        self.commit_to(min(message["commit"], index))

    def on_append_reply(self, sender: int, message: Message) -> None:
        if self.role != "leader" or message["term"] != self.term:
            return
        if message["ok"]:
            self.match[sender] = max(self.match[sender], message["index"])
            self.next[sender] = max(self.next[sender], self.match[sender] + 1)
            self.advance_commit()
        elif message["index"] + 1 < self.next[sender]:
            self.next[sender] = message["index"] + 1
            self.send_append(sender)

    def advance_commit(self) -> None:
        index = sorted([len(self.log), *self.match.values()])[-self.quorum]
        if self.term_at(index) == self.term:  # Raft paper §5.4.2.
            self.commit_to(index)

    def commit_to(self, index: int) -> None:
        while self.commit < index:
            term, command = self.log[self.commit]
            self.commit += 1
            if command != NO_OP:
                result = self.host.execute(command)
                if done := self.callbacks.pop((self.commit, term), None):
                    done(result)

    # Storage and messages.

    def term_at(self, index: int) -> int:
        return self.log[index - 1][0] if index else 0

    def save_term(self, term: int, vote: int) -> None:
        self.term, self.vote = term, vote
        self.host.store({"term": term, "vote": vote})
        self.host.fsync()

    def save_entry(self, index: int, entry: tuple[int, int]) -> None:
        """Also removes the entries after `index`."""
        self.log[index - 1:] = [entry]
        self.host.store({"index": index, "entry": entry})

    def send(self, to: int, kind: str, **fields: Any) -> None:
        self.host.transmit(to, {"type": kind, "term": self.term, **fields})
