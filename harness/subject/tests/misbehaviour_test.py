#!/usr/bin/env python3
"""A faulty adapter gets a clear report, and leaves nothing behind."""

import json
import os
import signal
import subprocess
import time
import unittest

from harness.subject.tests.case import (
    RAFTPROOF,
    SubjectCase,
    events,
    fake,
    status,
)

TICK = "TICK node: 1"
# Only adapters that never reply meet this timeout. `hello` has 30 times as long.
SHORT = "--reply-timeout=1"


class DeathTest(SubjectCase):
    def evidence(self, behaviour, *flags):
        command = fake({"tick": [behaviour]})
        violation = self.replay(command, self.script(TICK), *flags)["violation"]
        return f"{violation['invariant']}: {violation['evidence']}"

    def test_a_signal_is_reported_with_the_telling_line(self):
        self.assertEqual(
            self.evidence("abort"),
            "no_panic: node 1: the process was killed by SIGABRT: "
            "Assertion `index < 17' failed",
        )

    def test_an_exit_is_reported_with_its_status(self):
        self.assertIn("exited with status 3", self.evidence("exit"))

    def test_a_traceback_is_reported_by_its_last_line(self):
        self.assertIn("status 1: KeyError: 'unknown", self.evidence("raise"))

    def test_a_closed_output_is_reported(self):
        self.assertIn("closed its standard", self.evidence("close_output"))

    def test_silence_is_a_hang_even_with_endless_logging(self):
        for behaviour in ("hang", "endless_errors"):
            self.assertEqual(
                self.evidence(behaviour, SHORT),
                "no_hang: node 1: there was no reply to `tick` within 1 s",
            )

    def test_much_logging_is_harmless(self):
        command = fake({"tick": ["log_much"]})
        self.assertEqual(self.signature(command, self.script(TICK, TICK)), "")

    def test_the_search_continues_in_a_new_process_and_minimizes(self):
        command = fake({"call": ["behave", "abort"]})
        done = self.search(command, "--runs=3", "--json")
        (violation,) = json.loads(done.stdout)["violations"]
        self.assertEqual(
            (done.returncode, violation["times"], violation["replays"]),
            (1, 3, True),
        )
        self.assertEqual(violation["minimized"]["actions"], 2)

    def test_the_search_stops_after_three_hangs(self):
        command = fake({"tick": ["hang"]})
        done = self.search(command, SHORT, "--ignore=no_hang", "--json")
        report = json.loads(done.stdout)
        self.assertEqual(
            (done.returncode, report["runs"], report["stopped"]),
            (3, 3, "three runs in a row hung"),
        )


class StartTest(SubjectCase):
    def test_a_missing_command_is_a_usage_error(self):
        self.assert_refused(
            self.search("./no-such-adapter"), "status 127", "not found"
        )

    def test_silence_instead_of_a_hello_is_a_usage_error(self):
        done = self.search(fake({"hello": ["hang"]}), "--reply-timeout=0.02")
        self.assert_refused(done, "no reply to `hello`", "flush")

    def test_a_failing_first_start_is_a_usage_error(self):
        panic = events({"is": "panic", "text": "no config"})
        for rules, text in (
            ({"begin": ["exit"]}, "status 3"),
            ({"start": ["abort"]}, "SIGABRT"),
            ({"start": [panic]}, "no config"),
        ):
            self.assert_refused(self.search(fake(rules)), "did not start", text)

    def test_a_failing_restart_is_a_violation(self):
        trace = self.script("CRASH node: 1", "RESTART node: 1")
        command = fake({"start": ["behave", "exit"]})
        self.assertRegex(self.signature(command, trace), "^no_panic")

    def test_an_invalid_hello_is_explained(self):
        for hello, text in (
            ({"name": ""}, "`name` is missing"),
            ({"network": "tcp"}, "one of datagrams, calls, connections"),
            ({"can": ["logs"]}, 'not "logs"'),
            ({"options": {"a": []}}, "`a` must be a list of at least one"),
            ({"options": {"nodes": [1]}}, "has the name of a setting"),
        ):
            self.assert_refused(self.search(fake({}, **hello)), text)


class ProtocolTest(SubjectCase):
    def refused(self, reply, *parts, can=("log",)):
        command = fake({"tick": [reply]}, can=can)
        done = self.raftproof("replay", self.script(TICK), "--subject", command)
        self.assert_refused(done, '> {"do":"tick","node":1}', *parts)
        self.assertLess(len(done.stderr), 2000)

    def test_garbage_is_quoted_with_escapes(self):
        self.refused("garbage", r"< \x1b[31mnot \xff JSON")

    def test_floods_of_output_are_cut_off(self):
        self.refused("endless_line", "longer than 16 MiB")
        self.refused("endless_lines", "more than one line")

    def test_the_replies_of_a_run_are_bounded(self):
        command = fake({"tick": ["pad_reply"]})
        trace = self.script(TICK + " option: 18")
        # On a busy machine, parsing 256 MiB in one action can take 10 CPU seconds.
        done = self.raftproof("replay", trace, "--subject", command, "--watchdog", 120)
        self.assert_refused(done, "exceed 256 MiB")

    def test_hostile_events_are_refused(self):
        for event, text in (
            ({"is": "send", "to": 0}, "`to` names node 0"),
            ({"is": "send", "to": 2**52}, "the nodes are 1 to 1"),
            ({"is": "send", "to": 2**64 + 1}, "`to` must be an integer"),
            ({"is": "apply", "command": -5}, "`command` must be an integer"),
            ({"is": "answer", "call": 7}, "call 7, which was never made"),
            ({"is": "refuse"}, "call 0, which was never made"),
            ({"is": "sync"}, "needs `disk`"),
            ({"is": "violation"}, "`is` must be one of"),
            ({"to": 1}, "an event has no `is`"),
        ):
            self.refused(events(event), text)

    def test_hostile_statuses_are_refused(self):
        for fields, text in (
            ({"role": None}, "no `status` with a `role`"),
            ({"vote": 99}, "`vote` names node 99"),
            ({"leader": 2}, "`leader` names node 2"),
            ({"voters": [1, 1]}, "ascending"),
            ({"voters": [64]}, "`voters` names node 64"),
            ({"peers": [[1, 0, 1], [1, 0, 1]]}, "node 1 twice"),
            ({"peers": [[1, 0]]}, "[id, match, next]"),
            ({"first": 0}, "`first` is missing"),
            ({"first": 3, "from": 2}, "below `first`"),
            ({"from": 5}, "entries 1 to 4 as already reported"),
            ({"commit": 2**52}, "above 1000000"),
            ({"first": 2**52, "from": 2**52}, "above 1000000"),
            ({"log": [[1, -2]]}, "`log` must be an integer"),
        ):
            self.refused(status(**fields), text)

    def test_endless_flushes_are_a_hang(self):
        flush = [events({"is": "flush"})]
        command = fake({"tick": flush, "flushed": flush}, can=["disk"])
        self.assertEqual(
            self.signature(command, self.script(TICK)),
            "no_hang: endless_flushes",
        )


class DeterminismTest(SubjectCase):
    def test_a_difference_shows_the_request_and_both_replies(self):
        noisy = events({"is": "send", "to": 1, "index": "$pid"})
        done = self.search(fake({"tick": [noisy]}), "--runs=1", "--json", "--level=black-box")
        self.assertEqual(done.returncode, 2)
        _, request, one, other, place, causes = json.loads(done.stdout)[
            "nondeterminism"
        ].splitlines()
        self.assertEqual(request, '  > {"do":"tick","node":1}')
        self.assertIn('"index":', one)
        same = os.path.commonprefix([one, other]).removeprefix("  < ")
        self.assertIn(f"at byte {len(same) + 1}: `{same[-24:]}", place)
        self.assertIn("a real clock", causes)

    def test_a_violation_that_does_not_recur_has_a_transcript(self):
        once = f"mkdir used 2>/dev/null && {fake({'tick': ['abort']})}"
        done = self.search(f"{once}; {fake({})}", "--runs=1", "--json")
        (violation,) = json.loads(done.stdout)["violations"]
        self.assertEqual((done.returncode, violation["replays"]), (1, False))
        self.assertNotIn("minimized", violation)
        transcript = (self.folder / violation["transcript"]).read_text()
        self.assertIn("SIGABRT", transcript.splitlines()[-1])


class CleanupTest(SubjectCase):
    def test_a_daemon_ends_with_a_normal_run(self):
        done = self.search(fake({"begin": ["leave_daemon"]}), "--runs=2")
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_a_daemon_that_holds_the_pipe_does_not_hide_a_death(self):
        command = fake({"tick": ["leave_daemon", "exit"]})
        trace = self.script(TICK, TICK)
        self.assertRegex(self.signature(command, trace), "^no_panic.*exited")

    def processes(self):
        return [name for name in self.leftovers() if name.startswith("/proc/")]

    def signalled(self, number):
        """Signals the harness while its adapter hangs. Returns the exit code."""
        fifo = self.folder / "ready"
        os.mkfifo(fifo)
        command = fake({"tick": ["hang_with_daemon"]})
        with subprocess.Popen(
            [RAFTPROOF, "run", "--subject", command, "--reply-timeout=1h"],
            cwd=self.folder,
            env={**self.environment, "FAKE_READY": str(fifo)},
            stdout=subprocess.DEVNULL,
            start_new_session=True,
        ) as harness:
            fifo.read_text()
            started = self.processes()
            os.killpg(harness.pid, number)
        # The harness, the supervisor, the adapter and the daemon.
        self.assertGreaterEqual(len(started), 4)
        deadline = time.monotonic() + 60
        while self.processes() and time.monotonic() < deadline:
            time.sleep(0.01)
        return harness.returncode

    def test_sigint_ends_a_wait(self):
        self.assertEqual(self.signalled(signal.SIGINT), 3)

    def test_sigterm_ends_a_wait(self):
        self.assertEqual(self.signalled(signal.SIGTERM), 3)

    def test_sigkill_of_the_harness_leaves_nothing(self):
        self.assertEqual(self.signalled(signal.SIGKILL), -signal.SIGKILL)


class TextTest(SubjectCase):
    def test_text_stays_text_everywhere(self):
        text = "</script><img src=x>\x1b]0;title\x07\n\u202e{}"
        panic = events({"is": "panic", "text": text})
        command = fake({"tick": [panic]}, name=text)
        (self.folder / "adapter").write_text(command)
        shown = [self.search("sh adapter", "--runs=1")]
        (trace,) = self.folder.glob("out/*.min.textproto")
        for flags in (["--story"], ["--text"], ["--mermaid"], ["--html=p"]):
            shown.append(
                self.raftproof("view", trace, "--subject=sh adapter", *flags)
            )
        shown.append(self.raftproof("replay", trace))
        page = (self.folder / "p").read_text()
        self.assertIn(r"\u003cimg src=x\u003e", page)
        self.assertNotIn("<img src=x>", page)
        self.assertIn(r"<img src=x>\x1b]0;title\x07\x0a\xe2", shown[1].stdout)
        for done in shown:
            self.assertNotRegex(done.stdout + done.stderr, "[\x1b\x07\u202e]")

    def test_a_trace_neither_stores_nor_runs_a_command(self):
        self.search(fake({"tick": ["exit"]}), "--runs=1")
        traces = list(self.folder.glob("out/*.textproto"))
        self.assertEqual(len(traces), 2)
        for trace in traces:
            self.assertNotIn("fake_subject", trace.read_text())
        trace = self.script(TICK, subject='name: "touch ran"')
        for command in ("replay", "minimize", "view"):
            self.assert_refused(self.raftproof(command, trace), "--subject")
        self.assertFalse((self.folder / "ran").exists())


if __name__ == "__main__":
    unittest.main()
