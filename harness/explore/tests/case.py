"""The base of the tests that run `raftproof explore`."""

import json
import os
import pathlib
import subprocess
import tempfile
import unittest
from typing import Any

RAFTPROOF = os.path.abspath(os.environ["RAFTPROOF"])


def sets(assignments: str) -> list[str]:
    return [f"--set={word}" for word in assignments.split()]


class ExploreCase(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.program = RAFTPROOF

    def raftproof(self, code: int,
                  *words: object) -> subprocess.CompletedProcess[str]:
        done = subprocess.run([self.program, *map(str, words)], cwd=self.folder,
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stderr + done.stdout)
        return done

    def explore(self, code: int, *words: object) -> Any:
        return json.loads(
            self.raftproof(code, "explore", *words, "--json").stdout)

    def assert_refused(self, message: str, *words: object) -> None:
        self.assertIn(message, self.raftproof(2, "explore", *words).stderr)

    def write(self, name: str, text: str) -> pathlib.Path:
        (self.folder / name).write_text(text)
        return self.folder / name
