"""What ci/compare_peers makes of runs: slopes, rows, and failures."""

import unittest

from harness.bench.peer_costs import HEADER, Cost, Failed, Workload, row, slope


class PeerCostsTest(unittest.TestCase):

    def test_a_slope_is_per_entry_and_leaves_out_the_start(self):
        for batch, entries in ((1, 10_000), (64, 10_000), (64, 1)):
            self.assertEqual(
                slope(lambda rounds: 999 + 7 * rounds * batch, batch, entries),
                7)

    def test_a_row_says_how_many_times_ours_it_is(self):
        said = row("peer", Cost(15_000, 250, 4), Cost(5000, 500))
        self.assertEqual(said.split(),
                         ["peer", "15,000", "3.00", "250", "0.50", "4.0"])
        self.assertEqual(len(said), len(HEADER))

    def test_what_was_not_counted_or_is_lost_in_noise_has_no_figure(self):
        self.assertEqual(row("peer", Cost(5, 9), Cost(5, 0)).split()[-2:],
                         ["-", "-"])

    def test_a_program_that_fails_has_no_cost(self):
        with self.assertRaisesRegex(Failed, "--batch 64 .* exited with code 1"):
            Workload("false", 3, 64).cost(1, 1, 1)

    def test_a_program_that_is_not_there_is_named(self):
        with self.assertRaisesRegex(Failed, "cannot run ./missing"):
            Workload("./missing", 3, 1).cost(1, 1, 1)


unittest.main()
