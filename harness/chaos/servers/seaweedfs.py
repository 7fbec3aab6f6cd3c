"""SeaweedFS (conda-forge's seaweedfs). Each node is a master and a volume server.

Filers share their names asynchronously, so only node 1 has one, and takes all requests.
"""

from typing import Any

ELECTION_TIMEOUT = 2
# The filer does not sync its names.
EXCLUDED_FAULTS = ["power", "names", "tear", "write_error", "sync_error"]


def command(node: int, nodes: tuple[int, ...]) -> str:
    """Version 4.18 takes any address with one of its own ports for itself."""
    masters = ",".join(f"10.0.0.{peer}:{9000 + peer}" for peer in nodes)
    return (
        f"weed -logtostderr server -dir=. -ip=10.0.0.{node} -filer={node == 1} "
        f"-master.port={9000 + node} -volume.port={8000 + node} "
        f"-master.peers={masters} -master.electionTimeout={ELECTION_TIMEOUT}s "
        f"-master.defaultReplication=00{min(len(nodes) - 1, 1)} -master.volumeSizeLimitMB=8 "
        "-master.telemetry=false -volume.preStopSeconds=0"
    )


async def call(client: Any, method: str, key: str, body: str = "") -> bytes | None:
    status, reply = await client.http("10.0.0.1:8888", method, f"/{key}", body)
    if status == 404 and method == "GET":
        return None
    if status not in (200, 201):
        raise OSError(f"status {status}: {reply!r}")
    return reply


async def write(client: Any, node: int, key: str, value: str) -> None:
    await call(client, "PUT", key, value)


async def read(client: Any, node: int, key: str) -> bytes | None:
    return await call(client, "GET", key)
