#!/usr/bin/env python3
"""Where a member keeps its data, and who can read it.

data_files_test.py KV_SERVER KV
"""

import os
import subprocess

from processes import Cluster, await_that, free_ports
from server_case import ServerCase, main


class DataFilesTest(ServerCase):
    def test_only_raftexample_starts_without_a_data_directory(self):
        command = [self.kv_server, "--cluster", f"http://127.0.0.1:{free_ports(1)[0]}"]
        command += ["--port", "0"]
        for flags in ((), ("--data", ""), ("--join",), ("--compat", "raftexample", "--data", "")):
            ended = subprocess.run(
                [*command, *flags], cwd=self.folder, capture_output=True, timeout=60, check=False
            )
            self.assertEqual(ended.returncode, 2)
            self.assertIn(b"--data is required", ended.stderr)
        self.assertEqual(list(self.folder.iterdir()), [])
        with subprocess.Popen([*command, "--compat", "raftexample"], cwd=self.folder) as server:
            try:
                await_that("its log", (self.folder / "raftexample-1").exists)
            finally:
                server.kill()

    def test_only_the_owner_can_read_files_with_data(self):
        self.addCleanup(os.umask, os.umask(0))
        recordings = {member: self.folder / f"{member}.recording" for member in (1, 2)}
        backup = self.folder / "backup"
        for left_behind in (recordings[2], self.folder / "backup.part"):
            left_behind.touch(0o666)
        cluster = Cluster(self.kv_server, self.folder, 2, ("--snapshot-every", "2"))
        self.addCleanup(cluster.__exit__)
        for member, recording in recordings.items():
            cluster.start(member, "--record", recording)
        self.assertEqual(cluster.retry("PUT", "/k", "secret")[0], 204)
        await_that("a snapshot", lambda: cluster.status(1).get("snapshot"))
        url = f"http://127.0.0.1:{cluster.ports[1]}"
        self.assertEqual(self.kv("--servers", url, "backup", backup).returncode, 0)
        for member in recordings:
            cluster.kill(member)
        shared = [path.name for path in self.folder.rglob("*") if path.stat().st_mode & 0o077]
        self.assertEqual(sorted(shared), ["1.log", "2.log"])


if __name__ == "__main__":
    main()
