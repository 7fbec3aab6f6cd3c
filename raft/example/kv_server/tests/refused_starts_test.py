#!/usr/bin/env python3
"""A start that is refused changes no file and no directory.

refused_starts_test.py KV_SERVER KV
"""

import hashlib
import socket

from processes import Cluster, free_ports
from server_case import ServerCase, main

FORCE = "--force-new-cluster"


class RefusedStartsTest(ServerCase):
    def setUp(self):
        super().setUp()
        self.recording = self.folder / "1.recording"
        self.members = self.cluster(1, "--record", str(self.recording))
        self.backup = self.folder / "backup"
        self.backup.write_bytes(self.members.retry("GET", "/-/backup")[2])

    def files(self):
        return {path: path.is_file() and hashlib.sha256(path.read_bytes()).digest()
                for path in self.folder.rglob("*") if path.suffix != ".log"}

    def assert_refused(self, *flags, data=None, port=None):
        other = Cluster(self.kv_server, self.folder, 1)
        other.log = lambda _: self.folder / "refused.log"
        other.directory = data or self.folder
        other.ports[1] = port or other.ports[1]
        before = self.files()
        other.start(1, *map(str, flags))
        self.addCleanup(other.kill, 1)
        self.assertEqual(other.processes[1].wait(60), 2, flags)
        self.assertEqual(self.files(), before, flags)

    def test_on_a_directory_with_data(self):
        self.assertEqual(self.members.stop(1), 0)
        missing = self.folder / "missing" / "file"
        taken, = free_ports(1)
        self.enterContext(socket.create_server(("127.0.0.1", taken)))
        for flags in ((), (FORCE,)):
            self.assert_refused(*flags, "--record", missing)
            self.assert_refused(*flags, "--cluster-id", "7", "--record", self.recording)
            self.assert_refused(*flags, port=taken)
            self.assert_refused(*flags, "--tls-cert", missing, "--tls-key", missing,
                                "--tls-ca", missing)
        self.assert_refused("--cluster-id", "0x1000")
        self.assert_refused("--cluster-id", "0x1000", "--lease-reads",
                            "--record", self.recording)
        self.assert_refused("--compat", "raftexample", "--record", self.folder / "new")
        self.assert_refused("--restore", self.backup)

    def test_on_a_directory_that_does_not_exist(self):
        self.assertEqual(self.members.stop(1), 0)
        data = self.folder / "new" / "data"
        self.assert_refused(FORCE, data=data)
        self.assert_refused("--restore", self.recording, data=data)
        self.assert_refused("--restore", self.folder / "missing", data=data)
        self.assert_refused("--restore", self.backup, "--record", self.folder, data=data)

    def test_beside_a_member_that_runs(self):
        self.assert_refused_quietly("--record", self.folder / "second.recording")
        self.assert_refused_quietly(FORCE)
        self.assertEqual(self.members.retry("PUT", "/after", b"")[0], 204)

    def assert_refused_quietly(self, *flags):
        """The running member writes, so only the names can be compared."""
        self.files = lambda: {path for path in self.folder.rglob("*")
                              if path.suffix not in (".log", ".tmp")}
        self.assert_refused(*flags)


if __name__ == "__main__":
    main()
