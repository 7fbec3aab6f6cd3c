#!/usr/bin/env python3
"""What members of a real cluster have recorded is shown as one story.

    recordings_test.py KV_SERVER RAFTPROOF
"""

import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

from raft.example.kv_server.processes import Cluster, await_that

KV_SERVER = RAFTPROOF = None


class RecordingsTest(unittest.TestCase):

    def test_a_killed_leader_and_what_follows_are_told(self):
        scratch = pathlib.Path(
            tempfile.mkdtemp(dir=os.environ.get("TEST_TMPDIR")))
        self.addCleanup(shutil.rmtree, scratch, ignore_errors=True)
        cluster = Cluster(KV_SERVER, scratch, 3)
        self.addCleanup(cluster.__exit__)

        def start(member):
            cluster.start(member, "--record", scratch / f"{member}.recording")

        def put(value):
            # The story shows an entry's content only if it is appended alone.
            # A few puts may share a batch with the members' own entries.
            for _ in range(20):
                self.assertEqual(cluster.retry("PUT", "/a", value)[0], 204)
        for member in cluster.ports:
            start(member)
        first = cluster.leader()
        put(b"first")
        cluster.kill(first)
        second = cluster.leader(other_than=first)
        put(b"second")
        start(first)
        await_that("it has caught up", lambda: cluster.status(first).get(
            "applied", 0) >= cluster.status(second)["applied"])
        for member in cluster.ports:
            cluster.stop(member)

        page = scratch / "page.html"
        told = subprocess.run(
            [RAFTPROOF, "view", *sorted(scratch.glob("*.recording")), "--story",
             "--html", page], text=True, stdout=subprocess.PIPE, check=True)
        self.assertEqual(page.stat().st_mode & 0o077, 0)
        story = told.stdout
        for text in (rf"ode {first}\b[^.]* becomes leader of",
                     "put /a=first", rf"Node {first} is killed\.",
                     "put /a=second",
                     f"Node {first} restarts and recovers term"):
            self.assertRegex(story, text)
            story = story[re.search(text, story).start():]
        self.assertIn("put /a=second", page.read_text())


if __name__ == "__main__":
    KV_SERVER, RAFTPROOF = map(os.path.abspath, sys.argv[1:3])
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
