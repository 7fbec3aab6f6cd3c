#!/usr/bin/env python3
"""A retry takes effect at most once, also after its session was evicted.

retries_test.py KV_SERVER KV
"""

import concurrent.futures
import http.server
import threading

from processes import Cluster, await_that
from server_case import ServerCase, main

EVICTING_CLIENTS = 20_000
CONNECTIONS = 50


def session(client, sequence, since):
    return {"Client-Id": client, "Client-Sequence": sequence, "Client-Since": since}


class EvictionTest(ServerCase):
    def position(self, cluster):
        return int(cluster.retry("GET", "/-/members")[1]["Raft-Index"])

    def evict_all(self, cluster):
        def write(first):
            connection = cluster.connection(port, 60)
            since = self.position(cluster)
            for client in range(first, first + EVICTING_CLIENTS // CONNECTIONS):
                connection.request("PUT", "/other", b"", session(client, 1, since))
                self.assertEqual((response := connection.getresponse()).status, 204)
                since = response.headers["Raft-Index"]
                response.read()
            connection.close()

        port = cluster.ports[cluster.leader()]
        with concurrent.futures.ThreadPoolExecutor(CONNECTIONS) as pool:
            list(pool.map(write, range(1000, 1000 * (CONNECTIONS + 1), 1000)))

    def overwritten_writes(self, cluster):
        """Returns the sessions of writes to /owner that have been evicted."""
        writes = [session(client, client, self.position(cluster)) for client in (1, 2)]
        for headers in (*writes, {}, *writes):
            value = "first" if headers else "second"
            self.assertEqual(cluster.retry("PUT", "/owner", value, headers)[0], 204)
        self.evict_all(cluster)
        return writes

    def assert_unknown(self, cluster, writes):
        for member in cluster.processes:
            await_that("it is ready", lambda m=member: cluster.retry("GET", "/owner", members=[m]))
            for headers in writes:
                status, _, body = cluster.ask(member, "PUT", "/owner", "first", headers)
                self.assertEqual((status, b"has no session" in body), (504, True), body)
        self.assertEqual(cluster.retry("GET", "/owner")[2], b"second")
        servers = f"http://127.0.0.1:{cluster.ports[1]}"
        self.assertEqual(self.kv("--servers", servers, "put", "new", "1").returncode, 0)
        future = session(3, 1, self.position(cluster) + 1000)
        self.assertEqual(cluster.retry("PUT", "/owner", "third", future)[0], 400)

    def test_a_late_retry_is_unknown_also_after_a_restart_and_a_restore(self):
        cluster = self.cluster(1, "--snapshot-every", "15000")
        await_that("the checks are on", lambda: cluster.status(1)["checks_sessions"])
        writes = self.overwritten_writes(cluster)
        self.assert_unknown(cluster, writes)
        cluster.kill(1)
        cluster.start(1)
        self.assert_unknown(cluster, writes)
        backup = self.folder / "backup"
        backup.write_bytes(cluster.retry("GET", "/-/backup")[2])
        flags = ("--tick", "50", "--restore", backup)
        (self.folder / "restored").mkdir()
        with Cluster(self.kv_server, self.folder / "restored", 1, flags) as restored:
            self.assert_unknown(restored, writes)

    def test_a_late_retry_is_unknown_while_a_member_has_announced_no_version(self):
        cluster = Cluster(self.kv_server, self.folder, 3, ("--election-ticks", "20"))
        self.addCleanup(cluster.__exit__)
        cluster.start(1)
        cluster.start(2)
        writes = self.overwritten_writes(cluster)
        self.assert_unknown(cluster, writes)

    def test_a_session_needs_a_position(self):
        cluster = self.cluster(1)
        headers = {"Client-Id": "1", "Client-Sequence": "1"}
        status, _, body = cluster.retry("PUT", "/k", b"v", headers)
        self.assertEqual((status, b"needs Client-Since" in body), (400, True))
        self.assertEqual(cluster.retry("GET", "/k")[0], 404)


class Scripted(http.server.BaseHTTPRequestHandler):
    """Responds to writes with the server's `responses`, and records them."""

    def respond(self, status, index):
        self.send_response(status)
        if index:
            self.send_header("Raft-Index", index)
        self.send_header("Content-Length", "0")
        self.send_header("Connection", "close")
        self.end_headers()

    def do_GET(self):
        self.respond(200, "41")

    def do_PUT(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.writes.append(self.headers)
        self.respond(*self.server.responses.pop(0))

    def do_DELETE(self):
        self.do_PUT()

    def log_message(self, *_):
        pass


class ClientTest(ServerCase):
    def put(self, *responses, words=("put", "k", "v")):
        """Returns the exit code of `kv`, and the positions that it sent."""
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Scripted))
        server.responses, server.writes = [*responses, (204, "50")], []
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        url = f"http://127.0.0.1:{server.server_port}"
        code = self.kv("--servers", url, *words).returncode
        return code, [headers["Client-Since"] for headers in server.writes]

    def test_every_attempt_has_the_position_from_before_the_first(self):
        self.assertEqual(self.put((504, None), (503, None)), (0, ["41"] * 3))

    def test_an_evicted_session_ends_with_an_unknown_outcome(self):
        self.assertEqual(self.put((504, "50")), (3, ["41"]))

    def test_a_refusal_does_not_hide_an_earlier_unknown_outcome(self):
        self.assertEqual(self.put((504, None), (421, None))[0], 3)
        self.assertEqual(self.put((504, None), (412, "50"))[0], 1)

    def test_a_membership_change_is_not_refused_after_an_unknown_outcome(self):
        for words in (("add", "4", "http://127.0.0.1:1"), ("remove", "4")):
            for status in (404, 409, 421):
                self.assertEqual(self.put((status, None), words=words)[0], 1)
                self.assertEqual(self.put((504, None), (status, None), words=words)[0], 3)
            self.assertEqual(self.put((504, None), words=words)[0], 0)

    def test_a_write_without_a_session_is_repeated_only_if_it_was_not_done(self):
        self.assertEqual(self.put((422, None), (504, None)), (3, ["41", None]))
        self.assertEqual(self.put((422, None), (503, None)), (0, ["41", None, None]))


if __name__ == "__main__":
    main()
