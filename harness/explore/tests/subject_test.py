#!/usr/bin/env python3
"""Searches of other Raft implementations."""

import json
import os
import pathlib
import shlex
import sys
import textwrap
import unittest

from harness.explore.tests.case import ExploreCase, sets

OURS = ("--subject", os.path.abspath(os.environ["ADAPTER"]))
KIT = pathlib.Path("harness/subject/kits/python").absolute()
ELECTION = sets("nodes=2 timeouts=1")
CRASH = sets("timeouts=2 crashes=1 in_flight=4 election_tick=3")


class SubjectTest(ExploreCase):
    def tiny(self, methods="pass", network="datagrams"):
        """The teaching Raft, with these methods and without its state hash."""
        adapter = self.write("adapter.py", "\n".join((
            "import os, raftproof_kit, tinyraft_adapter",
            "class Node(tinyraft_adapter.TinyNode):",
            "    def state_hash(self): return None",
            textwrap.indent(textwrap.dedent(methods), "    "),
            f"raftproof_kit.serve(Node, 't 1', ['log', 'disk'], '{network}')")))
        return "--subject", shlex.join(
            ["env", f"PYTHONPATH={KIT}", sys.executable, "-B", str(adapter)])

    def node_states(self, first_index, *words):
        """Counts indexes from the last one that a new cluster has."""
        found = self.explore(0, *words, "--node-states=nodes")
        states = set()
        for line in (self.folder / "nodes").read_text().splitlines():
            node = json.loads(line)
            node["commit"] -= first_index
            node["log"] = node["log"][first_index + 1 - node.pop("first"):]
            states.add(json.dumps(node))
        return found, states

    def test_our_adapter_reaches_the_node_states_of_the_native_search(self):
        for nodes, bounds in (
                (3, "timeouts=2 in_flight=3"),
                (3, "timeouts=1 proposals=1 duplicates=1 in_flight=3"),
                (2, "timeouts=2 proposals=1 transfers=1 in_flight=3"),
                (2, "timeouts=2 proposals=1 crashes=1 in_flight=3")):
            with self.subTest(bounds):
                words = sets(f"nodes={nodes} node_symmetry=0 {bounds}")
                _, native = self.node_states(1, *words)
                # With drive=atomic, the native disk loses no write.
                found, adapted = self.node_states(nodes, *OURS, *words,
                                                  "--without=disk")
                self.assertGreater(len(native), 20)
                self.assertEqual(adapted, native)
                self.assertGreater(found["subject"]["hashed"], 0)

    def test_the_reductions_change_no_count(self):
        words = (*OURS, *ELECTION, *sets("drive=sync proposals=1 crashes=1 "
                                         "isolations=1 in_flight=2"))
        levels = self.explore(0, *words)["levels"]
        # The ignored signature makes each action run in the whole cluster.
        for other in (("--without-memo", "--set=partial_order=0"),
                      ("--ignore", "leader_completeness: missing_entry")):
            self.assertEqual(self.explore(0, *words, *other)["levels"], levels)

    def test_the_missing_fsync_has_a_shortest_trace(self):
        tiny = self.tiny()
        found = self.explore(1, *tiny, *CRASH, "--set=drive=atomic")
        self.assertEqual((found["violation"]["invariant"], found["actions"]),
                         ("leader_completeness", 10))
        self.raftproof(1, "replay", found["trace"], *tiny)
        again = self.explore(1, *tiny, "--from", found["trace"], "--step=4",
                             *sets("timeouts=1 crashes=1"))
        self.assertEqual((again["from_step"], again["actions"]), (4, 10))

    def test_a_crash_comes_between_a_reply_and_its_late_fsync(self):
        words = (*sets("nodes=3 timeouts=2 crashes=1 in_flight=3 election_tick=3"), *self.tiny("""
            state_hash = tinyraft_adapter.TinyNode.state_hash
            def transmit(self, to, message):
                super().transmit(to, message)
                if message["type"] == "append_reply":
                    self.sync()"""))
        self.assertEqual(self.explore(1, *words)["violation"]["invariant"], "leader_completeness")
        stored = self.write("stored.model", "crashes=1")
        for atomic in "--set=drive=atomic", stored:
            found = self.explore(0, atomic, *words)
            self.assertIn("writes were atomic", str(found["restrictions"]))

    def test_the_report_has_what_happened_and_what_was_left_out(self):
        words = (*self.tiny(), *ELECTION, "--set=proposals=1")
        found = self.explore(0, *words)
        self.assertEqual((found["elections"], found["commits"]), (1, 2))
        self.assertIn("leader elected", found["milestones"])
        text = self.raftproof(0, "explore", *words, "--without=disk", "--level=black-box").stdout
        for line in "--without disk", "only black-box invariants", "only leaders":
            self.assertIn(line, text)
        self.assertIn("state_hash", self.raftproof(3, "explore", *words, "--states=5").stderr)

    def test_a_connection_keeps_its_order(self):
        methods = """
            sent = received = 0
            def on_link(self, peer, up):
                self.sent = self.received = 0
            def transmit(self, to, message):
                self.sent += 1
                super().transmit(to, {**message, "number": self.sent})
            def on_deliver(self, sender, data):
                self.received += 1
                assert data.endswith(f" {self.received}}}")
                super().on_deliver(sender, data)"""
        words = (*ELECTION, *sets("proposals=1 drops=1"))
        self.explore(1, *self.tiny(methods), *words)
        self.explore(0, *self.tiny(methods, "connections"), *words,
                     "--node-states=nodes")
        self.assertIn('"commit":2', (self.folder / "nodes").read_text())

    def test_a_hash_that_lacks_a_field_is_reported(self):
        for fields in ("r.role, r.term, r.log", "r.timer, r.term"):
            self.assert_refused("`state_hash` merges", *ELECTION, *self.tiny(f"""
                def state_hash(self):
                    r = self.raft
                    return str([{fields}])"""))

    def test_shared_state_is_reported(self):
        self.assert_refused("the nodes share state", *ELECTION, *self.tiny("""
            def on_start(self, seed, disk):
                super().on_start(seed, disk)
                Node.last = self.id
            def on_tick(self):
                Node.last = self.id
                super().on_tick()
            def on_deliver(self, sender, data):
                self.write(str(Node.last))
                super().on_deliver(sender, data)"""))

    def test_a_violation_must_recur_in_a_new_process(self):
        self.assert_refused("did not recur", *ELECTION, *self.tiny("""
            def on_deliver(self, sender, data):
                assert not self.wants_state_hash"""))

    def test_a_process_that_dies_is_a_violation(self):
        found = self.explore(1, *ELECTION, *self.tiny("""
            def on_deliver(self, sender, data):
                os._exit(7)"""))
        self.assertEqual((found["violation"]["invariant"], found["actions"]),
                         ("no_panic", 2))

    def test_limits_end_the_search(self):
        for limit, reason in (("--for=0.1s", "time"), ("--memory=1M", "memory"),
                              ("--states=9", "state")):
            found = self.explore(3, *OURS, *sets("timeouts=9 terms=9"), limit)
            self.assertEqual(found["reason"], f"the {reason} limit was reached")

    def test_options_reach_the_subject(self):
        self.explore(0, *OURS, *ELECTION, "--set=pre_vote=1", "--node-states=n")
        self.assertIn("pre_candidate", (self.folder / "n").read_text())
        self.assert_refused("io must be one of", *OURS, "--set=io=7")

    def test_what_does_not_apply_is_refused(self):
        for word, message in (("--set=transfers=1", "needs a subject with"),
                              ("--set=settle=1", "does not apply"),
                              ("--set=learners=1", "does not apply"),
                              ("--jobs=2", "do not apply"),
                              ("--checkpoint=saved", "do not apply")):
            self.assert_refused(message, *self.tiny(), word)
        self.assert_refused("did not start", *self.tiny("""
            def on_start(self, seed, disk):
                raise OSError"""))


if __name__ == "__main__":
    unittest.main()
