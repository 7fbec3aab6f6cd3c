#!/usr/bin/env python3
"""Runs clusters of real processes: writes, crashes, restarts, new members.

    kv_server_test.py KV_SERVER KV
"""

import json
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path("raft/example/kv_server").resolve()))
from processes import Cluster, await_that  # noqa: E402

KV_SERVER = None
KV = None
QUICK = ("--tick", "50", "--timeout", "3000")


class KvServerTest(unittest.TestCase):

    def setUp(self):
        self.scratch = tempfile.mkdtemp(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(shutil.rmtree, self.scratch, ignore_errors=True)

    def cluster(self, size=3, *flags):
        return Cluster(KV_SERVER, self.scratch, size, QUICK + flags)

    def assert_status(self, expected, answer):
        self.assertIsNotNone(answer)
        self.assertEqual(answer[0], expected, answer[2])

    def test_no_write_is_lost_when_leaders_crash(self):
        with self.cluster(3, "--snapshot-every", "20") as cluster:
            written = {}

            def write(count):
                for _ in range(count):
                    key = f"/key-{len(written)}"
                    answer = cluster.retry("PUT", key, f"{key}'s".encode())
                    self.assert_status(204, answer)
                    written[key] = f"{key}'s".encode()

            write(30)
            crashed = cluster.leader()
            cluster.kill(crashed)
            write(30)
            cluster.start(crashed)
            write(5)
            # All at once, as a power cut does.
            for member in cluster.processes:
                cluster.kill(member)
            for member in cluster.processes:
                cluster.start(member)
            for member in cluster.processes:
                for key, value in written.items():
                    answer = cluster.retry("GET", key, members=[member])
                    self.assert_status(200, answer)
                    self.assertEqual(answer[2], value)

    def test_a_retry_after_a_crash_takes_effect_once(self):
        with self.cluster(3, "--snapshot-every", "5") as cluster:
            session = {"Client-Id": "7", "Client-Sequence": "1", "Client-Since": "1"}
            create = {**session, "If-None-Match": "*"}
            self.assert_status(
                204, cluster.retry("PUT", "/-/kv/a", b"1", create))
            for i in range(10):
                self.assert_status(204, cluster.retry("PUT", "/b", b"%d" % i))
            crashed = cluster.leader()
            cluster.kill(crashed)
            self.assert_status(
                204, cluster.retry("PUT", "/-/kv/a", b"1", create))
            create = {"If-None-Match": "*"}
            self.assert_status(
                412, cluster.retry("PUT", "/-/kv/a", b"1", create))

    def test_members_join_and_leave(self):
        with self.cluster(3, "--snapshot-every", "10") as cluster:
            for i in range(25):
                self.assert_status(204, cluster.retry("PUT", f"/{i}x", b"y"))
            address = cluster.add_ports(4)
            cluster.start(4, "--join")
            self.assert_status(
                204, cluster.follow("PUT", "/-/members/4", address.encode(),
                                    members=[1, 2, 3]))
            self.assert_status(200, cluster.retry("GET", "/0x", members=[4]))
            gone = cluster.leader()
            self.assert_status(
                204, cluster.follow("DELETE", f"/-/members/{gone}"))
            await_that("a removed member ends",
                       lambda: not cluster.runs(gone))
            self.assertEqual(cluster.processes[gone].returncode, 0)
            self.assert_status(204, cluster.retry("PUT", "/after", b"z"))

    def test_who_is_alone_says_that_nothing_was_done(self):
        with self.cluster() as cluster:
            self.assert_status(204, cluster.retry("PUT", "/a", b"1"))
            await_that("the one that stays has it, too", lambda: cluster.ask(
                3, "GET", "/-/kv/a?level=stale")[0] == 200)
            for member in (1, 2):
                cluster.kill(member)
            await_that("nobody leads",
                       lambda: cluster.status(3).get("leader") == 0)
            write = cluster.ask(3, "PUT", "/a", b"2")
            self.assert_status(503, write)
            self.assertEqual(write[1]["Retry-After"], "1")
            self.assert_status(503, cluster.ask(3, "GET", "/a"))
            self.assert_status(503, cluster.ask(3, "GET", "/-/readyz"))
            self.assert_status(200, cluster.ask(3, "GET", "/-/livez"))
            stale = cluster.ask(3, "GET", "/-/kv/a?level=stale")
            self.assert_status(200, stale)
            self.assertEqual(stale[2], b"1")

    def test_nobody_takes_the_quorum_away_through_whomever_he_asks(self):
        with self.cluster() as cluster:
            self.assert_status(204, cluster.retry("PUT", "/a", b"1"))
            cluster.kill(next(i for i in (1, 2, 3) if i != cluster.leader()))
            alive = [i for i in (1, 2, 3) if cluster.runs(i)]
            await_that("the leader misses one",
                       lambda: [member["active"] for member in cluster.status(
                           cluster.leader())["members"]].count(True) < 3)
            for asked in alive:
                for lost in alive:
                    answer = cluster.follow("DELETE", f"/-/members/{lost}",
                                            members=[asked])
                    self.assert_status(409, answer)
            self.assert_status(204, cluster.retry("PUT", "/a", b"2"))

    # A lease ends in real time, though the clock of who holds it stood still.
    def test_who_was_paused_does_not_read_by_an_old_lease(self):
        with self.cluster(3, "--lease-reads") as cluster:
            self.assert_status(204, cluster.retry("PUT", "/a", b"old"))
            paused = cluster.leader()
            self.assertEqual(cluster.ask(paused, "GET", "/a")[2], b"old")
            others = [i for i in (1, 2, 3) if i != paused]
            cluster.processes[paused].send_signal(signal.SIGSTOP)
            self.assert_status(204, cluster.retry("PUT", "/a", b"new",
                                                  members=others))
            asking = [cluster.connection(cluster.ports[paused], 30)
                      for _ in range(50)]
            for connection in asking:  # They wait for it in the kernel.
                connection.request("GET", "/-/kv/a?level=lease")
            cluster.processes[paused].send_signal(signal.SIGCONT)
            for connection in asking:
                answer = connection.getresponse()
                if answer.status == 200:
                    self.assertEqual(answer.read(), b"new")
                connection.close()

    def test_a_restart_shows_nothing_older_even_to_who_takes_stale_answers(self):
        with self.cluster(1) as cluster:
            for last in range(300):
                self.assert_status(204, cluster.retry("PUT", "/a", b"%d" % last))
            for _ in range(5):
                cluster.kill(1)
                cluster.start(1)
                stale = await_that("an answer", lambda: cluster.ask(
                    1, "GET", "/-/kv/a?level=stale"))
                self.assertEqual(stale[2], b"299")

    # It begins as the only voter, and on its way through its log is none any
    # more: what stands behind that may never be committed.
    def test_who_was_alone_answers_though_a_voter_it_has_added_is_away(self):
        with self.cluster(1, "--snapshot-every", "5", "--compat", "raftexample") as cluster:
            for _ in range(5):
                self.assert_status(204, cluster.retry("PUT", "/a", b"1"))
            await_that("a snapshot names nobody else",
                       lambda: cluster.status(1).get("snapshot"))
            address = cluster.add_ports(2)
            self.assert_status(204, cluster.retry("PUT", "/-/members/2",
                                                  address.encode()))
            self.assert_status(504, cluster.ask(1, "PUT", "/a", b"2"))
            for _ in range(3):
                cluster.kill(1)
                cluster.start(1)
                stale = await_that("an answer", lambda: cluster.ask(
                    1, "GET", "/-/kv/a?level=stale"))
                self.assert_status(200, stale)
                self.assertEqual(stale[2], b"1")
                self.assert_status(503, cluster.ask(1, "GET", "/a"))
            cluster.start(2, "--join")
            self.assert_status(204, cluster.retry("PUT", "/b", b"3"))
            self.assertEqual(cluster.retry("GET", "/a", members=[2])[2], b"2")

    def test_members_of_another_cluster_are_not_heard(self):
        cluster = self.cluster(3)
        # A member that the others already knew would stop as a wiped one.
        port = cluster.ports.pop(3)
        with cluster:
            self.assert_status(204, cluster.retry("PUT", "/a", b"1"))
            cluster.ports[3] = port
            cluster.flags += ["--cluster-id", "7"]
            cluster.start(3)
            await_that("it hears why", lambda: "belongs to another cluster" in
                       cluster.log(3).read_text())
            # Its peers may answer before it listens to clients.
            self.assert_status(503, await_that(
                "it answers", lambda: cluster.ask(3, "GET", "/a")))
            # The directory of a member is not one of that cluster, either.
            cluster.kill(2)
            cluster.start(2)
            self.assertEqual(cluster.processes[2].wait(60), 2)
            self.assertIn("was created without an explicit cluster id",
                          cluster.log(2).read_text())

    def test_who_was_removed_while_it_was_away_ends(self):
        with self.cluster() as cluster:
            self.assert_status(204, cluster.retry("PUT", "/a", b"1"))
            away = next(i for i in (1, 2, 3) if i != cluster.leader())
            cluster.kill(away)
            self.assert_status(
                204, cluster.follow("DELETE", f"/-/members/{away}"))
            cluster.start(away)
            self.assertEqual(cluster.processes[away].wait(60), 0)
            self.assertIn("was removed", cluster.log(away).read_text())

    def test_by_default_only_this_machine_is_served(self):
        with self.cluster(1) as cluster:
            self.assert_status(204, cluster.retry("PUT", "/a", b"1"))
            for port in (cluster.ports[1],
                         int(cluster.peers[1].rsplit(":", 1)[1])):
                with self.assertRaises(ConnectionRefusedError):
                    socket.create_connection(("127.0.0.2", port), 10)

    def test_its_threads_have_names(self):
        with self.cluster(1) as cluster:
            self.assert_status(204, cluster.retry("PUT", "/a", b"1"))
            tasks = pathlib.Path(f"/proc/{cluster.processes[1].pid}/task")
            names = {(task / "comm").read_text().strip()
                     for task in tasks.iterdir()}
            self.assertLessEqual({
                "raft-loop", "raft-apply", "raft-append", "raft-read",
                "raft-snapshot", "http-peers", "http-clients"}, names)

    def test_log_lines_can_be_json(self):
        with self.cluster(1, "--log-json") as cluster:
            self.assert_status(204, cluster.retry("PUT", "/a", b"1"))
            self.assertEqual(cluster.stop(1), 0)
            lines = [json.loads(line)
                     for line in cluster.log(1).read_text().splitlines()]
            self.assertGreater(len(lines), 5)
            for line in lines:
                self.assertLessEqual({"time", "level", "message"}, set(line))

    # What etcd's own board for Grafana draws, but for what only etcd has: its
    # database, and gRPC.
    def test_a_board_for_etcd_shows_something(self):
        drawn = ("etcd_server_has_leader",
                 "etcd_server_proposals_committed_total",
                 "etcd_server_proposals_applied_total",
                 "etcd_disk_wal_fsync_duration_seconds_count",
                 "etcd_network_peer_sent_bytes_total",
                 "etcd_network_peer_received_bytes_total",
                 "etcd_network_peer_round_trip_time_seconds_count",
                 "process_resident_memory_bytes")
        none_yet = ("etcd_server_proposals_pending",
                    "etcd_server_proposals_failed_total",
                    "etcd_server_leader_changes_seen_total")
        with self.cluster() as cluster:
            self.assert_status(204, cluster.retry("PUT", "/a", b"1"))

            def values():
                text = cluster.ask(1, "GET", "/-/metrics")[2].decode()
                lines = (line.rsplit(" ", 1) for line in text.splitlines()
                         if not line.startswith("#"))
                return {name.split("{")[0]: float(value)
                        for name, value in lines}

            await_that("all have values",
                       lambda: all(values().get(name) for name in drawn))
            self.assertLessEqual(set(none_yet), set(values()))

    def test_an_orderly_stop_hands_the_leadership_over(self):
        with self.cluster() as cluster:
            self.assert_status(204, cluster.retry("PUT", "/a", b"1"))
            leader = cluster.leader()
            self.assertEqual(cluster.stop(leader), 0)
            self.assertIn("transferred leadership to",
                          cluster.log(leader).read_text())

    def test_one_alone_comes_back_with_all(self):
        with self.cluster(1, "--snapshot-every", "3") as cluster:
            bytes_taken = sum(file.stat().st_blocks * 512 for file in
                              pathlib.Path(self.scratch).rglob("*"))
            self.assertLess(bytes_taken, 40e6)
            for i in range(10):  # Some come with a snapshot, some without.
                value = b"\xff\x00%d" % i
                self.assert_status(204, cluster.retry("PUT", "/a", value))
                if i % 2 == 0:
                    self.assertEqual(cluster.stop(1), 0)
                else:
                    cluster.kill(1)
                cluster.start(1)
                self.assertEqual(cluster.retry("GET", "/a")[2], value)

    def test_with_raftexample_files_and_snapshots_are_its_own(self):
        flags = "--compat=raftexample", "--snapshot-every", "5"
        with self.cluster(1, *flags) as cluster:
            for i in range(12):
                self.assert_status(
                    204, cluster.retry("PUT", f"/k{i}", b"v%d" % i))
            self.assert_status(422, cluster.ask(1, "PUT", "/bad", b"\xff"))
            snapshots = pathlib.Path(self.scratch, "raftexample-1-snap")
            newest = await_that("a snapshot",
                                lambda: sorted(snapshots.glob("*.snap")))[-1]
            self.assertIn(b'"/k0":"v0"', newest.read_bytes())
            self.assertTrue(
                list(pathlib.Path(self.scratch, "raftexample-1").glob("*.wal")))
            cluster.kill(1)
            cluster.start(1)
            for i in range(12):
                self.assertEqual(cluster.retry("GET", f"/k{i}")[2], b"v%d" % i)

    def test_who_cannot_start_says_why(self):
        def last_line(*flags):
            ended = subprocess.run([KV_SERVER, *flags], capture_output=True,
                                   text=True, timeout=60)
            self.assertEqual(ended.returncode, 2, ended.stderr)
            return ended.stderr.splitlines()[-1]

        self.assertIn("--id 2", last_line("--id", "2"))
        self.assertIn("--cluster", last_line("--cluster", "127.0.0.1:1"))
        self.assertIn("--tls-ca", last_line("--tls-cert", "x"))
        self.assertIn("--prot", last_line("--prot", "1"))
        secure = "--tls-cert", "x", "--tls-key", "x", "--tls-ca", "x"
        self.assertIn("2=http://b:1: with --tls-cert, every address "
                      "must use https://",
                      last_line("--cluster", "1=https://a:1,2=http://b:1",
                                *secure))
        file = pathlib.Path(self.scratch, "file")
        file.write_text("no directory")
        self.assertIn(str(file), last_line("--data", str(file)))
        with self.cluster(1) as cluster:
            cluster.retry("PUT", "/a", b"1")
            port = cluster.peers[1].rsplit(":", 1)[1]
            self.assertIn(port, last_line("--cluster", cluster.peers[1],
                                          "--data", self.scratch + "/other"))

    def test_the_client_writes_reads_and_compares(self):
        with self.cluster() as cluster:
            servers = ",".join(f"http://127.0.0.1:{port}"
                               for port in cluster.ports.values())

            def kv(*arguments, patience=30000):
                ended = subprocess.run(
                    [KV, "--servers", servers, "--timeout", str(patience),
                     *arguments], capture_output=True, text=True, timeout=60)
                return ended.returncode, ended.stdout

            self.assertEqual(kv("put", "a b", "1"), (0, ""))
            self.assertEqual(kv("get", "a b"), (0, "1"))
            screen, terminal = os.openpty()
            subprocess.run([KV, "--servers", servers, "get", "a b"],
                           stdout=terminal, check=True, timeout=60)
            self.assertEqual(os.read(screen, 99), b"1\r\n")  # No prompt there.
            self.assertEqual(kv("get", "c"), (1, ""))
            self.assertEqual(kv("cas", "a b", "2", "3"), (1, ""))
            self.assertEqual(kv("cas", "a b", "1", "3"), (0, ""))
            self.assertEqual(kv("cas", "c", "", "4"), (0, ""))
            self.assertEqual(kv("list"), (0, "a b\t3\nc\t4\n"))
            self.assertEqual(kv("delete", "c"), (0, ""))
            self.assertEqual(kv("delete", "c"), (1, ""))
            other = next(i for i in cluster.ports if i != cluster.leader())
            self.assertEqual(kv("transfer", str(other)), (0, ""))
            follower = next(i for i in (1, 2, 3) if i != cluster.leader())
            servers = f"http://127.0.0.1:{cluster.ports[follower]}"
            address = cluster.add_ports(4)
            cluster.start(4, "--join")
            self.assertEqual(kv("add", "4", address, "--learner"), (0, ""))
            self.assertEqual(kv("promote", "4"), (0, ""))
            self.assertEqual([member["id"] for member in
                              json.loads(kv("members")[1])], [1, 2, 3, 4])
            self.assertEqual(kv("remove", "4"), (0, ""))
            self.assertEqual(kv("remove", "4"), (0, ""))  # It is.
            self.assertEqual(kv("remove", "9"), (1, ""))  # It never was.
            self.assertEqual(json.loads(kv("status")[1])["id"], follower)
            self.assertEqual(kv("frobnicate")[0], 2)
            for member in cluster.processes:
                cluster.kill(member)
            self.assertEqual(kv("put", "a", "1", patience=500)[0], 1)


if __name__ == "__main__":
    KV_SERVER, KV = (os.path.abspath(path) for path in sys.argv[1:3])
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
