"""The object through which a description's operations reach the cluster."""

import http.client
import io
import ipaddress
import os
import re
import subprocess
import types
from collections.abc import Callable, Hashable, Mapping
from typing import Any, TypeVar

from harness.chaos.supervised.description import Description
from harness.chaos.supervised.supervisor import Event, Supervisor, nanos

T = TypeVar("T")
Port = int | str  # A number on 127.0.0.1, or a string such as "10.0.0.2:7000".
# Takes the bytes so far and whether they are all. Returns a result and the length of its bytes.
Parser = Callable[[bytes, bool], tuple[T, int] | None]


class Expired(BaseException):
    """The operation's time is up. A retry loop must not catch this."""


class Received(io.BytesIO):
    def close(self) -> None:
        """The position must outlast the end of a response."""


def encoded(data: str | bytes) -> bytes:
    return data.encode() if isinstance(data, str) else data


def host_and_port(port: Port) -> str:
    return f"127.0.0.1:{port}" if type(port) is int else str(port)


def http_response(received: bytes, closed: bool) -> tuple[tuple[int, bytes], int] | None:
    """Returns the response and its length, or None until it is complete."""
    if b"\r\n\r\n" not in received:
        return None
    source = Received(received)
    socket: Any = types.SimpleNamespace(makefile=lambda _: source)
    response = http.client.HTTPResponse(socket)
    try:
        response.begin()
        if response.length is None and not response.chunked and not closed:
            return None
        return (response.status, response.read()), source.tell()
    except http.client.HTTPException:
        return None


class Connection:
    """It stays open until `close`, which is public interface, or until a request on it fails."""

    def __init__(self, supervisor: Supervisor, port: Port):
        host, _, number = host_and_port(port).partition(":")
        if not number.isdecimal() or not 0 < int(number) < 65536:
            raise ValueError(f"{port!r} is not a port")
        address = int(ipaddress.IPv4Address(host))
        self.supervisor, self.port = supervisor, port
        self.stream = -next(supervisor.numbers)
        self.events = supervisor.inboxes[self.stream] = []
        self.unread = b""
        self.is_open, self.is_busy = True, False
        supervisor.send("dial", self.stream, address, int(number))

    def __enter__(self) -> "Connection":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        if self.is_open:
            self.is_open = False
            del self.supervisor.inboxes[self.stream]
            self.supervisor.send("close", self.stream)
            self.supervisor.notify(self.stream)

    def take_events(self) -> set[str]:
        """Adds the data to `unread`. Returns the kinds of the other events so far."""
        self.unread += joined(self.events, "received")
        self.events[:] = [event for event in self.events if event.kind != "received"]
        return {event.kind for event in self.events}


class Client:
    """Serves one operation. The methods without an underscore are public interface."""

    def __init__(self, supervisor: Supervisor, server: Description, deadline: int, entropy: int):
        self._supervisor = supervisor
        self._server = server
        self._deadline = deadline
        self._patience = deadline  # For one request or program.
        self._entropy = entropy
        self.reached = False  # True if a node may have received something.
        self.answered = False  # True if a node has responded, or a program has connected.

    async def connect(self, port: Port) -> Connection:
        """Returns a connection that can stand in for the port, also in later operations."""
        return Connection(self._supervisor, port)

    async def sleep(self, seconds: float) -> None:
        end = self._supervisor.now + max(nanos(seconds), 1)
        while self._supervisor.now < end:
            if self._supervisor.now >= self._deadline:
                raise Expired
            await self._supervisor.sleep_until(min(end, self._deadline))

    async def request(
        self, port: Port | Connection, data: str | bytes, pattern: str | bytes
    ) -> re.Match[bytes]:
        """Sends `data`, and reads the response up to the end of the first match."""
        expression = re.compile(encoded(pattern), re.DOTALL)

        def parse(received: bytes, _: bool) -> tuple[re.Match[bytes], int] | None:
            match = expression.search(received)
            return (match, match.end()) if match else None

        return await self._exchange(port, encoded(data), parse)

    async def http(
        self,
        port: Port | Connection,
        method: str,
        path: str,
        body: str | bytes = b"",
        headers: Mapping[str, str] | None = None,
    ) -> tuple[int, bytes]:
        """Returns the status and the body. It does not follow redirects."""
        body = encoded(body)
        fields = {
            "Host": host_and_port(port.port if isinstance(port, Connection) else port),
            "Connection": "keep-alive" if isinstance(port, Connection) else "close",
            "Content-Length": str(len(body)),
            **(headers or {}),
        }
        head = "".join(f"{name}: {value}\r\n" for name, value in fields.items())
        return await self._exchange(
            port, f"{method} {path} HTTP/1.1\r\n{head}\r\n".encode() + body, http_response
        )

    async def run(self, command: object) -> subprocess.CompletedProcess[bytes]:
        """Runs a program, such as the server's own client, under the supervisor."""
        resolved = self._server.resolve(command)
        supervisor = self._supervisor
        machine = next(supervisor.numbers)
        self.reached = True
        self._entropy += 1
        supervisor.start(machine, self._entropy, resolved)
        events = supervisor.inboxes[machine] = []
        since = supervisor.now
        try:
            while not events or events[-1].kind != "exit":
                await self._wait(machine, since)
        finally:
            self.answered |= any(event.kind == "connects" for event in events)
            del supervisor.inboxes[machine]
            supervisor.send("kill", machine)
        return subprocess.CompletedProcess(
            resolved[0],
            os.waitstatus_to_exitcode(int(events[-1].data)),
            joined(events, "stdout"),
            joined(events, "stderr"),
        )

    async def _wait(self, key: Hashable, since: int) -> None:
        if self._supervisor.now >= self._deadline:
            raise Expired
        if self._supervisor.now >= since + self._patience:
            raise TimeoutError("timed out")
        await self._supervisor.wait(key, min(self._deadline, since + self._patience))

    async def _exchange(self, port: Port | Connection, data: bytes, parse: Parser[T]) -> T:
        """Requests on one connection take turns."""
        since = self._supervisor.now
        if not isinstance(port, Connection):
            with Connection(self._supervisor, port) as connection:
                return await self._converse(connection, data, parse, since)
        while port.is_busy:
            await self._wait(port, since)
        port.is_busy = True
        try:
            return await self._converse(port, data, parse, since)
        except (Expired, OSError):
            port.close()  # A late response would pass for that of the next request.
            raise
        finally:
            port.is_busy = False
            self._supervisor.notify(port)

    async def _converse(self, connection: Connection, data: bytes, parse: Parser[T], since: int) -> T:
        supervisor, port = self._supervisor, connection.port
        reached_before = self.reached
        if connection.is_open and not connection.take_events():
            self.reached = True
            if data:
                supervisor.send("send", connection.stream, data.hex())
        try:
            while True:
                kinds = connection.take_events()
                if "refused" in kinds:
                    self.reached = reached_before
                    error: OSError = ConnectionRefusedError(f"nothing listens on port {port}")
                    break
                closed = bool(kinds) or not connection.is_open
                if (connection.unread or closed) and (parsed := parse(connection.unread, closed)):
                    connection.unread = connection.unread[parsed[1] :]
                    self.reached = self.answered = True
                    return parsed[0]
                if closed:
                    error = ConnectionError(f"port {port} closed after {connection.unread[-200:]!r}")
                    break
                await self._wait(connection.stream, since)
        except Expired:
            if connection.unread:
                raise Expired(f"the response was {connection.unread[-200:]!r}") from None
            raise
        if "refused" in kinds or supervisor.now == since:  # A retry loop needs time to pass.
            await self.sleep(0.001)
        raise error


def joined(events: list[Event], kind: str) -> bytes:
    return b"".join(event.data for event in events if event.kind == kind)
