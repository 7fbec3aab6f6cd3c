#!/usr/bin/env python3
"""From a failure to its explanation, and to the replay after the fix."""

import json
import os
import pathlib
import re
import shlex
import subprocess
import unittest

FIXED = "harness/raftproof"
CORE_BUG = "harness/planted_raftproof"
NODE_BUG = "harness/planted_node_raftproof"
OUT = pathlib.Path(os.environ["TEST_TMPDIR"])
NODE = 'format: 1 subject {} setup { name: "drive" value: 5 }\n'
# With NODE_BUG, the read of client 2 is answered without a confirmation.
STALE_READ = ["TIMEOUT node: 1", "RUN option: 7", "PROPOSE node: 3 client: 1",
              "TICK node: 2", "READY node: 2", "TICK node: 2", "READY node: 2",
              "READ node: 2 client: 2", "READY node: 2", "APPLY node: 2", "READY node: 2"]


class FailureTest(unittest.TestCase):
    def call(self, *words, code=0):
        done = subprocess.run(words, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, check=False)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def trace(self, actions, head=NODE):
        path = OUT / "a trace.textproto"
        path.write_text(head + "".join(f"actions {{ verb: {one} }}\n" for one in actions))
        return path

    def test_a_fault_has_its_name_in_every_output(self):
        trace = self.trace(["FAIL node: 2 option: 195"])
        self.assertIn("1 stall_reads node=2 ticks=8\n", self.call(FIXED, "replay", trace, "--verbose"))
        source = self.call(FIXED, "view", trace, "--test")
        self.assertIn('skipped += !cluster.Try("stall_reads node=2 ticks=8")', source)
        self.assertIn('EXPECT_LE(skipped, 0) << "The test is stale.', source)
        self.assertIn('setup { name: "drive" is: "node" }', source)
        trace.write_text(NODE + 'actions { do: "stall_reads node=2 ticks=8" }')
        self.assertIn("raft-read of node 2 stalls for 8 ticks", self.call(FIXED, "view", trace, "--story"))
        trace.write_text(NODE + 'actions { do: "stop" node: 2 }')
        self.assertIn("`do` takes no other field", self.call(FIXED, "replay", trace, code=2))

    def test_every_view_marks_the_call_and_folds_idle_steps(self):
        trace, page = self.trace(STALE_READ), OUT / "page.html"
        self.call(NODE_BUG, "view", trace, "--html", page)
        views = [self.call(NODE_BUG, "view", trace, one)
                 for one in ("--story", "--text", "--mermaid")]
        for view in (*views, page.read_text()):
            self.assertIn("of client 2, which began at step 8.", view)
            self.assertIn("violated by the call of step 8", view)
            self.assertIn("4-7", view)
        self.assertRegex(views[0], r"\n8\. Client 2 .*\[call at fault\]\n")
        self.assertRegex(views[1].splitlines()[1], "^raft::Node with kv_server: drive=node identity=off ")
        report = json.loads(self.call(NODE_BUG, "replay", trace, "--json", code=1))
        self.assertEqual(report["violation"]["began_at"], 8)

    def test_the_minimizer_merges_rounds_and_writes_a_line_for_each_action(self):
        short = OUT / "short.textproto"
        self.call(NODE_BUG, "minimize", self.trace(STALE_READ), "--out", short)
        self.assertRegex(short.read_text(), r"\nactions { verb: READ .* until_idle: true }\n")
        self.assertNotIn("READY", short.read_text())

    def test_a_step_shows_open_calls_and_queues(self):
        before, after = self.call(FIXED, "replay", self.trace(STALE_READ), "--step",
                                  "8").split("\n8 read")
        self.assertNotIn("client 2", before)
        self.assertRegex(after, "of client 2 is open\n   1 queued for the thread raft-loop\n3: ")

    def test_log_lines_follow_their_action(self):
        for head in (NODE, "format: 1\n"):
            log = self.call(FIXED, "replay", self.trace(STALE_READ[:2], head), "--log")
            self.assertRegex(log, r"\n2 run option=7\n(  \| .*\n)*  \| 1 became leader")

    def test_a_breakpoint_needs_a_debugger(self):
        self.assertIn("needs a debugger", self.call(
            FIXED, "replay", self.trace(STALE_READ), "--break", "1", code=2))

    def test_after_the_fix_the_violation_is_gone(self):
        for program, drive, code, states in ((CORE_BUG, "atomic", 3, "The run first differs"),
                                             (NODE_BUG, "node", 0, "No compared state")):
            found = self.call(program, "run", f"--set=drive={drive}", "--until-violation",
                              "--out", OUT / drive, code=1)
            self.assertLess(found.index("replay it: "), found.index("minimizing "))
            [trace] = (OUT / drive).glob("*.min.textproto")
            self.assertRegex(self.call(program, "view", trace, "--story"),
                             r"\nThe (trigger|\w+ at fault) is .* at step \d+\.\n")
            text = self.call(FIXED, "replay", trace, code=code)
            self.assertIn(f"is gone. {states}", " ".join(text.split()))
            command = shlex.split(re.search(".* --regression", text)[0])
            self.assertIn("no violation with 101 seeds", self.call(*command, "--accept"))

    def test_a_traces_text_stays_text_in_a_printed_test(self):
        head = NODE.replace("{}", r'{ inputs: "request 1:\\\nabort()" }')
        source = self.call(FIXED, "view", self.trace(["TICK node: 1"], head), "--test")
        self.assertRegex(source, r'(?s)TEST\(Regression, ATrace\).*R"0\(.*abort\(\)".*\)0"}\);')


if __name__ == "__main__":
    unittest.main()
