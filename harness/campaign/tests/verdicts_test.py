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

from harness.campaign import falls, frequency, goals, slices
from harness.campaign.commands import pr_command
from harness.campaign.engines.engine import Budget
from harness.campaign.engines.strategies import NodeStrategy
from harness.campaign.program import Program
from harness.campaign.store import Store
from harness.campaign.tests import forked
from harness.support.paths import ROOT

COUNTER = pathlib.Path(sys.argv.pop(1)).resolve()
SEARCH = "--engines=node", "--jobs=1", "--seed=1", "--runs=8", "--for=9m"
LATE = "^(?!no_panic|no_machine_failure)"
QUICK = *SEARCH, "--no-minimize"
# The counter's bugs end most runs. Only this search can pass beside a known one.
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
        self.campaign([0], "report", "--out=report")
        return json.loads((self.work / "report/report.json").read_text())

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
        report = json.loads((folder / "said").read_text())
        for reason, doubt in ("the search was interrupted", ""), ("too many hangs", "too many hangs"):
            report["search"] |= {"verdict": "inconclusive", "reason": reason, "ended_by_itself": False}
            (folder / "said").write_text(json.dumps(report))
            self.assertEqual(piece.outcome().doubt, doubt)

    def test_an_endless_loop_has_a_trace(self):
        self.build("loop")
        self.campaign([1], *QUICK, "--until-violation", "--watchdog=0.5")
        self.assertEqual(self.state("^no_hang: endless loop in Counter::Apply$"), "new")

    def test_an_acknowledged_exception_hides_no_other(self):
        self.build("early")
        self.campaign([1], *QUICK)
        (self.work / "list").write_text(self.report()["falls"][0]["name"])
        self.assertRegex(self.campaign([3], *QUICK, "--acknowledged=list"),
                         r"ended 8 of 8 runs.* fix no_machine_failure-\w+ first")
        self.campaign([0], *FIRST, "--acknowledged=list")
        self.build("rejects")
        self.campaign([1], *QUICK, "--acknowledged=list")
        self.assertEqual(self.state("exception in Restore: bad count #$"), "new")

    def test_an_exception_of_release_060_stays_known_without_a_trace(self):
        record = falls.fall("no_machine_failure: exception", kind="schedule", inside_atlas=True)
        record["sightings"]["a"] = falls.sighting(
            1, "node", 1, {"sum": "", "commit": ""}, "", "Apply throws on node 3")
        Store(self.store).add_fall(dict(record, told={"a": 1}))
        self.build("rejects")
        self.assertIn("Failed: 1 new violation;", self.campaign([1], *QUICK))
        self.build("early")
        self.campaign([1], *QUICK)
        self.assertEqual(self.state("exception in Apply"), "known")

    def test_a_signature_whose_stored_traces_pass_is_new(self):
        self.build("late")
        self.campaign([1], *QUICK)
        for path in self.store.glob("falls/*/*.textproto"):
            name, text = path.parent.name, path.read_text()
            path.unlink()
        empty = re.sub(r"(?m)^(action|fingerprints|no_ops|milestones).*\n", "", text)
        Store(self.store).add_exhibit(name, empty.encode(), ".textproto")
        self.build("late,")
        self.assertIn("1 new violation", self.campaign([1], *QUICK))
        self.assertEqual(self.state(r" \(2\)$"), "new")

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

    def test_a_trace_that_lacks_its_requests_confirms_no_fix(self):
        self.build("late")
        self.campaign([1], *QUICK)
        store = Store(self.store)
        (name,) = store.falls()
        older = re.sub(r"(?m)^  inputs: .*\n", "", store.exhibits(name)[0].read_text())
        shutil.rmtree(self.store / "falls" / name)
        store.add_exhibit(name, older.encode(), ".textproto")
        self.build("none")
        self.assertIn("lack their requests", self.campaign([1], *QUICK, "--runs=1"))

    def test_a_known_violation_of_the_calls_alone_gives_no_pass(self):
        self.build("slow,wrong")
        self.campaign([1], *FIRST)
        (self.work / "list").write_text(self.report()["falls"][0]["name"])
        self.assertRegex(self.campaign([3], *CUT_SHORT, "--acknowledged=list"),
                         "known violations ended the search.*1 known violation")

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

    def test_an_earlier_violation_confirms_no_fix(self):
        self.build("late")
        self.campaign([1], *QUICK)
        for faults, line in (("late,early", "another violation ends its traces"),
                             ("late,apply", "its replay crashed")):
            self.build(faults)
            self.assertIn(line, self.campaign([1], *QUICK))
            self.assertEqual(self.state(LATE), "known")

    def test_inapplicable_actions_need_a_search_to_confirm_a_fix(self):
        self.build("late")
        self.campaign([1], *QUICK)
        store = Store(self.store)
        (name,) = store.falls()
        head = store.exhibits(name)[0].read_text()
        stale = re.sub(r"(?m)^(fingerprints|no_ops): .*\n", "", head).replace("PROPOSE", "RESTART")
        shutil.rmtree(self.store / "falls" / name)
        store.add_exhibit(name, stale.encode(), ".textproto")
        shutil.copytree(self.store, self.work / "stale")
        for faults, more, state in (("late,", (), "known"), ("none", ("--runs=16",), "fixed"),
                                    ("none", ("--steps=50", "--runs=99"), "known"),
                                    ("none", ("--set=link_capacity=77",), "known"),
                                    ("none", ("--runs=1",), "known"),
                                    ("late,", ("--ignore", name.partition("-")[0]), "known")):
            shutil.rmtree(self.store)
            shutil.copytree(self.work / "stale", self.store)
            self.build(faults)
            code = int(state == "known")
            self.assertIn("actions do not apply", self.campaign([code], *QUICK, *more))
            self.assertEqual(self.state(LATE), state)

    def test_a_violation_fails_every_night_until_it_is_acknowledged_or_fixed(self):
        self.build("late")
        words = *FIRST, "--acknowledged=list"
        self.assertIn("cannot read list", self.campaign([2], *words))
        (self.work / "list").write_text("")
        self.campaign([1], *words)
        self.assertIn("1 known violation", self.campaign([1], *words, "--seed=2"))
        (row,) = self.report()["falls"]
        self.assertEqual((row["state"], row["red"]), ("known", True))
        self.campaign([1], *FIRST)
        for code, line in ((0, row["name"]), (0, row["signature"]), (1, f"# {row['name']}"),
                           (0, f"{row['name']}  # Later.")):
            (self.work / "list").write_text(f"# Why.\r\n{line}\r\n")
            printed = self.campaign([code], *words)
            self.assertEqual(printed.count(f"add this line to {self.work}/list:\n    {row['name']}\n"), code)
            self.assertEqual(self.report()["verdict"], ("green", "red")[code])
        self.build("none")
        self.campaign([0], *words)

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
        done = subprocess.run(row["replay"], shell=True, cwd=self.work / "report", text=True,
                              capture_output=True, check=False)
        self.assertIn(row["signature"], done.stdout)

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
        self.build("early")
        self.campaign([1], *QUICK)
        (self.work / "list").write_text(self.report()["falls"][0]["name"])
        listed = *FIRST, "--acknowledged=list"
        self.campaign([0], *listed, "--seed=2")
        self.assertEqual(self.report()["verdict"], "green")
        whole = self.store.rename(self.work / "whole")
        files = {path.parent: path for path in whole.glob("[fgr]*/**/*.*")}.values()
        for number, path in enumerate((*files, *whole.glob("*.json"))):
            with self.subTest(path):
                data = path.read_bytes()
                path.write_bytes((b"", b"\xff" + data, b"[" * 10**5, data[:-9])[number % 4])
                for words in ("report",), listed, ("merge", "whole"):
                    shutil.rmtree(self.store, ignore_errors=True)
                    if words[0] != "merge":
                        shutil.copytree(whole, self.store)
                    self.campaign([3] if words is listed else [0], *words)
                    self.assertNotEqual(self.report()["verdict"], "green", words)
                path.write_bytes(data)

    def test_a_change_fails_if_it_makes_a_known_violation_more_frequent(self):
        change = self.build("early")
        self.campaign([1], *QUICK)
        for code, faults in (3, "early"), (1, "none"):
            with mock.patch.object(frequency, "RUNS_MAX", 30), mock.patch.dict(os.environ):
                self.assertEqual(code, pr_command.main(
                    [*QUICK, f"--program={change}", f"--store={self.store}",
                     f"--base-program={self.build(faults, 'base')}"], ""))

    def test_the_p_value_is_that_of_fishers_exact_test(self):
        self.assertAlmostEqual(frequency.p_value(1, 3, 4), 17 / 70)
        self.assertAlmostEqual(frequency.p_value(0, 7, 10**6), 2**-7, places=5)
        self.assertAlmostEqual(frequency.p_value(9, 0, 100), 1)

    def test_stored_stalls_with_one_diagnosis_merge_and_stay_known(self):
        store = Store(self.store)
        for key in ("no_leader.terms_rise.voters_differ", "no_leader.votes_refused.voters_differ",
                    "no_catch_up.not_applied", "member_behind.not_applied"):
            record = falls.fall(f"progress: {key}", kind="schedule", inside_atlas=True)
            record["sightings"]["a"] = falls.sighting(1, "calm", 1, {"sum": "", "commit": ""}, "", "")
            store.add_fall(dict(record, told={"a": 1}))
        (self.store / "format").write_text("raftproof-campaigns 2\n")
        self.assertCountEqual(
            [(one["signature"], falls.state(one), falls.times(one))
             for one in Store(self.store).falls().values()],
            [("progress: no_leader.voters_differ", "known", 2),
             ("progress: member_behind.not_applied", "known", 2)])


if __name__ == "__main__":
    forked.install()
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    unittest.main()
