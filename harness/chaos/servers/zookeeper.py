"""ZooKeeper (Debian's libzookeeper-java). JAVA_LIBRARIES names another folder of jar files."""

import os
import struct
from typing import Any

ELECTION_TIMEOUT = 1
EXCLUDED_FAULTS = ["names", "tear"]
JARS = "zookeeper zookeeper-jute slf4j-api slf4j-simple metrics-core snappy-java commons-io"
SETTINGS = """dataDir=./data clientPort=2181 tickTime=500 initLimit=4 syncLimit=2 snapCount=100 \
    preAllocSize=64 maxClientCnxns=0 admin.enableServer=false"""
CREATE, GET_DATA, SET_DATA, NO_NODE, NODE_EXISTS = 1, 4, 5, -101, -110


def command(node: int, nodes: tuple[int, ...]) -> list[str]:
    folder = os.environ.get("JAVA_LIBRARIES", "/usr/share/java")
    path = ":".join(f"{folder}/{name}.jar" for name in JARS.split())
    peers = " ".join(f"server.{peer}=10.0.0.{peer}:2888:3888" for peer in nodes)
    script = f"""mkdir -p data; echo {node} >data/myid; printf '%s\\n' {SETTINGS} {peers} >zoo.cfg
        exec java -Xmx128m -XX:TieredStopAtLevel=1 -XX:-UsePerfData -cp {path} \
        org.apache.zookeeper.server.quorum.QuorumPeerMain ./zoo.cfg"""
    return ["sh", "-ec", script]


def field(data: bytes) -> bytes:
    return len(data).to_bytes(4) + data


async def call(client: Any, node: int, kind: int, key: str, rest: bytes) -> bytes | None:
    """A quorum commits each new session, so the read in it is linearizable."""
    hello = struct.pack(">12xi8x", 10_000) + field(bytes(16)) + b"\0"
    with await client.connect(f"10.0.0.{node}:2181") as session:
        for packet in hello, struct.pack(">ii", 1, kind) + field(f"/{key}".encode()) + rest:
            size = int.from_bytes((await client.request(session, field(packet), "...."))[0])
            reply = (await client.request(session, b"", f".{{{size}}}"))[0]
    error = int.from_bytes(reply[12:16], signed=True)
    if error and (kind, error) not in ((CREATE, NODE_EXISTS), (GET_DATA, NO_NODE)):
        raise OSError(f"error {error}")
    return None if error else reply[20:][: int.from_bytes(reply[16:20])]


async def write(client: Any, node: int, key: str, value: str) -> None:
    data = field(value.encode())
    for_everyone = struct.pack(">ii", 1, 31) + field(b"world") + field(b"anyone")
    if await call(client, node, CREATE, key, data + for_everyone + bytes(4)) is None:
        await call(client, node, SET_DATA, key, data + struct.pack(">i", -1))


async def read(client: Any, node: int, key: str) -> bytes | None:
    return await call(client, node, GET_DATA, key, b"\0")
