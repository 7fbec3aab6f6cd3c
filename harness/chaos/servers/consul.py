"""Consul (conda-forge's consul), through the HTTP interface of its key-value store."""

import json
from typing import Any

ELECTION_TIMEOUT = 1


def command(node: int, nodes: tuple[int, ...]) -> list[str]:
    settings = {
        "node_name": f"node{node}",
        "bind_addr": f"10.0.0.{node}",
        "client_addr": f"10.0.0.{node}",
        "bootstrap_expect": len(nodes),
        "retry_join": [f"10.0.0.{peer}" for peer in nodes],
        "retry_interval": "1s",
        "disable_update_check": True,
    }
    options = [f"-hcl={name}={json.dumps(value)}" for name, value in settings.items()]
    fast = "-hcl=performance { raft_multiplier = 1 }"
    return ["consul", "agent", "-server", "-data-dir=.", fast, *options]


async def call(client: Any, node: int, method: str, path: str, body: str = "") -> bytes | None:
    status, reply = await client.http(f"10.0.0.{node}:8500", method, f"/v1/kv/{path}", body)
    if status == 404 and method == "GET":
        return None
    if status != 200:
        raise OSError(f"status {status}: {reply!r}")
    return reply


async def write(client: Any, node: int, key: str, value: str) -> None:
    await call(client, node, "PUT", key, value)


async def read(client: Any, node: int, key: str) -> bytes | None:
    return await call(client, node, "GET", f"{key}?raw&consistent")
