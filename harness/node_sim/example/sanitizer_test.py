#!/usr/bin/env python3
"""A state machine's program replays and minimizes what its fuzzer dies of."""

import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

PROGRAM, FUZZER, RAFTPROOF = map(os.path.abspath, sys.argv[1:4])


class SanitizerTest(unittest.TestCase):
    def call(self, *command):
        return subprocess.run(command, cwd=self.folder, text=True, capture_output=True,
                              check=False, env=os.environ | {"FAULTS": self.fault})

    def fuzz(self, fault, *flags):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.fault = fault
        return self.call(FUZZER, "-seed=1", "-runs=20", *flags)

    def signature(self, code, *words):
        done = self.call(PROGRAM, *words, "--json")
        self.assertEqual(done.returncode, code, done.stderr)
        report = json.loads(done.stdout)
        return report.get("violation", report)["signature"]

    def test_each_error_leaves_a_trace_and_an_input_that_replay(self):
        for fault, error in (("freed", "heap-use-after-free"), ("wild", "SEGV"),
                             ("overflow", "signed integer overflow")):
            with self.subTest(fault):
                self.assertIn(error, self.fuzz(fault).stderr)
                crash, = self.folder.glob("crash-*")
                signature = self.signature(1, "replay", "sanitizer-fuzz.textproto")
                self.assertRegex(signature, "^no_panic: crash: .*Apply")
                self.assertEqual(self.signature(1, "replay", crash), signature)

    def test_the_minimized_trace_fails_until_the_error_is_fixed(self):
        for fault, pattern in (("freed", "*.textproto"), ("abort", "crash-*")):
            with self.subTest(fault):
                self.fuzz(fault)
                file, = self.folder.glob(pattern)
                signature = self.signature(0, "minimize", file, "--out=short", "--minimize-for=1s")
                self.assertEqual(self.signature(1, "replay", "short"), signature)
                self.assertEqual(self.call(RAFTPROOF, "replay", "short").returncode, 2)
                self.fault = ""
                self.assertEqual(
                    self.call(PROGRAM, "replay", "--ignore-fingerprints", "short").returncode, 0)

    def test_constant_results_pass_only_on_request(self):
        self.folder, self.fault = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())), ""
        search = PROGRAM, "run", "--runs=1", "--steps=10"
        done = self.call(*search)
        self.assertEqual(done.returncode, 3)
        self.assertIn("add a `query`", done.stdout)
        self.assertEqual(self.call(*search, "--allow-constant-results").returncode, 0)

    def test_the_count_of_replays_is_printed_once(self):
        self.assertEqual(len(re.findall(r"replayed \d+ inputs", self.fuzz("").stderr)), 1)

    def test_coverage_comes_from_the_state_machine_without_hit_counts(self):
        (edges, features), (_, counted) = (
            map(int, re.search(r"DONE +cov: (\d+) ft: (\d+)", self.fuzz("", *flags).stderr).groups())
            for flags in ((), ("-use_counters=1",)))
        self.assertTrue(10 < edges < 2000, edges)
        self.assertLess(features, counted)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
