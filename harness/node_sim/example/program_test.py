#!/usr/bin/env python3
"""Tests the commands of a workload's program, and `raftproof` on nodes.

    program_test.py RAFTPROOF BANK BANK_WITH_A_BUG BANK_TEST SECOND_PROTOBUF
"""

import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

RAFTPROOF, BANK, BROKEN_BANK, BANK_TEST, SECOND_PROTOBUF = map(os.path.abspath, sys.argv[1:6])


class ProgramTest(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)

    def call(self, code, *command):
        done = subprocess.run(command, cwd=self.folder, text=True, check=False,
                              capture_output=True)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stderr if code == 2 else done.stdout

    def report(self, code, program, *options):
        return json.loads(self.call(code, program, "run", "--json", *options))

    def test_a_violation_is_replayed_minimized_and_shown(self):
        # One node fails before the liveness phase, whose unrolling lengthens a trace.
        found, = self.report(1, BROKEN_BANK, "--until-violation", "--strategy=random",
                             "--nodes=1", "--no-minimize", "--only=clusters")["violations"]
        self.assertEqual(found["signature"],
                         "replicas_match_reference: retry_applied_twice")
        self.assertIn("took effect twice",
                      self.call(1, BROKEN_BANK, "replay", found["trace"]))
        short = json.loads(self.call(0, BROKEN_BANK, "minimize", found["trace"],
                                     "--minimize-for", "2s", "--json"))
        self.assertLess(short["actions"], short["actions_before"])
        self.call(0, BROKEN_BANK, "view", short["trace"], "--html", "page.html")
        self.assertIn("from account", (self.folder / "page.html").read_text())
        self.assertIn("raft::Node with bank",
                      self.call(2, RAFTPROOF, "replay", short["trace"]))

    def test_a_failure_of_calls_alone_is_an_ordinary_trace(self):
        report = self.report(1, BROKEN_BANK, "--until-violation")
        self.assertEqual(report["runs"], 0)
        self.assertGreater(report["calls"]["actions"], 0)
        trace = report["violations"][0]["minimized"]["trace"]
        self.assertIn("apply a retry of transfer",
                      self.call(1, BROKEN_BANK, "replay", trace, "--verbose"))
        self.call(1, BROKEN_BANK, "replay", trace, "--regression")
        self.call(0, BANK, "replay", trace, "--regression")
        for form in "--story", "--text", "--mermaid", "--test":
            self.assertIn("a retry of transfer", self.call(0, BROKEN_BANK, "view", trace, form))
        self.call(0, BROKEN_BANK, "view", trace, "--html", "page.html")
        self.assertIn("<li>apply a retry of", (self.folder / "page.html").read_text())
        for search in "run", "explore":
            self.assertIn("no cluster to continue",
                          self.call(2, BROKEN_BANK, search, "--from", trace))

    def test_calls_continue_after_a_violation_and_run_alone(self):
        report = self.report(1, BROKEN_BANK, "--only=calls", "--runs=5", "--no-minimize")
        self.assertEqual((report["runs"], report["last_seed"]), (0, 5))
        self.assertGreater(report["violations"][0]["times_in_calls"], 1)
        self.assertIn("no cluster ran", self.call(0, BANK, "run", "--only=calls", "--runs=2"))

    def test_a_pass_lists_the_librarys_goals_only_on_request(self):
        printed = self.call(0, BANK, "run", "--runs=1")
        self.assertRegex(printed, r"commands: \d+")
        self.assertNotRegex(printed, "Coverage goals|elections")
        self.assertIn("Coverage goals", self.call(0, BANK, "run", "--runs=1", "--counters"))

    def test_accept_stores_the_new_results_of_a_stale_trace(self):
        trace = self.folder / self.report(1, BROKEN_BANK, "--until-violation")["violations"][0]["minimized"]["trace"]
        recorded = trace.read_text()
        trace.write_text(re.sub(r"(?m)^results: \[\d+", "results: [1", recorded))
        self.assertIn("recorded results", self.call(3, BANK, "replay", trace, "--regression"))
        self.call(0, BANK, "replay", trace, "--accept")
        self.call(0, BANK, "replay", trace, "--regression")
        self.assertIn(re.search(r"(?m)^results: \[\d+", recorded)[0], trace.read_text())
        self.call(1, BROKEN_BANK, "replay", trace, "--regression")

    def test_each_search_reports_the_same_counts(self):
        for program, command in (BANK, "run"), (BROKEN_BANK, "rapidcheck"):
            done = subprocess.run((program, command, "--runs=1", "--json"), cwd=self.folder, text=True,
                                  check=False, capture_output=True)
            counts = json.loads(done.stdout)["search"]["state_machine"]
            self.assertGreater(min(counts["commands"], counts["distinct_results"], counts["queries"]), 0)

    def test_the_options_of_a_node_can_be_set(self):
        for program, words in ((BANK, ()), (RAFTPROOF, ("--set", "drive=node"))):
            report = self.report(0, program, "--runs", "2", *words, "--nodes", "2",
                                 "--set", "calls_max=1", "--set", "lease_reads=1")
            self.assertGreater(report["committed"], 0)
            self.assertIn("calls_max must be one of", self.call(
                2, program, "run", *words, "--set", "calls_max=3"))

    def test_the_default_campaign_runs_nodes_for_one_seed_in_16(self):
        def counts(seed, *options):
            report = self.report(0, RAFTPROOF, "--seed", str(seed), "--runs", "1",
                                 *options)
            return report["actions"], report["no_ops"], report["committed"]

        self.assertEqual(counts(31), counts(31, "--set", "drive=node"))
        self.assertNotEqual(counts(32), counts(32, "--set", "drive=node"))

    def test_a_campaign_can_ask_for_the_strategies(self):
        listed = json.loads(self.call(0, BANK, "explain", "--json"))
        self.assertIn("swarm", [row["name"] for row in listed["strategies"]])
        self.assertIn("discovery", self.report(0, BANK, "--runs", "1",
                                               "--discovery"))

    def test_output_that_cannot_be_written_is_a_failure(self):
        for words in ("--help", "run --runs 1", "run --runs 1 --json"):
            with open("/dev/full", "wb") as full:
                done = subprocess.run((BANK, *words.split()), cwd=self.folder,
                                      stdout=full, stderr=subprocess.PIPE, check=False)
            self.assertEqual(done.returncode, 2, words)

    def test_a_test_follows_its_arguments_run_number_and_shard(self):
        def seeds(*words, **variables):
            # As the rule does, pass a number of runs first.
            done = subprocess.run((BANK_TEST, "50", "--steps=20", *words), cwd=self.folder,
                                  env=variables, text=True, check=True, capture_output=True)
            return done.stderr.splitlines()[-1].removeprefix("No violation in ").split(",")[0]

        self.assertEqual(seeds("5"), "5 runs with seeds 1 to 5")
        self.assertEqual(seeds("--runs=1", "--seed=9", "--set", "nodes=1"), "1 run with seed 9")
        self.assertEqual(seeds("2", TEST_RUN_NUMBER="1"), "2 runs with seeds 1 to 2")
        for name in "TEST_RUN_NUMBER", "TEST_RANDOM_SEED":
            self.assertEqual(seeds("1", **{name: "3"}), "1 run with seed 2000000001")
        self.assertEqual(
            [seeds("5", TEST_TOTAL_SHARDS="2", TEST_SHARD_INDEX=index,
                   TEST_SHARD_STATUS_FILE="status") for index in "01"],
            ["3 runs with seeds 1 to 3", "2 runs with seeds 4 to 5"])
        self.assertTrue((self.folder / "status").exists())
        for wrong in "--speed=1", "0", "--seed=-1":
            self.assertIn("see --help", self.call(2, BANK_TEST, wrong))

    def test_a_test_leaves_only_another_tests_premature_exit_file(self):
        file = self.folder / "running"
        for belongs_to_another_test in False, True:
            subprocess.run((BANK_TEST, "1", "--steps=20"), check=True, capture_output=True,
                           env={"TEST_PREMATURE_EXIT_FILE": file}, cwd=self.folder)
            self.assertEqual(file.exists(), belongs_to_another_test)
            file.touch()

    def test_a_second_protobuf_ends_in_the_remedy(self):
        message = self.call(2, "env", f"LD_PRELOAD={SECOND_PROTOBUF}", BANK, "run")
        self.assertRegex(message, r"(?s)second_protobuf\.so\n.*override_repo")

    def test_explain_lists_the_settings(self):
        self.assertIn("link_capacity (setting)", self.call(0, BANK, "explain"))

    def test_a_report_opens_with_its_violation(self):
        self.assertRegex(self.call(1, BROKEN_BANK, "run", "--until-violation", "--no-minimize"),
                         r"\A1 violation\n  replicas_match_reference")

    def test_invalid_usage(self):
        self.assertIn("see --help", self.call(2, BANK))
        self.assertIn("--jobs", self.call(2, BANK, "explore", "--states=1", "--jobs=1"))
        self.assertIn("only its own state machine",
                      self.call(2, BANK, "run", "--subject", "true"))
        self.assertIn("drive=node", self.call(2, BANK, "run", "--set", "drive=disk"))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
