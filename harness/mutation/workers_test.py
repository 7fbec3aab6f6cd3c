"""Tests the order of results, and that no worker or child outlives a run."""

import contextlib
import fcntl
import io
import multiprocessing
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

from harness.mutation.threads import map_in_threads
from harness.mutation.workers import results_of
from harness.support import locks, ran
from harness.support.building import Failed
from harness.support.paths import ROOT


def results(function, inputs, jobs=2):
    return results_of(lambda: function, inputs, jobs)


class Workers(unittest.TestCase):
    def tearDown(self):
        self.assertEqual(multiprocessing.active_children(), [])

    def test_the_results_do_not_depend_on_the_number_of_workers(self):
        for jobs in (1, 2, 7):
            self.assertEqual(list(results(abs, range(-999, 0), jobs)), list(range(999, 0, -1)))
        self.assertEqual(list(results(str, [])), [])

    def test_workers_run_at_the_same_time(self):
        barrier = multiprocessing.Barrier(2)
        self.assertCountEqual(results(barrier.wait, [30, 30]), [0, 1])

    def test_an_error_reaches_the_caller(self):
        with self.assertRaisesRegex(ValueError, "'x'"):
            list(results(int, ["1", "x", "3"]))

    def test_a_killed_worker_is_an_error(self):
        with self.assertRaisesRegex(Failed, "was killed"):
            list(results(signal.raise_signal, [signal.SIGKILL]))

    def test_a_busy_worker_cleans_up_when_the_caller_stops(self):
        started = multiprocessing.SimpleQueue()

        def run(is_slow):
            if is_slow:
                with subprocess.Popen(["sleep", "600"]) as child:
                    try:
                        started.put(child.pid)
                        child.wait()
                    finally:
                        child.kill()
                        child.wait()
            return is_slow

        running = results(run, [False, True])
        self.assertFalse(next(running))
        child = started.get()
        running.close()
        self.assertRaises(ProcessLookupError, os.kill, child, 0)


# As in the check of random mutants, the threads are nested and retry a failed program.
RETRIES = """
from harness.mutation.threads import map_in_threads
from harness.support import children

def retry(_):
    for _ in range(3):
        map_in_threads(children.run, [["sh", "-c", "echo $$; exec sleep 40"]])

children.run_tool("tool", lambda: map_in_threads(retry, range(9)))
"""

SIGNAL_IN_A_THREAD = """
import signal, time
from harness.mutation.threads import map_in_threads
from harness.support import children

def run(_):
    time.sleep(0.5)  # Until the main thread waits.
    signal.raise_signal(signal.SIGTERM)
    children.run(["sh", "-c", "for i in $(seq 300); do sleep 0.1; done; echo finished"])

children.run_tool("tool", lambda: map_in_threads(run, [1]))
"""


class Threads(unittest.TestCase):
    def test_the_results_are_in_order(self):
        self.assertEqual(map_in_threads(abs, range(-99, 0)), list(range(99, 0, -1)))

    def test_a_signal_ends_the_programs_and_starts_no_more(self):
        with subprocess.Popen([sys.executable, "-c", RETRIES], cwd=ROOT, stdout=subprocess.PIPE) as tool:
            self.addCleanup(tool.kill)
            first = int(tool.stdout.readline())
            tool.terminate()
            others = tool.stdout.read().split()
        self.assertEqual(tool.returncode, 130)
        self.assertLess(len(others), len(os.sched_getaffinity(0)))
        self.assertRaises(ProcessLookupError, os.kill, first, 0)

    def test_a_signal_that_another_thread_receives_ends_them_too(self):
        tool = subprocess.run([sys.executable, "-c", SIGNAL_IN_A_THREAD], cwd=ROOT,
                              capture_output=True, text=True, check=False)
        self.assertEqual((tool.returncode, tool.stdout), (130, ""))


class Waiting(unittest.TestCase):
    def test_a_program_that_ignores_the_signal_is_killed(self):
        with mock.patch.object(ran, "POLITE_SECONDS", 0.2):
            done = ran.call("sh", "-c", "trap '' TERM; while :; do sleep 0.05; done", seconds=0.5)
        self.assertIn("hung and was killed after", ran.ended(done))

    def test_a_command_reports_that_it_waits_for_another(self):
        class EndsTheOther(io.StringIO):
            def flush(self):
                other.close()

        self.enterContext(mock.patch.object(
            locks, "CACHE", pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))))
        fcntl.flock(other := self.enterContext((locks.CACHE / "hunt.lock").open("w")), fcntl.LOCK_EX)
        with contextlib.redirect_stderr(EndsTheOther()) as printed, locks.exclusive("hunt"):
            self.assertTrue(other.closed)
        self.assertIn("waiting for another", printed.getvalue())


if __name__ == "__main__":
    unittest.main()
