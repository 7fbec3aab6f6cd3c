#!/usr/bin/env python3
"""Backup, recovery, membership and monitoring, as docs/operations.md has them.

operations_test.py KV_SERVER KV
"""

import http.server
import itertools
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import unittest

from processes import Cluster, await_that

KV_SERVER, KV = map(os.path.abspath, sys.argv[1:3])
QUICK = ("--tick", "20", "--election-ticks", "25", "--segment-bytes", "100000")
PAIRS = {f"/key{i}": f"value {i} ".encode() * 30 for i in range(20)}


class OperationsCase(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        self.scratch = pathlib.Path(self.enterContext(scratch))
        self.backup = self.scratch / "backup"

    def make(self, size, *flags):
        directory = tempfile.mkdtemp(dir=self.scratch)
        cluster = Cluster(KV_SERVER, directory, size, (*QUICK, *flags))
        self.addCleanup(cluster.__exit__)
        return cluster

    def filled(self, size, *flags):
        cluster = self.make(size, *flags).__enter__()
        for key, value in PAIRS.items():
            self.put(cluster, key, value)
        if "--compat" not in flags:
            self.await_announced(cluster)
        return cluster

    def await_announced(self, cluster):
        def announced():
            members = json.loads(cluster.retry("GET", "/-/members")[2])
            return all(member["clients"] for member in members)

        await_that("all members announce their addresses", announced)

    def put(self, cluster, key, value, members=None):
        self.assertEqual(cluster.retry("PUT", key, value, members=members)[0], 204)

    def kv(self, cluster, *arguments, code=0, members=None):
        members = members or [m for m in cluster.processes if cluster.runs(m)]
        servers = ",".join(f"http://127.0.0.1:{cluster.ports[m]}" for m in members)
        return self.run_kv(servers, *arguments, code=code)

    def run_kv(self, servers, *arguments, code=0):
        timeout = () if "--timeout" in arguments else ("--timeout", "40000")
        done = subprocess.run(
            [KV, "--servers", servers, *timeout, *map(str, arguments)],
            capture_output=True, text=True, check=False,
        )  # fmt: skip
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def assert_holds(self, cluster, pairs, members=None):
        answer = cluster.retry("GET", "/-/kv/?prefix=", members=members)
        listed = json.loads(answer[2])["pairs"]
        self.assertEqual({p["key"]: p["value"].encode() for p in listed}, pairs)

    def assert_refused(self, cluster, member, text, *flags):
        cluster.start(member, *flags)
        self.assertEqual(cluster.processes[member].wait(60), 2)
        self.assertIn(text, cluster.log(member).read_text().splitlines()[-1])

    def members(self, cluster):
        return {m["id"]: m for m in json.loads(self.kv(cluster, "members"))}

    def await_complaint(self, cluster, member, text):
        await_that(text, lambda: text in cluster.status(member).get("complaint", ""))

    def metrics(self, cluster, member):
        text = cluster.retry("GET", "/-/metrics", members=[member])[2].decode()
        return {k: float(v) for k, v in re.findall(r"(?m)^(\w\S*) (\S+)$", text)}

    def join(self, cluster, member):
        self.kv(cluster, "add", member, cluster.add_ports(member), "--learner")
        cluster.start(member, "--join")


class BackupTest(OperationsCase):
    def restored(self, size):
        cluster = self.make(size, "--snapshot-chunk-bytes", "1024")
        for member in cluster.ports:
            cluster.start(member, "--restore", str(self.backup))
        return cluster

    def test_a_backup_becomes_a_cluster_with_other_members(self):
        old = self.filled(3)
        session = {"Client-Id": "7", "Client-Sequence": "1", "Client-Since": "1",
                   "If-None-Match": "*"}
        self.assertEqual(old.retry("PUT", "/once", b"1", session)[0], 204)
        self.kv(old, "remove", 3)
        saved = json.loads(self.kv(old, "backup", self.backup, "--json"))
        self.assertEqual(saved["bytes"], self.backup.stat().st_size)
        self.put(old, "/later", b"not in the backup", [1, 2])

        new = self.restored(2)
        pairs = {**PAIRS, "/once": b"1"}
        self.assert_holds(new, pairs)
        self.assertEqual(new.retry("PUT", "/once", b"1", session)[0], 204)
        self.assertEqual(
            {i: m["peers"] for i, m in self.members(new).items()}, new.peers
        )
        self.join(new, 3)  # The old cluster has removed this id.
        self.assert_holds(new, pairs, [3])

        new.kill(1)
        self.assert_refused(new, 1, "never overwrites", "--restore", str(self.backup))
        new.start(1)
        self.assert_holds(new, pairs, [1])

    def test_a_restored_cluster_and_a_member_of_the_old_one_refuse_each_other(self):
        cluster = self.filled(3)
        self.kv(cluster, "backup", self.backup)
        self.put(cluster, "/later", b"x")
        for member in (1, 2):
            cluster.kill(member)
            shutil.rmtree(cluster.directory / f"kv-{member}")
        for member in (1, 2):
            cluster.start(member, "--restore", str(self.backup))
        for member in (1, 3):
            self.await_complaint(cluster, member, "another cluster")
        self.assert_holds(cluster, PAIRS, [1, 2])
        self.assertTrue(all(map(cluster.runs, cluster.ports)))

    def test_a_backup_of_several_chunks_is_of_one_index(self):
        cluster = self.make(1).__enter__()
        for i in range(4):
            self.put(cluster, f"/large{i}", b"x" * 900_000)
        stop = threading.Event()

        def write():
            while not stop.is_set():
                self.put(cluster, "/counter", os.urandom(8))

        writer = threading.Thread(target=write)
        writer.start()
        try:
            index = json.loads(self.kv(cluster, "backup", self.backup, "--json"))["index"]
        finally:
            stop.set()
            writer.join()
        target = f"/-/hash?index={index}"
        self.assertEqual(
            self.restored(1).retry("GET", target)[2], cluster.retry("GET", target)[2]
        )

    def test_without_a_quorum_only_a_stale_backup_is_made(self):
        cluster = self.filled(2)
        self.assert_holds(cluster, PAIRS, [1])
        cluster.kill(2)
        self.backup.write_text("an earlier backup")
        self.kv(cluster, "--timeout", 500, "backup", self.backup, code=1)
        self.assertEqual(self.backup.read_text(), "an earlier backup")
        self.kv(cluster, "backup", self.scratch, "--stale", code=2)
        self.kv(cluster, "backup", self.scratch / "missing/b", "--stale", code=1)
        self.kv(cluster, "backup", self.backup, "--stale")
        self.assert_holds(self.restored(1), PAIRS)

    def test_damage_is_detected_on_download_and_on_restore(self):
        intact = self.filled(1).retry("GET", "/-/backup")[2]
        flipped = intact[:99] + bytes([intact[99] ^ 1]) + intact[100:]

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(200)
                self.end_headers()
                self.wfile.write(self.server.body)

            def log_message(self, *_):
                pass

        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        for server.body in (flipped, intact[:-1], b""):
            url = f"http://127.0.0.1:{server.server_port}"
            self.assertIn("damaged", self.run_kv(url, "backup", self.backup, code=1))
            self.assertEqual(list(self.scratch.glob("backup*")), [])
            self.backup.write_bytes(server.body)
            cluster = self.make(1)
            self.assert_refused(cluster, 1, "damaged", "--restore", str(self.backup))
            self.assertEqual(list(cluster.directory.glob("kv-1/*")), [])
            self.backup.unlink()

    def test_a_large_store_may_take_longer_than_the_timeout_to_respond(self):
        intact = self.filled(1).retry("GET", "/-/backup")[2]

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                is_status = self.path == "/-/status"
                time.sleep(0 if is_status else 1)
                self.send_response(200)
                self.end_headers()
                self.wfile.write(b'{"bytes": 1000000000}' if is_status else intact)

            def log_message(self, *_):
                pass

        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        url = f"http://127.0.0.1:{server.server_port}"
        self.run_kv(url, "--timeout", 300, "backup", self.backup)

    def test_flags_that_contradict_a_new_cluster_are_refused(self):
        self.backup.touch()
        restore = ("--restore", str(self.backup))
        cluster = self.make(1)
        for flags in (
            (*restore, "--join"),
            (*restore, "--force-new-cluster"),
            ("--force-new-cluster", "--compat", "raftexample"),
        ):
            self.assert_refused(cluster, 1, "excludes", *flags)
        self.assert_refused(cluster, 1, "has no data", "--force-new-cluster")

    def test_both_ways_lead_from_raftexample_to_a_native_cluster(self):
        cluster = self.filled(2, "--compat", "raftexample", "--snapshot-every", "15")
        self.assertIn("same keys", self.kv(cluster, "check"))
        self.kv(cluster, "backup", self.backup)
        self.assert_holds(cluster, PAIRS, [1])
        cluster.__exit__()
        cluster.flags = list(QUICK)
        cluster.start(1, "--force-new-cluster")
        for native in (cluster, self.restored(1)):
            self.assert_holds(native, PAIRS)
            self.assertEqual(native.retry("DELETE", "/-/kv/key0")[0], 204)
            self.assertEqual(native.retry("GET", "/-/identity")[0], 200)
        cluster.kill(1)
        self.assert_refused(cluster, 1, "left raftexample", "--compat", "raftexample")


class ForceTest(OperationsCase):
    def test_a_survivor_becomes_a_cluster_that_grows_again(self):
        cluster = self.filled(3, "--snapshot-every", "15")
        self.assert_holds(cluster, PAIRS, [2])
        cluster.__exit__()
        cluster.start(2, "--force-new-cluster")
        self.assert_holds(cluster, PAIRS)
        self.assertRegex(cluster.log(2).read_text(), "voters 1, 2, 3.* is lost")
        self.assertEqual(list(self.members(cluster)), [2])

        # The other two have a quorum, and a higher term soon.
        cluster.start(1)
        cluster.start(3)
        self.await_complaint(cluster, 2, "another cluster")
        self.put(cluster, "/old", b"x", [1])
        self.assert_holds(cluster, PAIRS, [2])
        for member in (1, 3):
            cluster.kill(member)
            del cluster.peers[member]

        self.join(cluster, 4)
        self.assert_holds(cluster, PAIRS, [4])
        cluster.kill(2)
        cluster.start(2, "--force-new-cluster")  # A supervisor repeats it.
        self.assertEqual(list(self.members(cluster)), [2, 4])
        cluster.kill(2)
        cluster.start(2)
        self.assert_holds(cluster, PAIRS, [2])
        cluster.__exit__()
        cluster.start(2, "--force-new-cluster")
        self.assertEqual(list(self.members(cluster)), [2])
        cluster.kill(2)
        cluster.start(4, "--join", "--force-new-cluster")
        self.assertEqual(list(self.members(cluster)), [4])
        self.assert_holds(cluster, PAIRS)

    def test_a_cluster_with_an_explicit_id_is_forced_and_grows(self):
        cluster = self.filled(1, "--cluster-id", "0x1000")
        cluster.kill(1)
        cluster.start(1, "--force-new-cluster")
        self.join(cluster, 2)
        self.assert_holds(cluster, PAIRS, [2])

    def test_after_the_loss_of_one_of_two_errors_name_the_way_out(self):
        cluster = self.filled(2)
        cluster.kill(2)
        self.await_complaint(cluster, 1, "--force-new-cluster")
        for command in (("get", "key0"), ("put", "k", "v"), ("remove", 2), ("list",)):
            said = self.kv(cluster, "--timeout", 2000, *command, code=1)
            self.assertIn(f"member 2 at {cluster.peers[2]}", said)
            self.assertIn("--force-new-cluster", said)
        self.kv(cluster, "get", "key0", "--stale")
        cluster.kill(1)
        cluster.start(1, "--force-new-cluster")
        self.assert_holds(cluster, PAIRS)


class MembershipTest(OperationsCase):
    def test_a_second_member_votes_only_once_it_has_caught_up(self):
        cluster = self.filled(1, "--snapshot-every", "5")
        self.kv(cluster, "add", 2, "http://127.0.0.1:1")
        self.put(cluster, "/key0", PAIRS["/key0"])
        self.kv(cluster, "update", 2, cluster.add_ports(2))
        for key, value in PAIRS.items():
            self.put(cluster, key, value)
        cluster.kill(1)
        cluster.start(1)
        self.assertTrue(self.members(cluster)[2]["learner"])
        cluster.start(2, "--join")
        await_that("a promotion", lambda: not self.members(cluster)[2].get("learner"))

    def test_the_last_member_leads_after_a_removal_and_a_power_cut(self):
        for removes_leader in (False, True):
            cluster = self.filled(2, "--unsynced-in-memory", "1")
            removed = cluster.leader() if removes_leader else 3 - cluster.leader()
            self.kv(cluster, "remove", removed)
            for member in (1, 2):
                cluster.kill(member)
            cluster.start(3 - removed)
            self.assert_holds(cluster, PAIRS)

    def test_with_compat_a_restarted_member_lists_and_dials_every_voter(self):
        cluster = self.filled(2, "--compat", "raftexample", "--snapshot-every", "5")
        first = dict(cluster.peers)
        self.kv(cluster, "add", 3, cluster.add_ports(3))
        cluster.start(3, "--join")
        for key, value in PAIRS.items():
            self.put(cluster, key, value)
        for member in (1, 2):
            cluster.kill(member)
        cluster.known_to = lambda _: first
        cluster.start(1)
        self.put(cluster, "/k", b"v", [1])
        listed = json.loads(cluster.retry("GET", "/-/members", members=[1])[2])
        self.assertEqual({one["id"]: one["peers"] for one in listed}, cluster.peers)

    def test_a_leader_whose_snapshot_files_have_vanished_makes_another(self):
        cluster = self.filled(1, "--snapshot-every", "5")
        self.join(cluster, 2)
        cluster.kill(2)
        stopped = cluster.status(1)["commit"]
        while cluster.status(1)["first"] <= stopped + 1:
            self.put(cluster, "/key0", PAIRS["/key0"])
        await_that("the last snapshot", lambda: (
            (now := cluster.status(1))["snapshot"] + 5 > now["applied"]))
        for file in cluster.directory.glob("kv-1/snap/*.snap"):
            file.unlink()
        cluster.start(2, "--join")
        self.assert_holds(cluster, PAIRS, [2])
        self.assertIn("is missing", cluster.log(1).read_text())
        self.assertEqual(cluster.stop(1), 0)

    def test_every_member_refuses_a_write_beyond_the_lowest_quota(self):
        cluster = self.filled(3)
        cluster.kill(3)
        cluster.start(3, "--quota-bytes", "100000")
        large = bytes(100_000)
        numbers = itertools.count()

        def is_refused(member):
            key = f"/-/kv/large{next(numbers)}"
            status = cluster.retry("PUT", key, large, members=[member])[0]
            cluster.retry("DELETE", key)
            return status == 507

        await_that("the announcement", lambda: is_refused(1) and is_refused(2))
        cluster.kill(3)
        for leader in (1, 2):
            self.assertEqual(cluster.follow("POST", f"/-/members/{leader}/lead")[0], 204)
            self.assertTrue(is_refused(1) and is_refused(2))
        self.kv(cluster, "remove", 3)
        self.assertFalse(is_refused(1))

    def test_one_member_moves(self):
        cluster = self.filled(3)
        cluster.kill(3)
        old_peers = dict(cluster.peers)
        address = cluster.add_ports(3)
        self.assertIn("kv update 3", self.kv(cluster, "add", 3, address, code=1))
        self.kv(cluster, "update", 3, cluster.peers[1], code=1)
        self.kv(cluster, "update", 3, "nonsense", code=2)
        self.kv(cluster, "update", 3, address)
        cluster.start(3)
        self.assert_holds(cluster, PAIRS, [3])
        cluster.kill(1)
        cluster.kill(2)
        cluster.peers = old_peers  # The log has precedence over --cluster.
        cluster.start(1)
        self.put(cluster, "/k", b"v", [1])
        self.assertEqual(self.members(cluster)[3]["peers"], address)

    def test_all_members_move_at_once(self):
        cluster = self.filled(3)
        cluster.__exit__()
        for member in cluster.ports:
            cluster.add_ports(member)
        cluster.__enter__()
        for member in cluster.ports:
            self.assert_holds(cluster, PAIRS, [member])
        advice = f"kv update 2 {cluster.peers[2]}"
        await_that(advice, lambda: advice in cluster.log(1).read_text())
        for member, address in cluster.peers.items():
            self.kv(cluster, "update", member, address, "--force")
        members = self.members(cluster)
        self.assertEqual({i: m["peers"] for i, m in members.items()}, cluster.peers)

    def test_a_learner_is_promoted_when_it_has_caught_up_or_by_force(self):
        cluster = self.filled(2)
        for member in (3, 4):
            self.kv(cluster, "add", member, cluster.add_ports(member), "--learner")
        self.assertIn("has not caught up", self.kv(cluster, "promote", 3, code=1))
        self.assertEqual(cluster.follow("PUT", "/-/members/3", cluster.peers[3])[0], 409)
        self.assertTrue(self.members(cluster)[3]["learner"])
        cluster.start(3, "--join")
        self.assert_holds(cluster, PAIRS, [3])
        self.kv(cluster, "promote", 3)
        self.kv(cluster, "promote", 4, "--force")
        self.assertFalse(any(m.get("learner") for m in self.members(cluster).values()))

    def test_a_number_in_place_of_a_key_changes_no_member(self):
        cluster = self.filled(1)
        self.kv(cluster, "add", 2, cluster.add_ports(2), "--learner")
        self.put(cluster, "/2", b"kept")
        for request, route in (
            (("POST", "/3", cluster.add_ports(3)), b"PUT /-/members/ID"),
            (("DELETE", "/2"), b"DELETE /-/kv/KEY"),
            (("DELETE", "/0x2"), b"DELETE /-/members/ID"),
        ):
            status, _, body = cluster.retry(*request)
            self.assertEqual(status, 405)
            self.assertIn(route, body)
        self.assertEqual(list(self.members(cluster)), [1, 2])
        self.assertEqual(cluster.retry("GET", "/2")[2], b"kept")


class MonitoringTest(OperationsCase):
    def test_check_finds_a_member_that_differs_or_is_missing(self):
        cluster = self.filled(3)
        report = json.loads(self.kv(cluster, "check", "--json"))
        self.assertEqual([m["keys"] for m in report["members"]], [len(PAIRS)] * 3)
        cluster.kill(3)
        self.put(cluster, "/k", b"v")
        said = self.kv(cluster, "--timeout", 3000, "check", code=3)
        self.assertIn("member 3: not checked", said)

        # Member 3 gets another cluster's snapshot under the name of its own.
        clusters = []
        for value in (b"one", b"two"):
            source = self.make(1).__enter__()
            self.await_announced(source)
            self.put(source, "/k", value)
            self.kv(source, "backup", self.backup)
            restored = self.make(2)
            for member in restored.ports:
                restored.start(member, "--restore", str(self.backup))
            self.assert_holds(restored, {"/k": value})
            restored.__exit__()
            clusters.append(restored)
        (own,), (other,) = (c.directory.glob("kv-2/snap/*.snap") for c in clusters)
        self.assertEqual(own.name, other.name)
        shutil.copy(other, own)
        self.await_announced(clusters[0].__enter__())
        self.assertIn("the members differ", self.kv(clusters[0], "check", code=1))

    def test_the_hash_is_that_of_the_index(self):
        cluster = self.filled(1)
        before = json.loads(cluster.retry("GET", "/-/hash")[2])
        self.put(cluster, "/key0", b"changed")
        at = json.loads(cluster.retry("GET", f"/-/hash?index={before['index']}")[2])
        self.assertEqual(at, before)
        self.assertNotIn(before["hash"].encode(), cluster.retry("GET", "/-/hash")[2])
        self.assertEqual(cluster.ask(1, "GET", "/-/hash?index=99999")[0], 503)
        self.assertEqual(cluster.ask(1, "GET", "/-/hash?index=x")[0], 400)

    def test_metrics_follow_the_store_the_log_and_snapshots(self):
        cluster = self.filled(1, "--quota-bytes", str(5 << 30))
        metrics = self.metrics(cluster, 1)
        size = sum(len(key) + len(value) + 18 for key, value in PAIRS.items())
        self.assertEqual(metrics["etcd_debugging_mvcc_keys_total"], len(PAIRS))
        self.assertEqual(metrics["etcd_mvcc_db_total_size_in_use_in_bytes"], size)
        self.assertEqual(metrics["etcd_server_quota_backend_bytes"], 5 << 30)
        self.assertGreater(metrics["raftproof_log_entries"], len(PAIRS))
        self.assertGreater(metrics["raftproof_log_bytes"], size - 18 * len(PAIRS))
        self.assertEqual(metrics["etcd_snap_fsync_duration_seconds_count"], 0)
        self.assertGreater(metrics["etcd_disk_wal_fsync_duration_seconds_count"], 20)

        cluster.kill(1)
        cluster.start(1, "--snapshot-every", "20")
        saved = "raftproof_snapshots_saved_total"
        await_that("a snapshot", lambda: self.metrics(cluster, 1)[saved])
        metrics = self.metrics(cluster, 1)
        self.assertEqual(metrics["etcd_snap_fsync_duration_seconds_count"], 1)
        self.assertGreater(metrics["raftproof_snapshot_bytes"], size / 2)

    def test_the_size_guard_stays_with_raftexample(self):
        flags = ("--compat", "raftexample", "--quota-bytes", str(5 << 30))
        cluster = self.make(1, *flags).__enter__()
        quota = self.metrics(cluster, 1)["etcd_server_quota_backend_bytes"]
        self.assertEqual(quota, 2_012_217_343)

    def test_both_programs_and_the_status_have_the_same_version(self):
        cluster = self.make(1).__enter__()
        cluster.leader()
        for program in (KV_SERVER, KV):
            self.assertEqual(
                subprocess.check_output([program, "--version"], text=True),
                f"{os.path.basename(program)} {cluster.status(1)['version']}\n",
            )


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
