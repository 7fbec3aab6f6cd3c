#!/usr/bin/env python3
"""The invariants are Raft's rules. `ci/nightly --only rules` tries every switch."""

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

KIT = pathlib.Path("harness/subject/kits/python").absolute()
HERE = pathlib.Path(__file__).parent.absolute()
WRITE = "PROPOSE node: 1 client: 1"
APPLY = {"is": "apply", "command": "$command"}
TWICE = {"call": [events(APPLY, APPLY)]}
REPEATED = "applied_at_most_once: repeated"
MINORITY = "commits_have_a_quorum: minority"
FEW_VOTES = "elections_have_a_quorum: minority"
ENTRY, CHANGE = [1, 0], [1, -1]


def python(name, *arguments):
    return shlex.join(["env", f"PYTHONPATH={KIT}", sys.executable, "-B", str(HERE / name),
                       *arguments])


def deliver(sender, receiver, kind, term, rest=""):
    return f'DELIVER node: {sender} peer: {receiver} type: "Msg{kind}" term: {term} {rest}'


ELECT_1 = ("TIMEOUT node: 1", deliver(1, 2, "Vote", 1), deliver(2, 1, "VoteResp", 1))


class RepeatTest(SubjectCase):
    def test_only_at_least_once_allows_a_repeat(self):
        trace = self.script(WRITE)
        violation = self.replay(fake(TWICE, applies="at_most_once"), trace)["violation"]
        self.assertEqual(violation["signature"], REPEATED)
        self.assertIn("`applies` to `at_least_once`", violation["evidence"])
        self.assertEqual(self.signature(fake(TWICE, applies="at_least_once"), trace), "")
        self.assertEqual(self.signature(fake(TWICE), trace), REPEATED)
        self.assert_refused(self.raftproof("replay", trace, "--subject", fake({}, applies="once")),
                            "at_most_once, at_least_once")

    def test_each_retry_allows_one_more_position(self):
        trace = self.script(WRITE, "RETRY node: 1 client: 1")
        for second, found in (events(APPLY), ""), (events(APPLY, APPLY), REPEATED):
            command = fake({"call": [events(APPLY), second]}, applies="at_most_once")
            self.assertEqual(self.signature(command, trace), found)

    def test_only_a_duplicate_after_the_call_allows_a_repeat(self):
        send = events({"is": "send", "to": 1, "data": ""})
        twice = events(*[{"is": "apply", "command": 101}] * 2)
        command = fake({"tick": [send, twice], "call": [events()]}, applies="at_most_once")
        tick, duplicate = "TICK node: 1", 'DUPLICATE node: 1 peer: 1 type: "MsgProp"'
        self.assertEqual(self.signature(command, self.script(tick, WRITE, duplicate, tick)), "")
        self.assertEqual(self.signature(command, self.script(tick, duplicate, WRITE, tick)),
                         REPEATED)

    def test_a_pass_lists_the_check_that_the_adapter_switches_off(self):
        self.assertIn("applied_at_most_once", self.search(fake({}, applies="at_least_once"), "--runs=2").stdout)


class QuorumTest(SubjectCase):
    def commit(self, others, *actions, log=(ENTRY,), can=(), subject="", **setup):
        """Node 1 leads, and commits its log after the actions."""
        voters = {"voters": [1, 2, 3]}
        rules = {"start": [status(**voters)], "change": [status(**voters)],
                 "tick 1": [status("leader", log=log, commit=len(log), **voters)], **others}
        return self.signature(fake(rules, can=["log", "disk", *can]), self.script(
            *actions, "TICK node: 1", nodes=3, subject=subject, **setup))

    def test_the_same_entry_must_have_been_on_a_majority(self):
        self.assertEqual(self.commit({}), MINORITY)
        self.assertEqual(self.commit({"tick 2": [status(log=[ENTRY])]}, "TICK node: 2"), "")
        other_term = {"tick 2": [status(term=2, log=[[2, 0]])]}
        self.assertEqual(self.commit(other_term, "TICK node: 2"), MINORITY)

    def test_a_lost_entry_and_a_held_status_count(self):
        syncs = {**events({"is": "write", "data": "a"}, {"is": "sync"}), **status(log=[ENTRY])}
        for actions in (), ("CRASH node: 2", "RESTART node: 2"):
            self.assertEqual(self.commit({"tick 2": [syncs]}, "TICK node: 2", *actions, drive=1), "")

    def test_a_snapshot_counts(self):
        snapshot = status(first=2, before=1, **{"from": 2})
        self.assertEqual(self.commit({"tick 2": [snapshot]}, "TICK node: 2",
                                     subject='ignore: "commit_never_retreats"'), "")

    def test_each_open_change_may_remove_one_requested_voter(self):
        remove = [f"CHANGE node: 1 peer: {peer} option: 1" for peer in (2, 3)]
        for requests, log, found in ((remove, [CHANGE, CHANGE], ""),
                                     (remove, [ENTRY, CHANGE], MINORITY),
                                     (remove[:1], [CHANGE, CHANGE], MINORITY)):
            self.assertEqual(self.commit({}, *requests, log=log, can=["change"]), found)

    def test_a_trace_of_an_earlier_release_keeps_its_violation(self):
        rules = {"start": [status()], "tick 1": [status("leader", log=[ENTRY], commit=1),
                                                 status("leader", log=[ENTRY], commit=0)]}
        trace = self.folder / self.script("TICK node: 1", "TICK node: 1", nodes=3)
        command = fake(rules, can=["log"])
        self.assertEqual(self.signature(command, trace), MINORITY)
        trace.write_text(trace.read_text() + '\nfingerprint_version: 14\n'
                         'violation { invariant: "commit_never_retreats" }\n')
        self.assertEqual(self.signature(command, trace), "commit_never_retreats: decreased")
        done = self.raftproof("minimize", trace, "--subject", command, "--out", "small.textproto")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.signature(command, "small.textproto"),
                         "commit_never_retreats: decreased")


class ElectionTest(SubjectCase):
    def elect(self, others, *actions, can=(), labels=True, subject="", nodes=4):
        """Node 2 votes for node 1, which becomes the leader after the actions."""
        vote = {"is": "send", "to": 1, "data": "", **({"kind": "vote_reply", "term": 1} if labels else {})}
        rules = {"start": [status(term=0)], "change": [status(term=0)], "tick 1": [status("leader")],
                 "tick 2": [{**events(vote), **status()}], **others}
        return self.signature(fake(rules, can=list(can)), self.script(
            "TICK node: 2", *actions, "TICK node: 1", nodes=nodes, subject=subject))

    def test_a_majority_must_have_reached_the_term(self):
        self.assertEqual(self.elect({}), FEW_VOTES)
        self.assertEqual(self.elect({}, nodes=3), "")
        self.assertEqual(self.elect({"tick 3": [status()]}, "TICK node: 3"), "")
        self.assertEqual(self.elect({}, "CRASH node: 3"), "")

    def test_a_vote_for_another_node_does_not_count(self):
        vote = events({"is": "send", "to": 4, "data": "", "kind": "vote_reply", "term": 1})
        self.assertEqual(self.elect({"tick 3": [{**vote, **status()}]}, "TICK node: 3"), FEW_VOTES)

    def test_a_requested_removal_may_be_in_effect(self):
        self.assertEqual(self.elect({}, "CHANGE node: 1 peer: 4 option: 1", can=["change"]), "")

    def test_the_check_needs_labels_and_can_be_ignored(self):
        self.assertEqual(self.elect({}, labels=False), "")
        self.assertEqual(self.elect({}, subject='ignore: "elections_have_a_quorum"'), "")


class SnapshotTest(SubjectCase):
    def test_only_a_matching_log_continues_after_a_snapshot(self):
        def snapshot(before, *log):
            return status(term=2, commit=1, first=2, before=before, log=log, **{"from": 2})

        trace = self.script("TICK node: 1", "TICK node: 1", nodes=3)
        for second, found in ((snapshot(2, ENTRY), "log_matching: different_previous_term"),
                              (snapshot(2), ""), (snapshot(2, [2, 0]), ""), (snapshot(1, ENTRY), "")):
            rules = {"start": [status()], "tick": [status(log=[ENTRY, ENTRY]), second]}
            self.assertEqual(self.signature(fake(rules, can=["log"]), trace), found)


class WithoutLogTest(SubjectCase):
    def test_roles_terms_and_labels_are_checked(self):
        def grant(to):
            return {**events({"is": "send", "to": to, "data": "", "kind": "vote_reply", "term": 1}),
                    **status()}

        for ticks, second, found in (
                ([status("leader")], 2, "election_safety: two_leaders"),
                ([status(term=3), status(term=2)], 1, "term_never_retreats: decreased"),
                ([grant(2), grant(3)], 1, "one_vote_per_term: two_votes")):
            command = fake({"start": [status()], "tick": ticks})
            trace = self.script("TICK node: 1", f"TICK node: {second}", nodes=3)
            self.assertEqual(self.signature(command, trace), found)
            self.assertEqual(self.signature(command, trace, "--level=black-box"), "")

    def test_no_output_describes_a_log(self):
        trace = self.script(WRITE)
        output = self.raftproof("replay", trace, "--subject", fake({}), "--verbose").stdout
        self.assertIn("1: leader Term:1 List:(101)", output)


class CorrectRaftTest(SubjectCase):
    def test_a_leader_without_an_entry_of_its_term_gets_a_write(self):
        trace = self.script(
            *ELECT_1, deliver(1, 3, "Vote", 1), deliver(1, 3, "App", 1), "TIMEOUT node: 3",
            *(f'DROP node: 3 peer: {peer} type: "MsgVote" term: 2' for peer in (1, 2)), "SETTLE",
            nodes=3, subject='options { name: "skip_no_op" value: "1" }')
        for seed in range(1, 7):
            for flags in (), ("--without=log",):
                self.assertEqual(self.signature(python("varied_tinyraft.py"), trace,
                                                f"--set=jitter_seed={seed}", *flags), "")

    def test_a_response_may_leave_after_one_of_a_later_term(self):
        trace = self.script(
            *ELECT_1, deliver(1, 2, "App", 1), "TICK node: 2", deliver(1, 3, "App", 1),
            "TIMEOUT node: 2", deliver(2, 3, "Vote", 2, "index: 1"),
            nodes=3, subject='options { name: "late_replies" value: "1" }')
        report = self.replay(python("varied_tinyraft.py"), trace)
        self.assertEqual((report["violation"], report["no_ops"]), (None, 0))

    def search_rules(self, switch, *flags):
        done = self.raftproof("run", "--subject", python("rules_tinyraft.py", switch),
                              "--no-minimize", "--json", *flags)
        return [one["invariant"] for one in json.loads(done.stdout)["violations"]]

    def test_the_subject_with_switches_is_correct_without_one(self):
        self.assertEqual(self.search_rules("", f"--runs={silent_runs(30)}"), [])

    def test_a_search_finds_the_breaches_that_only_one_invariant_sees(self):
        for switch, invariant in (("applies_twice", "applied_at_most_once"),
                                  ("commits_with_half", "commits_have_a_quorum")):
            self.assertEqual(self.search_rules(switch, "--until-violation", "--jobs=1"),
                             [invariant])


class ThreadTest(SubjectCase):
    def test_a_delay_reaches_only_a_subject_that_can_take_it(self):
        trace = self.script("TICK node: 1 delay: 3", "TICK node: 1")
        for can, delays in (["delays"], [3, None]), ([], [None, None]):
            requests = self.requests(fake({}, can=can), trace)
            self.assertEqual([one.get("delay") for one in requests if one["do"] == "tick"], delays)
        self.assert_refused(self.raftproof("replay", self.script("TICK node: 1 delay: 256"),
                                           "--subject", fake({})), "delay must be at most 255")

    def test_a_search_draws_delays(self):
        for flags, drawn in ((), True), (("--without=delays",), False):
            self.search(fake({}, can=["delays"]), "--runs=8", "--transcript=lines.txt", *flags)
            self.assertEqual('"delay":' in (self.folder / "lines.txt").read_text(), drawn)

    def test_notes_and_stacks_are_in_the_explanation(self):
        def note(text):
            return {**events({"is": "note", "text": text}), **status()}

        command = fake({"start": [status()], "tick": [note("It waits."), status()],
                        "stacks": [note("A thread waits in Lock.")]}, can=["stacks"])
        story = self.raftproof("view", self.script("TICK node: 1", "SETTLE"), "--subject", command,
                               "--story").stdout
        self.assertRegex(story, r"1\. Node 1 ticks\. It waits\.")
        self.assertIn("\n    A thread waits in Lock.\n", story)

    def test_no_cluster_is_smaller_than_the_subject_needs(self):
        command = fake({}, min_nodes=3)
        self.assert_refused(self.search(command), "needs at least 3 nodes")
        self.raftproof("run", "--subject", command, f"--runs={silent_runs(60)}", "--steps=1",
                       "--transcript=lines.txt")
        self.assertEqual({len(json.loads(line[2:])["voters"])
                          for line in (self.folder / "lines.txt").read_text().splitlines()
                          if '"begin"' in line}, {3, 4, 5})


class ReportTest(SubjectCase):
    def test_a_headline_names_a_cluster_of_one_node(self):
        command = fake({"call": [events({"is": "panic", "text": "no"})]})
        for nodes in 1, 2:
            output = self.raftproof("run", "--subject", command, f"--nodes={nodes}", "--runs=3",
                                    "--level=black-box", "--no-minimize").stdout
            self.assertIn("no_panic", output)
            self.assertEqual("in a cluster of one node" in output, nodes == 1)

    def test_diverged_replicas_blame_no_call(self):
        trace = self.script(WRITE, "PROPOSE node: 2 client: 2", nodes=2, clients=2)
        command = fake({"start": [status()], "call": [{**events(APPLY), **status()}]})
        story = self.raftproof("view", trace, "--subject", command, "--story").stdout
        self.assertIn("Violation of state_machine_safety", story)
        self.assertNotIn("call at fault", story)


if __name__ == "__main__":
    unittest.main()
