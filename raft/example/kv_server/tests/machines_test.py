#!/usr/bin/env python3
"""Members on several machines, host names, and the client's default ports.

The machines are network namespaces. The test runs in a private network, and
its resolver reads only a private /etc/hosts.

machines_test.py KV_SERVER KV
"""

import http.server
import json
import os
import resource
import socket
import subprocess
import sys
import threading

from processes import Cluster, await_that
from server_case import ServerCase, main

HOSTS = """127.0.0.1 localhost
10.9.0.1 node1.test
10.9.0.2 node2.test
127.0.0.2 two.test
127.0.0.3 two.test
10.9.9.9 absent.test
"""


def run(command, *more):
    subprocess.run([*command.split(), *more], check=True)


class PrivateNetwork(ServerCase):
    def setUp(self):
        super().setUp()
        run("ip link set lo up")
        for name, text in (("hosts", HOSTS), ("nsswitch.conf", "hosts: files\n")):
            (self.folder / name).write_text(text)
            run("mount --bind", self.folder / name, f"/etc/{name}")
            self.addCleanup(run, f"umount /etc/{name}")

    def spawn(self, *command):
        with open(self.folder / "log", "ab") as log:
            process = subprocess.Popen(command, stderr=log)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process


class TwoMachinesTest(PrivateNetwork):
    def setUp(self):
        super().setUp()
        self.machines = {}
        own = os.readlink("/proc/self/ns/net")
        for member in (1, 2):
            pid = self.machines[member] = self.spawn("unshare", "-n", "sleep", "999").pid
            link = f"/proc/{pid}/ns/net"
            await_that("a network", lambda link=link: os.readlink(link) != own)
        run(
            f"ip link add kv netns {self.machines[1]} type veth "
            f"peer name kv netns {self.machines[2]}"
        )
        for member in (1, 2):
            for command in (
                f"ip address add 10.9.0.{member}/24 dev kv",
                "ip link set dev kv up",
                "ip link set lo up",
            ):
                run(" ".join(self.on(member)), *command.split())

    def on(self, member):
        return "nsenter", "-t", str(self.machines[member]), "-n"

    def kv_on(self, member, *arguments):
        servers = ("--servers", "http://127.0.0.1:2379", "--timeout", "40000")
        command = [*self.on(member), self.kv_client, *servers, *arguments]
        return subprocess.check_output(command, timeout=60)

    def curl_on(self, member, target, *options):
        """Returns the status and the Location."""
        command = ["curl", "-s", "--noproxy", "*", "-m", "40", "-o", "/dev/null"]
        command += ["-w", "%{http_code} %{redirect_url}", *options]
        url = f"http://127.0.0.1:2379{target}"
        return subprocess.check_output([*self.on(member), *command, url], text=True).split()

    def check(self, flags, announced):
        """Starts both members, and changes the membership at the follower."""
        for member in (1, 2):
            self.spawn(
                *(*self.on(member), self.kv_server, "--id", str(member)),
                *("--cluster", "http://node1.test:2380,http://node2.test:2380"),
                *("--port", "2379", "--data", self.folder, "--tick", "50"),
                *("--election-ticks", "20", *flags.format(member).split()),
            )
        expected = [announced.format(member) for member in (1, 2)]
        self.kv_on(1, "put", "a", "1")
        follower = 3 - json.loads(self.kv_on(1, "status"))["leader"]

        def members():
            return json.loads(self.kv_on(follower, "members"))

        await_that("announcements", lambda: [m["clients"] for m in members()] == expected)
        self.kv_on(follower, "add", "3", "http://10.9.0.1:2381", "--learner")
        self.assertEqual(len(members()), 3)
        self.kv_on(follower, "remove", "3")
        self.assertEqual([member["clients"] for member in members()], expected)
        self.assertEqual(
            self.curl_on(follower, "/-/members/3", "-X", "DELETE"),
            ["307", f"{expected[2 - follower]}/-/members/3"] if announced else ["204"],
        )

    def test_clients_on_loopback_are_not_announced(self):
        self.check("", "")

    def test_a_wildcard_is_announced_as_the_peer_host(self):
        self.check("--listen 0.0.0.0", "http://node{}.test:2379")

    def test_advertise_overrides_the_default(self):
        self.check(
            "--listen 0.0.0.0 --advertise http://10.9.0.{}:2379", "http://10.9.0.{}:2379"
        )


class NamesTest(PrivateNetwork):
    def silence(self, host, port):
        """Linux drops the SYNs for a listener whose backlog is full."""
        self.enterContext(socket.create_server((host, port), backlog=0))
        self.enterContext(socket.create_connection((host, port)))
        with self.assertRaises(TimeoutError):
            socket.create_connection((host, port), 0.2)

    def test_a_peer_is_reached_although_one_of_its_addresses_is_silent(self):
        cluster = Cluster(self.kv_server, self.folder, 2, ("--tick", "50"))
        self.addCleanup(cluster.__exit__)
        command = "import socket; print(socket.getaddrinfo('two.test', 1)[0][4][0])"
        first = subprocess.check_output([sys.executable, "-c", command], text=True).strip()
        second = ({"127.0.0.2", "127.0.0.3"} - {first}).pop()
        cluster.peers = {member: f"http://two.test:{2380 + member}" for member in (1, 2)}
        for member in (1, 2):
            self.silence(first, 2380 + member)
            cluster.start(member, "--listen-peers", f"http://{second}:{2380 + member}")
        self.assertEqual(cluster.retry("PUT", "/a", "1")[0], 204)

    def test_a_member_listens_on_every_local_address_of_its_name(self):
        cluster = Cluster(self.kv_server, self.folder, 1)
        cluster.peers[1] = "http://two.test:2390"
        with cluster:
            await_that("it serves", lambda: cluster.status(1))
            for host in ("127.0.0.2", "127.0.0.3"):
                socket.create_connection((host, 2390), 60).close()
            with self.assertRaises(ConnectionRefusedError):
                socket.create_connection(("127.0.0.1", 2390), 60)
        self.assertIn("resolves to a loopback address", cluster.log(1).read_text())

    def test_a_name_without_a_local_address_names_the_remedy(self):
        for host in ("unknown.test", "absent.test"):
            line = self.refusal_at_start("--cluster", f"http://{host}:2380")
            self.assertIn(f"--listen-peers: listening on {host}:2380", line)


class Redirector(http.server.BaseHTTPRequestHandler):
    def do_DELETE(self):
        self.server.requests += 1
        self.send_response(307)
        self.send_header("Location", f"http://127.0.0.1:{self.server.server_port}/")
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


class ClientTest(PrivateNetwork):
    def redirector(self, port):
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", port), Redirector))
        server.requests = 0
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        return server

    def test_redirects_are_bounded(self):
        server = self.redirector(0)
        url = f"http://127.0.0.1:{server.server_port}"
        ended = self.kv("--servers", url, "--timeout", "1000", "remove", "1")
        self.assertNotEqual(ended.returncode, 0)
        # A round has 4 requests, and then a pause of 100 ms.
        self.assertIn(server.requests, range(1, 45))

    def test_the_default_port_of_the_server_is_tried_unless_a_cluster_runs(self):
        self.assertEqual(self.kv("--timeout", "1", "get", "a").returncode, 1)
        self.spawn(self.kv_server, "--data", self.folder, "--tick", "50")
        self.assertEqual(self.kv("--timeout", "40000", "put", "a", "1").returncode, 0)
        self.assertEqual(self.kv("get", "a").stdout, b"1")
        self.redirector(22380)
        self.assertNotEqual(self.kv("--timeout", "500", "delete", "a").returncode, 0)
        self.assertEqual(self.kv("--servers", "http://127.0.0.1:9121", "get", "a").stdout, b"1")

    def test_idle_connections_on_both_ports_leave_files_for_the_log(self):
        limits = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (256, limits[1]))
        cluster = self.cluster(1)
        resource.setrlimit(resource.RLIMIT_NOFILE, limits)
        for port in (cluster.ports[1], int(cluster.peers[1].rsplit(":", 1)[1])):
            for _ in range(250):
                self.enterContext(socket.create_connection(("127.0.0.1", port)))
        for _ in range(4):  # Each needs a new segment.
            self.assertEqual(cluster.retry("PUT", "/a", b"x" * 1_100_000)[0], 204)


if __name__ == "__main__":
    if "MACHINES_TEST_NAMESPACE" not in os.environ:
        os.execvpe(
            "unshare",
            ["unshare", "--map-root-user", "--net", "--mount", sys.executable, *sys.argv],
            {
                **{name: value for name, value in os.environ.items() if name != "KV_SERVERS"},
                "MACHINES_TEST_NAMESPACE": "1",
                "PATH": os.environ["PATH"] + ":/usr/sbin:/sbin",
                "RESOLV_MULTI": "on",
            },
        )
    main()
