"""ZooKeeper (Debian's libzookeeper-java), through its binary protocol.

JAVA_LIBRARIES names the folder of its jar files, if they were only unpacked.
"""

import os
import struct
from typing import Any

ELECTION_TIMEOUT = 1
# It syncs no directory, and reports a torn log as corruption.
EXCLUDED_FAULTS = ["names", "tear"]
JARS = "zookeeper zookeeper-jute slf4j-api slf4j-simple metrics-core snappy-java commons-io"
SETTINGS = """dataDir=./data clientPort=2181 tickTime=500 initLimit=4 syncLimit=2 snapCount=100
    preAllocSize=64 maxClientCnxns=0 admin.enableServer=false"""
CREATE, GET_DATA, SET_DATA = 1, 4, 5
NO_NODE, NODE_EXISTS = -101, -110


def setup(nodes: tuple[int, ...]) -> str:
    lines = " ".join(f"server.{node}=10.0.0.{node}:2888:3888" for node in nodes)
    return f"printf '%s\\n' {' '.join(SETTINGS.split())} {lines} >zoo.cfg"


def command(node: int, nodes: tuple[int, ...]) -> list[str]:
    folder = os.environ.get("JAVA_LIBRARIES", "/usr/share/java")
    path = ":".join(f"{folder}/{name}.jar" for name in JARS.split())
    java = f"java -Xmx128m -XX:TieredStopAtLevel=1 -XX:-UsePerfData -cp {path}"
    main = "org.apache.zookeeper.server.quorum.QuorumPeerMain"
    return ["sh", "-ec", f"mkdir -p data; echo {node} >data/myid; exec {java} {main} ./../zoo.cfg"]


def field(data: bytes) -> bytes:
    return len(data).to_bytes(4) + data


async def exchange(client: Any, session: Any, packet: bytes) -> bytes:
    size = int.from_bytes((await client.request(session, field(packet), "....")).group())
    return (await client.request(session, b"", f".{{{size}}}")).group()


async def open_session(client: Any, node: int) -> Any:
    """A quorum commits each new session, so a read in it is linearizable."""
    session = await client.connect(f"10.0.0.{node}:2181")
    await exchange(client, session, struct.pack(">12xi8x", 10_000) + field(bytes(16)) + b"\0")
    return session


async def call(client: Any, session: Any, kind: int, key: str, rest: bytes) -> bytes | None:
    """Returns None if the key exists for CREATE, or is absent for GET_DATA."""
    packet = struct.pack(">ii", 1, kind) + field(f"/{key}".encode()) + rest
    reply = await exchange(client, session, packet)
    error = int.from_bytes(reply[12:16], signed=True)
    if error and (kind, error) not in ((CREATE, NODE_EXISTS), (GET_DATA, NO_NODE)):
        raise OSError(f"error {error}")
    return None if error else reply[16:]


async def write(client: Any, node: int, key: str, value: str) -> None:
    data = field(value.encode())
    for_everyone = struct.pack(">ii", 1, 31) + field(b"world") + field(b"anyone")
    with await open_session(client, node) as session:
        if await call(client, session, CREATE, key, data + for_everyone + bytes(4)) is None:
            await call(client, session, SET_DATA, key, data + struct.pack(">i", -1))


async def read(client: Any, node: int, key: str) -> bytes | None:
    with await open_session(client, node) as session:
        reply = await call(client, session, GET_DATA, key, b"\0")
    return reply and reply[4:][: int.from_bytes(reply[:4])]
