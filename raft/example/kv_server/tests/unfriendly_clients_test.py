#!/usr/bin/env python3
"""Clients that are slow, idle, many, or ask for too much cost a server little,
and other clients nothing.

    unfriendly_clients_test.py KV_SERVER
"""

import contextlib
import os
import pathlib
import re
import resource
import select
import shutil
import socket
import sys
import tempfile
import time
import unittest

sys.path.insert(0, str(pathlib.Path("raft/example/kv_server").resolve()))
from processes import Cluster, await_that  # noqa: E402

KV_SERVER = None
IDLE = 10_000
# Of a connection. A server that is built with a sanitizer needs the most of it.
KILOBYTES_MAX = 40
SOON_SECONDS = 5  # In which another client is answered, on a busy machine too.
HEAD = b"GET /-/kv/a HTTP/1.1\r\nHost: localhost\r\n"


class UnfriendlyClientsTest(unittest.TestCase):

    def setUp(self):
        scratch = tempfile.mkdtemp(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(shutil.rmtree, scratch, ignore_errors=True)
        open_files = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE,
                           (open_files[1], open_files[1]))
        self.clients = contextlib.ExitStack()
        self.addCleanup(self.clients.close)
        self.cluster = Cluster(KV_SERVER, scratch, 1)
        self.addCleanup(self.cluster.__exit__)
        self.cluster.start(1)
        self.assertEqual(self.cluster.retry("PUT", "/a", b"1")[0], 204)

    def connect(self):
        return self.clients.enter_context(socket.create_connection(
            ("127.0.0.1", self.cluster.ports[1]), timeout=60))

    def kilobytes(self):
        """What the server has in memory."""
        process = self.cluster.processes[1].pid
        status = pathlib.Path(f"/proc/{process}/status").read_text()
        return int(re.search(r"VmRSS:\s+(\d+) kB", status)[1])

    def assert_others_are_served(self):
        for value in b"2", b"3":
            began = time.monotonic()
            put = self.cluster.ask(1, "PUT", "/a", value)
            got = self.cluster.ask(1, "GET", "/a")
            self.assertLess(time.monotonic() - began, SOON_SECONDS)
            self.assertEqual((put[0], got[2]), (204, value))

    def assert_hears(self, client, status):
        """An answer with that status, and then the end."""
        heard = b""
        with contextlib.suppress(ConnectionResetError):
            while said := client.recv(10_000):
                heard += said
        self.assertIn(b" %d " % status, heard.partition(b"\r\n")[0])

    def test_ten_thousand_idle_clients_are_cheap(self):
        files = resource.getrlimit(resource.RLIMIT_NOFILE)[0]
        self.assertGreater(files, IDLE * 4 // 3, "ulimit -n is too low for this")
        before = self.kilobytes()
        clients = [self.connect() for _ in range(IDLE)]
        for client in clients[::2]:  # These have asked once.
            client.sendall(HEAD + b"\r\n")
        for client in clients[::2]:
            self.assertIn(b"200 OK", client.recv(10_000))
        self.assert_others_are_served()
        self.assertLess(self.kilobytes() - before, IDLE * KILOBYTES_MAX)

    def test_who_says_little_is_sent_away(self):
        clients = [self.connect() for _ in range(300)]
        for client in clients:
            client.sendall(HEAD)

        def all_gone():
            for client in list(clients):
                try:
                    client.sendall(b"X")
                    client.setblocking(False)
                    if client.recv(1000) == b"":
                        clients.remove(client)
                    client.setblocking(True)
                except BlockingIOError:
                    client.setblocking(True)
                except ConnectionError:
                    clients.remove(client)
            time.sleep(0.2)
            return not clients
        self.assert_others_are_served()
        await_that("clients that never end a request are gone", all_gone)

    def test_bodies_that_never_end_share_one_bound(self):
        put = HEAD.replace(b"GET", b"PUT") + b"Content-Length: 8000000\r\n\r\n"
        clients = []
        refused = []
        while not refused:
            self.assertLess(len(clients), 40)
            clients.append(self.connect())
            clients[-1].sendall(put + b"x" * 7_000_000)
            for client in clients:
                client.sendall(b"x")
            refused = select.select(clients, [], [], 0)[0]
        self.assert_hears(refused[0], 503)
        self.assertGreater(len(clients), (48 << 20) // 7_000_000)
        self.assert_others_are_served()

    def test_who_announces_too_much_is_not_asked_to_send_it(self):
        client = self.connect()
        client.sendall(HEAD + b"Content-Length: 100000000000\r\n"
                       b"Expect: 100-continue\r\n\r\n")
        self.assert_hears(client, 413)

    def test_who_asks_for_too_much_is_refused(self):
        before = self.kilobytes()
        client = self.connect()
        with contextlib.suppress(ConnectionError):
            client.sendall(HEAD + b"X: " + b"x" * 50_000_000)
        self.assert_hears(client, 431)
        put = HEAD.replace(b"GET", b"PUT")
        for length in (b"Content-Length: 100000000000\r\n\r\n",
                       b"Transfer-Encoding: chunked\r\n\r\n10000000\r\n"):
            client = self.connect()
            with contextlib.suppress(ConnectionError):
                client.sendall(put + length + b"x" * 200_000_000)
            self.assert_hears(client, 413)
        self.assert_others_are_served()
        self.assertLess(self.kilobytes() - before, 100_000)


if __name__ == "__main__":
    KV_SERVER = os.path.abspath(sys.argv[1])
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
