#!/usr/bin/env python3
"""Short trials in which something is wrong on purpose: none may pass.

    trial_test.py KV_SERVER RAFTPROOF
"""

import os
import pathlib
import sys
import tempfile
import unittest
from unittest import mock

from harness.chaos import chaos
from harness.chaos.members import Members
from harness.chaos.trial import Trial


def fell(faults="reset", *more):
    with tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR")) as out:
        options = chaos.parse([*sys.argv[1:], "--for", "2s", "--faults", faults,
                               "--out", out, *more])
        return Trial(options, 1, lambda line: None).run().failure


class TrialTest(unittest.TestCase):

    def test_a_member_that_takes_no_write_falls(self):
        ask = Members.ask

        def refuse(cluster, member, method, *arguments, **options):
            if (member, method) == (2, "PUT"):
                return 503, {}, b""
            return ask(cluster, member, method, *arguments, **options)
        with (mock.patch("harness.chaos.members.Members.ask", refuse),
              mock.patch("raft.example.kv_server.processes.AWAIT_SECONDS", 15)):
            self.assertEqual(fell(),
                             "timed out waiting for: PUT /-/kv/through/2")

    def test_a_repeated_seed_keeps_the_files_of_its_earlier_failures(self):
        out = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))))
        for name in "1", "1.1":
            (out / name).mkdir()
            (out / name / "log").write_text(name)
        self.assertFalse(fell("reset", "--out", str(out)))
        self.assertEqual({path.parent.name: path.read_text() for path in out.glob("*/log")},
                         {"1.1": "1.1", "1.2": "1"})

    def test_what_ends_a_client_ends_the_trial(self):
        with (mock.patch("harness.chaos.clients.Client.call",
                         side_effect=ZeroDivisionError),
              self.assertRaises(ZeroDivisionError)):
            fell()

    def test_the_reports_show_a_failure_with_the_command_that_repeats_it(self):
        out = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))))
        options = chaos.parse([*sys.argv[1:], "--for", "1s", "--seed", "1", "--faults", "reset", "--out", str(out)])
        with mock.patch("harness.chaos.kv_store.KvStore.read", return_value="7.7"):
            self.assertEqual(chaos.run(options), 1)
        report = (out / "report.xml").read_text()
        for text in "<failure", "not linearizable", "The checker's reason: ", "chaos --seed 1 --for 1s":
            self.assertIn(text, report)
        self.assertIn('href="1/history.html"', (out / "report.html").read_text())
        self.assertTrue((out / "1/history.html").exists())

    def test_a_disk_that_forgets_too_little_is_inconclusive(self):
        out = self.enterContext(tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR")))
        options = chaos.parse([*sys.argv[1:], "--for", "1s", "--seed", "1", "--faults", "power", "--pace", "2",
                               "--out", out])
        with (mock.patch("harness.chaos.trial.POWER_CUTS_ENOUGH", 1),
              mock.patch("harness.chaos.leftovers.Leftovers.look")):
            self.assertEqual(chaos.run(options), 3)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
