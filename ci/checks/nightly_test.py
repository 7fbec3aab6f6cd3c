"""Runs ci/nightly in a copy of its scripts, with a fake Bazel."""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

from harness.support.paths import ROOT

# Has one test, which fails under asan. Logs the configuration of each run.
BAZEL = """\
#!/usr/bin/env python3
import json, os, sys
if sys.argv[1] == "query":
    print("//a:test")
    sys.exit()
options = dict(word.split("=", 1) for word in sys.argv if "=" in word)
failed = options["--config"] == "asan"
with open("configs", "a") as log:
    print(options["--config"], file=log)
with open(options["--build_event_json_file"], "w") as events:
    json.dump({"id": {"testSummary": {"label": "//a:test"}},
               "testSummary": {"overallStatus": "FAILED" if failed else "PASSED"}},
              events)
    print("\\n" + json.dumps({
        "id": {"testResult": {"label": "//a:test"}},
        "testResult": {"status": "FAILED" if failed else "PASSED", "testActionOutput": [
            {"uri": "file://" + os.path.abspath("configs")}]}}), file=events)
sys.exit(3 if failed else 0)
"""


class SelectionTest(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder in ("ci", "harness"):
            shutil.copytree(ROOT / folder, self.root / folder,
                            ignore=shutil.ignore_patterns("__pycache__", "*.cc", "*.h", "*.inc", "*.md"))
        for name, text in (("bazel", BAZEL), ("ci/setup", "#!/bin/sh\n")):
            (self.root / name).write_text(text)
            (self.root / name).chmod(0o755)
        (self.root / "configs").touch()

    def nightly(self, only):
        """Returns the finished process and the configurations that it tested."""
        done = subprocess.run(
            (self.root / "ci/nightly", "--only", only), check=False, text=True,
            capture_output=True, env={"HOME": str(self.root),
                                      "PATH": f"{self.root}:{os.environ['PATH']}"})
        return done, (self.root / "configs").read_text().split()

    def test_a_group_runs_all_its_parts_after_a_failure(self):
        done, configs = self.nightly("sanitizers")
        self.assertEqual(configs, ["asan", "tsan", "gcc"], done.stderr)
        self.assertEqual(done.stdout.splitlines()[-1], "2 passed, 1 failed")
        self.assertEqual(done.returncode, 1)
        kept = self.root / "out/failed-tests/a/test/1-configs"
        self.assertEqual(kept.read_text(), "asan\n")

    def test_a_part_of_a_group_runs_alone(self):
        done, configs = self.nightly("gcc")
        self.assertEqual((done.returncode, configs), (0, ["gcc"]), done.stderr)

    def test_an_unknown_name_runs_nothing(self):
        done, configs = self.nightly("gcc,sanitisers")
        self.assertEqual((done.returncode, configs), (2, []))
        self.assertRegex(done.stderr, "unknown part 'sanitisers'.* sanitizers")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
