#!/usr/bin/env python3
"""Follows each procedure of docs/operations.md and docs/recovery.md with real processes.

procedures_test.py RAFTPROOF KV_SERVER KV

Each test starts from members with unequal logs, and ends by reading every
acknowledged key through every member.
"""

import json
import os
import pathlib
import re
import select
import shutil
import socket
import subprocess
import sys
import tempfile
import unittest

from harness.support.paths import ROOT
from raft.example.kv_server.processes import Cluster, await_that

RAFTPROOF, KV_SERVER, KV = map(os.path.abspath, sys.argv[1:4])
QUICK = ("--tick", "20", "--election-ticks", "15", "--segment-bytes", "100000")
FORCE = "--force-new-cluster"
COMPAT = ("--compat", "raftexample")
OLD_ID = ("--cluster-id", "0x1000")
# The headings that are no procedure, or whose procedure another test follows.
OTHER_SECTIONS = {"Membership", "Large stores", "Monitoring",
                  "Interruptions", "What is recoverable", "Damaged logs",
                  "Recovering from damage", "Cluster identity", "A sick member",
                  "Full disks", "Temporary files and empty directories",
                  "Unreadable blocks", "Space for a recovery"}
FOLLOWED = set()


def follows(*headings):
    FOLLOWED.update(headings)
    return lambda test: test


class ProceduresTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.acknowledged = {}

    def start(self, size, *flags):
        self.cluster = self.enterContext(
            Cluster(KV_SERVER, self.folder, size, (*QUICK, *flags)))
        self.write()
        return self.cluster

    def start_unequal(self, *flags):
        """Member 1 is down, and lacks the last acknowledged writes."""
        cluster = self.start(3, *flags)
        self.assert_all_keys()
        cluster.kill(1)
        self.write()
        return cluster

    def running(self):
        return [member for member in self.cluster.processes if self.cluster.runs(member)]

    def stop_all(self):
        for member in self.running():
            self.cluster.kill(member)

    def wipe(self, *members):
        for member in members:
            shutil.rmtree(self.folder / f"kv-{member}")

    def kv(self, *words, code=0):
        servers = ",".join(f"http://127.0.0.1:{self.cluster.ports[member]}"
                           for member in self.running())
        done = subprocess.run(
            (KV, "--servers", servers, "--timeout", "60000", *map(str, words)),
            text=True, capture_output=True, check=False)
        if code is not None:
            self.assertEqual(done.returncode, code, (words, done.stderr))
        return done

    def write(self):
        for _ in range(3):
            key = f"/key{len(self.acknowledged)}"
            self.assertEqual(self.cluster.retry("PUT", key, key.encode())[0], 204)
            self.acknowledged[key] = key.encode()

    def assert_all_keys(self):
        for member in self.running():
            self.assertEqual({key: self.cluster.retry("GET", key, members=[member])[2]
                              for key in self.acknowledged}, self.acknowledged)

    def assert_cluster(self, *members):
        """The members are voters, take a write, and have all keys."""
        self.write()
        self.assert_all_keys()
        listed = json.loads(self.kv("members").stdout)
        self.assertEqual({one["id"]: (one["peers"], one.get("learner")) for one in listed},
                         {one: (self.cluster.peers[one], None) for one in members})
        self.assertEqual(sorted(self.running()), sorted(members))

    def add(self, member):
        """Steps 2 to 4 of "Replacing a member"."""
        self.kv("add", member, self.cluster.add_ports(member), "--learner")
        self.cluster.start(member, "--join")
        await_that("the promotion",
                   lambda: self.kv("promote", member, code=None).returncode == 0)

    def best_log(self):
        report = subprocess.run(
            (RAFTPROOF, "wal", "verify", *self.folder.glob("kv-?")),
            text=True, capture_output=True, check=True).stdout
        return int(re.search(r"most up-to-date log is .*/kv-(\d)/log", report)[1])

    def complaint(self, member, text):
        def reported():
            self.assertTrue(self.cluster.runs(member), self.cluster.log(member).read_text()[-1000:])
            return text in (said := self.cluster.status(member).get("complaint", "")) and said

        return await_that(f"member {member} reports '{text}'", reported)

    def test_every_section_has_a_test(self):
        page = "".join((ROOT / f"docs/{name}.md").read_text()
                       for name in ("operations", "recovery"))
        self.assertEqual(set(re.findall(r"^###? (.*)", page, re.MULTILINE)),
                         FOLLOWED | OTHER_SECTIONS)

    @follows("Metrics")
    def test_a_leader_serves_each_metric_of_the_table(self):
        cluster = self.start(3)
        section = (ROOT / "docs/operations.md").read_text().partition("### Metrics")[2]
        cells = re.findall(r"(?m)^\| (`.*?) \|", section.partition("\n#")[0])
        named = set(re.findall(r"\w+", " ".join(cells)))
        named.remove("raftproof_certificate_expiry_timestamp_seconds")  # It needs TLS.

        def served():
            text = cluster.retry("GET", "/-/metrics", members=[cluster.leader()])[2].decode()
            return set(re.findall(r"(?m)^# TYPE (\w+)", text))
        await_that("a probe", lambda: "etcd_network_peer_round_trip_time_seconds" in served())
        self.assertEqual(named - served(), set())

    def start_with_ids(self):
        cluster = self.start(3)
        await_that("published ids", lambda: all(
            len(json.loads(cluster.retry("GET", "/-/identity", members=[one])[2])["members"]) == 3
            for one in (1, 2, 3)))
        return cluster

    def lose_tail(self, member, since):
        segment = max(self.folder.glob(f"kv-{member}/log/*.wal"))
        os.truncate(segment, segment.read_bytes().index(since))

    def wal(self, *words, code=0):
        done = subprocess.run((RAFTPROOF, "wal", *words), text=True, capture_output=True,
                              check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def refused_start(self, member, *flags):
        self.cluster.start(member, *flags)
        self.assertEqual(self.cluster.processes[member].wait(60), 2)
        return self.cluster.log(member).read_text().splitlines()[-1]

    @follows("Repairing a member")
    def test_repair(self):
        cluster = self.start_with_ids()
        cluster.kill(1)
        self.write()
        self.stop_all()
        self.lose_tail(2, b"/key3")  # Now only member 3 has that write.
        self.assertIn("synced records are lost", self.wal("verify", self.folder / "kv-2", code=1))
        self.assertIn("--repair", self.refused_start(2))
        cluster.start(1, "--repair")  # It does nothing to a healthy member.
        cluster.start(2, "--repair")
        self.complaint(2, "being refilled")
        (aside,) = self.folder.glob("kv-?/snap/damaged-*")
        self.assertEqual(cluster.ask(2, "PUT", "/early", b"x")[0], 503)
        self.assertIn(aside.name.encode(), cluster.ask(2, "GET", "/-/backup")[2])
        self.assertFalse(cluster.status(2)["leader"])
        cluster.kill(2)
        self.assertIn(f"from {aside}", self.wal("verify", self.folder / "kv-2"))
        self.wal("cut", aside, "--after", "4", "--to", self.folder / "copy")
        cluster.start(2)
        cluster.start(3)
        self.assert_cluster(1, 2, 3)
        self.kv("check")
        cluster.kill(3)  # The repaired member counts again.
        self.write()
        self.stop_all()
        self.wal("verify", self.folder / "kv-2")

    def test_force_after_two_repairs(self):
        cluster = self.start_with_ids()
        cluster.kill(1)
        self.write()
        cluster.retry("PUT", "/lost", b"x")
        self.stop_all()
        for member in (2, 3):
            self.lose_tail(member, b"/lost")
            cluster.start(member, "--repair")
            self.complaint(member, "being refilled")
        self.stop_all()
        best = self.best_log()
        cluster.start(best, FORCE)
        self.assert_cluster(best)
        self.assertIn("snap/damaged-", cluster.log(best).read_text())

    def start_with_a_snapshot(self):
        cluster = self.start(1, "--snapshot-every", "10")
        self.write()
        await_that("a snapshot", lambda: cluster.status(1)["snapshot"])
        self.write()
        self.assertEqual(cluster.stop(1), 0)
        return cluster

    def test_force_passes_damage_that_a_snapshot_covers(self):
        cluster = self.start_with_a_snapshot()
        segment, = self.folder.glob("kv-1/log/*.wal")
        damaged = segment.read_bytes().replace(b"/key0", b"/KEY0")
        segment.write_bytes(damaged)
        self.assertIn("damaged at", self.refused_start(1))
        self.assertRegex(self.wal("verify", self.folder / "kv-1", code=1),
                         "^entries .* recoverable with the snapshot at entry")
        cluster.start(1, FORCE)
        self.assert_cluster(1)
        kept, = self.folder.glob("kv-1/snap/forced-*/log/*.wal")
        self.assertEqual(kept.read_bytes(), damaged)

    def test_force_uses_a_snapshot_beyond_the_log(self):
        cluster = self.start_with_a_snapshot()
        self.lose_tail(1, b"/key0")
        cluster.start(1, FORCE)
        self.assertEqual(cluster.retry("GET", "/key2")[2], b"/key2")

    @follows("Copying a cluster")
    def test_a_copy_does_not_run_beside_its_original(self):
        cluster = self.start_with_ids()
        folder = self.folder / "copy"
        shutil.copytree(self.folder / "kv-1", folder / "kv-1")
        copy = self.enterContext(Cluster(KV_SERVER, folder, 0, QUICK))
        for member in cluster.ports:
            copy.add_ports(member)
        for release in ("this one", "0.6.0, which stores no address"):
            before = {path: path.read_bytes() for path in folder.glob("kv-1/*/[!r]*")}
            copy.start(1)
            self.assertEqual(copy.processes[1].wait(60), 2, release)
            self.assertIn(f"member 1 at {cluster.peers[1]}",
                          copy.log(1).read_text().splitlines()[-1])
            self.assertEqual({path: path.read_bytes() for path in before}, before)
            (folder / "kv-1/addresses").unlink(missing_ok=True)
        copy.start(1, FORCE)
        self.assertEqual(copy.retry("GET", "/key0")[2], b"/key0")
        self.assert_cluster(1, 2, 3)

    def test_a_copy_with_the_same_url_does_not_run_beside_its_original(self):
        cluster = self.start_with_ids()
        folder = self.folder / "copy"
        shutil.copytree(self.folder / "kv-1", folder / "kv-1")
        copy = self.enterContext(Cluster(KV_SERVER, folder, 0, QUICK))
        elsewhere = copy.add_ports(1)
        copy.peers = cluster.peers
        copy.start(1, "--listen-peers", elsewhere)
        self.assertEqual(copy.processes[1].wait(60), 2)
        self.assertIn(f"member 1 at {cluster.peers[1]}", copy.log(1).read_text())
        cluster.kill(1)
        cluster.start(1, "--listen-peers", cluster.peers[1].replace("127.0.0.1", "localhost"))
        self.assert_cluster(1, 2, 3)

    def test_earlier_addresses_are_few_and_are_queried_at_once(self):
        cluster = self.start(1)
        cluster.kill(1)
        silent = [self.enterContext(socket.create_server(("127.0.0.1", 0))) for _ in range(50)]
        urls = [f"http://127.0.0.1:{one.getsockname()[1]}" for one in silent]
        addresses = self.folder / "kv-1/addresses"
        addresses.write_text("".join(url + "\n" for url in urls))
        logged, current = cluster.peers[1], cluster.add_ports(1)
        cluster.start(1)
        # A client closes its connection when it stops waiting.
        for one in silent[:7]:
            one.settimeout(60)
        queries = [self.enterContext(one.accept()[0]) for one in silent[:7]]
        states = [one.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 1)[0] for one in queries]
        self.assert_all_keys()
        self.assertEqual(len(set(states)), 1, states)
        self.assertEqual(addresses.read_text().split(), [current, logged, *urls[:7]])
        self.assertEqual(select.select(silent[7:], [], [], 0)[0], [])

    def test_verify_reports_a_damaged_identity(self):
        self.start(1).kill(1)
        identity = self.folder / "kv-1/snap/identity"
        identity.write_text(identity.read_text().replace("directory ", "directory 1"))
        self.assertIn("damaged at identity", self.wal("verify", self.folder / "kv-1", code=1))

    def test_force_accepts_a_lost_tail(self):
        cluster = self.start(1)
        cluster.retry("PUT", "/lost", b"x")
        cluster.kill(1)
        self.lose_tail(1, b"/lost")
        self.assertIn("cannot be repaired", self.refused_start(1, "--repair"))
        cluster.start(1, FORCE)
        self.assert_cluster(1)

    @follows("Backups", "Restoring a backup", "Comparing members")
    def test_restore(self):
        cluster = self.start_unequal()
        cluster.start(1)  # The backup comes from the member that lags.
        self.kv("backup", self.folder / "backup")
        self.stop_all()
        self.wipe(1, 2, 3)
        for member in cluster.ports:
            cluster.start(member, "--restore", self.folder / "backup")
        self.assert_cluster(1, 2, 3)
        self.stop_all()
        for member in cluster.ports:
            cluster.start(member)
        self.assert_cluster(1, 2, 3)
        await_that("kv check", lambda: self.kv("check", code=None).returncode == 0)

    @follows("Forcing a new cluster")
    def test_force(self):
        cluster = self.start_unequal()
        self.stop_all()
        self.wipe(3)
        self.assertEqual(self.best_log(), 2)
        cluster.start(2, FORCE)
        self.assert_all_keys()
        self.assertEqual(cluster.stop(2), 0)
        del cluster.peers[1], cluster.peers[3]
        cluster.start(2)
        self.add(4)
        self.add(5)
        self.assert_cluster(2, 4, 5)

    @follows("Leaving raftexample")
    def test_leave_raftexample_by_a_backup(self):
        cluster = self.start_unequal(*COMPAT)
        self.kv("backup", self.folder / "backup")
        self.stop_all()
        cluster.flags = list(QUICK)
        for member in cluster.ports:
            cluster.start(member, "--restore", self.folder / "backup")
        self.assert_cluster(1, 2, 3)

    def test_leave_raftexample_by_force(self):
        cluster = self.start_unequal(*COMPAT)
        self.stop_all()
        cluster.flags = list(QUICK)
        cluster.start(3, FORCE)
        self.assert_cluster(3)

    @follows("Replacing a member")
    def test_replace(self):
        cluster = self.start_unequal()
        self.kv("remove", 1)
        del cluster.peers[1]
        self.add(4)
        self.assert_cluster(2, 3, 4)

    @follows("Changing addresses")
    def test_change_one_address(self):
        cluster = self.start_unequal()
        self.kv("update", 1, cluster.add_ports(1))
        cluster.start(1)
        self.assert_cluster(1, 2, 3)

    def test_change_all_addresses(self):
        cluster = self.start_unequal()
        self.stop_all()
        urls = {member: cluster.add_ports(member) for member in (1, 2, 3)}
        for member in urls:
            cluster.start(member)
        for member, url in urls.items():
            await_that("the update", lambda member=member, url=url: self.kv(
                "update", member, url, code=None).returncode == 0)
        self.assert_cluster(1, 2, 3)

    def mistype_second_member(self):
        cluster = self.start(1, "--compat", "raftexample")
        self.kv("add", 2, cluster.add_ports(2))
        self.complaint(1, "missing: member 2")
        self.assertEqual(cluster.ask(1, "PUT", "/refused", b"")[0], 503)
        cluster.kill(1)
        return cluster

    @follows("Adding a second member")
    def test_correct_a_mistyped_second_member(self):
        cluster = self.start(1)
        self.kv("add", 2, cluster.add_ports(2))
        self.write()
        self.kv("update", 2, cluster.add_ports(2))
        cluster.start(2, "--join")
        await_that("the promotion", lambda: b"learner" not in cluster.retry("GET", "/-/members")[2])
        self.assert_cluster(1, 2)

    def test_correct_a_mistyped_voter(self):
        cluster = self.mistype_second_member()
        cluster.add_ports(2)
        cluster.start(1)
        cluster.start(2, "--join")
        self.assert_all_keys()

    def test_force_a_mistyped_member_out(self):
        cluster = self.mistype_second_member()
        cluster.flags = list(QUICK)
        cluster.start(1, FORCE)
        self.assert_cluster(1)

    def assert_no_empty_cluster(self):
        """Member 2 has the data, and 1 and 3 start with their usual flags."""
        cluster = self.cluster
        await_that("member 2", lambda: cluster.status(2))
        for member in (1, 3):
            cluster.start(member)
        self.assertIn("keep its directory", self.complaint(2, "The peer is empty"))
        for member in (1, 3):
            self.assertIn("The peer has the restored or forced data",
                          self.complaint(member, "starts no election"))

    @follows("Empty members after a recovery")
    def test_empty_members_beside_a_restore(self):
        cluster = self.start_unequal()
        backup = self.folder / "backup"
        self.kv("backup", backup)
        self.stop_all()
        self.wipe(1, 2, 3)
        cluster.start(2, "--restore", backup)
        self.assert_no_empty_cluster()
        # This takes several election timeouts.
        self.assertNotIn(FORCE, self.complaint(2, "only 1 of 3 voters"))
        for member in (1, 3):
            self.assertEqual(cluster.status(member)["term"], 1)
            cluster.kill(member)
            self.wipe(member)
            cluster.start(member, "--restore", backup)
        self.assert_cluster(1, 2, 3)

    def test_empty_members_beside_a_forced_cluster(self):
        cluster = self.start_unequal()
        self.stop_all()
        self.wipe(1, 3)
        cluster.start(2, FORCE, "--timeout", "2000")
        self.assert_all_keys()
        for member in (1, 3):
            cluster.start(member)
        for member in (1, 3):
            self.complaint(member, "starts no election")
        self.assertEqual(cluster.ask(1, "GET", "/key0")[0], 503)
        self.assertEqual([cluster.status(member)["term"] for member in (1, 3)], [1, 1])

    def assert_refuses_old_member(self, old, new):
        self.cluster.start(old)
        self.complaint(old, "The peer has the restored or forced data")
        self.complaint(new, "This member has the restored or forced data")
        self.assertEqual(self.cluster.status(old)["leader"], 0)
        self.cluster.kill(old)

    def copy_release_3(self):
        """Members 2, 3 and 4 as release 0.3.0 has left them."""
        data = ROOT / "corpus/compat/0.3.0/data"
        self.cluster = self.enterContext(
            Cluster(KV_SERVER, self.folder, 0, (*QUICK, *OLD_ID)))
        for member in (2, 3, 4):
            shutil.copytree(data / f"kv-{member}", self.folder / f"kv-{member}",
                            copy_function=shutil.copyfile)
            self.cluster.add_ports(member)
        for directory, _, _ in os.walk(self.folder):
            os.chmod(directory, 0o700)
        return self.cluster

    def test_a_restore_under_the_old_id_refuses_an_old_member(self):
        cluster = self.copy_release_3()
        backup = shutil.copy(max(self.folder.glob("kv-2/snap/*.snap")), self.folder)
        self.wipe(2, 3)
        for member in (2, 3):
            cluster.start(member, "--restore", backup)
        self.write()
        self.assert_refuses_old_member(4, cluster.leader())
        self.assert_all_keys()

    def test_a_forced_cluster_refuses_an_old_member_but_takes_a_copy(self):
        cluster = self.copy_release_3()
        cluster.start(2, FORCE)
        self.write()
        self.kv("add", 4, cluster.peers[4], "--learner")
        self.assert_refuses_old_member(4, 2)
        self.kv("remove", 4)
        del cluster.peers[3], cluster.peers[4]
        last = str(cluster.status(2)["commit"])
        self.assertEqual(cluster.stop(2), 0)
        subprocess.run((RAFTPROOF, "wal", "cut", self.folder / "kv-2", "--after", last,
                        "--to", self.folder / "kv-5"), capture_output=True, check=True)
        cluster.start(2)
        self.add(5)
        self.assert_cluster(2, 5)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[4:])
