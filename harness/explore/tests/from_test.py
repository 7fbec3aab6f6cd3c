#!/usr/bin/env python3
"""Searches from the states of traces and of random runs."""

import os
import re
import shlex
import unittest

from harness.campaign.engines.engine import Budget
from harness.campaign.engines.models import Explorer
from harness.campaign.program import Program
from harness.campaign.slices import Slice
from harness.campaign.store import Store
from harness.explore.tests.case import ExploreCase, sets

MUTANT = os.path.abspath(os.environ["MUTANT"])  # It votes for any log.
TIMEOUT = "TIMEOUT node: 1"


class FromTraceTest(ExploreCase):
    def start(self, *actions, **setup):
        setup = {"jitter": 0, "clients": 1, "keys": 1, **setup}
        return "--from", self.write("start.textproto", "\n".join([
            "format: 1",
            *(f'setup {{ name: "{name}" value: {value} }}'
              for name, value in setup.items()),
            *(f"actions {{ verb: {action} }}" for action in actions)]))

    def test_step_0_is_a_new_cluster(self):
        bounds = sets("timeouts=2 in_flight=3 node_symmetry=0")
        self.assertEqual(
            self.explore(0, *self.start(TIMEOUT), "--step=0", *bounds)["levels"],
            self.explore(0, *bounds)["levels"])

    def test_the_start_keeps_its_messages(self):
        whole = self.explore(0, *sets("timeouts=1 node_symmetry=0"))
        part = self.explore(0, *self.start(TIMEOUT), *sets("in_flight=6"))
        self.assertEqual(whole["states"], 1 + 3 * part["states"])

    def test_the_start_keeps_its_cut_links(self):
        # Each of the 2 timeouts, or healing.
        found = self.explore(3, *self.start("ISOLATE node: 1", nodes=2),
                             *sets("timeouts=1 depth=1"))
        self.assertEqual(found["levels"], [1, 3])

    def test_terms_and_messages_count_from_the_start(self):
        # Each of the 5 vote requests, or each of the 2 timeouts.
        found = self.explore(3, *self.start(*[TIMEOUT] * 5, nodes=2, jitter=1),
                             *sets("timeouts=1 terms=1 in_flight=1 depth=1"))
        self.assertEqual(found["levels"], [1, 7])

    def test_paths_that_send_a_leases_heartbeat_at_other_times_stay_apart(self):
        start = self.start("RUN option: 3 key: 10", "CAMPAIGN node: 1", "RUN option: 3",
                           nodes=2, lease_reads=1, check_quorum=511, max_skew=2, lease_margin=4,
                           heartbeat_tick=3, extended_checks=1)
        self.explore(0, *start, *sets("timeouts=0 reads=1 ticks=1 transfers=1"))

    def test_a_counterexample_runs_from_the_beginning(self):
        self.program = MUTANT
        shortest = self.explore(1, *sets("timeouts=2"))["actions"]
        found = self.explore(1, *self.start(TIMEOUT), *sets("timeouts=1"))
        self.assertEqual((found["from_step"], found["actions"]), (1, shortest))
        self.assertIn(found["violation"]["invariant"],
                      self.raftproof(1, "replay", found["trace"]).stdout)
        again = self.explore(1, "--from", found["trace"])
        self.assertEqual(again["from_step"], shortest - 1)
        self.assert_refused(f"action {shortest} violates", "--from",
                            found["trace"], "--step", shortest)

    def test_a_checkpoint_belongs_to_its_start(self):
        words = (*self.start(TIMEOUT), *sets("proposals=1 in_flight=2"))
        self.explore(3, *words, "--states=50", "--checkpoint=saved")
        self.assertEqual(self.explore(0, *words, "--resume=saved")["states"],
                         self.explore(0, *words)["states"])
        self.start("TIMEOUT node: 2")
        self.assert_refused("another model", *words, "--resume=saved")

    def test_bad_starts_are_refused(self):
        start = self.start(TIMEOUT)
        self.assert_refused("the trace has 1 actions", *start, "--step=2")
        self.assert_refused("nodes cannot be set", *start, *sets("nodes=3"))
        self.assert_refused("the limit is 8", *self.start(TIMEOUT, nodes=9))
        self.assert_refused("--from", "--step=1")
        self.assert_refused("missing", "--from=missing")


class FromRunsTest(ExploreCase):
    def run_slice(self, engine, seeds, actions=0):
        one = Slice(engine, Budget(600, seeds, actions), self.folder / "slice")
        one.wait()
        return one.outcome()

    def test_a_seed_determines_its_search(self):
        def transitions(seed, count):
            return self.explore(3, "--from-runs", count, "--seed", seed,
                                "--states=50")["transitions"]
        first, second = transitions(1, 1), transitions(2, 1)
        self.assertNotEqual(first, second)
        self.assertEqual(transitions(1, 2), first + second)

    def test_the_engine_stops_at_its_limit_on_actions(self):
        outcome = self.run_slice(Explorer(None, Program(self.program)),
                                 [7, 1000], 200_000)
        self.assertEqual((outcome.falls, outcome.end), ([], 7 + outcome.runs))
        self.assertTrue(200_000 <= outcome.actions < 230_000, outcome.actions)

    def test_the_engine_draws_starts_after_the_stored_models(self):
        engine = Explorer(Store(self.folder / "store"), Program(self.program),
                          [self.write("m.model", "timeouts=1")])
        self.assertEqual(engine.at_a_time, 1)
        self.assertEqual(self.run_slice(engine, [1, 2]).runs, 0)
        self.assertFalse(engine.is_done())
        self.assertEqual(self.run_slice(engine, [2, 4]).runs, 2)
        self.assertIsNone(engine.at_a_time)

    def test_the_engine_reports_a_trace_and_a_command(self):
        self.program = MUTANT
        fell, = self.run_slice(Explorer(None, Program(MUTANT)), [1, 100]).falls
        invariant = re.match(r"\w+", fell.signature)[0]
        for words in (("replay", fell.exhibit), shlex.split(fell.command)[1:]):
            self.assertIn(invariant, self.raftproof(1, *words).stdout)


if __name__ == "__main__":
    unittest.main()
