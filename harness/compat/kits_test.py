"""The example adapters of release 0.4.0 work with the current kits and harness."""

import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from harness.compat import subjects
from harness.compat.programs import under_test
from harness.compat.releases import FIXTURES
from harness.support.paths import ROOT
from harness.support.toolchain import tool

KITS = ROOT / subjects.KITS
EXAMPLES = FIXTURES["0.4.0"] / "examples" / subjects.KITS


class KitsTest(unittest.TestCase):

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def expect_runs(self, command, *options):
        report = json.loads(under_test().expect(
            0, "raftproof", "run", "--subject", command, "--runs", 5, "--steps", 200,
            "--json", *options, cwd=self.folder).stdout)
        for goal in ("write acknowledged", "node restarted"):
            self.assertGreater(report["milestones"][goal], 0, goal)

    def test_python(self):
        subjects.install(ROOT, FIXTURES["0.4.0"], self.folder)
        self.expect_runs(subjects.command("fixed"))

    def test_c(self):
        subprocess.run((tool("clang"), "-std=c99", "-Wall", "-Werror", "-iquote",
                        KITS / "c", "-o", "adapter", EXAMPLES / "c/example.c",
                        KITS / "c/raftproof_kit.c"), cwd=self.folder, check=True)
        self.expect_runs("./adapter", "--nodes", 1)

    def test_go(self):
        shutil.copy(EXAMPLES / "go/example/main.go", self.folder)
        environment = {**os.environ, "GO111MODULE": "on", "GOFLAGS": "",
                       "GOPROXY": "off", "GOCACHE": str(ROOT / "out/go_cache"),
                       "GOPATH": str(self.folder / "gopath")}
        for words in (("mod", "init", "example"),
                      ("mod", "edit", "-require", "raftproof/subject@v0.0.0",
                       "-replace", f"raftproof/subject={KITS / 'go'}"),
                      ("build", "-buildvcs=false", "-o", "adapter")):
            subprocess.run(("go", *words), cwd=self.folder, env=environment, check=True)
        self.expect_runs("./adapter", "--nodes", 1)


if __name__ == "__main__":
    unittest.main()
