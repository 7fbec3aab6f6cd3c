#!/usr/bin/env python3
"""Small requests with large effects stay within 256 MiB above the store, and
the default quota keeps the store within the memory.

memory_test.py KV_SERVER KV
"""

import collections
import concurrent.futures
import hashlib
import json
import pathlib
import re
import resource
import socket
import tempfile
import time

from processes import Cluster
from server_case import ServerCase, main

MIB = 1 << 20
VALUE = b"x" * (8 * MIB)
PEAK_BYTES = len(VALUE) + 256 * MIB
# The cap also counts memory that is mapped and never used.
CAP_BYTES = 1024 * MIB
CLIENTS = 150


class LimitedCase(ServerCase):
    def setUp(self):
        super().setUp()
        if re.search(rb"__[at]san_init", pathlib.Path(self.kv_server).read_bytes()):
            self.skipTest("a sanitizer maps terabytes, and keeps freed memory")


class DefaultQuotaTest(LimitedCase):
    def limited(self, option):
        """Returns a member that `ulimit` restricts to 300 MiB."""
        script = self.folder / "limited"
        script.write_text(f'#!/bin/sh\nulimit {option} 307200\nexec "{self.kv_server}" "$@"\n')
        script.chmod(0o700)
        cluster = Cluster(script, tempfile.mkdtemp(dir=self.folder), 1, ("--tick", "50"))
        self.addCleanup(cluster.__exit__)
        return cluster

    def test_a_member_refuses_writes_before_its_memory_ends_and_restarts(self):
        for option in ("-d", "-v"):
            cluster = self.limited(option).__enter__()

            def put(key, cluster=cluster):
                return cluster.retry("PUT", f"/{key}", bytes(MIB))[0]

            with concurrent.futures.ThreadPoolExecutor(30) as pool:
                statuses = list(pool.map(put, range(320)))
            self.assertEqual(set(statuses), {204, 507})
            self.assertLess(statuses.count(204), 21)
            cluster.kill(1)
            cluster.start(1)
            for key, status in enumerate(statuses):
                found = cluster.retry("HEAD", f"/{key}")[0]
                self.assertEqual(found, 200 if status == 204 else 404)

    def test_a_store_above_the_default_serves_reads_and_deletes(self):
        cluster = self.limited("-d")
        cluster.start(1, "--quota-bytes", str(100 * MIB))
        for key in range(30):
            self.assertEqual(cluster.retry("PUT", f"/{key}", bytes(MIB))[0], 204)
        cluster.kill(1)
        cluster.start(1)
        self.assertEqual(len(cluster.retry("GET", "/29")[2]), MIB)
        status, _, body = cluster.retry("PUT", "/new", "v")
        self.assertEqual((status, b"--quota-bytes" in body), (507, True))
        for key in range(15):
            url = f"http://127.0.0.1:{cluster.ports[1]}"
            self.assertEqual(self.kv("--servers", url, "delete", str(key)).returncode, 0)
        self.assertEqual(cluster.retry("PUT", "/new", "v")[0], 204)


class MemoryTest(LimitedCase):
    def setUp(self):
        super().setUp()
        self.members = self.capped(lambda: self.cluster(1, "--timeout", "60000"))
        self.assertEqual(self.members.retry("PUT", "/-/kv/big", VALUE)[0], 204)

    @staticmethod
    def capped(start):
        limits = resource.getrlimit(resource.RLIMIT_DATA)
        resource.setrlimit(resource.RLIMIT_DATA, (CAP_BYTES, limits[1]))
        try:
            return start()
        finally:
            resource.setrlimit(resource.RLIMIT_DATA, limits)

    def tearDown(self):
        self.assertTrue(self.members.runs(1), self.members.log(1).read_text()[-500:])
        status = pathlib.Path(f"/proc/{self.members.processes[1].pid}/status")
        peak = int(re.search(r"VmHWM:\s*(\d+)", status.read_text())[1]) << 10
        print(f"{self.id()}: peak of {peak // MIB} MiB")
        self.assertLess(peak, PEAK_BYTES)

    def at_once(self, count, method, target, body=None, headers=None):
        """Counts the statuses, each with its ETag."""
        def ask(_):
            answer = self.members.ask(1, method, target, body, headers, patience=60)
            return answer and (answer[0], answer[1]["ETag"])
        with concurrent.futures.ThreadPoolExecutor(min(count, CLIENTS)) as pool:
            return collections.Counter(pool.map(ask, range(count)))

    def without_reading(self, count, target):
        """Returns the sockets and the statuses of clients that read nothing else."""
        address = ("127.0.0.1", self.members.ports[1])
        streams = [self.enterContext(socket.create_connection(address, timeout=60))
                   for _ in range(count)]
        for stream in streams:
            stream.sendall(f"GET {target} HTTP/1.1\r\n\r\n".encode())
        return streams, {int(stream.recv(12)[9:]) for stream in streams}

    def test_refused_writes_and_their_replay(self):
        tag = f'"%sha256-{hashlib.sha256(VALUE).hexdigest()}"'
        self.assertEqual(
            self.at_once(1000, "PUT", "/-/kv/big", b"y", {"If-None-Match": "*"}),
            {(412, tag): 1000})
        self.members.kill(1)
        self.capped(lambda: self.members.start(1))
        self.assertTrue(self.members.retry("GET", "/-/kv/big")[2] == VALUE)

    def test_concurrent_head_requests_all_succeed(self):
        (status, _), = self.at_once(CLIENTS, "HEAD", "/-/kv/big")
        self.assertEqual(status, 200)

    def test_clients_that_do_not_read_their_values(self):
        _, statuses = self.without_reading(CLIENTS, "/-/kv/big")
        self.assertEqual(statuses, {200, 503})

    def test_lists_that_grow_sixfold_as_json(self):
        self.members.retry("PUT", "/-/kv/big", b"\x01" * len(VALUE))
        listed = json.loads(self.members.retry("GET", "/-/kv/?prefix=b")[2])
        self.assertTrue(listed["pairs"][0]["value"] == "\x01" * len(VALUE))
        # After 10 s, new responses displace those of slow clients.
        slow, statuses = self.without_reading(2, "/-/kv/?prefix=b")
        self.assertEqual(statuses - {503}, {200})
        for _ in range(110):
            time.sleep(0.1)
            for stream in slow:
                stream.recv(16 << 10)
        _, statuses = self.without_reading(4, "/-/kv/?prefix=b")
        # A slow server disconnects the first clients instead of refusing the last.
        self.assertEqual(statuses - {503}, {200})

    def test_concurrent_overwrites(self):
        statuses = self.at_once(60, "PUT", "/-/kv/big", VALUE)
        self.assertIn((204, None), statuses)
        self.assertLessEqual(set(statuses), {(204, None), (503, None)})

    def test_entries_that_have_left_the_cache_are_freed(self):
        for _ in range(40):
            self.assertEqual(self.members.retry("PUT", "/-/kv/big", VALUE)[0], 204)


if __name__ == "__main__":
    main()
