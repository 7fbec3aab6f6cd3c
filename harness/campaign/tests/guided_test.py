"""The guided search, through `raftproof run` and `ci/campaign`.

guided_test.py RAFTPROOF ADAPTER
"""

import collections
import itertools
import json
import pathlib
import random
import re
import shlex
import statistics
import subprocess
import sys
import tempfile
import time
import unittest

from harness.campaign import guides
from harness.campaign.store import Store
from harness.campaign.tests import forked, stored
from harness.support.case_filter import STATISTICS
from harness.support.paths import ROOT

PROGRAM, ADAPTER = (pathlib.Path(path).absolute() for path in sys.argv[1:3])


class Case(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.guide = self.folder / "guide.json"

    def call(self, *words, code=0):
        done = subprocess.run(words, cwd=self.folder, text=True, capture_output=True,
                              check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def run_(self, *words, code=0):
        return self.call(PROGRAM, "run", "--json", "--no-minimize", *words, code=code)

    def report(self, *words, code=0):
        return json.loads(self.run_(*words, code=code).stdout)

    def recipes(self):
        return {recipe for goal in json.loads(self.guide.read_text()).values()
                for _, recipe, _ in goal["recipes"]}


class RunTest(Case):
    def goals(self, *words):
        counts = collections.Counter()
        for seed in ("1", "1001", "2001"):
            counts.update(self.report(*words, "--seed", seed, "--runs", "500",
                                      "--steps", "1000")["milestones"])
        return counts

    @unittest.skipUnless(STATISTICS, "it needs --config=statistics")
    def test_the_rarest_goals_are_reached_more_often(self):
        for backend in ("jitter=on", "drive=node"):
            fresh = self.goals("--set", backend)
            guided = self.goals("--set", backend, "--guided")
            rarest = sorted(fresh + guided, key=(fresh & guided).__getitem__)[:45]
            gain = statistics.geometric_mean(
                (guided[goal] + 1) / (fresh[goal] + 1) for goal in rarest)
            # With other seeds, the gain is about 1.6 and rarely below 1.3. Between
            # two unguided searches, it is rarely above 1.2.
            self.assertGreater(gain, 1.25, backend)

    def test_a_file_continues_the_search_exactly(self):
        words = "--guide", self.guide, "--steps", "200"
        self.run_(*words, "--runs", "120")
        whole = self.guide.read_text()
        self.guide.unlink()
        self.run_(*words, "--runs", "100")
        later = self.report(*words, "--seed", "101", "--runs", "20")
        self.assertGreater(later["variations"], 5)
        self.assertEqual(self.guide.read_text(), whole)

    def test_fixed_settings_and_strategies_hold_in_variations(self):
        self.run_("--guide", self.guide, "--runs", "30", "--steps", "200", "--vary",
                  "pct:7 drive=5 nodes=5 +burst=20 +log_kept=4", "--strategy", "turns",
                  "--set", "nodes=2", "--set", "burst=0")
        for recipe in self.recipes():
            self.assertRegex(recipe, r"^turns:\d+ nodes=2 .*drive=5 .*\+burst=0")
        self.assertGreater(sum("+log_kept=4" in one for one in self.recipes()),
                           len(self.recipes()) / 2)

    def test_a_failing_variation_can_be_repeated_without_a_file(self):
        subject = "--subject", f"{ROOT}/ci/subject tinyraft", "--level", "black-box"
        for same, words in ((("--set", "reuse_ids=on"), ("--runs", "600")),
                            (subject, ("--vary", "episodes:1", "--until-violation"))):
            self.guide.unlink(missing_ok=True)
            done = self.run_("--guide", self.guide, *same, *words, code=1)
            row = next(row for row in json.loads(done.stdout)["violations"]
                       if "vary" in row)
            trace = (self.folder / row["trace"]).read_text()
            (self.folder / row["trace"]).unlink()
            # A command of over 200 characters is not printed.
            printed = re.search(f"run it again: (.* --seed {row['seed']} .*)", done.stderr)
            self.assertTrue(printed or len(row["vary"]) > 100, done.stderr)
            command = shlex.split(printed[1])[2:] if printed else (
                *same, "--seed", str(row["seed"]), "--runs", "1", "--guided",
                "--vary", row["vary"])
            self.assertNotIn("--guide", command)
            self.run_(*command, code=1)
            self.assertEqual((self.folder / row["trace"]).read_text(), trace)

    def test_bad_input_is_refused_and_kept(self):
        for recipe, why in (("swarm", "STRATEGY:NUMBER"), ("no:1", "unknown strategy"),
                            ("pct:1 nodes=0", "nodes must be"),
                            ("pct:1 lease_reads=1", "needs check_quorum"),
                            ("pct:1 +a=1", "not one of the core")):
            self.assertIn(why, self.run_("--vary", recipe, code=2).stderr)
        for text in ("", "[]", '{"name": "other data"}',
                     '{"a": {"uses": 1, "recipes": [[1, "no:1", 1]]}}'):
            self.guide.write_text(text)
            self.assertIn("not a guide", self.run_("--guide", self.guide, code=2).stderr)
            self.assertEqual(self.guide.read_text(), text)
        self.assertEqual(self.run_("--guide", "no/such/folder", code=2).stdout, "")


class CampaignTest(Case):
    def command(self, store, *words):
        return (ROOT / "ci/campaign", "--program", PROGRAM, "--for", "9m", "--jobs", "1",
                "--seed", "1", "--no-minimize", "--store", self.folder / store, *words)

    def learned(self, store):
        """By options: the most uses of any goal."""
        return {" ".join(one["options"]): max(goal["uses"] for goal in one["goals"].values())
                for one in Store(self.folder / store).read_all(guides.FOLDER).values()}

    def test_a_campaign_learns_for_core_and_node_and_survives_a_kill(self):
        with subprocess.Popen(self.command("a", "--engines", "guided,node"),
                              stderr=subprocess.DEVNULL) as running:
            while len(list(self.folder.glob("a/guides/*.json"))) < 2:
                self.assertIsNone(running.poll())
                time.sleep(0.05)
            running.kill()
        before = self.learned("a")
        self.assertEqual(set(before), {"", "--set drive=node"})
        self.call(*self.command("a", "--engines", "guided", "--runs", "8"))
        self.assertGreater(self.learned("a")[""], before[""])
        self.call(ROOT / "ci/campaign", "merge", self.folder / "a", "--store",
                  self.folder / "b")
        self.assertEqual(self.learned("b"), self.learned("a"))

    def test_a_default_campaign_learns_for_a_subject(self):
        self.call(*self.command("a", "--subject", str(ADAPTER), "--runs", "20"))
        self.assertGreater(self.learned("a")[""], 0)

    def test_the_stored_command_of_a_violation_reproduces_it(self):
        self.call(*self.command("a", "--engines", "guided", "--set", "reuse_ids=on",
                                "--runs", "600"), code=1)
        commands = {record["signature"]: shlex.split(record["first"]["command"])
                    for record in stored.violations(self.folder / "a").values()}
        self.assertTrue(any("--vary" in command for command in commands.values()))
        for signature, command in commands.items():
            found, = self.report(*command[2:], code=1)["violations"]
            self.assertEqual(found["signature"], signature)

    def test_merging_does_not_depend_on_order_or_repetition(self):
        draw = random.Random(1)
        keys = list(itertools.product(range(4), "xy"))

        def record():
            return {"options": [], "goals": {name: {
                "uses": draw.randrange(9),
                "recipes": [[*key, draw.randrange(3)]
                            for key in sorted(draw.sample(keys, draw.randint(1, 2)))],
            } for name in draw.sample("abc", 2)}}

        for _ in range(200):
            a, b, c = record(), record(), record()
            whole = guides.join(guides.join(a, b), c)
            self.assertEqual(guides.join(guides.join(c, b), a), whole)
            self.assertEqual(guides.join(whole, a), whole)
            self.assertEqual(set(whole["goals"]), {*a["goals"], *b["goals"], *c["goals"]})


if __name__ == "__main__":
    forked.install()
    unittest.main(argv=sys.argv[:1])
