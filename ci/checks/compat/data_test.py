"""kv_server opens the data directories of each release with nothing lost."""

import json
import pathlib
import shutil
import tempfile
import unittest

from ci.checks.compat import data_directories, namespace
from ci.checks.compat.cluster import INITIAL_MEMBERS, Cluster
from ci.checks.compat.data_directories import MEMBERS, PARTS, pairs_of
from ci.checks.compat.programs import under_test
from ci.checks.compat.releases import FIXTURES
from raft.example.kv_server.processes import await_that


class Release030Test(unittest.TestCase):
    release, folder = "0.3.0", "data"
    raftexample = False

    def setUp(self):
        self.fixture = FIXTURES[self.release] / self.folder
        self.scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.cluster = self.enterContext(data_directories.open_copy(
            under_test().path("kv_server"), self.fixture,
            self.scratch / "data", self.raftexample))
        self.contents = json.loads((self.fixture / "contents.json").read_text())

    def launch_all(self):
        for member in MEMBERS:
            self.cluster.launch(member)

    def expect_contents(self, member):
        response = self.cluster.request(member, "GET", b"/-/members")
        self.assertEqual([(one["id"], one["peers"])
                          for one in json.loads(response.body)],
                         [(one["id"], one["peers"])
                          for one in self.contents["members"]])
        for part in PARTS:
            pairs = pairs_of(part, self.release, self.raftexample)
            for target, value in pairs.items():
                response = self.cluster.request(member, "GET", target)
                self.assertEqual((response.status, response.body), (200, value),
                                 target)

    def test_each_member_has_every_pair_without_help_from_a_peer(self):
        for member in MEMBERS:
            self.cluster.launch(member)
            self.assertEqual(self.cluster.pairs(member), self.contents["pairs"])
            status = self.cluster.status(member)
            self.assertGreater(status["snapshot"], 0)
            self.assertEqual([one["id"] for one in status["members"]
                              if one.get("voter")], list(MEMBERS))
            self.expect_identity(member)
            self.assertEqual(self.cluster.stop(member), 0)

    def test_the_cluster_writes_takes_snapshots_and_restarts(self):
        self.cluster.flags += ["--snapshot-every", "5"]
        self.launch_all()
        first = data_directories.put(self.cluster, b"/new", b"value")
        for _ in range(1000):
            if all(self.cluster.status(member)["snapshot"] >= first
                   for member in MEMBERS):
                break
            data_directories.put(self.cluster, b"/new", b"value")
        else:
            self.fail("a member takes no snapshot")
        for member in MEMBERS:
            self.cluster.kill(member)
        self.launch_all()
        for member in MEMBERS:
            self.expect_contents(member)
            self.assertEqual(self.cluster.request(member, "GET", b"/new").body,
                             b"value")
            self.expect_history(member)

    def expect_identity(self, member):
        """This release stored no ids."""

    def expect_history(self, member):
        """The client sessions and the removal of member 1 are remembered."""
        self.cluster.transfer(member)
        for part in PARTS:
            self.assertEqual(
                data_directories.session_write(self.cluster, member, part), 204)
        response = self.cluster.request(member, "PUT", b"/-/members/1?learner",
                                        self.cluster.peers[1].encode())
        self.assertEqual(response.status, 409, response.body)


class Release030RaftexampleTest(Release030Test):
    folder = "data_raftexample"
    raftexample = True

    def expect_history(self, member):
        """raftexample's format stores neither sessions nor removed ids."""


class Release040Test(Release030Test):
    release = "0.4.0"

    def expect_identity(self, member):
        self.assertEqual(data_directories.identity(self.cluster, member),
                         self.contents["identities"][MEMBERS.index(member)])

    def test_the_backup_restores_every_pair_and_session(self):
        with Cluster(under_test().path("kv_server"), self.scratch / "new") as cluster:
            for member in INITIAL_MEMBERS:
                cluster.launch(member, "--restore", str(self.fixture / "backup"))
            for member in INITIAL_MEMBERS:
                self.assertEqual(cluster.pairs(member), self.contents["pairs"])
            for part in PARTS:
                self.assertEqual(data_directories.session_write(cluster, 1, part), 204)


class Release050Test(Release040Test):
    release = "0.5.0"

    def test_a_stored_lease_promise_is_read_and_then_expires(self):
        identity = self.scratch / "data/kv-2/snap/identity"
        self.assertIn("\npromise ", identity.read_text())
        self.cluster.launch(2)
        await_that("the promise expires", lambda: "promise" not in identity.read_text())


class Release060Test(Release040Test):
    release = "0.6.0"

    def test_the_stored_position_and_term_bound_expose_and_repair_a_cut_log(self):
        member = self.scratch / "data/kv-2"
        bound, _, _ = data_directories.stored_terms(member)
        with max(member.glob("log/*.wal")).open("r+b") as segment:
            segment.truncate(int((member / "log/synced").read_text().split()[2], 16) - 8)
        with self.assertRaisesRegex(AssertionError, "member 2 exited"):
            self.cluster.launch(2)
        self.cluster.launch(2, "--repair")
        self.assertEqual(data_directories.stored_terms(member)[1], bound)

    def test_a_start_finishes_the_interrupted_repair(self):
        member, stored = self.scratch / "data/kv-4", FIXTURES[self.release] / "repairing"
        shutil.rmtree(member)
        shutil.copytree(stored, member)
        (member / "log").mkdir(exist_ok=True)  # Git stores no empty directory.
        self.launch_all()
        await_that("member 4 is refilled", lambda: not self.cluster.status(4)["refilling"])
        self.expect_contents(4)
        self.assertEqual(self.cluster.pairs(4), self.contents["pairs"])
        for pattern in ("*.wal", "*.snap"):
            before = {file.name: file.read_bytes() for file in stored.rglob(pattern)}
            self.assertTrue(before)
            self.assertEqual({file.name: file.read_bytes()
                              for file in member.glob(f"snap/damaged-*/*/{pattern}")}, before)


class Release070Test(Release040Test):
    release = "0.7.0"

    def test_the_stored_voters_decide_whether_a_repair_is_safe(self):
        member = self.scratch / "data/kv-2"
        self.assertRegex((member / "snap/identity").read_text(), r"\nvoters-1 \w+ 2 3 4\n")
        for file in member.glob("*/*-*"):  # Only the identity file names the voters.
            file.write_bytes(b"damage" * 100)
        self.cluster.launch(2, "--repair")
        for other in (3, 4):
            self.cluster.launch(other)
        self.expect_contents(2)

    def test_a_forced_member_keeps_its_ids_its_pairs_and_its_old_files(self):
        stored = FIXTURES[self.release] / "forced"
        contents = json.loads((stored / "contents.json").read_text())
        with data_directories.open_copy(under_test().path("kv_server"), stored,
                                        self.scratch / "forced", False) as cluster:
            for flags in (("--force-new-cluster",), ()):  # A leftover flag forces nothing.
                cluster.launch(2, *flags)
                cluster.catch_up(2)
                self.assertEqual(cluster.pairs(2), contents["pairs"])
                self.assertEqual(data_directories.identity(cluster, 2), contents["identity"])
                self.assertEqual(cluster.stop(2), 0)
        aside = [file for file in stored.glob("kv-2/snap/forced-*/**/*") if file.is_file()]
        self.assertTrue(aside)
        for file in aside:
            self.assertEqual((self.scratch / "forced" / file.relative_to(stored)).read_bytes(),
                             file.read_bytes())


class Release080Test(Release040Test):
    release = "0.8.0"


class Release090Test(Release040Test):
    release = "0.9.0"

    def test_a_session_with_a_position_answers_its_retry(self):
        self.launch_all()
        for part in PARTS:
            retries = data_directories.writes_that_meet_a_secret(self.cluster, 2, part)
            self.assertEqual([one.status for one in retries], [412, 204])
            self.assertNotIn("ETag", retries[0].headers)

    def test_a_deleted_value_is_in_no_new_backup(self):
        self.assertIn(data_directories.SECRET, (self.fixture / "backup").read_bytes())
        self.launch_all()
        backup = self.cluster.request(2, "GET", b"/-/backup")
        self.assertEqual(backup.status, 200)
        self.assertNotIn(data_directories.SECRET, backup.body)


if __name__ == "__main__":
    namespace.enter()
    unittest.main()
