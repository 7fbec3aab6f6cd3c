#!/usr/bin/env python3
"""Damages a member's directory, and does what each refusal advises.

advice_test.py RAFTPROOF KV_SERVER KV BAD_BLOCK_LIBRARY

The first step that a refusal names for the situation has to work.
"""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

from raft.example.kv_server.processes import Cluster, await_that

RAFTPROOF, KV_SERVER, KV, BAD_BLOCK = map(os.path.abspath, sys.argv[1:5])
QUICK = ("--tick", "20", "--election-ticks", "10", "--segment-bytes", "400000",
         "--snapshot-every", "20")
FORCE = "--force-new-cluster"
KEYS = 28


def segment_of(member):
    segment, = member.glob("log/*.wal")
    return segment


def offset_of(member, key):
    return segment_of(member).read_bytes().index(b"<%d>" % key)


def flip(path, offset):
    data = bytearray(path.read_bytes())
    data[offset] ^= 1
    path.write_bytes(data)


def flipped_last_write(member):
    flip(segment_of(member), offset_of(member, KEYS - 1))


def flipped_old_write(member):
    flip(segment_of(member), offset_of(member, 2))


def lost_tail(member):
    os.truncate(segment_of(member), offset_of(member, KEYS - 2))


def lost_segment(member):
    segment_of(member).unlink()


def empty_log_directory(member):
    for path in member.glob("log/*"):
        path.unlink()


def no_log_directory(member):
    shutil.rmtree(member / "log")


def flipped_identity(member):
    flip(member / "snap/identity", 40)


def no_identity_and_lost_tail(member):
    (member / "snap/identity").unlink()
    lost_tail(member)


def nothing_readable(member):
    for path in (segment_of(member), *member.glob("snap/*.snap")):
        path.write_bytes(b"x" * 100)


def bad_block(member, key=KEYS - 2):
    os.environ["LD_PRELOAD"] = BAD_BLOCK
    os.environ["BAD_BLOCK"] = f"{segment_of(member).stat().st_ino}:{offset_of(member, key)}"


DAMAGES = (flipped_last_write, flipped_old_write, lost_tail, lost_segment,
           empty_log_directory, no_log_directory, flipped_identity,
           no_identity_and_lost_tail, nothing_readable, bad_block)


def wal(*words):
    return subprocess.run((RAFTPROOF, "wal", *map(str, words)), text=True,
                          capture_output=True, check=False)


class AdviceTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(mock.patch.dict(os.environ))
        self.data = self.folder / "data"
        self.data.mkdir()
        self.member = self.data / "kv-1"

    def fill(self, size, forced=False):
        """Leaves stopped members with a snapshot and later writes."""
        cluster = self.cluster = self.enterContext(Cluster(KV_SERVER, self.data, size, QUICK))
        await_that("published ids", lambda: size == len(json.loads(
            cluster.retry("GET", "/-/identity", members=[1])[2])["members"]))
        if forced:
            cluster.stop(1)
            cluster.start(1, FORCE)
        for key in range(KEYS):
            cluster.retry("PUT", f"/{key}", (b"<%d>" % key).ljust(3000, b"."), members=[1])
        await_that("a snapshot", lambda: cluster.status(1)["snapshot"])
        self.kv(1, "backup", self.folder / "backup")
        for member in cluster.ports:
            self.assertEqual(cluster.stop(member), 0)
        shutil.copytree(self.data, self.folder / "intact")

    def reset(self):
        for member in list(self.cluster.processes):
            self.cluster.kill(member)
        os.environ.pop("BAD_BLOCK", None)
        shutil.rmtree(self.data)
        shutil.copytree(self.folder / "intact", self.data)

    def kv(self, member, *words):
        subprocess.run((KV, "--servers", f"http://127.0.0.1:{self.cluster.ports[member]}",
                        "--timeout", "60000", *map(str, words)), check=True,
                       capture_output=True)

    def refusal(self, *flags, member=1):
        """The last line of a refused start, or "" if the member starts."""
        cluster = self.cluster
        cluster.start(member, *flags)
        await_that("the start", lambda: not cluster.runs(member) or cluster.status(member))
        return "" if cluster.runs(member) else cluster.log(member).read_text().splitlines()[-1]

    def assert_works(self, *flags, member=1):
        self.assertEqual(self.refusal(*flags, member=member), "")
        self.assertEqual(self.cluster.retry("GET", "/10", members=[member])[2][:4], b"<10>")

    def cut(self, name):
        """Copies what is recoverable of member 1, and returns false if nothing is."""
        old = self.member.rename(self.data / "old")
        report = wal("verify", "--json", old).stdout
        last = json.loads(report)["recoverable"]["last"] if report else 0
        if last:
            done = wal("cut", old, "--after", last, "--to", self.data / name)
            self.assertEqual(done.returncode, 0, done.stderr)
        return last

    def follow_alone(self, advice):
        self.assertNotIn("with --repair", advice)
        if "force a new cluster" in advice:
            if marker := re.search(r"delete (\S+)", advice):
                os.remove(marker[1])
            # Only the force finds out that no entry is left.
            advice = self.refusal(FORCE)
            if not advice:
                self.cluster.kill(1)
                self.assert_works()
                return
            self.assertIn("has no data", advice)
        if "raftproof wal cut" in advice:
            self.assertTrue(self.cut("kv-1"))
            self.assert_works(FORCE)
        else:
            self.assertIn("restore a backup", advice)
            self.member.rename(self.data / "old")
            self.assert_works("--restore", self.folder / "backup")

    def check_alone(self, forced):
        self.fill(1, forced)
        for damage in DAMAGES:
            for flags in ((), ("--repair",), (FORCE,)):
                with self.subTest(damage=damage.__name__, flags=flags):
                    self.reset()
                    damage(self.member)
                    if advice := self.refusal(*flags):
                        self.follow_alone(advice)
                    else:
                        self.assertEqual(flags, (FORCE,))

    def test_a_single_member(self):
        self.check_alone(forced=False)

    def test_a_member_that_is_damaged_after_a_force(self):
        self.check_alone(forced=True)

    def replace(self):
        cluster = self.cluster
        peers = dict(cluster.peers)
        self.kv(2, "remove", 1)
        del cluster.peers[1]
        try:
            self.kv(2, "add", 4, cluster.add_ports(4), "--learner")
            self.assert_works("--join", member=4)
        finally:
            cluster.peers = peers

    def test_a_member_whose_peers_have_a_leader(self):
        self.fill(3)
        for damage in DAMAGES:
            with self.subTest(damage=damage.__name__):
                self.reset()
                damage(self.member)
                files = {path: path.stat().st_size for path in self.member.rglob("*")}
                advice = self.refusal()
                self.assertEqual({path: path.stat().st_size
                                  for path in self.member.rglob("*")}, files)
                self.assertNotRegex(advice, r"(?<!otherwise )(?<!quorum remains, )\b[Ff]orce ")
                for member in (2, 3):
                    self.cluster.start(member)
                if "with --repair" in advice:
                    self.assert_works("--repair")
                    self.assertRegex(self.cluster.log(1).read_text(),
                                     r"old files of \d+\.\d MiB are in \S+damaged-")
                    continue
                if "replace the member" not in advice:
                    self.assertIn("raftproof wal cut", advice)
                    self.assertTrue(self.cut("kv-4"))
                self.replace()

    def test_a_leftover_flag_forces_only_after_the_named_file_is_deleted(self):
        self.fill(1, forced=True)
        flipped_last_write(self.member)
        self.assertIn("damaged at", self.refusal(FORCE))
        os.remove(re.findall(r"is ignored.* delete (\S+)", self.cluster.log(1).read_text())[-1])
        self.assert_works(FORCE)
        aside, = self.member.glob("snap/forced-*")
        size = sum(path.stat().st_size for path in aside.rglob("*") if path.is_file())
        self.assertIn(f"old files of {size / 2**20:.1f} MiB are in {aside}",
                      self.cluster.log(1).read_text())

    def test_the_directory_of_another_member_needs_no_recovery(self):
        self.fill(1)
        self.member.rename(self.data / "kv-2")
        self.cluster.add_ports(2)
        del self.cluster.peers[1]
        for flags in ((), ("--repair",), (FORCE,)):
            self.assertRegex(self.refusal(*flags, member=2),
                             "another node or cluster: check --id, --cluster-id and --data$")

    def test_a_bad_block_that_a_snapshot_covers_costs_nothing(self):
        self.fill(1)
        segment = segment_of(self.member)
        before = segment.read_bytes()
        first = offset_of(self.member, 5) // 4096 * 4096
        named = f"bytes {first} to {first + 4095} of {segment} are unreadable"
        bad_block(self.member, key=5)
        verified = wal("verify", self.member)
        self.assertEqual((verified.returncode, verified.stderr), (2, f"raftproof wal: {named}\n"))
        last = re.match(r"entries 1\.\.(\d+).* recoverable", verified.stdout)[1]
        beyond = wal("cut", self.member, "--after", int(last) + 1, "--to", self.folder / "copy")
        self.assertEqual(beyond.returncode, 2)
        self.assertIn(named, beyond.stderr)
        self.assertIn(named, wal("cut", self.member, "--after", last,
                                 "--to", self.folder / "copy").stdout)
        self.assertEqual(segment.read_bytes(), before)
        shutil.rmtree(self.member)
        del os.environ["BAD_BLOCK"]
        (self.folder / "copy").rename(self.member)
        self.assert_works(FORCE)
        for key in range(KEYS):
            self.assertEqual(self.cluster.retry("GET", f"/{key}")[0], 200)

    def test_verify_reports_what_is_left_without_a_log_directory(self):
        self.fill(1)
        no_log_directory(self.member)
        verified = wal("verify", self.member)
        self.assertEqual(verified.returncode, 2)
        self.assertIn("recoverable with the snapshot", verified.stdout)

    def test_verify_warns_of_different_clusters(self):
        self.fill(3)
        self.assertNotIn("Warning", wal("verify", self.data).stdout)
        self.member.rename(self.data / "old")
        self.assertEqual(self.refusal("--restore", self.folder / "backup"), "")
        self.cluster.stop(1)
        self.assertRegex(wal("verify", self.data).stdout,
                         r"kv-1/log and \S+ belong to different clusters")

    def test_cut_warns_if_the_copy_has_no_ids(self):
        self.fill(1)
        for name, damage in (("intact", lambda _: None), ("flipped", flipped_identity),
                             ("missing", no_identity_and_lost_tail)):
            damage(self.member)
            done = wal("cut", self.member, "--after", 25, "--to", self.data / name)
            self.assertEqual((done.returncode, "no cluster ids" in done.stdout),
                             (0, name != "intact"))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[5:])
