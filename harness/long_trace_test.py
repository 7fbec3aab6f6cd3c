"""A long trace becomes short, and a stand-in does not hide its original."""

import json
import pathlib
import re
import subprocess
import tempfile
import unittest

from harness.campaign import finish, trace_set
from harness.campaign.program import Program
from harness.campaign.replays import replay
from harness.campaign.store import Store
from harness.campaign.tests import stored

RAFTPROOF = pathlib.Path("harness/raftproof").absolute()
NODE_MUTANT = pathlib.Path("harness/planted_node_raftproof").absolute()
SIGNATURE = "match_is_durable: not_durable"
SETTINGS = """format: 1
setup { name: "nodes" value: 3 }
setup { name: "reuse_ids" value: 1 }
"""
# The leader believes that node 2 has the entry that it has lost with its disk.
LOST_DISK = [
    "timeout node=1",
    "deliver node=1 peer=2 type=MsgVote term=2 index=1",
    "deliver node=2 peer=1 type=MsgVoteResp term=2",
    "deliver node=1 peer=2 type=MsgApp term=2 index=1",
    "crash node=2",
    "wipe node=2",
    "deliver node=2 peer=1 type=MsgAppResp term=2 index=2",
]


def padding(pairs):
    return ["cut node=2 peer=3", "heal node=2 peer=3"] * pairs


def lines(actions):
    return "".join(f'actions {{ do: "{action}" }}\n' for action in actions)


def without_outcome(text):
    return re.sub(r"(?m)^(action_count|fingerprints):.*\n", "", text)


class Case(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def write(self, name, text):
        (self.work / name).write_text(text)
        return self.work / name

    def output(self, code, *words, program=RAFTPROOF):
        done = subprocess.run([program, *words], cwd=self.work, capture_output=True, text=True,
                              check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr * (code == 2)

    def report(self, code, *words, program=RAFTPROOF):
        return json.loads(self.output(code, *words, "--json", program=program))


class SpliceTest(Case):
    def expect_its_own_run(self, trace, program):
        report = self.report(0, "minimize", trace, program=program)
        self.assertGreater(report["actions_before"], 20_000)
        self.assertLessEqual(report["actions"], 50)
        self.assertTrue(report["minimal"])
        self.assertFalse(report["stands_in"])
        self.assertNotIn("original", pathlib.Path(report["trace"]).read_text())

    def test_the_core(self):
        trace = self.write("long", SETTINGS + lines(padding(10_000) + LOST_DISK))
        self.expect_its_own_run(trace, RAFTPROOF)

    def test_the_node(self):
        found = self.report(1, "run", "--set=drive=node", "--nodes=3", "--until-violation",
                            program=NODE_MUTANT)
        short = (self.work / found["violations"][0]["minimized"]["trace"]).read_text()
        links = lines(["cut node=1 peer=2", "heal node=1 peer=2"] * 10_000)
        # The link needs a second node.
        short = re.sub(r'(?m)^setup { name: "spares" value: 0', 'setup { name: "spares" value: 1', short)
        long = without_outcome(short).replace("\nactions {", f"\n{links}actions {{", 1)
        self.expect_its_own_run(self.write("long", long), NODE_MUTANT)


class StandInTest(Case):
    """No splice has all the actions that this violation needs."""

    def setUp(self):
        super().setUp()
        actions = [one for action in LOST_DISK for one in (*padding(200), action)]
        self.long = self.write("long.textproto", SETTINGS + lines(actions))
        self.short = self.work / "long.min.textproto"

    def fix_the_short_run(self):
        """Without its last action, it passes."""
        short, _, original = without_outcome(self.short.read_text()).partition("original {")
        start, _, end = short.rpartition("\nactions {")
        self.short.write_text(f"{start}\n{end.partition(chr(10))[2]}original {{{original}")

    def test_every_report_says_so(self):
        self.assertIn("may show another bug", self.output(0, "minimize", self.long))
        self.assertIn("may show another bug", (self.work / "long.min.story.txt").read_text())
        self.assertIn("stands in", self.output(0, "view", self.short, "--test"))
        again = self.report(0, "minimize", self.long, "--out=again")
        self.assertEqual((again["stands_in"], again["signature"]), (True, SIGNATURE))
        self.assertLessEqual(again["actions"], 50)
        self.assertEqual((self.work / "again").read_text(), self.short.read_text())
        self.assertTrue(self.report(0, "minimize", self.short)["stands_in"])
        search = "run", "--from", self.long, "--step=2806", "--steps=200", "--runs=20"
        self.assertIn("another bug", " ".join(self.output(1, *search).split()))

    def test_a_fix_of_the_short_run_alone_does_not_pass(self):
        self.output(0, "minimize", self.long)
        self.assertNotIn("of_original", self.report(1, "replay", self.short))
        self.fix_the_short_run()
        for flags in (), ("--regression",), ("--accept",), ("--keep=kept",):
            report = self.report(1, "replay", self.short, *flags)
            self.assertEqual((report["of_original"], report["actions"]), (True, 2807))
        self.assertFalse((self.work / "kept").exists())
        self.output(0, "minimize", self.short, "--out=next")
        self.assertNotIn("of_original", self.report(1, "replay", "next"))

    def test_a_stale_original_must_be_accepted(self):
        self.output(0, "minimize", self.long)
        self.fix_the_short_run()
        wipe = "  actions { verb: WIPE node: "
        self.short.write_text(self.short.read_text().replace(wipe + "2", wipe + "3"))
        self.assertTrue(self.report(3, "replay", self.short)["original_is_stale"])
        self.assertEqual(replay(Program(RAFTPROOF), self.short, SIGNATURE, self.work, other_seeds=False).result, "stale")
        self.output(3, "replay", self.short, "--regression")
        self.output(0, "replay", self.short, "--accept")
        self.output(0, "replay", self.short, "--regression")

    def test_a_campaign_keeps_the_original_in_its_shortest_trace(self):
        store, program = Store(self.work / "store"), Program(RAFTPROOF)
        name = stored.add(store, SIGNATURE, self.long.read_bytes())
        finish.shorten(store, program, trace_set.shown(store, name))
        self.short.write_text(stored.files(store, name)[0].read_text())
        self.assertLessEqual(program.recorded(self.short)["actions"], 50)
        self.fix_the_short_run()
        self.assertEqual(replay(program, self.short, SIGNATURE, self.work).result, "same")

    def test_a_malformed_original_is_refused(self):
        for original, why in ("", "unknown trace format"), ("format: 1 original {}", "of its own"), (
                "format: 1 subject { name: 'other' }", "another backend"):
            trace = self.write("bad", f"format: 1 original {{ {original} }}")
            self.assertRegex(self.output(2, "replay", trace), f"original: .*{why}")


if __name__ == "__main__":
    unittest.main()
