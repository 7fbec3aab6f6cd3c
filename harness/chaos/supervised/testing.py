"""The base of the tests that run `chaos --server`.

Their arguments are KV_SERVER and RAFTPROOF.
"""

import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
from typing import Any

from harness.chaos.supervised.description import SHIPPED
from harness.support.namespaces import why_not_supervised
from harness.support.paths import ROOT

OPTIONAL = "# The rest is optional"
WHOLE_KV_SERVER = (SHIPPED / "kv_server.py").read_text()
KV_SERVER = WHOLE_KV_SERVER.partition(OPTIONAL)[0]


class ServerCase(unittest.TestCase):
    programs: tuple[pathlib.Path, ...] = ()

    def setUp(self) -> None:
        if reason := why_not_supervised(self.programs[0]):
            self.skipTest(reason)
        self.folder = pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR")))
        )
        self.options: dict[str, Any] = {
            "cwd": self.folder,
            "env": os.environ | {"PYTHONPATH": str(ROOT)},
            "text": True,
            "stdout": subprocess.PIPE,
            "stderr": subprocess.STDOUT,
        }

    def command(self, *arguments: object) -> list[str]:
        words = ("-P", "-m", "harness.chaos.chaos", *self.programs, "--out", "out", *arguments)
        return [sys.executable, *map(str, words)]

    def chaos(self, code: int, *arguments: object) -> str:
        """Returns the output."""
        done = subprocess.run(self.command(*arguments), check=False, **self.options)
        self.assertEqual(done.returncode, code, done.stdout)
        self.assertNotIn("Traceback (most recent call last):\n  File", done.stdout)
        return done.stdout

    def described(self, code: int, description: str, *arguments: object) -> str:
        (self.folder / "server.py").write_text(description)
        return self.chaos(code, "--server", "server.py", "--seed", 1, "--runs", 1, *arguments)

    def replay(self, code: int, description: str, **trace: object) -> str:
        """Returns the output and the timeline."""
        empty = {"format": 1, "seed": 1, "members": 1, "seconds": 1, "faults": [], "operations": []}
        (self.folder / "trace.json").write_text(json.dumps(empty | trace))
        output = self.described(code, description, "--replay", "trace.json")
        return output + (self.folder / "out/replay/timeline.txt").read_text()

    def report(self) -> Any:
        return json.loads((self.folder / "out/report.json").read_text())


def main() -> None:
    ServerCase.programs = tuple(pathlib.Path(sys.argv.pop(1)).absolute() for _ in range(2))
    unittest.main()
