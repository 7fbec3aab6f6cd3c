"""A search passes only if the requested search took place."""

import json
import os
import pathlib
import resource
import signal
import subprocess
import tempfile
import time
import unittest

BUILT = pathlib.Path("harness").absolute()
COUNTER = "node_sim/example/faulty_counter"
SEARCHES = ("run --runs=2", "rapidcheck --runs=2", "explore nodes=1 timeouts=1 deviations=2")


class VerdictTest(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def start(self, line, faults=None):
        """With `faults`, the program is the counter's. Assignments need no --set."""
        words = [f"--set={word}" if "=" in word and word[0] != "-" else word for word in line.split()]
        process = self.enterContext(subprocess.Popen(
            [BUILT / ("raftproof" if faults is None else COUNTER), *words, "--json"],
            cwd=self.work, env=os.environ | {"FAULTS": faults or ""}, stdout=subprocess.PIPE))
        self.addCleanup(process.kill)
        return process

    def finish(self, code, process):
        output = process.communicate()[0]
        self.assertEqual(process.returncode, code, output)
        report = json.loads(output)
        self.assertEqual(report["search"]["verdict"], {0: "passed", 1: "failed", 3: "inconclusive"}[code])
        return report

    def report(self, code, line, faults=None):
        return self.finish(code, self.start(line, faults))

    def test_the_record_has_the_keys_that_the_manual_names(self):
        for search in SEARCHES:
            record = self.report(0, search)["search"]
            self.assertGreater(record["applied_actions"], 0)
            self.assertTrue(record["reached"] and record["ended_by_itself"])
            self.assertLessEqual({"reason", "requested", "ineffective"}, record.keys())

    def test_a_setting_that_cannot_take_effect_is_inconclusive(self):
        for search in SEARCHES:
            for others, setting in (("drive=node detects_lost_tail=0", "damage=1"),
                                    ("drive=sync", "threads=1")):
                record = self.report(3, f"{search} {others} {setting}")["search"]
                self.assertIn(f"{setting} cannot take effect", record["reason"])

    def test_a_setting_that_a_random_search_merely_missed_passes(self):
        for seed in range(1, 17):
            self.report(0, f"run --runs=1 --steps=5 --seed={seed} drive=node damage=1")

    def test_a_search_without_an_action_is_inconclusive(self):
        for search in SEARCHES[:2]:
            record = self.report(3, f"{search} --isolate --ignore=no_panic", "start")["search"]
            self.assertEqual(record["reason"], "the search applied no action")

    def test_all_searches_list_the_same_omissions(self):
        for search in SEARCHES:
            report = self.report(0, f"{search} --ignore=log_matching", "goal")
            self.assertEqual(report["not_reached"][0], "sometimes: never")
            self.assertGreater(len(report["not_reached"]), 3)
            self.assertEqual(report["ignored"], ["log_matching"])

    def test_the_prefix_does_not_count(self):
        trace = self.report(1, "run --until-violation --no-minimize --only=clusters nodes=1 spares=0 "
                            "learners=0", "late")["violations"][0]["trace"]
        self.assertNotIn("sometimes: term 1", self.report(0, "run --runs=3", "goal")["not_reached"])
        for search in "run --runs=2 --steps=5", "explore beats=1 deviations=2":
            self.assertIn("sometimes: term 1", self.report(0, f"{search} --from={trace}", "goal")["not_reached"])

    def test_a_regression_test_needs_its_property(self):
        trace = self.report(1, "run --until-violation --no-minimize", "property")["violations"][0]["trace"]
        for flag in "--accept", "--regression --other-seeds=0":
            self.report(1, f"replay {trace} {flag}", "property")
            self.assertIn("user_property", self.report(3, f"replay {trace} {flag}", "goal")["search"]["reason"])

    def test_an_inconclusive_replay_accepts_nothing(self):
        found, = self.report(1, "run --until-violation --no-minimize", "wrong")["violations"]
        trace = self.work / found["trace"]
        trace.write_text(stale := trace.read_text().replace("SYNC", "RESTART", 1))
        self.report(3, f"replay {trace} --accept --ignore={found['invariant']}", "none")
        self.assertEqual(trace.read_text(), stale)
        self.report(0, f"replay {trace} --accept", "none")
        self.assertNotEqual(trace.read_text(), stale)

    def test_a_fault_that_the_bounds_left_unused_is_inconclusive(self):
        bounds = "timeouts=1 crashes=1 deviations=1"
        self.assertIn("crashes=1 was requested", self.report(3, f"explore {bounds}")["reason"])
        self.report(0, "explore timeouts=1 crashes=1 deviations=2")
        (self.work / "stored").write_text(bounds.replace(" ", "\n"))
        self.report(0, "explore stored")

    def test_a_default_cap_does_not_cut_a_search_by_deviations(self):
        search = "explore nodes=5 timeouts=2 proposals=1 deviations=3"
        capped, whole = self.report(0, f"{search} in_flight=8"), self.report(0, search)
        self.assertGreater(capped["beyond"], 0)
        self.assertEqual(whole["beyond"], 0)
        limited = self.report(0, f"{search} --states={capped['states'] + 1}")
        self.assertEqual(limited["states"], capped["states"])
        self.assertIn("the default caps stayed", str(limited["restrictions"]))

    def test_only_an_interrupt_abandons_a_blocked_child(self):
        for number, limit, code in (signal.SIGUSR1, 2, 1), (signal.SIGTERM, 600, 3):
            (self.work / "blocked").unlink(missing_ok=True)
            process = self.start(f"run --isolate --watchdog={limit} --no-minimize", "deadlock")
            while not (self.work / "blocked").exists() and process.poll() is None:
                time.sleep(0.01)
            process.send_signal(number)
            self.finish(code, process)


if __name__ == "__main__":
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    unittest.main()
