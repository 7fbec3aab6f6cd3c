#!/usr/bin/env python3
"""--ignore with signatures."""

import json
import unittest

from harness.subject.tests.case import SubjectCase, events, fake, status

TICK = "TICK node: 1"
WRITE = "PROPOSE node: 1 client: 1"
READ = "READ node: 1 client: 1"
APPLY = {"is": "apply", "command": "$command"}
REFUSE = {"is": "refuse", "call": "$call"}
FIRST = "refused_calls_stay_out: applied_after_refusal"
SECOND = "refused_calls_stay_out: refused_after_applying"
# Each of two writes violates the invariant in its own way.
BOTH = {"call": [events(REFUSE, APPLY), events(APPLY, REFUSE)]}


def panic(text):
    return events({"is": "panic", "text": text})


class IgnoreTest(SubjectCase):
    def test_another_bug_of_the_invariant_is_still_reported(self):
        trace = self.script(WRITE, "PROPOSE node: 1 client: 2", clients=2)
        for flags, expected in (
            ((), FIRST),
            (("--ignore", FIRST), SECOND),
            (("--ignore", FIRST.replace(" ", "")), SECOND),
            (("--ignore", f"progress,log_matching,{FIRST}"), SECOND),
            (("--ignore", SECOND), FIRST),
            (("--ignore", FIRST, "--ignore", SECOND), ""),
            (("--ignore", "progress,refused_calls_stay_out"), ""),
        ):
            self.assertEqual(self.signature(fake(BOTH), trace, *flags), expected)

    def test_a_trace_records_the_ignored_signatures(self):
        odd = 'no_panic: panic: [a, "b"] \\ é,progress'
        flags = ("--runs=3", "--ignore", FIRST, "--ignore", odd, "--json")
        (row,) = json.loads(self.search(fake(BOTH), *flags).stdout)["violations"]
        for trace in row["trace"], row["minimized"]["trace"]:
            report = self.replay(fake(BOTH), trace)
            self.assertEqual(report["violation"]["signature"], SECOND)
            self.assertEqual(report["fingerprints_agreed"], report["actions"])
        view = self.raftproof("view", trace, "--subject", fake(BOTH))
        self.assertIn(f"--ignore '{FIRST}'", view.stdout)

    def test_the_signature_of_a_panic_may_hold_any_text(self):
        trace = self.script(TICK)
        for text in "a, progress", "[x,y]", "b: 'c' \"d\" \\ \x1b é ", "":
            command = fake({"tick": [panic(text)]})
            flag = "--ignore=" + self.signature(command, trace)
            self.assertEqual(self.signature(command, trace, flag), "")
            other = fake({"tick": [panic(text + "!")]})
            self.assertRegex(self.signature(other, trace, flag), "!$")

    def test_the_consequences_of_a_known_violation_are_skipped(self):
        stale = {"read": [events({"is": "answer", "call": "$call"})]}
        diverges = {"call": [events(APPLY)], "tick": [panic("consequence")]}
        two = WRITE, "PROPOSE node: 2 client: 2", TICK
        for rules, actions, consequence in (
            (stale, (WRITE, READ), "linearizability"),
            (diverges, two, "no_panic"),
        ):
            command = fake(rules, can=["read"])
            trace = self.script(*actions, nodes=2)
            known = self.signature(command, trace)
            self.assertEqual(self.signature(command, trace, "--ignore", known), "")
            by_name = "--ignore", known.partition(":")[0]
            self.assertRegex(self.signature(command, trace, *by_name), consequence)

    def test_a_run_continues_if_the_state_has_not_diverged(self):
        rules = {"start": [status(term=2)], "tick": [status(), panic("later")]}
        self.assertEqual(
            self.signature(
                fake(rules, can=["log"]),
                self.script(TICK, TICK),
                "--ignore=term_never_retreats: decreased",
            ),
            "no_panic: panic: later",
        )

    def test_a_forgotten_term_explains_only_what_follows_it(self):
        command = fake(
            {
                "start": [status(term=2)],
                "tick 1": [status("leader", 2)],
                "tick 2": [status("leader", 2)],
                "tick 3": [status()],
            },
            can=["log"],
        )
        flag = "--ignore=term_never_retreats: decreased"
        for order, expected in ("312", ""), ("123", "election_safety: two_leaders"):
            trace = self.script(*(f"TICK node: {n}" for n in order), nodes=3)
            self.assertEqual(self.signature(command, trace, flag), expected)

    def test_a_commit_after_the_election_is_the_same_lost_entry(self):
        def commits(role, term):
            state = status(role, term, log=[[term, "$command"]], commit=1)
            return [{**events(APPLY), **state}]

        trace = self.script("PROPOSE node: 2 client: 2", WRITE, nodes=2,
                            subject='ignore: "commits_have_a_quorum"')
        flag = "--ignore=leader_completeness: missing_entry"
        diverged = "state_machine_safety: different_command"
        for role, expected in ("leader", ""), ("follower", diverged):
            rules = {
                "start": [status()],
                "call 1": commits(role, 1),
                "call 2": commits("leader", 2),
            }
            command = fake(rules, can=["log"])
            self.assertEqual(self.signature(command, trace), diverged)
            self.assertEqual(self.signature(command, trace, flag), expected)
            unchecked = flag, "--level=black-box"
            self.assertEqual(self.signature(command, trace, *unchecked), diverged)

    def test_only_data_loss_is_reported_after_a_known_protocol_violation(self):
        known = "election_safety: two_leaders"
        key = "follows.election_safety.two_leaders"
        leads = status("leader", 2)
        command = fake({"start": [status()], "tick": [leads],
                        "call": [{**events(REFUSE, APPLY), **leads}]}, can=["log"])
        trace = self.script(TICK, "TICK node: 2", WRITE, "PROPOSE node: 2 client: 2", nodes=2)
        self.assertEqual(self.signature(command, trace), known)
        self.assertEqual(self.signature(command, trace, "--known", known),
                         f"state_machine_safety: {key}")
        for more in (f"--ignore={known}", f"--known=state_machine_safety: {key}",
                     f"--known=linearizability: {key}"):
            report = self.replay(command, trace, "--known", known, more)
            self.assertEqual((report["violation"], report["masked"]), (None, True))

    def test_linearizability_is_ignored_by_signature(self):
        stale = {"read": [events({"is": "answer", "call": "$call"})]}
        command = fake(stale, can=["read"])
        trace = self.script(WRITE, READ)
        known = self.signature(command, trace, "--ignore=reads_are_fresh")
        for ignored, expected in (known, ""), (known + "x", known):
            flag = f"--ignore=reads_are_fresh,{ignored}"
            self.assertEqual(self.signature(command, trace, flag), expected)

    def test_reports_print_the_signature(self):
        done = self.search(fake(BOTH), "--runs=1", "--no-minimize")
        self.assertIn(f"signature: {FIRST}\n", done.stdout)
        done = self.raftproof("replay", self.script(WRITE), "--subject", fake(BOTH))
        self.assertIn(f"signature: {FIRST}\n", done.stdout)

    def test_what_cannot_be_a_signature_is_refused(self):
        for value, error in (
            ("nothing: no_leader", "unknown invariant 'nothing'"),
            (": no_leader", "unknown invariant ''"),
            ("progress:", "expected 'progress: KEY'"),
            (f"{FIRST},progress", "its own --ignore"),
            (f"{FIRST},{SECOND}", "its own --ignore"),
        ):
            self.assert_refused(self.search(fake({}), "--ignore", value), error)


if __name__ == "__main__":
    unittest.main()
