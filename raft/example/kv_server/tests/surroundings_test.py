#!/usr/bin/env python3
"""The server and the client among failing readers, proxies and caches.

surroundings_test.py KV_SERVER KV
"""

import contextlib
import os
import re
import socket
import subprocess

from processes import Cluster, await_that
from server_case import ServerCase, exchange, main

DROPPED = re.compile(rb"^raftproof_log_lines_dropped_total (\d+)$", re.MULTILINE)


class SurroundingsTest(ServerCase):
    def logging_to_a_pipe(self, *flags):
        """Returns a cluster of one, and the reading end of its log."""
        cluster = Cluster(self.kv_server, self.folder, 1, ("--tick", "20", *flags))
        os.mkfifo(cluster.log(1))
        reader = os.fdopen(os.open(cluster.log(1), os.O_RDONLY | os.O_NONBLOCK), "rb", 0)
        self.addCleanup(reader.close)
        return cluster, reader

    def dropped(self, cluster):
        return int(DROPPED.search(cluster.retry("GET", "/-/metrics")[2])[1])

    def test_a_log_reader_that_exits_costs_lines_which_are_counted(self):
        cluster, reader = self.logging_to_a_pipe("--compat", "raftexample")
        self.enterContext(cluster)
        reader.close()
        self.assertEqual(cluster.retry("PUT", "/k", b"v")[0], 204)
        # A second voter that never starts makes the leader log its troubles.
        cluster.retry("PUT", "/-/members/2", cluster.add_ports(2))
        await_that("dropped lines", lambda: self.dropped(cluster))
        with open(cluster.log(1), "rb") as again:
            self.assertTrue(any(b"log lines were dropped" in line for line in again))
        self.assertEqual(cluster.stop(1), 0)

    def test_a_member_stops_although_its_log_is_full(self):
        cluster, _ = self.logging_to_a_pipe()
        with open(os.open(cluster.log(1), os.O_WRONLY | os.O_NONBLOCK), "wb", 0) as pipe:
            while pipe.write(b"x" * 4096):
                pass
        self.enterContext(cluster)
        self.assertEqual(cluster.retry("PUT", "/k", b"v")[0], 204)
        self.assertEqual(cluster.stop(1), 0)

    def test_livez_fails_while_the_loop_is_stuck(self):
        # The loop writes the recording, and blocks once the pipe is full.
        recording = self.folder / "recording"
        os.mkfifo(recording)
        reader = os.open(recording, os.O_RDWR | os.O_NONBLOCK)
        self.addCleanup(os.close, reader)
        os.write(reader, b"\n")
        cluster = self.cluster(1, "--record", str(recording))
        with contextlib.suppress(BlockingIOError):
            while os.write(reader, b"x"):
                pass
        cluster.ask(1, "PUT", "/k", b"v", patience=0.5)
        await_that("503", lambda: cluster.ask(1, "GET", "/-/livez")[0] == 503)
        self.assertEqual(cluster.ask(1, "GET", "/-/status")[0], 503)

        def is_live_again():
            with contextlib.suppress(BlockingIOError):
                os.read(reader, 1 << 20)
            return cluster.ask(1, "GET", "/-/livez")[0] == 200

        await_that("200", is_live_again)

    def test_no_read_may_be_cached(self):
        cluster = self.cluster(1)
        for target in ("/ready", "/absent", "/-/kv/ready", "/-/kv/?prefix=",
                       "/-/members", "/-/status", "/-/readyz", "/-/hash", "/-/backup"):
            for method in ("GET", "HEAD"):
                headers = cluster.retry(method, target)[1]
                self.assertEqual(headers["Cache-Control"], "no-store", target)

    def test_an_http_10_client_gets_the_length_of_a_backup(self):
        cluster = self.cluster(1)
        cluster.retry("PUT", "/large", b"x" * (3 << 20))
        with socket.create_connection(("127.0.0.1", cluster.ports[1]), 60) as stream:
            status, headers, body = exchange(stream, b"GET /-/backup HTTP/1.0\r\n\r\n")
            self.assertEqual((status, int(headers["Content-Length"])), (200, len(body)))
            self.assertGreater(len(body), 3 << 20)
            self.assertEqual(stream.recv(1), b"")

    def test_output_that_cannot_be_written_is_a_failure(self):
        cluster = self.cluster(1)
        cluster.retry("PUT", "/small", b"x")
        cluster.retry("PUT", "/large", b"x" * 100_000)
        client = self.kv_client, "--servers", f"http://127.0.0.1:{cluster.ports[1]}"
        for command in (
            *((*client, *words.split()) for words in (
                "get small", "get large", "list", "list --json", "members", "status",
                "check", "watch-leader", "--help", "--version")),
            (self.kv_server, "--help"),
            (self.kv_server, "--version"),
        ):
            with open("/dev/full", "wb") as full:
                done = subprocess.run(command, stdout=full, stderr=subprocess.PIPE,
                                      timeout=60, check=False)
            self.assertGreater(done.returncode, 0, command)
            self.assertIn(b"cannot write to standard output", done.stderr, command)


if __name__ == "__main__":
    main()
