#!/usr/bin/env python3
"""The service's size limits, from both sides (docs/size-limits.md).

size_limits_test.py KV_SERVER KV
"""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest

from processes import Cluster, await_that

KV_SERVER, KV = map(os.path.abspath, sys.argv[1:3])
VALUE_BYTES_MAX = 8 << 20
KEY_BYTES_MAX = 4096


class SizeLimitsTest(unittest.TestCase):
    def cluster(self, size, *flags):
        directory = tempfile.mkdtemp(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(shutil.rmtree, directory)
        return self.enterContext(Cluster(KV_SERVER, directory, size, flags))

    def test_the_longest_write_is_forwarded_stored_and_read_back(self):
        cluster = self.cluster(3, "--timeout", "30000")
        follower = cluster.leader() % 3 + 1
        key = "/" + "k" * (KEY_BYTES_MAX - 1)
        old, value = "o" * 1024, os.urandom(VALUE_BYTES_MAX)
        self.assertEqual(cluster.retry("PUT", key, old)[0], 204)
        headers = {
            "If-Match": f'"{old}"',
            "Client-Id": str(2**64 - 1),
            "Client-Sequence": str(2**64 - 1),
            "Client-Since": "1",
        }
        self.assertEqual(cluster.retry("PUT", key, value, headers, [follower])[0], 204)
        for member in cluster.ports:
            cluster.kill(member)
        for member in cluster.ports:
            cluster.start(member)
        self.assertTrue(cluster.retry("GET", key)[2] == value)

    def test_one_byte_more_is_refused(self):
        cluster = self.cluster(1)
        longer = {"Content-Length": str(VALUE_BYTES_MAX + 1), "Expect": "100-continue"}
        self.assertEqual(cluster.retry("PUT", "/k", None, longer)[0], 413)
        self.assertEqual(cluster.retry("PUT", "/" + "k" * KEY_BYTES_MAX, "v")[0], 414)
        tag = {"If-Match": '"' + "o" * 16384 + '"'}
        self.assertEqual(cluster.retry("PUT", "/k", "v", tag)[0], 431)
        for size, status in ((4096, 400), (4097, 413)):
            self.assertEqual(cluster.retry("PUT", "/-/members/2", "?" * size)[0], status)
        self.assertEqual(cluster.retry("GET", "/-/kv/?limit=1000")[0], 200)
        self.assertEqual(cluster.retry("GET", "/-/kv/?limit=1001")[0], 400)

    def test_at_the_quota_only_writes_that_do_not_grow_the_store_succeed(self):
        cluster = self.cluster(3, "--quota-bytes", "105000", "--snapshot-every", "5")

        def put(key, size, member=1):
            return cluster.retry("PUT", key, b"x" * size, members=[member])[0]

        self.assertEqual([put(f"/{n}", 10_000) for n in range(11)], [204] * 10 + [507])
        await_that("a snapshot", lambda: cluster.status(2).get("snapshot"))
        cluster.kill(2)
        cluster.start(2)
        for member in cluster.ports:
            self.assertEqual(cluster.retry("GET", "/10", members=[member])[0], 404)
            self.assertEqual(put("/10", 10_000, member), 507)
        self.assertEqual(put("/0", 16_000), 507)
        self.assertEqual(put("/0", 10_001), 204)
        server = f"http://127.0.0.1:{cluster.ports[1]}"
        refused = subprocess.run(
            [KV, "--servers", server, "put", "k", "x" * 10_000],
            capture_output=True,
            text=True,
            check=False,
        )
        self.assertEqual(refused.returncode, 1)
        self.assertIn("--quota-bytes", refused.stderr)
        self.assertEqual(cluster.retry("DELETE", "/-/kv/1", members=[1])[0], 204)
        self.assertEqual(put("/10", 10_000), 204)

    def test_the_quota_counts_the_escapes_of_raftexample_snapshots(self):
        cluster = self.cluster(1, "--quota-bytes", "100000", "--compat", "raftexample")
        statuses = [cluster.retry("PUT", f"/{n}", b"\1" * 5000)[0] for n in range(4)]
        self.assertEqual(statuses, [204, 204, 204, 507])

    def test_overwriting_one_key_keeps_the_directory_bounded(self):
        cluster = self.cluster(1, "--segment-bytes", "1000000")
        for n in range(300):
            value = b"%06d" % n + b"x" * 500_000
            self.assertEqual(cluster.retry("PUT", "/k", value)[0], 204)
        await_that(
            "the log is compacted",
            lambda: len(list(cluster.directory.glob("kv-1/log/*.wal"))) < 45,
        )


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
