#!/usr/bin/env python3
"""Minimization of a subject's traces."""

import json
import re
import unittest

from harness.subject.tests.case import SubjectCase, events, fake, status

TICK = "TICK node: 1"
NOISE = ("PROPOSE node: 1 client: 2", "CRASH node: 1", "RESTART node: 1")


class MinimizeTest(SubjectCase):
    def minimize(self, command, trace, *flags):
        """Returns the report and the verbs of the result."""
        done = self.raftproof(
            "minimize", trace, "--subject", command, "--json", *flags
        )
        self.assertEqual(done.returncode, 0, done.stderr)
        report = json.loads(done.stdout)
        self.assertEqual(
            self.signature(command, report["trace"]), report["signature"]
        )
        text = (self.folder / report["trace"]).read_text()
        return report, re.findall(r"verb: (\w+)", text)

    def test_a_liveness_phase_with_a_safety_violation_is_unrolled(self):
        command = fake({"call": [events({"is": "apply", "command": 7})]})
        report, verbs = self.minimize(command, self.script(TICK, "SETTLE"))
        self.assertEqual((verbs, report["minimal"]), (["PROPOSE"], True))

    def test_ticks_are_joined_and_nodes_and_options_are_removed(self):
        panic = events({"is": "panic", "text": "boom"})
        command = fake(
            {"tick": [*["behave"] * 14, panic]}, options={"size": [1, 2]}
        )
        trace = self.script(
            *[TICK, *NOISE] * 15,
            subject='options { name: "size" value: "2" } black_box: true',
            nodes=3,
        )
        report, verbs = self.minimize(command, trace)
        # The silent ticks, and the one with an effect.
        self.assertEqual(verbs, ["TICK", "BEAT"])
        self.assertIn("nodes=1", report["setup"])
        self.assertIn('name: "size" value: "1"', (self.folder / report["trace"]).read_text())

    def test_a_slow_recovery_is_not_taken_for_a_liveness_violation(self):
        # The node leads from its 300th tick on, but never after a `compact`.
        command = fake(
            {
                "start": [status()],
                "tick": [*[status()] * 299, "lead_unless_compacted"],
            },
            can=["compact"],
        )
        trace = self.script(*NOISE, "COMPACT node: 1", *NOISE[1:], "SETTLE")
        report, verbs = self.minimize(command, trace)
        self.assertEqual((verbs, report["minimal"]), (["COMPACT", "SETTLE"], True))

    def test_when_the_budget_ends_the_trace_is_still_written(self):
        command = fake({"call": ["behave", "exit"]})
        trace = self.script(*NOISE * 2)
        report, verbs = self.minimize(command, trace, "--minimize-for=0.001")
        self.assertEqual((len(verbs), report["minimal"]), (4, False))

    def test_a_search_reports_its_shortest_run(self):
        command = fake({"call": ["behave", "behave", "exit"]})

        def shortest(*flags):
            done = self.search(command, "--no-minimize", "--json", *flags)
            trace = json.loads(done.stdout)["violations"][0]["trace"]
            return self.replay(command, trace)["actions"]

        flags = ("--strategy=random",)
        each = [shortest("--runs=1", f"--seed={n}", *flags) for n in range(1, 6)]
        self.assertNotEqual(each[0], min(each))
        self.assertEqual(shortest("--runs=5", *flags), min(each))

    def test_a_trace_without_a_violation_is_refused(self):
        done = self.raftproof("minimize", self.script(TICK), "--subject", fake({}))
        self.assert_refused(done, "has no violation")


if __name__ == "__main__":
    unittest.main()
