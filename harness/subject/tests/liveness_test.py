#!/usr/bin/env python3
"""Each demand of the liveness phase finds a mutant that the others miss."""

import json
import pathlib
import shlex
import shutil
import sys
import unittest

from harness.subject.tests.case import (
    SubjectCase,
    events,
    fake,
    silent_runs,
    status,
)

KIT = pathlib.Path(__file__).parents[1] / "kits/python"
ACKNOWLEDGEMENT = 'self.send(sender, "append_reply", ok=True, index=index)'
ELECT_1 = (
    "TIMEOUT node: 1",
    'DELIVER node: 1 peer: 2 type: "MsgVote" term: 1',
    'DELIVER node: 2 peer: 1 type: "MsgVoteResp" term: 1',
)
QUIET = "SETTLE option: 3"
NODE_3_STAYS_DOWN = f"SETTLE option: {1 << 8 | 2}"


def snapshot_to(node):
    return events({"is": "send", "to": node, "data": "", "kind": "snapshot"})


class LivenessTest(SubjectCase):
    def tinyraft(self, *edits):
        """The teaching Raft without its deliberate bug, and with `edits`."""
        kit = self.folder / "kit"
        shutil.copytree(KIT, kit, copy_function=shutil.copyfile)
        source = kit / "tinyraft.py"
        text = source.read_text()
        for old, new in (
            (ACKNOWLEDGEMENT, f"self.host.fsync(); {ACKNOWLEDGEMENT}"),
            *edits,
        ):
            self.assertEqual(text.count(old), 1, old)
            text = text.replace(old, new)
        source.write_text(text)
        return shlex.join([sys.executable, "-B", str(kit / "tinyraft_adapter.py")])

    def found(self, command, runs, *flags):
        done = self.raftproof(
            "run", "--subject", command, "--nodes=3", "--steps=150",
            f"--runs={runs}", "--no-minimize", "--json", *flags)
        return [one["signature"] for one in json.loads(done.stdout)["violations"]]

    def test_a_correct_subject_passes_every_kind_of_phase(self):
        self.assertEqual(self.found(self.tinyraft(), silent_runs(80)), [])

    def test_a_quorum_must_make_progress_without_the_rest(self):
        command = self.tinyraft(
            ("len(self.votes) >= self.quorum", "len(self.votes) > len(self.peers)"))
        self.assertEqual(self.signature(command, self.script("SETTLE", nodes=3)), "")
        key = "progress: no_leader.votes_granted"
        trace = self.script(NODE_3_STAYS_DOWN, nodes=3)
        self.assertEqual(self.signature(command, trace), key)
        self.assertIn(key, self.found(command, 20, "--until-violation"))

    def test_a_node_must_catch_up_without_new_writes(self):
        # Only a new entry makes the leader send its log.
        command = self.tinyraft(
            ("entries=self.log[index:]",
             "entries=self.log[index:] * (self.commit < len(self.log))"))
        lag = (
            *ELECT_1, "ISOLATE node: 3", "PROPOSE node: 1 client: 1",
            'DELIVER node: 1 peer: 2 type: "MsgApp" term: 1 nth: 1',
            'DELIVER node: 2 peer: 1 type: "MsgAppResp" term: 1 index: 2',
        )
        key = "progress: member_behind.not_replicated.responses"
        self.assertEqual(
            self.signature(command, self.script(*lag, QUIET, nodes=3)), key)
        self.assertIn(key, self.found(command, 80, "--until-violation"))

    def test_a_leader_need_not_pass_on_its_snapshot_before_a_write(self):
        def apply(*commands):
            return [{"is": "apply", "command": one} for one in commands]

        tell = {"is": "send", "to": 2, "data": "", "kind": "append"}
        answers = [{"is": "answer", "call": "$call", "position": one} for one in (1, 2)]
        trace = self.script("PROPOSE node: 1 client: 1", "CRASH node: 1", "RESTART node: 1",
                            QUIET, nodes=2, clients=1)
        for recovery, expected in (
            ([{"is": "restore", "commands": [101]}], ""),
            (apply(101), "progress: member_behind.lacks_commands.leader_silent"),
        ):
            rules = {
                "start 1": [status("leader"), status("leader", 2) | events(*recovery)],
                "tick 1": [status("leader", 2)], "start 2": [status(term=2)],
                "tick 2": [status(term=2)], "deliver": [status(term=2) | events(*apply(101, 201))],
                "call": [status("leader") | events(*apply(101), answers[0]),
                         status("leader", 2) | events(*apply(201), answers[1], tell)],
            }
            self.assertEqual(self.signature(fake(rules), trace), expected)

    def test_a_transfer_is_demanded_only_with_the_capability(self):
        answer = {"is": "answer", "call": "$call", "position": 1}
        apply = {"is": "apply", "command": 101}
        tell = {"is": "send", "to": 2, "data": "", "kind": "append"}
        rules = {
            "start 2": [status()],
            "tick 2": [status()],
            "call": [events(apply, answer, tell)],
            "deliver": [{**events(apply), **status()}],
        }
        trace = self.script("SETTLE", nodes=2)
        self.assertEqual(self.signature(fake(rules), trace), "")
        self.assertEqual(
            self.signature(fake(rules, can=["transfer"]), trace),
            "progress: transfer_stuck")

    def test_the_report_of_a_storm_says_whether_a_snapshot_ends_it(self):
        follower = {"start 2": [status()], "tick 2": [status()],
                    "deliver 2": [{**snapshot_to(1), **status()}]}
        for reply, words in (
            (snapshot_to(2), "would not end"), ("echo_unless_compacted", "would end"),
        ):
            rules = follower | {"tick 1": [snapshot_to(2)], "deliver 1": [reply]}
            report = self.replay(
                fake(rules, can=["compact"]), self.script("SETTLE", nodes=2))
            self.assertIn(f"a new snapshot on leader 1 {words}",
                          report["violation"]["evidence"])


if __name__ == "__main__":
    unittest.main()
