"""A cluster of kv_server processes whose members may differ in version.

The ports are fixed because data directories store them, so callers must first
call namespace.enter().
"""

import http.client
import json
import pathlib
import socket
import typing
import urllib.parse
from collections.abc import Sequence

from raft.example.kv_server import processes
from raft.example.kv_server.processes import await_that

FLAGS = ("--segment-bytes", "4096", "--tick", "50")
RAFTEXAMPLE = ("--compat", "raftexample")
INITIAL_MEMBERS = (1, 2, 3)


class Response(typing.NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    body: bytes


def require(holds: object, message: str) -> None:
    if not holds:
        raise AssertionError(message)


class Cluster(processes.Cluster):
    """Starts no member by itself, and kills all of them on exit."""

    def __init__(self, server: pathlib.Path, directory: pathlib.Path,
                 flags: Sequence[str] = (), election_ticks: int = 20) -> None:
        super().__init__(server, directory, 0, (
            *FLAGS, "--election-ticks", str(election_ticks), *flags))
        directory.mkdir(parents=True, exist_ok=True)
        self.servers: dict[int, pathlib.Path] = {}
        for member in INITIAL_MEMBERS:
            self.add_ports(member)

    def __enter__(self) -> "Cluster":
        return self

    def add_ports(self, member: int) -> str:
        self.peers[member] = f"http://127.0.0.1:{9020 + member}"
        self.ports[member] = 9120 + member
        return self.peers[member]

    def launch(self, member: int, *flags: str,
               server: pathlib.Path | None = None) -> None:
        """Starts a member with `server`, or else the one it ran before."""
        default = self.server
        if server is not None:
            self.servers[member] = server
        self.server = self.servers.setdefault(member, default)
        join = () if member in INITIAL_MEMBERS else ("--join",)
        self.start(member, *join, *flags)
        self.server = default

        def serves() -> bool:
            require(self.runs(member), f"member {member} exited: "
                    f"{self.log(member).read_text(errors='replace')[-500:]}")
            return bool(self.status(member))
        await_that(f"member {member} serves", serves)

    def running(self) -> list[int]:
        return [member for member in list(self.processes) if self.runs(member)]

    def request(self, member: int, method: str, target: bytes,
                body: bytes = b"", headers: Sequence[str] = ()) -> Response:
        """Sends any bytes as the target, and repeats after a 503 or 504."""
        head = "".join(f"{line}\r\n" for line in (
            "Host: localhost", f"Content-Length: {len(body)}", *headers))
        message = b"%s %s HTTP/1.1\r\n%s\r\n%s" % (
            method.encode(), target, head.encode(), body)

        def attempt() -> Response | None:
            with socket.create_connection(("127.0.0.1", self.ports[member]),
                                          processes.AWAIT_SECONDS) as stream:
                stream.sendall(message)
                reply = http.client.HTTPResponse(stream, method=method)
                reply.begin()
                response = Response(reply.status, reply.headers, reply.read())
            return None if response.status in (503, 504) else response
        return await_that(f"member {member} responds to {method} {target!r}",
                          attempt)

    def json(self, member: int, target: str) -> typing.Any:
        response = self.request(member, "GET", target.encode())
        require(response.status == 200, f"GET {target}: {response.body!r}")
        return json.loads(response.body)

    def change(self, method: str, target: str, body: str = "") -> None:
        """Sends a membership request until the leader accepts it."""
        def accepted() -> bool:
            answer = self.ask(self.leader(), method, target, body)
            return bool(answer and answer[0] == 204)
        await_that(f"{method} {target} succeeds", accepted)

    def add(self, member: int, learner: bool,
            server: pathlib.Path | None = None) -> None:
        """Adds a member, starts it and waits until it has caught up."""
        address = self.add_ports(member)
        self.change("PUT", f"/-/members/{member}{'?learner' * learner}",
                    address)
        self.launch(member, server=server)
        self.catch_up(member)

    def transfer(self, member: int) -> None:
        def leads() -> bool:
            self.ask(self.leader(), "POST", f"/-/members/{member}/lead")
            return self.status(member).get("role") == "StateLeader"
        await_that(f"member {member} leads", leads)

    def catch_up(self, member: int) -> None:
        """Waits until the member has applied all that is committed now."""
        self.request(member, "GET", b"/-/kv/any")

    def pairs(self, member: int) -> list[dict[str, str]]:
        """The member's own copy of the store, as the list route returns it."""
        pairs: list[dict[str, str]] = []
        after = ""
        while True:
            target = f"/-/kv/?prefix=&level=stale&after={after}"
            page = self.json(member, target)
            pairs += page["pairs"]
            if not page["more"]:
                return pairs
            last = pairs[-1]
            after = last.get("key_percent_encoded") or urllib.parse.quote(
                last["key"])
