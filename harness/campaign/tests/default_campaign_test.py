"""`ci/campaign` runs the core and the node, and reports what it left out.

default_campaign_test.py RAFTPROOF RAFTPROOF_WITH_A_MUTANT_OF_THE_NODE
"""

import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from unittest import mock
from xml.etree import ElementTree

from harness.campaign import promote
from harness.campaign.campaign import Campaign, Plan
from harness.campaign.commands.canary_command import MUTANTS
from harness.campaign.engines import choose, models, table
from harness.campaign.program import Program
from harness.campaign.store import Store
from harness.campaign.tests import stored
from harness.campaign.trace_set import story_of
from harness.support.paths import ROOT
from harness.support.stored_traces import flaws

# In copies, the server simulation is absent whether or not Bazel has built it.
COPIES = tempfile.TemporaryDirectory()
PROGRAM, MUTANT = (pathlib.Path(shutil.copy(path, COPIES.name)) for path in sys.argv[1:3])
INVARIANT = MUTANTS["//harness:planted_node_raftproof"]


class DefaultCampaignTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.store = pathlib.Path(folder.name)

    def command(self, *words, code=0, program=PROGRAM):
        done = subprocess.run(
            (ROOT / "ci/campaign", *words, "--program", program), text=True,
            capture_output=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def campaign(self, *words, **options):
        return self.command("--store", self.store, "--for", "9m", "--seed", "1",
                            "--jobs", "1", *words, **options)

    def summary(self, *words):
        return json.loads(self.campaign("--json", *words).stdout)

    def test_a_limit_on_runs_or_actions_leaves_a_turn_for_each_engine(self):
        for limit in ("--runs=60", "--actions=120k"):
            run = self.summary(limit)
            self.assertEqual({name for name, row in run["engines"].items() if row["actions"]},
                             {"mixed", "node", "rapidcheck", "explore"})
            self.assertEqual(set(run["backends"]), {"node", "core", "core or node"})  # The last is RapidCheck's.

    def test_the_slow_engines_stop_after_their_runs(self):
        program, store = Program(PROGRAM), Store(self.store)
        context = table.Context(program, store, ["--set", "nodes=1"])
        with mock.patch.dict(choose.DEFAULT_RUNS, explore=2, rapidcheck=7):
            engines = choose.made(table.command_rows(), ["explore", "rapidcheck"], context, as_default=True)
        campaign = Campaign(store, Plan(600, jobs=3, start=1), engines, program.build, mock.Mock())
        campaign.run()
        self.assertEqual({name: row["runs"] for name, row in campaign.close()["engines"].items()},
                         {"explore": 2, "rapidcheck": 7})

    def test_the_model_checker_completes_the_small_models_and_then_starts_from_runs(self):
        small = models.stored_models(large=False)
        self.assertGreater(len(small), 25)
        with (mock.patch.object(models, "SMALL_STATES_MAX", 1000),
              mock.patch.object(Campaign, "slice_seconds", return_value=60)):
            sizes = [int(re.search(r"^states=(\d+)", model.read_text(), re.M)[1])
                     for model in models.stored_models(large=False)]
            program, store = Program(PROGRAM), Store(self.store)
            engine = table.explorer("", table.Context(program, store))
            campaign = Campaign(store, Plan(600, start=1, runs=1), [engine], program.build, mock.Mock())
            campaign.run()
        row = campaign.close()["engines"]["explore"]
        self.assertEqual((row["models"], row["runs"]), (len(sizes), 1))
        self.assertGreater(row["states"], sum(sizes))

    def test_it_finds_and_minimizes_a_bug_of_the_node(self):
        done = self.campaign("--until-violation", program=MUTANT, code=1)
        self.assertIn(f"New violation {INVARIANT}-", done.stdout)
        store = Store(self.store)
        (name, record), = stored.violations(store).items()
        self.assertIn(record["first"]["engine"], ("mixed", "node", "rapidcheck"))
        shortest = stored.files(store, name)[0]
        self.assertIn(INVARIANT, story_of(shortest).read_text())
        done = self.command("trace", name, "--store", self.store, program=MUTANT)
        self.assertIn(f"{INVARIANT} violated at action", done.stdout + done.stderr)

    def test_a_long_or_mostly_skipped_trace_is_promoted(self):
        program, trace = Program(PROGRAM), self.store / "trace.textproto"
        for verb in ("TICK", "RESTART"):
            trace.write_text("format: 1\n" + f"actions {{ verb: {verb} node: 1 }}\n" * 610)
            kept = promote.promote_trace(program, trace, verb, self.store)
            self.assertEqual(list(flaws(program.replay(kept))), [])

    def test_the_canary_of_the_node_passes_only_with_its_mutant(self):
        words = "canary", "--falls", INVARIANT
        done = self.command(*words, "--for", "9m", program=MUTANT)
        self.assertRegex(done.stdout, "Canary passed: (mixed|node|rapidcheck) found")
        self.command(*words, "--for", "1s", code=3)

    def test_options_that_exclude_the_node_are_reported(self):
        for option, reason in (("drive=async", "selects another I/O mode"),
                               ("threads=1", "raft::Node runs only")):
            words = "--runs", "9", "--set", option
            done = self.campaign(*words)
            self.assertRegex(done.stderr,
                             f"not running the engine node: .*{reason}")
            self.assertRegex(done.stdout, r"Engines not run: .*\bnode\b")
            done = self.campaign(*words, "--engines", "node", code=2)
            self.assertRegex(done.stderr, f"--engines node: .*{reason}")

    def test_other_options_reach_the_node(self):
        self.assertIn("node", self.summary("--runs=2", "--nodes=2")["engines"])
        run = self.summary("--runs=12", "--set", "drive=node")
        self.assertEqual(set(run["backends"]), {"node"})

    def test_the_summary_and_each_report_name_the_goals_that_were_missed(self):
        words = "--runs", "60", "--steps", "1", "--engines", "random,node"
        goal = "snapshot installed"
        run = self.summary(*words)
        for backend in ("core", "node"):
            self.assertIn(goal, run["left_out_by_backend"][backend]["not_reached"])
        self.assertIn(goal, run["not_reached"])
        self.assertNotIn("leader elected", run["not_reached"])
        self.assertIn("mixed", run["engines_not_run"])
        text = self.campaign(*words).stdout
        self.command("report", "--store", self.store)
        report = self.store / "report"
        view = json.loads((report / "report.json").read_text())
        first = view["left_out_by_backend"]["node"]["not_reached"][0]
        self.assertRegex(text, rf"Coverage goals not reached \(node\): {first}.*\n(  .*\n)*  .* and \d+ more\n")
        self.assertIn(goal, view["not_reached"])
        for name in ("report.md", "report.html"):
            self.assertRegex((report / name).read_text(),
                             rf"Coverage goals not reached \(node\).*{goal}")
        self.assertIsNotNone(ElementTree.parse(report / "report.xml").find(
            f"testcase[@name='{goal}']/skipped"))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
