"""What the tests with and without a real Slurm share."""

import json
import os
import pathlib
import shlex
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable
from typing import Any

from harness.campaign import records, trace_set
from harness.campaign.merge import doubled
from harness.campaign.store import Store
from harness.support.paths import ROOT

# A shell or Slurm would change this name if it interpreted it.
STORE = "a 'store' \"%j\" $(touch expanded) `touch expanded`;\n#SBATCH -H *"
WAIT_SECONDS = 120


def wait_for(condition: Callable[[], Any]) -> Any:
    """Returns the first true value of `condition`."""
    end = time.monotonic() + WAIT_SECONDS
    while not (value := condition()):
        assert time.monotonic() < end, "timed out"
        time.sleep(0.05)
    return value


class Fixture(unittest.TestCase):
    """A store, and a program that logs the first seed of each slice."""

    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name).resolve()
        self.store = self.folder / STORE
        self.program = self.folder / "raftproof"
        self.environment = dict(os.environ)

    def use(self, program: pathlib.Path) -> None:
        log = shlex.quote(str(self.folder / "seeds"))
        self.program.write_text(
            f'#!/bin/sh\ncase "$*" in *--discovery*) echo "$3" >>{log};; esac\n'
            f'exec {shlex.quote(str(program))} "$@"\n')
        self.program.chmod(0o755)

    def start(self, *words: str) -> subprocess.Popen[str]:
        with open(self.folder / "progress", "w") as progress:
            process = subprocess.Popen(
                (ROOT / "ci/campaign", "batch", "--store",
                 STORE, "--program", "raftproof", *words), cwd=self.folder,
                env=self.environment, text=True, stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE, stderr=progress)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def progress(self) -> str:
        return (self.folder / "progress").read_text()

    def submit(self, *words: str) -> subprocess.Popen[str]:
        """Returns once both jobs are in the queue."""
        process = self.start("--json", *words)
        wait_for(lambda: "logs: " in self.progress() or
                 process.poll() is not None)
        self.assertIn("logs: ", self.progress())
        jobs = max(self.store.glob("work/slurm/*/jobs.json"),
                   key=lambda path: path.stat().st_mtime_ns)
        self.submission = jobs.parent
        self.array, self.merge = records.read(jobs)["jobs"]
        return process

    def result(self, process: subprocess.Popen[str], code: int,
               endings: list[str]) -> dict[str, Any]:
        output, _ = process.communicate(timeout=WAIT_SECONDS)
        self.assertEqual(process.returncode, code, output + self.progress())
        result = json.loads(output)
        self.assertEqual([task["ending"] for task in result["tasks"]], endings)
        self.assertTrue((self.store / "report/report.html").is_file())
        self.assertFalse(list(self.store.glob("work/slurm/*/*/")))
        self.assertFalse([*self.folder.rglob("expanded"),
                          *ROOT.glob("expanded")])
        return result

    def refused(self, message: str, *words: str) -> None:
        process = self.start(*words)
        self.assertEqual(process.wait(WAIT_SECONDS), 2, self.progress())
        self.assertEqual(len(self.progress().replace(STORE, "").splitlines()),
                         1, self.progress())
        self.assertIn(message, self.progress())

    def stored(self, task: int, known: Any = ()) -> dict[str, Any]:
        """Waits for a slice with runs, of an attempt that is not `known`.
        Returns the attempt's name with its slices so far."""
        def find() -> dict[str, Any]:
            for path in self.submission.glob(f"task-{task}/work/*/journal"):
                try:
                    lines, _ = records.read_journal(path)
                except FileNotFoundError:
                    continue
                slices = [line for line in lines if line.get("runs")]
                if slices and path.parent.name not in known:
                    return {path.parent.name: slices}
            return {}
        return wait_for(find)

    def assert_kept(self, stored: dict[str, Any]) -> None:
        store = Store(self.store)
        for name, slices in stored.items():
            engines = store.runs()[name]["engines"].values()
            self.assertGreaterEqual(sum(row["runs"] for row in engines),
                                    sum(line["runs"] for line in slices))
            for line in slices:
                self.assertLessEqual(set(line["seen"]), set(store.seen()))
                for violation in line["fell"]:
                    self.assertTrue(trace_set.files_of(store, violation), violation)

    def assert_no_seed_repeats(self) -> None:
        """Compares the store with the program's own log."""
        store = Store(self.store)
        self.assertEqual(list(doubled(store)), [])
        firsts = list(map(int, (self.folder / "seeds").read_text().split()))
        self.assertTrue(firsts)
        self.assertEqual(len(firsts), len(set(firsts)))
        intervals = [interval for run in store.runs().values()
                     for interval in run["seeds"]]
        for seed in firsts:
            # A slice that is stopped before its first run leaves no interval.
            self.assertLessEqual(sum(first <= seed < end
                                     for first, end in intervals), 1)
