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
BASIC = "--without=" + ",".join(CAPABILITIES)


def tampered(mistake):
    return shlex.join([sys.executable, "-S", str(PROXY), mistake, ADAPTER])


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
        others = CAPABILITIES - {check, "change" if check == "learners" else ""}
        failed = self.failures(
            tampered(mistake), "--without", ",".join(others), *flags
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

    def test_a_mistake_in_the_status_is_not_reported_as_a_raft_bug(self):
        for mistake, check, text, *flags in (
            ("lacks:term", "election", "`term` 0; the field may be missing"),
            ("lacks:term", "election", "`term` 0", "--without=log"),
            ("lacks:commit", "log", "`commit` is 0 after a write; the field"),
            ("placeholder", "election", "if it is a placeholder"),
        ):
            failed = self.failures(tampered(mistake), BASIC, *flags)
            self.assertIn(text, failed[check].splitlines()[0])

    def test_a_silent_cluster_is_asked_about_its_timers(self):
        self.assert_found("omits:send", "election", "advance with `tick`")
        failed = self.failures(tampered("ignores:deliver"), BASIC)
        self.assertNotIn("`tick`", failed["election"])

    def test_a_missing_sync_comes_before_its_consequence(self):
        failed = self.failures(tampered("omits:sync"), BASIC)
        self.assertEqual(list(failed), ["disk", "restart"])

    def test_an_unused_seed_is_a_warning(self):
        done = self.raftproof("check-subject", tampered("fixed_seed"), BASIC)
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertIn("warning: `seed` has no effect", done.stdout)

    def test_other_mistakes_fail_their_checks(self):
        self.assert_found("counts_runs", "start", "must forget everything")
        self.assert_found("own_seed", "determinism", "two different replies")

    def test_an_adapter_must_exit(self):
        self.assert_found("stays", "exit", "still running")

    def test_an_invalid_reply_is_shown_with_its_request(self):
        failed = self.failures(fake({"start": [status(first=0)]}, can=["log"]))
        self.assertEqual(list(failed), ["start"])
        self.assertRegex(failed["start"], '`first`.*\n  > {"do":"start".*\n  <')

    def test_without_a_hello_it_is_a_usage_error(self):
        done = self.raftproof("check-subject", "true")
        self.assert_refused(done, "`hello`", "call its kit's loop (`serve`")

    def test_a_print_on_standard_output_is_explained(self):
        done = self.raftproof("check-subject", "read x; echo loading; read x")
        self.assert_refused(done, "standard output is reserved for replies")

    def test_the_help_of_run_lists_the_subject_before_the_settings(self):
        text = self.raftproof("run", "--help").stdout
        self.assertLess(text.index("\n  --subject"), text.index("\n  --set"))


if __name__ == "__main__":
    unittest.main()
