"""dqlite, through the demo server in Debian's go-dqlite."""

import pathlib
import shutil
from typing import Any

ELECTION_TIMEOUT = 3
BUSY = b"database is locked"  # Another write is in progress.


def setup(nodes: tuple[int, ...]) -> str:
    """The demo would create its folder without syncing the parent."""
    return "mkdir -p " + " ".join(f"{node}/127.0.0.1:{8000 + node}" for node in nodes)


def command(node: int, nodes: tuple[int, ...]) -> str:
    # The packages may be unpacked anywhere.
    prefix = pathlib.Path(shutil.which("dqlite-demo") or "/usr/bin/dqlite-demo").parents[1]
    return (
        f"LD_LIBRARY_PATH={prefix}/lib/x86_64-linux-gnu dqlite-demo --dir . "
        f"--api 127.0.0.1:{7000 + node} --db 127.0.0.1:{8000 + node}"
        + f" --join 127.0.0.1:{8000 + nodes[0]}" * (node != nodes[0])
    )


async def call(client: Any, node: int, method: str, key: str, value: str = "") -> bytes | None:
    """The demo reports an error in the body, with the status 200."""
    body = BUSY
    while BUSY in body:
        status, body = await client.http(7000 + node, method, f"/{key}", value)
    if b"no rows in result set" in body:
        return None
    if status != 200 or body.startswith(b"Error"):
        raise OSError(f"status {status}: {body!r}")
    return bytes(body.strip())


async def write(client: Any, node: int, key: str, value: str) -> None:
    await call(client, node, "PUT", key, value)


async def read(client: Any, node: int, key: str) -> bytes | None:
    return await call(client, node, "GET", key)
