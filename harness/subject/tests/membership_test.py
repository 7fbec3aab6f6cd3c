#!/usr/bin/env python3
"""The single-server membership bug of 2015, and its fix."""

import json
import pathlib
import shlex
import sys
import unittest

from harness.subject.tests.case import SubjectCase

HERE = pathlib.Path(__file__).absolute().parent
TRACE = HERE / "early_change.textproto"
BUGGY = shlex.join(
    [sys.executable, "-B", str(HERE.parent / "kits/python/tinyraft_membership.py")])
FIXED = BUGGY + " --fixed"
LOST_ENTRY = "leader_completeness: missing_entry"


class MembershipTest(SubjectCase):
    def test_the_stored_trace_needs_the_bug(self):
        self.assertEqual(self.signature(BUGGY, TRACE), LOST_ENTRY)
        self.assertEqual(self.signature(FIXED, TRACE), "")

    def search_episodes(self, command, runs):
        done = self.raftproof(
            "run", "--subject", command, "--strategy=episodes", "--nodes=4",
            "--steps=200", f"--runs={runs}", "--until-violation",
            "--no-minimize", "--json")
        report = json.loads(done.stdout)
        return [one["signature"] for one in report["violations"]], report["runs"]

    def test_a_search_finds_the_bug_and_passes_the_fix(self):
        found, runs = self.search_episodes(BUGGY, 400)
        self.assertEqual(found, [LOST_ENTRY])
        self.assertEqual(self.search_episodes(FIXED, runs), ([], runs))


if __name__ == "__main__":
    unittest.main()
