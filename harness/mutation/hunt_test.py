"""Runs ci/hunt and ci/compare in a copy of the checkout, with a stand-in for Bazel.

hunt_test.py RAFTPROOF RAFTPROOF_WITH_A_MUTANT RAFTPROOF_THAT_CRASHES
"""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

from harness.support.paths import ROOT

LIBRARY, MUTANT, CRASHING = (pathlib.Path(path).resolve() for path in sys.argv[1:4])
NAME, OTHER, INVARIANT = "votes_for_any_log", "commits_older_terms_by_counting", "elected_by_its_log"
PATCH, TRACE = f"corpus/bugs/{NAME}.patch", f"corpus/traces/{NAME}.textproto"
COPIED = ("ci/*", "ci/lib/*", "harness/**/*.py", "raft/core/election.cc", "raft/log/raft_log.cc",
          "raft/base/version.h", "invariants/keys/*", PATCH, f"corpus/bugs/{OTHER}.patch")
ACTIONS = [{"arguments": ["out/link", "-o", "bazel-bin/harness/raftproof"]},
           {"arguments": ["out/compile", "-c", "raft/core/election.cc", "-o", "a.o", "-MF", "a.d"]}]
SCRIPTS = {
    "ci/setup": "",
    "out/bazel": f"""case "$*" in
  info*bazel-bin) echo "$PWD/bazel-bin" ;;
  info*) pwd ;;
  aquery*) echo '{json.dumps({"actions": ACTIONS})}'
esac""",
    "out/compile": "",
    "out/link": '/bin/cp out/switched "$2"',
    # It is the program $WITH if its switches match the pattern $WHEN.
    "out/switched": f'echo "$*" >>"$CALLS"\ncase $RAFTPROOF_MUTANTS in $WHEN) exec "$WITH" "$@" ;; esac\n'
                    f'exec "{LIBRARY}" "$@"',
    "bazel-bin/harness/raftproof": f'exec "{LIBRARY}" "$@"'}


class Commands(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for file in (file for pattern in COPIED for file in ROOT.glob(pattern) if file.is_file()):
            shutil.copy(file, self.write(file.relative_to(ROOT), ""))
        for name, script in SCRIPTS.items():
            self.write(name, f"#!/bin/sh\n{script}\n").chmod(0o755)
        (self.root / TRACE).parent.mkdir()

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)
        return self.root / name

    def read(self, name):
        return (self.root / name).read_text()

    def add_header(self, line):
        self.write(PATCH, f"# {line}\n{self.read(PATCH)}")

    def call(self, command, code=0, when=f"*,{NAME},*", program=MUTANT):
        done = subprocess.run(command.split(), cwd=self.root, check=False, text=True, env=os.environ | {
            "PATH": f"{self.root}/out:{os.environ['PATH']}", "XDG_CACHE_HOME": str(self.root), "WHEN": when,
            "WITH": str(program), "CALLS": str(self.write("calls", "")), "MUTANT_FAILURE": "abort",
            "MUTANT_TERM": "3"}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def searches(self):
        """The kinds of slices that the last command has started."""
        return {re.sub(r" --(seed|for|actions|transitions|runs|from-runs|out|guide) \S+", "", line)
                for line in self.read("calls").splitlines() if re.match("(run|explore|rapidcheck) .*--for ", line)}

    def test_a_find_is_saved_stored_and_kept_as_a_regression_trace(self):
        self.assertIn("1 found within 60 s", self.call(f"ci/hunt {NAME} --store --keep --json out/a.json"))
        self.assertEqual({file.name for file in (self.root / "out/hunt" / NAME).iterdir()},
                         {f"mixed.{ending}" for ending in ("log", "textproto", "min.textproto", "min.story.txt")})
        self.assertRegex(self.read(f"out/hunt/{NAME}/mixed.log"),
                         rf"run --seed \d+ .*\n{INVARIANT}: .+\n.*RAFTPROOF_MUTANTS=,{NAME}, /")
        row = json.loads(self.read("corpus/bugs/scoreboard.json"))["bugs"][NAME]["engines"]["mixed"]
        self.assertEqual((row["found"], row["invariant"]), (1, INVARIANT))
        self.assertTrue(0 < row["minimized"] < row["trace"] <= row["actions"], row)
        self.assertEqual(json.loads(self.read("out/a.json"))["bugs"][NAME]["engines"]["mixed"]["runs"], row["runs"])
        self.call(f"{LIBRARY} replay {TRACE}")
        self.call(f"{MUTANT} replay {TRACE}", code=1)
        self.assertIn("its stored trace is stale", self.call(f"ci/hunt {NAME} --actions 1", code=1, when="none"))

    def test_a_miss_fails_and_reports_its_work(self):
        self.assertRegex(self.call(f"ci/hunt {NAME} --actions 3k", code=1, when="none"),
                         rf"(?s)mixed: not found after [1-9]\d* runs, \d{{4}} actions.*{NAME}: not found\n$")

    def test_an_unscored_mutant_must_not_be_found(self):
        self.add_header("unreachable: It is elsewhere.")
        self.assertIn("1 out of the simulator's reach", self.call(f"ci/hunt {NAME} --actions 1", when="none"))
        self.assertIn(f"marked unreachable, but detected by {INVARIANT}", self.call(f"ci/hunt {NAME}", code=1))

    def test_a_mutant_that_is_not_built_is_an_error_and_no_miss(self):
        self.assertIn("leaves the program unchanged", self.call(f"ci/hunt {OTHER}", code=1))
        self.write("raft/core/election.cc", "\n")
        self.assertRegex(self.call(f"ci/hunt {NAME}", code=1), r"does not apply: \(full log: .*\n  .*FAILED")
        self.assertIn("FAILED", self.read(f"out/hunt/{NAME}/build.log"))

    def test_a_crash_is_a_find(self):
        self.assertIn("mixed: found by no_panic", self.call(f"ci/hunt {NAME}", program=CRASHING))
        self.assertRegex(self.read(f"out/hunt/{NAME}/mixed.log"), r"run --seed \d+ --runs 1")

    def test_a_failure_or_a_refusal_without_the_mutant_is_no_find(self):
        for program in MUTANT, CRASHING:
            output = self.call(f"ci/hunt {NAME}", code=1, when="*", program=program)
            self.assertIn("mixed: not found", output)
            trace = re.search(r"also violated without the mutant: ci/raftproof (.*)", output)[1]
            self.call(f"{program} {trace}", code=1)
        self.add_header("run: --set nothing=1")
        self.assertRegex(self.call(f"ci/hunt {NAME}", code=1), "(?s)without the mutant.*nothing.*mixed: not found")

    def test_an_engine_that_cannot_follow_the_options_is_left_out(self):
        self.add_header("run: --set drive=disk --steps 900")
        output = self.call(f"ci/hunt {NAME} --engines node,rapidcheck,pct")
        for part in ("engine node: drive=disk", "engine rapidcheck: it does not take --steps", "pct: found"):
            self.assertIn(part, output)
        self.assertIn("choose from all, campaign, mixed, random", self.call(f"ci/hunt {NAME} --engines x", code=2))

    def test_no_options_and_the_baseline_follow_the_default_campaign(self):
        self.add_header("run: --set nodes=1")
        limit = "--actions 60k --seed 1"
        self.call(f"ci/campaign --program out/switched --store out/store --jobs 1 --for 9m --until-violation {limit}",
                  when="none")
        default = self.searches()
        self.call(f"ci/hunt {NAME} --no-options {limit}", code=1, when="none")
        self.assertEqual(self.searches(), default)
        self.call(f"ci/compare --mutants {NAME} --engines mixed --trials 1 {limit}", when="none")
        engines = [{re.match(r"\w+(.*drive=node)?", line)[0].split()[-1] for line in lines}
                   for lines in (self.searches(), default)]
        self.assertEqual(engines, [{"run", "drive=node", "rapidcheck", "explore"}] * 2)
        self.assertNotIn("--guided", self.read("calls"))
        self.assertRegex(self.read("calls"), "(?m)^rapidcheck .*--no-minimize")

    def test_a_comparison_gives_a_find_only_to_a_mutant_that_causes_it_alone(self):
        command = f"ci/compare --mutants {OTHER},{NAME} --engines rapidcheck --trials 1 --actions 30k --seed 1"
        output = self.call(command)
        self.assertRegex(output, rf"{OTHER}: baseline 0, rapidcheck 0\n{NAME}: baseline 1 \(.*\), rapidcheck 1 ")
        self.assertRegex(output, r"\nrapidcheck +1/2  \d\.\d\d +\d+\.\d\d +0\n")
        self.assertRegex(self.call(command, when=f",{OTHER},{NAME},"), r"\nbaseline +0/2 .* 1\nrapidcheck +0/2 .* 1\n")
        self.assertIn("also violated without the mutant", self.call(command, code=1, when="*"))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
