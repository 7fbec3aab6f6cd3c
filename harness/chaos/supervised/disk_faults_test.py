#!/usr/bin/env python3
"""Each fault of the disk catches a mutant of a small server, and passes the correct server."""

import sys

from harness.chaos.supervised import testing

# A store with a log. It exits after an I/O error, and starts a new segment after 4 records.
SERVER = """
import binascii, os, socket, sys
bug, folder = sys.argv[1:]
values, segment, file, records = {}, 0, None, 0

def checksum(body):
    return b"%08x" % binascii.crc32(body)

def sync(file):
    try:
        os.fsync(file)
    except OSError:
        if bug != "retries_fsync":
            raise
        sync(file)

def append(body):
    global segment, file, records
    if records % 4 == 0:
        segment += 1
        file = os.open(f"{folder}/raftproof_{segment:06}", os.O_WRONLY | os.O_CREAT)
        if bug != "no_directory_sync":
            sync(os.open(folder, os.O_RDONLY))
    records += 1
    record = checksum(body) + body + b"\\n"
    while record:
        record = record[os.write(file, record):] * (bug != "ignores_short_writes")
    if bug != "no_sync":
        sync(file)

for name in sorted(name for name in os.listdir(folder) if name.startswith("raftproof_")):
    segment = int(name[-6:])
    with open(f"{folder}/{name}", "rb") as log:
        for line in log.read().splitlines():
            if bug == "trusts_the_tail" or line[:8] == checksum(line[8:]):
                key, value, _ = line[8:].split()
                values[key] = value
        sync(log.fileno())
sync(os.open(folder, os.O_RDONLY))
listener = socket.create_server(("127.0.0.1", 7001))
while True:
    with listener.accept()[0] as client:
        key, *value = client.recv(99).split() or [b""]
        if value:
            append(b"%s %s ." % (key, value[0]))
            values[key] = value[0]
        client.sendall(b"=%s;" % values.get(key, b""))
"""
DESCRIPTION = """
ELECTION_TIMEOUT = 1
def command(node, nodes):
    return {command!r}
async def write(client, node, key, value):
    await client.request(7001, f"{{key}} {{value}}", ";")
async def read(client, node, key):
    return (await client.request(7001, key, "=(.*);"))[1] or None
"""
MUTANTS = {
    "names": ("no_directory_sync", "not linearizable"),
    "tear": ("trusts_the_tail", "node 1 exited"),
    "write_error": ("ignores_short_writes", "not linearizable"),
    "sync_error": ("retries_fsync", "not linearizable"),
}


def description(bug, folder=".", server=SERVER):
    return DESCRIPTION.format(command=[sys.executable, "-S", "-c", server, bug, folder])


class DiskFaultsTest(testing.ServerCase):
    def inject(self, code, bug, kind):
        """12 faults, so that a change of the random numbers does not hide the bug."""
        fault = {"kind": kind, "nodes": [1], "seconds": 0.1, "waits_for": "fsync" * (kind == "tear")}
        return self.replay(
            code,
            description(bug),
            seconds=3,
            faults=[fault | {"at": number / 4} for number in range(12)],
            operations=[
                {"at": at / 32, "function": "write", "node": 1, "key": f"k{at}", "value": str(at)}
                for at in range(96)
            ],
        )

    def test_each_fault_catches_its_mutant_and_passes_the_correct_server(self):
        for kind, (bug, message) in MUTANTS.items():
            with self.subTest(kind):
                self.assertIn(message, self.inject(1, bug, kind))
                self.assertIn(f"took effect: {kind}", self.inject(0, "none", kind))

    def test_a_power_cut_and_a_wipe_reach_data_outside_the_node_s_folder(self):
        for bug, folder, kind in ("no_sync", "/run/data", "power"), ("none", "/tmp", "wipe"):
            self.replay(
                1,
                description(bug, folder),
                faults=[{"at": 0.5, "kind": kind, "nodes": [1], "seconds": 0}],
                operations=[{"at": 0, "function": "write", "node": 1, "key": "k", "value": "1"}],
            )

    def test_only_an_io_error_excuses_an_exit(self):
        server = SERVER.replace("if value:", "assert key != b'fatal'\n        if value:")
        output = self.replay(
            1,
            description("none", server=server),
            faults=[{"at": 0, "kind": "write_error", "nodes": [1], "seconds": 1}],
            operations=[{"at": 0.5, "function": "read", "node": 1, "key": "fatal"}],
        )
        self.assertIn("node 1 exited", output)


if __name__ == "__main__":
    testing.main()
