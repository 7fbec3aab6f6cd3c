#!/usr/bin/env python3
"""The views of a subject's trace are right at the decisive step."""

import json
import re
import unittest

from harness.subject.tests.case import SubjectCase, events, fake, status

VOTE = {"is": "send", "to": 2, "data": "", "kind": "vote", "term": 1}
REPLY = {"is": "send", "to": 1, "data": "", "kind": "vote_reply", "term": 1}
DURABLE = ({"is": "write", "data": "x"}, {"is": "sync"})
TICK = "TICK node: 1"
DELIVER = 'DELIVER node: 1 peer: 2 type: "MsgVote" term: 1'
FOLLOWERS = {"start": [status()], "tick": [status()]}
ASKS = {**FOLLOWERS, "tick 1": [{**events(VOTE), **status()}]}


class ExplanationTest(SubjectCase):
    def view(self, command, trace, *flags):
        done = self.raftproof("view", trace, "--subject", command, *flags)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def page(self, command, trace):
        self.view(command, trace, "--html", "page.html")
        text = (self.folder / "page.html").read_text()
        start = re.search(r'\{"calls":', text).start()
        return json.JSONDecoder().raw_decode(text, start)[0]

    def test_the_message_that_kills_a_node_is_delivered(self):
        command = fake({**ASKS, "deliver": ["abort"]})
        trace = self.script(TICK, DELIVER, nodes=2)
        self.assertIn(
            "2. Node 2 receives node 1's vote request (term 1) and dies.\n",
            self.view(command, trace, "--story"),
        )
        self.assertIn("├ ←1 Vote T1  dies  ✗", self.view(command, trace))
        diagram = self.view(command, trace, "--mermaid")
        self.assertIn("n1->>n2: 2. Vote T1\n  Note over n2: 2. dies", diagram)
        (message,) = self.page(command, trace)["messages"]
        self.assertEqual(message["fate"], "delivered")

    def test_a_node_that_is_down_still_misses_a_message(self):
        trace = self.script(TICK, "CRASH node: 2", DELIVER, nodes=2)
        story = self.view(fake(ASKS), trace, "--story")
        self.assertIn("3. Node 2 is down and misses node 1's vote", story)

    def test_every_fatal_input_is_told_as_fatal(self):
        panic = events({"is": "panic", "text": "no"})
        restart = ("CRASH node: 2", "RESTART node: 2")
        for rules, actions, ending in (
            ({"tick": ["abort"]}, ["TICK node: 2"], "Node 2 ticks and dies."),
            ({"call": ["exit"]}, ["PROPOSE node: 2 client: 1"], "Node 2 dies."),
            ({"deliver": [panic]}, [TICK, DELIVER], "(term 1) and dies."),
            ({"deliver": ["hang"]}, [TICK, DELIVER], "(term 1) and hangs."),
            ({"start 2": [status(), "abort"]}, restart, "restarts and dies."),
        ):
            command = fake({**ASKS, **rules})
            trace = self.script(*actions, nodes=2)
            story = self.view(command, trace, "--story", "--reply-timeout=2s")
            self.assertTrue(f"{ending}\nViolation of" in story, story)

    def test_held_effects_belong_to_the_fsync_that_releases_them(self):
        vote = {**events(*DURABLE, REPLY), **status(vote=1)}
        rules = {**ASKS, "deliver": [vote], "tick 2": [status(vote=1)]}
        command = fake(rules, can=["disk"])
        released = (
            ". Node 2 completes its fsync from step 2, votes for node 1 in "
            "term 1 and sends a vote response (term 1) to node 1."
        )
        trace = self.script(TICK, DELIVER, "SYNC node: 2", nodes=2, drive=1)
        lines = self.view(command, trace, "--story").splitlines()
        self.assertEqual(lines[3:], ["3" + released])

        trace = self.script(TICK, DELIVER, "TICK node: 2", nodes=2, drive=1)
        lines = self.view(command, trace, "--story").splitlines()
        self.assertTrue(lines[2].endswith(" and waits for an fsync."), lines)
        self.assertEqual(lines[3:], ["2.1" + released, "3. Node 2 ticks."])
        self.assertRegex(self.view(command, trace), r"2\.1 .* sync  resumes 2")
        self.assertIn(
            "Note over n2: 2.1. sync node=2, resumes 2, votes 1\n",
            self.view(command, trace, "--mermaid"),
        )
        steps = self.page(command, trace)["steps"]
        self.assertEqual(
            [(step["number"], len(step["sent"])) for step in steps[2:]],
            [("2", 0), ("2.1", 1), ("3", 0)],
        )

    def test_a_violation_in_held_effects_is_not_one_of_the_next_input(self):
        wrong = events(*DURABLE, {"is": "apply", "command": 7})
        command = fake({"tick": [wrong]}, can=["disk"])
        trace = self.script(TICK, "PROPOSE node: 1 client: 1", drive=1)
        lines = self.view(command, trace, "--story").splitlines()
        self.assertRegex(lines[-2], r"^1\.1\. .* fsync .* applies command 7")
        self.assertIn("Violation of only_calls_are_applied: ", lines[-1])

    def test_a_held_message_is_lost_only_once(self):
        command = fake({"tick": [events(*DURABLE, VOTE)]}, can=["disk"])
        trace = self.script("CUT node: 1 peer: 2", TICK, TICK, nodes=2, drive=1)
        story = self.view(command, trace, "--story")
        self.assertEqual(story.count("(lost)"), 1, story)

    def test_a_stall_shows_what_each_node_waits_for(self):
        rules = {"start 2": [status()], "tick 2": [status()]}
        trace = self.script("SETTLE", nodes=2)
        for flag in ("--story", "--text", "--mermaid"):
            self.assertIn(
                "It waits for 1 command that another node has applied.",
                self.view(fake(rules), trace, flag),
            )
        story = self.view(fake(FOLLOWERS), trace, "--story")
        self.assertRegex(story, "Node 1 is a follower.* waits for a leader")

    def test_a_minimization_that_runs_out_of_time_is_reported(self):
        command = fake(FOLLOWERS)
        for limit, cut_short in (("0.001s", True), ("5m", False)):
            done = self.search(command, "--runs=1", "--minimize-for", limit)
            self.assertEqual(done.returncode, 1, done.stderr)
            self.assertEqual("(out of time;" in done.stdout, cut_short)
            (story,) = self.folder.glob("out/*.story.txt")
            self.assertEqual("ran out of time" in story.read_text(), cut_short)


if __name__ == "__main__":
    unittest.main()
