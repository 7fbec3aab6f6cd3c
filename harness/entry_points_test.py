"""Every entry point on other people's code: a bug never passes, and a habit does.

With $RAFTPROOF_STATISTICS it has all cells, and otherwise some of each row and column.
"""

import json
import os
import pathlib
import re
import resource
import shlex
import subprocess
import sys
import tempfile
import unittest

from harness.support.paths import ROOT

BUILT = pathlib.Path("harness").absolute()
COUNTER = BUILT / "node_sim/example/faulty_counter"
LIBRARY = BUILT / "scenario/tests/library_entry"
ADAPTER = shlex.join(["exec", "env", f"PYTHONPATH={ROOT}/harness/subject/kits/python",
                      sys.executable, f"{ROOT}/harness/subject/tests/switched_tinyraft.py"])

# UndefinedBehaviorSanitizer stops a store to a null pointer before its signal.
CRASH = "SEGV|store to null pointer|sanitizer error"
# What the output must name, for the state machine and for the subject.
BUGS = {
    "wrong": ("workload_check", "answers_are_true"),
    "snapshot": ("replicas_match_reference", "lists_never_shrink"),
    "property": ("user_property", "user_property"),
    "early": ("no_machine_failure", "ZeroDivisionError"),
    "apply": (CRASH, "SIGSEGV|signal 11"),
    "start": (CRASH, None),
    "loop": ("no_hang.*Counter::Apply|of CPU time|libFuzzer: timeout", "no_hang"),
    "deadlock": ("no_hang.*Counter::Apply|of sleep|libFuzzer: timeout", "no_hang"),
    "stop": ("no_hang.*~Counter|of sleep|libFuzzer: timeout", None),
    "exit": ("exit code 0|a call of exit|fuzz target exited", "no_panic.*exit"),
    "random": ("(?i)deterministic", "(?i)deterministic|differ"),
}
HABITS = ("thread", "slow", "prints", "bytes")
NEXT_STEP = re.compile(
    r"(?m)(?:reproduce it|replay it|run it again|minimize it|^ +replay|First run): (.*)")
TRACE = re.compile(r"(?m)(?:full trace:|minimized trace:|the trace is in|unit written to) (.*)")
LIBRARY_SEED = re.compile(r"harness::Simulate with \.seed = (\d+) and \.runs = 1( and \.isolate = true)?$")
OF_SCENARIOS = ("Fuzz", "Explore")
RESTORED = """format: 1 subject { options { name: "snapshot_every" value: "1" } }
setup { name: "drive" is: "node" } setup { name: "nodes" value: 1 }
actions { do: "timeout node=1" } actions { do: "run option=1" }
actions { do: "propose node=1 client=1" } actions { do: "run option=1" }
actions { do: "kill node=1" } actions { do: "restart node=1" }
actions { do: "timeout node=1" } actions { do: "run option=1" }
"""


def sets(assignments):
    return [f"--set={word}" for word in assignments.split()]


class Cells:
    """Each method `via_NAME` returns the command of an entry point."""

    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.work / "ci").symlink_to(ROOT / "ci")
        # Each printed command must quote this name.
        self.program = self.work / "the user's program"
        self.program.symlink_to(self.binary)

    def call(self, words):
        done = subprocess.run(
            words, cwd=self.work, env=os.environ | {"FAULTS": self.faults}, text=True,
            errors="replace", capture_output=True, timeout=600, check=False)
        done.text = f"{shlex.join(map(str, words))}\n{done.stdout}{done.stderr}"
        self.assertNotRegex(done.text, r"Traceback.*\n.*(runpy|harness/campaign)")
        return done

    @property
    def runs(self):
        return "--runs=100" if "snapshot" in self.faults else "--runs=6"

    def via_run(self):
        return [self.program, "run", self.runs, "--steps=400", "--until-violation",
                "--minimize-for=0.1", *self.cluster, *self.options]

    def via_rapidcheck(self):
        return [self.program, "rapidcheck", self.runs, *self.cluster, *self.options]

    def via_explore(self):
        if self.faults == "snapshot,bytes":  # A restore is too deep for a search from the start.
            trace = self.work / "restored.textproto"
            trace.write_text(RESTORED)
            return [self.program, "explore", "--from", trace, *sets("reads=1 deviations=2"),
                    *self.options]
        bounds = "proposals=1 deviations=2" if self.faults in HABITS else "proposals=2 deviations=4"
        return [self.program, "explore", *sets(f"keys=1 timeouts=1 {bounds}"),
                *self.cluster, *self.options]

    def via_campaign(self):
        return ["ci/campaign", "--program", self.program, "--store=the store", "--seed=1",
                "--jobs=1", self.runs, "--for=9m", "--until-violation", "--no-minimize",
                *self.cluster, *self.options]

    def trace(self):
        """Of the bug, or for a habit of a bug that is fixed."""
        faults = self.faults
        if faults in HABITS:
            self.faults = "wrong"
        self.call([*self.via_run(), "--no-minimize"])
        self.faults = faults
        return next(self.work.glob("out/*.textproto"))

    def via_regression(self):
        return [self.program, "replay", self.trace(), "--regression", "--other-seeds=2",
                *self.options]

    def via_Fuzz(self):
        return [LIBRARY, "Fuzz", *self.adapter]

    def via_Explore(self):
        return [LIBRARY, "Explore", *self.adapter]

    def next_steps(self, text):
        for line in NEXT_STEP.findall(text):
            if seed := LIBRARY_SEED.match(line):
                yield LIBRARY, "Isolate" if seed[2] else "Simulate", seed[1]
                if "add .isolate = true" in text:
                    yield LIBRARY, "Isolate", seed[1]
            elif not line.startswith((*OF_SCENARIOS, "harness::ReplayTrace")):
                words = shlex.split(line)
                words += ["--minimize-for=0.1"] * (words[1] in ("run", "minimize"))
                yield tuple(words)
                if f"{line}\n  add --isolate" in text:
                    yield *words, "--isolate"
        for path in TRACE.findall(text):
            if not path.endswith(".textproto"):
                yield *self.via_libfuzzer(), path
            elif not self.adapter:
                yield LIBRARY, "ReplayTrace", path
            elif self.faults != "property":  # Only the scenario has it.
                yield self.program, "replay", path, *self.options

    def check_bug(self, words, kind):
        done = self.call(words)
        self.assertNotEqual(done.returncode, 0, done.text)
        self.assertRegex(done.text, kind)
        steps = list(dict.fromkeys(self.next_steps(done.text)))
        self.assertTrue(steps or "random" in self.faults or words[1] in ("replay", "ReplayTrace")
                        or self.faults == "property", done.text)
        self.assertFalse(words[1] == "Isolate" and any(step[1] == "Simulate" for step in steps))
        for step in steps:
            again = self.call(step)
            if step[1] == "trace":  # It first prints what the store has.
                steps += self.next_steps(again.text)
                again.text = again.text.partition("Replaying")[2]
            self.assertRegex(again.text, kind)
            self.assertEqual(again.returncode == 0, step[1] in ("trace", "minimize"), again.text)

    def check_habit(self, words):
        has_json = words[0] in (self.program, "ci/campaign")
        done = self.call(words + ["--json"] * has_json)
        self.assertEqual(done.returncode, 0, done.text)
        if has_json:
            report = json.loads(done.stdout)
            self.assertTrue(report.get("searched") or report["search"]["verdict"] == "passed")


class Machine(Cells, unittest.TestCase):
    binary, adapter, options = COUNTER, (), ["--watchdog=0.5"]
    cluster = sets("nodes=1 snapshot_every=1")

    def via_isolate(self):
        return [*self.via_run(), "--isolate"]

    def via_isolated_campaign(self):
        return [*self.via_campaign(), "--isolate", "--engines=node,rapidcheck"]

    def via_explored_campaign(self):
        return [*self.via_campaign(), "--engines=explore"]

    def via_Simulate(self):
        return [LIBRARY, "Simulate"]

    def via_Isolate(self):
        return [LIBRARY, "Isolate"]

    def via_ReplayTrace(self):
        return [LIBRARY, "ReplayTrace", self.trace()]

    def via_libfuzzer(self):
        runs = 10 if self.faults in HABITS else 2000
        timeout = 3 if self.faults.startswith(("loop", "deadlock", "stop")) else 60
        return [f"{COUNTER}_fuzz", "-seed=1", f"-runs={runs}", f"-timeout={timeout}"]


class Subject(Cells, unittest.TestCase):
    binary, adapter, cluster = BUILT / "raftproof", [ADAPTER], sets("nodes=1")

    @property
    def options(self):
        return ["--subject", ADAPTER] + ["--reply-timeout=1"] * (self.faults in ("loop", "deadlock"))


def applies(code, fault, entry):
    if fault == "start" and entry in OF_SCENARIOS:
        return False  # The scenario crashes before its search.
    if code is Machine:
        return True
    if fault == "random":
        return entry != "regression"  # It leaves no trace.
    return entry in OF_SCENARIOS if fault == "property" else BUGS.get(fault, (1, 1))[1]


def add_cell(code, fault, entry):
    def test(self):
        # Each failure of the state machine is also described with arbitrary bytes.
        self.faults = f"{fault},bytes" if code is Machine and fault in BUGS else fault
        words = getattr(self, f"via_{entry}")()
        if fault in HABITS:
            self.check_habit(words)
        else:
            self.check_bug(words, BUGS[fault][code is Subject])

    setattr(code, f"test_{fault}_via_{entry}", test)


QUICK = {
    Machine: """wrong/rapidcheck snapshot/Simulate property/Fuzz property/ReplayTrace early/campaign
        early/libfuzzer apply/explore apply/Explore start/isolate loop/regression deadlock/run
        stop/ReplayTrace apply/Isolate exit/Simulate exit/explored_campaign random/run
        thread/isolated_campaign thread/Isolate slow/run slow/isolate prints/campaign prints/explore
        bytes/rapidcheck""",
    Subject: """wrong/campaign snapshot/Fuzz property/Explore early/regression apply/explore
        deadlock/run exit/run random/rapidcheck random/Fuzz thread/rapidcheck slow/regression
        prints/explore bytes/campaign""",
}
for code, quick in QUICK.items():
    every = [(fault, name[len("via_"):]) for fault in (*BUGS, *HABITS)
             for name in dir(code) if name.startswith("via_")]
    for cell in (every if "RAFTPROOF_STATISTICS" in os.environ
                 else [word.split("/") for word in quick.split()]):
        if applies(code, *cell):
            add_cell(code, *cell)
del code  # unittest would take it for a third class.

if __name__ == "__main__":
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    unittest.main(verbosity=2)
