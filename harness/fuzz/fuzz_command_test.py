"""`ci/fuzz` starts its targets as campaigns do. Scripts stand in for them."""

import contextlib
import io
import pathlib
import sys
import tempfile
import unittest
from unittest import mock

from harness.fuzz import fuzz_command
from harness.support.paths import ROOT

PASSES = 'echo "#9 DONE cov: 5 ft: 6 $*" >&2'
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
              mock.patch.object(sys, "argv", ["ci/fuzz", *words]),
              contextlib.redirect_stdout(io.StringIO()) as output,
              self.assertRaises(SystemExit) as ended):
            fuzz_command.main()
        return ended.exception.code, output.getvalue()

    def test_each_target_gets_its_dictionary_options_and_corpus(self):
        code, output = self.fuzz(PASSES, "--jobs", "8")
        self.assertFalse(code, output)
        dictionaries = sorted(ROOT.glob("ci/oss-fuzz/*.dict"))
        self.assertGreaterEqual(len(dictionaries), 6)
        for path in dictionaries:
            self.assertRegex(output, f":{path.stem}_fuzz: passed: .* -dict={path} ")
        self.assertRegex(output, ":schedule_async_fuzz: passed: .* -entropic=0 "
                                 ".* -seed_inputs=@")

    def test_a_failure_keeps_the_trace_that_the_target_wrote(self):
        code, output = self.fuzz(FAILS, "node_fuzz")
        self.assertTrue(code)
        self.assertRegex(output, r"(?s)node_fuzz crashed: broken.*0 passed, 1 failed")
        self.assertEqual((self.folder / "kept/node_fuzz-a.textproto").read_text(),
                         "actions\n")

    def test_an_interrupt_ends_the_target_and_starts_no_other(self):
        code, output = self.fuzz(INTERRUPTS, "--jobs=1", "wire_fuzz", "log_fuzz")
        self.assertEqual(code, 130)
        self.assertIn("interrupted: 1 targets were not run", output)


if __name__ == "__main__":
    unittest.main()
