#!/usr/bin/env python3
"""check-subject passes a correct adapter, and names each mistake in one."""

import json
import os
import shlex
import sys
import unittest

from harness.subject.tests.case import FAKE, SubjectCase, fake, status

ADAPTER = os.path.abspath(os.environ["ADAPTER"])
PROXY = FAKE.with_name("tampering_proxy.py")
CAPABILITIES = {"read", "compact", "transfer", "change", "learners"}


class CheckTest(SubjectCase):
    def failures(self, command, *flags):
        done = self.raftproof("check-subject", command, "--json", *flags)
        failed = {
            check["name"]: check["detail"]
            for check in json.loads(done.stdout)["checks"]
            if check["result"] == "failed"
        }
        self.assertEqual(done.returncode, 1 if failed else 0)
        return failed

    def assert_found(self, mistake, check, text, *flags):
        words = [sys.executable, "-S", str(PROXY), mistake, ADAPTER]
        others = CAPABILITIES - {check, "change" if check == "learners" else ""}
        failed = self.failures(
            shlex.join(words), "--without", ",".join(others), *flags
        )
        self.assertIn(text, failed.get(check, failed))

    def test_the_control_adapter_passes_every_check(self):
        done = self.raftproof("check-subject", "--subject", ADAPTER)
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertIn("0 failed, 0 skipped", done.stdout)

    def test_an_ignored_request_fails_its_check(self):
        for request, check, text in (
            ("call", "write", "no `answer` to a `call`"),
            ("read", "read", "no `answer` to a `read`"),
            ("compact", "compact", "`first` did not rise"),
            ("transfer", "transfer", "did not become the leader"),
            ("change", "change", "`voters` did not include it"),
            ("change", "learners", "it applied no command"),
        ):
            self.assert_found(f"ignores:{request}", check, text)

    def test_an_omitted_event_fails_its_check(self):
        for event, check, text in (
            ("send", "election", "no node reported the role `leader`"),
            ("apply", "write", "answers_are_true violated"),
            ("sync", "disk", "no node emitted a `sync`"),
            ("sync", "restart", "state_machine_safety violated"),
            ("restore", "compact", "state_machine_safety violated"),
        ):
            self.assert_found(f"omits:{event}", check, text)

    def test_other_mistakes_fail_their_checks(self):
        self.assert_found("stale_commit", "log", "`commit`")
        self.assert_found("counts_runs", "start", "must forget everything")
        self.assert_found("own_seed", "determinism", "two different replies")

    def test_an_adapter_must_exit(self):
        self.assert_found("stays", "exit", "still running")

    def test_an_invalid_reply_is_shown_with_its_request(self):
        failed = self.failures(fake({"start": [status(first=0)]}, can=["log"]))
        self.assertEqual(list(failed), ["start"])
        self.assertRegex(failed["start"], '`first`.*\n  > {"do":"start".*\n  <')

    def test_without_a_hello_it_is_a_usage_error(self):
        self.assert_refused(self.raftproof("check-subject", "true"), "`hello`")


if __name__ == "__main__":
    unittest.main()
