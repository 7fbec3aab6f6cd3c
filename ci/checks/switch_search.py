"""Searches a subject once for each bug behind a switch."""

import concurrent.futures
import dataclasses
import json
import os
import subprocess
import tempfile
from collections.abc import Mapping

from harness.support.paths import ROOT


@dataclasses.dataclass(frozen=True)
class Result:
    signature: str  # Empty if there is no violation.
    runs: int
    actions: int
    cpu_seconds: float  # Of the harness and the subject.
    minimized: int  # Actions. 0 without minimization.

    def __str__(self) -> str:
        size = f", minimized to {self.minimized} actions" if self.minimized else ""
        return (f"{self.signature or 'no violation'} after {self.runs} runs, {self.actions} "
                f"actions and {self.cpu_seconds:.1f} CPU s{size}")


def search(command: str, *options: str) -> Result:
    """Runs until the first violation, on one core."""
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run(
            (str(ROOT / "ci/raftproof"), "run", "--subject", command, "--jobs=1", "--json",
             "--out", folder, *options),
            text=True, stdout=subprocess.PIPE, check=False)
    if done.returncode not in (0, 1):
        raise SystemExit(f"{command}: the search ended with exit code {done.returncode}\n"
                         f"{done.stdout[-2000:]}")
    report = json.loads(done.stdout)
    if report["nondeterminism"]:
        raise SystemExit(f"{command}: {report['nondeterminism']}")
    first = (report["violations"] or [{}])[0]
    stats = report["subject_stats"]
    return Result(first.get("signature", ""), report["runs"], report["actions"],
                  stats["harness_cpu_seconds"] + stats["subject_cpu_seconds"],
                  first.get("minimized", {}).get("actions", 0))


def search_each(commands: Mapping[str, str], seed: int, *options: str) -> dict[str, Result]:
    """Gives each command a minute. The harness and a subject take turns, so that is at
    most one CPU minute."""
    def one(name: str) -> Result:
        result = search(commands[name], "--until-violation", "--for=1m", f"--seed={seed}", *options)
        print(f"{name}: {result}", flush=True)
        return result

    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return dict(zip(commands, pool.map(one, commands), strict=True))


def finish(checks: Mapping[str, bool]) -> int:
    """Prints the failed checks and the counts, and returns the exit code."""
    failed = [name for name, passed in checks.items() if not passed]
    for name in failed:
        print(f"failed: {name}")
    print(f"{len(checks) - len(failed)} passed, {len(failed)} failed")
    return 1 if failed else 0
