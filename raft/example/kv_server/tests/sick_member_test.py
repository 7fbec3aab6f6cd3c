#!/usr/bin/env python3
"""One member is sick rather than dead, or cannot be dialled.

sick_member_test.py KV_SERVER KV
"""

import concurrent.futures
import socket
import threading

from processes import await_that, free_ports
from server_case import ServerCase, main

# This file system takes its faults from the file kv-ID.faults.
FAULTY_DISKS = ("--unsynced-in-memory", "1")


class SickMemberTest(ServerCase):
    def set_fault(self, member, fault):
        file = self.folder / f"kv-{member}.faults"
        file.write_text(fault)
        return file

    def kv_at(self, cluster, members, *arguments):
        urls = [f"http://127.0.0.1:{cluster.ports[member]}" for member in members]
        return self.kv("--servers", ",".join(urls), "--timeout", "50000", *arguments)

    def await_complaint(self, cluster, member, text):
        await_that(text, lambda: text in cluster.status(member).get("complaint", ""))
        await_that(f"{text} in the log", lambda: text in cluster.log(member).read_text())
        return cluster.status(member)["complaint"]

    def test_a_leader_whose_fsync_hangs_yields_and_can_be_removed(self):
        cluster = self.cluster(3, *FAULTY_DISKS)
        sick = cluster.leader()
        others = [member for member in cluster.ports if member != sick]
        self.set_fault(sick, "hang")
        self.assertEqual(cluster.retry("PUT", "/a", b"1", members=others)[0], 204)
        self.await_complaint(cluster, sick, "has not completed a write")
        cluster.leader(other_than=sick)
        self.assertRegex(cluster.log(sick).read_text(),
                         r"transferring leadership to member \d, because the disk")
        removed = self.kv_at(cluster, others, "remove", str(sick))
        self.assertEqual(removed.returncode, 0, removed.stderr)

    def test_a_full_leader_yields_and_kv_names_it(self):
        cluster = self.cluster(3, *FAULTY_DISKS)
        sick = cluster.leader()
        fault = self.set_fault(sick, "low")
        healthy = cluster.leader(other_than=sick)
        self.await_complaint(cluster, sick, "nearly full")
        name = f":{cluster.ports[sick]}: a disk is nearly full"
        done = self.kv_at(cluster, [sick, healthy], "put", "k", "v")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn(name, done.stderr.decode())
        done = self.kv_at(cluster, [sick], "put", "k", "other")
        self.assertEqual(done.returncode, 1)
        self.assertIn(name, done.stderr.decode())
        fault.unlink()
        await_that("recovery", lambda: cluster.retry("PUT", "/b", b"", members=[sick])[0] == 204)
        self.assertEqual(self.kv_at(cluster, [sick], "get", "k").stdout, b"v")

    def test_kv_gives_up_when_every_member_is_full(self):
        cluster = self.cluster(3, *FAULTY_DISKS)
        for member in cluster.ports:
            self.set_fault(member, "low")
        for member in cluster.ports:
            self.await_complaint(cluster, member, "nearly full")
        done = self.kv_at(cluster, cluster.ports, "put", "k", "v")
        self.assertEqual(done.returncode, 1)
        for port in cluster.ports.values():
            self.assertIn(f":{port}: a disk", done.stderr.decode())

    def test_a_stopping_leader_passes_over_a_full_member(self):
        cluster = self.cluster(3, *FAULTY_DISKS)
        leader = cluster.leader()
        full, healthy = (member for member in cluster.ports if member != leader)
        self.set_fault(full, "low")
        self.await_complaint(cluster, full, "nearly full")
        self.assertEqual(cluster.stop(leader), 0)
        self.assertEqual(cluster.leader(), healthy)

    def test_a_learner_that_nobody_can_dial_is_not_promoted(self):
        cluster = self.cluster(1, "--snapshot-every", "100")
        right = cluster.add_ports(2)
        wrong = f"http://127.0.0.1:{free_ports(1)[0]}"
        self.assertEqual(cluster.retry("PUT", "/-/members/2?learner", wrong)[0], 204)
        cluster.start(2, "--join")
        cluster.retry("GET", "/ready", members=[2])
        refused = self.kv_at(cluster, [1], "promote", "2")
        self.assertEqual(refused.returncode, 1)
        self.assertIn(b"not reachable at its address", refused.stderr)
        self.await_complaint(cluster, 1, "kv update 2 URL")
        cluster.kill(2)
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            while cluster.status(1)["first"] < 50:
                list(pool.map(lambda _: cluster.retry("PUT", "/k", b""), range(400)))
        cluster.start(2, "--join")
        self.await_complaint(cluster, 1, "member 2 needs a snapshot")
        self.assertEqual(self.kv_at(cluster, [1], "update", "2", right).returncode, 0)
        await_that("the promotion",
                   lambda: self.kv_at(cluster, [1], "promote", "2").returncode == 0)

    def test_force_is_advised_only_if_no_missing_member_answers(self):
        cluster = self.cluster(2)
        cluster.kill(2)
        self.await_complaint(cluster, 1, "--force-new-cluster")
        port = int(cluster.peers[2].rpartition(":")[2])
        listener = self.enterContext(socket.create_server(("127.0.0.1", port)))
        self.addCleanup(listener.shutdown, socket.SHUT_RDWR)

        def answer_with_a_tls_alert():
            try:
                while True:
                    with listener.accept()[0] as connection:
                        connection.sendall(b"\x15\x03\x03\x00\x02\x02\x46")
            except OSError:
                return
        threading.Thread(target=answer_with_a_tls_alert, daemon=True).start()
        complaint = self.await_complaint(cluster, 1, "address of member 2 answers")
        self.assertNotIn("force", complaint)


if __name__ == "__main__":
    main()
