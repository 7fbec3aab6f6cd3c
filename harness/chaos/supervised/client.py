"""The object through which a description's operations reach the cluster."""

import http.client
import io
import os
import re
import subprocess
import types
from collections.abc import Callable, Mapping
from typing import Any, TypeVar

from harness.chaos.supervised.description import Description
from harness.chaos.supervised.supervisor import Event, Supervisor, nanos

T = TypeVar("T")


class Expired(BaseException):
    """The operation's time is up. A retry loop must not catch this."""


def encoded(data: str | bytes) -> bytes:
    return data.encode() if isinstance(data, str) else data


def http_response(received: bytes, closed: bool) -> tuple[int, bytes] | None:
    """Returns None until the response is complete."""
    if b"\r\n\r\n" not in received:
        return None
    socket: Any = types.SimpleNamespace(makefile=lambda _: io.BytesIO(received))
    response = http.client.HTTPResponse(socket)
    try:
        response.begin()
        if response.length is None and not response.chunked and not closed:
            return None
        return response.status, response.read()
    except http.client.HTTPException:
        return None


class Client:
    """Serves one operation. `request`, `http` and `run` are public interface."""

    def __init__(self, supervisor: Supervisor, server: Description, deadline: int, entropy: int):
        self._supervisor = supervisor
        self._server = server
        self._deadline = deadline
        self._entropy = entropy
        self.reached = False  # True if a node may have received something.

    async def request(self, port: int, data: str | bytes, pattern: str | bytes) -> re.Match[bytes]:
        """Sends `data` on a new connection, and awaits a response that matches."""
        expression = re.compile(encoded(pattern), re.DOTALL)
        return await self._exchange(
            port, encoded(data), lambda received, _: expression.search(received)
        )

    async def http(
        self,
        port: int,
        method: str,
        path: str,
        body: str | bytes = b"",
        headers: Mapping[str, str] | None = None,
    ) -> tuple[int, bytes]:
        """Returns the status and the body. It does not follow redirects."""
        body = encoded(body)
        fields = {
            "Host": f"127.0.0.1:{port}",
            "Connection": "close",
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
        try:
            while not events or events[-1].kind != "exit":
                await self._wait(machine)
        finally:
            del supervisor.inboxes[machine]
            supervisor.send("kill", machine)
        return subprocess.CompletedProcess(
            resolved[0],
            os.waitstatus_to_exitcode(int(events[-1].data)),
            joined(events, "stdout"),
            joined(events, "stderr"),
        )

    async def _wait(self, key: int | None) -> None:
        if self._supervisor.now >= self._deadline:
            raise Expired
        await self._supervisor.wait(key, self._deadline)

    async def _exchange(
        self, port: int, data: bytes, parse: Callable[[bytes, bool], T | None]
    ) -> T:
        if type(port) is not int or not 0 < port < 65536:
            raise ValueError(f"{port!r} is not a port")
        supervisor = self._supervisor
        stream = -next(supervisor.numbers)
        events = supervisor.inboxes[stream] = []
        supervisor.send("dial", stream, port)
        supervisor.send("send", stream, data.hex())
        reached_before, self.reached = self.reached, True
        try:
            while True:
                await self._wait(stream)
                kinds = {event.kind for event in events}
                if "refused" in kinds:
                    self.reached = reached_before
                    # A retry loop needs time to pass.
                    await supervisor.sleep_until(supervisor.now + nanos(0.001))
                    raise ConnectionRefusedError(f"nothing listens on port {port}")
                received = joined(events, "received")
                if (result := parse(received, "closed" in kinds)) is not None:
                    return result
                if "closed" in kinds:
                    raise ConnectionError(f"port {port} closed after {received[-200:]!r}")
        except Expired:
            if received := joined(events, "received"):
                raise Expired(f"the response was {received[-200:]!r}") from None
            raise
        finally:
            del supervisor.inboxes[stream]
            supervisor.send("close", stream)


def joined(events: list[Event], kind: str) -> bytes:
    return b"".join(event.data for event in events if event.kind == kind)
