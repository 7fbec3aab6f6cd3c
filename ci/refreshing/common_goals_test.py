"""The table of common goals holds for seeds from which it was not measured."""

import math
import os
import pathlib
import sys
import unittest

from ci.refreshing import common_goals

RAFTPROOF = pathlib.Path(sys.argv.pop()).resolve()
SHARE_ASSUMED = 0.1  # By kRunsForACommonGoal.


class CommonGoalsTest(unittest.TestCase):
    def test_no_goal_is_rarer_than_the_required_runs_assume(self):
        recorded = common_goals.recorded()
        self.assertEqual(len(recorded), 2 * len(common_goals.STRATEGIES))
        divisor = 1 if "RAFTPROOF_STATISTICS" in os.environ else 6
        for (backend, strategy), goals in recorded.items():
            shares = common_goals.measure(
                RAFTPROOF, backend, strategy, common_goals.RUNS[backend] // divisor, seed=1_000_000)
            for goal in goals:
                with self.subTest(backend=backend, strategy=strategy, goal=goal):
                    runs, reached = shares[goal]
                    mean = SHARE_ASSUMED * runs
                    self.assertGreaterEqual(reached, mean - 2 * math.sqrt(mean))


if __name__ == "__main__":
    unittest.main()
