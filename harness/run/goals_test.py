#!/usr/bin/env python3
"""`raftproof run` counts the coverage goals of each backend, and reports what
it did not reach or check."""

import json
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

RAFTPROOF = os.path.abspath(os.environ["RAFTPROOF"])
SUBJECT = f"--subject={os.path.abspath(os.environ['ADAPTER'])}"

CHUNK_GOALS = {
    "chunked snapshot finished",
    "chunked snapshot resumed",
    "chunked snapshot met a restart",
    "chunked snapshot met a new leader",
}
NODE_GOALS = CHUNK_GOALS | {
    "proposals batched",
    "proposal forwarded again",
    "ids published",
}
# These need options that BUSY_NODE leaves to chance.
LIMIT_GOALS = {
    "lease limited by a voter",
    "restarted with a shorter timeout",
    "sick leader yielded",
    "results at their limit",
    "proposal refused for space",
    "command too long",
    "calls at their limit",
    "messages at their limit",
    "message bytes at their limit",
    "batches at their limit",
    "snapshot due by size",
    "kept entries at their limit",
    "kept bytes at their limit",
}
CALL_GOALS = {
    "task interrupted",
    "local read answered",
    "state captured",
    "status compared",
    "leader awaited",
    "blocking call succeeded",
}
# The strategy `episodes` aims at these.
CATCH_UP_GOALS = {
    "chunked snapshot damaged",
    "chunked snapshot lost a reply",
    "chunked snapshot lost its sender",
    "chunked snapshot met a newer one",
    "chunked snapshot survived a power cut",
    "snapshot removed before it was read",
    "unreadable file read",
    "rotted snapshot read",
    "ids learned from a snapshot",
    "snapshot met an unfinished one",
    "arrived snapshot reported lost",
    "third snapshot in a row",
}
STATE_GOALS = {
    "restarted from a checkpoint",
    "refused change replayed",
    "state on disk restored",
    "log kept for another member",
    "older state refused",
}
SERVER_GOALS = {
    "stream ended in good order",
    "snapshot post failed",
    "silent connection closed",
    "socket buffer full",
    "client turned away",
    "slow client disconnected",
    "caught up by snapshot under load",
    "leader that cannot replicate stepped down",
    "heartbeats passed a long value",
    "bit flipped in transit",
    "catch-up interrupted",
    "address changed",
    "retransmission delayed",
    "append cut to the frame limit",
    "chunk cut to the post limit",
    "outbox full",
    "request head too long",
    "refused request cut off",
    "resources compared",
}
CHANGE_GOALS = {"removed member campaigned"}
FAULT_GOALS = {
    "receipt overtaken",
    "forwarded proposal duplicated",
    "probe repeated without entries",
    "stalled state machine reported",
    "transfer to a lagging member refused",
    "clock passed 32 bits",
    "damaged member repaired",
    "repaired member refilled",
    "repair refused",
    "obsolete damage survived",
    "digests compared",
    "snapshot too large",
    "unsafe change refused",
}
# All of the node's own mechanisms are busy.
BUSY_NODE = (
    "--strategy=random --runs=24 --steps=8000 drive=node nodes=3 clients=4 "
    "election_tick=3 max_skew=0 lease_reads=0 unlimited=all round_tasks=all "
    "messages_max=4096 calls_max=8192 deadline_ticks=100 workload=kv_server "
    "no_proposal_forwarding=none snapshot_every=1 log_kept=0 log_kept_max=0 "
    "snapshot_chunk_bytes=40 identity=checked idempotent=1 batch_delay=1 "
    "old_changes=0"
)
# Node 2 asks for votes with an entry that it then loses in a crash.
VOTE_FOR_A_LOST_LOG = """
TIMEOUT node: 1
DELIVER node: 1 peer: 2 type: "MsgVote" term: 2 index: 3
READY node: 2; SYNC node: 2; READY node: 2
DELIVER node: 2 peer: 1 type: "MsgVoteResp" term: 2
SYNC node: 1; READY node: 1
DELIVER node: 1 peer: 2 type: "MsgApp" term: 2 index: 3
READY node: 2; TIMEOUT node: 2
DELIVER node: 2 peer: 3 type: "MsgVote" term: 3 index: 4
READY node: 3; SYNC node: 3; READY node: 3
CRASH node: 2; RESTART node: 2; READY node: 2
APPLY node: 2; READY node: 2; APPLY node: 2; READY node: 2
APPLY node: 2; READY node: 2; TIMEOUT node: 2
DELIVER node: 3 peer: 2 type: "MsgVoteResp" term: 3
READY node: 2
"""


def reached(report):
    return {name for name, count in report["milestones"].items() if count}


def applicable(report):
    rows = report["could_reach"]
    return {name for name, row in rows.items() if row["actions"]}


class GoalsTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def raftproof(self, *arguments):
        done = subprocess.run(
            [RAFTPROOF, *arguments],
            cwd=self.folder,
            capture_output=True,
            text=True,
            check=False,
        )
        self.assertEqual(done.returncode, 0, done.stderr + done.stdout)
        return done.stdout

    def text(self, words, *more):
        """`words` has options and assignments. The last assignment wins."""
        options = [word for word in words.split() if word.startswith("--")]
        values = dict(w.split("=") for w in words.split() if w not in options)
        for name, value in values.items():
            options += ["--set", f"{name}={value}"]
        return self.raftproof("run", *options, *more)

    def report(self, words, *more):
        report = json.loads(self.text(words, "--json", *more))
        self.assertLessEqual(reached(report), applicable(report))
        self.assertEqual(
            set(report["not_reached"]), applicable(report) - reached(report)
        )
        self.assertEqual(report["never_reached"], [])
        return report

    def replay(self, actions):
        lines = ["format: 1", "subject {}", 'setup { name: "drive" value: 5 }']
        for action in re.split("[;\n]", actions.strip()):
            lines.append(f"actions {{ verb: {action} }}")
        (self.folder / "trace").write_text("\n".join(lines))
        return json.loads(self.raftproof("replay", "trace", "--json"))

    def test_fixed_limits_leave_only_the_basic_goals_required(self):
        def required(words):
            report = self.report(f"--runs=20 --strategy=random nodes=3 {words}")
            return {goal for goal, row in report["could_reach"].items() if row["actions"] > 1}

        self.assertGreater(len(required("drive=atomic")), 30)
        self.assertEqual(
            required("max_inflight=1 max_size_per_message=0 max_inflight_bytes=199"),
            {"leader elected", "write acknowledged", "read answered", "node crashed"},
        )

    def test_episodes_reach_a_vote_for_a_lost_log(self):
        for drive in ("async", "late", "disk", "node"):
            words = f"--strategy=episodes --runs=20 --steps=900 drive={drive}"
            reports = (self.report(f"{words} --seed={seed}") for seed in range(1, 801, 20))
            self.assertTrue(
                any("vote for another log ignored" in reached(one) for one in reports), drive)

    def test_the_node_reaches_every_goal_that_applies_to_it(self):
        drawn = self.report("--runs=100 drive=node")
        self.assertEqual(
            set(drawn["milestones"]) - applicable(drawn),
            {
                *SERVER_GOALS,
                "campaign forced",
                "leader forgotten",
                "entries kept without their term",
            },
        )
        busy = self.report(BUSY_NODE)
        self.assertLessEqual(NODE_GOALS, reached(busy))
        aimed = self.report(
            "--strategy=episodes --seed=201 --runs=200 drive=node nodes=3 identity=checked "
            "snapshot_chunk_bytes=40 snapshot_every=1 log_kept_max=0"
        )
        self.assertLessEqual(CATCH_UP_GOALS | CHUNK_GOALS, reached(aimed))
        scripted = self.replay(VOTE_FOR_A_LOST_LOG)
        damaged = self.report(
            "--strategy=episodes --runs=40 drive=node nodes=3 identity=checked damage=1 "
            "snapshot_every=3 segment_bytes=700"
        )
        leases = self.report(
            "--strategy=random --runs=20 drive=node lease_reads=1 unequal_timeouts=1"
        )
        found = set().union(*map(reached, (drawn, busy, aimed, scripted, leases, damaged)))
        for seed in range(101, 401, 50):
            if applicable(drawn) - found:
                found |= reached(self.report(f"--seed={seed} --runs=50 drive=node"))
        self.assertEqual(applicable(drawn), found)

    def test_an_explanation_names_both_threads_and_the_point(self):
        actions = ("run option=1 key=30", "propose node=1 client=1", "ready node=1", "sync node=1",
                   "ready node=1", "interrupted_apply node=1 by=loop at_point=1",
                   "read_locally node=1 until_idle", "capture node=1 until_idle",
                   "get_status node=1", "wait_for_leader node=1", "block_next_call node=1",
                   "snapshot node=1")
        (self.folder / "trace").write_text(
            'format: 1 subject {} setup { name: "drive" is: "node" }\n'
            'setup { name: "nodes" value: 1 }\n' +
            "".join(f'actions {{ do: "{one}" }}\n' for one in actions))
        self.assertIn("The thread raft-loop interrupts raft-apply in task 1 of the 1 of its round, "
                      "after it has posted a task to raft-loop.",
                      " ".join(self.raftproof("view", "trace", "--story").split()))
        self.assertLessEqual(CALL_GOALS,
                             reached(json.loads(self.raftproof("replay", "trace", "--json"))))

    def test_a_mechanism_that_is_off_has_no_goal_and_no_count(self):
        for off, goals in (
            ("snapshot_chunk_bytes=4194304", CHUNK_GOALS),
            ("identity=off", CHUNK_GOALS | {"ids published"}),
            ("batch_delay=0 burst=20", {"proposals batched"}),
            ("idempotent=0 callback_retries=5", {"proposal forwarded again"}),
            ("preemption=0", {"task interrupted"}),
            ("no_proposal_forwarding=all", {"proposal forwarded"}),
            ("workload=eviction", {"repeated command applied once"}),
            ("pre_vote=none", {"pre-vote granted", "pre-vote refused"}),
            ("check_quorum=none", {"leader stepped down by check-quorum"}),
        ):
            with self.subTest(off):
                words = f"{BUSY_NODE} {off}".replace("--runs=24", "--runs=3")
                self.assertEqual(goals & applicable(self.report(words)), set())

    def test_a_removed_leader_does_not_count_as_one_that_lost_its_quorum(self):
        report = self.report("--runs=300 nodes=3 check_quorum=none step_down_on_removal=all")
        self.assertIn("leader removed", reached(report))
        self.assertNotIn("leader stepped down by check-quorum", reached(report))

    def test_common_goals_are_required_after_a_few_hundred_runs(self):
        def required(words):
            rows = self.report(f"--runs=300 {words}")["could_reach"]
            return {goal for goal, row in rows.items() if row["actions"] >= row["enough"]}

        self.assertLessEqual({"leader re-elected", "node restarted"}, required(""))
        self.assertLessEqual({"state captured", "log segment cut"}, required("drive=node"))
        self.assertEqual(required("--steps=900"), set())
        self.assertEqual(required("nodes=3"), set())

    def test_starting_a_node_is_no_membership_change(self):
        (self.folder / "trace").write_text(
            'format: 1 subject { options { name: "cold_start" value: "1" } }\n'
            'setup { name: "drive" is: "node" } setup { name: "nodes" value: 1 }\n'
            'actions { do: "run option=1 key=30" }\n')
        goals = reached(json.loads(self.raftproof("replay", "trace", "--json")))
        self.assertIn("leader elected", goals)
        self.assertNotIn("membership entry applied", goals)

    def test_the_core_has_none_of_the_nodes_goals(self):
        report = self.report("--runs=100 --strategy=swarm")
        self.assertEqual(
            set(report["milestones"]) - applicable(report),
            NODE_GOALS | LIMIT_GOALS | CATCH_UP_GOALS | STATE_GOALS | CHANGE_GOALS
            | FAULT_GOALS | CALL_GOALS | SERVER_GOALS,
        )

    def test_a_subject_reaches_every_goal_that_applies_to_it(self):
        report = self.report("--runs=200", SUBJECT)
        self.assertEqual(report["not_reached"], [])
        # Its adapter shows no log indexes.
        self.assertEqual(report["ignored"], ["applied_indexes_match"])
        self.assertLessEqual(
            {"snapshot installed", "learner promoted", "transfer done"},
            reached(report),
        )
        self.assertGreaterEqual(len(applicable(report)), 32)

    def test_a_subjects_goals_follow_its_capabilities(self):
        for without, goals in (
            ("compact", {"snapshot sent", "restarted from a snapshot"}),
            ("change", {"membership entry applied", "leader removed"}),
            ("learners", {"learner promoted", "voter demoted"}),
            ("transfer", {"transfer done"}),
            ("crash", {"node crashed", "unsynced writes lost"}),
            ("log", {"log conflict truncated", "vote refused for a stale log"}),
        ):
            with self.subTest(without):
                report = self.report(f"--runs=8 --without={without}", SUBJECT)
                self.assertEqual(goals & applicable(report), set())
                self.assertEqual(report["without"], [without])

    def test_a_short_run_passes_and_names_the_goals_that_it_missed(self):
        short = "--runs=2 --steps=3 nodes=3"
        for backend in (["--set=drive=sync"], ["--set=drive=node"], [SUBJECT]):
            with self.subTest(backend):
                missed = self.report(short, *backend)["not_reached"]
                self.assertIn("leader removed", missed)
                text = self.text(short, *backend)
                self.assertIn(f"not reached ({len(missed)} of ", text)
                for name in missed:
                    self.assertRegex(text, f" {name}[,\n]")
                self.assertTrue(text.endswith("\nno violation\n"), text)

    def test_actions_count_towards_a_failure_only_where_rates_are_known(self):
        def actions(words):
            rows = self.report(f"--runs=20 {words}")["could_reach"]
            return rows["append rejected"]["actions"]

        self.assertGreater(actions("drive=node"), 10_000)
        self.assertEqual(actions("drive=node calls_max=1"), 1)
        self.assertEqual(actions("drive=node --steps=50"), 1)
        self.assertEqual(actions("--strategy=episodes"), 1)

    def test_reports_name_everything_that_was_not_checked(self):
        protocol = {"log_matching", "election_safety"}
        for words, more, names in (
            ("--ignore=no_panic,progress", [SUBJECT], {"no_panic", "progress"}),
            ("--level=black-box", [SUBJECT], protocol | {"lists_never_shrink"}),
            ("--without=log", [SUBJECT], {"log_matching", "commits_have_a_quorum"}),
            ("--without=read", [SUBJECT], {"reads_are_fresh"}),
            ("reuse_ids=1", [], {"progress"}),
        ):
            with self.subTest(words):
                short = f"--runs=1 --steps=3 {words}"
                ignored = set(self.report(short, *more)["ignored"])
                self.assertLessEqual(names, ignored)
                self.assertNotIn("linearizability", ignored)
                text = self.text(short, *more).split("not checked:")[1]
                self.assertLessEqual(ignored, set(re.findall(r"\w+", text)))
        for words in ("--runs=16", "--runs=1 drive=node"):
            self.assertEqual(self.report(words)["ignored"], [])
            self.assertNotIn("not checked", self.text(words))


if __name__ == "__main__":
    unittest.main()
