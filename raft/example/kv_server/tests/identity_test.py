#!/usr/bin/env python3
"""Operator mistakes with data directories and addresses lose no write.

identity_test.py KV_SERVER
"""

import json
import os
import shutil
import sys
import tempfile
import unittest

from processes import AWAIT_SECONDS, Cluster, await_that

KV_SERVER = os.path.abspath(sys.argv[1])
FAST = ("--tick", "30", "--segment-bytes", "65536", "--timeout", "1500")


class IdentityTest(unittest.TestCase):
    def cluster(self, size=3, *flags):
        """A cluster that is not started yet."""
        directory = tempfile.mkdtemp(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(shutil.rmtree, directory)
        cluster = Cluster(KV_SERVER, directory, size, FAST + flags)
        self.addCleanup(cluster.__exit__)
        return cluster

    def founded(self, size=3, *flags):
        cluster = self.cluster(size, *flags).__enter__()
        for member in cluster.ports:
            self.ids(cluster, member, size)
        return cluster

    def ids(self, cluster, member, count):
        """The member's ids, once it knows `count` data directories."""

        def look():
            answer = cluster.ask(member, "GET", "/-/identity")
            ids = answer and answer[0] == 200 and json.loads(answer[2])
            return ids and len(ids["members"]) == count and ids

        return await_that(f"member {member} knows {count} directories", look)

    def put(self, cluster, key, value, members=None):
        answer = cluster.retry("PUT", key, value, members=members)
        self.assertEqual(answer[0], 204)

    def add(self, cluster, member, address):
        answer = cluster.retry(
            "PUT", f"/-/members/{member}?learner", address, members=[cluster.leader()]
        )
        self.assertEqual(answer[0], 204, answer)

    def wipe(self, cluster, member):
        cluster.kill(member)
        shutil.rmtree(cluster.directory / f"kv-{member}")

    def assert_logs(self, cluster, member, text):
        await_that(text, lambda: text in cluster.log(member).read_text())

    def assert_exits(self, cluster, member, code, text):
        self.assertEqual(cluster.processes[member].wait(AWAIT_SECONDS), code)
        self.assertIn(text, cluster.log(member).read_text().splitlines()[-1])

    def assert_not_ready(self, cluster, member):
        answer = await_that("an answer", lambda: cluster.ask(member, "GET", "/-/readyz"))
        self.assertEqual(answer[0], 503)

    def test_a_wiped_member_stops_for_good_and_the_write_survives(self):
        for flags in ((), ("--join",)):
            cluster = self.founded()
            cluster.kill(3)
            self.put(cluster, "/k", b"acknowledged")
            cluster.kill(1)
            self.wipe(cluster, 2)
            cluster.start(2, *flags)
            cluster.start(3)
            self.assert_exits(cluster, 2, 1, "remove member 2")
            cluster.start(2, *flags)
            self.assert_exits(cluster, 2, 2, "remove member 2")
            self.assert_not_ready(cluster, 3)
            cluster.start(1)
            self.assertEqual(cluster.retry("GET", "/k")[2], b"acknowledged")
            cluster.__exit__()

    def test_a_wiped_founder_stops_although_it_derives_another_id(self):
        cluster = self.founded()
        self.wipe(cluster, 3)
        cluster.add_ports(4)
        cluster.start(3)
        self.assert_exits(cluster, 3, 1, "knows it by another data directory")

    def test_a_joiner_learns_from_a_leader_that_joined_after_they_met(self):
        cluster = self.founded(1)
        addresses = {member: cluster.add_ports(member) for member in (2, 3)}
        for member in addresses:
            cluster.start(member, "--join")
        self.assert_logs(cluster, 3, "connected to node 2's msgapp stream")
        self.add(cluster, 2, addresses[2])
        for step in ("promote", "lead"):
            target = f"/-/members/2/{step}"
            await_that(
                step, lambda t=target: cluster.retry("POST", t, members=[1])[0] == 204
            )
        self.add(cluster, 3, addresses[3])
        self.assertEqual(
            self.ids(cluster, 3, 3)["cluster"], self.ids(cluster, 1, 3)["cluster"]
        )

    def test_a_wrong_address_does_not_connect_two_clusters(self):
        a = self.founded()
        b = self.cluster()
        b.peers[3] = a.peers[3]
        b.start(1)
        b.start(2)
        self.put(b, "/k", b"meant for B")
        self.assert_logs(b, 1, "peer 3 is refused: it belongs to another cluster")
        self.assert_logs(a, 3, "peer 1 is refused: it belongs to another cluster")
        self.assertEqual(a.retry("GET", "/k", members=[3])[0], 404)

    def test_a_member_started_without_join_is_refused_until_it_joins(self):
        for flags in ((), ("--cluster-id", "7")):
            cluster = self.founded(3, *flags)
            self.put(cluster, "/k", b"v")
            self.add(cluster, 4, cluster.add_ports(4))
            cluster.start(4)
            self.assert_logs(cluster, 4, "must join from a new data directory")
            self.assert_logs(cluster, 1, "peer 4 is refused")
            self.assert_not_ready(cluster, 4)
            self.wipe(cluster, 4)
            cluster.start(4, "--join")
            self.assertEqual(cluster.retry("GET", "/k", members=[4])[2], b"v")
            cluster.__exit__()

    def test_a_server_that_ran_alone_is_refused(self):
        cluster = self.founded(1)
        self.put(cluster, "/k", b"of the cluster")
        address = cluster.add_ports(2)
        both, cluster.peers = cluster.peers, {2: address}
        cluster.start(2)
        self.put(cluster, "/k", b"of the trial", members=[2])
        cluster.kill(2)
        cluster.peers = both
        self.add(cluster, 2, address)
        cluster.start(2, "--join")
        self.assert_logs(cluster, 1, "peer 2 is refused")
        self.assert_logs(cluster, 2, "peer 1 is refused")
        self.assertEqual(cluster.retry("GET", "/k", members=[1])[2], b"of the cluster")

    def test_a_member_of_an_earlier_founding_is_not_ready(self):
        cluster = self.founded()
        cluster.kill(3)
        for member in (1, 2):
            self.wipe(cluster, member)
        for member in (1, 2):
            cluster.start(member)
        for member in (1, 2):
            self.ids(cluster, member, 2)
        cluster.start(3)
        for member in (1, 3):
            self.assert_logs(cluster, member, "was created again")
        self.assert_not_ready(cluster, 3)

    def test_a_joiner_learns_and_stores_the_ids(self):
        for flags in ((), ("--cluster-id", "0x77")):
            cluster = self.founded(1, *flags)
            self.add(cluster, 2, cluster.add_ports(2))
            cluster.flags = list(FAST)
            cluster.start(2, "--join")
            first, second = (self.ids(cluster, member, 2) for member in (1, 2))
            self.assertEqual(first["cluster"] == "0x77", bool(flags))
            self.assertNotEqual(first["cluster"], "0x1000")
            self.assertEqual({**first, "directory": second["directory"]}, second)
            self.assertEqual(cluster.stop(2), 0)
            cluster.kill(1)
            cluster.start(2)
            self.assertEqual(self.ids(cluster, 2, 2), second)

    def test_a_joiner_may_later_name_the_id_that_it_has_learned(self):
        cluster = self.founded(1, "--cluster-id", "0x1000")
        self.add(cluster, 2, cluster.add_ports(2))
        cluster.flags = list(FAST)
        cluster.start(2, "--join")
        learned = self.ids(cluster, 2, 2)
        self.assertEqual(cluster.stop(2), 0)
        cluster.start(2, "--join", "--cluster-id", "0x1000")
        self.assertEqual(self.ids(cluster, 2, 2), learned)

    def test_a_joiner_with_another_explicit_id_is_refused(self):
        cluster = self.founded(1)
        self.add(cluster, 2, cluster.add_ports(2))
        cluster.start(2, "--join", "--cluster-id", "0x77")
        self.assert_logs(cluster, 2, "this member's is 0x77")

    def test_an_explicit_id_cannot_replace_a_derived_one(self):
        cluster = self.founded(1)
        cluster.kill(1)
        cluster.start(1, "--cluster-id", "0x1000")
        self.assert_exits(cluster, 1, 2, "start without one")

    def test_a_wipe_is_noticed_although_an_initial_member_has_never_started(self):
        cluster = self.cluster(3, "--cluster-id", "7")
        cluster.start(1)
        cluster.start(2)
        self.ids(cluster, 1, 2)
        self.wipe(cluster, 2)
        cluster.start(2)
        self.assert_exits(cluster, 2, 1, "has lost entries or votes")

    def test_adding_or_dropping_compat_creates_no_second_store(self):
        compat = ("--compat", "raftexample")
        for first, second in ((compat, ()), ((), compat)):
            cluster = self.cluster(1)
            cluster.start(1, *first)
            self.put(cluster, "/k", b"v")
            cluster.kill(1)
            before = sorted(cluster.directory.iterdir())
            cluster.start(1, *second)
            self.assert_exits(cluster, 1, 2, "would create an empty one")
            self.assertEqual(sorted(cluster.directory.iterdir()), before)
            cluster.start(1, *first)
            self.assertEqual(cluster.retry("GET", "/k")[2], b"v")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
