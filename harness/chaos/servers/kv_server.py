"""Raftproof's key-value server, through its HTTP API."""

from typing import Any

ELECTION_TIMEOUT = 1


def command(node: int, nodes: tuple[int, ...]) -> str:
    cluster = ",".join(f"http://127.0.0.1:{8000 + peer}" for peer in nodes)
    return (
        f"kv_server --id {node} --cluster {cluster} --port {7000 + node} "
        "--data . --quota-bytes 1000000000 "
        "--snapshot-every 40 --snapshot-chunk-bytes 1024 --segment-bytes 16384"
    )


async def write(client: Any, node: int, key: str, value: str) -> bool:
    status, body = await client.http(7000 + node, "PUT", f"/-/kv/{key}", value)
    if status not in (204, 503):
        raise OSError(f"status {status}: {body!r}")
    return status == 204


async def read(client: Any, node: int, key: str) -> bytes | None:
    status, body = await client.http(7000 + node, "GET", f"/-/kv/{key}")
    if status not in (200, 404):
        raise OSError(f"status {status}: {body!r}")
    return body if status == 200 else None
