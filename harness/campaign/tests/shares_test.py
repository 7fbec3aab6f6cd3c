"""The engines' shares of the time, and what a campaign reports as left out."""

import argparse
import functools
import pathlib
import random
import tempfile
import unittest
from unittest import mock

from harness.campaign import build, goals
from harness.campaign.campaign import Campaign, Plan
from harness.campaign.engines import choose, declared_properties, table, targets
from harness.campaign.engines.declared_properties import Property
from harness.campaign.engines.engine import Budget
from harness.campaign.program import Program
from harness.campaign.shares import Shares
from harness.campaign.store import Store
from harness.campaign.tests import fake_raftproof
from harness.campaign.tests.campaign_report_test import any_run


def backend(reached=(), could=(), ignored=(), enough=100):
    return {"milestones": dict.fromkeys(reached, 1),
            "could": {goal: [60, enough] for goal in could},
            "ignored": list(ignored)}


def run(**backends):
    return any_run("", backends=backends, engines={})


class SharesTest(unittest.TestCase):
    def test_each_engine_stays_within_a_slice_of_its_share(self):
        draw, weights = random.Random(1), {"a": 6, "b": 3, "c": 1}
        shares = Shares(weights, 1000)
        while (total := sum(shares.spent.values())) < 1000:
            for name, weight in weights.items():
                self.assertAlmostEqual(shares.spent[name], total * weight / 10, delta=4)
            shares.next({name: draw.choice((0.25, 1, 4)) for name in weights})

    def test_the_others_divide_the_time_that_an_engine_leaves(self):
        shares = Shares({"a": 3, "b": 1, "c": 4}, 100)
        shares.next({"c": 20})
        shares.retire(["c"])
        self.assertEqual(shares.dues(), {"a": 60, "b": 20})


class AllEnginesTest(unittest.TestCase):
    def campaign(self, names, seconds, jobs):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        program = Program(fake_raftproof.write(folder / "raftproof", explores=True))
        fake_raftproof.write(folder / "raftproof_server")
        store, built = Store(folder / "store"), dict.fromkeys((*targets.targets(), "//a:b"), program.path)
        options = argparse.Namespace(strategy=None, engines=names, seconds=seconds, flags=[],
                                     mode="batch", program=None, subject=None, rest=[])
        with (mock.patch.object(table, "build", return_value=built),
              mock.patch.object(declared_properties, "of_engine", return_value=[Property("//a:b", "A.B")]),
              mock.patch.object(build, "why_no_fuzzers", return_value=None)):
            engines = choose.choose(store, program, options, [], self.fail)
        campaign = Campaign(store, Plan(seconds, jobs), engines, program.build, None)
        self.addCleanup(campaign.close)
        return campaign

    def schedule(self, campaign, draw):
        """Runs it in virtual time. Returns the start and the engine of each slice."""
        shares, now, starts = campaign.shares, 0, []
        campaign.elapsed = lambda: now
        explorer = campaign.engines["explore"]  # It finishes no model here.
        explorer.unfinished = functools.cache(explorer.unfinished)
        while campaign.slices or campaign.left() > 0.2:
            if len(campaign.slices) < campaign.plan.jobs and campaign.left() > 0.2:
                lengths = campaign.slice_lengths()
                name = shares.next(lengths)
                starts.append((now, name))
                # libFuzzer counts whole seconds.
                took = min(lengths[name] + draw.uniform(0, 2 if "_fuzz" in name else 0.2),
                           campaign.left())
                campaign.slices[now + took, draw.random()] = argparse.Namespace(
                    engine=campaign.engines[name], budget=Budget(lengths[name], []),
                    seconds=lambda began=now: campaign.elapsed() - began)
                continue
            now, _ = first = min(campaign.slices)
            ended = campaign.slices.pop(first)
            shares.spent[ended.engine.name] += ended.seconds() - ended.budget.seconds
        return starts

    def test_each_gets_a_turn_and_its_share(self):
        named = ["strategies", "guided", "node", "server", "rapidcheck", "explore", "fuzz"]
        for names, seconds, jobs in ((None, 600, 2), (None, 1800, 1), (named, 1200, 2),
                                     (named, 1200, 16), (["all"], 18000, 2), (None, 60, 2),
                                     (None, 60, 1), (None, 60, 4)):
            with self.subTest(names=names, seconds=seconds, jobs=jobs):
                campaign = self.campaign(names, seconds, jobs)
                starts = self.schedule(campaign, random.Random(seconds))
                self.assertEqual({name for time, name in starts if time < seconds / 3}, set(campaign.engines))
                for name, share in campaign.shares.shares().items():
                    due = share * seconds * jobs
                    self.assertAlmostEqual(campaign.shares.spent[name], due, msg=name,
                                           delta=max(0.1 * due, 4 * ("_fuzz" in name)))

    def test_the_default_campaign_reaches_each_backend_at_once_and_has_few_slices(self):
        starts = self.schedule(self.campaign(None, 60, 1), random.Random(1))
        self.assertEqual({name for time, name in starts if time < 1.5}, {"mixed", "node", "server"})
        self.assertLess(len(starts), 50)


class LeftOutTest(unittest.TestCase):
    def test_one_backend_does_not_hide_a_gap_of_another(self):
        facts = goals.LeftOut([run(core=backend(["a"], ["a"]),
                                   node=backend([], ["a"], ["x"]))]).facts()
        self.assertEqual(goals.lists(facts), [
            ("Coverage goals not reached (node)", ["a"]),
            ("Ignored or not checked (node)", ["x"])])

    def test_only_a_backends_own_actions_make_a_goal_required(self):
        shard = run(core=backend([], ["a"]), node=backend([], ["a"], enough=500))
        self.assertEqual(goals.LeftOut([shard]).required(), [])
        self.assertEqual(goals.LeftOut([shard, shard]).required(),
                         [goals.Gap("core", "a", 120, 100)])

    def test_runs_of_either_backend_repeat_a_gap_only_if_it_is_required(self):
        shard = run(**{goals.EITHER: backend([], ["a"]), "node": backend(["a"], ["a"])})
        self.assertEqual(goals.LeftOut([shard]).gaps, [])
        self.assertEqual(goals.LeftOut([shard, shard]).required(), [goals.Gap(goals.EITHER, "a", 120, 100)])

    def test_a_goal_without_a_threshold_is_named_and_never_required(self):
        left_out = goals.LeftOut([run(subject=backend([], ["a"], enough=0))])
        self.assertEqual(left_out.facts()["not_reached"], ["a"])
        self.assertEqual(left_out.required(), [])


if __name__ == "__main__":
    unittest.main()
