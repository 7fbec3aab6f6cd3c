"""`raftproof run` accepts the `run` line of every mutant.

    run_options_test.py RAFTPROOF
"""

import os
import subprocess
import sys
import tempfile
import unittest

from harness.mutation.planted_bugs import planted_bugs
from harness.support.paths import ROOT

RAFTPROOF = os.path.abspath(sys.argv[1])


def run_once(options):
    with tempfile.TemporaryDirectory() as folder:
        return subprocess.run(
            [RAFTPROOF, "run", *options, "--runs", "1", "--jobs", "1"],
            cwd=folder, text=True, capture_output=True, check=False)


class RunOptions(unittest.TestCase):
    def test_every_run_line_is_accepted_and_passes_without_its_mutant(self):
        lines = {tuple(bug.run_options()): name
                 for name, bug in planted_bugs(ROOT).items()}
        self.assertGreater(len(lines), 1)
        for options, name in lines.items():
            with self.subTest(name):
                done = run_once(options)
                self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_an_unknown_setting_is_refused(self):
        for backend in ("sync", "node"):
            done = run_once(["--set", f"drive={backend}", "--set", "nothing=1"])
            self.assertEqual(done.returncode, 2)
            self.assertIn("nothing", done.stderr)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
