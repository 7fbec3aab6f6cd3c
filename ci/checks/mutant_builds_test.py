"""Every mutant compiles. A patch can still apply after the names that it uses are gone."""

import subprocess
import unittest

from harness.mutation.bugs import read_mutants
from harness.mutation.mutant_programs import raftproof_with
from harness.support.paths import ROOT


class MutantBuildsTest(unittest.TestCase):
    def test_every_mutant_compiles(self):
        subprocess.run([ROOT / "ci/setup", "--build"], check=True)
        bugs = read_mutants(ROOT / "corpus/bugs", [])
        mutants = raftproof_with(bugs)
        self.assertEqual(len(mutants.programs), len(bugs), "\n".join(mutants.broken.values()))


if __name__ == "__main__":
    unittest.main()
