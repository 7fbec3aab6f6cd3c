"""Runs `ci/nightly --only properties` in a small tree, with a fake Bazel."""

import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest

from ci.checks import properties
from harness.support.paths import ROOT

REAL = pathlib.Path(sys.argv[1]).absolute()
SOURCE = "harness/property/membership_test.cc"
# Its property fails only with more than the default number of cases.
RARE = """case $RC_PARAMS in
  *max_success=100) echo '[  PASSED  ] 1 test.' ;;
  *) echo "$RC_PARAMS" >failing; exit 1
esac"""


class PropertiesTest(unittest.TestCase):
    def nightly(self, source, program, seconds="1s"):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder in ("ci", "harness"):
            shutil.copytree(ROOT / folder, self.root / folder,
                            ignore=shutil.ignore_patterns("__pycache__", "*.cc", "*.h"))
        (self.root / "raft").mkdir()
        (self.root / "raft/BUILD.bazel").touch()
        (self.root / "raft/a_test.cc").write_text(source)
        for name, text in (("bazel", "pwd"), ("ci/setup", ""), ("raft/a_test", program)):
            (self.root / name).write_text(f"#!/bin/sh\n{text}\n")
            (self.root / name).chmod(0o755)
        return subprocess.run(
            (self.root / "ci/nightly", "--only", "properties", "--for", seconds), check=False,
            text=True, capture_output=True, env={"PATH": f"{self.root}:{os.environ['PATH']}"})

    def test_real_properties_pass_with_a_new_seed_each_time(self):
        seeds = set()
        for _ in range(2):
            done = self.nightly((ROOT / SOURCE).read_text(), f'exec "{REAL}" "$@"')
            self.assertEqual(done.stdout.splitlines()[-1], "1 passed, 0 failed", done.stdout)
            seeds.add(re.search(r"from seed (\d+)", done.stdout)[1])
        self.assertEqual(len(seeds), 2)

    def test_a_failure_prints_its_command(self):
        done = self.nightly("RC_GTEST_PROP(A,\n B, ()) {\n}\n", RARE, "1m")
        self.assertEqual(done.returncode, 1)
        words = shlex.split(re.search("failed: (.*)", done.stdout)[1])
        self.assertEqual(words[:4], ["bazel", "test", "//raft:a_test", "--test_filter=A.B"])
        self.assertEqual(words[-1] + "\n",
                         "--test_env=RC_PARAMS=" + (self.root / "failing").read_text())

    def test_a_property_that_did_not_run_or_cannot_fail_is_a_failure(self):
        for source, reason in (("RC_GTEST_PROP(Not, There, ()) {\n}\n", "Not.There"),
                               ("TEST(A, B) {\n  rc::check(f);\n}\n", "is ignored"),
                               ("bool F() { return rc::check(f); }\n", "outside")):
            done = self.nightly(source, f'exec "{REAL}" "$@"')
            self.assertEqual(done.returncode, 1)
            self.assertIn(reason, done.stdout)

    def test_all_properties_of_the_project_are_found(self):
        self.assertGreater(len(properties.all_properties()), 100)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
