"""`raftproof bugs`, and the stored scoreboard that it reads: bugs_test.py RAFTPROOF"""

import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

from harness.mutation import scoreboard
from harness.support.paths import ROOT
from harness.support.version import version_of

RAFTPROOF = pathlib.Path(sys.argv[1]).absolute()
HEADER = "# effect: Bad: very.\n# source: nobody\n# invariant: progress\n"
FOUND = {"found": 1, "invariant": "log_matching", "runs": 7, "actions": 900, "seconds": 15, "trace": 80, "minimized": 9}
MISSED = {"found": 0, "limit": 3, "missed_runs": 100, "missed_actions": 20001, "missed_seconds": 12.3}
FILES = {
    "bad.patch": f"{HEADER}# run: --set nodes=3\n--- a/x.cc\n# effect: not of the header\n",
    "slow.patch": f"{HEADER}# equivalent: only later\n# test: //x:y\n--- a/x.cc\n",
    "far.patch": f"{HEADER}# unreachable: no threads\n# run: --set nodes=1\n--- a/x.cc\n",
    "scoreboard.json": json.dumps({"seconds": 60, "bugs": {
        "bad": {"engines": {"pct": MISSED, "random": FOUND | {"seconds": 61}, "swarm": FOUND}},
        "far": {"engines": {"pct": MISSED}}}}),
    "catalogue.json": json.dumps([{"id": "X1", "effect": "Bad.", "patch": "bad"},
                                  {"id": "X2", "effect": "Worse.", "reason": "It is refused.", "test": "x.cc: X.Y"}])}


class BugsTest(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder := self.root / "corpus/bugs").mkdir(parents=True)
        self.folder, self.board = folder, folder / "scoreboard.json"
        for name, text in FILES.items():
            (folder / name).write_text(text)

    def bugs(self, *words, code=0, cwd=None):
        done = subprocess.run((RAFTPROOF, "bugs", *words), cwd=cwd or self.root / "corpus",
                              text=True, capture_output=True, check=False)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stderr if code else done.stdout

    def test_the_table_has_the_fastest_engines_the_reasons_and_the_score(self):
        self.assertEqual(self.bugs(), """\
Scored, with the fastest engine and its seconds/actions:
bad   swarm     15.00/900

Equivalent (no effect on safety or liveness), not scored:
slow  not tested
  only later
  test: //x:y

Real bugs out of the simulator's reach, not scored:
far   not found
  no threads

Known bugs without a mutant:
Worse.
  It is refused.
  test: x.cc: X.Y

Scored: 1, 1 tested, 1 found within 60 s, 0 within 10 s.
Scored mutants with special options: 1 (see `raftproof bugs NAME`).
Not scored: 1 equivalent, 1 out of the simulator's reach.
""")
        self.board.unlink()
        self.assertIn("\nbad   not tested\n", self.bugs())

    def test_a_named_mutant_has_its_header_and_all_rows(self):
        text = self.bugs("bad")
        for line in ("effect: Bad: very.", "options for run: --set nodes=3",
                     "pct: not found after 100 runs, 20001 actions, 12.30 s",
                     "swarm: found by log_matching after 7 runs, 900 actions, 15.00 s, trace minimized from 80 to 9 actions"):
            self.assertIn(f"\n  {line}\n", text)
        report = json.loads(self.bugs("--json", "far", "--folder", self.folder, cwd="/"))
        far, = report["bugs"]
        self.assertEqual((far["category"], far["equivalent"], far["engines"]["pct"]["seconds"]),
                         ("unreachable", "no threads", None))

    def test_bad_input_is_named_in_one_line(self):
        self.assertEqual(self.bugs("nobody", code=2), "raftproof bugs: unknown mutant 'nobody'\n")
        self.assertIn("run in a checkout", self.bugs(code=2, cwd="/proc"))
        self.assertIn("no *.patch files", self.bugs("--folder", self.root, code=2))
        self.assertIn("no such directory", self.bugs("--folder", "nowhere", code=2))
        for name, text, error in (
                ("catalogue.json", '[{"id": "X2"}]', "not a list of bugs"),
                *(("scoreboard.json", text, "not a scoreboard") for text in ("", "[]", '{"seconds": 1}')),
                ("bad.patch", "# effect: Bad.\n", "the header needs")):
            (self.folder / name).write_text(text)
            self.assertRegex(self.bugs(code=2), rf"\Araftproof bugs: \S+/{name}: {error}.*\n\Z")

    def test_storing_replaces_only_the_measured_rows_and_drops_deleted_mutants(self):
        scoreboard.store(self.board, {"bad": {"trace": "progress", "engines": {"pct": FOUND}}}, ["bad"])
        (name, entry), = scoreboard.load(self.board)["bugs"].items()
        self.assertEqual((name, entry["trace"]), ("bad", "progress"))
        self.assertEqual([(engine, row["seconds"], row.get("release")) for engine, row in entry["engines"].items()],
                         [("pct", 15, version_of(ROOT)), ("random", 61, None), ("swarm", 15, None)])
        self.assertEqual([line.count('"found"') for line in self.board.read_text().splitlines()], [0, 1, 1, 1, 0])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
