"""Checks the traces in corpus/subjects/NAME/ against `ci/subject NAME`.

    ci/subject_traces libraft

Each line of a folder's index.txt has a trace, its invariant and its greatest
allowed number of actions. The trace must violate that invariant, and
docs/bugs-found.md must list it. Unless the invariant is `progress`, the
violation must disappear when any single action is removed.

The last line is `N passed, N failed`. Exit codes: 0 all passed, 1 a check
failed, 2 bad usage or a failed build.
"""

import concurrent.futures
import dataclasses
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

from harness.campaign.build import built_program
from harness.campaign.store import Refused
from harness.support.command_line import Parser
from harness.support.paths import ROOT

CORPUS = ROOT / "corpus/subjects"
PAGE = ROOT / "docs/bugs-found.md"
NIGHTLY_ONLY = ("hashicorp",)  # It needs a Go from conda-forge.
ACTION = re.compile(r"^actions \{[^}]*\}.*\n?", re.MULTILINE)
ACTION_COUNT = re.compile(r"^action_count: .*\n", re.MULTILINE)
VIOLATION = 1  # The exit code of `raftproof replay`.


class Failure(Exception):
    """Why a check failed."""


@dataclasses.dataclass(frozen=True)
class Row:
    trace: pathlib.Path
    invariant: str
    actions_max: int


def read_index(folder: pathlib.Path) -> list[Row]:
    """Raises Failure unless the index lists exactly the folder's traces."""
    index, rows = folder / "index.txt", []
    if not index.is_file():
        raise Failure(f"{index} is missing")
    for number, line in enumerate(index.read_text().splitlines(), 1):
        words = line.partition("#")[0].split()
        if len(words) == 3 and words[2].isdecimal():
            rows.append(Row(folder / words[0], words[1], int(words[2])))
        elif words:
            raise Failure(f"{index}:{number}: expected FILE INVARIANT ACTIONS")
    odd = {row.trace for row in rows} ^ set(folder.glob("*.textproto"))
    if odd or not rows:
        names = ", ".join(sorted(path.name for path in odd)) or "no traces"
        raise Failure(f"{index} does not match its folder: {names}")
    return rows


def without_one_action(trace: str) -> Iterator[str]:
    """`trace` is a result of Checker.stripped."""
    trace = ACTION_COUNT.sub("", trace)
    for action in ACTION.finditer(trace):
        yield trace[:action.start()] + trace[action.end():]


@dataclasses.dataclass(frozen=True)
class Checker:
    program: pathlib.Path
    subject: str  # The adapter's command.
    page: str

    def stripped(self, trace: pathlib.Path) -> str:
        """Without fingerprints, and with one action per line. Raises Failure."""
        done = subprocess.run((self.program, "replay", trace, "--strip", "/dev/stdout"),
                              text=True, capture_output=True, check=False)
        if done.returncode:
            raise Failure(f"replay failed: {done.stderr.strip()}")
        return done.stdout

    def replay(self, trace: str) -> tuple[int, dict[str, Any]]:
        """Returns the exit code and the violation, which may be empty."""
        done = subprocess.run(
            (self.program, "replay", "-", "--subject", self.subject, "--json"),
            input=trace, text=True, capture_output=True, check=False)
        try:
            return done.returncode, json.loads(done.stdout)["violation"] or {}
        except ValueError:
            raise Failure(f"replay failed: {done.stderr.strip()}") from None

    def check(self, row: Row) -> str:
        """Returns a description of the trace. Raises Failure."""
        trace = self.stripped(row.trace)
        length = len(ACTION.findall(trace))
        if length > row.actions_max:
            raise Failure(f"{length} actions, {row.actions_max} allowed")
        if f"{row.trace.parent.name}/{row.trace.name}" not in self.page:
            raise Failure(f"{PAGE.relative_to(ROOT)} does not list it")
        code, violation = self.replay(row.trace.read_text())
        if violation.get("invariant") != row.invariant:
            raise Failure(f"expected {row.invariant}, got "
                          f"{violation.get('invariant', 'no violation')}")
        if code != VIOLATION:
            raise Failure("the replay differs from the recorded run")
        if row.invariant != "progress":
            self.check_minimal(trace, violation["signature"])
        return f"{row.invariant} in {length} actions"

    def check_minimal(self, trace: str, signature: str) -> None:
        with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
            replays = list(pool.map(self.replay, without_one_action(trace)))
        spare = [str(number) for number, (_, violation) in enumerate(replays, 1)
                 if violation.get("signature") == signature]
        if spare:
            raise Failure(f"not minimal: action {' or '.join(spare)} can go")


def check_folder(checker: Checker, folder: pathlib.Path) -> Iterator[bool]:
    """Prints and yields the result of each check."""
    try:
        rows = read_index(folder)
    except Failure as failure:
        print(f"failed: {failure}", flush=True)
        yield False
        return
    for row in rows:
        name = f"{folder.name}/{row.trace.name}"
        try:
            print(f"{name}: {checker.check(row)}", flush=True)
            yield True
        except Failure as failure:
            print(f"failed: {name}: {failure}", flush=True)
            yield False


def main() -> int:
    known = sorted(path.name for path in CORPUS.iterdir() if path.is_dir())
    parser = Parser("ci/subject_traces", __doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help="the subjects "
                        f"(default: all except {', '.join(NIGHTLY_ONLY)})")
    parser.add_argument("--program", type=pathlib.Path, metavar="FILE",
                        help="use this raftproof instead of building one")
    options = parser.parse_args()
    names = options.names or [n for n in known if n not in NIGHTLY_ONLY]
    if unknown := set(names) - set(known):
        parser.error(f"no traces of {', '.join(sorted(unknown))}; choose from "
                     f"{', '.join(known)}")
    script = ROOT / "ci/subject"
    results: list[bool] = []
    try:
        program = (options.program or built_program()).resolve()
        for name in names:
            subprocess.run((script, "--build", name), check=True)
            results += check_folder(
                Checker(program, shlex.join((str(script), name)),
                        PAGE.read_text()), CORPUS / name)
    except (Refused, OSError, subprocess.CalledProcessError) as error:
        print(f"{parser.prog}: {error}", file=sys.stderr)
        return 2
    print(f"{sum(results)} passed, {results.count(False)} failed")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
