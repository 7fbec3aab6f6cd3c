#!/usr/bin/env python3
"""What goes wrong with etcd's raftexample 3.4.23 does not with ours, on the same
files: a test for each defect.

    raftexample_defects_test.py KV_SERVER
"""

import os
import pathlib
import resource
import shutil
import sys
import tempfile
import time
import unittest

sys.path.insert(0, str(pathlib.Path("raft/example/kv_server").resolve()))
from processes import Cluster, await_that  # noqa: E402

KV_SERVER = None


class RaftexampleDefectsTest(unittest.TestCase):

    def setUp(self):
        self.scratch = pathlib.Path(
            tempfile.mkdtemp(dir=os.environ.get("TEST_TMPDIR")))
        self.addCleanup(shutil.rmtree, self.scratch)

    def cluster(self, size, *flags, name="cluster"):
        directory = self.scratch / name
        directory.mkdir()
        return Cluster(KV_SERVER, directory, size, (
            "--compat=raftexample", "--tick", "50", *flags))

    def write(self, cluster, values):
        for i in values:
            answer = cluster.retry("PUT", "/a", b"%d" % i)
            self.assertEqual(answer[0], 204, answer[2])

    def assert_value(self, cluster, value, members=None):
        answer = cluster.retry("GET", "/a", members=members)
        self.assertEqual((answer[0], answer[2]), (200, b"%d" % value))

    def add(self, cluster, member):
        """A new member, of which one that leads or follows is told."""
        address = cluster.add_ports(member).encode()
        cluster.start(member, "--join")
        answer = cluster.retry("POST", f"/{member}", address, members=[1, 2])
        self.assertEqual(answer[0], 204, answer[2])

    # There the first start with --join panics, and who joins behind a snapshot
    # waits until another leads.
    def test_who_joins_behind_a_snapshot_catches_up(self):
        with self.cluster(2, "--snapshot-every", "5") as cluster:
            self.write(cluster, range(20))
            term = cluster.status(cluster.leader())["term"]
            self.add(cluster, 3)
            self.assert_value(cluster, 19, members=[3])
            self.assertEqual(cluster.status(3)["term"], term)

    # There every node counts its own changes from 1.
    def test_members_added_through_different_nodes_are_both_added(self):
        with self.cluster(2) as cluster:
            cluster.leader()
            self.add(cluster, 3)
            cluster.retry("GET", "/-/readyz", members=[3])
            self.add(cluster, 4)
            self.write(cluster, range(3))
            for member in (3, 4):
                self.assert_value(cluster, 2, members=[member])

    # There the HTTP port never opens again.
    def test_all_restart_where_there_are_snapshots(self):
        with self.cluster(3, "--snapshot-every", "5") as cluster:
            self.write(cluster, range(20))
            for member in (1, 2, 3):
                cluster.kill(member)
            for member in (1, 2, 3):
                cluster.start(member)
            for member in (1, 2, 3):
                self.assert_value(cluster, 19, members=[member])

    # There a snapshot is made before the last entry is applied, and replaces
    # what was replayed from behind it.
    def test_an_older_snapshot_replaces_nothing_newer(self):
        with self.cluster(1, "--snapshot-every", "4") as cluster:
            for last in range(3, 12):
                self.write(cluster, [last])
                cluster.kill(1)
                cluster.start(1)
                self.assert_value(cluster, last)

    # There a crash between the birth of the log and its first entries is the
    # cluster's end.
    def test_a_crash_at_any_moment_of_the_first_start_does_no_harm(self):
        for i in range(12):
            with self.cluster(1, name=f"killed-{i}") as cluster:
                time.sleep(0.003 * i)
                cluster.kill(1)
                cluster.start(1)
                self.write(cluster, [i])

    # There the key is gone after a snapshot.
    def test_a_value_that_no_snapshot_can_hold_is_refused(self):
        with self.cluster(1) as cluster:
            self.write(cluster, [1])
            self.assertEqual(cluster.ask(1, "PUT", "/a", b"\xff")[0], 422)
            self.assert_value(cluster, 1)

    # There nobody looks whether a write has failed.
    def test_what_cannot_be_written_is_not_acknowledged(self):
        with self.cluster(1) as cluster:
            self.write(cluster, [1])
            resource.prlimit(cluster.processes[1].pid, resource.RLIMIT_FSIZE,
                             (100_000, resource.RLIM_INFINITY))
            written = 0
            while (answer := cluster.ask(1, "PUT", f"/{written}",
                                         b"x" * 10_000)) and answer[0] == 204:
                written += 1
            self.assertLess(written, 11)
            await_that("it ends", lambda: not cluster.runs(1))
            self.assertIn("cannot write", cluster.log(1).read_text())
            cluster.start(1)
            for i in range(written):
                self.assertEqual(cluster.retry("GET", f"/{i}")[0], 200)

    # There the first write is acknowledged, the next one hangs, and reads are
    # old.
    def test_without_a_leader_nothing_is_acknowledged(self):
        with self.cluster(2, "--timeout", "2000") as cluster:
            self.write(cluster, [1])
            cluster.kill(cluster.leader())
            [left] = filter(cluster.runs, (1, 2))
            for method, value in (("PUT", b"2"), ("PUT", b"3"), ("GET", None)):
                answer = cluster.ask(left, method, "/a", value)
                self.assertIn(answer[0], (503, 504))

    # There it takes 128 MB.
    def test_a_new_node_takes_little_room(self):
        with self.cluster(1) as cluster:
            self.write(cluster, [1])
            taken = sum(file.stat().st_blocks * 512
                        for file in self.scratch.rglob("*"))
            self.assertLess(taken, 40e6)


if __name__ == "__main__":
    KV_SERVER = os.path.abspath(sys.argv[1])
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
