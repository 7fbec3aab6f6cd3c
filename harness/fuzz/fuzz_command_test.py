"""`ci/fuzz` starts its targets as campaigns do. Scripts stand in for them."""

import contextlib
import io
import pathlib
import sys
import tempfile
import unittest
from unittest import mock

from harness.campaign.store import Store
from harness.fuzz import fuzz_command, session
from harness.support.paths import ROOT

REPLAYS = 'echo "$*" >>"$0.log"; echo "#3 INITED cov: $((4 + $(ls sample | wc -l))) ft: 6" >&2'
PASSES = f'{REPLAYS}; cd new-*; echo $$ >input; echo "#9 DONE cov: 7 ft: 8" >&2'
FAILS = "echo actions >a.textproto; echo broken >&2; exit 77"
# It interrupts the command, which must then end it.
INTERRUPTS = "trap 'exit 72' TERM; kill -INT $PPID; while :; do sleep 0.05; done"


class FuzzCommandTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def fuzz(self, script, *words):
        """Returns the exit code and the output."""
        program = self.folder / "fuzzer"
        program.write_text(f"#!/bin/sh\n{script}\n")
        program.chmod(0o755)
        with (mock.patch.multiple(
                fuzz_command, KEPT=self.folder / "kept", subprocess=mock.DEFAULT,
                build=lambda targets, _: dict.fromkeys(targets, program)),
              mock.patch.object(sys, "argv", ["ci/fuzz", f"--store={self.folder}/store", *words]),
              contextlib.redirect_stdout(io.StringIO()) as output,
              self.assertRaises(SystemExit) as ended):
            fuzz_command.main()
        return ended.exception.code, output.getvalue()

    def test_each_target_gets_its_dictionary_options_and_corpus(self):
        code, output = self.fuzz(PASSES, "--jobs", "8")
        self.assertFalse(code, output)
        dictionaries = sorted(ROOT.glob("ci/oss-fuzz/*.dict"))
        self.assertGreaterEqual(len(dictionaries), 6)
        commands = (self.folder / "fuzzer.log").read_text()
        for path in dictionaries:
            self.assertRegex(commands, f" -dict={path} .*/corpus/fuzz/{path.stem}\n")
        for name in ("schedule_async", "node"):
            self.assertRegex(commands, f" -use_counters=0 .* --replay-ms=9000 .*/{name}\n")

    def test_the_next_run_starts_from_the_inputs_of_the_last(self):
        for before in (4, 5):
            self.assertIn(f"passed: 6 new runs after 3 replays; edges: {before} before, 7 after",
                          self.fuzz(PASSES, "wire_fuzz")[1])
        self.assertEqual(len(list(self.folder.glob("store/incubating/wire_fuzz/*"))), 2)

    def test_a_slow_target_replays_few_inputs_from_the_start(self):
        store = Store(self.folder / "store")
        for number in range(500):
            store.add_input("conflict_fuzz", str(number).encode())
        slow = f"[ -d sample ] || exec sleep 1; {PASSES}"
        self.assertIn("edges: 24 before", self.fuzz(slow, "conflict_fuzz", "--for=5s")[1])

    def test_the_inputs_of_a_command_that_died_are_recovered(self):
        with (mock.patch.object(session.Session, "finish", side_effect=MemoryError),
              self.assertRaises(MemoryError)):
            self.fuzz(PASSES, "wire_fuzz")
        self.assertIn("edges: 5 before", self.fuzz(PASSES, "wire_fuzz")[1])

    def test_a_target_that_only_replays_does_not_pass(self):
        code, output = self.fuzz(REPLAYS, "wire_fuzz")
        self.assertEqual(code, 3)
        self.assertRegex(output, "wire_fuzz: incomplete: 0 new runs .*\n0 passed")

    def test_it_shows_progress(self):
        shown = self.folder / "shown"
        with (mock.patch.object(session, "PROGRESS_SECONDS_MAX", 0), shown.open("w") as file,
              contextlib.redirect_stderr(file)):
            self.fuzz(f"{PASSES}; until grep -q '7 edges' {shown}; do sleep 0.05; done",
                      "wire_fuzz", "--for=1s")
        self.assertIn("wire_fuzz: 6 new runs, 7 edges", shown.read_text())

    def test_a_failure_keeps_the_trace_that_the_target_wrote(self):
        code, output = self.fuzz(FAILS, "node_fuzz")
        self.assertTrue(code)
        self.assertRegex(output, r"(?s)node_fuzz crashed: broken.*0 passed, 1 failed")
        self.assertEqual((self.folder / "kept/node_fuzz-a.textproto").read_text(),
                         "actions\n")

    def test_a_failing_input_fails_later_runs_until_it_passes(self):
        self.assertEqual(self.fuzz("echo x >fell-wire_fuzz-crash; exit 77", "wire_fuzz")[0], 1)
        unlucky = f"case $* in */unidentified-*) echo broken >&2; exit 77;; esac; {PASSES}"
        code, output = self.fuzz(unlucky, "wire_fuzz")
        self.assertEqual(code, 1)
        self.assertIn("wire_fuzz still crashes: broken", output)
        self.assertEqual(self.fuzz(PASSES, "wire_fuzz")[0], 0)

    def test_an_interrupt_ends_the_target_and_starts_no_other(self):
        code, output = self.fuzz(INTERRUPTS, "--jobs=1", "wire_fuzz", "log_fuzz")
        self.assertEqual(code, 130)
        self.assertIn("interrupted: 1 targets were not run", output)


if __name__ == "__main__":
    unittest.main()
