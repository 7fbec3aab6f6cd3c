#!/usr/bin/env python3
"""SIGTERM, a clock's jump and a silent peer each catch a mutant of a small server."""

import json
import sys

from harness.chaos.supervised import testing

# A durable store in which the latest version of a key wins. SIGTERM compacts its log. Node 2
# forwards to node 1, which serves one peer at a time.
SERVER = """
import os, signal, socket, sys, threading, time
bug, node = sys.argv[1:]
values, lock, peer = {}, threading.RLock(), None

def save(file, key):
    file.write(b"%s %d %s\\n" % (key, *values[key]))
    os.fsync(file)

def shut_down(*_):
    if bug == "crashes_at_exit":
        os.abort()
    if bug == "hangs_at_exit":
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        time.sleep(9999)
    with lock, open("new", "wb", 0) as file:
        for key in list(values)[bug == "compacts_badly":]:
            save(file, key)
        os.rename("new", "log")
        os._exit(0)

def execute(request):
    key, *value = request.split()
    with lock:
        version, old = values.get(key, (0, b""))
        newer = time.time_ns() if bug == "trusts_the_clock" else version + 1
        if value and newer > version:
            values[key] = newer, value[0]
            save(log, key)
    return b"=%s;" % old

def serve_peers(listener):
    while True:
        with listener.accept()[0] as one:
            one.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, bug != "no_keepalive")
            one.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 1)
            try:
                while request := one.recv(99):
                    one.sendall(execute(request))
            except ConnectionError:
                pass

def forward(request):
    global peer
    peer = peer or socket.create_connection(("10.0.0.1", 8000))
    peer.sendall(request)
    return peer.recv(99)

log = open("log", "ab", 0)
for key, version, value in map(bytes.split, open("log", "rb")):
    values[key] = int(version), value
signal.signal(signal.SIGTERM, shut_down)
threading.Thread(target=serve_peers, args=[socket.create_server(("", 8000))]).start()
listener = socket.create_server(("", 7000))
while True:
    with listener.accept()[0] as client:
        client.sendall((execute if node == "1" else forward)(client.recv(99)))
"""
DESCRIPTION = """
ELECTION_TIMEOUT = 1
def command(node, nodes):
    return [*{command!r}, node]
async def write(client, node, key, value):
    await client.request(f"10.0.0.{{node}}:7000", f"{{key}} {{value}}", ";")
async def read(client, node, key):
    return (await client.request(f"10.0.0.{{node}}:7000", key, "=(.*);"))[1] or None
"""


def description(bug):
    return DESCRIPTION.format(command=[sys.executable, "-S", "-c", SERVER, bug])


def fault(kind, node=1):
    return [{"at": 0.1, "kind": kind, "nodes": [node], "seconds": 0.5}]


class NodeFaultsTest(testing.ServerCase):
    def catches(self, bug, kind):
        search = "--members", 1, "--clients", 2, "--trial", "4s", "--until-fall", "--faults", kind
        output = self.described(1, description(bug), *search, "--runs", 20)
        self.assertIn("not linearizable", output)
        (minimized,) = self.folder.glob("out/**/minimized.json")
        faults = json.loads(minimized.read_text())["faults"]
        self.assertEqual({drawn["kind"] for drawn in faults}, {kind})
        output = self.described(0, description("none"), *search, "--runs", 3)
        self.assertIn(f"took effect: {kind}", output)

    def test_term_catches_a_shutdown_that_loses_data(self):
        self.catches("compacts_badly", "term")

    def test_clock_catches_versions_from_the_real_clock(self):
        self.catches("trusts_the_clock", "clock")

    def test_a_crash_after_sigterm_fails_and_a_slow_exit_is_killed(self):
        output = self.replay(1, description("crashes_at_exit"), faults=fault("term"))
        self.assertIn("node 1 exited with signal 6", output)
        output = self.replay(0, description("hangs_at_exit"), faults=fault("term"))
        self.assertIn("kill node 1, 30 s after SIGTERM", output)

    def test_a_power_cut_catches_an_endless_wait_for_a_peer(self):
        for code, bug, kind in (
            (1, "no_keepalive", "power"),
            (0, "no_keepalive", "kill"),
            (0, "none", "power"),
        ):
            output = self.replay(code, description(bug), members=2, faults=fault(kind, 2))
            self.assertEqual("node 2 served no write" in output, code == 1)

    def test_a_port_of_several_nodes_needs_an_address(self):
        text = description("none").replace('f"10.0.0.{node}:7000"', "7000")
        self.assertIn("several nodes have the port 7000", self.replay(3, text, members=2))


if __name__ == "__main__":
    testing.main()
