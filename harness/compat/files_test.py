"""raftproof and ci/campaign read the files of release 0.3.0 completely."""

import json
import pathlib
import re
import tempfile
import unittest

from harness.compat import campaign_store
from harness.compat.generate import CAMPAIGN_SETTINGS
from harness.compat.programs import FIXTURES, under_test

# Larger models are parsed and started, but not explored to the end.
STATES_MAX = 80_000
# The violations of the stored campaign, before and after their migration.
NEW_NAMES = {
    "acknowledged_writes_survive-33af8647": "acknowledged_writes_survive-6118b279",
    "match_is_durable-df930780": "match_is_durable-3b86a294",
    "no_impossible-0004b21d": "no_impossible-555813e2",
}


def count_in(model):
    return int(re.search(r"^states=(\d+)", model.read_text(), re.MULTILINE)[1])


def step_numbers(explanation):
    return re.findall(r"^(\d+)\. ", explanation, re.MULTILINE)


class FilesTest(unittest.TestCase):

    def setUp(self):
        self.programs = under_test()
        self.scratch = pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory()))

    def raftproof(self, code, *arguments):
        return self.programs.expect(code, "raftproof", *arguments,
                                    cwd=self.scratch)

    def files(self, pattern, count):
        found = sorted(FIXTURES.glob(pattern))
        self.assertEqual(len(found), count, pattern)
        return found

    def expect_replay(self, trace):
        """Every action runs, and the stored violation occurs."""
        report = json.loads(self.raftproof(1, "replay", trace, "--json").stdout)
        actions = len(re.findall(r"^actions? ", trace.read_text(), re.MULTILINE))
        self.assertEqual((report["actions"], report["fingerprints_agreed"]),
                         (actions, actions), trace)

    def test_traces_replay_with_every_fingerprint(self):
        for trace in self.files("traces/*.textproto", 10):
            self.expect_replay(trace)

    def test_logs_are_intact(self):
        for folder in ("data", "data_raftexample"):
            done = self.raftproof(0, "wal", FIXTURES / folder, "--json")
            logs = [json.loads(line) for line in done.stdout.splitlines()]
            self.assertEqual([(log["verdict"], log["unread"]) for log in logs],
                             [("intact", [])] * 3)

    def test_a_recording_shows_every_step(self):
        files = self.files("recording/*.recording", 3)
        done = self.raftproof(0, "view", *files, "--story")
        stored = step_numbers((FIXTURES / "recording/story.txt").read_text())
        self.assertGreater(len(stored), 20)
        self.assertEqual((step_numbers(done.stdout), done.stderr), (stored, ""))

    def test_models_keep_their_counts_until_the_semantics_version_changes(self):
        for model in self.files("models/*.model", 6):
            # The counts of 0.3.0 have semantics version 1.
            self.raftproof(0, "explore", model, "--set", "semantics=1")

    def test_an_older_count_is_a_warning(self):
        explored = 0
        for model in self.files("models/5529d96/*.model", 12):
            if count_in(model) > STATES_MAX:
                self.raftproof(3, "explore", model, "--states", 100)
                continue
            done = self.raftproof(0, "explore", model)
            self.assertRegex(done.stderr, f"warning: .* {count_in(model)} from "
                                          "an unknown semantics version")
            explored += 1
        self.assertEqual(explored, 3)

    def test_a_checkpoint_resumes(self):
        model = FIXTURES / "models/elect.model"
        done = self.raftproof(
            0, "explore", model, "--json", "--set", "semantics=1", "--resume",
            FIXTURES / "models/elect.checkpoint", "--checkpoint", "next")
        self.assertEqual(json.loads(done.stdout)["states"], count_in(model))

    def test_a_campaign_store_reports_merges_replays_and_grows(self):
        store, merged = self.scratch / "store", self.scratch / "merged"
        campaign_store.unpack(FIXTURES, store)
        stored = json.loads((FIXTURES / "campaign/summary.json").read_text())
        self.assertEqual(len(stored["violations"]), 3)
        stored["violations"] = {
            NEW_NAMES[name]: [times, seed, trace.replace(name, NEW_NAMES[name])]
            for name, (times, seed, trace) in stored["violations"].items()
        }
        self.programs.expect(0, "ci/campaign", "merge", "--store", merged, store)
        for folder in (store, merged):
            self.assertEqual(campaign_store.summary(self.programs, folder),
                             stored)
        for _, _, trace in stored["violations"].values():
            self.expect_replay(store / trace)
        self.programs.expect(
            0, "ci/campaign", "--store", store, "--program",
            self.programs.path("raftproof"), "--seed", 2, "--jobs", 1,
            "--engines", "swarm", "--runs", 3)
        grown = campaign_store.summary(self.programs, store)
        self.assertEqual(grown["violations"], stored["violations"])
        self.assertEqual(len(grown["campaigns"]), 2)
        self.assertFalse((store / "damaged").exists())

    def test_the_violations_of_a_campaign_store_stay_known(self):
        """More seeds of the stored campaign find them again, as known."""
        store = self.scratch / "store"
        campaign_store.unpack(FIXTURES, store)
        self.programs.expect(
            0, "ci/campaign", "--store", store, "--program",
            self.programs.path("raftproof"), "--seed", 1, "--jobs", 1,
            "--engines", "swarm", "--runs", 100, "--steps", 300,
            *(f"--set={setting}" for setting in CAMPAIGN_SETTINGS))
        campaign_store.summary(self.programs, store)
        report = json.loads((store / "report/report.json").read_text())
        self.assertEqual(
            {row["name"]: row["state"] for row in report["falls"]},
            dict.fromkeys(NEW_NAMES.values(), "known"))
        # The store had 5 occurrences.
        self.assertGreater(sum(row["times"] for row in report["falls"]), 5)


if __name__ == "__main__":
    unittest.main()
