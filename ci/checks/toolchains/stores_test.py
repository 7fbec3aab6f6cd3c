"""Simulates a state machine on LevelDB and RocksDB, whose own threads compact."""

import pathlib
import re
import tempfile
import unittest

from ci.checks.toolchains import scratch
from ci.checks.toolchains.scratch import call
from harness.support.paths import ROOT

PACKAGE = "harness/node_sim/example"
PROGRAMS = ("leveldb_sums", "rocksdb_sums")
CAUSES = {
    "index_apart": "the index is stored apart from the data",
    "no_sync": "the index was reported before it was durable",
    "half_restore": "Restore was left half-finished",
    "half_restore_in_new_folder": "Restore was left half-finished",
}


class StoresTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        call(ROOT, "ci/setup", "--stores")
        call(ROOT, "bazel", "build", *(f"//{PACKAGE}:{name}" for name in PROGRAMS))

    def simulate(self, program, runs, *variables, succeeds=True):
        # /tmp may be a tmpfs, which shows no power cuts.
        self.folder = pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory(dir="/var/tmp")))
        return " ".join(call(
            self.folder, "env", f"TMPDIR={self.folder}", *variables,
            ROOT / "bazel-bin" / PACKAGE / program, "run", f"--runs={runs}", "--jobs=4",
            "--until-violation", "--no-minimize", succeeds=succeeds).split())

    def test_bugs_are_found_with_their_cause(self):
        for program in PROGRAMS:
            for mutant, cause in CAUSES.items():
                with self.subTest(program=program, mutant=mutant):
                    self.assertIn(cause, self.simulate(
                        program, 20, f"MUTANT={mutant}", succeeds=False))
                    self.assertTrue(list(self.folder.glob("out/*.image/db/CURRENT")))

    def test_the_correct_machine_passes(self):
        for program in PROGRAMS:
            counts = re.search(r"images: (\d+), of which (\d+)", self.simulate(program, 500))
            print(program, counts[0], "were discarded", flush=True)
            self.assertLessEqual(10 * int(counts[2]), int(counts[1]))

    def test_a_run_on_tmpfs_is_inconclusive(self):
        output = self.simulate(PROGRAMS[0], 2, "TMPDIR=/dev/shm", succeeds=False)
        self.assertIn("inconclusive: no violation, but no power cut was checked", output)
        self.assertIn("power cuts, which need", output)


if __name__ == "__main__":
    scratch.main()
