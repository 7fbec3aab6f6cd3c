"""A Raft with snapshots, in which a switch breaks one rule of the Raft paper.

    rules_tinyraft.py [SWITCH]

SWITCHES has each rule of figures 2, 3 and 13 whose breach can harm a client.
These breaches cannot: a leader ignores the later term of a response, a candidate
stays one after an append of its term, and a snapshot of an earlier term is
accepted. The Python kit must be on PYTHONPATH.
"""
# mypy: disable-error-code=import

import json
import random
import sys

import raftproof_kit as kit

SWITCHES = (
    # Figure 2: state.
    "term_is_not_stored", "vote_is_not_stored", "follower_skips_fsync",
    "leader_skips_fsync", "match_survives_elections",
    # Figure 2: AppendEntries.
    "accepts_old_leader", "ignores_previous_term", "keeps_conflicts",
    "truncates_without_conflict", "appends_known_entries", "commits_unchecked_entries",
    # Figure 2: RequestVote.
    "votes_in_old_term", "votes_twice", "votes_for_any_log", "compares_only_lengths",
    "compares_only_terms",
    # Figure 2: all servers, and followers.
    "applies_uncommitted", "applies_twice", "skips_an_entry", "leads_a_later_term",
    "never_campaigns", "append_keeps_timer",
    # Figure 2: candidates.
    "campaigns_in_same_term", "forgets_own_vote", "wins_with_half", "counts_old_votes",
    "counts_a_vote_twice", "campaigns_once",
    # Figure 2: leaders.
    "sends_no_heartbeats", "responds_before_commit", "matches_unsent_entries",
    "never_backtracks", "commits_with_half", "commits_old_term", "counts_old_responses",
    # Figure 3. The switches above break its other four properties.
    "leader_overwrites",
    # Figure 13.
    "ignores_offset", "installs_before_done", "snapshot_is_not_stored",
    "installs_older_snapshot", "discards_matching_log", "keeps_conflicting_log",
    "keeps_state_machine",
)
SWITCH = sys.argv[1] if sys.argv[1:] else ""
CHUNK = 3  # Commands in one message of a snapshot.


def on(switch: str) -> bool:
    assert switch in SWITCHES, switch
    return switch == SWITCH


class RulesNode(kit.Node):
    def on_start(self, seed: int, disk: list[str]) -> None:
        self.random = random.Random(seed)
        self.peers = [voter for voter in self.voters if voter != self.id]
        self.quorum = len(self.voters) // 2 + 1
        self.role, self.term, self.vote = "follower", 0, 0
        # The snapshot ends with entry `base`, which is log[0].
        self.base, self.log = 0, [(0, 0)]
        self.snapshot: list[int] = []
        self.received: tuple[int, list[int]] = (0, [])  # Of an incomplete snapshot.
        self.votes: list[int] = []
        self.next: dict[int, int] = {}
        self.match = dict.fromkeys(self.peers, 0)
        self.calls: dict[tuple[int, int], int] = {}  # By index and term.
        for record in map(json.loads, disk):
            self.replay(record)
        self.commit = self.applied = self.base
        self.commands = list(self.snapshot)
        if self.commands:
            self.restore(self.commands)
        self.reset_timer()

    def status(self) -> kit.Json:
        return {"role": self.role, "term": self.term, "vote": self.vote, "commit": self.commit,
                "first": self.base + 1, "before": self.log[0][0], "log": self.log[1:]}

    def on_tick(self) -> None:
        self.timer -= 1
        if self.timer > 0:
            return
        if self.role == "leader":
            if not on("sends_no_heartbeats"):
                self.broadcast()
        elif not on("never_campaigns") and not (on("campaigns_once") and self.role == "candidate"):
            self.campaign()

    def on_deliver(self, sender: int, data: str) -> None:
        message = json.loads(data)
        if message["term"] > self.term:
            if self.role != "leader" or not on("leads_a_later_term"):
                self.step_down()
            self.save_term(message["term"], vote=0)
        getattr(self, "handle_" + message["type"])(sender, message)

    def on_call(self, call: int, command: int) -> None:
        if self.role != "leader":
            self.refuse(call)
            return
        if on("responds_before_commit"):
            waiting = self.log[self.applied - self.base + 1:]
            self.answer(call, len(self.commands) + sum(entry[1] != 0 for entry in waiting) + 1)
        self.calls[self.last() + 1, self.term] = call
        self.replicate(command)

    def on_compact(self, _: int) -> None:
        if self.base < self.applied <= self.last():
            self.save({"base": self.applied, "snapshot": list(self.commands),
                       "log": self.log[self.applied - self.base:]})

    # Elections.

    def reset_timer(self) -> None:
        self.timer = self.random.randrange(self.election_tick, 2 * self.election_tick)

    def step_down(self) -> None:
        if self.role == "leader":
            self.reset_timer()
        self.role = "follower"

    def campaign(self) -> None:
        same_term = on("campaigns_in_same_term") and self.term > 0
        self.role, self.votes = "candidate", []
        self.save_term(self.term + (not same_term), vote=0 if on("forgets_own_vote") else self.id)
        self.reset_timer()
        for peer in self.peers:
            self.transmit(peer, "vote", index=self.last(), log_term=self.log[-1][0])
        self.count_vote(self.id)

    def handle_vote(self, sender: int, message: kit.Json) -> None:
        theirs, ours = (message["log_term"], message["index"]), (self.log[-1][0], self.last())
        part = (slice(0) if on("votes_for_any_log") else slice(1) if on("compares_only_terms")
                else slice(1, 2) if on("compares_only_lengths") else slice(2))
        ok = ((message["term"] == self.term or on("votes_in_old_term")) and
              (self.vote in (0, sender) or on("votes_twice")) and theirs[part] >= ours[part])
        if ok:
            self.save_term(self.term, vote=sender)
            self.reset_timer()
        self.transmit(sender, "vote_reply", ok=ok, term=message["term"] if ok else self.term)

    def handle_vote_reply(self, sender: int, message: kit.Json) -> None:
        if (self.role == "candidate" and message["ok"] and
                (message["term"] == self.term or on("counts_old_votes"))):
            self.count_vote(sender)

    def count_vote(self, voter: int) -> None:
        if voter not in self.votes or on("counts_a_vote_twice"):
            self.votes.append(voter)
        if len(self.votes) >= ((len(self.voters) + 1) // 2 if on("wins_with_half") else self.quorum):
            self.role = "leader"
            self.next = dict.fromkeys(self.peers, self.last() + 1)
            if not on("match_survives_elections"):
                self.match = dict.fromkeys(self.peers, 0)
            self.broadcast()

    # Replication. A leader appends no entry of its own, as in figure 2.

    def replicate(self, command: int) -> None:
        overwrites = on("leader_overwrites") and self.last() > self.commit
        self.save({"index": self.last() + (not overwrites), "entry": (self.term, command)},
                  sync=not on("leader_skips_fsync"))
        self.broadcast()
        self.advance_commit()

    def broadcast(self) -> None:
        self.timer = self.heartbeat_tick
        for peer in self.peers:
            self.send_append(peer)

    def send_append(self, peer: int) -> None:
        index = min(self.next[peer] - 1, self.last())
        if index < self.base:
            self.send_chunk(peer, 0)
            return
        entries = self.log[index - self.base + 1:][:self.options["append_max"]]
        self.transmit(peer, "append", index=index, log_term=self.term_at(index),
                      entries=entries, commit=self.commit)

    def follow(self) -> None:
        self.step_down()
        if not on("append_keeps_timer"):
            self.reset_timer()

    def handle_append(self, sender: int, message: kit.Json) -> None:
        index = message["index"]
        is_current = message["term"] == self.term or on("accepts_old_leader")
        if is_current:
            self.follow()
        if not is_current or index > self.last() or (
                index >= self.base and self.term_at(index) != message["log_term"] and
                not on("ignores_previous_term")):
            self.transmit(sender, "append_reply", ok=False, index=min(index - 1, self.last()))
            return
        for term, command in message["entries"]:
            index += 1
            if index > self.base:
                self.accept(index, (term, command))
        if not on("follower_skips_fsync"):
            self.sync()
        self.transmit(sender, "append_reply", ok=True, index=index)
        self.commit_to(min(message["commit"],
                           self.last() if on("commits_unchecked_entries") else index))

    def accept(self, index: int, entry: tuple[int, int]) -> None:
        if index <= self.last():
            conflicts = self.term_at(index) != entry[0]
            if not conflicts and on("appends_known_entries"):
                index = self.last() + 1
            elif on("keeps_conflicts") or not (conflicts or on("truncates_without_conflict")):
                return
        self.save({"index": index, "entry": entry}, sync=False)

    def handle_append_reply(self, sender: int, message: kit.Json) -> None:
        if self.role != "leader" or (message["term"] != self.term and
                                     not on("counts_old_responses")):
            return
        if message["ok"]:
            index = self.last() if on("matches_unsent_entries") else min(message["index"],
                                                                         self.last())
            self.match[sender] = max(self.match[sender], index)
            self.next[sender] = max(self.next[sender], index + 1)
            self.advance_commit()
        elif message["index"] + 1 < self.next[sender] and not on("never_backtracks"):
            self.next[sender] = max(message["index"], 0) + 1
            self.send_append(sender)

    def advance_commit(self) -> None:
        quorum = (len(self.voters) + 1) // 2 if on("commits_with_half") else self.quorum
        index = min(sorted([self.last(), *self.match.values()])[-quorum], self.last())
        if index > self.commit and (self.term_at(index) == self.term or on("commits_old_term")):
            self.commit_to(index)

    def commit_to(self, index: int) -> None:
        self.commit = max(self.commit, index)
        end = self.last() if on("applies_uncommitted") else min(self.commit, self.last())
        if on("skips_an_entry") and end > self.applied + 1:
            self.applied += 1
        while self.applied < end:
            self.applied += 1
            term, command = self.log[self.applied - self.base]
            for _ in range(2 if on("applies_twice") else 1):
                self.commands.append(command)
                self.apply(command)
            if call := self.calls.pop((self.applied, term), None):
                self.answer(call, len(self.commands))

    # Snapshots.

    def send_chunk(self, peer: int, offset: int) -> None:
        self.transmit(peer, "snapshot", index=self.base, log_term=self.log[0][0], offset=offset,
                      chunk=self.snapshot[offset:offset + CHUNK],
                      done=offset + CHUNK >= len(self.snapshot))

    def handle_snapshot(self, sender: int, message: kit.Json) -> None:
        index, offset = message["index"], message["offset"]
        if message["term"] < self.term:
            self.transmit(sender, "append_reply", ok=False, index=0)
            return
        self.follow()
        if index > self.commit or on("installs_older_snapshot"):
            if self.received[0] != index:
                self.received = (index, [])
            commands = self.received[1]
            is_next = offset == len(commands) or on("ignores_offset")
            if not is_next:
                # The leader's heartbeats repeat the first chunk.
                if offset == 0:
                    self.transmit(sender, "other", index=index, offset=len(commands))
                return
            commands += message["chunk"]
            if not message["done"] and not on("installs_before_done"):
                self.transmit(sender, "other", index=index, offset=offset + CHUNK)
                return
            self.received = (0, [])
            self.install(index, message["log_term"], commands)
        self.sync()
        self.transmit(sender, "append_reply", ok=True, index=index)

    def handle_other(self, sender: int, message: kit.Json) -> None:
        """A follower requests the next chunk."""
        if (self.role == "leader" and message["term"] == self.term and
                message["index"] == self.base and message["offset"] < len(self.snapshot)):
            self.send_chunk(sender, message["offset"])

    def install(self, index: int, term: int, commands: list[int]) -> None:
        has_index = self.base <= index <= self.last()
        matches = has_index and self.term_at(index) == term
        keeps = has_index if on("keeps_conflicting_log") else matches
        rest = self.log[index - self.base + 1:] if keeps and not on("discards_matching_log") else []
        record = {"base": index, "snapshot": commands, "log": [(term, 0), *rest]}
        if on("snapshot_is_not_stored"):
            self.replay(record)
        else:
            self.save(record)
        self.commit = self.applied = index
        if not on("keeps_state_machine"):
            self.commands = list(commands)
            self.restore(commands)

    # Storage and messages.

    def last(self) -> int:
        return self.base + len(self.log) - 1

    def term_at(self, index: int) -> int:
        return self.log[index - self.base][0]

    def save_term(self, term: int, vote: int) -> None:
        self.save({"term": 0 if on("term_is_not_stored") else term,
                   "vote": 0 if on("vote_is_not_stored") else vote})
        self.term, self.vote = term, vote

    def save(self, record: kit.Json, sync: bool = True) -> None:
        self.replay(record)
        self.write(json.dumps(record))
        if sync:
            self.sync()

    def replay(self, record: kit.Json) -> None:
        if "term" in record:
            self.term, self.vote = record["term"], record["vote"]
        elif "base" in record:
            self.base, self.snapshot = record["base"], record["snapshot"]
            self.log = [(term, command) for term, command in record["log"]]
        else:
            term, command = record["entry"]
            self.log[record["index"] - self.base:] = [(term, command)]

    def transmit(self, to: int, kind: str, **fields: object) -> None:
        message: kit.Json = {"type": kind, "term": self.term, **fields}
        index = message.get("index", 0)
        self.send(to, json.dumps(message), kind=kind, term=message["term"], index=max(index, 0),
                  last=max(index, 0) + len(message.get("entries", ())),
                  reject=not message.get("ok", True))


if __name__ == "__main__":
    if SWITCH == "--list":
        sys.exit(" ".join(SWITCHES))
    if SWITCH not in ("", *SWITCHES):
        sys.exit(f"unknown switch {SWITCH}")
    kit.serve(RulesNode, "rules-tinyraft 1.0", can=["log", "disk", "compact"],
              options={"append_max": [1000, 1]}, applies="at_most_once")
