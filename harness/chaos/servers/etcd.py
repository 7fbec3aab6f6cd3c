"""etcd (Debian's etcd-server), through its JSON gateway."""

import base64
import json
from typing import Any

ELECTION_TIMEOUT = 1
EXCLUDED_FAULTS = ["names"]  # etcd does not sync the parent of its new data directory.


def command(node: int, nodes: tuple[int, ...]) -> str:
    client, peer = (f"http://127.0.0.1:{base + node}" for base in (7000, 8000))
    cluster = ",".join(f"{other}=http://127.0.0.1:{8000 + other}" for other in nodes)
    return (
        f"etcd --name {node} --initial-cluster {cluster} "
        f"--listen-client-urls {client} --advertise-client-urls {client} "
        f"--listen-peer-urls {peer} --initial-advertise-peer-urls {peer} "
        "--snapshot-count 40 --heartbeat-interval 200"
    )


async def call(client: Any, node: int, method: str, **fields: str) -> Any:
    request = {name: base64.b64encode(text.encode()).decode() for name, text in fields.items()}
    status, body = await client.http(7000 + node, "POST", f"/v3/kv/{method}", json.dumps(request))
    if status != 200:
        raise OSError(f"status {status}: {body!r}")
    return json.loads(body)


async def write(client: Any, node: int, key: str, value: str) -> None:
    await call(client, node, "put", key=key, value=value)


async def read(client: Any, node: int, key: str) -> bytes | None:
    pairs = (await call(client, node, "range", key=key)).get("kvs")
    return base64.b64decode(pairs[0]["value"]) if pairs else None
