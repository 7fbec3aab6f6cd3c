#!/usr/bin/env python3
"""The only voter of a cluster that leads its term again after a restart."""

import unittest

from harness.subject.tests.case import SubjectCase, events, fake, status

TICK = "TICK node: 1"
WRITE = "PROPOSE node: 1 client: 1"
OTHER_WRITE = "PROPOSE node: 1 client: 2"
RESTART = "CRASH node: 1", "RESTART node: 1"
TWICE = "election_safety: elected_twice"
ACKNOWLEDGE = events(
    {"is": "apply", "command": "$command"},
    {"is": "answer", "call": "$call", "position": 1},
)
SEND = events({"is": "send", "to": 2, "data": ""})


def leader(*log, term=1, **fields):
    return status("leader", term, log=log, **fields)


class LoneNodeTest(SubjectCase):
    def verdict(self, rules, *actions, flags=(), **setup):
        """Node 2 is a follower, and by default a spare."""
        command = fake({"start 2": [status(term=0)], **rules}, can=["log"])
        trace = self.script(*actions, **{"spares": 1, "clients": 2, **setup})
        return self.signature(command, trace, *flags)

    def test_it_may_resume_its_term_at_the_start_or_later(self):
        self.assertEqual(self.verdict({}, *RESTART, *RESTART), "")
        later = {"start 1": [leader(), status()], "tick": [leader()]}
        self.assertEqual(self.verdict(later, *RESTART, TICK), "")

    def test_it_may_replace_entries_that_nobody_saw(self):
        rules = {"call": [leader([1, "$command"])]}
        actions = WRITE, *RESTART, OTHER_WRITE
        self.assertEqual(self.verdict(rules, *actions), "")
        flags = ["--ignore=election_safety"]
        self.assertEqual(self.verdict(rules, *actions, flags=flags), "")
        rules["start 1"] = [leader(), leader([1, 0])]
        self.assertEqual(self.verdict(rules, WRITE, *RESTART), "")

    def test_the_replacement_counts_for_log_matching(self):
        for command, expected in (102, ""), (101, "log_matching: different_content"):
            rules = {
                "call": [leader([1, "$command"])],
                "tick 2": [status(log=[[1, command]])],
            }
            actions = WRITE, *RESTART, OTHER_WRITE, "TICK node: 2"
            self.assertEqual(self.verdict(rules, *actions), expected)

    def test_it_may_commit_earlier_terms_only_in_a_resumed_term(self):
        rules = {
            "start 1": [leader([1, 0], term=2)],
            "tick": [leader([1, 0], term=2, commit=1)],
        }
        self.assertEqual(self.verdict(rules, *RESTART, TICK), "")
        self.assertEqual(self.verdict(rules, TICK), "commits_own_term: earlier_term")

    def test_it_must_have_sent_nothing_in_the_term(self):
        self.assertEqual(self.verdict({"tick": [SEND]}, TICK, *RESTART), TWICE)
        lost = "CUT node: 1 peer: 2", TICK
        self.assertEqual(self.verdict({"tick": [SEND]}, *lost, *RESTART), TWICE)
        twice = *RESTART, TICK, *RESTART
        self.assertEqual(self.verdict({"tick": [SEND]}, *twice), TWICE)
        earlier = {
            "start 1": [leader(), leader(term=2)],
            "tick": [SEND, leader(term=2)],
        }
        self.assertEqual(self.verdict(earlier, TICK, TICK, *RESTART), "")

    def test_it_must_have_every_acknowledged_write(self):
        restore = events({"is": "restore", "commands": [101]})
        compacted = leader(first=2, commit=1, **{"from": 2})
        for restarted, expected in (
            (leader([1, 101]), ""),
            ({**restore, **compacted}, ""),
            (leader(), TWICE),
            (leader([1, 0]), TWICE),
        ):
            rules = {
                "start 1": [leader(), restarted],
                "call": [{**ACKNOWLEDGE, **leader([1, "$command"], commit=1)}],
            }
            self.assertEqual(self.verdict(rules, WRITE, *RESTART), expected)

    def test_it_must_be_the_only_voter_and_have_restarted(self):
        self.assertEqual(self.verdict({}, *RESTART, nodes=2, spares=0), TWICE)
        steps_down = {"tick": [status(), leader()]}
        self.assertEqual(self.verdict(steps_down, TICK, TICK), TWICE)
        self.assertEqual(self.verdict(steps_down, *RESTART, TICK, TICK), TWICE)


if __name__ == "__main__":
    unittest.main()
