#!/usr/bin/env python3
"""Who may do what (docs/security.md): certificates, their renewal, web pages.

access_test.py KV_SERVER KV
"""

import http.client
import http.server
import json
import re
import shutil
import signal
import socket
import ssl
import subprocess
import threading
import time

from processes import Cluster, await_that, free_ports
from server_case import ServerCase, exchange, main

HERE = "subjectAltName=IP:127.0.0.1"
CLIENT_ONLY = "extendedKeyUsage=clientAuth"
AUTHORITY = ("basicConstraints=critical,CA:TRUE", "keyUsage=keyCertSign")
AS_MEMBER_2 = {
    "X-Server-From": "2",
    "X-Server-Version": "3.4.23",
    "X-Min-Cluster-Version": "3.0.0",
    "X-Etcd-Cluster-ID": "1000",
    "X-Raft-To": "1",
}
HEARTBEAT_OF_TERM_100 = bytes([8, 8, 16, 1, 24, 2, 32, 100])


def openssl(*arguments):
    subprocess.run(["openssl", *arguments], check=True, capture_output=True)


class TlsCluster(Cluster):
    """Asks with the certificate named `shown`."""

    def __init__(self, case, size, flags):
        super().__init__(case.kv_server, case.folder, size, ("--tick", "50", *flags))
        self.peers = {i: "https" + url[4:] for i, url in self.peers.items()}
        self.case = case
        self.shown = "app"

    def connection(self, port, patience):
        context = self.case.context(self.shown)
        return http.client.HTTPSConnection(
            "127.0.0.1", port, timeout=patience, context=context
        )


class TlsCase(ServerCase):
    def setUp(self):
        super().setUp()
        self.trusted = self.folder / "trusted.pem"
        self.issue("ca", None, *AUTHORITY)
        self.issue("member", "ca", HERE)
        self.issue("app", "ca", HERE, CLIENT_ONLY)

    def pem(self, name):
        return str(self.folder / f"{name}.pem")

    def key(self, name):
        return str(self.folder / f"{name}.key")

    def issue(self, name, issuer, *extensions, days=1):
        """A root certificate, whose issuer is None, is trusted by the test."""
        if AUTHORITY[0] not in extensions:
            extensions += ("basicConstraints=CA:FALSE",)
        openssl(
            *("req", "-x509", "-nodes", "-newkey", "ed25519", "-config", "/dev/null"),
            *("-subj", f"/CN={name}", "-days", str(days)),
            *("-keyout", self.key(name), "-out", self.pem(name)),
            *(("-CA", self.pem(issuer), "-CAkey", self.key(issuer)) if issuer else ()),
            *(word for one in extensions for word in ("-addext", one)),
        )
        if AUTHORITY[0] in extensions:
            with open(self.trusted, "a") as trusted, open(self.pem(name)) as own:
                trusted.write(own.read())

    def flags(self, name, authority="ca", prefix="--tls"):
        files = {"cert": self.pem(name), "key": self.key(name), "ca": self.pem(authority)}
        return [word for end, path in files.items() for word in (f"{prefix}-{end}", path)]

    def context(self, shown):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.options &= ~ssl.OP_IGNORE_UNEXPECTED_EOF
        context.load_verify_locations(self.trusted)
        context.load_cert_chain(self.pem(shown), self.key(shown))
        return context

    def start(self, size, *flags, shown="app"):
        cluster = self.enterContext(TlsCluster(self, size, flags))
        cluster.shown = shown
        self.assertEqual(cluster.retry("PUT", "/a", "1")[0], 204)
        return cluster

    def connect(self, port, shown="app"):
        return self.enterContext(
            self.context(shown).wrap_socket(
                socket.create_connection(("127.0.0.1", port), 60),
                server_hostname="127.0.0.1",
                suppress_ragged_eofs=False,
            )
        )

    def as_peer(self, cluster, shown, method, target, body=None):
        """Returns the status at member 1's peer port; None without a handshake."""
        port = int(cluster.peers[1].rsplit(":", 1)[1])
        connection = http.client.HTTPSConnection(
            "127.0.0.1", port, timeout=60, context=self.context(shown)
        )
        self.addCleanup(connection.close)
        try:
            connection.request(method, target, body, AS_MEMBER_2)
            return connection.getresponse().status
        except (ssl.SSLError, ConnectionError):
            return None


class PeersTest(TlsCase):
    def test_only_the_certificate_of_a_member_is_a_peer(self):
        self.issue("elsewhere", "ca", "subjectAltName=IP:127.0.0.2")
        flags = ("--cluster-id", "0x1000", *self.flags("member"))
        cluster = TlsCluster(self, 2, flags)
        self.addCleanup(cluster.__exit__)
        cluster.start(1)
        await_that("member 1 serves", lambda: cluster.status(1))
        post = ("POST", "/raft", HEARTBEAT_OF_TERM_100)
        for shown in ("app", "elsewhere"):
            for request in (
                post,
                ("GET", "/raft/stream/message/2"),
                ("POST", "/raft/application", b""),
            ):
                self.assertEqual(self.as_peer(cluster, shown, *request), 412)
        self.assertLess(cluster.status(1)["term"], 100)
        self.assertIn("refused 'CN=app' as a peer", cluster.log(1).read_text())
        self.assertEqual(self.as_peer(cluster, "member", *post), 204)
        await_that("the term moves", lambda: cluster.status(1)["term"] >= 100)

    def test_a_peer_authority_keeps_out_all_certificates_of_the_clients(self):
        self.issue("peers", None, *AUTHORITY)
        self.issue("peer", "peers", HERE)
        for flags in (
            self.flags("member") + self.flags("peer", "peers", "--peer-tls"),
            [*self.flags("peer"), "--peer-tls-ca", self.pem("peers")],
        ):
            with TlsCluster(self, 2, flags) as cluster:
                self.assertEqual(cluster.retry("PUT", "/a", "1")[0], 204)
                follower = 3 - cluster.leader()
                self.assertEqual(cluster.retry("PUT", "/a", "2", members=[follower])[0], 204)
                self.assertIsNone(self.as_peer(cluster, "member", "GET", "/raft/probing"))
                self.assertEqual(self.as_peer(cluster, "peer", "GET", "/raft/probing"), 200)
            for member in (1, 2):
                shutil.rmtree(self.folder / f"kv-{member}")

    def test_an_intermediate_can_be_the_authority(self):
        self.issue("intermediate", "ca", *AUTHORITY)
        self.issue("leaf", "intermediate", HERE)
        cluster = self.start(2, *self.flags("leaf", "intermediate"), shown="leaf")
        cluster.shown = "app"  # Signed by the root only.
        self.assertIsNone(cluster.ask(1, "GET", "/a"))

    def test_a_certificate_that_peers_would_refuse_does_not_start(self):
        self.issue("server", "ca", HERE, "extendedKeyUsage=serverAuth")
        self.issue("wrong", "ca", "subjectAltName=DNS:other.test")
        self.issue("locked", "ca", HERE)
        openssl(
            *("pkey", "-in", self.key("member"), "-out", self.key("locked")),
            *("-aes256", "-passout", "pass:secret"),
        )
        own = ("--cluster", f"https://127.0.0.1:{free_ports(1)[0]}", "--port", "0")
        for name, more, reason in (
            ("app", (), "does not allow server authentication"),
            ("server", (), "does not allow client authentication"),
            ("wrong", (), "is not for 127.0.0.1"),
            ("locked", (), "is encrypted"),
            ("member", ("--advertise", "https://127.0.0.2:1"), "is not for 127.0.0.2"),
            ("member", ("--advertise", "http://127.0.0.1:1"), "expected https://"),
            ("member", ("--admin-names", ""), "--admin-names"),
            ("member", ("--peer-tls-ca", ""), "--peer-tls-ca"),
        ):
            self.assertIn(reason, self.refusal_at_start(*own, *self.flags(name), *more))
        self.assertIn("--tls-cert", self.refusal_at_start("--admin-names", "a"))


class AdministratorsTest(TlsCase):
    def test_the_first_member_checks_the_name(self):
        self.issue("root", "ca", CLIENT_ONLY)
        self.issue("bot", "ca", CLIENT_ONLY, "subjectAltName=URI:spiffe://test/ops")
        names = ("--admin-names", "root,spiffe://test/ops")
        members = ("--peer-tls-ca", self.pem("member"))
        cluster = self.start(2, *self.flags("member"), *members, *names)
        url = cluster.add_ports(9).replace("http:", "https:")
        for cluster.shown in ("app", "member"):
            for member in (1, 2):
                for request in (
                    ("PUT", "/-/members/9?learner", url),
                    ("DELETE", "/-/members/2"),
                    ("POST", "/-/members/2/promote"),
                    ("POST", "/-/members/2/lead"),
                    ("POST", "/-/members/2/address", url),
                    ("GET", "/-/backup"),
                ):
                    self.assertEqual(cluster.ask(member, *request)[0], 403, request)
        self.assertEqual(len(json.loads(cluster.retry("GET", "/-/members")[2])), 2)
        cluster.shown = "root"
        add = ("PUT", "/-/members/9?learner", url)
        self.assertEqual(cluster.retry(*add, members=[cluster.leader()])[0], 204)
        cluster.shown = "bot"
        follower = 3 - cluster.leader()
        self.assertEqual(cluster.follow("DELETE", "/-/members/9", members=[follower])[0], 204)

    def test_no_start_while_a_client_could_act_as_a_peer(self):
        self.issue("peers", None, *AUTHORITY)
        self.issue("clients", "ca", *AUTHORITY)
        own = ("--cluster", f"https://127.0.0.1:{free_ports(1)[0]}", "--port", "0")
        own += ("--admin-names", "root")
        self.assertIn("needs --peer-tls-ca", self.refusal_at_start(*own, *self.flags("member")))
        for clients, peers in (("ca", "ca"), ("ca", "trusted"), ("clients", "ca")):
            flags = (*self.flags("member", clients), "--peer-tls-ca", self.pem(peers))
            self.assertIn("could act as a peer", self.refusal_at_start(*own, *flags))

    def test_a_cluster_with_one_ca_rolls_to_its_members_certificates(self):
        self.issue("second", "ca", HERE)
        self.issue("plain", "ca", HERE)
        members = self.folder / "members.pem"
        members.write_bytes(
            b"".join((self.folder / f"{name}.pem").read_bytes() for name in ("member", "second"))
        )
        cluster = TlsCluster(self, 2, ())
        self.addCleanup(cluster.__exit__)
        flags = {1: self.flags("member"), 2: self.flags("second")}
        for member in flags:
            cluster.start(member, *flags[member])
        for member in flags:
            self.assertEqual(cluster.retry("PUT", "/a", "1")[0], 204)
            cluster.kill(member)
            cluster.start(
                member, *flags[member], "--peer-tls-ca", members, "--admin-names", "root"
            )
        self.assertEqual(cluster.retry("PUT", "/a", "2")[0], 204)
        self.assertIsNone(self.as_peer(cluster, "plain", "GET", "/raft/probing"))
        shutil.copy(self.pem("ca"), members)
        await_that("it is refused", lambda: "could act as a peer" in cluster.log(1).read_text())
        self.assertIsNone(self.as_peer(cluster, "plain", "GET", "/raft/probing"))


class ConnectionsTest(TlsCase):
    def served_name(self, port):
        return self.connect(port).getpeercert()["subject"][0][0][1]

    def expiry(self, cluster):
        metrics = cluster.retry("GET", "/-/metrics", members=[1])[2].decode()
        line = r'_certificate_expiry_timestamp_seconds{certificate="peer"} (\d+)'
        return int(re.search(line, metrics)[1]) - time.time()

    def test_certificates_are_renewed_without_a_restart(self):
        cluster = self.start(2, *self.flags("member"))
        ports = (cluster.ports[1], int(cluster.peers[1].rsplit(":", 1)[1]))
        self.assertAlmostEqual(self.expiry(cluster), 86400, delta=600)
        self.issue("renewed", "ca", HERE, days=30)
        shutil.copy(self.pem("renewed"), self.pem("member"))
        log = cluster.log(1).read_text
        await_that("half a renewal is reported", lambda: "stay in use" in log())
        self.assertEqual(list(map(self.served_name, ports)), ["member"] * 2)
        shutil.copy(self.key("renewed"), self.key("member"))
        await_that("the renewal is loaded", lambda: "reloaded" in log())
        self.assertEqual(list(map(self.served_name, ports)), ["renewed"] * 2)
        self.assertAlmostEqual(self.expiry(cluster), 30 * 86400, delta=600)
        cluster.processes[1].send_signal(signal.SIGHUP)
        await_that("SIGHUP reloads", lambda: log().count("reloaded") == 2)
        cluster.kill(2)
        cluster.start(2)
        self.assertEqual(cluster.retry("PUT", "/a", "2", members=[2])[0], 204)

    def test_sighup_does_not_end_a_server_without_tls(self):
        cluster = self.cluster(1)
        cluster.processes[1].send_signal(signal.SIGHUP)
        await_that("it is noticed", lambda: "to reload" in cluster.log(1).read_text())
        self.assertEqual(cluster.stop(1), 0)

    def test_connections_end_with_close_notify(self):
        cluster = self.start(1, *self.flags("member"))
        self.assertEqual(cluster.retry("PUT", "/big", b"x" * 6_000_000)[0], 204)
        self.assertEqual(cluster.ask(1, "PUT", "/big", b"x" * 30_000_000)[0], 413)
        stream = self.connect(cluster.ports[1])
        self.assertEqual(len(exchange(stream, b"GET /big HTTP/1.0\r\n\r\n")[2]), 6_000_000)
        self.assertEqual(stream.recv(1), b"")
        idle = self.connect(cluster.ports[1])
        exchange(idle, b"GET /a HTTP/1.1\r\n\r\n")
        cluster.stop(1)
        self.assertEqual(idle.recv(1), b"")

    def test_only_names_are_sent_as_sni(self):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.issue("both", "ca", HERE + ",DNS:localhost")
        context.load_cert_chain(self.pem("both"), self.key("both"))
        seen = []
        context.sni_callback = lambda _, name, __: seen.append(name)
        for host in ("127.0.0.1", "localhost"):
            listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
            listener.settimeout(60)
            url = f"https://{host}:{listener.getsockname()[1]}"
            command = [self.kv_client, "--servers", url, *self.flags("app"), "status"]
            with subprocess.Popen(command) as client:
                with context.wrap_socket(listener.accept()[0], server_side=True):
                    client.kill()
        self.assertEqual(seen, [None, "localhost"])


class WebPagesTest(ServerCase):
    def test_pages_of_other_origins_change_nothing(self):
        cluster = self.cluster(1, "--allow-origin", "https://proxy.test")
        port = cluster.ports[1]
        foreign = {"Origin": f"http://other.test:{port}"}
        for request in (
            ("PUT", "/-/members/2", cluster.add_ports(2)),
            ("POST", "/-/members/1/lead", None),
            ("PUT", "/ready", "page"),
            ("DELETE", "/-/kv/ready", None),
        ):
            self.assertEqual(cluster.ask(1, *request, foreign)[0], 403)
        self.assertEqual(cluster.ask(1, "GET", "/ready", None, foreign)[::2], (200, b""))
        self.assertEqual(len(cluster.status(1)["members"]), 1)
        for origin in (f"http://localhost:{port}", "https://proxy.test"):
            self.assertEqual(cluster.ask(1, "PUT", "/a", "", {"Origin": origin})[0], 204)

    def test_a_foreign_host_reads_nothing_by_default(self):
        cluster = self.cluster(1)
        cluster.ports[9] = int(cluster.peers[1].rsplit(":", 1)[1])

        def ask(port, target, host):
            return cluster.ask(port, "GET", target, None, {"Host": host})

        for port, target in (
            *((1, path) for path in ("/ready", "/-/kv/?prefix=", "/-/backup", "/-/status")),
            (9, "/raft"),
        ):
            status, _, body = ask(port, target, "other.test")
            self.assertEqual(status, 421, target)
            self.assertIn(b"--allow-host", body)
            for host in ("localhost:1", "192.0.2.7", "[2001:db8::1]:1", socket.gethostname()):
                self.assertEqual(ask(port, target, host)[0], 200 if port == 1 else 405, host)
            for host in ("localhost:x.other.test", "[::1]x", "[::1"):
                self.assertEqual(ask(port, target, host)[0], 400, host)
        for target in ("/-/livez", "/-/readyz", "/-/metrics"):
            self.assertEqual(ask(1, target, "other.test")[0], 200)
        with socket.create_connection(("127.0.0.1", cluster.ports[1]), 60) as stream:
            self.assertEqual(exchange(stream, b"GET /ready HTTP/1.1\r\n\r\n")[0], 200)

    def test_the_names_of_the_flags_and_the_members_are_allowed(self):
        cluster = self.cluster(1, "--advertise", "http://front.test:1")
        self.assertEqual(cluster.ask(1, "GET", "/ready", None, {"Host": "front.test"})[0], 200)
        # The resolver takes this name for 127.0.0.1 without a query.
        read = ("GET", "/ready", None, {"Host": "127.1"})
        self.assertEqual(cluster.ask(1, *read)[0], 421)
        url = f"http://127.1:{free_ports(1)[0]}"
        self.assertEqual(cluster.retry("PUT", "/-/members/2?learner", url)[0], 204)
        self.assertEqual(cluster.ask(1, *read)[0], 200)

    def test_members_pass_however_they_spell_an_address(self):
        cluster = Cluster(self.kv_server, self.folder, 2, ("--tick", "50", "--cluster-id", "7"))
        cluster.known_to = lambda member: {
            one: url if one == member else url.replace("127.0.0.1", "127.1")
            for one, url in cluster.peers.items()
        }
        self.enterContext(cluster)
        self.assertEqual(cluster.retry("PUT", "/k", b"v")[0], 204)

    def test_the_text_of_a_peers_refusal_is_in_the_complaint(self):
        class Refusing(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(421)
                self.end_headers()
                self.wfile.write(b"not \x1b[1mhere\nsecond line")

            def log_message(self, *_):
                pass

        peer = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Refusing))
        threading.Thread(target=peer.serve_forever).start()
        self.addCleanup(peer.shutdown)
        cluster = self.cluster(1)
        cluster.retry("PUT", "/-/members/2?learner", f"http://127.0.0.1:{peer.server_port}")
        await_that("the text", lambda: "421: not ?[1mhere" in cluster.status(1)["complaint"])
        self.assertNotIn("second line", cluster.status(1)["complaint"])

    def test_allow_host_adds_names_on_both_ports(self):
        cluster = self.cluster(2, "--allow-host", "kv.test,[::1]")
        cluster.ports[9] = int(cluster.peers[1].rsplit(":", 1)[1])
        for port, target, passed in ((1, "/-/status", 200), (9, "/raft", 405)):
            for host, status in (("kv.test:80", passed), ("[::1]", passed), ("other.test", 421)):
                got = cluster.ask(port, "GET", target, None, {"Host": host})
                self.assertEqual(got[0], status)
        absolute = cluster.ask(1, "GET", "http://other.test/a", None, {"Host": "kv.test"})
        self.assertEqual(absolute[0], 421)
        for flag in ("--allow-host", "--allow-origin"):
            self.assertIn(flag, self.refusal_at_start(flag, "a/b"))


if __name__ == "__main__":
    main()
