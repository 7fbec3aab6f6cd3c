#!/usr/bin/env python3
"""The capabilities storage_errors, lost_calls and shutdown."""

import json
import pathlib
import shlex
import sys
import unittest

from harness.subject.tests.case import (
    SubjectCase,
    events,
    fake,
    silent_runs,
    status,
)

HERE = pathlib.Path(__file__).absolute().parent
ERROR, ABORT, SHUTDOWN = ({"is": name}
                          for name in ("storage_error", "abort", "shutdown"))
TICK, RESTART = "TICK node: 1", "RESTART node: 1"
MESSAGE = 'node: 1 peer: 2 type: "MsgProp"'


def tinyraft(capability, form):
    return shlex.join([
        "env", f"PYTHONPATH={HERE.parent / 'kits/python'}", sys.executable, "-B",
        str(HERE / "faulty_tinyraft.py"), capability, form])


class SearchTest(SubjectCase):
    def found(self, command, runs, *flags):
        done = self.raftproof("run", "--subject", command, f"--runs={runs}",
                              "--until-violation", "--no-minimize", "--json", *flags)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        report = json.loads(done.stdout)
        return [one["invariant"] for one in report["violations"]]

    def expect_only_the_bug(self, capability, fault, *flags):
        """The bug's trace must pass without `fault`."""
        buggy, correct = (tinyraft(capability, form) for form in ("buggy", "correct"))
        invariant, = self.found(buggy, 1000, *flags)
        self.assertNotIn(invariant, ("no_panic", "no_hang"))
        trace, = (self.folder / "out").glob("*.textproto")
        self.assertEqual(self.signature(buggy, trace, "--without", fault), "")
        self.assertEqual(self.signature(correct, trace, "--ignore-fingerprints"), "")
        self.assertEqual(self.found(correct, silent_runs(30)), [])
        done = self.raftproof("check-subject", correct)
        self.assertEqual(done.returncode, 0, done.stdout)

    def test_an_ignored_fsync_error(self):
        self.expect_only_the_bug("storage_errors", "storage_errors")

    def test_a_failed_call_that_counts_as_a_success(self):
        self.expect_only_the_bug("lost_calls", "lost_calls", "--ignore=progress")

    def test_a_shutdown_before_the_commit(self):
        self.expect_only_the_bug("shutdown", "change")

    def test_calls_without_a_timeout_need_the_reports(self):
        found = self.found(tinyraft("lost_calls", "correct"), 30,
                           "--without=lost_calls")
        self.assertEqual(found, ["progress"])


class ProtocolTest(SubjectCase):
    def verbs(self, command, *actions, **setup):
        """The requests to node 1 after its first start."""
        requests = self.requests(command, self.script(*actions, **setup))
        return " ".join([one["do"] for one in requests if one.get("node") == 1][1:])

    def test_the_liveness_phase_ends_storage_errors(self):
        trace = self.script("FAIL node: 1 option: 6", "FAIL node: 1 option: 12",
                            "SETTLE")
        for can, plans in (["storage_errors"], [(2, 3), (0, 0)]), ([], []):
            requests = self.requests(fake({}, can=can), trace)
            self.assertEqual([(one["skip"], one["count"]) for one in requests
                              if one["do"] == "fail"], plans)

    def test_an_abort_needs_an_injected_error_in_the_same_life(self):
        for reply, actions in (
            (events(ERROR, ABORT), ()),
            (events(ABORT), ("FAIL node: 1",)),
            (events(ERROR, ABORT), ("FAIL node: 1", TICK, RESTART)),
        ):
            command = fake({"tick": [reply]}, can=["storage_errors"])
            self.assertEqual(self.signature(command, self.script(*actions, TICK)),
                             "no_panic: unexpected_abort")

    def test_an_aborted_node_gets_no_request_until_its_restart(self):
        command = fake({"tick": [events(ERROR, ABORT)]}, can=["storage_errors"])
        self.assertEqual(
            self.verbs(command, "FAIL node: 1", TICK + " option: 5", TICK, RESTART),
            "fail tick stop start")

    def test_a_node_that_aborts_after_the_errors_end_is_restarted(self):
        command = fake({"tick": [events(ERROR), events(ABORT)], "start 2": [status()],
                        "link 2": [status()]},
                       can=["storage_errors"], network="connections")
        self.assertEqual(
            self.verbs(command, "FAIL node: 1", TICK, "MEND option: 1", TICK, nodes=2,
                       subject="black_box: true"),
            "link fail tick fail tick stop start link")

    def test_only_a_removed_node_may_shut_down_and_it_stays_down(self):
        command = fake({"tick": [events(SHUTDOWN)]}, can=["change", "shutdown"])
        remove = "CHANGE node: 2 peer: 1 option: 1"
        self.assertEqual(self.verbs(command, remove, TICK, RESTART, nodes=2),
                         "tick stop")
        for actions, flags in ((), ()), ((remove,), ("--without=shutdown",)):
            trace = self.script(*actions, TICK, nodes=2)
            self.assertEqual(self.signature(command, trace, *flags),
                             "no_panic: unexpected_shutdown")

    def test_each_kind_of_loss_is_reported_once(self):
        send = events({"is": "send", "to": 2, "data": "x"})
        command = fake({"start 1": [send], "call": [send]}, can=["lost_calls"],
                       network="calls")
        sender, receiver, stopped = (1, 2, 1, "x"), (2, 1, 1, "x"), (1, 2, 0, "")
        for actions, expected in (
            ((f"DELIVER {MESSAGE}",), []),
            ((f"DROP {MESSAGE}",), [sender, receiver]),
            (("PROPOSE node: 1 client: 1",), [sender, receiver]),  # A full link.
            (("CRASH node: 2", f"DELIVER {MESSAGE}"), [stopped, sender]),
            (("ISOLATE node: 1", "CRASH node: 1", RESTART),
             [sender, (2, 1, 0, ""), receiver]),
        ):
            trace = self.script(*actions, TICK, "UNREACHABLE node: 2 peer: 1", TICK,
                                nodes=2, link_capacity=1, subject="black_box: true")
            self.assertEqual(
                [(one["node"], one["peer"], one["from"], one["data"])
                 for one in self.requests(command, trace) if one["do"] == "lost"],
                expected, actions)

    def test_undeclared_events_and_incomplete_hellos_are_refused(self):
        for command, error in (
            (fake({"start": [events(ERROR)]}), "needs `storage_errors`"),
            (fake({"start": [events(ABORT)]}), "needs `storage_errors`"),
            (fake({"start": [events(SHUTDOWN)]}), "needs `shutdown`"),
            (fake({}, can=["shutdown"]), "`shutdown` without `change`"),
            (fake({}, can=["lost_calls"]), "`network` is not `calls`"),
        ):
            self.assert_refused(self.search(command), error)


if __name__ == "__main__":
    unittest.main()
