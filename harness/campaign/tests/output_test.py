"""What a person reads after a campaign, on the terminal and in each format.

    output_test.py RAFTPROOF FAULTY_COUNTER
"""

import html
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

from harness.campaign import failure, summary, verdict, work
from harness.campaign.program import Program
from harness.campaign.report import markdown, page
from harness.campaign.store import Store
from harness.campaign.tests.campaign_report_test import any_run, view_of
from harness.support.paths import ROOT

RAFTPROOF, COUNTER = (pathlib.Path(sys.argv.pop(1)).resolve() for _ in range(2))
FORMATS = "report.html", "report.md", "report.xml"


class OutputTest(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()

    def counter(self, faults):
        path = self.work / "my counter"
        path.write_text(f'#!/bin/sh\nFAULTS={faults} exec "{COUNTER}" "$@"\n')
        path.chmod(0o755)
        return "--program=my counter"

    def call(self, code, *words, **options):
        options = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT} | options
        done = subprocess.run((ROOT / "ci/campaign", *words, "--store=store"), cwd=self.work,
                              text=True, check=False, **options)
        self.assertEqual(done.returncode, code, done.stdout or done.stderr)
        return done

    def search(self, code, *words, **options):
        return self.call(code, "--seed=1", "--jobs=1", "--for=9m", *words, **options)

    def report(self, *words, code=0):
        self.call(code, "report", *words)
        return {name: html.unescape((self.work / "store/report" / name).read_text())
                for name in (*FORMATS, "report.json")}

    def copy(self):
        """The report's folder, as someone has downloaded it."""
        return shutil.copytree(self.work / "store/report", self.work / "downloads/report", dirs_exist_ok=True)

    def shell(self, command, folder):
        return subprocess.run(command, shell=True, cwd=folder, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout

    def test_a_pass_fits_in_15_lines_and_counts_histories_and_states(self):
        printed = self.search(0, f"--program={RAFTPROOF}", "--actions=400k").stdout
        self.assertLessEqual(len(printed.splitlines()), 15, printed)
        kinds = re.findall(r"^  (?:\d )?(\w+)", printed, re.MULTILINE)
        servers = ["server"] * Program(RAFTPROOF).has_servers()  # Another target may have built them.
        self.assertEqual(kinds, ["mixed", "node", *servers, "rapidcheck", "explore"], printed)
        self.assertRegex(printed, r"[1-9][\d,]* histories checked for linearizability, [1-9][\d,]* states")
        self.assertNotRegex(printed, "features|Still searching")
        self.assertIn("Engines not run: ", printed)
        self.assertIn("Passed", self.shell(printed.partition("HTML report: ")[2].splitlines()[0], self.work))

    def test_a_pass_of_all_engines_with_every_omission_fits_too(self):
        names = [f"{name}_fuzz" for name in range(300)]
        row = any_run("")["engines"]["pct"]
        gaps = {"milestones": {}, "could": dict.fromkeys(names, (1, 0)), "ignored": names}
        run = any_run("", could={}, offered=["swarm"], incomplete_models=names,
                      backends=dict.fromkeys(("core", "node", "server"), gaps),
                      engines=dict.fromkeys(("pct", *work.SINGLE[2:], *work.PROPERTIES, *names), row))
        campaign = mock.Mock(failed={}, plan=mock.Mock(has_more_engines=True))
        store = Store(self.work)
        lines = list(summary.words(store, campaign, run, verdict.of_campaign(store, run), False, None))
        self.assertEqual((len(lines), lines[-1]), (15, "No new violations"))
        self.assertIn("Incomplete models: 300", lines[-4])

    def test_json_has_the_keys_that_the_manual_names_for_omissions(self):
        section = (ROOT / "docs/campaigns.md").read_text().partition("## What a pass leaves out")[2]
        keys = set(re.findall(r"(?m)^\| `(\w+)` ", section.partition("\n## ")[0]))
        self.assertIn("engines_cut_short", keys)
        done = self.search(0, f"--program={RAFTPROOF}", "--engines=swarm", "--runs=4", "--json",
                           stderr=subprocess.DEVNULL)
        self.assertEqual(keys - json.loads(done.stdout).keys(), set())

    def test_an_ignored_check_counts_no_history(self):
        for engine in "swarm", "rapidcheck":
            for words, is_checked in ((), True), (("--ignore=linearizability",), False):
                done = self.search(0, f"--program={RAFTPROOF}", f"--engines={engine}", "--runs=4",
                                   "--json", *words, stderr=subprocess.DEVNULL)
                histories = json.loads(done.stdout)["engines"][engine]["histories"]
                self.assertIn(histories, range(1, 5) if is_checked else [0])

    def test_a_failure_opens_with_its_steps_and_its_cause_and_one_command_that_works(self):
        program = self.counter("wrong")
        done = self.search(1, program, "--until-violation", "--engines=node", stderr=subprocess.PIPE)
        self.assertTrue(done.stdout.startswith("New violation"), done.stdout)
        self.assertNotIn("Inconclusive", done.stdout)
        for words in (program,), ():
            texts = self.report(*words, code=1)
            view = json.loads(texts.pop("report.json"))
            self.assertEqual(view["doubts"], [])
            (row,), texts["terminal"] = view["falls"], done.stdout + done.stderr
            *steps, cause = row["story"].strip().splitlines()
            for name, text in texts.items():
                with self.subTest(name, words=words):
                    self.assertEqual([text.count(line) for line in (*steps, cause)], [1] * (len(steps) + 1))
                    self.assertLessEqual(text.count(row["evidence"]), 1)
                    self.assertLess(text.index(steps[-1]), text.index(cause))
                    self.assertNotIn("<details>", text[:text.index(cause)])
                    command, = re.findall(r"(?:(?<=it: )/\S*ci/campaign trace|'[./][^'\n]*my counter' replay) [^<\n]*", text)
                    is_of_report = "run this in the folder of this report:" in text
                    self.assertIn(row["signature"], self.shell(command, self.copy() if is_of_report else self.work))

    def test_a_report_lists_the_invariants_of_the_backends_that_ran(self):
        self.search(0, f"--program={RAFTPROOF}", "--engines=swarm", "--runs=5", "--ignore=log_matching")
        report = self.report(f"--program={RAFTPROOF}")
        names = set(json.loads(report["report.json"])["invariants"])
        self.assertLessEqual({"election_safety", "linearizability"}, names)
        self.assertFalse(names & {"log_matching", "calls_end_once", "responses_are_valid"})
        self.assertIn(f"Invariants checked: {len(names)}", report["report.html"])

    def test_the_command_of_a_report_works_outside_the_checkout(self):
        self.search(1, f"--program={RAFTPROOF}", "--engines=swarm", "--set=reuse_ids=1",
                    "--until-violation", "--no-minimize")
        row, = json.loads(self.report(f"--program={RAFTPROOF}", code=1)["report.json"])["falls"]
        for key, folder in ("replay", self.copy()), ("see", self.work), ("command", self.work):
            self.assertIn(row["signature"].partition(":")[0], self.shell(row[key], folder), key)

    def test_all_engines_of_a_state_machine_run_and_its_report_leads_with_its_own_counts(self):
        program = self.counter("goal")
        printed = self.search(0, program, "--engines=all", "--actions=200k").stdout
        self.assertRegex(printed, r"\n  rapidcheck .*\n  explore ")
        self.assertIn("Coverage goals not reached (node): sometimes: never", printed)
        self.assertRegex(printed, r"(?s)\n  calls .*commands: .*reached: sometimes: term 1")
        self.assertNotRegex(printed, "fuzz|server|--engines|elections|chunked snapshot")
        for name, text in self.report(program).items():
            if name in ("report.html", "report.md"):
                opening, _, folded = text.partition("<details><summary>Engines and coverage")
                self.assertRegex(opening, r"(?s)Runs of calls alone.*Snapshots installed.*sometimes: never")
                self.assertNotRegex(opening, "chunked snapshot|<svg|New (coverage )?features.*guided")
                self.assertIn("chunked snapshot", folded)

    def test_a_closed_pipe_changes_nothing_else(self):
        program = self.counter("wrong")
        reader, writer = os.pipe()
        os.close(reader)
        self.addCleanup(os.close, writer)
        for code, words in ((1, (program, "--until-violation", "--engines=node")),
                            (1, ("report", program)), (0, ("trace", "", program)),
                            (0, ("prune", "--help"))):
            for unbuffered in "", "1":
                done = self.call(code, *words, stdout=writer, stderr=subprocess.PIPE,
                                 env=os.environ | {"PYTHONUNBUFFERED": unbuffered})
                self.assertNotRegex(done.stderr, "Traceback|Broken pipe|Exception")

    def test_a_long_trace_shows_its_start_and_its_last_steps(self):
        steps = [f"{number}. Node 1 ticks.\n   It sends a heartbeat." for number in range(1, 5001)]
        shown = failure.last_steps("\n".join(["0. Nodes start.", *steps, "Violation of progress"]))
        self.assertEqual(shown, "\n".join(
            ["0. Nodes start.", "(4980 earlier steps)", *steps[-20:], "Violation of progress"]))
        self.assertEqual(len(failure.last_steps("line\n" * 5000).splitlines()), 62)

    def test_the_rate_of_an_engine_that_ran_for_under_a_second(self):
        row = any_run("")["engines"]["pct"] | {"seconds": 0.04, "actions": 20_000}
        view = view_of(self.work, engines={"pct": row})
        self.assertRegex(page.page(view), r'"Seconds">0.04<.*"Actions/s">500.0k<')
        self.assertIn("| pct | 0.04 |", markdown.markdown(view))
        self.assertEqual(work.rate(5, 0), "")


if __name__ == "__main__":
    unittest.main()
