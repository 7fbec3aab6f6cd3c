#!/usr/bin/env python3
"""A server whose directory will not do says why in one line, and touches
nothing.

    bad_directories_test.py KV_SERVER
"""

import ctypes
import os
import pathlib
import resource
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path("raft/example/kv_server").resolve()))
from processes import Cluster, free_ports  # noqa: E402

KV_SERVER = None
PR_CAPBSET_DROP = 24
DAC_OVERRIDE, DAC_READ_SEARCH = 1, 2


def obey_permissions():
    """Of the next program, even if it is root's."""
    libc = ctypes.CDLL(None)
    for right in (DAC_OVERRIDE, DAC_READ_SEARCH):
        libc.prctl(PR_CAPBSET_DROP, right, 0, 0, 0)


def have_no_space():
    """No file may become longer than nothing."""
    resource.setrlimit(resource.RLIMIT_FSIZE, (0, 0))


class BadDirectoriesTest(unittest.TestCase):

    def setUp(self):
        self.scratch = pathlib.Path(
            tempfile.mkdtemp(dir=os.environ.get("TEST_TMPDIR")))
        self.addCleanup(shutil.rmtree, self.scratch)
        self.own = self.scratch / "kv-1"
        self.logs = self.own / "log"

    def be_born(self):
        """Leaves the directory of a node that has written a few values."""
        with self.cluster() as cluster:
            for i in range(5):
                value = b"value %d " % i * 100
                self.assertEqual(cluster.retry("PUT", f"/{i}", value)[0], 204)
            self.assertEqual(cluster.stop(1), 0)

    def cluster(self):
        return Cluster(KV_SERVER, self.scratch, 1)

    def check_values(self):
        with self.cluster() as cluster:
            for i in range(5):
                self.assertEqual(cluster.retry("GET", f"/{i}")[2],
                                 b"value %d " % i * 100)
            return cluster.log(1).read_text()

    def files(self):
        """All that is there, but for the room behind the end of the log."""
        return {path: path.read_bytes().rstrip(b"\0")
                for path in self.scratch.rglob("kv-*/**/*") if path.is_file()}

    def refusal(self, member=1, first=None):
        """Why the member does not start; `first` is done in its process."""
        ports = free_ports(3)
        cluster = ",".join(f"{i}=http://127.0.0.1:{ports[i]}" for i in (1, 2))
        before = self.files()
        ended = subprocess.run(
            [KV_SERVER, "--id", str(member), "--cluster", cluster, "--port",
             str(ports[0]), "--data", str(self.scratch)], preexec_fn=first,
            # Where ThreadSanitizer can, it writes a file before main().
            env=dict(os.environ, TMPDIR="/nowhere"),
            capture_output=True, text=True, timeout=60)
        self.assertEqual(ended.returncode, 2, ended.stderr)
        self.assertTrue(self.files() == before)
        return ended.stderr.splitlines()[-1]

    def test_the_log_of_another_node(self):
        self.be_born()
        self.own.rename(self.scratch / "kv-2")
        self.assertIn("kv-2/log is the log of another node",
                      self.refusal(member=2))

    def test_the_log_of_a_node_that_runs(self):
        with self.cluster() as cluster:
            cluster.retry("PUT", "/a", b"1")
            cluster.processes[1].send_signal(signal.SIGSTOP)
            # Until all its threads have stopped, it may write.
            os.waitid(os.P_PID, cluster.processes[1].pid, os.WSTOPPED)
            self.assertIn("is locked: another node uses it", self.refusal())

    def test_a_damaged_log(self):
        self.be_born()
        segment = next(self.logs.glob("*.wal"))
        text = segment.read_bytes()
        segment.write_bytes(text.replace(b"value 1", b"value 7", 1))
        self.assertIn(segment.name, self.refusal())

    def test_a_log_that_may_not_be_read_or_written(self):
        self.be_born()
        segment = next(self.logs.glob("*.wal"))
        for path, mode in (self.logs, 0o300), (segment, 0o400):
            usual = path.stat().st_mode
            path.chmod(mode)
            self.assertIn(f"{path}: Permission denied",
                          self.refusal(first=obey_permissions))
            path.chmod(usual)
        self.check_values()

    def test_a_full_disk(self):
        self.be_born()
        self.assertIn("cannot write", self.refusal(first=have_no_space))
        self.check_values()

    def test_a_first_start_on_a_full_disk_leaves_nothing(self):
        for _ in range(2):
            self.assertIn("cannot write", self.refusal(first=have_no_space))
        self.assertFalse(self.own.exists())

    def test_files_of_others_are_left_alone(self):
        self.be_born()
        notes = self.logs / "notes.txt"
        notes.write_text("mine")
        self.assertIn("ignored notes.txt: not a log file",
                      self.check_values())
        self.assertEqual(notes.read_text(), "mine")


if __name__ == "__main__":
    KV_SERVER = os.path.abspath(sys.argv[1])
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
