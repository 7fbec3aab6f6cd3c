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

from harness.chaos import chaos, messages, operations
from harness.chaos.certificates import Authority
from harness.chaos.members import Members
from harness.chaos.trial import Trial

UNTIL_STRUCK = ("--for", "60s", "--pace", "4")  # A violation ends the trial.


def await_once(what, true):
    if not true():
        raise AssertionError(what)


def fell(faults="reset", *more):
    with tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR")) as out:
        options = chaos.parse([*sys.argv[1:], "--for", "2s", "--faults", faults,
                               "--out", out, *more])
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

    def test_members_that_go_on_behind_the_last_entry_fall(self):
        with mock.patch("harness.chaos.checks.NO_COMMAND",
                        messages.put("/harmless")):
            self.assertIn("continued past an entry", fell())

    def test_a_backup_that_misses_a_write_is_a_violation(self):
        acknowledged = operations.acknowledged

        def with_one_more(cluster):
            return acknowledged(cluster) | {"77.1"}
        with mock.patch.object(operations, "acknowledged", with_one_more):
            self.assertIn("lacks the acknowledged write 77.1",
                          fell("backup", *UNTIL_STRUCK))

    def test_a_wiped_member_that_rejoins_is_a_violation(self):
        with mock.patch.object(operations, "erase"):
            self.assertIn("follows leader", fell("wipe", *UNTIL_STRUCK))

    def test_a_damaged_member_is_refilled(self):
        self.assertEqual(fell("damage", "--for", "2s", "--pace", "4"), "")

    def test_a_repair_that_fails_is_a_violation(self):
        def lose_identity(segment, _):
            segment.write_bytes(b"")
            (segment.parents[1] / "snap/identity").unlink()
        with mock.patch.object(operations, "damage_segment", lose_identity):
            self.assertIn("cannot be repaired", fell("damage", *UNTIL_STRUCK))

    def test_writes_resume_beside_a_sick_member(self):
        for fault in ("hang", "full", "log"):
            self.assertEqual(fell(fault, "--for", "1s", "--pace", "4"), "", fault)

    def test_a_member_that_keeps_its_old_certificate_is_a_violation(self):
        flags = Authority.flags

        def of_the_clients(authority, member):
            flags(authority, member)
            return flags(authority, 0)
        with (mock.patch.object(Authority, "flags", of_the_clients),
              mock.patch("harness.chaos.checks.await_that", await_once)):
            self.assertIn("presents its renewed certificate", fell("renew"))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
