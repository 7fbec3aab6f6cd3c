#!/usr/bin/env python3
"""Members on small and full disks, and with few file descriptors.

    full_disk_test.py KV_SERVER

Runs itself in a private mount namespace, where each member's directory is a
small tmpfs.
"""

import contextlib
import errno
import os
import pathlib
import re
import resource
import shutil
import subprocess
import sys
import tempfile
import unittest

from processes import Cluster, await_that

KV_SERVER = None
MIB = 1 << 20
FAST = ("--tick", "20")
SMALL_SEGMENTS = ("--segment-bytes", "500000")


def value_of(number, size):
    return b"%08d" % number + b"x" * (size - 8)


def fill(directory):
    """Takes all free space, as another program would. Returns the file."""
    path = directory / "foreign"
    with open(path, "ab", buffering=0) as file:
        try:
            while True:
                file.write(bytes(MIB))
        except OSError as error:
            if error.errno != errno.ENOSPC:
                raise
    return path


class FullDiskTest(unittest.TestCase):
    def setUp(self):
        self.scratch = pathlib.Path(
            tempfile.mkdtemp(dir=os.environ.get("TEST_TMPDIR"))
        )
        self.addCleanup(shutil.rmtree, self.scratch)

    def mount(self, path, mebibytes):
        path.mkdir(parents=True)
        subprocess.run(
            ["mount", "-t", "tmpfs", "-o", f"size={mebibytes}m", "none", path],
            check=True,
        )
        self.addCleanup(subprocess.run, ["umount", path], check=True)

    def home(self, member):
        return self.scratch / f"kv-{member}"

    def start(self, size, mebibytes, *flags):
        for member in range(1, size + 1) if mebibytes else ():
            self.mount(self.home(member), mebibytes)
        self.cluster = self.enterContext(
            Cluster(KV_SERVER, self.scratch, size, (*FAST, *flags))
        )
        self.cluster.check = self.assert_all_run
        return self.cluster

    def assert_all_run(self):
        for member in self.cluster.processes:
            if not self.cluster.runs(member):
                self.fail(self.cluster.log(member).read_text()[-1000:])

    def put(self, key, value):
        return self.cluster.retry("PUT", key, value)[0]

    def await_put(self, status):
        """Waits until every member answers a small write with `status`."""
        for member in self.cluster.processes:
            await_that(
                f"member {member} answers {status}",
                lambda member=member: (
                    self.cluster.retry("PUT", "/probe", b"x", members=[member])[0]
                    == status
                ),
            )

    def delete(self, key):
        self.assertEqual(self.cluster.retry("DELETE", "/-/kv" + key)[0], 204)

    def assert_value(self, key, value):
        for member in self.cluster.processes:
            answer = self.cluster.retry("GET", key, members=[member])
            self.assertTrue(answer[2] == value, (member, key, answer[2][:80]))

    def kill_and_restart(self, meanwhile=lambda: None):
        """Kills all members, and waits for a leader of a later term."""
        term = self.cluster.status(self.cluster.leader())["term"]
        for member in self.cluster.processes:
            self.cluster.kill(member)
        meanwhile()
        for member in self.cluster.processes:
            self.cluster.start(member)
        self.cluster.retry("GET", "/probe")
        self.assertGreater(self.cluster.status(self.cluster.leader())["term"], term)

    def fill_all(self):
        return [fill(self.home(member)) for member in self.cluster.processes]

    def test_force_uses_the_room_of_the_reserve(self):
        cluster = self.start(1, 32, *SMALL_SEGMENTS)
        for number in range(4):
            self.assertEqual(self.put(f"/{number}", value_of(number, MIB)), 204)
        reserve = self.home(1) / "snap/reserve"
        await_that("the reserve", lambda: reserve.stat().st_size > 4 * MIB)
        self.assertEqual(cluster.stop(1), 0)
        self.fill_all()
        cluster.start(1, "--force-new-cluster")
        self.assert_value("/3", value_of(3, MIB))

    def test_a_follower_reports_that_the_leaders_disk_is_full(self):
        cluster = self.start(2, 16, *SMALL_SEGMENTS, "--election-ticks", "100")
        self.await_put(204)
        leader = cluster.leader()
        fill(self.home(leader))
        await_that("507", lambda: cluster.ask(leader, "PUT", "/a", b"1")[0] == 507)
        refused = cluster.ask(3 - leader, "PUT", "/forwarded", b"1")
        self.assertEqual(refused[0], 507)
        self.assertIn(b"member %d refused" % leader, refused[2])
        self.assertEqual(cluster.retry("GET", "/forwarded")[0], 404)

    def test_overwrites_of_one_key_never_fill_the_disks(self):
        self.start(3, 100, "--segment-bytes", "4000000")
        for number in range(260):
            self.assertEqual(self.put("/k", value_of(number, 500_000)), 204, number)
        self.kill_and_restart()
        self.assert_value("/k", value_of(259, 500_000))

    def test_overwrites_go_on_where_the_log_between_snapshots_does_not_fit(self):
        self.start(1, 16, *SMALL_SEGMENTS)
        for number in range(80):
            value = value_of(number, 500_000)
            await_that("a write", lambda value=value: self.put("/k", value) == 204)
        self.assert_value("/k", value_of(79, 500_000))

    def test_a_disk_full_of_live_data_refuses_writes_and_commits_deletes(self):
        self.start(3, 24, *SMALL_SEGMENTS)
        stored = 0
        while self.put(f"/{stored}", value_of(stored, 200_000)) == 204:
            stored += 1
            self.assertLess(stored, 100)
        self.assertGreater(stored * 200_000, 8 * MIB)
        self.kill_and_restart()
        for number in range(stored):
            self.assert_value(f"/{number}", value_of(number, 200_000))
        for number in range(1, stored):
            self.delete(f"/{number}")
        self.await_put(204)
        for number in range(1, 10):
            value = value_of(number, 200_000)
            await_that("a write", lambda value=value: self.put("/new", value) == 204)
        self.assert_value("/0", value_of(0, 200_000))

    def test_members_on_disks_that_others_filled_elect_delete_and_compact(self):
        cluster = self.start(3, 32, *SMALL_SEGMENTS)
        for number in range(30):
            self.assertEqual(self.put(f"/{number}", value_of(number, 200_000)), 204)
        self.assert_value("/29", value_of(29, 200_000))
        self.fill_all()
        self.await_put(507)
        self.kill_and_restart(meanwhile=self.fill_all)
        for number in range(1, 30):
            self.delete(f"/{number}")
        # The foreign files stay: only compaction can make this room.
        self.await_put(204)
        self.assertEqual(self.put("/new", value_of(1, 200_000)), 204)
        for member in cluster.processes:
            self.assertGreater(cluster.status(member)["first"], 30)
        self.kill_and_restart()
        self.assert_value("/0", value_of(0, 200_000))
        self.assertEqual(cluster.retry("GET", "/1")[0], 404)

    def test_a_follower_waits_for_room_for_a_snapshot_in_chunks(self):
        self.await_room_for_a_snapshot(values=8)

    def test_a_follower_waits_for_room_for_a_snapshot_in_one_message(self):
        self.await_room_for_a_snapshot(values=3)

    def await_room_for_a_snapshot(self, values):
        cluster = self.start(3, 64, *SMALL_SEGMENTS)
        self.await_put(204)
        cluster.kill(3)
        cluster.processes.pop(3)
        for number in range(values):
            self.assertEqual(self.put(f"/{number}", value_of(number, MIB)), 204)
        # Low space makes the others drop their logs, so that 3 needs a snapshot.
        others = self.fill_all()
        for member in (1, 2):
            await_that("a compacted log", lambda member=member: (
                (status := cluster.status(member))["first"] > status["commit"]))
        for foreign in others:
            foreign.unlink()
        foreign = fill(self.home(3))
        cluster.start(3)

        def reports_it():
            self.assert_all_run()
            return "the leader's snapshot has no room" in cluster.status(3).get("complaint", "")

        await_that("the follower's report", reports_it)
        self.assertEqual(list(self.home(3).rglob("*.tmp")), [])
        foreign.unlink()
        self.assert_value(f"/{values - 1}", value_of(values - 1, MIB))
        await_that("the end of the report", lambda: not reports_it())

    def test_the_only_member_with_room_refuses_writes_and_commits_deletes(self):
        cluster = self.start(3, 32, *SMALL_SEGMENTS)
        self.await_put(204)
        leader = cluster.leader()
        healthy = leader % 3 + 1
        foreign = [fill(self.home(one)) for one in cluster.processes if one != healthy]
        await_that("it leads", lambda: cluster.status(healthy)["leader"] == healthy)
        self.await_put(507)
        self.delete("/probe")
        foreign[0].unlink()
        await_that("a write", lambda: cluster.ask(healthy, "PUT", "/k", b"v")[0] == 204)

    def test_writes_resume_when_the_space_returns(self):
        self.start(1, 16, *SMALL_SEGMENTS)
        self.assertEqual(self.put("/a", b"1"), 204)
        (foreign,) = self.fill_all()
        self.await_put(507)
        self.delete("/a")
        foreign.unlink()
        self.await_put(204)

    def test_a_directory_without_a_reserve_starts_with_less_than_a_segment(self):
        """Release 0.3.0 stops in this state, when it cannot begin a segment."""
        cluster = self.start(1, 64, "--segment-bytes", "2000000")
        for number in range(20):
            self.assertEqual(self.put("/k", value_of(number, 500_000)), 204)

        def leave_one_mebibyte():
            (self.home(1) / "snap/reserve").unlink()
            last = max((self.home(1) / "log").glob("*.wal"))
            os.truncate(last, len(last.read_bytes().rstrip(b"\0")) + 8)
            foreign = fill(self.home(1))
            os.truncate(foreign, foreign.stat().st_size - MIB)

        self.kill_and_restart(meanwhile=leave_one_mebibyte)
        self.assert_value("/k", value_of(19, 500_000))
        await_that("a snapshot", lambda: cluster.status(1).get("snapshot"))
        self.delete("/k")
        self.await_put(204)

    def test_room_for_two_snapshots_is_enough(self):
        cluster = self.start(
            1, 20, "--snapshot-every", "100", "--segment-bytes", "200000"
        )
        for number in range(7):
            self.assertEqual(self.put(f"/{number}", value_of(number, MIB)), 204)
        for _ in range(600):
            await_that("a write", lambda: self.put("/small", bytes(1000)) == 204)
        await_that("the last snapshot", lambda: cluster.status(1)["snapshot"] > 500)
        self.assertEqual(cluster.status(1)["complaint"], "")
        self.assertEqual(cluster.stop(1), 0)
        self.assertEqual(list(self.home(1).rglob("*.tmp")), [])

    def test_the_log_may_be_a_volume_of_its_own(self):
        log = self.home(1) / "log"
        self.mount(log, 16)
        (log / "lost+found").mkdir()
        cluster = self.start(1, None, *SMALL_SEGMENTS)
        self.assertEqual(self.put("/a", b"1"), 204)
        self.assertEqual(self.put("/b", b"2"), 204)
        self.kill_and_restart(meanwhile=lambda: fill(log))
        self.await_put(507)
        self.delete("/b")
        self.assert_value("/a", b"1")
        self.assertEqual(
            re.findall(r"ignored (\S+): not a ", cluster.log(1).read_text()),
            ["foreign"],
        )

    def test_more_segments_than_file_descriptors(self):
        @contextlib.contextmanager
        def few_descriptors():
            limits = resource.getrlimit(resource.RLIMIT_NOFILE)
            resource.setrlimit(resource.RLIMIT_NOFILE, (128, limits[1]))
            yield
            resource.setrlimit(resource.RLIMIT_NOFILE, limits)

        self.enterContext(few_descriptors())
        self.start(1, 32, "--segment-bytes", "4096")
        for number in range(300):
            self.assertEqual(self.put("/k", value_of(number, 4096)), 204)
        self.assertGreater(len(list(self.home(1).glob("log/*.wal"))), 256)
        self.kill_and_restart()
        self.assert_value("/k", value_of(299, 4096))


if __name__ == "__main__":
    if "FULL_DISK_TEST_NAMESPACE" not in os.environ:
        os.execvpe(
            "unshare",
            ["unshare", "--map-root-user", "--mount", sys.executable, *sys.argv],
            dict(os.environ, FULL_DISK_TEST_NAMESPACE="1"),
        )
    KV_SERVER = os.path.abspath(sys.argv[1])
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
