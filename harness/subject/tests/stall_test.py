#!/usr/bin/env python3
"""Liveness violations with one symptom and different causes."""

import unittest

from harness.subject.tests.case import SubjectCase, events, fake, status

ACKNOWLEDGE = events(
    {"is": "apply", "command": "$command"},
    {"is": "answer", "call": "$call", "position": 1},
)
LOG = [[1, 101]]
CANDIDATE = status("candidate")


def send(to, kind, **labels):
    return events({"is": "send", "to": to, "data": "", "kind": kind, **labels})


def stays(node, state, tick=None, deliver=None):
    """Rules for a node whose status never changes."""
    return {
        f"start {node}": [state],
        f"tick {node}": [{**state, **(tick or {})}],
        f"deliver {node}": [{**state, **(deliver or {})}],
    }


class StallTest(SubjectCase):
    def assert_key(self, key, rules, *actions):
        setup = {"nodes": 2, "election_tick": 3, "heartbeat_tick": 1}
        trace = self.script(*actions, "SETTLE", **setup)
        flag = "--level=black-box"
        signature = self.signature(fake(rules, can=["log"]), trace, flag)
        self.assertEqual(signature, f"progress: {key}")

    def test_how_far_the_elections_get(self):
        asks = stays(1, CANDIDATE, send(2, "vote"))
        rising = {"tick 1": [status("candidate", term) for term in range(300)]}
        flapping = {"tick 1": [status("leader"), status()] * 150, "call": [{}]}
        for key, first, reply in (
            ("no_candidate", stays(1, status()), None),
            ("candidate_waits", stays(1, CANDIDATE), None),
            ("terms_rise", rising, None),
            ("votes_unanswered", asks, None),
            ("votes_refused", asks, send(1, "vote_reply", reject=True)),
            ("votes_granted", asks, send(1, "vote_reply")),
            ("leaders_change", flapping, None),
        ):
            second = stays(2, status(), deliver=reply)
            self.assert_key(f"no_leader.{key}", first | second)
        removed = stays(2, status(voters=[1]))
        self.assert_key("no_leader.voters_differ", asks | removed)

    def test_the_start_of_the_phase_does_not_count(self):
        once = {"tick 1": [{**CANDIDATE, **send(2, "vote")}, status()]}
        rules = stays(1, status()) | stays(2, status()) | once
        self.assert_key("no_leader.no_candidate", rules)

    def test_how_far_a_write_gets(self):
        apply = events({"is": "apply", "command": "$command"})
        for key, log, commit, peer_log, reply in (
            ("write_unanswered.not_appended", [], 0, [], {}),
            ("member_behind.not_replicated.leader_silent", LOG, 0, [], {}),
            ("leader_behind.not_committed", LOG, 0, LOG, {}),
            ("write_unanswered.not_applied", LOG, 1, LOG, {}),
            ("write_unanswered.applied", LOG, 1, LOG, apply),
        ):
            leader = status("leader", log=log, commit=commit)
            rules = stays(1, leader) | stays(2, status(log=peer_log))
            rules["call"] = [{**leader, **reply}]
            self.assert_key(key, rules)

    def test_a_read_waits_for_the_same_causes_or_by_itself(self):
        for key, term, commit in (
            ("leader_behind.not_committed", 1, 0),
            ("read_unanswered.all_committed", 1, 1),
            ("read_unanswered.no_commit_in_term", 2, 1),
        ):
            leader = status("leader", term, log=LOG, commit=commit)
            rules = stays(1, leader) | stays(2, status(log=LOG))
            self.assert_key(key, rules | {"call": [leader]}, "READ node:1 client:1")

    def test_how_far_the_commands_get_on_a_member(self):
        leader = status("leader", log=LOG, commit=1)
        rejection = send(1, "append_reply", reject=True)
        for key, kind, member, reply in (
            ("higher_term", "append", status(term=2), None),
            ("lower_term", "append", status(term=0), None),
            ("not_replicated.peer_silent", "append", status(), None),
            ("not_replicated.rejections", "append", status(), rejection),
            ("not_replicated.snapshots", "snapshot", status(), rejection),
            ("not_replicated.responses", "append", status(), send(1, "other")),
            ("not_committed", "append", status(log=LOG), None),
            ("not_applied", "append", status(log=LOG, commit=1), None),
        ):
            rules = stays(1, leader, send(2, kind)) | stays(2, member, deliver=reply)
            rules["call"] = [{**leader, **ACKNOWLEDGE}]
            self.assert_key(f"member_behind.{key}", rules)

    def test_without_a_log_a_trace_of_release_070_still_ignores_its_stalls(self):
        behind = {"start 2": [status()], "tick 2": [status()]}
        for now, before, rules, actions in (
            ("write_unanswered.never_applied", "write_unanswered.not_appended", {"call": [{}]}, ()),
            ("read_unanswered.has_leader", "read_unanswered.all_committed", {"call": [{}]},
             ("READ node: 1 client: 1",)),
            ("member_behind.lacks_commands.leader_silent",
             "member_behind.not_replicated.leader_silent", {}, ()),
        ):
            command, trace = fake(behind | rules), self.script(*actions, "SETTLE", nodes=2)
            self.assertEqual(self.signature(command, trace), f"progress: {now}")
            trace = self.folder / self.script(*actions, "SETTLE", nodes=2,
                                              subject=f'ignore: "progress: {before}"')
            trace.write_text(trace.read_text() + "\nfingerprint_version: 19\n")
            self.assertEqual(self.signature(command, trace), "")

    def test_the_messages_of_a_storm(self):
        for key, kind, reject in (
            ("snapshots", "snapshot", True),
            ("rejections", "append", True),
            ("appends", "append", False),
        ):
            reply = send(1, "append_reply", reject=reject)
            rules = stays(1, status("leader"), send(2, kind), send(2, kind))
            rules |= stays(2, status(), deliver=reply)
            self.assert_key(f"message_storm.{key}", rules)


if __name__ == "__main__":
    unittest.main()
