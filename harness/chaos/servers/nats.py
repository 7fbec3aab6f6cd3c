"""NATS JetStream (Debian's nats-server), with one replicated stream."""

import base64
import json
import random
from typing import Any

ELECTION_TIMEOUT = 4
STALE_READS = True  # NATS does not promise linearizable reads.


def setup(nodes: tuple[int, ...]) -> str:
    routes = ", ".join(f"nats://127.0.0.1:{8000 + node}" for node in nodes)
    return f"""echo 'jetstream {{ store_dir: "." }}
        cluster {{ name: c, routes: [{routes}] }}' >nats.conf"""


def command(node: int, nodes: tuple[int, ...]) -> str:
    return (
        f"nats-server -c ../nats.conf -n n{node} -a 127.0.0.1 -p {7000 + node} "
        f"--cluster nats://127.0.0.1:{8000 + node}"
    )


async def call(client: Any, node: int, subject: str, body: str) -> Any:
    inbox = f"reply.{random.getrandbits(64)}"
    request = (
        f'CONNECT {{"verbose":false}}\r\nSUB {inbox} 1\r\n'
        f"PUB {subject} {inbox} {len(body)}\r\n{body}\r\n"
    )
    reply = json.loads((await client.request(7000 + node, request, r"MSG .*?\n(.*?)\r\n"))[1])
    if reply.get("error", {}).get("err_code") not in (None, 10037):  # No such message.
        raise OSError(reply["error"])
    return reply


async def prepare(client: Any, nodes: tuple[int, ...]) -> None:
    stream = {"name": "s", "subjects": ["key.*"], "num_replicas": min(len(nodes), 5)}
    await call(client, 1, "$JS.API.STREAM.CREATE.s", json.dumps(stream))


async def write(client: Any, node: int, key: str, value: str) -> None:
    await call(client, node, f"key.{key}", value)


async def read(client: Any, node: int, key: str) -> bytes | None:
    query = json.dumps({"last_by_subj": f"key.{key}"})
    message = (await call(client, node, "$JS.API.STREAM.MSG.GET.s", query)).get("message")
    return base64.b64decode(message["data"]) if message else None
