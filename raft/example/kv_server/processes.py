"""A cluster of kv_server processes on loopback, for tests and tools.

    with Cluster("path/to/kv_server", "a/directory", 3) as cluster:
        cluster.put("/key", b"value")
"""

import http.client
import json
import pathlib
import random
import signal
import socket
import subprocess
import time
import urllib.parse
from typing import Any

AWAIT_SECONDS = 60  # Longer than anything here takes on a busy machine.

# Below those that the system gives to who dials: they would be taken when their
# owner is away.
PORTS = range(24000, 32000)


class Ports:
    """Each is kept by a socket that is bound and does not listen: a process that
    listens there with SO_REUSEADDR, as servers do, is let in beside it, and who
    looks for a free port goes elsewhere, also while that process is away."""

    def __init__(self):
        self.kept = []

    def take(self):
        while True:
            port = random.SystemRandom().choice(PORTS)
            tried = socket.socket()
            try:
                tried.bind(("127.0.0.1", port))
            except OSError:
                tried.close()
                continue
            # Only now: it would have let this one in beside another.
            tried.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            self.kept.append(tried)
            return port

    def close(self):
        for one in self.kept:
            one.close()


_KEPT = Ports()


def free_ports(count):
    """Ports that nobody listens at. They stay reserved until this process ends."""
    return [_KEPT.take() for _ in range(count)]


def await_that(what, true):
    """Waits until `true()` is, and returns that; `what` says what never came."""
    end = time.monotonic() + AWAIT_SECONDS
    while time.monotonic() < end:
        if found := true():
            return found
        time.sleep(0.05)
    raise AssertionError(f"timed out waiting for: {what}")


class Cluster:

    def __init__(self, server, directory, size, flags=()):
        self.server = server
        self.directory = pathlib.Path(directory)
        ports = free_ports(2 * size)
        self.peers = {i + 1: f"http://127.0.0.1:{ports[i]}" for i in range(size)}
        self.ports = {i + 1: ports[size + i] for i in range(size)}
        self.flags = list(flags)
        self.processes = {}

    def __enter__(self):
        for member in self.ports:
            self.start(member)
        return self

    def __exit__(self, *_):
        for process in self.processes.values():
            process.kill()
            process.wait()

    def add_ports(self, member):
        """Gives a new member its addresses, and returns that for its peers."""
        peer, client = free_ports(2)
        self.peers[member] = f"http://127.0.0.1:{peer}"
        self.ports[member] = client
        return self.peers[member]

    def log(self, member):
        return self.directory / f"{member}.log"

    def known_to(self, member):
        """The members, with their addresses, of which one is told at a start."""
        return self.peers

    def start(self, member, *flags, stderr=None):
        cluster = ",".join(f"{i}={url}"
                           for i, url in self.known_to(member).items())
        with open(self.log(member), "ab") as log:
            self.processes[member] = subprocess.Popen(
                [self.server, "--id", str(member), "--cluster", cluster,
                 "--port", str(self.ports[member]), "--data",
                 str(self.directory), *self.flags, *flags],
                stderr=stderr or log, stdin=subprocess.DEVNULL)

    def kill(self, member):
        self.processes[member].kill()
        self.processes[member].wait()

    def stop(self, member):
        """Orderly; returns the exit code."""
        self.processes[member].send_signal(signal.SIGTERM)
        return self.processes[member].wait(AWAIT_SECONDS)

    def runs(self, member):
        return self.processes[member].poll() is None

    def connection(self, port, patience):
        return http.client.HTTPConnection("127.0.0.1", port, timeout=patience)

    def ask(self, member, method, target, body=None, headers=None, patience=10):
        """Status, headers and body; None if there was no answer."""
        connection = self.connection(self.ports[member], patience)
        try:
            connection.request(method, target, body, headers or {})
            answer = connection.getresponse()
            return answer.status, answer.headers, answer.read()
        except (OSError, http.client.HTTPException):
            return None
        finally:
            connection.close()

    def status(self, member):
        answer = self.ask(member, "GET", "/-/status")
        return json.loads(answer[2]) if answer and answer[0] == 200 else {}

    def leader(self, other_than=None):
        """A member that leads, with a quorum that agrees."""
        def find():
            for member in self.processes:
                if member == other_than or not self.runs(member):
                    continue
                if self.status(member).get("role") == "StateLeader":
                    return member
            return None
        return await_that("a leader", find)

    def check(self):
        """Called again and again while somebody waits for an answer."""

    def retry(self, method, target, body=None, headers=None, members=None):
        """Asks one after the other until one knows what became of it."""
        def one_round():
            self.check()
            for member in members or list(self.processes):
                if not self.runs(member):
                    continue
                answer = self.ask(member, method, target, body, headers)
                if answer and answer[0] not in (503, 504):
                    return answer
            return None
        return await_that(f"{method} {target}", one_round)

    def follow(self, method: str, target: str, body: bytes | str | None = None,
               members: list[int] | None = None) -> Any:
        """As `retry`, and follows redirects to the leader."""
        def answered() -> Any:
            answer = self.retry(method, target, body, members=members)
            if answer[0] == 307:
                port = urllib.parse.urlsplit(answer[1]["Location"]).port
                leader = next(i for i in self.ports if self.ports[i] == port)
                answer = self.ask(leader, method, target, body)
            return answer and answer[0] not in (307, 503, 504) and answer
        return await_that(f"{method} {target}", answered)
