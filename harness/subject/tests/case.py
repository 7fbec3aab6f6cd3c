"""The base of the tests that run raftproof on a fake subject."""

import json
import os
import pathlib
import shlex
import subprocess
import sys
import tempfile
import unittest
from typing import Any

from harness.support.case_filter import STATISTICS

FAKE = pathlib.Path(__file__).with_name("fake_subject.py").absolute()
RAFTPROOF = os.path.abspath(os.environ["RAFTPROOF"])

Json = dict[str, Any]
Done = subprocess.CompletedProcess[str]


def fake(rules: Json, **hello: object) -> str:
    """The command of a fake subject. `hello` overrides fields of its hello."""
    if hello:
        base = {"name": "fake 1", "network": "datagrams"}
        rules = {"hello": [{**base, **hello}], **rules}
    words = [sys.executable, "-S", "-E", str(FAKE), json.dumps(rules)]
    return "exec " + shlex.join(words)


def silent_runs(count: int) -> int:
    """The length of a search that shows that false alarms are rare."""
    return count if STATISTICS else count // 3


def events(*listed: Json) -> Json:
    return {"events": list(listed)}


def status(role: str = "follower", term: int = 1, **fields: object) -> Json:
    base = {"role": role, "term": term, "first": 1, "from": 1}
    return {"status": {**base, **fields}}


class SubjectCase(unittest.TestCase):
    """After each test, no process and no scratch directory may be left."""

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.scratch = self.folder / "scratch"
        self.scratch.mkdir()
        self.environment = {**os.environ, "TMPDIR": str(self.scratch)}

    def tearDown(self) -> None:
        self.assertEqual(self.leftovers(), [])

    def leftovers(self) -> list[str]:
        """The scratch files, and the processes that inherited our TMPDIR."""
        found = os.listdir(self.scratch)
        mark = f"TMPDIR={self.scratch}\0".encode()
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            try:
                if mark in (process / "environ").read_bytes():
                    found.append(str(process))
            except OSError:
                continue  # It has ended, or belongs to another user.
        return found

    def raftproof(self, *arguments: object) -> Done:
        return subprocess.run(
            [RAFTPROOF, *map(str, arguments)],
            cwd=self.folder,
            env=self.environment,
            capture_output=True,
            text=True,
            check=False,
        )

    def script(self, *actions: str, subject: str = "", **setup: int) -> str:
        """Writes a trace. An action is written like "TICK node: 1"."""
        lines = ["format: 1", f"subject {{ {subject} }}"]
        for name, value in {"nodes": 1, **setup}.items():
            lines.append(f'setup {{ name: "{name}" value: {value} }}')
        lines += [f"actions {{ verb: {action} }}" for action in actions]
        (self.folder / "script.textproto").write_text("\n".join(lines))
        return "script.textproto"

    def replay(self, command: str, trace: str, *flags: object) -> Json:
        done = self.raftproof(
            "replay", trace, "--subject", command, "--json", *flags
        )
        self.assertIn(done.returncode, (0, 1), done.stderr + done.stdout)
        report: Json = json.loads(done.stdout)
        return report

    def signature(self, command: str, trace: str, *flags: object) -> str:
        violation = self.replay(command, trace, *flags)["violation"]
        return str(violation["signature"]) if violation else ""

    def requests(self, command: str, trace: str, *flags: object) -> list[Json]:
        self.replay(command, trace, "--transcript", "lines.txt", *flags)
        lines = (self.folder / "lines.txt").read_text().splitlines()
        return [json.loads(line[2:]) for line in lines if line[0] == ">"]

    def search(self, command: str, *flags: object) -> Done:
        return self.raftproof(
            "run", "--subject", command, "--nodes=1", "--steps=60", *flags
        )

    def assert_refused(self, done: Done, *parts: str) -> None:
        self.assertEqual(done.returncode, 2, done.stderr + done.stdout)
        for part in parts:
            self.assertIn(part, done.stderr)
