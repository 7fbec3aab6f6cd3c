"""Tests which failures `ci/chaos --bugs` counts as finding a mutant."""

import argparse
import contextlib
import io
import pathlib
import subprocess
import unittest
from unittest import mock

from harness.mutation import chaos_bugs
from harness.mutation.planted_bugs import PlantedBug

LOST = "acknowledged writes are lost: 2"
UNRELATED = "member 1 did not start"


def hunt(header, failures, trial_seconds=60):
    """Returns the result and the output. Trial N fails with failures[N]."""
    def run_trials(_server, _checker, _bug, seed, _limit):
        fell = [{"seed": seed, "what": failures[seed]}] if failures[seed] else []
        return {"seconds": trial_seconds, "fell": fell}

    with (mock.patch.object(chaos_bugs, "run_trials", run_trials),
          contextlib.redirect_stdout(io.StringIO()) as output):
        found = chaos_bugs.hunt("server", "checker",
                                PlantedBug("mutant", pathlib.Path(), header),
                                argparse.Namespace(seed=0, seconds=120))
    return found, output.getvalue()


class ExpectedFailure(unittest.TestCase):
    def test_the_search_reports_another_failure_and_continues(self):
        found, output = hunt({"chaos": "are lost"}, [UNRELATED, LOST])
        self.assertEqual(found, {"seconds": 120, "seed": 1, "fell": LOST})
        self.assertIn(UNRELATED, output)

    def test_each_alternative_counts(self):
        for texts in ("are lost | twice", "twice | are lost"):
            found, _ = hunt({"chaos": texts}, [UNRELATED, LOST])
            self.assertEqual(found["fell"], LOST)

    def test_other_failures_use_up_the_time(self):
        for trials, seconds in ((2, 60), (120, 0)):
            found, _ = hunt({"chaos": "are lost"}, [UNRELATED] * trials + [LOST],
                            seconds)
            self.assertIsNone(found)

    def test_no_failure_is_a_miss(self):
        self.assertEqual(hunt({}, [None]), (None, ""))

    def test_any_failure_counts_if_the_patch_names_none(self):
        self.assertEqual(hunt({}, [UNRELATED])[0]["fell"], UNRELATED)


class ExitCodes(unittest.TestCase):
    def search(self, code):
        ended = subprocess.CompletedProcess([], code)
        with (mock.patch.object(chaos_bugs.children, "run", return_value=ended),
              mock.patch.object(pathlib.Path, "read_text", return_value='{"falls": []}'),
              contextlib.redirect_stderr(io.StringIO())):
            return chaos_bugs.hunt("server", "checker", PlantedBug("mutant", pathlib.Path(), {}),
                                   argparse.Namespace(seed=0, seconds=1))

    def test_a_pass_or_no_verdict_is_a_miss(self):
        self.assertEqual([self.search(0), self.search(3)], [None, None])

    def test_trials_that_could_not_run_are_no_miss(self):
        with self.assertRaises(SystemExit) as raised:
            self.search(2)
        self.assertEqual(raised.exception.code, 2)


if __name__ == "__main__":
    unittest.main()
