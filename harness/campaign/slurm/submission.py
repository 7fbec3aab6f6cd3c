"""One submitted campaign: a folder in the store's work/slurm/.

    plan.json    what the tasks run; written once, before the submission
    jobs.json    the ids of the array and of the merge job
    job.sh       the script of both jobs
    bin/         copies of the programs, which a later build cannot change
    task-I/      the store of task I; no other process writes to it
    task-I.log   its output; merge.log has the output of the merge job
    result.json  written by the merge, which then removes bin/ and task-I/
"""

import contextlib
import dataclasses
import fcntl
import pathlib
from collections.abc import Iterator
from typing import Any

from harness.campaign import records

FOLDER = "work/slurm"
Record = dict[str, Any]


@dataclasses.dataclass(frozen=True)
class Plan:
    tasks: int
    seed: int
    words: list[str]          # The user's command line, up to `--`.
    flags: list[str]          # For libFuzzer.
    engines: list[str]
    commit: str               # Of the checkout when the programs were built.
    earlier: list[str]        # The campaigns that the store already had.
    minimize: bool
    out: str | None           # The absolute path of --out.
    program: str | None = None  # The same for --program, for printed commands.
    acknowledged: str | None = None  # And for --acknowledged.


class Submission:
    """Raises OSError or records.Damaged if the folder has no plan."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        self.store = folder.parents[2]
        self.program = folder / "bin/raftproof"
        self.plan = Plan(**records.read(folder / "plan.json"))
        # A state machine without a name goes by that of its file.
        self.named_program = folder / "bin/named" / pathlib.Path(self.plan.program or "raftproof").name

    def tasks(self) -> range:
        return range(1, self.plan.tasks + 1)

    def task_store(self, task: int) -> pathlib.Path:
        return self.folder / f"task-{task}"

    def read(self, name: str) -> Record:
        """Returns an empty record if the file is missing or damaged."""
        try:
            return records.read(self.folder / name)
        except (FileNotFoundError, records.Damaged):
            return {}

    def jobs(self) -> list[str]:
        return self.read("jobs.json").get("jobs", [])

    def attempts(self, task: int) -> list[Record]:
        """Returns the stored record of each start of a task, oldest first."""
        earlier = set(self.plan.earlier)
        found = [self.read(f"task-{task}/runs/{path.name}")
                 for path in records.files_in(self.task_store(task) / "runs")
                 if path.stem not in earlier]
        return sorted((run for run in found if run and
                       run["start"] == self.plan.seed and
                       run["shard"] == [task, self.plan.tasks]),
                      key=lambda run: run["began"])

    @contextlib.contextmanager
    def locked(self, shared: bool = False) -> Iterator[None]:
        """Tasks share the lock, so a merge waits until no task runs."""
        with open(self.folder / "lock", "a+") as file:
            fcntl.flock(file, fcntl.LOCK_SH if shared else fcntl.LOCK_EX)
            yield


def file_name(program: str) -> str:
    """Of the copy of a program, which has an engine's name or a test's label."""
    return program.removeprefix("//").replace("/", ".")


def unmerged(store: pathlib.Path) -> list[Submission]:
    return [Submission(plan.parent)
            for plan in sorted((store / FOLDER).glob("*/plan.json"))
            if not plan.with_name("result.json").exists()]
