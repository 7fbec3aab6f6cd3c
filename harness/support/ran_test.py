"""A child ends with its parent, is not waited for beyond its end, and keeps the end of its output."""

import pathlib
import signal
import subprocess
import sys
import time
import unittest
from unittest import mock

from harness.support import ran


def is_running(pid):
    """Waits for its end, for up to a minute. A zombie has ended."""
    for _ in range(6000):
        try:
            if pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] == "Z":
                return False
        except (FileNotFoundError, ProcessLookupError):
            return False
        time.sleep(0.01)
    return True


class RanTest(unittest.TestCase):
    def test_a_background_process_ends_with_the_child(self):
        done = ran.call("sh", "-c", "sleep 600 & echo $!; echo error >&2; exit 3", seconds=None)
        self.assertEqual((done.errors, done.code), ("error\n", 3))
        self.assertFalse(is_running(done.output.strip()))

    def test_a_daemon_that_holds_the_output_open_is_not_waited_for(self):
        daemon = "import subprocess; print(subprocess.Popen(('sleep', '600'), start_new_session=True).pid)"
        pid = ran.call(sys.executable, "-c", daemon, seconds=None).output.strip()
        subprocess.run(("sh", "-c", f"kill {pid}"), check=True)

    def test_only_the_end_of_the_output_is_kept(self):
        with mock.patch.object(ran, "KEPT_BYTES", 13):
            self.assertEqual(ran.call("seq", 200_000, seconds=None).output, "99999\n200000\n")

    def test_a_killed_parent_leaves_no_grandchild(self):
        child = "from harness.support import ran; ran.call('sh', '-c', 'sleep 600 & echo $!; wait', seconds=None, shown=['stdout'])"
        with subprocess.Popen((sys.executable, "-c", child), stdout=subprocess.PIPE, text=True) as parent:
            pid = parent.stdout.readline().strip()
            parent.send_signal(signal.SIGKILL)
        self.assertFalse(is_running(pid))

    def test_a_late_child_is_asked_to_end(self):
        done = ran.call("sleep", 600, seconds=0.01)
        self.assertEqual((done.late, done.hung, done.code), (True, False, -signal.SIGTERM))

    def test_a_missing_program_is_an_error(self):
        with self.assertRaises(FileNotFoundError):
            ran.call("/no/such/program", seconds=None)


if __name__ == "__main__":
    unittest.main()
