"""Tests the coverage check on libFuzzer's output."""

import unittest

from harness.support import fuzz_coverage

LOADED = "INFO: Loaded 1 modules   (812 inline 8-bit counters): 812 [0x1, 0x2),\n"
INITED = "#2\tINITED cov: 7 ft: 8 corp: 1/1b exec/s: 0 rss: 31Mb\n"
GROWN = "#100\tDONE   cov: 31 ft: 60 corp: 9/20b lim: 4 exec/s: 0 rss: 32Mb\n"
FLAT = "#100\tDONE   cov: 7 ft: 60 corp: 9/20b lim: 4 exec/s: 0 rss: 32Mb\n"
# The schedule fuzzers have features of their own, which grow without edges.
FEATURES_ONLY = (
    "#2\tINITED ft: 12 corp: 1/1b exec/s: 0 rss: 40Mb\n"
    "#100\tDONE   ft: 420 corp: 31/900b lim: 4096 exec/s: 0 rss: 60Mb\n"
)


def check(output, code=0):
    return fuzz_coverage.check_growth(lambda *_: (code, output))


class GrowthTest(unittest.TestCase):
    def test_growing_coverage_passes(self):
        self.assertEqual(
            check(LOADED + INITED + GROWN), (True, "cov: 7 to 31 in 100 runs")
        )

    def test_missing_counters_fail(self):
        self.assertEqual(
            check(FEATURES_ONLY), (False, "libFuzzer loaded no edge counters")
        )

    def test_counters_that_never_move_fail(self):
        self.assertEqual(
            check(LOADED + FEATURES_ONLY), (False, fuzz_coverage.NO_COVERAGE)
        )

    def test_constant_coverage_fails(self):
        self.assertEqual(check(LOADED + INITED + FLAT), (False, "cov: stays at 7"))

    def test_a_crash_fails(self):
        passed, evidence = check(LOADED + INITED + GROWN, code=77)
        self.assertFalse(passed)
        self.assertIn("exit code 77", evidence)

    def test_a_long_stack_does_not_hide_the_cause_of_a_crash(self):
        report = "  what():  the cause\n" + "    #1 0x55f0 in Function\n" * 500
        self.assertEqual(
            check(LOADED + INITED + report, code=77),
            (False, f"exit code 77:\n{report}"),
        )

    def test_a_slow_target_gets_more_runs(self):
        def run(*flags):
            return 0, LOADED + INITED + (FLAT if "-runs=100" in flags else GROWN)

        self.assertEqual(
            fuzz_coverage.check_growth(run), (True, "cov: 7 to 31 in 5000 runs")
        )


class LacksCoverageTest(unittest.TestCase):
    def test_a_run_with_edges_has_coverage(self):
        self.assertFalse(fuzz_coverage.lacks_coverage(0, LOADED + INITED + FLAT))

    def test_features_alone_are_no_coverage(self):
        for code in (0, 72):
            self.assertTrue(fuzz_coverage.lacks_coverage(code, FEATURES_ONLY))

    def test_a_silent_success_has_no_coverage(self):
        self.assertTrue(fuzz_coverage.lacks_coverage(0, ""))

    def test_an_interruption_while_loading_is_no_fault(self):
        self.assertFalse(fuzz_coverage.lacks_coverage(72, LOADED))


if __name__ == "__main__":
    unittest.main()
