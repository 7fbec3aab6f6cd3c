"""The merge job: adds the tasks' stores to the user's, and writes the report.

The job can be killed at any point and run again. It removes the tasks' stores
last.
"""

import ctypes
import os
import pathlib
import shutil
import sys
from collections.abc import Callable, Iterator

from harness.campaign import (
    called,
    failure,
    finish,
    records,
    runs,
    trace_set,
    wording,
)
from harness.campaign.commands.batch import copy_out
from harness.campaign.commands.report_command import write_report
from harness.campaign.merge import merge
from harness.campaign.program import PINNED_COMMIT, Program
from harness.campaign.recover import recover
from harness.campaign.slurm.submission import Record, Submission
from harness.campaign.store import Refused, Store, usable_folder
from harness.support.formatting import short

Say = Callable[[str], None]
KILLED, NOT_STARTED = "killed", "not started"


def merge_tasks(submission: Submission, store: Store) -> None:
    for task in submission.tasks():
        if not submission.task_store(task).exists():
            continue
        shard = Store(submission.task_store(task), store.say)
        recover(shard)
        merge(store, shard.path)


def conclude(submission: Submission, store: Store, every: list[Record]) -> None:
    """Does the work that killed and cancelled tasks left."""
    program = Program(submission.program)
    shown = [failure.shown_in(store, name, every) for name in {name for run in every for name in run["failing"]}]
    if submission.plan.minimize:
        finish.shorten_each(store, shown, lambda trace: trace.record["kind"] == "schedule" and program, store.say)
    for name in trace_set.violations(store):
        trace_set.trim(store, name, [trace.file for trace in shown])


def ending(attempts: list[Record]) -> str:
    if not attempts:
        return NOT_STARTED
    how = attempts[-1]["how"]
    return KILLED if how == runs.UNFINISHED else how


def result_of(submission: Submission, store: Store) -> Record:
    attempts = {task: submission.attempts(task) for task in submission.tasks()}
    every = sorted((run for task in attempts.values() for run in task),
                   key=lambda run: run["began"])
    conclude(submission, store, every)
    usable_folder(store.path / "report")
    view = write_report(store, store.path / "report", submission.program, store.say, every)
    red = {row["name"]: row for row in view["falls"] if row["red"]}
    if submission.plan.out:
        copy_out([failure.shown_in(store, name, every) for name in red], pathlib.Path(submission.plan.out))
    return {
        "seed": submission.plan.seed,
        "runs": sum(runs.total(run, "runs") for run in every),
        "actions": sum(runs.total(run, "actions") for run in every),
        "tasks": [{"task": task, "attempts": len(started),
                   "ending": ending(started),
                   "log": str(submission.folder / f"task-{task}.log")}
                  for task, started in attempts.items()],
        "violations": [{key: row[key] for key in ("name", "signature", "title", "see")} for row in red.values()],
        "failures": list(failure.texts(store, {name: row["state"] for name, row in red.items()}, every,
                                       submission.plan.acknowledged)),
        "verdict": view["verdict"], "exit_code": view["exit_code"],
        "sentence": view["sentence"] if every else "no task started",
        "same_seeds": view["same_seeds"],
        "report": str(store.path / "report/report.html")}


def sync_filesystem(path: pathlib.Path) -> None:
    """A merge writes fuzzer inputs without fsync."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        if ctypes.CDLL(None).syncfs(descriptor):
            raise Refused(f"{path}: the merged store could not be synced")
    finally:
        os.close(descriptor)


def gather(submission: Submission, say: Say) -> Record:
    """Merges the campaign unless it is merged. Returns its result."""
    with submission.locked():
        result = submission.read("result.json")
        if not result:
            store = Store(submission.store, say)
            store.program = submission.plan.program
            merge_tasks(submission, store)
            result = result_of(submission, store)
            sync_filesystem(store.path)
            records.write(submission.folder / "result.json", result)
        for folder in (submission.folder / "bin",
                       *map(submission.task_store, submission.tasks())):
            shutil.rmtree(folder, ignore_errors=True)
    return result


def summary(result: Record) -> Iterator[str]:
    for text in result["failures"]:
        yield from (text, "")
    done = sum(task["ending"] == runs.DONE for task in result["tasks"])
    yield (f"{done} of {len(result['tasks'])} tasks completed: "
           f"{result['runs']} runs, {short(result['actions'])} actions, "
           f"--seed {result['seed']}")
    for task in result["tasks"]:
        if task["ending"] != runs.DONE:
            log = task["log"] if os.path.exists(task["log"]) else "no log"
            yield f"  task {task['task']}: {task['ending']} ({log})"
    yield from result["same_seeds"]
    yield result["report"]
    yield wording.result(result)


def main() -> int:
    try:
        submission = Submission(pathlib.Path(sys.argv[1]))
        os.environ[PINNED_COMMIT] = submission.plan.commit
        result = gather(submission, print)
    except (Refused, OSError, records.Damaged) as error:
        print(f"{called.CAMPAIGN}: {error}", file=sys.stderr)
        return finish.REFUSED
    print(*summary(result), sep="\n")
    return result["exit_code"]


if __name__ == "__main__":
    sys.exit(main())
