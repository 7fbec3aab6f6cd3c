"""Campaigns on the teaching Raft, and on copies of it with other faults.

    subject_test.py RAFTPROOF [UNITTEST ARGUMENT...]
"""

import json
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from xml.etree import ElementTree

from ci.checks import subject_traces
from harness.campaign import firsts
from harness.campaign.store import Store
from harness.support.paths import ROOT

COMMAND = "echo >>started; exec python3 -B kit/tinyraft_adapter.py"
SUBJECT = "--subject", COMMAND
SEARCH = ("--seed", "1", "--jobs", "1", "--for", "9m", "--strategy", "random")
FIRST = (*SEARCH, "--until-violation", "--no-minimize")
ADAPTER, RAFT = "tinyraft_adapter.py", "tinyraft.py"
REPLY = '        self.send(sender, "append_reply", ok=True'
FIX = REPLY, "        self.host.fsync()\n" + REPLY
TERM_GOES_BACK = '"term": raft.term,', '"term": raft.term or 9,'
APPLY = "self.apply(command)"
MARKUP = "<script>x</script> ![a](b) `c` | \x1b[2J"
PROGRAM = None


class SubjectTest(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory())).resolve()
        shutil.copytree(ROOT / "harness/subject/kits/python", self.work / "kit")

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
        self.campaign(0, "report", *words)
        return json.loads((self.work / "store/report/report.json").read_text())

    def test_the_deliberate_bug_is_new_known_fixed_and_a_regression(self):
        self.assertIn("1 new violation", self.campaign(
            1, *SUBJECT, *SEARCH, "--until-violation"))
        store = Store(self.work / "store")
        name, = store.falls()
        self.check_traces(store.exhibits(name), name.partition("-")[0])
        self.assertIn("still reproduces",
                      self.campaign(0, *SUBJECT, *FIRST, "--runs", "1",
                                    "--without", "crash"))

        self.edit(RAFT, *FIX)
        self.edit(ADAPTER, "tinyraft 1.0", "tinyraft 1.1")
        output = self.campaign(0, *SUBJECT, *SEARCH, "--runs", "30")
        self.assertIn("does not reproduce", output)
        self.assertNotIn("COVERAGE GOAL", output)
        self.assertEqual(self.report()["falls"][0]["state"], "fixed")

        self.edit(RAFT, *reversed(FIX))
        self.assertIn("1 regression", self.campaign(
            1, *SUBJECT, *FIRST, "--runs", "1", "--without", "crash"))

    def check_traces(self, traces, invariant):
        """ci/subject_traces accepts the minimized trace, and nothing less."""
        shortest = traces[0]
        checker = subject_traces.Checker(
            PROGRAM, f"python3 -B '{self.work}/kit/{ADAPTER}'",
            f"{shortest.parent.name}/{shortest.name} {self.work.name}/padded")
        checker.check(subject_traces.Row(shortest, invariant, 40))
        padded = self.work / "padded"
        last = list(subject_traces.without_one_action(shortest.read_text()))[-1]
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
        while not any(row.get("black_box") for row in store.falls().values()):
            self.assertIsNone(process.poll(), "no black-box violation")
            time.sleep(0.1)
        process.send_signal(signal.SIGINT)
        self.assertIn("[black-box]", process.communicate()[0])
        rows = self.report()["falls"]
        self.assertEqual((rows[0]["black_box"], rows[-1]["black_box"]),
                         (True, False))
        self.assertRegex(rows[0]["command"], "--ignore .*term_never_retreats")

    def test_options_reach_the_runs(self):
        self.edit(RAFT, *FIX)
        self.edit(ADAPTER, *TERM_GOES_BACK)
        few = *SUBJECT, *FIRST, "--runs", "3"
        self.campaign(0, *few, "--level", "black-box")
        self.campaign(0, *few, "--without", "log")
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
        ours = Store(self.work / "ours")
        firsts.postpone(ours, [f"1 --subject '{COMMAND}'"], "elsewhere")
        self.campaign(0, *FIRST, "--runs", "1", store="ours")
        self.assertFalse((self.work / "started").exists())

        self.assertIn("Replaying",
                      self.campaign(0, "trace", row["name"], *SUBJECT))
        self.assertIsNotNone(self.report(*SUBJECT)["falls"][0]["page"])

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
            "*/failure").get("message"))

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

    def test_bad_usage_is_refused(self):
        for words, error in (
                (("--subject", "exit 1"), "cannot start the subject"),
                ((*SUBJECT, "--engines", "explore"), "cannot test a subject"),
                ((*SUBJECT, "--ignore", "nothing"), "nothing"),
                ((*SUBJECT, "--transcript", "t"), "--transcript"),
                ((*SUBJECT, "--slurm", "2"), "does not take --subject"),
                (("pr", *SUBJECT), "only the mode `batch`"),
                (("--minimize-for", "1s"), "needs --subject")):
            with self.subTest(words):
                self.assertIn(error, self.campaign(2, *words))


if __name__ == "__main__":
    PROGRAM = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main()
