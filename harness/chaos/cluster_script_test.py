#!/usr/bin/env python3
"""ci/cluster as a user has it, with programs that are built already.

    cluster_test.py KV_SERVER KV
"""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

from harness.support.loopback import bring_up_loopback

PROGRAMS = []
ISOLATED = "RAFTPROOF_OWN_NETWORK"
# As far as the script asks it.
BAZEL = """#!/bin/sh
case $1 in info) echo "$BUILT" ;; esac
"""


def isolate():
    """Restarts this program in a private network namespace, where the fixed
    ports of ci/cluster are free."""
    if ISOLATED not in os.environ:
        os.execvpe("unshare", ["unshare", "--map-root-user", "--net",
                               sys.executable, *sys.argv],
                   {**os.environ, ISOLATED: "1"})
    bring_up_loopback()


class ClusterTest(unittest.TestCase):

    def setUp(self):
        self.root = pathlib.Path(
            tempfile.mkdtemp(dir=os.environ.get("TEST_TMPDIR")))
        self.addCleanup(shutil.rmtree, self.root, ignore_errors=True)
        built = self.root / "built/raft/example/kv_server"
        built.mkdir(parents=True)
        for program in PROGRAMS:
            shutil.copy(program, built)
        (self.root / "ci/lib").mkdir(parents=True)
        for script in "ci/cluster", "ci/lib/env.sh":
            shutil.copy(script, self.root / script)
        for name, text in ("ci/setup", "#!/bin/sh\n"), ("bazel", BAZEL):
            file = self.root / name
            file.write_text(text)
            file.chmod(0o755)
        self.environment = {**os.environ, "BUILT": str(self.root / "built"),
                            "PATH": f"{self.root}:{os.environ['PATH']}"}
        self.addCleanup(self.call, "down")

    def call(self, *arguments):
        done = subprocess.run([self.root / "ci/cluster", *arguments],
                              env=self.environment, text=True, timeout=120,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return done.returncode, done.stdout

    def test_it_elects_loses_its_leader_writes_on_and_comes_back(self):
        code, said = self.call("up")
        self.assertEqual(code, 0, said)
        self.assertIn("http://127.0.0.1:12380/-/", said)
        self.assertEqual(self.call("kv", "put", "a", "1"), (0, ""))
        leader = next(line.split()[1].rstrip(":") for line in
                      said.splitlines() if ": leader in term " in line)
        self.assertIn(f", leader {leader}, ", said)
        self.assertEqual(self.call("kill", leader), (0, ""))
        self.assertEqual(self.call("kv", "put", "a", "2"), (0, ""))
        code, said = self.call("status")
        self.assertEqual(code, 1)
        self.assertIn(f"member {leader} is down", said)
        self.assertEqual(self.call("up")[0], 0)
        self.assertEqual(self.call("status")[0], 0)
        self.assertEqual(self.call("kv", "get", "a"), (0, "2"))
        self.assertEqual(self.call("down"), (0, ""))
        self.assertIn("member 1 is down", self.call("status")[1])

    def test_what_it_does_not_know_it_says(self):
        for wrong in (), ("frobnicate",), ("kill", "7"), ("up", "--rec"):
            code, said = self.call(*wrong)
            self.assertEqual(code, 2, said)
            self.assertIn("ci/cluster: ", said)


if __name__ == "__main__":
    isolate()
    PROGRAMS = [os.path.abspath(path) for path in sys.argv[1:3]]
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
