"""The switches of mutants, the attribution of failures to them, and the costs of finds."""

import difflib
import json
import os
import pathlib
import tempfile
import unittest
from unittest import mock

from harness.campaign.campaign import Plan
from harness.campaign.engines.models import Explorer
from harness.campaign.program import Program
from harness.mutation import compare, contenders, costs, switches
from harness.mutation.planted_bugs import PlantedBug, planted_bugs
from harness.mutation.search import CampaignSearch
from harness.mutation.sifting import Failure, Sieve, Work, sift
from harness.support.paths import ROOT

SOURCE = """namespace n {
constexpr int kLimit = 1'000;
class A final {
  int F() const { return '{'; }  // }
};
int G(int x) {
  if (x > 1) { Print("}"); }
  return 2;
}
}
"""


class Switches(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def switch(self, old, new):
        (self.folder / "a.cc").write_text(SOURCE)
        patch = self.folder / "a.patch"
        patch.write_text("".join(difflib.unified_diff(
            SOURCE.splitlines(True), SOURCE.replace(old, new).splitlines(True),
            "a/a.cc", "b/a.cc")))
        return switches.switch_of(PlantedBug("a", patch, {}), self.folder)

    def test_each_mutant_gets_a_body_and_rivals_get_separate_groups(self):
        self.assertIsNone(self.switch("1'000", "5"))
        found = {"f": self.switch("'{'", "0"), "g": self.switch("x > 1", "x"),
                 "h": self.switch("return 2", "return 3")}
        self.assertEqual(switches.groups(found), [["f", "g"], ["h"]])
        text = switches.rewritten(found, self.folder)["a.cc"]
        self.assertIn("const { if (::mutant_f) [[unlikely]] { return 0; } "
                      "else { return '{'; } }", text)
        self.assertEqual(text.count("Print("), 3)

    def test_a_compiler_error_is_traced_to_its_mutant(self):
        found = {"g": self.switch("x > 1", "renamed"), "h": self.switch("return 2", "return 3")}
        texts = switches.rewritten(found, self.folder)
        line = 1 + texts["a.cc"].partition("renamed")[0].count("\n")
        self.assertEqual([switches.has_error(name, switch, texts, f"/x/a.cc:{line}:7: error")
                          for name, switch in found.items()], [True, False])

    def test_the_stored_sets_are_disjoint_and_each_is_one_search(self):
        sets = json.loads(compare.SETS.read_text())
        self.assertFalse(set(sets["tuning"]) & set(sets["held_out"]))
        for name, least in (("tuning", 12), ("held_out", 20)):
            group, = switches.groups(switches.switches_of(map(planted_bugs(ROOT).get, sets[name]), ROOT))
            self.assertGreaterEqual(len(group), least)


class Sifting(unittest.TestCase):
    def sift(self, fails, replays=True):
        """`fails` takes a set of mutants. Each failure takes 1 action, and a search has 10."""
        def search(sieve, plan):
            while sieve.active and sieve.work.actions < plan.actions:
                sieve.work = sieve.work.plus(Work(actions=1))
                if fails(set(sieve.active)):
                    sieve.blame(Failure("engine", "why", lambda some: replays and fails(set(some))))

        return sift(list("abcdefgh"), search, Plan(60, actions=10))

    def test_each_failure_is_blamed_on_one_mutant_and_the_others_search_on(self):
        sieve = self.sift(lambda on: bool(on & {"c", "h"}))
        self.assertEqual((set(sieve.found), sieve.splits), ({"c", "h"}, 0))
        self.assertEqual([sieve.cost[name].actions for name in "cha"], [1, 2, 10])

    def test_a_failure_that_does_not_replay_is_searched_for_in_halves(self):
        self.assertEqual(set(self.sift(lambda on: "f" in on, replays=False).found), {"f"})

    def test_a_failure_that_needs_two_mutants_detects_neither_and_hides_no_other(self):
        for pair in "ab", "ah", "fg":
            sieve = self.sift(lambda on, pair=pair: set(pair) <= on or "d" in on and not set(pair) <= on)
            self.assertEqual(set(sieve.found), {"d"})
            self.assertEqual({sieve.cost[name].actions for name in "abcefgh"}, {10})

    def test_a_failure_without_mutants_detects_none(self):
        sieve = self.sift(lambda _: True)
        self.assertEqual((sieve.found, len(sieve.unmodified)), ({}, 3))

    def test_the_score_counts_the_work_of_misses(self):
        def trial(a, b, found):
            sieve = Sieve()
            sieve.cost, sieve.found = {"a": Work(1, a, 1), "b": Work(1, b, 1)}, dict.fromkeys(found)
            return sieve

        baseline = [trial(10, 60, "a"), trial(30, 20, "ab")]
        other = [trial(1, 50, "a"), trial(3, 50, "a")]
        ratio = costs.ratio(other, baseline, "actions")
        self.assertAlmostEqual(ratio.value, (2 / 20 * 200 / 80) ** 0.5)
        self.assertTrue(ratio.low < ratio.value < ratio.high, ratio)
        self.assertEqual(list(compare.report({"baseline": baseline, "pct": other}))[-1],
                         "Found by the baseline and never by pct: b")


# Both crash with the mutant m1. Exit code 9 stands for a search without an end.
EXPLORER = """#!/bin/sh
case "$RAFTPROOF_MUTANTS $*" in
  *--version | *explain*) echo '{"strategies": [], "program": {"stop_signal": "SIGTERM", "options": {}}}' ;;
  *,m1,*) kill -ABRT $$ ;;
  *" --for "*) exit 3 ;;
  *) exit 9 ;;
esac
"""
FUZZER = """#!/bin/sh
case $RAFTPROOF_MUTANTS in *,m1,*)
  for word; do case $word in -artifact_prefix=*) : >"${word#*=}crash-0" ;; esac; done
  kill -SEGV $$
esac
"""


class Crashes(unittest.TestCase):
    def test_the_engine_that_crashed_repeats_it_within_a_time_limit(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(mock.patch.dict(os.environ))
        for name, text in ("raftproof", EXPLORER), ("fuzzer", FUZZER):
            (folder / name).write_text(text)
            (folder / name).chmod(0o755)
        program = Program(folder / "raftproof")
        for engines in (lambda _: [Explorer(None, program)],
                        contenders.engines_of("libfuzzer", program, fuzzers={"node_fuzz": folder / "fuzzer"})):
            sieve = sift(["m1", "m2"], CampaignSearch(program, engines, folder), Plan(60, actions=1))
            self.assertEqual((list(sieve.found), sieve.splits, sieve.unmodified), (["m1"], 0, []))


if __name__ == "__main__":
    unittest.main()
