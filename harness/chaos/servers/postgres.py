"""PostgreSQL (Debian's postgresql). Node 1 is the primary, and waits for 1 standby."""

import pathlib
import shutil
import struct
from typing import Any

ELECTION_TIMEOUT = 1  # There is no election, so this only sets the pace.
PRIMARY_PORT = 7001


def program(name: str) -> str:
    """Debian keeps the server's programs outside PATH."""
    installed = sorted(pathlib.Path("/usr/lib/postgresql").glob(f"*/bin/{name}"))
    return shutil.which(name) or str(installed[-1] if installed else name)


def setup(nodes: tuple[int, ...]) -> str:
    return f"""
        {program("initdb")} --no-sync --no-locale --auth trust --username test --wal-segsize 1 new
        echo "
            listen_addresses = '127.0.0.1'
            unix_socket_directories = '/tmp'
            shared_buffers = 8MB
            wal_keep_size = 16MB
            synchronous_standby_names = '{"*" if len(nodes) > 1 else ""}'
            primary_conninfo = 'host=127.0.0.1 port={PRIMARY_PORT} user=test'
            wal_retrieve_retry_interval = 500ms
        " >>new/postgresql.conf"""


def command(node: int, nodes: tuple[int, ...]) -> list[str]:
    role = ":" if node == 1 else "touch standby.signal"
    script = f"""
        if [ ! -e PG_VERSION ]; then cp -a ../new/. .; {role}; sync; fi
        exec {program("postgres")} -D . -p {7000 + node}"""
    return ["sh", "-ec", script]


def message(kind: bytes, body: bytes) -> bytes:
    return kind + struct.pack(">i", len(body) + 4) + body


async def query(client: Any, sql: str) -> bytes | None:
    """Runs a statement on the primary. Returns the value that it selects, if any."""
    login = message(b"", struct.pack(">hh", 3, 0) + b"user\0test\0database\0postgres\0\0")
    request = login + message(b"Q", sql.encode() + b"\0")
    ready = message(b"Z", b"I")
    reply = (await client.request(PRIMARY_PORT, request, ready + b"(.*)" + ready))[1]
    value = None
    while reply:
        kind, size = struct.unpack_from(">ci", reply)
        body, reply = reply[5 : size + 1], reply[size + 1 :]
        if kind in (b"E", b"N"):  # A notice can mean that no standby has the commit.
            raise OSError(body.replace(b"\0", b" ").decode())
        if kind == b"D":
            value = body[6:]
    return value


async def prepare(client: Any, nodes: tuple[int, ...]) -> None:
    await query(
        client,
        "set client_min_messages = warning; "
        "create table if not exists pairs (key text primary key, value text)",
    )


async def write(client: Any, node: int, key: str, value: str) -> None:
    await query(
        client,
        f"insert into pairs values ('{key}', '{value}') "
        "on conflict (key) do update set value = excluded.value",
    )


async def read(client: Any, node: int, key: str) -> bytes | None:
    return await query(client, f"select value from pairs where key = '{key}'")
