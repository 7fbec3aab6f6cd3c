"""One array task: a shard of the campaign, on a store of its own.

A requeued task reopens that store. The journal there has every seed that the
task claimed, so the task continues with other seeds.
"""

import argparse
import os
import pathlib
import sys
from collections.abc import Callable

from harness.campaign import called, finish, records, runs
from harness.campaign.commands import batch
from harness.campaign.engines import choose, table
from harness.campaign.engines.engine import Engine
from harness.campaign.merge import merge
from harness.campaign.program import PINNED_COMMIT, Program
from harness.campaign.recover import recover
from harness.campaign.slurm.options import parser_of_batch
from harness.campaign.slurm.submission import Record, Submission, file_name
from harness.campaign.store import Refused, Store

SECONDS_MIN = 1  # A requeued task with less time left does not start again.


def limits_left(options: argparse.Namespace,
                attempts: list[Record]) -> list[str] | None:
    """Returns the limits as options, less what earlier attempts did, or None
    if a limit is reached."""
    seconds = options.seconds - sum(run["ended"] - run["began"]
                                    for run in attempts)
    if attempts and seconds < SECONDS_MIN:
        return None
    words = ["--for", f"{seconds:.3f}s"]
    for name in ("runs", "actions"):
        if limit := getattr(options, name):
            left = limit - sum(runs.total(run, name) for run in attempts)
            if left <= 0:
                return None
            words += [f"--{name}", str(left)]
    return words


def run(submission: Submission, task: int) -> int:
    """Returns the exit code of the shard."""
    plan = submission.plan
    store = Store(submission.task_store(task))
    merge(store, submission.store)
    recover(store)
    parser = parser_of_batch("")
    parser.set_defaults(jobs=int(os.environ["SLURM_CPUS_ON_NODE"]))
    options, _ = parser.parse_known_args(plan.words)
    is_default = choose.is_default(options)  # A requeued task has less time left.
    limits = limits_left(options, submission.attempts(task))
    if limits is None:
        print(f"task {task} reached its limit before it was requeued")
        return finish.GOOD

    def pick(store: Store, program: Program, options: argparse.Namespace,
             run_options: list[str], _: Callable[[str], None]) -> list[Engine]:
        """The submitter's engines: a compute node builds nothing."""
        context = choose.context_of(store, program, options, run_options)
        rows = table.rows(program)
        context.binaries = {one: submission.program.with_name(file_name(one))
                            for name in plan.engines for one in (name, *rows[name].test_labels())}
        return choose.made(rows, plan.engines, context, is_default)

    # The last value of an option counts.
    words = [*plan.words, *limits, f"--store={store.path}",
             f"--program={submission.named_program}", f"--seed={plan.seed}",
             f"--shard={task}/{plan.tasks}",
             *([f"--out={plan.out}"] if plan.out else []),
             *(["--", *plan.flags] if plan.flags else [])]
    return batch.campaign(parser, words, "batch", pick)


def main() -> int:
    try:
        submission = Submission(pathlib.Path(sys.argv[1]))
        os.environ[PINNED_COMMIT] = submission.plan.commit
        with submission.locked(shared=True):
            if submission.read("result.json"):
                raise Refused("this campaign is already merged")
            return run(submission, int(os.environ["SLURM_ARRAY_TASK_ID"]))
    except (Refused, OSError, records.Damaged) as error:
        print(f"{called.CAMPAIGN}: {error}", file=sys.stderr)
        return finish.REFUSED


if __name__ == "__main__":
    sys.exit(main())
