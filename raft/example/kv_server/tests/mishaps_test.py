#!/usr/bin/env python3
"""Slips of operators, and strangers at the members' addresses, do a cluster no
harm, and are told as what they are.

    mishaps_test.py KV_SERVER KV
"""

import http.server
import json
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import unittest

sys.path.insert(0, str(pathlib.Path("raft/example/kv_server").resolve()))
from processes import Cluster, await_that  # noqa: E402

KV_SERVER = None
KV = None
AS_PEER = {"X-Server-Version": "3.4.23", "X-Etcd-Cluster-ID": "1000"}
# Of a member 9 that knows no ids yet.
IDENTITY = {"X-Raftproof-Identity": "3 9 1 0 0 0 0 0 0 0 0"}


def field(tag, data):
    """Of protobuf, with a length of four bytes."""
    size = [len(data) >> shift & 127 | 128 for shift in (0, 7, 14)]
    return bytes([tag << 3 | 2, *size, len(data) >> 21]) + data


class Stranger(http.server.BaseHTTPRequestHandler):
    """Answers as a member does to one that was removed."""

    def do_GET(self):
        self.send_error(410)

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_error(403)
        self.server.posts += 1

    def log_message(self, *_):
        pass


class MishapsTest(unittest.TestCase):

    def make(self, size, *flags):
        scratch = self.enterContext(
            tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR")))
        self.cluster = Cluster(KV_SERVER, scratch, size,
                               ("--tick", "50", "--timeout", "3000", *flags))
        self.addCleanup(self.cluster.__exit__)
        return self.cluster

    def start(self, size, *flags):
        self.make(size, *flags).__enter__()
        self.assert_works(*self.cluster.ports)
        return self.cluster

    def assert_works(self, *members):
        for member in members:
            self.assertTrue(self.cluster.runs(member))
            answer = self.cluster.retry("PUT", "/a", b"1", members=[member])
            self.assertEqual(answer[0], 204)

    def peer_port(self, member):
        return int(self.cluster.peers[member].rsplit(":", 1)[1])

    def ask_as_peer(self, method, target, body=None):
        connection = self.cluster.connection(self.peer_port(1), 60)
        self.addCleanup(connection.close)
        connection.request(method, target, body, AS_PEER | IDENTITY)
        return connection.getresponse()

    def kv(self, *words, port=None):
        server = f"http://127.0.0.1:{port or self.cluster.ports[1]}"
        return self.enterContext(subprocess.Popen(
            [KV, *words, "--servers", server], stdout=subprocess.PIPE))

    def test_a_start_that_fails_founds_no_cluster(self):
        cluster = self.make(1)
        cluster.ports[1] = self.peer_port(1)
        cluster.start(1)
        self.assertEqual(cluster.processes[1].wait(60), 2)
        self.assertIn("--port", cluster.log(1).read_text())
        self.assertEqual(list(cluster.directory.iterdir()), [cluster.log(1)])

    def test_members_that_the_log_does_not_have_are_named(self):
        cluster = self.start(1)
        self.assertNotIn("--cluster", cluster.log(1).read_text())
        cluster.kill(1)
        cluster.add_ports(2)
        cluster.start(1)
        self.assert_works(1)
        self.assertIn("--cluster has member 2", cluster.log(1).read_text())

    def test_who_has_lost_its_directory_says_so_and_stops(self):
        # Another leader would not know what it once had.
        cluster = self.start(3, "--election-ticks", "60")
        lost = cluster.leader() % 3 + 1
        self.assertEqual(cluster.retry("GET", "/-/readyz", members=[lost])[0],
                         200)
        await_that("the leader knows that it has all", lambda: len({
            member.get("match") for member in
            cluster.status(cluster.leader())["members"]}) == 1)
        cluster.kill(lost)
        shutil.rmtree(cluster.directory / f"kv-{lost}")
        cluster.start(lost)
        self.assertEqual(cluster.processes[lost].wait(60), 1)
        self.assertIn("with a new id", cluster.log(lost).read_text())

    def test_who_has_just_fallen_silent_is_part_of_no_quorum(self):
        cluster = self.start(3)
        leader = cluster.leader()
        silent, other = cluster.ports.keys() - {leader}
        cluster.processes[silent].send_signal(signal.SIGSTOP)
        os.waitpid(cluster.processes[silent].pid, os.WUNTRACED)
        answer = cluster.retry("DELETE", f"/-/members/{other}", members=[leader])
        self.assertEqual(answer[0], 409)

    def test_who_was_away_follows_a_leader_that_it_has_never_heard_of(self):
        cluster = self.start(3)
        cluster.kill(3)
        founders = dict(cluster.peers)
        address = cluster.add_ports(4).encode()
        cluster.start(4, "--join")
        for step in (("PUT", "/-/members/4?learner", address),
                     ("POST", "/-/members/4/promote"),
                     ("POST", "/-/members/4/lead")):
            await_that(step, lambda: cluster.retry(
                *step, members=[cluster.leader()])[0] == 204)
        cluster.peers = founders
        cluster.start(3)
        self.assert_works(3)

    def test_no_stranger_tells_members_that_they_were_removed(self):
        cluster = self.start(3)
        cluster.kill(3)
        stranger = self.enterContext(http.server.ThreadingHTTPServer(
            ("127.0.0.1", self.peer_port(3)), Stranger))
        stranger.posts = 0
        threading.Thread(target=stranger.serve_forever).start()
        self.addCleanup(stranger.shutdown)
        await_that("it has said so for a while", lambda: stranger.posts > 20)
        self.assert_works(1, 2)

    def test_proposals_of_strangers_and_overlong_ones_are_dropped(self):
        cluster = self.start(2, "--cluster-id", "0x1000")
        cluster.retry("POST", "/-/members/1/lead")
        for sender, data in (9, b"\xffno command"), (2, b"x" * (11 << 20)):
            proposal = bytes([8, 2, 16, 1, 24, sender]) + field(7, field(4, data))
            answer = self.ask_as_peer("POST", "/raft", proposal)
            self.assertEqual(answer.status, 204, answer.read())
            self.assert_works(1, 2)

    def test_a_stream_that_is_refused_says_by_whom(self):
        self.start(1, "--cluster-id", "0x1000")
        answer = self.ask_as_peer("GET", "/raft/stream/message/9")
        self.assertEqual(answer.status, 404)
        self.assertLessEqual(AS_PEER.items(), dict(answer.headers).items())

    def test_conditions_count_in_both_interfaces(self):
        answer = self.start(1).retry("PUT", "/a", b"2", {"If-None-Match": "*"})
        self.assertEqual(answer[0], 412)

    def test_a_lease_is_trusted_only_by_who_asks_for_that(self):
        cluster = self.start(2, "--lease-reads")
        leader = cluster.leader()
        self.assertEqual(cluster.retry("GET", "/a")[2], b"1")
        cluster.kill(3 - leader)
        self.assertEqual(cluster.ask(leader, "GET", "/a")[0], 503)

    def test_long_lists_come_in_pieces(self):
        cluster = self.start(1)
        keys = [f"b&{i}" for i in range(5)]
        for key in keys:
            cluster.retry("PUT", f"/{key}", b"x" * 600_000)
        piece = json.loads(cluster.retry("GET", "/-/kv/?prefix=b")[2])
        self.assertEqual((len(piece["pairs"]), piece["more"]), (2, True))
        self.assertEqual([line.split()[0].decode()
                          for line in self.kv("list", "b").stdout], keys)

    def test_the_client_tells_slips_from_what_nobody_knows(self):
        self.start(1, "--compat=raftexample")
        self.assertEqual(self.kv("put", "b", "2").wait(), 0)
        for slip in "put b 3 get b", "remove abc", "status --tls-ca nowhere":
            self.assertEqual(self.kv(*slip.split()).wait(), 2, slip)
        with socket.create_server(("127.0.0.1", 0)) as silent:
            # A write is sent only after a read has succeeded.
            for words, code in ("remove 2", 3), ("put b 3", 1):
                self.assertEqual(self.kv(*words.split(), "--timeout", "2000",
                                         port=silent.getsockname()[1]).wait(), code)
        watch = self.kv("watch-leader")
        self.addCleanup(watch.kill)
        self.assertIn(b"member 1 leads", watch.stdout.readline())


if __name__ == "__main__":
    KV_SERVER, KV = (os.path.abspath(path) for path in sys.argv[1:3])
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
