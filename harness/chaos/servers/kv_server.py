"""Raftproof's key-value server, through its HTTP API."""

import json
import urllib.parse
from typing import Any

ELECTION_TIMEOUT = 1
FLAGS = (
    "--quota-bytes 1000000000 --snapshot-every 40 --snapshot-chunk-bytes 1024 --segment-bytes 16384"
)


def command(node: int, nodes: tuple[int, ...]) -> str:
    cluster = ",".join(f"http://127.0.0.1:{8000 + peer}" for peer in nodes)
    return f"kv_server --id {node} --cluster {cluster} --port {7000 + node} --data . {FLAGS}"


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


# The rest is optional: the check of the replicas, and the operator's actions.

Nodes = tuple[int, ...]
RESTORED = 99  # The node of a cluster that is restored from a backup.
joined: dict[int, tuple[int, str]] = {}  # The id and the command of each node that was replaced.


async def get(client: Any, node: int, target: str) -> Any:
    status, body = await client.http(7000 + node, "GET", target)
    if status != 200:
        raise OSError(f"status {status}: {body!r}")
    return json.loads(body)


async def pairs(client: Any, node: int, level: str) -> dict[str, str]:
    found: dict[str, str] = {}
    while True:
        after = urllib.parse.quote(max(found, default=""))
        page = await get(client, node, f"/-/kv/?prefix=&limit=1000&level={level}&after={after}")
        found |= {pair["key"]: pair["value"] for pair in page["pairs"]}
        if not page["more"]:
            return found


async def check_replicas(client: Any, nodes: Nodes) -> None:
    first = await pairs(client, nodes[0], "stale")
    for node in nodes[1:]:
        different = sorted(first.items() ^ (await pairs(client, node, "stale")).items())
        assert not different, f"members differ: nodes {nodes[0]} and {node} in {different[:4]}"


async def until(client: Any, attempt: Any) -> None:
    """Repeats a coroutine until it returns true."""
    while True:
        try:
            if await attempt():
                return
        except OSError:
            pass
        await client.sleep(0.2)


async def administer(client: Any, nodes: Nodes, method: str, target: str, body: str = "") -> None:
    async def attempt() -> bool:
        port = 7000 + client.random.choice(nodes)
        return (await client.http(port, method, f"/-/members/{target}", body))[0] in (200, 204)

    await until(client, attempt)


async def shell(client: Any, script: str) -> None:
    (await client.run(["sh", "-ec", script])).check_returncode()


def member(node: int) -> int:
    return joined[node][0] if node in joined else node


async def can_lose_a_disk(client: Any, nodes: Nodes) -> bool:
    """The others must be a quorum, and all must know every member's directory."""

    async def is_known() -> bool:
        for other in nodes:
            known = (await get(client, other, "/-/identity"))["members"]
            if not {one["id"] for one in known} >= set(map(member, nodes)):
                return False
        return True

    if len(nodes) >= 3:
        await until(client, is_known)
    return len(nodes) >= 3


async def transfer(client: Any, node: int, nodes: Nodes) -> None:
    await administer(client, nodes, "POST", f"{member(node)}/lead")


async def replace(client: Any, node: int, nodes: Nodes) -> bool:
    """A member with a new id takes over the node's addresses."""
    if len(nodes) < 3:
        return False
    old, new = member(node), max(map(member, nodes)) + 1
    client.expect_exit(node)
    await administer(client, nodes, "DELETE", str(old))
    client.stop(node)
    await administer(client, nodes, "PUT", f"{new}?learner", f"http://127.0.0.1:{8000 + node}")
    cluster = ",".join(
        f"{new if one == node else member(one)}=http://127.0.0.1:{8000 + one}" for one in nodes
    )
    words = f"--id {new} --join --cluster {cluster} --port {7000 + node} --data . {FLAGS}"
    joined[node] = new, f"kv_server {words}"
    client.start(node, joined[node][1])
    await administer(client, nodes, "POST", f"{new}/promote")
    return True


async def new_disk(client: Any, node: int, nodes: Nodes) -> bool:
    """A member restarts on an empty directory. It must not rejoin, and is then replaced."""
    if not await can_lose_a_disk(client, nodes):
        return False
    client.stop(node)
    await shell(client, f"rm -r {node}/kv-{member(node)}; sync {node}")
    client.start(node)
    client.expect_exit(node)
    for _ in range(10):
        await client.sleep(0.2)
        try:
            leader = (await get(client, node, "/-/status")).get("leader")
        except OSError:
            continue
        assert not leader, f"a member with an empty directory has a leader: {leader}"
    return await replace(client, node, nodes)


async def damage(client: Any, node: int, nodes: Nodes) -> bool:
    """A member's log loses its last segment, or the end of it. --repair must refill it."""

    async def is_refilled() -> bool:
        return (await get(client, node, "/-/status"))["refilling"] is False

    if not await can_lose_a_disk(client, nodes):
        return False
    client.stop(node)
    folder = f"{node}/kv-{member(node)}/log"
    how = client.random.choice(("rm", f"truncate -s {client.random.randrange(2000)}"))
    await shell(client, f"cd {folder}; sync . *; {how} $(ls *.wal | tail -n 1); sync . *")
    usual = joined[node][1] if node in joined else command(node, nodes)
    client.start(node, f"{usual} --repair")
    await until(client, is_refilled)
    client.start(node, usual)
    return True


async def backup(client: Any, node: int, nodes: Nodes) -> None:
    """A backup has every earlier write, also if its first restore is interrupted."""
    name = f"backup-{client.random.getrandbits(32)}"
    before: dict[str, str] = {}

    async def is_saved() -> bool:
        if not await write(client, node, name, "1"):
            return False
        before.update(await pairs(client, node, "linearizable"))
        done = await client.run(f"kv --servers http://127.0.0.1:{7000 + node} backup {name}.snap")
        return bool(done.returncode == 0)

    await until(client, is_saved)
    usual = f"kv_server --cluster http://127.0.0.1:{8000 + RESTORED} --port {7000 + RESTORED} --data {name}"
    for seconds in client.random.uniform(0, 0.05), 1:
        client.start(RESTORED, f"{usual} --restore ../{name}.snap {FLAGS}")
        client.expect_exit(RESTORED)  # It refuses the flag after a complete restore.
        await client.sleep(seconds)
        client.stop(RESTORED)
    client.start(RESTORED, f"{usual} {FLAGS}")

    async def is_complete() -> bool:
        missing = sorted(before.keys() - (await pairs(client, RESTORED, "linearizable")).keys())
        assert not missing, f"a backup lacks acknowledged writes: {missing[:4]}"
        return True

    await until(client, is_complete)
    client.stop(RESTORED)


ACTIONS = [transfer, replace, new_disk, damage, backup]
