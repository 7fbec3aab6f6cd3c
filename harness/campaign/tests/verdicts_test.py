"""The states of violations, and the verdicts of campaigns on a state machine.

    verdicts_test.py FAULTY_COUNTER [UNITTEST ARGUMENT...]
"""

import html
import json
import os
import pathlib
import re
import resource
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from unittest import mock

from harness.campaign import frequency, goals, slices
from harness.campaign.commands import pr_command
from harness.campaign.engines.engine import Budget
from harness.campaign.engines.strategies import NodeStrategy
from harness.campaign.program import Program
from harness.campaign.store import Store
from harness.campaign.tests import forked, stored, travel
from harness.support.paths import ROOT
from harness.support.ran_test import is_running

COUNTER = pathlib.Path(sys.argv.pop(1)).resolve()
SEARCH = "--engines=node", "--jobs=1", "--seed=1", "--runs=8", "--for=9m"
LATE = "^(?!no_panic|no_machine_failure)"
QUICK = *SEARCH, "--no-minimize"
FIRST = *QUICK, "--until-violation"
# The first calls of the slow counter sleep for longer than this campaign.
CUT_SHORT = "--engines=node", "--jobs=1", "--seed=1", "--for=0.3s"


class VerdictsTest(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.store = self.work / "store"

    def build(self, faults, name="counter"):
        """Each list of faults gives another build."""
        path = self.work / name
        path.write_text(f'#!/bin/sh\nFAULTS={faults} exec "{COUNTER}" "$@"\n')
        path.chmod(0o755)
        return path

    def campaign(self, codes, *words):
        program = () if words[0] == "merge" else ("--program=counter",)
        done = subprocess.run((ROOT / "ci/campaign", *words, "--store=store", *program),
                              cwd=self.work, text=True, capture_output=True, check=False)
        self.assertIn(done.returncode, codes, done.stdout + done.stderr)
        self.assertNotIn("Traceback", done.stderr)
        return done.stdout + done.stderr

    def report(self):
        self.campaign([0, 1, 3], "report", "--out=report")
        return json.loads((self.work / "report/report.json").read_text())

    def acknowledge(self):
        self.campaign([0], "trace", self.report()["falls"][0]["name"], "--acknowledge=list")

    def state(self, pattern):
        (state,) = {row["state"] for row in self.report()["falls"]
                    if re.search(pattern, row["signature"])}
        return state

    def test_a_report_is_about_the_users_code(self):
        self.build("wrong")
        output = self.campaign([1], *SEARCH)
        self.assertLess(output.index("without a cluster"), output.index(" actions in "))
        (row,) = self.report()["falls"]
        self.assertEqual(row["commit"], "")
        page = (self.work / "report/report.html").read_text()
        self.assertLess(page.index("without a cluster"), page.index("What was tested"))
        self.assertNotRegex(output + page, r"\(core\)|the core|at commit")
        sarif, = (self.work / "report").glob("*.sarif")
        result, = json.loads(sarif.read_text())["runs"][0]["results"]
        place = result["locations"][0]["physicalLocation"]["artifactLocation"]["uri"]
        self.assertTrue((self.work / "report" / place).is_file(), place)

    def test_a_crash_is_new_known_and_fixed_and_each_site_has_a_signature(self):
        self.build("apply")
        self.assertNotIn("failed:", self.campaign([1], *SEARCH))
        (row,) = self.report()["falls"]
        self.assertRegex(row["signature"], "^no_panic: crash: .* in Counter::Apply")
        self.assertEqual(row["state"], "new")
        self.assertIn("Counter::Apply", row["story"])
        self.assertIn("still reproduces", self.campaign([1], *QUICK))
        self.build("restore")
        self.campaign([1], *QUICK)
        self.assertEqual(self.state("Counter::Restore"), "new")
        self.build("none")
        self.campaign([0], *QUICK)
        self.assertEqual(self.state("Counter::"), "fixed")

    def test_a_regression_outside_the_programs_file_fails(self):
        (self.work / "counter").write_text(f'#!/bin/sh\nFAULTS=$(cat "$0.so") exec "{COUNTER}" "$@"\n')
        (self.work / "counter").chmod(0o755)
        for faults, code, state in ("late", 1, "new"), ("none", 0, "fixed"), ("late", 1, "returned"):
            (self.work / "counter.so").write_text(faults)
            self.campaign([code], *FIRST, f"--seed={len(state)}")
            self.assertEqual(self.state(LATE), state)

    def test_a_slice_that_hangs_have_stopped_gives_no_pass(self):
        self.build("none")
        engine, folder = NodeStrategy(Program(self.work / "counter")), self.work / "slice"
        piece = slices.Slice(engine, Budget(60, [1, 2]), folder)
        piece.wait()
        self.assertEqual(piece.outcome().doubt, "")
        report = json.loads(piece.child.text("stdout"))
        for reason, doubt in ("the search was interrupted", ""), ("too many hangs", "too many hangs"):
            report["search"] |= {"verdict": "inconclusive", "reason": reason, "ended_by_itself": False}
            piece.child.kept["stdout"][:] = json.dumps(report).encode()
            self.assertEqual(piece.outcome().doubt, doubt)

    def test_an_endless_loop_has_a_trace(self):
        self.build("loop")
        self.campaign([1], *QUICK, "--until-violation", "--watchdog=0.5")
        self.assertEqual(self.state("^no_hang: endless loop in Counter::Apply$"), "new")

    def test_an_acknowledged_exception_hides_no_other(self):
        self.build("early")
        self.campaign([1], *QUICK)
        self.acknowledge()
        self.assertRegex(self.campaign([3], *QUICK, "--acknowledged=list"),
                         r"ended 8 of 8 runs.* fix no_machine_failure-\w+ first")
        self.assertIn("ended 8 of 8 runs", self.campaign([3], *FIRST, "--acknowledged=list"))
        self.build("rejects")
        self.campaign([1], *QUICK, "--acknowledged=list")
        self.assertEqual(self.state("exception in Restore: bad count #$"), "new")

    def test_a_campaign_on_a_state_machine_is_guided(self):
        self.build("none")
        self.campaign([0], *QUICK)
        self.assertTrue(list(self.store.glob("guides/*.json")))

    def test_a_setting_that_no_engine_can_use_gives_no_pass(self):
        self.build("none")
        printed = self.campaign([3], *QUICK, "--set=damage=1", "--set=detects_lost_tail=0")
        self.assertNotIn("No new violations", printed)
        self.assertIn("damage=1 cannot take effect", self.report()["sentence"])

    def test_a_deadlock_at_the_end_of_a_campaign_is_found(self):
        self.build("deadlock")
        self.campaign([1], *QUICK, "--isolate", "--for=3s", "--watchdog=3")
        self.assertEqual(self.state("^no_hang: blocked in Counter::Apply$"), "new")

    def test_a_slice_that_stays_blocked_gives_no_pass(self):
        self.build("deadlock")
        engine = NodeStrategy(Program(self.work / "counter"), ["--isolate", "--watchdog=1h"])
        piece = slices.Slice(engine, Budget(60, [1, 9]), self.work / "slice")
        with mock.patch.object(slices, "BLOCKED_SECONDS", 0.2):
            while not piece.over():
                if (piece.folder / "blocked").exists():
                    piece.finish()
                time.sleep(0.02)
        self.assertIn("blocked", piece.outcome().died)

    def test_a_campaign_without_an_action_gives_no_pass(self):
        self.build("start")
        self.assertIn("no engine applied an action",
                      self.campaign([3], *QUICK, "--isolate", "--ignore=no_panic"))

    def test_a_campaign_that_ends_during_the_calls_alone_gives_no_pass(self):
        self.build("slow")
        self.assertIn("no engine applied an action", self.campaign([3], *CUT_SHORT))

    def test_a_crash_is_not_taken_for_an_idle_campaign(self):
        for faults in "apply", "start":
            self.build(faults)
            printed = self.campaign([1], "--jobs=1", "--for=9m", "--until-violation", "--no-minimize")
            self.assertNotRegex(printed, "no engine applied|release")

    def test_calls_alone_are_an_engine_beside_the_clusters_or_by_themselves(self):
        self.build("none")
        limits = "--jobs=1", "--seed=1", "--runs=8", "--for=9m", "--json"
        for words, has_clusters in ((), True), (("--engines=calls",), False):
            engines = json.loads(self.campaign([0], *limits, *words).splitlines()[0])["engines"]
            self.assertGreater(engines.pop("calls")["calls"], 0)
            self.assertEqual([name for name, row in engines.items() if row["calls"]], [])
            self.assertEqual(bool(engines), has_clusters)
        self.assertIn("use --engines calls", self.campaign([2], "--only=calls"))
        self.assertIn("not running the engine calls", self.campaign([0], *limits, "--only=clusters"))

    def test_a_trace_that_lacks_its_requests_is_stale(self):
        self.build("late")
        self.campaign([1], *QUICK)
        store = Store(self.store)
        (name,) = stored.violations(store)
        stored.replace(store, name, re.sub(rb"(?m)^  inputs: .*\n", b"", stored.files(store, name)[0].read_bytes()))
        self.build("none")
        self.assertRegex(self.campaign([0], *QUICK, "--runs=1"), "(?s)is stale: the trace lacks the bytes.*retired")

    def test_a_known_violation_of_the_calls_alone_gives_no_pass(self):
        self.build("slow,wrong")
        self.campaign([1], *FIRST)
        self.acknowledge()
        self.assertRegex(self.campaign([3], *CUT_SHORT, "--acknowledged=list"),
                         "known violations ended .*1 known violation")

    def test_a_setting_that_only_some_engines_can_use_is_an_omission(self):
        left_out = goals.LeftOut([{"backends": {}, "engines": {}, "cut_short": [], "offered": [], "ineffective": {
            "node": {}, "node_fuzz": {"nodes=5": "why"}}}])
        self.assertEqual(left_out.ineffective(), {})
        self.assertEqual(left_out.facts()["unused_settings"], ["nodes=5 (node_fuzz)"])

    def test_a_ci_run_does_not_report_the_pass_of_another(self):
        self.build("none")
        with mock.patch.dict(os.environ, GITHUB_RUN_ID="1"):
            self.campaign([0], *QUICK)
            self.assertEqual(self.report()["verdict"], "green")
        with mock.patch.dict(os.environ, GITHUB_RUN_ID="2"):
            self.assertEqual(self.report()["verdict"], "unfit")

    def test_another_violation_or_a_crash_in_a_replay_is_a_finding_and_confirms_no_fix(self):
        self.build("late")
        self.campaign([1], *QUICK)
        for faults, found in ("late,early", "^no_machine_failure"), ("late,apply", "^no_panic"):
            self.build(faults)
            self.assertIn("another violation ends it first", self.campaign([1], *FIRST))
            self.assertEqual((self.state(LATE), self.state(found)), ("known", "new"))

    def test_a_trace_that_ends_at_an_excused_violation_is_stale(self):
        self.build("late")
        self.campaign([1], *QUICK)
        self.build("late,early")
        self.campaign([1], *FIRST)
        self.campaign([0], "trace", "no_machine_failure", "--acknowledge=list")
        self.assertIn("is stale (another violation ends it first)",
                      self.campaign([3], *QUICK, "--acknowledged=list", "--for=4s"))

    def test_a_stale_trace_is_searched_for_with_its_own_settings(self):
        self.build("late")
        self.campaign([1], *QUICK)
        store = Store(self.store)
        (name,) = stored.violations(store)
        head = stored.files(store, name)[0].read_text()
        stored.replace(store, name, re.sub(r"(?m)^(fingerprints|no_ops): .*\n", "", head).replace("PROPOSE", "RESTART").encode())
        shutil.copytree(self.store, self.work / "stale")
        for faults, more, state in (("none", ("--steps=5",), "fixed"), ("late,", ("--steps=5", "--runs=1"), "known"),
                                    ("late,", ("--ignore", name.partition("-")[0]), "known")):
            shutil.rmtree(self.store)
            shutil.copytree(self.work / "stale", self.store)
            self.build(faults)
            self.assertIn("is stale: some actions", self.campaign([int(state == "known")], *QUICK, *more))
            self.assertEqual(self.state(LATE), state)

    def test_a_background_process_and_much_output_stop_no_campaign(self):
        (self.work / "counter").write_text(f"""#!/bin/sh
sleep 600 & echo $! >>"$0.sleeps"
case $* in *--for*) yes | head -c 40000000; du -sk .. >>"$0.sizes" ;; esac
FAULTS=none exec "{COUNTER}" "$@"
""")
        (self.work / "counter").chmod(0o755)
        self.campaign([0], *QUICK)
        self.assertLess(max(int(line.split()[0]) for line in (self.work / "counter.sizes").open()), 1000)
        for pid in (self.work / "counter.sleeps").read_text().split():
            self.assertFalse(is_running(pid))

    def test_a_minimization_that_takes_too_long_is_repeated_with_a_limit(self):
        path, trace = self.work / "slow", self.work / "trace"
        path.write_text(f"""#!/bin/sh
case "$*" in *--minimize-for*) exec echo '{{"actions": 7}}' ;; minimize*) exec sleep 60 ;; esac
exec "{self.build("none")}" "$@"
""")
        path.chmod(0o755)
        trace.write_text("format: 1\n")
        with mock.patch("harness.campaign.program.MINIMIZE_SECONDS", 2):
            self.assertEqual(Program(path).minimize(trace, "short"), {"actions": 7})

    def test_the_summary_explains_first_and_its_command_needs_no_store(self):
        self.build("early")
        self.campaign([1], *SEARCH)
        (row,) = self.report()["falls"]
        opening = (self.work / "report/report.md").read_text().partition("**Tested:**")[0]
        self.assertIn(row["story"].strip(), html.unescape(opening))
        self.assertIn(row["replay"], opening)
        shutil.rmtree(self.store)
        travel.check(self, travel.moved(self.work / "report", self.work / "copy"), row["signature"], commands=2)

    def test_every_engine_lists_its_missed_goals_and_ignored_checks(self):
        self.build("goal")
        for engine in "rapidcheck", "explore":
            shutil.rmtree(self.store, ignore_errors=True)
            self.campaign([0], f"--engines={engine}", "--jobs=1", "--seed=1", "--actions=3000",
                          "--for=9m", "--ignore=log_matching")
            report = self.report()
            self.assertEqual(report["not_reached"][0], "sometimes: never")
            self.assertIn("log_matching", report["ignored"])

    def test_a_damaged_file_gives_no_pass(self):
        self.build("late")
        self.campaign([1], *FIRST)
        self.build("none")
        self.campaign([0], *QUICK, "--seed=2")
        self.assertEqual(self.report()["verdict"], "green")
        whole = self.store.rename(self.work / "whole")
        files = [*{path.parent: path for path in whole.glob("[fg]*/**/*.*")}.values(), *whole.glob("runs/*")]
        for number, path in enumerate((*files, *whole.glob("*.json"))):
            with self.subTest(path):
                data = path.read_bytes()
                path.write_bytes((b"", b"\xff" + data, b"[" * 10**5, data[:-9])[number % 4])
                for words in ("report",), *[QUICK] * (path.parent.name != "runs"), ("merge", "whole"):
                    shutil.rmtree(self.store, ignore_errors=True)
                    if words[0] != "merge":
                        shutil.copytree(whole, self.store)
                    # Without the record of the last campaign, a report is about the first.
                    self.campaign([0] if words[0] == "merge" else [3, 1] if path.parent.name == "runs" else [3], *words)
                    self.assertNotEqual(self.report()["verdict"], "green", words)
                path.write_bytes(data)

    def test_a_change_fails_if_it_makes_a_known_violation_more_frequent(self):
        change = self.build("early")
        self.campaign([1], *QUICK)
        self.acknowledge()
        for code, faults, engine in (3, "early", "node"), (1, "none", "node"), (1, "none", "calls"):
            shutil.rmtree(self.store)
            with mock.patch.object(frequency, "RUNS_MAX", 30), mock.patch.dict(os.environ):
                self.assertEqual(code, pr_command.main(
                    [*QUICK, f"--engines={engine}", f"--program={change}", f"--store={self.store}",
                     f"--acknowledged={self.work / 'list'}",
                     f"--base-program={self.build(faults, 'base')}"], ""))

    def test_the_p_value_is_that_of_fishers_exact_test(self):
        self.assertAlmostEqual(frequency.p_value(1, 4, 3, 4), 17 / 70)
        self.assertAlmostEqual(frequency.p_value(0, 10**6, 7, 10**6), 2**-7, places=5)
        self.assertAlmostEqual(frequency.p_value(9, 100, 0, 100), 1)
        self.assertAlmostEqual(frequency.p_value(0, 9, 1, 1), 0.1)


if __name__ == "__main__":
    forked.install()
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    unittest.main()
