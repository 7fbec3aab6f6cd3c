#!/usr/bin/env python3
"""A state machine's test and program turn a crash into a minimized violation.

    crash_test.py FAULTY_COUNTER FAULTY_COUNTER_TEST FAULTY_COUNTER_FUZZ
"""

import json
import os
import pathlib
import re
import resource
import subprocess
import sys
import tempfile
import unittest

PROGRAM, TEST, FUZZER = map(os.path.abspath, sys.argv[1:4])


class CrashTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, faults, code, *command):
        done = subprocess.run(command, cwd=self.folder, text=True, capture_output=True, check=False,
                              env={"FAULTS": faults, "PATH": os.environ["PATH"]})
        if code is not None:
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def test_each_search_leaves_a_minimized_trace(self):
        for command in ((TEST,), (PROGRAM, "run"), (PROGRAM, "rapidcheck", "--set=nodes=1"),
                        (PROGRAM, "explore", "--set=nodes=1", "--set=timeouts=1", "--set=proposals=2",
                         "--set=deviations=4")):
            with self.subTest(command[1:2]):
                done = self.call("apply", 1, *command)
                self.assertNotRegex(done.stderr, "add .*isolate")
                self.assertEqual("To keep this trace" in done.stderr, command == (TEST,))
                trace, = self.folder.glob("out/no_panic-*.min.textproto")
                self.assertIn("Counter::Apply", self.call("apply", 1, PROGRAM, "replay", trace).stdout)
                self.call("none", 0, PROGRAM, "replay", trace, "--regression", "--other-seeds=0")
                trace.unlink()

    def test_the_report_has_the_crash_and_the_violations_before_it(self):
        for jobs in "--jobs=1", "--jobs=2":
            report = json.loads(self.call("late,restore", 1, PROGRAM, "run", "--json", jobs).stdout)
            self.assertEqual({row["invariant"] for row in report["violations"] if row["minimized"]},
                             {"workload_check", "no_panic"})

    def test_an_unfinished_trace_has_its_requests_and_accept_adds_missing_ones(self):
        self.assertNotIn(self.call("apply", None, PROGRAM, "run", "--no-minimize").returncode, (0, 3))
        trace, = self.folder.glob("out/*")
        regression = PROGRAM, "replay", trace, "--regression", "--other-seeds=0"
        self.call("none", 0, *regression)
        inputs = re.findall(r"(?m)^  inputs: .*\n", whole := trace.read_text())
        trace.write_text(whole.replace(inputs[-1], ""))
        self.assertIn("lacks the bytes of 1 request", self.call("none", 3, *regression).stdout)
        self.call("none", 0, PROGRAM, "replay", trace, "--accept")
        self.assertCountEqual(re.findall(r"(?m)^  inputs: .*\n", trace.read_text()), inputs)
        self.call("none", 0, *regression)

    def test_the_fuzz_target_makes_calls_alone_and_clusters(self):
        (self.folder / "corpus").mkdir()
        self.call("none", 0, FUZZER, "-seed=1", "-runs=100", "corpus")
        kinds = {path.read_bytes()[:15] for path in self.folder.glob("corpus/*")}
        self.assertLessEqual({b"raftproof-calls", b"raftproof-sched"}, kinds)
        for faults, invariant in ("apply", "no_panic"), ("late", "workload_check"):
            (self.folder / "calls").write_bytes(b"raftproof-calls\n12345678" + b"\0\1key" * 3)
            self.assertNotEqual(self.call(faults, None, FUZZER, "calls").returncode, 0)
            for path in "calls", *self.folder.glob("workload_check-fuzz.textproto"):
                self.assertIn(invariant, self.call(faults, 1, PROGRAM, "replay", path).stdout)
        self.assertTrue((self.folder / "workload_check-fuzz.textproto").exists())


if __name__ == "__main__":
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    unittest.main(argv=sys.argv[:1])
