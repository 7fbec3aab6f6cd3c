"""Campaigns on the teaching Raft, and on copies of it with other faults.

    subject_test.py RAFTPROOF [UNITTEST ARGUMENT...]
"""

import argparse
import json
import pathlib
import py_compile
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from unittest import mock
from xml.etree import ElementTree

from ci.checks import subject_traces
from ci.refreshing import seeds
from harness.campaign import (
    falls,
    records,
    subject_name,
)
from harness.campaign.commands import opening
from harness.campaign.store import Store
from harness.campaign.tests import forked, old_stores, stored, travel
from harness.support.paths import ROOT

COMMAND = "echo >>started; exec python3 -B -S kit/tinyraft_adapter.py"
SUBJECT = "--subject", COMMAND
SEARCH = ("--seed", "1", "--jobs", "1", "--for", "9m", "--strategy", "random")
FIRST = (*SEARCH, "--until-violation", "--no-minimize")
ADAPTER, RAFT = "tinyraft_adapter.py", "tinyraft.py"
REPLY = '        self.send(sender, "append_reply", ok=True'
FIX = REPLY, "        self.host.fsync()\n" + REPLY
TERM_GOES_BACK = '"term": raft.term,', '"term": raft.term or 9,'
APPLY = "self.apply(command)"
# Liveness bugs, each in clusters of one size. All leave no leader.
CAMPAIGN = "        else:\n            self.campaign()"
IDLE_ALONE = CAMPAIGN, "        elif self.peers:\n            self.campaign()"
IDLE_IN_PAIRS = ("        self.timer -= 1\n",
                 "        self.timer -= len(self.peers) != 1\n")
UNCOUNTED = ">= self.quorum:", ">= self.quorum + (len(self.peers) == 1):"
IDLE, GRANTED = (f"progress: no_leader.{key}"
                 for key in ("no_candidate", "votes_granted"))
SHORT = ("--jobs", "1", "--for", "9m", "--strategy", "random", "--steps", "5",
         "--no-minimize", "--set", "election_tick=4")
MARKUP = "<script>x</script> ![a](b) `c` | \x1b[2J"
PROGRAM = None


class CampaignCase(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory())).resolve()
        shutil.copytree(ROOT / "harness/subject/kits/python", self.work / "kit")
        py_compile.compile(self.work / "kit/raftproof_kit.py")  # No test edits it.

    def edit(self, name, old, new):
        path = self.work / "kit" / name
        self.assertEqual(path.read_text().count(old), 1, old)
        path.write_text(path.read_text().replace(old, new))

    def start(self, *words, store="store"):
        program = () if words[0] == "merge" else ("--program", PROGRAM)
        process = subprocess.Popen(
            (ROOT / "ci/campaign", *words, "--store", store, *program),
            cwd=self.work, text=True, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT)
        self.addCleanup(process.kill)
        return process

    def campaign(self, code, *words, store="store"):
        process = self.start(*words, store=store)
        output, _ = process.communicate()
        self.assertEqual(process.returncode, code, output)
        return output

    def report(self, *words):
        self.start("report", *words).communicate()
        return json.loads((self.work / "store/report/report.json").read_text())


class SubjectTest(CampaignCase):
    def test_the_deliberate_bug_is_new_known_fixed_and_a_regression(self):
        self.assertIn("1 new violation", self.campaign(
            1, *SUBJECT, *SEARCH, "--until-violation"))
        store = Store(self.work / "store")
        name, = stored.violations(store)
        self.check_traces(stored.files(store, name), name.partition("-")[0])
        self.assertIn("still reproduces",
                      self.campaign(1, *SUBJECT, *FIRST, "--runs", "1",
                                    "--without", "crash"))

        self.edit(RAFT, *FIX)
        self.edit(ADAPTER, "tinyraft 1.0", "tinyraft 1.1")
        output = self.campaign(0, *SUBJECT, *SEARCH, "--runs", "5")
        self.assertRegex(output, "(?s)is stale: some actions.*retired, because the search did not find it")
        self.assertNotIn("COVERAGE GOAL", output)
        self.assertEqual(self.report()["falls"][0]["state"], "fixed")

        self.edit(RAFT, *reversed(FIX))
        self.assertIn("1 regression", self.campaign(
            1, *SUBJECT, *FIRST, "--runs", "1", "--without", "crash"))

    def test_data_loss_after_a_known_protocol_violation_is_reported_once(self):
        self.edit(RAFT, *FIX)
        self.edit(RAFT, ">= ours)", ">= (0, 0))")
        self.campaign(1, *SUBJECT, *FIRST)
        (known,) = self.report()["falls"]
        self.assertFalse(known["black_box"])
        key = "follows." + known["signature"].replace(": ", ".")
        for _ in range(2):
            self.start(*SUBJECT, *SEARCH, "--runs=40", "--no-minimize").communicate()
            self.assertEqual(sum(key in row["signature"] for row in self.report()["falls"]), 1)

    def test_the_adapter_is_seldom_started(self):
        self.edit(RAFT, *FIX)
        slow = "--subject", f"sleep 1; {COMMAND}"
        self.campaign(0, *slow, "--seed=1", "--jobs=1", "--runs=40", "--for=10m", "--steps=50")
        self.assertLessEqual(len((self.work / "started").read_text()), 13)  # 4 engines, with one slice each.

    def test_the_summary_and_the_report_name_what_was_left_out(self):
        signature = "election_safety: two_leaders"
        output = self.campaign(
            0, *SUBJECT, *SHORT, "--runs", "1", "--without", "crash",
            "--seed", "1", "--set", "nodes=3",
            "--ignore", "log_matching", "--ignore", signature)
        self.assertIn("Coverage goals not reached (subject):", output)
        view = self.report()
        self.assertTrue(view["not_reached"])
        self.assertRegex(output, "Checks that need a `restore` event:\\s+lists_never_shrink")
        self.assertIn("lists_never_shrink", view["ignored"])
        for ignored in ("--without crash", "log_matching", signature):
            self.assertIn(ignored, view["ignored"])
            self.assertIn(ignored, output.partition("Ignored or not checked")[2])

    def check_traces(self, traces, invariant):
        """ci/subject_traces accepts the minimized trace, and nothing less."""
        shortest = traces[0]
        checker = subject_traces.Checker(
            PROGRAM, f"python3 -B '{self.work}/kit/{ADAPTER}'",
            f"{shortest.parent.name}/{shortest.name} {self.work.name}/padded")
        checker.check(subject_traces.Row(shortest, invariant, 40))
        padded = self.work / "padded"
        last = list(subject_traces.without_one_action(checker.stripped(shortest)))[-1]
        actions = subject_traces.ACTION.findall(shortest.read_text())
        for text, row, error in (
                (last, (invariant, 40), "got no violation"),
                (last + actions[-1], ("no_panic", 40), "expected no_panic"),
                (last + actions[-1], (invariant, 3), "3 allowed"),
                (last + "actions { verb: MEND }\n" + actions[-1],
                 (invariant, 40), "not minimal")):
            padded.write_text(text)
            with self.assertRaisesRegex(subject_traces.Failure, error,
                                        msg=text):
                checker.check(subject_traces.Row(padded, *row))

    def test_a_campaign_gets_past_a_violation_that_hides_another(self):
        # A node's term goes back before any node can apply the wrong command.
        self.edit(RAFT, *FIX)
        self.edit(ADAPTER, *TERM_GOES_BACK)
        self.edit(ADAPTER, APPLY, "self.apply(command + 10**9)")
        self.campaign(1, *SUBJECT, *FIRST)
        self.assertFalse(self.report()["falls"][0]["black_box"])

        process = self.start(*SUBJECT, *SEARCH)
        store = Store(self.work / "store")
        while not any(row.get("black_box") for row in stored.violations(store).values()):
            self.assertIsNone(process.poll(), "no black-box violation")
            time.sleep(0.1)
        process.send_signal(signal.SIGINT)
        self.assertIn("[black-box]", process.communicate()[0])
        rows = self.report()["falls"]
        self.assertEqual((rows[0]["black_box"], rows[-1]["black_box"]),
                         (True, False))
        self.assertRegex(rows[0]["command"], "--known .*term_never_retreats")

    def test_options_reach_the_runs(self):
        self.edit(RAFT, *FIX)
        self.edit(ADAPTER, *TERM_GOES_BACK)
        few = *SUBJECT, *FIRST, "--runs", "3"
        self.campaign(0, *few, "--level", "black-box")
        self.campaign(0, *few, "--ignore", "term_never_retreats", "--without", "log")
        self.campaign(1, *few)

    def test_shards_run_other_seeds_and_merge(self):
        self.edit(RAFT, *FIX)
        for shard in "12":
            self.campaign(0, *SUBJECT, *FIRST, "--runs", "2", "--jobs", "2",
                          "--shard", f"{shard}/2", store=shard)
        self.campaign(0, "merge", "1", "2")
        report = self.report()
        self.assertEqual(
            (report["subject"], report["verdict"], report["same_seeds"],
             [run["runs"] for run in report["night"]]),
            ("tinyraft", "green", [], [2, 2]))

    def test_a_store_has_one_implementation(self):
        once = *FIRST, "--runs", "1", "--steps", "20"
        self.campaign(0, *SUBJECT, *once)
        self.campaign(0, *once, store="ours")
        self.assertIn("'tinyraft', not of Raftproof's own library",
                      self.campaign(2, *once))
        for words, store in (((*SUBJECT, *once), "ours"),
                             (("merge", "store"), "ours"),
                             (("merge", "ours"), "store")):
            self.assertIn("use one store for each",
                          self.campaign(2, *words, store=store))
        self.edit(ADAPTER, "tinyraft 1.0", "other raft 1.0")
        self.assertIn("not of the subject 'other raft'",
                      self.campaign(2, *SUBJECT, *once))
        for store in "store", "ours":
            self.assertEqual(len(Store(self.work / store).runs()), 1)

    def test_a_store_neither_holds_nor_runs_the_command(self):
        self.edit(ADAPTER, APPLY, "1 / 0")
        self.campaign(1, f"--subject={COMMAND}", *FIRST)
        for path in (self.work / "store").rglob("*"):
            self.assertFalse(path.is_file() and b">>" in path.read_bytes(), path)
        (self.work / "started").unlink()
        row, = self.report()["falls"]
        self.assertIsNone(row["page"])
        self.assertIn("with --subject", self.campaign(2, "trace", row["name"]))
        self.assertFalse((self.work / "started").exists())

        self.assertIn("Replaying",
                      self.campaign(0, "trace", row["name"], *SUBJECT))
        self.assertIsNotNone(self.report(*SUBJECT)["falls"][0]["page"])

    def test_the_commands_of_a_report_and_its_pages_work_in_a_copy(self):
        self.campaign(1, *SUBJECT, *FIRST)
        (row,) = self.report(*SUBJECT)["falls"]
        copy = travel.moved(self.work / "store/report", self.work / "downloads/a report")
        shutil.rmtree(self.work / "store")
        travel.check(self, copy, row["signature"], commands=2)

    def test_the_text_of_a_subject_stays_text(self):
        self.edit(ADAPTER, APPLY, f"sys.exit({MARKUP!r})")
        self.edit(ADAPTER, "import json", "import json, sys")
        self.edit(ADAPTER, '"tinyraft 1.0"', repr(f"../{MARKUP} 1.0"))
        output = self.campaign(1, *SUBJECT, *SEARCH, "--until-violation")
        self.assertIn("<script>", output)
        self.assertNotIn("\x1b", output)
        self.report(*SUBJECT)
        folder = self.work / "store/report"
        for page in folder.glob("*.html"):
            self.assertNotIn("<script>x", page.read_text(), page)
        markdown = (folder / "report.md").read_text()
        self.assertIn(r"&lt;script>x&lt;/script> ![a]\(b) \`c\` \|", markdown)
        self.assertNotIn("](b)", markdown)
        self.assertNotIn("a](b)", (folder / "report.sarif").read_text())
        self.assertIn("<script>", ElementTree.parse(folder / "report.xml").find(
            "*/failure").text)

    def test_an_invalid_reply_ends_the_campaign(self):
        # Only the adapter of a slice misbehaves, not that of the trial run.
        self.edit(ADAPTER, '"role": raft.role', '"role": ROLE or raft.role')
        self.edit(ADAPTER, "import json", "import json, glob\n"
                  "ROLE = glob.glob('store/work/*/slot-*') and 'king'")
        self.assertIn("king", self.campaign(3, *SUBJECT, *FIRST))
        self.assertEqual(self.report()["verdict"], "unfit")

    def test_a_violation_that_does_not_recur_keeps_its_transcript(self):
        self.edit(RAFT, *FIX)
        self.edit(ADAPTER, "import json", "import json, glob, os")
        self.edit(ADAPTER, APPLY, f"""{APPLY}
        if glob.glob("store/work/*/slot-*") and not os.path.exists("once"):
            os.mkdir("once")
            raise ValueError("only once")""")
        self.campaign(1, *SUBJECT, *SEARCH, "--until-violation")
        row, = self.report()["falls"]
        self.assertEqual(row["state"], "flaky")
        self.assertRegex(row["story"], "(?s)transcript.*only once")

    def test_rapidcheck_and_the_model_checker_find_the_deliberate_bug(self):
        for engine in ("rapidcheck", "explore"):
            self.campaign(1, *SUBJECT, "--seed", seeds.recorded(f"tinyraft-{engine}"),
                          *SEARCH[2:-2], "--engines", engine, "--nodes", "3",
                          "--until-violation", "--no-minimize", store=engine)
            record, = stored.violations(self.work / engine).values()
            self.assertRegex(record["first"]["command"],
                             f" {engine} .*--subject COMMAND --set nodes=3")

    def test_a_wrong_state_hash_stops_only_the_model_checker(self):
        self.edit(RAFT, *FIX)
        self.edit(ADAPTER, "def state_hash(self", "state_hash = lambda _: 1\n    def unused(self")
        self.assertIn("Incomplete models", self.campaign(
            0, *SUBJECT, *SEARCH[:-2], "--engines", "explore,random", "--runs", "8"))

    def test_bad_usage_is_refused(self):
        for words, error in (
                (("--subject", "exit 1"), "cannot start the subject"),
                ((*SUBJECT, "--engines", "fuzz"), "cannot test a subject"),
                ((*SUBJECT, "--ignore", "nothing"), "nothing"),
                ((*SUBJECT, "--transcript", "t"), "--transcript"),
                ((*SUBJECT, "--slurm", "2"), "does not take --subject"),
                (("pr", *SUBJECT), "needs --base-subject or --build"),
                (("--minimize-for", "1s"), "needs --subject")):
            with self.subTest(words):
                self.assertIn(error, self.campaign(2, *words))


class SignatureTest(CampaignCase):
    def setUp(self):
        super().setUp()
        self.edit(RAFT, *FIX)

    def search(self, code, seed=1, nodes=None, store="store"):
        runs = ("--runs", "1", "--nodes", nodes) if nodes else ("--runs", "40")
        return self.campaign(code, *SUBJECT, *SHORT, "--seed", str(seed), *runs,
                             store=store)

    def states(self):
        return {row["signature"]: row["state"] for row in self.report()["falls"]}

    def test_a_known_violation_hides_no_other_bug_of_its_invariant(self):
        self.edit(RAFT, *IDLE_ALONE)
        self.assertIn("1 new violation", self.search(1))
        self.assertIn("Failed: 1 known violation\n", self.search(1, seed=2))
        self.edit(RAFT, *UNCOUNTED)
        self.assertIn("1 new violation", self.search(1, seed=3))
        self.assertIn("Failed: 2 known violations\n", self.search(1, seed=4))
        self.assertEqual(self.states(), {IDLE: "known", GRANTED: "known"})
        command, = (row["command"] for row in self.report()["falls"]
                    if row["signature"] == GRANTED)
        self.assertIn(f"--known '{IDLE}'", command)

    def test_an_acknowledged_bug_excuses_no_other_with_its_signature_once_it_is_fixed(self):
        self.edit(RAFT, *IDLE_ALONE)
        self.search(1, nodes="1")
        self.campaign(0, "trace", "progress", *SUBJECT, "--acknowledge=known")
        words = *SUBJECT, *SHORT, "--runs=4", "--nodes=2", "--seed=1", "--acknowledged=known"
        self.campaign(0, *words, store="empty")
        self.edit(RAFT, *reversed(IDLE_ALONE))
        self.edit(RAFT, *IDLE_IN_PAIRS)
        self.assertIn("excuses nothing: its trace passes", self.campaign(1, *words))
        self.assertEqual(self.states(), {IDLE: "known"})

    def test_a_bug_that_needs_another_seed_is_not_fixed(self):
        self.edit(RAFT, *IDLE_ALONE)
        self.search(1, nodes="1")
        trace, = (self.work / "store").glob("falls/*/*.textproto")
        replay = PROGRAM, "replay", trace, *SUBJECT, "--ignore-fingerprints"
        subprocess.run((*replay, "--transcript", "lines"), cwd=self.work,
                       capture_output=True, check=False)
        started = re.findall(r'"seed":(\d+)', (self.work / "lines").read_text())
        self.edit(RAFT, "elif self.peers:", "elif self.peers or self.lucky:")
        self.edit(RAFT, "        self.random =", f"        self.lucky = "
                  f"str(seed) in {started}\n        self.random =")
        subprocess.run(replay, cwd=self.work, check=True, capture_output=True)
        self.assertIn("still reproduces", self.search(1, nodes="3"))

    def store_of_040(self):
        """One record with the traces of two causes. Returns its name."""
        self.edit(RAFT, *IDLE_ALONE)
        self.edit(RAFT, *UNCOUNTED)
        for nodes in "12":
            self.search(1, nodes=nodes, store="new")
        old_stores.add(self.work / "store", old_stores.record("progress: no_leader", engine="random"),
                       *map(pathlib.Path.read_bytes, self.work.glob("new/falls/*/*.textproto")))
        (self.work / "store/subject").write_text("tinyraft\n")
        return falls.name_of("progress: no_leader")

    def test_liveness_violations_of_040_stay_known(self):
        name = self.store_of_040()
        shutil.copytree(self.work / "store", self.work / "copy")
        for _ in range(2):
            self.assertIn(f"{name} has a trace of", self.search(1, nodes="3"))
            self.assertEqual(self.states(), {IDLE: "known", GRANTED: "known"})
            self.campaign(0, "merge", "copy")

    def test_a_fixed_violation_of_040_can_be_a_regression(self):
        self.store_of_040()
        for bug in IDLE_ALONE, UNCOUNTED:
            self.edit(RAFT, *reversed(bug))
        self.campaign(0, "trace", "progress", "--retire")
        self.search(0, nodes="3")
        self.assertEqual(self.states(), {"progress: no_leader": "fixed"})
        self.edit(RAFT, *UNCOUNTED)
        self.assertIn("1 regression", self.search(1, nodes="3"))


class VersionTest(CampaignCase):
    def run_as(self, code, name, version="", store="store"):
        adapter = self.work / "kit" / ADAPTER
        adapter.write_text(adapter.read_text().partition("kit.serve(")[0] +
                           f"kit.serve(TinyNode, {name!r}, can=['disk'], "
                           f"version={version!r})")
        return self.campaign(code, *SUBJECT, *SHORT, "--runs", "1", store=store)

    def test_hashes_are_versions_and_words_are_not(self):
        for version in (" 1.0", " v2", " 2d8dfe8", " e428eeb", "@e428eeb-dirty",
                        " ge428eeb", " e428eeb 1.0", "/" + "ab" * 20):
            self.assertEqual(subject_name.without_version("toy" + version), "toy")
        for name in ("toy defaced", "toy deadbeef", "toy b2", "toy ed25519",
                     "e428eeb", "toy e428eebx", "toy-e428eeb"):
            self.assertEqual(subject_name.without_version(name), name)

    def test_a_store_of_040_survives_another_hash(self):
        self.run_as(0, "toy 2d8dfe8")
        (self.work / "store/subject").write_text("toy e428eeb\n")
        self.run_as(0, "toy f00ba47")
        self.run_as(0, "toy", "nightly")
        self.assertIn("one store for each", self.run_as(2, "toy facade"))

    def test_a_name_with_a_separate_version_is_taken_whole(self):
        self.run_as(0, "lab a1b2c3d 1.0")
        self.run_as(0, "lab a1b2c3d", "1.0")
        self.run_as(0, "lab a1b2c3d", "beta")
        self.campaign(0, "merge", "store", store="merged")
        for store in "store", "merged":
            for other in ("lab a1b2c3e", "1.0"), ("lab 1.0",):
                self.assertIn("one store for each",
                              self.run_as(2, *other, store=store))

    def test_the_default_store_takes_over_those_with_a_hash(self):
        for folder, name in (("toy-e428eeb", "toy e428eeb"),
                             ("toy-f00ba47", "toy f00ba47"),
                             ("toy-facade", "toy facade"),
                             ("mine", "toy e428eeb")):
            self.run_as(0, name, store=f"campaign-{folder}")
            records.write_whole(self.work / f"campaign-{folder}/subject", name)
        usual, said = self.work / "campaign", []
        options = argparse.Namespace(
            subject=f"python3 -B '{self.work}/kit/{ADAPTER}'", store=usual,
            program=PROGRAM, reply_timeout=None)
        with mock.patch.object(opening, "USUAL", usual):
            for _ in range(2):
                store, _ = opening.open_for_campaign(options, said.append)
        self.assertEqual((store.path.name, len(store.runs()), len(said)),
                         ("campaign-toy", 2, 2))


if __name__ == "__main__":
    forked.install()
    PROGRAM = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main()
