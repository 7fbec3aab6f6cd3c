"""Each printed file is current. The arguments are the programs that print them."""

import pathlib
import subprocess
import sys
import unittest

from ci.refreshing.generated import PRINTED
from harness.support.paths import ROOT


class GeneratedTest(unittest.TestCase):
    def test_each_file_is_what_its_program_prints(self):
        programs = {pathlib.Path(path).name: path for path in sys.argv[1:]}
        for name, label in PRINTED.items():
            with self.subTest(name):
                printed = subprocess.check_output(programs[label.split(":")[1]])
                self.assertTrue(printed == (ROOT / name).read_bytes(),
                                f"{name} differs; if that is on purpose, run ci/refresh")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
