"""The recorded seeds from which tests start their searches."""

import pathlib
import re
import shlex
import subprocess
import sys
import tempfile

from ci.refreshing.changes import Changes
from harness.support.paths import ROOT

FILE = ROOT / "corpus/seeds.txt"
ROW = re.compile(r"^([\w-]+) (\d+) (.*)$", re.M)
TINYRAFT = shlex.join(
    (sys.executable, "-B", str(ROOT / "harness/subject/kits/python/tinyraft_adapter.py")))
LAST_SEED = 200


def recorded(name: str) -> str:
    """The value of --seed for the search with this name."""
    return {row[1]: row[2] for row in ROW.finditer(FILE.read_text())}[name]


def campaign(program: pathlib.Path, options: str, seed: int) -> subprocess.CompletedProcess[str]:
    words = [TINYRAFT if word == "TINYRAFT" else word for word in shlex.split(options)]
    with tempfile.TemporaryDirectory() as store:
        return subprocess.run(
            (ROOT / "ci/campaign", *words, f"--seed={seed}", f"--program={program}",
             f"--store={store}", "--jobs=1", "--for=9m", "--until-violation", "--no-minimize"),
            text=True, check=False, capture_output=True)


def refresh(changes: Changes, program: pathlib.Path) -> None:
    """Keeps each seed that finds a violation, and otherwise takes the first that does."""
    def current(row: re.Match[str]) -> str:
        name, old, options = row.groups()
        for seed in (int(old), *range(1, LAST_SEED + 1)):
            done = campaign(program, options, seed)
            if done.returncode == 1:
                return f"{name} {seed} {options}"
            if done.returncode == 2:
                changes.needs_repair(FILE, f"{name}: {done.stderr.strip()}")
                return row[0]
        changes.needs_repair(FILE, f"{name}: no seed up to {LAST_SEED} finds a violation")
        return row[0]

    changes.propose(FILE, ROW.sub(current, FILE.read_text()))
