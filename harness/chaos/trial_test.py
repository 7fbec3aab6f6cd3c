#!/usr/bin/env python3
"""Short trials in which something is wrong on purpose: none may pass.

    trial_test.py KV_SERVER RAFTPROOF
"""

import os
import sys
import tempfile
import unittest
from unittest import mock

from harness.chaos import chaos, messages
from harness.chaos.members import Members
from harness.chaos.trial import Trial


def fell():
    with tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR")) as out:
        options = chaos.parse([*sys.argv[1:], "--for", "2s", "--faults", "reset",
                               "--out", out])
        return Trial(options, 1, lambda line: None).run().fell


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

    def test_what_ends_a_client_ends_the_trial(self):
        with (mock.patch("harness.chaos.clients.Client.call",
                         side_effect=ZeroDivisionError),
              self.assertRaises(ZeroDivisionError)):
            fell()

    def test_members_that_go_on_behind_the_last_entry_fall(self):
        with mock.patch("harness.chaos.checks.NO_COMMAND",
                        messages.put("/harmless")):
            self.assertIn("continued past an entry", fell())


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
