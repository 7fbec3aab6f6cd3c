#!/usr/bin/env python3
"""Legal variations of Raft raise no alarm, and hide no bug. $RUNS sets the size."""

import json
import os
import pathlib
import shlex
import sys
import unittest

from harness.subject.tests.case import SubjectCase, silent_runs

KIT = pathlib.Path("harness/subject/kits/python").absolute()
VARIED = pathlib.Path(__file__).with_name("varied_tinyraft.py").absolute()


class VariationsTest(SubjectCase):
    def report(self, code, bug, *words):
        command = shlex.join(["env", f"PYTHONPATH={KIT}", sys.executable, "-B", str(VARIED), bug])
        done = self.raftproof(*words, "--subject", command, "--json")
        self.assertEqual(done.returncode, code, done.stderr + done.stdout)
        return json.loads(done.stdout)

    def test_drawn_variations_pass(self):
        runs = str(silent_runs(150))
        report = self.report(0, "", "run", "--no-minimize", "--runs", os.environ.get("RUNS", runs))
        self.assertGreater(report["committed"], report["runs"])

    def test_a_leader_may_send_before_its_fsync(self):
        for fsync in 1, 2:
            self.report(0, "", "explore", "--set", "nodes=2", "timeouts=1", "crashes=1",
                        f"leader_fsync={fsync}")

    def test_a_vote_for_any_log_is_found_whenever_the_leader_syncs(self):
        for fsync in range(3):
            report = self.report(1, "any_log", "run", "--until-violation", "--no-minimize",
                                 "--ignore=leader_completeness: missing_entry",
                                 f"--set=leader_fsync={fsync}", "--set=drive=sync")
            self.assertEqual(report["violations"][0]["signature"], "elected_by_its_log: stale_log")


if __name__ == "__main__":
    unittest.main()
