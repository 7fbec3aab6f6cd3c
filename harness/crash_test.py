#!/usr/bin/env python3
"""A crash or an endless loop in the library prints a command that repeats it.

crash_test.py RAFTPROOF_WITH_CRASHES_PATCH
"""

import json
import os
import pathlib
import re
import resource
import shlex
import signal
import subprocess
import sys
import tempfile
import time
import types
import unittest

from harness.campaign.engines import strategies
from harness.support.ran import Ran

PROGRAM = pathlib.Path(sys.argv[1]).absolute()
SANITIZED = re.search(rb"__[at]san_init", PROGRAM.read_bytes()) is not None
REPORT = re.compile(r"^raftproof: (the .*)\n  reproduce it: (.*)\n", re.MULTILINE)
SIGNALS = {
    "segv": signal.SIGSEGV,
    "overflow": signal.SIGSEGV,
    "bus": signal.SIGBUS,
    "fpe": signal.SIGFPE,
    "ill": signal.SIGILL,
    "abort": signal.SIGABRT,
}
RARE_TERM = 14  # The first seeds do not reach it.
WATCHDOG = "--watchdog 2" if SANITIZED else "--watchdog 0.3"


class CrashTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        # The printed command must quote this name.
        self.program = self.folder / "it's raftproof"
        self.program.symlink_to(PROGRAM)
        self.mutant = {}

    def shell(self, command):
        return subprocess.run(
            f"exec {command}",
            shell=True,
            check=False,
            cwd=self.folder,
            env={**os.environ, **self.environment()},
            text=True,
            capture_output=True,
            timeout=200,
        )

    def environment(self):
        return {f"MUTANT_{k.upper()}": str(v) for k, v in self.mutant.items()}

    def raftproof(self, arguments):
        return self.shell(f"{shlex.quote(str(self.program))} {arguments}")

    def reproduced(self, arguments):
        """Returns the failed process and its report's event and command."""
        first = self.raftproof(arguments)
        self.assertNotEqual(first.returncode, 0)
        self.assertRegex(first.stderr, REPORT)
        event, command = REPORT.search(first.stderr).groups()
        second = self.shell(command)
        self.assertEqual(second.returncode, first.returncode, second.stderr)
        self.assertEqual(REPORT.findall(second.stderr), [(event, command)])
        return first, event, command

    def assert_crashed(self, done, event, activity, number):
        if event == f"{activity} was stopped by a sanitizer":
            self.assertRegex(done.stderr, r"(?s)ERROR: \w+Sanitizer.*SUMMARY")
            return
        self.assertFalse(SANITIZED and number == signal.SIGSEGV, done.stderr)
        self.assertEqual(event, f"{activity} crashed with {number.name}")
        self.assertEqual(done.returncode, -number)

    def assert_hung(self, done, event, activity):
        self.assertRegex(event, f"^{activity} hangs: no action finished in")
        self.assertEqual(done.returncode, -signal.SIGXCPU)

    def test_a_crash_or_hang_inside_the_model_checker_leaves_a_trace(self):
        for failure, jobs, kind in ("abort", 2, "no_panic"), ("loop", 1, "no_hang"):
            self.mutant = {"failure": failure, "term": 3}
            done = self.raftproof(f"explore --set timeouts=3 --jobs {jobs} {WATCHDOG}")
            replayed = self.shell(re.search("replay it: (.*)", done.stderr)[1])
            self.assertRegex(replayed.stdout, f"^{kind} violated .* in (?!>).*Raft::AnswerVote")

    def violation(self):
        """Returns the seed and the trace of a run with a violation."""
        self.mutant = {"any_log": 1}
        done = self.raftproof("run --until-violation --no-minimize --json")
        found = json.loads(done.stdout)["violations"][0]
        trace = (self.folder / found["trace"]).rename(self.folder / "a 'b'.textproto")
        return found["seed"], shlex.quote(trace.name)

    def test_each_fatal_signal_is_reported_on_any_thread(self):
        for failure, number in SIGNALS.items():
            for jobs in (1, 8):
                with self.subTest(failure=failure, jobs=jobs):
                    self.mutant = {"failure": failure, "term": RARE_TERM}
                    done, event, _ = self.reproduced(f"run --jobs {jobs}")
                    self.assert_crashed(done, event, "the run", number)

    def test_an_endless_loop_is_reported_on_any_thread(self):
        self.mutant = {"failure": "loop", "term": RARE_TERM}
        for jobs in (1, 3):
            with self.subTest(jobs=jobs):
                done, event, _ = self.reproduced(f"run --jobs {jobs} {WATCHDOG}")
                self.assert_hung(done, event, "the run")

    def test_the_command_has_the_first_failing_seed(self):
        self.mutant = {"failure": "abort", "term": RARE_TERM}
        _, _, command = self.reproduced("run")
        seed = int(re.search(r"--seed (\d+)", command)[1])
        self.assertGreater(seed, 1)
        self.assertEqual(self.raftproof(f"run --runs {seed - 1}").returncode, 0)

    def test_the_command_keeps_the_options_that_shape_a_run(self):
        self.mutant = {"failure": "abort", "term": 2}
        shape = "--steps 3000 --strategy pct --depth 4 --set clients=2"
        _, _, command = self.reproduced(f"run --for 1h --nodes 5 {shape}")
        self.assertTrue(command.endswith(f"--runs 1 {shape} --set nodes=5"), command)

    def test_replay_and_minimize_report_too(self):
        _, trace = self.violation()
        for verb, activity in (("replay", "replay"), ("minimize", "minimization")):
            with self.subTest(verb):
                self.mutant.update(failure="segv", call=1)
                done, event, _ = self.reproduced(f"{verb} {trace}")
                self.assert_crashed(done, event, f"the {activity}", signal.SIGSEGV)
                self.mutant.update(failure="loop")
                done, event, _ = self.reproduced(f"{verb} {trace} {WATCHDOG}")
                self.assert_hung(done, event, f"the {activity}")

    def test_the_minimization_inside_run_reports_and_keeps_the_trace(self):
        seed, _ = self.violation()
        run = f"run --seed {seed} --runs 1 {WATCHDOG}"
        self.mutant.update(failure="loop", call=500)
        self.assertEqual(self.raftproof(f"{run} --no-minimize").returncode, 1)
        done, event, _ = self.reproduced(f"{run} --out kept")
        self.assert_hung(done, event, "the minimization")
        self.assertEqual(len(list(self.folder.glob("kept/*.textproto"))), 1)

    def isolated(self, failure, command="run --until-violation --no-minimize"):
        self.mutant = {"failure": failure, "term": 3}
        done = self.raftproof(f"{command} --isolate --json")
        self.assertEqual(done.returncode, 1, done.stderr)
        report = json.loads(done.stdout)
        return report.get("violation") or report["violations"][0]

    def test_an_isolated_crash_is_a_violation_with_a_short_trace(self):
        signatures = set()
        for failure in (*SIGNALS, "loop"):
            with self.subTest(failure):
                found = self.isolated(failure, f"run --until-violation {WATCHDOG} --minimize-for 2s")
                self.assertRegex(found["signature"], "^no_(panic: crash|hang): .* in .*raft::")
                signatures.add(found["signature"])
                short = found["minimized"]["trace"]
                self.assertIn(found["signature"], self.raftproof(f"replay {short}").stdout)
                self.mutant = {}
                self.assertEqual(self.raftproof(f"replay {short} --regression").returncode, 0)
        self.assertEqual(len(signatures), len(SIGNALS) + 1)

    def test_other_engines_and_the_node_isolate_too(self):
        for command in ("rapidcheck --for 1s", "explore --from-runs 9",
                        "run --set drive=node --until-violation --no-minimize"):
            self.assertRegex(self.isolated("abort", command)["signature"], "crash: SIGABRT in")

    def test_an_isolated_crash_can_be_ignored(self):
        signature = shlex.quote(self.isolated("abort")["signature"])
        done = self.raftproof(f"run --runs 5 --isolate --no-minimize --ignore {signature}")
        self.assertEqual(done.returncode, 0, done.stdout)

    def test_a_paused_process_is_not_reported(self):
        command = [self.program, "run", "--for", "1", *WATCHDOG.split()]
        with subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE) as run:
            while not (self.folder / "out").exists() and run.poll() is None:
                time.sleep(0.01)
            time.sleep(0.1)
            run.send_signal(signal.SIGSTOP)
            time.sleep(2.5)
            run.send_signal(signal.SIGCONT)
            self.assertEqual(run.wait(), 0)

    def test_a_bad_limit_is_refused_in_one_line(self):
        for limit in ("0", "-1", "soon"):
            done = self.raftproof(f"run --watchdog={limit}")
            self.assertEqual(done.returncode, 2)
            self.assertRegex(done.stderr, r"\Araftproof run: --watchdog: .*\n\Z")

    def test_a_campaign_keeps_the_command_and_one_signature(self):
        self.mutant = {"failure": "abort", "term": RARE_TERM}
        program = types.SimpleNamespace(path=self.program)
        signatures = set()
        for options in ([], ["--steps", "3000"]):
            engine = strategies.Strategy("mixed", program, options)
            budget = types.SimpleNamespace(seeds=[1, 10**6], actions=0, seconds=100, until_violation=False)
            done = self.shell(shlex.join(engine.command(budget, self.folder)))
            (death,) = engine.outcome(budget, self.folder, Ran([], done.stdout, done.stderr, done.returncode)).falls
            self.assertIn(f" --seed {death.seed} --runs 1", death.command)
            again = self.raftproof(death.command.removeprefix("ci/raftproof "))
            self.assertEqual(again.returncode, -signal.SIGABRT)
            signatures.add(death.signature)
        self.assertEqual(signatures, {"died: SIGABRT: "})


if __name__ == "__main__":
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    unittest.main(argv=sys.argv[:1])
