"""A replicated counter on PySyncObj (Debian's python3-pysyncobj), with its own
threads, TCP transport and journal."""

from typing import Any

ELECTION_TIMEOUT = 1
PROGRAM = """
import contextlib, socket, sys
from pysyncobj import SyncObj, SyncObjConf
from pysyncobj.batteries import ReplCounter

port, address, *peers = sys.argv[1:]
counter = ReplCounter()
conf = SyncObjConf(journalFile="journal", fullDumpFile="dump", logCompactionMinEntries=40,
                   onStateChanged=lambda old, new: print(
                       ("follower", "candidate", "leader")[new], "in term", node.raftCurrentTerm))
node = SyncObj(address, peers, conf, consumers=[counter])

def reply(client, value, error):
    with client, contextlib.suppress(OSError):
        client.sendall(f"{error} {value}\\n".encode())

server = socket.create_server(("127.0.0.1", int(port)))
while True:
    client = server.accept()[0]
    counter.inc(callback=lambda value, error, client=client: reply(client, value, error))
"""


def command(node: int, nodes: tuple[int, ...]) -> list[str]:
    order = [node, *(peer for peer in nodes if peer != node)]
    addresses = [f"127.0.0.1:{8000 + peer}" for peer in order]
    return ["/usr/bin/python3", "-c", PROGRAM, str(7000 + node), *addresses]


async def increment(client: Any, node: int) -> int:
    error, value = (await client.request(7000 + node, "+", r"(\d+) (\w+)\n")).groups()
    if error != b"0":
        raise OSError(f"FAIL_REASON {int(error)}")
    return int(value)
