#!/usr/bin/env python3
"""Writes at a follower whose leader fails.

failover_test.py KV_SERVER KV
"""

from processes import await_that
from server_case import ServerCase, main


class FailoverTest(ServerCase):
    def test_forwarded_writes_end_with_the_election_and_not_at_the_deadline(self):
        cluster = self.cluster(3, "--timeout", "3600000", "--election-ticks", "40")
        leader = cluster.leader()
        follower = leader % 3 + 1
        await_that("it follows", lambda: cluster.status(follower)["leader"] == leader)
        session = {"Client-Id": "7", "Client-Sequence": "1", "Client-Since": "1",
                   "If-None-Match": "*"}
        plain, safe = (cluster.connection(cluster.ports[follower], 60) for _ in "12")
        self.addCleanup(plain.close)
        self.addCleanup(safe.close)
        cluster.kill(leader)
        plain.request("PUT", "/plain", "1")
        safe.request("PUT", "/safe", "1", session)
        self.assertEqual(plain.getresponse().status, 504)
        self.assertEqual(safe.getresponse().status, 204)
        self.assertEqual(cluster.retry("GET", "/plain")[0], 404)
        self.assertEqual(cluster.retry("GET", "/safe")[2], b"1")


if __name__ == "__main__":
    main()
