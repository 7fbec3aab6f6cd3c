#!/usr/bin/env python3
"""replay --regression and --accept."""

import json
import re
import unittest

from harness.subject.tests.case import SubjectCase, events, fake

SEND = events({"is": "send", "to": 2, "data": ""})
BUGGY = fake({"tick": [SEND], "deliver": ["abort"]})
FIXED = fake({"tick": [SEND]})
MUTE = fake({"deliver": ["abort"]})  # The bug remains, but nothing reaches it.
RARE = fake({"tick": [SEND], "deliver": ["abort_if_unlucky"]})
UNKNOWN = events({"is": "apply", "command": 7})
OTHER = fake({"tick": [SEND], "deliver": [UNKNOWN]})
TRACE = "kept.textproto"


class RegressionTest(SubjectCase):
    def setUp(self):
        super().setUp()
        deliver = 'DELIVER node: 1 peer: 2 type: "MsgProp"'
        script = self.script("TICK node: 1", deliver, nodes=2)
        self.raftproof("minimize", script, "--subject", BUGGY, "--out", TRACE)
        self.path = self.folder / TRACE

    def expect(self, code, command, *flags):
        done = self.raftproof("replay", TRACE, "--subject", command, *flags)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def test_the_verdicts(self):
        for code, command, verdict, seeds in (
            (0, FIXED, "passed", 101),
            (1, BUGGY, "reproduced", 1),
            (3, MUTE, "inapplicable", 101),
            (3, OTHER, "other_violation", 101),
        ):
            output = self.expect(code, command, "--regression", "--json")
            report = json.loads(output)["regression"]
            self.assertEqual((report["verdict"], report["seeds"]), (verdict, seeds))
        self.assertIn("\n  2 deliver", self.expect(3, MUTE, "--regression"))
        self.expect(0, MUTE, "--ignore-fingerprints")

    def test_another_seed_shows_the_bug(self):
        self.expect(0, RARE, "--regression", "--other-seeds=0")
        output = self.expect(1, RARE, "--regression")
        self.expect(1, RARE, "--set", re.search(r"jitter_seed=\d+", output)[0])

    def test_options_keep_the_recorded_invariant(self):
        self.expect(3, OTHER, "--regression", "--ignore=progress")
        self.expect(1, BUGGY, "--regression", "--ignore=progress")

    def test_an_accepted_trace_passes_and_still_finds_the_bug(self):
        before = "# A comment.\n" + self.path.read_text()
        self.path.write_text(before)
        self.expect(0, MUTE, "--accept")
        self.assertEqual(self.path.read_text(), before + "accepted_no_ops: 1\n")
        self.expect(0, MUTE, "--regression")
        self.expect(1, BUGGY, "--regression")
        self.expect(1, BUGGY)
        self.expect(0, FIXED, "--regression", "--accept")
        self.assertEqual(self.path.read_text(), before + "accepted_no_ops: 0\n")
        self.expect(3, MUTE, "--regression")

    def test_a_trace_with_a_violation_is_not_accepted(self):
        before = self.path.read_text()
        for code, command in (1, BUGGY), (1, RARE), (3, OTHER):
            self.assertIn("not accepted", self.expect(code, command, "--accept"))
        self.assertEqual(self.path.read_text(), before)

    def test_bad_usage_and_a_broken_adapter_are_refused(self):
        for command, words, error in (
            (FIXED, ("-", "--accept"), "is not a file"),
            (FIXED, (TRACE, "--other-seeds=3"), "--regression"),
            (FIXED, (TRACE, "--regression", "--verbose"), "--verbose"),
            (fake({"tick": ["garbage"]}), (TRACE, "--accept"), "protocol"),
        ):
            done = self.raftproof("replay", *words, "--subject", command)
            self.assert_refused(done, error)


if __name__ == "__main__":
    unittest.main()
