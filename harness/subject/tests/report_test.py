#!/usr/bin/env python3
"""What `replay` and the explanations report about a subject."""

import unittest

from harness.subject.tests.case import SubjectCase, events, fake, status

PANIC = events({"is": "panic", "text": "broken"})


class IgnoredTest(SubjectCase):
    def test_an_ignored_panic_also_skips_the_liveness_check(self):
        for rules, skips in (({"call": [PANIC]}, True), ({}, False)):
            done = self.search(fake(rules), "--runs=2", "--ignore=no_panic")
            self.assertEqual(done.returncode, 0, done.stderr + done.stdout)
            ignored = done.stdout.split("Ignored or not checked:")[1]
            self.assertIn("no_panic", ignored)
            self.assertEqual("progress" in ignored, skips, ignored)


class ChangedSubjectTest(SubjectCase):
    def replayed(self, rules, *flags):
        """Replays a trace whose second call panics. Returns code and text."""
        trace = self.folder / "recorded.textproto"
        if not trace.exists():
            script = self.script(
                "PROPOSE node: 1 client: 1", "PROPOSE node: 1 client: 2"
            )
            command = fake({"call": [{}, PANIC]})
            self.raftproof(
                "minimize", script, "--subject", command, "--out", trace
            )
        done = self.raftproof("replay", trace, "--subject", fake(rules), *flags)
        return done.returncode, " ".join(done.stdout.split())

    def test_an_unchanged_subject_matches(self):
        code, text = self.replayed({"call": [{}, PANIC]})
        self.assertEqual(code, 1)
        self.assertIn("2 of 2 fingerprints match", text)

    def test_a_fixed_subject_gets_a_verdict(self):
        code, text = self.replayed({})
        self.assertEqual(code, 3)
        for part in (
            "2 actions, no violation",
            "no_panic is gone",
            "at action 1. That is expected if the code",
            "The bug may remain with other actions or seeds",
        ):
            self.assertIn(part, text)
        self.assertEqual(self.replayed({}, "--ignore-fingerprints")[0], 0)

    def test_a_violation_after_the_difference_is_reported(self):
        rules = {"call": ["behave", PANIC]}
        code, text = self.replayed(rules)
        self.assertEqual(code, 3)
        self.assertIn("no_panic violated at action 2", text)
        self.assertIn("no_panic still occurs", text)
        self.assertEqual(self.replayed(rules, "--ignore-fingerprints")[0], 1)


class ExplanationTest(SubjectCase):
    def last_step(self, rules, *actions):
        trace = self.script(*actions, subject="black_box: true", nodes=2)
        command = fake(rules, can=["log"])
        done = self.raftproof("view", trace, "--story", "--subject", command)
        return done.stdout.splitlines()[len(actions)]

    def test_a_refused_call_is_refused(self):
        refuse = {**status(), **events({"is": "refuse", "call": "$call"})}
        rules = {"start": [status()], "call": [refuse]}
        self.assertRegex(
            self.last_step(rules, "PROPOSE node: 1 client: 1"),
            r"to node 1\. Node 1 refuses command 101\.$",
        )

    def test_a_message_has_the_words_of_its_sender(self):
        sends = events({"is": "send", "to": 2, "data": "x", "text": "Snapshot reply (Term 7)"})
        rules = {"start": [status()], "tick": [status() | sends], "deliver": [status()]}
        step = self.last_step(rules, "TICK node: 1", 'DELIVER node: 1 peer: 2 type: "MsgProp"')
        self.assertIn("Snapshot reply (Term 7)", step)

    def test_a_leader_may_keep_entries_behind_another_snapshot(self):
        rules = {"start": [status("leader", 2, log=[[1, 0]] * 3)],
                 "tick": [status("leader", 2, **{"first": 2, "from": 4, "before": 2})]}
        trace = self.script("TICK node: 1")
        self.assertEqual(self.signature(fake(rules, can=["log"]), trace, "--level=black-box"), "")

    def test_a_hold_needs_the_capability(self):
        trace = self.script("TICK node: 1 hold: 4")
        for can, expected in (["slow_apply"], 4), ([], None):
            self.assertEqual(self.requests(fake({}, can=can), trace)[-1].get("hold"), expected)

    def test_a_restart_names_what_the_node_lost(self):
        voted = status(term=3, vote=2)
        for restarted, ending in (
            (voted, "restarts and is in term 3."),
            (status(term=4), "restarts and is in term 4."),
            (status(term=3), "term 3 and has lost its vote for node 2."),
            (status(), "has lost term 3 and has lost its vote for node 2."),
        ):
            rules = {"start 1": [voted, restarted], "start 2": [status()]}
            step = self.last_step(rules, "CRASH node: 1", "RESTART node: 1")
            self.assertTrue(step.endswith(ending), step)


if __name__ == "__main__":
    unittest.main()
