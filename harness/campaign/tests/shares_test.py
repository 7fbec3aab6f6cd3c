"""The engines' shares of the time, and what a campaign reports as left out."""

import argparse
import functools
import pathlib
import random
import tempfile
import unittest
from unittest import mock

from harness.campaign import build, goals
from harness.campaign.bandit import Shares
from harness.campaign.campaign import Campaign, Plan
from harness.campaign.engines import choose, declared_properties, table, targets
from harness.campaign.engines.engine import Budget
from harness.campaign.engines.properties import RapidCheck
from harness.campaign.engines.strategies import NodeStrategy
from harness.campaign.program import Program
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
    def spend(self, others, floors_only, seed):
        """Yields the seconds of each engine, after every slice."""
        draw = random.Random(seed)
        names = [*(f"engine{i}" for i in range(others)), "node"]
        shares = Shares(names, floors_only, {"node": NodeStrategy.reserved})
        spent = dict.fromkeys(names, 0)
        for _ in range(30 * len(names)):
            lengths = {name: draw.choice((0.25, 1, 60)) for name in names}
            name = shares.next(lengths)
            seconds = lengths[name] * draw.uniform(0.9, 1.1)
            # The node never finds anything.
            shares.add(name, seconds, name != "node", 0, lengths[name])
            spent[name] += seconds
            self.assertAlmostEqual(sum(shares.shares().values()), 1)
            yield spent

    def test_the_node_has_a_quarter_whenever_the_campaign_ends(self):
        for others, floors_only in ((1, ()), (8, ()), (8, ["node"]), (80, ())):
            for spent in self.spend(others, floors_only, seed=others):
                self.assertGreaterEqual(spent["node"], sum(spent.values()) / 4)
            self.assertLess(spent["node"], 0.45 * sum(spent.values()))
            self.assertTrue(all(spent.values()))

    def test_raising_one_share_takes_no_other_below_its_reserved_part(self):
        shares = Shares("abcd", reserved={"a": 0.6, "b": 0.2}).shares()
        for name, expected in zip("abcd", (0.6, 0.2, 0.1, 0.1)):
            self.assertAlmostEqual(shares[name], expected)

    def test_rapidcheck_has_a_twentieth_of_10_minutes_on_2_cores(self):
        for others in (9, 40):
            names = [*(f"engine{i}" for i in range(others)), "node", "rapidcheck"]
            shares = Shares(names, ["rapidcheck"], {
                "node": NodeStrategy.reserved, "rapidcheck": RapidCheck.reserved}, ["rapidcheck"])
            while (total := sum(shares.spent.values())) < 1200:
                seconds = max(total / 40, 1)
                name = shares.next(dict.fromkeys(names, seconds))
                shares.add(name, seconds, name != "rapidcheck", 0, seconds)
            self.assertAlmostEqual(shares.spent["rapidcheck"] / total, 0.05, delta=0.02)


class AllEnginesTest(unittest.TestCase):
    SLOW = ("explore", "schedule_fuzz", "schedule_async_fuzz", "schedule_membership_fuzz",
            "schedule_snapshot_fuzz", "node_fuzz")

    def campaign(self, names, seconds, jobs):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        program = Program(fake_raftproof.write(folder / "raftproof", explores=True))
        store, built = Store(folder / "store"), dict.fromkeys(targets.targets(), program.path)
        options = argparse.Namespace(strategy=None, engines=names, seconds=seconds, flags=[],
                                     mode="batch", program=None, subject=None, rest=[])
        with (mock.patch.object(table, "build", return_value=built),
              mock.patch.object(declared_properties, "of_engine", return_value=[]),
              mock.patch.object(build, "why_no_fuzzers", return_value=None)):
            engines = choose.choose(store, program, options, [], self.fail)
        campaign = Campaign(store, Plan(seconds, jobs), engines, program.build, None)
        self.addCleanup(campaign.close)
        return campaign

    def schedule(self, campaign, draw):
        """Runs it in virtual time. Returns the seconds of each engine."""
        shares, now = campaign.shares, 0
        campaign.elapsed = lambda: now
        explorer = campaign.engines["explore"]  # It finishes no model here.
        explorer.unfinished = functools.cache(explorer.unfinished)
        while campaign.slices or campaign.left() > 0.2:
            if len(campaign.slices) < campaign.plan.jobs and campaign.left() > 0.2:
                lengths = campaign.slice_lengths()
                name = shares.next(lengths)
                # libFuzzer counts whole seconds.
                took = min(lengths[name] + draw.uniform(0, 2 if "_fuzz" in name else 0.2),
                           campaign.left())
                campaign.slices[now + took, draw.random()] = argparse.Namespace(
                    engine=campaign.engines[name], budget=Budget(lengths[name], []),
                    seconds=lambda began=now: campaign.elapsed() - began)
                continue
            now, _ = first = min(campaign.slices)
            ended = campaign.slices.pop(first)
            grown = draw.random() * (0.01 if ended.engine.reserved else 1)
            shares.add(ended.engine.name, ended.seconds(), grown, 0, ended.budget.seconds)
        return shares.spent

    def test_each_gets_a_turn_and_its_reserved_part(self):
        named = ["strategies", "guided", "node", "server", "rapidcheck", "explore", "fuzz"]
        for names, seconds, jobs in ((None, 600, 2), (None, 1800, 1), (named, 1200, 2),
                                     (named, 1200, 16), (["all"], 18000, 2), (None, 60, 2),
                                     (None, 60, 1), (None, 60, 4)):
            with self.subTest(seconds=seconds, jobs=jobs):
                campaign = self.campaign(names, seconds, jobs)
                spent = self.schedule(campaign, random.Random(seconds))
                self.assertTrue(all(spent.values()), spent)
                self.assertLessEqual(set(self.SLOW[:1 if seconds == 60 else None]), set(campaign.shares.reserved))
                for name, part in campaign.shares.reserved.items():
                    self.assertGreater(spent[name], 0.9 * part * seconds * jobs, name)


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

    def test_a_goal_without_a_threshold_is_named_and_never_required(self):
        left_out = goals.LeftOut([run(subject=backend([], ["a"], enough=0))])
        self.assertEqual(left_out.facts()["not_reached"], ["a"])
        self.assertEqual(left_out.required(), [])


if __name__ == "__main__":
    unittest.main()
