"""Runs the Go kit's tests, and uses the kit from another module."""

import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

KIT = pathlib.Path(__file__).resolve().parent
GO = {**os.environ, "GO111MODULE": "on", "GOFLAGS": "", "GOPROXY": "off",
      "GOCACHE": str(KIT.parents[3] / "out/go_cache")}


class GoKit(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def go(self, folder, *arguments):
        done = subprocess.run(("go", *arguments), cwd=folder, text=True, check=False,
                              env={**GO, "GOPATH": str(self.folder / "gopath")},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout

    def test_the_unit_tests_pass(self):
        self.assertIn("--- PASS", self.go(KIT, "test", "-v", "-count=1", "."))

    def test_another_module_builds_the_example(self):
        shutil.copy(KIT / "example/main.go", self.folder)
        self.go(self.folder, "mod", "init", "example")
        self.go(self.folder, "mod", "edit", "-require", "raftproof/subject@v0.0.0",
                "-replace", f"raftproof/subject={KIT}")
        self.go(self.folder, "build", "-o", "adapter")
        requests = ({"do": "hello", "protocol": 1}, {"do": "begin", "voters": [1]},
                    {"do": "start", "node": 1, "disk": ["AAAAAAAAAAc="]},
                    {"do": "call", "node": 1, "call": 4, "command": 9},
                    {"do": "tick", "node": 2})
        done = subprocess.run(self.folder / "adapter", text=True, capture_output=True,
                              input="\n".join(map(json.dumps, requests)), check=False)
        hello, _, start, call = map(json.loads, done.stdout.splitlines())
        self.assertEqual(hello["name"], "example 1.0")
        self.assertEqual(start["events"], [{"is": "apply", "command": 7}])
        self.assertEqual(call["events"][-1], {"is": "answer", "call": 4, "position": 2})
        self.assertEqual(done.returncode, 2)
        self.assertIn("node 2 is not up", done.stderr)


if __name__ == "__main__":
    unittest.main()
