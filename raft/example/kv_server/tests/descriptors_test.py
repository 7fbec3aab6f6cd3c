#!/usr/bin/env python3
"""Every descriptor that kv_server opens has close-on-exec set.

descriptors_test.py KV_SERVER
"""

import contextlib
import os
import pathlib
import re
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path("raft/example/kv_server").absolute()))
from certificates_test import Authority  # noqa: E402
from processes import Cluster, await_that  # noqa: E402

LISTENING = "0A"  # A state in /proc/net/tcp.


def descriptors(pid):
    """Returns (target, close-on-exec) of each descriptor above stderr."""
    found = []
    for link in pathlib.Path(f"/proc/{pid}/fd").iterdir():
        if int(link.name) <= 2:
            continue
        with contextlib.suppress(FileNotFoundError):  # It was just closed.
            target = os.readlink(link)
            info = pathlib.Path(f"/proc/{pid}/fdinfo/{link.name}").read_text()
            flags = int(re.search(r"^flags:\s*(\d+)", info, re.MULTILINE)[1], 8)
            found.append((target, bool(flags & os.O_CLOEXEC)))
    return found


def socket_kinds(own_ports):
    """Returns the kind of each TCP socket, by its name in /proc/PID/fd."""
    kinds = {}
    for line in pathlib.Path("/proc/net/tcp").read_text().splitlines()[1:]:
        fields = line.split()
        port = int(fields[1].partition(":")[2], 16)
        kind = "accepted" if port in own_ports else "connected"
        kinds[f"socket:[{fields[9]}]"] = "listening" if fields[3] == LISTENING else kind
    return kinds


class DescriptorsTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name).resolve()

    def test_sockets_event_loops_logs_and_recordings(self):
        cluster = Cluster(sys.argv[1], self.folder, 2, ("--tick", "50"))
        self.addCleanup(cluster.__exit__)
        cluster.start(1, "--record", self.folder / "1.recording")
        cluster.start(2)
        self.assertEqual(cluster.retry("PUT", "/key", b"value")[0], 204)
        own_ports = {cluster.ports[1], int(cluster.peers[1].rpartition(":")[2])}
        expected = {"listening", "accepted", "connected", ".wal", ".recording"}
        expected |= {f"anon_inode:[{name}]" for name in ("eventpoll", "eventfd")}

        def all_kinds_are_open():
            sockets = socket_kinds(own_ports)
            found = [
                (sockets.get(target) or pathlib.Path(target).suffix or target, flag)
                for target, flag in descriptors(cluster.processes[1].pid)
            ]
            return found if expected <= {kind for kind, _ in found} else None

        found = await_that("each kind of descriptor is open", all_kinds_are_open)
        self.assertEqual({kind for kind, flag in found if not flag}, set())

    def test_tls_files_while_they_are_read(self):
        authority = Authority(self.folder / "authority")
        certificate, key = authority.sign("member")
        files = {
            "--tls-cert": certificate,
            "--tls-key": key,
            "--tls-ca": authority.certificate,
        }
        # The server blocks on reading a FIFO, with its descriptor open.
        fifo = self.folder / "fifo"
        os.mkfifo(fifo)
        self.addCleanup(os.close, os.open(fifo, os.O_RDWR))
        for flag in files:
            with self.subTest(flag):
                words = [word for pair in {**files, flag: fifo}.items() for word in pair]
                self.assertEqual(self.flags_of(fifo, words), [True])

    def flags_of(self, path, arguments):
        """Starts a server. Returns close-on-exec of its descriptors of `path`."""
        cluster = Cluster(sys.argv[1], self.folder, 1)
        cluster.peers[1] = cluster.peers[1].replace("http:", "https:")
        cluster.flags = arguments
        with cluster:
            pid = cluster.processes[1].pid
            return await_that(
                f"the server opens {path}",
                lambda: [flag for name, flag in descriptors(pid) if name == str(path)],
            )


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
