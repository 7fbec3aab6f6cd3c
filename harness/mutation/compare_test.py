"""The switches, the attribution and the scores of ci/compare.

compare_test.py RAFTPROOF RAFTPROOF_WITH_A_MUTANT
"""

import difflib
import json
import pathlib
import sys
import tempfile
import unittest

from harness.campaign.program import Program
from harness.mutation import compare, switches
from harness.mutation.comparison import attribution, build, costs
from harness.mutation.comparison.attribution import FailsWithoutMutants
from harness.mutation.comparison.costs import Trial, Work
from harness.mutation.comparison.search import BASELINE, Programs, Search
from harness.mutation.planted_bugs import PlantedBug
from harness.support.paths import ROOT

SOUND, MUTANT = (pathlib.Path(path).absolute() for path in sys.argv[1:3])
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


class CompareTest(unittest.TestCase):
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
        switches.install(found, self.folder)
        text = (self.folder / "a.cc").read_text()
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
            group, = switches.groups(build.switches_in(ROOT, sets[name]))
            self.assertGreaterEqual(len(group), least)

    def search(self, pattern, engine, is_older=False):
        """The program has its mutant if the switches match the pattern."""
        program = self.folder / "raftproof"
        program.write_text(f'#!/bin/sh\ncase ${switches.VARIABLE} in\n'
                           f'{pattern}) exec "{MUTANT}" "$@";;\nesac\n'
                           f'exec "{SOUND}" "$@"\n')
        program.chmod(0o755)
        trial = Trial()
        Search(Programs(Program(program), {}, is_older), engine, list("abcde"), 1,
               60_000, 600, self.folder).run(trial)
        return trial

    def test_a_find_goes_to_the_mutant_that_causes_it(self):
        for engine in (BASELINE, "campaign"):
            trial = self.search("*,d,*", engine)
            self.assertEqual((trial.found, trial.unattributed), ({"d"}, 0))
            self.assertLess(trial.work["d"].actions, 60_000)
            self.assertGreaterEqual(trial.work["a"].actions, 60_000)

    def test_a_failure_that_needs_two_mutants_or_none_is_no_find(self):
        trial = self.search("*,a,*,e,*", "random")
        self.assertEqual(trial.found, set())
        self.assertGreater(trial.unattributed, 0)
        with self.assertRaises(FailsWithoutMutants):
            self.search("*", "random")
        older = self.search("*", BASELINE, is_older=True)
        self.assertEqual(older.found, set())
        self.assertGreater(older.unattributed, 0)

    def test_a_crash_of_a_fuzzer_is_repeated_with_that_fuzzer(self):
        fuzzer, empty = self.folder / "node_fuzz", self.folder / "empty"
        fuzzer.write_text(f"#!/bin/sh\ncase ${switches.VARIABLE} in *,b,*) kill -SEGV $$;; esac\n")
        fuzzer.chmod(0o755)
        empty.touch()
        mutants = attribution.Mutants(SOUND, list("abc"), self.folder)
        self.assertEqual((mutants.blame_input(fuzzer, empty), mutants.active), ("b", ["a", "c"]))
        self.assertEqual((mutants.blame_input(fuzzer, empty), mutants.unattributed), (None, 1))

    def test_the_score_counts_the_work_of_misses(self):
        def trial(a, b, found):
            return Trial({"a": Work(a, 1), "b": Work(b, 1)}, set(found))

        baseline = [trial(10, 60, "a"), trial(30, 20, "ab")]
        other = [trial(1, 50, "a"), trial(3, 50, "a")]
        ratio = costs.ratio(other, baseline, "actions")
        self.assertAlmostEqual(ratio.value, (2 / 20 * 200 / 80) ** 0.5)
        self.assertLess(ratio.low, ratio.value)
        self.assertGreater(ratio.high, ratio.value)
        self.assertEqual(compare.summary({BASELINE: baseline, "pct": other})[-1],
                         "Found by the baseline and never by pct: b")


if __name__ == "__main__":
    attribution.MINIMIZE_FOR = "0.2s"  # The switches of these mutants do nothing.
    unittest.main(argv=sys.argv[:1])
