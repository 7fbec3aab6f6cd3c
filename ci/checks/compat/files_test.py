"""raftproof and ci/campaign read the files of each release completely."""

import dataclasses
import json
import pathlib
import re
import shutil
import tempfile
import unittest

from ci.checks.compat import campaign_store, replays, subjects
from ci.checks.compat.generate import (
    CAMPAIGN_OPTIONS,
    COUNTER_OPTIONS,
    GUIDED_OPTIONS,
    SHARDS,
    chaos,
)
from ci.checks.compat.programs import under_test
from ci.checks.compat.releases import FIXTURES
from harness.campaign.tests import forked
from harness.chaos.supervised import trace as chaos_traces
from harness.chaos.supervised.description import Description
from harness.support.paths import ROOT

V3, V4, V5, V6, V7, V8, V9 = (FIXTURES[f"0.{minor}.0"] for minor in range(3, 10))

# Larger models are parsed and started, but not explored to the end.
STATES_MAX = 80_000
# The violations of the campaign of 0.3.0, before and after a replay.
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

    def files(self, pattern, count, release=V3):
        found = sorted(release.glob(pattern))
        self.assertEqual(len(found), count, pattern)
        return found

    def test_released_traces_replay_whole_and_as_recorded(self):
        found = replays.replay_all(self.programs)
        self.assertEqual([name for name, one in found.items() if one.is_bug or not one.whole],
                         [], "after a change of behaviour, run ci/refresh")
        self.assertEqual(replays.render(found), replays.RECORD.read_text(),
                         "after a change of behaviour, run ci/refresh")

    def test_the_results_of_a_state_machines_trace_are_compared(self):
        stored, edited = V8 / "traces/bank.min.textproto", self.scratch / "edited.textproto"
        edited.write_text(re.sub(r"results: \[\d+", "results: [1", stored.read_text()))
        for trace, code, verdict in (stored, 0, "passed"), (edited, 3, "other_results"):
            done = self.programs.expect(code, "bank", "replay", trace, "--regression", "--json")
            self.assertEqual(json.loads(done.stdout)["regression"]["verdict"], verdict)

    def test_the_traces_of_chaos_run_whole_and_fail_again(self):
        for trace in self.files("chaos/*.json", 2, V8):
            stored = json.loads(trace.read_text())
            loaded = dataclasses.asdict(chaos_traces.load(trace, Description("kv_server", {})))
            for key in "faults", "operations":
                self.assertEqual(len(loaded[key]), len(stored[key]))
                for ours, theirs in zip(loaded[key], stored[key]):
                    self.assertEqual(ours, ours | theirs)
            self.assertIn("the history is not linearizable",
                          chaos(self.programs, 1, self.scratch / trace.stem, "--replay", trace))

    def test_a_state_on_disk_keeps_its_commands_and_its_refusal_of_member_2(self):
        copy = shutil.copytree(V5 / "state_on_disk", self.scratch / "member")
        for _ in range(2):
            self.assertEqual(self.programs.expect(0, "embedder", "open", copy).stdout,
                             "count 22, members 1 3")

    def test_an_input_of_segments_runs(self):
        done = self.programs.expect(0, "embedder", "fuzz", V5 / "segments.input")
        self.assertGreater(int(done.stdout), 0)

    def test_a_campaign_continues_the_stored_guides(self):
        store, fixture = self.scratch / "store", V5 / "guided_campaign"
        campaign_store.unpack(fixture, store)
        self.assertEqual(campaign_store.summary(self.programs, store),
                         campaign_store.stored_summary(fixture))

        def guides():
            return {file.name: json.loads(file.read_text())["goals"]
                    for file in store.glob("guides/*.json")}
        before = guides()
        self.campaign(0, store, "--seed", 2, "--jobs", 1, "--steps", 300, *GUIDED_OPTIONS)
        after = guides()
        self.assertEqual((len(before), after.keys()), (2, before.keys()))
        for name, goals in before.items():
            self.assertNotEqual(after[name], goals)
            self.assertLessEqual(goals.keys(), after[name].keys())
        self.assertFalse((store / "damaged").exists())

    def test_a_state_machines_exception_stays_known_and_acknowledged(self):
        store, fixture = self.scratch / "store", V6 / "counter_campaign"
        campaign_store.unpack(fixture, store)
        self.assertEqual(campaign_store.summary(self.programs, store),
                         campaign_store.stored_summary(fixture))
        def campaign(code, *words):
            return self.programs.expect(code, "ci/campaign", *words, "--store", store, "--program",
                                        self.programs.path("throwing_counter"), cwd=self.scratch)

        search = "--seed", 2, "--jobs", 1, "--steps", 300, *COUNTER_OPTIONS, "--acknowledged"
        for old in "acknowledged_names.txt", "acknowledged_signatures.txt":
            self.assertIn("--acknowledge ", campaign(2, *search, fixture / old).stderr)
        # The exception ends most runs, so even an acknowledged one gives no pass.
        for code in 1, 3:
            campaign(code, *search, "known")
            rows = campaign_store.report(self.programs, store)["falls"]
            self.assertEqual({row["state"] for row in rows}, {"known"})
            campaign(0, "trace", (fixture / "acknowledged_names.txt").read_text().strip(), "--acknowledge=known")

    def test_a_store_of_shards_is_one_campaign(self):
        store, fixture = self.scratch / "store", V7 / "sharded_campaign"
        campaign_store.unpack(fixture, store)
        self.assertEqual(campaign_store.summary(self.programs, store),
                         campaign_store.stored_summary(fixture))
        report = campaign_store.report(self.programs, store)
        self.assertEqual((report["verdict"], len(report["night"])), ("green", SHARDS))

    def test_logs_are_intact(self):
        for folder in (V3 / "data", V3 / "data_raftexample", V4 / "data", V5 / "data",
                       V6 / "data", V7 / "data", V8 / "data", V9 / "data"):
            done = self.raftproof(0, "wal", folder, "--json")
            logs = [json.loads(line) for line in done.stdout.splitlines()]
            self.assertEqual([(log["verdict"], log["unread"]) for log in logs],
                             [("intact", [])] * 3)

    def test_a_recording_shows_every_step(self):
        files = self.files("recording/*.recording", 3)
        done = self.raftproof(0, "view", *files, "--story")
        stored = step_numbers((V3 / "recording/story.txt").read_text())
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

    def test_a_checkpoint_of_another_build_is_refused(self):
        done = self.raftproof(2, "explore", V3 / "models/elect.model",
                              "--resume", V3 / "models/elect.checkpoint", "--checkpoint", "next")
        self.assertIn("from another version", done.stderr)

    def campaign(self, code, store, *options):
        return self.programs.expect(
            code, "ci/campaign", *options, "--store", store, "--program",
            self.programs.path("raftproof"), cwd=self.scratch)

    def open_store(self, fixture):
        """Unpacks a store. It and a merged copy must have the stored figures."""
        store = self.scratch / f"{fixture.parent.name}-{fixture.name}"
        merged = store.with_name(f"{store.name}-merged")
        campaign_store.unpack(fixture, store)
        stored = campaign_store.stored_summary(fixture)
        self.assertGreaterEqual(len(stored["violations"]), 3)
        self.programs.expect(0, "ci/campaign", "merge", "--store", merged, store)
        for folder in (store, merged):
            self.assertEqual(campaign_store.summary(self.programs, folder), stored)
        return store, stored["violations"]

    def test_campaign_stores_report_merge_and_grow(self):
        for folder in (V3, V4, V8):
            with self.subTest(folder.name):
                store, violations = self.open_store(folder / "campaign")
                self.campaign(0, store, "--seed", 2, "--jobs", 1, "--engines",
                              "swarm", "--runs", 3)
                grown = campaign_store.summary(self.programs, store)
                if folder == V3:
                    violations = {NEW_NAMES[name]: [times, seed, trace.replace(name, NEW_NAMES[name])]
                                  for name, (times, seed, trace) in violations.items()}
                self.assertEqual(grown["violations"], violations)
                self.assertEqual(len(grown["campaigns"]), 2)
                self.assertFalse((store / "damaged").exists())

    def test_a_fixed_violation_stays_fixed_and_an_open_one_open(self):
        store, _ = self.open_store(V9 / "campaign")
        rows = campaign_store.report(self.programs, store)["falls"]
        self.assertEqual({row["name"]: row["state"] for row in rows},
                         json.loads((V9 / "campaign/states.json").read_text()))

    def test_the_violations_of_campaign_stores_stay_known(self):
        """More seeds of the stored campaign find them again, as known."""
        for folder in (V3, V4, V8):
            with self.subTest(folder.name):
                store = self.scratch / folder.name
                campaign_store.unpack(folder / "campaign", store)
                self.campaign(1, store, "--seed", 5, "--jobs", 1, "--steps", 300,
                              *CAMPAIGN_OPTIONS)
                rows = campaign_store.report(self.programs, store)["falls"]
                self.assertEqual({row["name"]: row["state"] for row in rows},
                                 dict.fromkeys(NEW_NAMES.values(), "known"))
                # Each store had 5 occurrences.
                self.assertGreater(sum(row["times"] for row in rows), 5)

    def test_the_violations_of_a_subject_stay_known(self):
        """A campaign may give them other signatures and names."""
        subjects.install(ROOT, V4, self.scratch)
        subject = ("--subject", subjects.command("stalling"))
        store, violations = self.open_store(V4 / "subject_campaign")
        signatures = {json.loads(self.raftproof(1, "replay", trace, "--json", *subject).stdout)
                      ["violation"]["signature"] for trace in store.glob("falls/*/*.textproto")}
        # A single node without crashes has neither of the subject's bugs.
        self.campaign(1, store, *subject, "--jobs", 1, "--runs", 1, "--steps", 10,
                      "--set=nodes=1", "--without=crash")
        report = campaign_store.report(self.programs, store)
        self.assertEqual({row["signature"]: row["state"] for row in report["falls"]},
                         dict.fromkeys(signatures, "known"))
        self.assertGreaterEqual(sum(row["times"] for row in report["falls"]),
                                sum(times for times, _, _ in violations.values()))
        self.assertEqual(len(report["campaigns"]), 2)
        for name in violations:
            self.campaign(0, store, "trace", name, *subject)
        self.assertFalse((store / "damaged").exists())


if __name__ == "__main__":
    forked.install()
    unittest.main()
