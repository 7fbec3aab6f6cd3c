#!/usr/bin/env python3
"""Drives ci/debug. Without RAFTPROOF it also tests the build --config=debug."""

import os
import pathlib
import subprocess
import tempfile
import unittest

DEBUG = pathlib.Path(__file__).absolute().parent.parent / "debug"
TRACE = """format: 1
actions { verb: TIMEOUT node: 1 }
actions { verb: TIMEOUT node: 2 }
actions { verb: TIMEOUT node: 3 }
"""


class DebugTest(unittest.TestCase):
    def test_gdb_stops_just_before_the_step(self):
        trace = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "a b.textproto")
        trace.write_text(TRACE)
        commands = ("break harness::Replica::Tick", "continue", "print id_", "continue", "continue")
        output = subprocess.run(
            (DEBUG, trace, "2", "--batch", *(f"--ex={one}" for one in commands)),
            text=True, stdout=subprocess.PIPE, check=True).stdout
        self.assertIn("stopped before action 2: timeout node=2", output)
        self.assertEqual(output.count("\nBreakpoint 1,"), 2, output)
        self.assertIn("3 actions, no violation", output)
        if "RAFTPROOF" not in os.environ:
            self.assertRegex(output, r"count=\d+.* at .*replica.cc:\d+\n\d+\t  ")
            self.assertIn("$1 = 2\n", output)


if __name__ == "__main__":
    unittest.main()
