"""A slice of a real cluster target searches, whatever the store holds."""

import pathlib
import sys
import tempfile
import unittest

from harness.campaign import records
from harness.campaign.engines.engine import Budget
from harness.campaign.engines.fuzzers import Fuzzer
from harness.campaign.slices import Slice
from harness.campaign.store import Store

BINARY = pathlib.Path(sys.argv[1]).absolute()


class SlicesTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(suffix=",a b")))
        self.store = Store(self.folder / "store")
        self.new = self.store.path / "incubating/schedule_fuzz"

    def fuzzer(self, *flags):
        return Fuzzer("schedule_fuzz", BINARY, self.store, None, ["--actions=30000", *flags])

    def outcome(self, fuzzer, seconds):
        piece = Slice(fuzzer, Budget(seconds, [1, 2]), self.folder / "slice")
        self.assertEqual(piece.wait().code, 0)
        return piece.outcome()

    def test_it_replays_only_a_part_of_a_slow_store(self):
        for seed in range(1000):
            text = f"raftproof-schedule:14\nnodes=5 drive=4\nrandom:1:{seed}:20000\n"
            records.write_whole(self.new / records.digest(text), text, synced=False)
        outcome = self.outcome(self.fuzzer("-max_total_time=0"), 5)
        self.assertTrue(0 < outcome.replays < 300, outcome.replays)
        self.assertTrue(0 < outcome.runs < 100, outcome.runs)
        self.assertGreaterEqual(outcome.actions, 30000)

    def test_it_stores_no_input_for_features_that_it_only_rediscovers(self):
        fuzzer = self.fuzzer()
        fuzzer.seeds = self.folder / "no seeds"
        fuzzer.seeds.mkdir()
        self.assertGreater(self.outcome(fuzzer, 100).new, 0)
        # libFuzzer skips empty files, so the same seed repeats the search.
        found = list(self.new.iterdir())
        self.assertGreater(len(found), 3)
        for path in found:
            path.write_text("")
        self.assertEqual(self.outcome(fuzzer, 100).new, 0)
        self.assertEqual({path.read_text() for path in self.new.iterdir()}, {""})


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
