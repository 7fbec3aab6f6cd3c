#!/usr/bin/env python3
"""applied_indexes_match, and what a pass says about checks without input."""

import json
import unittest

from harness.subject.tests.case import SubjectCase, events, fake, status

FIRST, SECOND = "PROPOSE node: 1 client: 1", "PROPOSE node: 1 client: 2"
TICK = "TICK node: 1"
GAP, OTHER = (f"applied_indexes_match: {key}" for key in ("not_consecutive", "caller_got_another"))


def apply(command, index, **more):
    return events({"is": "apply", "command": command, "log_index": index, **more})


def accept(index, call="$call"):
    return {"accepted": [[call, index]]}


class IndexesTest(SubjectCase):
    def verdict(self, rules, *actions):
        return self.signature(fake(rules), self.script(*actions))

    def test_indexes_are_consecutive_but_for_skipped_ones(self):
        for index, skipped, expected in (
                (6, 0, ""), (7, 0, GAP), (5, 0, GAP), (6, 2, ""), (8, 2, ""), (9, 2, GAP), (0, 0, "")):
            rules = {"call": [apply(101, 5), apply(102, index, skipped=skipped)]}
            self.assertEqual(self.verdict(rules, FIRST, SECOND), expected, (index, skipped))

    def test_they_continue_after_a_snapshot(self):
        for index, expected in (7, ""), (6, GAP), (0, ""):
            restore = events({"is": "restore", "commands": [101], "log_index": index})
            rules = {"call": [apply(101, 1), apply(102, 8)], "tick": [restore]}
            self.assertEqual(self.verdict(rules, FIRST, TICK, SECOND), expected, index)

    def test_they_may_begin_again_after_a_restart(self):
        rules = {"call": [apply(101, 3)], "start": [status(), status() | apply(101, 3)]}
        self.assertEqual(self.verdict(rules, FIRST, "CRASH node: 1", "RESTART node: 1"), "")

    def test_a_command_has_an_index_that_its_caller_got(self):
        for index, expected in (3, ""), (4, OTHER):
            rules = {"call": [accept(3)], "tick": [apply(101, index)]}
            self.assertEqual(self.verdict(rules, FIRST, TICK), expected)
            rules = {"call": [apply(101, index)], "tick": [accept(3, call=1)]}
            self.assertEqual(self.verdict(rules, FIRST, TICK), expected)

    def test_a_retry_may_have_any_index_until_it_returns(self):
        refusal = events({"is": "refuse", "call": "$call"})
        for retry, expected in ({}, ""), (accept(4), ""), (accept(5), OTHER), (refusal, OTHER):
            rules = {"call": [accept(3), retry], "tick": [apply(101, 4)]}
            self.assertEqual(self.verdict(rules, FIRST, "RETRY node: 1 client: 1", TICK), expected)

    def test_an_unknown_call_is_refused(self):
        self.assert_refused(self.search(fake({"call": [accept(1, call=77)]}), "--runs=1"),
                            "`accepted` names call 77")


class InputsTest(SubjectCase):
    def missing(self, command, *flags):
        done = self.search(command, "--runs=4", "--jobs=2", "--json", *flags)
        report = json.loads(done.stdout)
        self.assertEqual(done.returncode, 0)
        self.assertLessEqual(report["missing_inputs"].keys(), set(report["ignored"]))
        return report["missing_inputs"]

    def test_a_pass_lists_each_check_without_input(self):
        missing = self.missing(fake({}))
        self.assertIn("the capability `log`", missing["log_matching"])
        self.assertIn("`log_index`", missing["applied_indexes_match"])
        self.assertLessEqual({"one_vote_per_term", "refused_calls_stay_out"}, missing.keys())
        self.assertFalse({"election_safety", "answers_are_true", "roles_are_clear"} & missing.keys())
        self.assertRegex(self.search(fake({}), "--runs=1").stdout,
                         r"(?s)had no input, and need:.*\n  refused_calls_stay_out: a `refuse` event")

    def test_a_vote_in_the_status_does_not_check_the_quorum_of_an_election(self):
        missing = self.missing(fake({"tick": [status("leader", vote=1)]}))
        self.assertNotIn("one_vote_per_term", missing)
        self.assertIn("granted vote", missing["elections_have_a_quorum"])

    def test_one_input_in_any_run_is_enough(self):
        refusal = events({"is": "refuse", "call": "$call"})
        self.assertNotIn("refused_calls_stay_out", self.missing(fake({"call": [refusal, "behave"]})))

    def test_the_model_checker_counts_the_inputs_of_all_its_states(self):
        for proposals in 0, 1:
            done = self.raftproof("explore", "--subject", fake({}), "--json", "--set",
                                  "nodes=1", "timeouts=1", f"proposals={proposals}")
            self.assertEqual("answers_are_true" in json.loads(done.stdout)["missing_inputs"],
                             proposals == 0)

    def test_a_check_that_the_user_switched_off_needs_nothing(self):
        self.assertNotIn("log_matching", self.missing(fake({}), "--level=black-box"))
        self.assertNotIn("log_matching", self.missing(fake({}), "--ignore=log_matching"))

    def test_a_subject_without_a_log_has_no_count_of_entries(self):
        self.assertRegex(self.search(fake({}), "--runs=1").stdout, r"elections, \d+ writes")


if __name__ == "__main__":
    unittest.main()
