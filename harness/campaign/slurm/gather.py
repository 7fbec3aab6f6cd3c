"""The merge job: adds the tasks' stores to the user's, and writes the report.

The job can be killed at any point and run again. It removes the tasks' stores
last.
"""

import os
import pathlib
import shutil
import sys
import time
from collections.abc import Callable, Iterator

from harness.campaign import (
    acknowledged,
    begin,
    called,
    failure,
    falls,
    finish,
    records,
    runs,
    verdict,
    wording,
)
from harness.campaign.commands.batch import copy_out
from harness.campaign.commands.report_command import write_report
from harness.campaign.merge import merge
from harness.campaign.program import PINNED_COMMIT, Program
from harness.campaign.recover import recover
from harness.campaign.slices import LIBC
from harness.campaign.slurm.submission import Record, Submission
from harness.campaign.store import Refused, Store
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


def conclude(submission: Submission, store: Store,
             every: list[Record]) -> dict[str, Record]:
    """Does the work that killed and cancelled tasks left. Returns the new
    violations and regressions by name."""
    program = Program(submission.program)
    campaigns = [run["campaign"] for run in every]
    with records.locked(store.path / "work/begins"):
        begin.identify(store, program, [], store.say)
    stored = store.falls()
    red = {name: stored[name] for name in verdict.failing(every, stored)}
    if submission.plan.minimize:
        finish.shorten_each(store, program, {}, red, store.say)
    if submission.plan.out:
        copy_out(store, red, pathlib.Path(submission.plan.out))
    if campaigns:  # They are known from now on.
        for record in red.values():
            store.add_fall(dict(record, told={campaigns[-1]: time.time()}))
    return red


def ending(attempts: list[Record]) -> str:
    if not attempts:
        return NOT_STARTED
    how = attempts[-1]["how"]
    return KILLED if how == runs.UNFINISHED else how


def result_of(submission: Submission, store: Store) -> Record:
    attempts = {task: submission.attempts(task) for task in submission.tasks()}
    every = sorted((run for task in attempts.values() for run in task),
                   key=lambda run: run["began"])
    red = conclude(submission, store, every)
    campaigns = [run["campaign"] for run in every]
    view = write_report(store, store.path / "report", submission.program,
                        store.say)
    judged = verdict.judge(store, every, store.runs().values())
    return {
        "seed": submission.plan.seed,
        "runs": sum(runs.total(run, "runs") for run in every),
        "actions": sum(runs.total(run, "actions") for run in every),
        "tasks": [{"task": task, "attempts": len(started),
                   "ending": ending(started),
                   "log": str(submission.folder / f"task-{task}.log")}
                  for task, started in attempts.items()],
        "violations": [{"name": name, "signature": record["signature"],
                        "title": wording.title(record),
                        "see": failure.trace_command(store, name, record)}
                       for name, record in red.items()],
        "failures": list(failure.texts(store, {
            name: falls.state(record, campaigns) for name, record in red.items()}, acknowledged.advice(None))),
        "verdict": judged.word, "exit_code": judged.exit_code,
        "sentence": judged.sentence if every or red else "no task started",
        "same_seeds": view["same_seeds"],
        "report": str(store.path / "report/report.html")}


def sync_filesystem(path: pathlib.Path) -> None:
    """A merge writes fuzzer inputs without fsync."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        if LIBC.syncfs(descriptor):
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
    yield wording.result(result)
    yield result["report"]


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
