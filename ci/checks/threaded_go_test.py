"""Tests the kit for threaded Go through its commands. It needs Go 1.26, and runs
as `ci/nightly --only threads`. $SEED sets the first seed of the searches.
"""

import json
import os
import pathlib
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

from ci.checks import switch_search
from harness.support.paths import ROOT

KIT = ROOT / "harness/subject/kits/go"
EXAMPLE = KIT / "threads/example"
GO = ROOT / "out/go-1.26/bin/go"
MODULE = "raftproof/subject/threads/example"
BUGS = ("old_reply", "vote_not_stored", "old_snapshot", "term_after_unlock", "apply_under_lock")
SEED = int(os.environ.get("SEED", time.time()))

# Each is a list of edits of the example: a file, a text, and its replacement.
WITHOUT_LOG = ("lab/raftproof_log.go", ") RaftproofLog(", ") unused(")
BATCHES = [
    ("raft/raft.go", "go r.runApplier()", "r.applied = r.Base; go r.applyBatches()"),
    ("raft/replication.go", "log, index, args.Data\n", "log, index, args.Data; r.applied = index; "
     "go r.config.Apply(Applied{index, log[0], args.Data})\n")]
CORRECT = {
    "commit_index_from_0": [
        WITHOUT_LOG,
        ("raft/raft.go", "r.snapshot, r.commit = ", "r.snapshot, r.applied = "),
        ("raft/replication.go", "index > r.commit && r.termAt", "index > max(r.commit, r.Base) && r.termAt"),
        ("raft/replication.go", "index <= r.commit &&", "index <= max(r.commit, r.Base) &&"),
        ("raft/replication.go", "reply.Index = r.commit", "reply.Index = max(r.commit, r.Base)")],
    "pooled_timers": [("raft/raft.go", "save() {", "save() { defer watch()()")],
    "conditional_snapshots": [
        ("raft/raft.go", "go r.runApplier()", "r.applied = r.Base; go r.applyBatches()"),
        ("raft/replication.go", "\tlog := []Entry{{", "\tr.offer(args, reply)\n}\n\n"
         "func (r *Raft) install(index int, args *SnapshotArgs) {\n\tlog := []Entry{{"),
        ("raft/variations.go", "r.applied = index // Installs.", "r.applied = index\n"
         "\tr.install(index, &SnapshotArgs{LastIncludedTerm: term, Data: data})"),
        ("raft/variations.go", ") condInstallSnapshot(", ") CondInstallSnapshot(")],
}
WRONG_INDEXES = {
    "caller_got_another": ("raft/raft.go", "return r.last(), r.Term", "return len(r.Log) - 1, r.Term"),
    "not_consecutive": ("lab/raft.go", "SnapshotIndex: a.Index", "SnapshotIndex: a.Index + 1"),
}


def raftproof(*arguments):
    return subprocess.run((ROOT / "ci/raftproof", *map(str, arguments)), text=True,
                          stdout=subprocess.PIPE, check=False)


def contents(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


class ThreadedGo(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        subprocess.run((ROOT / "ci/setup", "--threads"), check=True)
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.adapter = cls.build(EXAMPLE / "adapter")
        cls.lab = cls.build(EXAMPLE / "lab")
        print(f"seed {SEED}", flush=True)

    @classmethod
    def build(cls, package, **variables):
        output = pathlib.Path(tempfile.mkdtemp(dir=cls.folder), "subject")
        subprocess.run((KIT / "build_subject", package, "-o", output, "--go",
                        GO), check=True,
                       env={**os.environ, "GOCACHE": str(ROOT / "out/go_cache"), **variables})
        return shlex.quote(str(output))

    def copy(self, name):
        return shutil.copytree(EXAMPLE, self.folder / name / "src")

    def edited(self, name, edits):
        """Builds the lab's example with edits, as a module fresh from `go mod init`."""
        root = self.copy(name)
        (root / "go.mod").unlink()
        subprocess.run((GO, "mod", "init", MODULE), cwd=root, check=True, capture_output=True)
        shutil.copy(KIT / "threads/testdata/variations.go.txt", root / "raft/variations.go")
        for file, old, new in edits:
            text = (root / file).read_text()
            self.assertEqual(text.count(old), 1, old)
            (root / file).write_text(text.replace(old, new))
        return self.build(root / "lab")

    def assert_silent(self, subject, runs):
        result = switch_search.search(subject, f"--runs={runs}", f"--seed={SEED}")
        print(result, flush=True)
        self.assertEqual(result.signature, "")

    def assert_repeats(self, subject, runs):
        """The second process has seen other runs before."""
        transcripts = []
        for earlier in 0, 3:
            path = self.folder / "transcript"
            done = raftproof("run", "--subject", subject, "--jobs=1", f"--seed={SEED - earlier}",
                             f"--runs={runs + earlier}", "--transcript", path, "--out", self.folder)
            self.assertEqual(done.returncode, 0, done.stdout)
            with path.open() as lines:
                replies = "".join(line for line in lines if line.startswith(("<", '> {"do":"begin"')))
            # A repeated run occurs twice. The begin request has a scratch path.
            transcripts.append({hash(run.partition("\n")[2].partition('< {"name"')[0])
                                for run in replies.split('> {"do":"begin"')[1:]})
        self.assertGreaterEqual(len(transcripts[0]), runs)
        self.assertLessEqual(transcripts[0], transcripts[1])

    def story(self, subject, *options):
        done = raftproof("run", "--subject", subject, "--until-violation", "--for=1m", "--jobs=1",
                         "--json", "--out", self.folder, *options)
        [violation] = json.loads(done.stdout)["violations"]
        return pathlib.Path(violation["minimized"]["story"]).read_text()

    def test_both_adapters_pass_the_check(self):
        for subject in self.adapter, self.lab:
            done = raftproof("check-subject", subject)
            self.assertEqual(done.returncode, 0, done.stdout)
            self.assertIn("ok      log", done.stdout)

    def test_500_runs_are_silent_and_repeat_exactly(self):
        self.assert_repeats(self.adapter, 500)
        self.assert_repeats(self.lab, 500)

    def test_500_runs_of_each_correct_variation_are_silent_and_repeat_exactly(self):
        for name, edits in CORRECT.items():
            with self.subTest(name):
                self.assert_repeats(self.edited(name, edits), 500)

    def test_a_wrong_index_is_found(self):
        for key, edit in WRONG_INDEXES.items():
            result = switch_search.search(self.edited(key, [edit]), "--runs=100", f"--seed={SEED}")
            self.assertEqual(result.signature, f"applied_indexes_match: {key}")

    def test_a_slow_reader_survives_minimization(self):
        story = self.story(self.edited("batches", BATCHES), "--without=delays")
        self.assertRegex(story, r"(?s)reader of the apply channel pauses.*continues")
        self.assertRegex(story, r"InstallSnapshot reply \(Term \d+, Index \d+, Success true\)")

    def test_a_go_in_the_module_cache_builds(self):
        self.assert_silent(self.build(EXAMPLE / "lab", GOMODCACHE=str(GO.parents[1])), 5)

    def test_each_bug_is_found_within_a_cpu_minute(self):
        results = switch_search.search_each(
            {bug: f"BUG={bug} {self.adapter}" for bug in BUGS}, SEED)
        self.assertEqual([bug for bug in BUGS if not results[bug].signature], [])

    def test_an_unknown_bug_is_refused(self):
        done = subprocess.run((ROOT / "ci/raftproof", "run", "--subject", f"BUG=old_replies {self.lab}",
                               "--runs=1", "--out", self.folder),
                              text=True, capture_output=True, check=False)
        self.assertEqual(done.returncode, 2, done.stdout)
        self.assertIn('unknown BUG "old_replies"', done.stderr)

    def test_a_stall_shows_the_stacks(self):
        story = self.story(f"BUG=apply_under_lock {self.lab}")
        self.assertRegex(story, r"waits to send in .*runApplier \(raft.go:\d+\)")
        self.assertRegex(story, r"waits for a mutex in \(\*Raft\).Snapshot")

    def test_a_delay_survives_minimization(self):
        self.assertRegex(self.story(f"BUG=term_after_unlock {self.lab}"),
                         r"delayed before it locks a mutex in \(\*Raft\).replicate")

    def test_ordinary_code_is_deterministic_and_its_failures_are_located(self):
        # The file needs a newer Go than the linters have.
        package = self.copy("habits") / "adapter"
        shutil.copy(KIT / "threads/testdata/habits.go.txt", package / "main.go")
        habits = self.build(package)
        self.assert_repeats(habits, 30)
        self.assertRegex(self.story(f"HABIT=panic {habits}"),
                         r"A goroutine panics in faulty \(main.go:\d+\)")
        done = raftproof("run", "--subject", f"HABIT=spin {habits}", "--until-violation",
                         "--jobs=1", "--no-minimize", "--json", "--out", self.folder)
        self.assertIn("does not block in", json.loads(done.stdout)["violations"][0]["evidence"])

    def test_older_layouts_build_without_a_change_to_their_files(self):
        # Before 2025 the Persister was in the Raft's package. Before 2021 there was no module.
        for year, prefix in (2024, MODULE + "/"), (2020, "../"), (2018, ""):
            root = self.copy(str(year))
            (root / "lab/raftproof_log.go").unlink()
            if year < 2021:
                (root / "go.mod").unlink()
                shutil.rmtree(root / "adapter")
            persister = (root / "tester1/persister.go").read_text()
            (root / "lab/persister.go").write_text(
                persister.replace("package tester", "package lab").replace(
                    ") Save(", ") SaveStateAndSnapshot("))
            source = root / "lab/raft.go"
            source.write_text(
                source.read_text().replace(f'tester "{MODULE}/tester1"', "").replace("*tester.", "*")
                .replace("persister.Save", "persister.SaveStateAndSnapshot")
                .replace(MODULE + "/", prefix))
            before = contents(root)
            self.assert_silent(self.build(root / "lab"), 5)
            self.assertEqual(contents(root), before)

    def test_fewer_than_3_nodes_are_refused(self):
        self.assertEqual(raftproof("run", "--subject", self.lab, "--nodes=2").returncode, 2)


if __name__ == "__main__":
    outcome = unittest.main(exit=False, verbosity=2).result
    failed = len(outcome.failures) + len(outcome.errors)
    print(f"{max(outcome.testsRun - failed, 0)} passed, {failed} failed")
    sys.exit(failed != 0)
