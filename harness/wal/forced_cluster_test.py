"""Follows "Forcing a new cluster" in docs/recovery.md with real processes.

forced_cluster_test.py RAFTPROOF KV_SERVER KV
"""

import concurrent.futures
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

from raft.example.kv_server.processes import Cluster, await_that

RAFTPROOF, KV_SERVER, KV = map(os.path.abspath, sys.argv[1:4])
QUICK = ("--tick", "20", "--election-ticks", "25", "--segment-bytes", "100000")
FORCE = "--force-new-cluster"


class ForcedClusterTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def cluster(self, size):
        self.members = self.enterContext(Cluster(KV_SERVER, self.folder, size, QUICK))
        self.put("/k", b"old")
        return self.members

    def put(self, key, value, members=None):
        self.assertEqual(self.members.retry("PUT", key, value, members=members)[0], 204)

    def get(self, key):
        return self.members.retry("GET", key)[2]

    def output(self, *command, code=0):
        done = subprocess.run(command, text=True, capture_output=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def assert_refused(self, member, text, *flags):
        self.members.start(member, *flags)
        self.assertEqual(self.members.processes[member].wait(60), 2)
        self.assertIn(text, self.members.log(member).read_text().splitlines()[-1])

    def test_the_best_log_is_not_the_longest(self):
        cluster = self.cluster(3)
        deposed = cluster.leader()
        others = [member for member in cluster.ports if member != deposed]
        for member in others:
            cluster.kill(member)
        with concurrent.futures.ThreadPoolExecutor(30) as pool:
            for number in range(30):
                pool.submit(cluster.ask, deposed, "PUT", f"/{number}", b"", patience=1)
        cluster.kill(deposed)
        for member in others:
            cluster.start(member)
        self.put("/k", b"acknowledged")
        for member in others:
            cluster.kill(member)
        logs = [self.folder / f"kv-{member}" for member in (deposed, others[0])]
        stale, newer = map(json.loads, self.output(
            RAFTPROOF, "wal", "verify", "--json", *logs).splitlines())
        self.assertLess(stale["last_term"], newer["last_term"])
        best = int(re.search(r"most up-to-date log is .*/kv-(\d)/log",
                             self.output(RAFTPROOF, "wal", "verify", *logs))[1])
        cluster.start(best, FORCE)
        self.assertEqual(self.get("/k"), b"acknowledged")

    def test_a_copy_of_a_damaged_log_starts_only_with_force(self):
        cluster = self.cluster(1)
        self.put("/later", b"this entry is damaged")
        self.put("/last", b"")
        self.assertEqual(cluster.stop(1), 0)
        home, damaged = self.folder / "kv-1", self.folder / "damaged"
        segment, = home.glob("log/*.wal")
        segment.write_bytes(segment.read_bytes().replace(b"is damaged", b"IS damaged"))
        report = self.output(RAFTPROOF, "wal", "verify", home, code=1)
        home.rename(damaged)
        self.output(RAFTPROOF, "wal", "cut", damaged, "--to", home, "--after",
                    re.match(r"entries 1\.\.(\d+)", report)[1])
        files = sorted(home.rglob("*"))
        self.assert_refused(1, "is a copy without votes")
        self.assertEqual(sorted(home.rglob("*")), files)
        shutil.copytree(damaged / "log", home / "log")
        self.assert_refused(1, "has two logs", FORCE)
        shutil.rmtree(home / "log")
        cluster.start(1, FORCE)
        self.assertEqual(self.get("/k"), b"old")
        self.put("/k", b"new")
        cluster.kill(1)
        cluster.start(1)
        self.assertEqual(self.get("/k"), b"new")

    def test_a_learner_joins_from_a_copy_that_names_it(self):
        cluster = self.cluster(1)
        address = cluster.add_ports(2)
        self.assertEqual(cluster.retry("PUT", "/-/members/2?learner", address)[0], 204)
        self.put("/k", b"copied")
        last = str(cluster.status(1)["commit"])
        self.assertEqual(cluster.stop(1), 0)
        self.output(RAFTPROOF, "wal", "cut", self.folder / "kv-1", "--after", last,
                    "--to", self.folder / "kv-2")
        cluster.start(2, "--join")  # It applies the copy before it meets a leader.
        await_that("the copy", lambda: cluster.status(2).get("keys"))
        cluster.start(1)
        self.put("/k", b"replicated", [1])
        self.assertEqual(cluster.retry("GET", "/k", members=[2])[2], b"replicated")

    def test_a_refused_start_keeps_the_guard_against_a_second_force(self):
        cluster = self.cluster(1)
        cluster.kill(1)
        cluster.start(1, FORCE)
        self.put("/k", b"forced")
        stray = Cluster(KV_SERVER, self.folder, 1, QUICK)
        with stray:
            self.assertEqual(stray.processes[1].wait(60), 2)
        cluster.kill(1)
        cluster.start(1, FORCE)
        self.assertEqual(self.get("/k"), b"forced")
        self.assertIn(f"{FORCE} is ignored", cluster.log(1).read_text())

    def test_check_fails_on_members_that_were_each_forced(self):
        cluster = self.cluster(3)
        for member in cluster.ports:
            cluster.retry("GET", "/k", members=[member])
        for member in cluster.ports:
            cluster.kill(member)
            cluster.start(member, FORCE)
        for member in cluster.ports:
            self.put("/k", b"the same everywhere", [member])
        servers = [f"http://127.0.0.1:{port}" for port in cluster.ports.values()]
        report = json.loads(self.output(
            KV, "--servers", ",".join(servers), "check", "--json", code=1))
        self.assertEqual(report["other_clusters"], servers[1:])

    def test_check_fails_on_two_clusters_with_the_same_member_ids(self):
        ports = []
        for name in "ab":
            (self.folder / name).mkdir()
            cluster = self.enterContext(Cluster(KV_SERVER, self.folder / name, 1, QUICK))
            await_that("ids", lambda cluster=cluster: cluster.retry("GET", "/-/identity"))
            ports.append(cluster.ports[1])
        servers = ",".join(f"http://127.0.0.1:{port}" for port in ports)
        self.assertIn(f":{ports[1]} belongs to another cluster",
                      self.output(KV, "--servers", servers, "check", code=1))

    def test_output_that_cannot_be_written_is_a_failure(self):
        for words in ("--help", "--version", "help wal", "wal --help", "explain"):
            with open("/dev/full", "wb") as full:
                done = subprocess.run((RAFTPROOF, *words.split()), stdout=full,
                                      stderr=subprocess.PIPE, check=False)
            self.assertEqual(done.returncode, 2, words)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[4:])
