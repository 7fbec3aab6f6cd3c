"""Reports show examples of violations, and open with what was tested."""

import json
import pathlib
import re
import tempfile
import unittest

from harness.campaign import wording
from harness.campaign.engines.strategies import strategies_of
from harness.campaign.program import Program
from harness.campaign.report import junit, markdown, overview, page, sarif
from harness.campaign.report.scope import scope
from harness.campaign.store import Refused, Store
from harness.campaign.tests import stored
from harness.campaign.tests.campaign_report_test import any_run, view_of

FRAME = "    #4 0x55 in raft::wire::Decode(int) /src/raft/wire/codec.cc:7\n"


class WordingTest(unittest.TestCase):

    def setUp(self):
        self.folder = pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory()))

    def test_the_headline_of_each_kind_is_an_example(self):
        for kind, evidence, expected in (
                ("schedule", "node 2 leads\nmore", "x: node 2 leads"),
                ("schedule", "", "x: violated"),
                ("schedule", "y" * 999, "x: " + "y" * 236 + "…"),
                ("input", f"a.cc:1: runtime error: shift by 70\n{FRAME}",
                 "x: shift by 70 in raft::wire::Decode"),
                ("input", f"  what():  size 3\n{FRAME}SUMMARY: deadly signal",
                 "x: size 3 in raft::wire::Decode"),
                ("input", f"{FRAME}SUMMARY: leak in raft::wire::Decode",
                 "x: leak in raft::wire::Decode"),
                ("input", "", "x: an input made the target fail"),
                ("died", "SIGABRT\nfirst\nno entry 7",
                 "engine pct failed: SIGABRT: no entry 7"),
                ("died", "SIGKILL\n", "engine pct failed: SIGKILL")):
            record = stored.record("x: key #", kind, evidence=evidence)
            self.assertEqual(wording.headline(record), expected)

    def test_every_format_has_the_example_and_the_label_but_not_the_key(self):
        for inside in (True, False):
            store = Store(self.folder / str(inside))
            name = stored.add(store, "x: the_key", evidence="node 2 leads", inside=inside)
            store.add_run(any_run("night", fell=[name]))
            view = overview.overview(store)
            for form in (page.page, markdown.markdown, junit.junit,
                         sarif.sarif):
                with self.subTest(form=form.__name__, inside=inside):
                    text = form(view)
                    self.assertIn("x: node 2 leads", text)
                    self.assertNotIn("the_key", text)
                    self.assertEqual(wording.OUTSIDE in text, not inside)

    def test_failures_are_counted_by_kind(self):
        for states, outside, expected in (
                (["new", "flaky"], 0, "2 new violations"),
                (["returned"], 1, "1 regression, outside the fault model"),
                (["new"] * 2, 2, "2 new violations, all outside the fault model"),
                (["new", "returned"], 1, "1 new violation and 1 regression, "
                                         "1 of them outside the fault model")):
            self.assertEqual(wording.failures(states, outside), expected)

    def test_shards_run_in_parallel_and_restarts_in_sequence(self):
        store = Store(self.folder)
        for name, shard in (("a", 1), ("b", 2), ("b again", 2)):
            store.add_run(any_run(name, shard=[shard, 2]))
        self.assertEqual(dict(scope(overview.overview(store))), {
            "Tested": "raftproof 0 of c1",
            "Duration": "2m00s on 4 cores in 2 shards, started "
                        "2001-09-09 01:46 UTC",
            "Work": "3,000 runs and 3,000,000 simulated actions",
            "Checks": "0 histories checked for linearizability, 0 states explored",
            "Engines": "pct", "Options": "--for 1m",
            "Coverage goals not reached (simulator)": "cut"})

    def test_estimates_are_in_one_collapsed_section(self):
        view = view_of(self.folder)
        for form in (page.page, markdown.markdown):
            rest, sections = re.subn(
                r"<details><summary>Statistical estimates.*?</details>", "",
                form(view), flags=re.DOTALL)
            self.assertEqual(sections, 1)
            self.assertNotRegex(rest, "confidence|[Cc]hance")

    def test_only_a_raftproof_program_is_taken(self):
        def strategies(script):
            path = self.folder / "raftproof"
            path.write_text(f"#!/bin/sh\n{script}\n")
            path.chmod(0o755)
            return strategies_of(Program(path))

        listed = json.dumps({"strategies": [{"name": "pct"}], "program": {}})
        self.assertEqual(strategies(f"echo banner; echo '{listed}'"), ["pct"])
        for script in ("exit 2", "echo '[1]'", "echo text", """echo '{"strategies": []}'"""):
            with self.assertRaisesRegex(Refused, "is this a raftproof program"):
                strategies(script)


if __name__ == "__main__":
    unittest.main()
