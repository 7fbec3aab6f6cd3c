#!/usr/bin/env python3
"""Invariants, disks, networks and options, on scripted traces."""

import json
import unittest

from harness.subject.tests.case import SubjectCase, events, fake, status

TICK = "TICK node: 1"
WRITE = "PROPOSE node: 1 client: 1"
APPLY = {"is": "apply", "command": "$command"}
REFUSE = {"is": "refuse", "call": "$call"}


def answer(position):
    return {"is": "answer", "call": "$call", "position": position}


def send(to, data):
    return {"is": "send", "to": to, "data": data}


def write(data):
    return {"is": "write", "data": data}


class InvariantTest(SubjectCase):
    def caught(self, signature, rules, *actions, can=("read",), **setup):
        """The fault is caught, unless it or its invariant is ignored."""
        command = fake(rules, can=can)
        trace = self.script(*actions, **setup)
        self.assertEqual(self.signature(command, trace), signature)
        name = signature.partition(":")[0]
        self.assertNotIn(name, self.signature(command, trace, "--ignore", name))
        self.assertEqual(self.signature(command, trace, "--ignore", signature), "")

    def test_a_correct_subject_passes_a_search_with_several_jobs(self):
        done = self.search(fake({}, can=["read"]), "--runs=20", "--jobs=3")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertRegex(done.stdout, r"[1-9]\d* writes, [1-9]\d* reads")

    def test_only_calls_are_applied(self):
        rules = {"tick": [events({"is": "apply", "command": 7})]}
        signature = "only_calls_are_applied: unknown_command"
        self.caught(signature, rules, TICK)
        self.caught(signature, {"read": [events(APPLY)]}, "READ node:1 client:1")

    def test_answers_are_true(self):
        rules = {"call": [events(APPLY, answer(1))]}
        self.caught("answers_are_true: other_command", rules, WRITE, WRITE)
        for position in (0, 2**52):
            rules = {"call": [events(APPLY, answer(position))]}
            self.caught("answers_are_true: unapplied_position", rules, WRITE)

    def test_refused_calls_stay_out(self):
        for key, order in (
            ("applied_after_refusal", (REFUSE, APPLY)),
            ("refused_after_applying", (APPLY, REFUSE)),
        ):
            rules = {"call": [events(*order)]}
            self.caught(f"refused_calls_stay_out: {key}", rules, WRITE)

    def test_a_retry_may_be_applied_after_a_refusal_and_twice(self):
        rules = {"call": [events(REFUSE), events(APPLY, APPLY, answer(2))]}
        trace = self.script(WRITE, "RETRY node: 1 client: 1")
        self.assertEqual(self.signature(fake(rules), trace), "")

    def test_lists_never_shrink(self):
        rules = {"tick": [events({"is": "restore", "commands": []})]}
        self.caught("lists_never_shrink: older_snapshot", rules, WRITE, TICK)

    def test_state_machine_safety(self):
        self.caught(
            "state_machine_safety: different_command",
            {"call": [events(APPLY)]},
            WRITE,
            "PROPOSE node: 2 client: 2",
            nodes=2,
        )

    def test_reads_are_fresh(self):
        rules = {"read": [events(answer(0))]}
        read = "READ node: 1 client: 1"
        self.caught("reads_are_fresh: stale_read", rules, WRITE, read)
        self.assertRegex(
            self.signature(
                fake(rules, can=["read"]),
                self.script(WRITE, read),
                "--ignore=reads_are_fresh",
            ),
            "^linearizability",
        )

    def test_protocol_invariants_see_the_differences_of_the_log(self):
        two = status(log=[[1, 0], [1, 0]], commit=2)
        for signature, after in (
            ("term_never_retreats: decreased", status(term=0, commit=2, **{"from": 3})),
            ("commit_never_retreats: decreased", status(**{"from": 3})),
            (
                "committed_never_differs: different_term",
                status(term=2, commit=2, log=[[2, 0]], **{"from": 2}),
            ),
            (
                "log_matching: different_content",
                status(commit=2, log=[[1, 0], [1, -1]]),
            ),
            ("leader_completeness: missing_entry", status("leader", 2, log=[[1, 0]], commit=1)),
        ):
            rules = {"start": [status()], "tick": [two, after]}
            self.caught(signature, rules, TICK, TICK, can=["log"])

    def test_levels_select_the_invariants(self):
        command = fake({"start 2": [status("leader")]}, can=["log"])
        trace = self.script(TICK, nodes=2)
        self.assertRegex(self.signature(command, trace), "^election_safety")
        self.assertEqual(self.signature(command, trace, "--level=black-box"), "")
        trace = self.script(TICK)
        self.assertEqual(self.signature(command, trace), "")
        self.assertEqual(
            self.signature(command, trace, "--with=roles_are_clear"),
            "roles_are_clear: leader",
        )

    def test_progress(self):
        follower = {"start": [status()], "tick": [status()]}
        self.caught("progress: no_leader.no_candidate", follower, "SETTLE")
        unanswered = "progress: write_unanswered.never_applied"
        self.caught(unanswered, {"call": [{}]}, "SETTLE")
        behind = {"start 2": [status()], "tick 2": [status()]}
        signature = "progress: member_behind.lacks_commands.leader_silent"
        self.caught(signature, behind, "SETTLE", nodes=2)

    def test_a_storm_is_explained_by_the_repeating_messages(self):
        snapshot = {**send(2, ""), "kind": "snapshot", "last": 9}
        rejection = {**send(1, ""), "kind": "append_reply", "reject": True}
        rules = {
            "tick 1": [events(snapshot)],
            "deliver 1": [events(snapshot)],
            "deliver 2": [{**events(rejection), **status()}],
        }
        trace = self.script("SETTLE", nodes=2)
        done = self.raftproof("view", trace, "--story", "--subject", fake(rules))
        lines = done.stdout.splitlines()
        self.assertIn("still busy", lines[-7])
        self.assertRegex(lines[-5], "Node 1 is a leader in term 1. .* 0 comm")
        self.assertEqual(lines[-3], "These messages repeat without end:")
        self.assertCountEqual(
            lines[-2:],
            [
                "  Node 1 to node 2: snapshot (up to entry 9).",
                "  Node 2 to node 1: append rejection.",
            ],
        )


class DiskTest(SubjectCase):
    def run_script(self, replies, *actions, drive=1, flags=()):
        """Returns the requests that follow the first start."""
        command = fake({"tick": replies}, can=["disk"])
        trace = self.script(TICK, *actions, drive=drive)
        return self.requests(command, trace, *flags)[3:]

    def survivors(self, listed, *actions, **options):
        restart = "RESTART node: 1"
        requests = self.run_script([events(*listed)], *actions, restart, **options)
        return "".join(requests[-1]["disk"])

    def test_a_crash_keeps_the_durable_records_and_a_prefix_of_the_rest(self):
        listed = (write("a"), {"is": "sync"}, write("b"), write("c"))
        crash, sync = "CRASH node: 1", "SYNC node: 1"
        self.assertEqual(self.survivors(listed, crash), "")
        self.assertEqual(self.survivors(listed, crash + " option: 9"), "a")
        self.assertEqual(self.survivors(listed, sync, crash), "a")
        self.assertEqual(self.survivors(listed, sync, crash + " option: 1"), "ab")
        self.assertEqual(self.survivors(listed, crash, drive=0), "a")
        self.assertEqual(
            self.survivors(listed, crash, flags=["--without=disk"]), "abc"
        )

    def test_a_flush_covers_only_the_records_before_it(self):
        listed = (write("a"), {"is": "flush"}, write("b"))
        self.assertEqual(self.survivors(listed, "CRASH node: 1"), "")
        self.assertEqual(
            self.survivors(listed, "SYNC node: 1", "CRASH node: 1"), "a"
        )
        requests = self.run_script([events(*listed)], drive=0)
        self.assertEqual([r["do"] for r in requests], ["tick", "flushed"])

    def test_a_send_waits_for_the_sync_or_the_next_input(self):
        data = 'quote " and \\ and \ud800'
        replies = [events(write("a"), {"is": "sync"}, send(1, data)), {}]
        deliver = 'DELIVER node: 1 peer: 1 type: "MsgProp"'
        self.assertEqual(len(self.run_script(replies, deliver)), 1)
        for release in ("SYNC node: 1", TICK):
            requests = self.run_script(replies, release, deliver)
            self.assertEqual(requests[-1]["data"], data)


class NetworkTest(SubjectCase):
    FIRST = 'node: 1 peer: 2 type: "MsgProp"'
    SECOND = FIRST + " nth: 1"

    def inputs(self, network, *actions, **setup):
        """What the nodes receive after node 1 has sent a and b to node 2."""
        rules = {"tick": [events(send(2, "a"), send(2, "b"))]}
        trace = self.script(TICK, *actions, nodes=2, **setup)
        requests = self.requests(fake(rules, network=network), trace)
        return " ".join(
            r.get("data") or f"{r['node']}{'+' if r['up'] else '-'}"
            for r in requests
            if r["do"] in ("deliver", "link")
        )

    def test_only_datagrams_are_duplicated_and_connections_keep_order(self):
        actions = (
            f"DELIVER {self.SECOND}",
            f"DUPLICATE {self.FIRST}",
            f"DELIVER {self.FIRST}",
            f"DELIVER {self.FIRST}",
        )
        self.assertEqual(self.inputs("datagrams", *actions), "b a a")
        self.assertEqual(self.inputs("calls", *actions), "b a")
        self.assertEqual(self.inputs("connections", *actions), "1+ 2+ a b")

    def test_a_fault_breaks_a_connection_and_loses_its_messages(self):
        deliver = f"DELIVER {self.FIRST}"
        for faults, expected in (
            ([f"DROP {self.SECOND}"], "1+ 2+ 1- 2- 1+ 2+"),
            (["CUT node: 2 peer: 1"], "1+ 2+ 1- 2-"),
            (["CRASH node: 2", "RESTART node: 2"], "1+ 2+ 1- 1+ 2+"),
        ):
            self.assertEqual(
                self.inputs("connections", *faults, deliver), expected
            )
        self.assertEqual(
            self.inputs("connections", deliver, link_capacity=1),
            "1+ 2+ 1- 2- 1+ 2+",
        )


class OptionTest(SubjectCase):
    OPTIONS = {"mode": ["slow", "fast"], "lease_reads": [False, True]}

    def drawn(self, *flags):
        command = fake({}, options=self.OPTIONS)
        self.search(command, "--runs=12", "--transcript=lines.txt", *flags)
        lines = (self.folder / "lines.txt").read_text().splitlines()
        begins = [json.loads(line[2:]) for line in lines if '"begin"' in line]
        return [
            {begin["options"][name] for begin in begins} for name in self.OPTIONS
        ]

    def test_options_are_drawn_and_leases_need_a_bounded_skew(self):
        self.assertEqual(self.drawn(), [{"slow", "fast"}, {False}])
        self.assertEqual(
            self.drawn("--set=mode=fast", "--set=max_skew=1"),
            [{"fast"}, {False, True}],
        )

    def test_wrong_names_are_usage_errors(self):
        command = fake({}, options=self.OPTIONS)
        for flag, text in (
            ("--set=mode=quick", "one of slow, fast"),
            ("--set=pre_vote=1", "this subject has nodes,"),
            ("--set=drive=disk", "atomic or sync"),
            ("--without=dusk", "not one of log, disk"),
            ("--ignore=nothing", "unknown invariant"),
            ("--with=stable_is_durable", "not one of"),
            ("--with=roles_are_clear", "needs the capability log"),
        ):
            self.assert_refused(self.search(command, flag), text)

    def test_certification_refuses_subjects(self):
        command = "--subject=" + fake({})
        done = self.raftproof("minimize", self.script(TICK), command, "--certify")
        self.assert_refused(done, "--subject")

    def test_a_missing_capability_makes_its_action_a_no_op(self):
        trace = self.script(
            "COMPACT node: 1",
            "TRANSFER node: 1 peer: 2",
            "CHANGE node: 1 peer: 2 option: 2",
            "CRASH node: 1",
            nodes=2,
        )
        can = ["compact", "transfer", "change", "learners"]
        for offered, flags, no_ops in (
            (can, [], 0),
            ([], [], 3),
            (can, ["--without=learners,crash"], 2),
        ):
            report = self.replay(fake({}, can=offered), trace, *flags)
            self.assertEqual(report["no_ops"], no_ops)

    def test_the_last_voter_is_neither_removed_nor_demoted(self):
        trace = self.script(*(f"CHANGE node:1 peer:1 option:{n}" for n in (1, 2)))
        report = self.replay(fake({}, can=["change", "learners"]), trace)
        self.assertEqual(report["no_ops"], 2)

    def test_explain_lists_what_applies(self):
        command = fake({}, can=["log"], options=self.OPTIONS)
        done = self.raftproof(
            "explain", "--subject", command, "--json", "--ignore=log_matching"
        )
        report = json.loads(done.stdout)
        self.assertEqual(report["options"]["mode"], ["slow", "fast"])
        levels = [row["level"] for row in report["invariants"]]
        self.assertEqual(sorted(levels), ["black-box"] * 11 + ["protocol"] * 14)

    def test_hello_may_have_a_version(self):
        for version, name, implementation in (
            ("beta", "fake 1 beta", "fake 1"),
            ("", "fake 1", None),
            ({"major": 2}, "fake 1", None),
        ):
            command = fake({}, version=version)
            done = self.raftproof("explain", "--subject", command, "--json")
            report = json.loads(done.stdout)
            self.assertEqual(
                (report["subject"], report.get("implementation")),
                (name, implementation),
            )

    def test_a_trace_keeps_its_settings_and_replays_on_a_fixed_version(self):
        shrinks = events({"is": "restore", "commands": []})
        rules = {"call": ["behave", shrinks, "exit"]}
        flags = ("--runs=1", "--ignore=lists_never_shrink", "--json")
        done = self.search(fake(rules), *flags)
        trace = json.loads(done.stdout)["violations"][0]["minimized"]["trace"]
        report = self.replay(fake(rules), trace)
        self.assertEqual(report["violation"]["invariant"], "no_panic")
        self.assertEqual(report["fingerprints_agreed"], 3)
        self.assertEqual(self.signature(fake({}, name="fake 2"), trace), "")


if __name__ == "__main__":
    unittest.main()
