"""The submitter: builds, submits both jobs, and follows them to the result.

The jobs do not need this process. If it dies, they still merge and report.
"""

import argparse
import collections
import dataclasses
import json
import math
import os
import pathlib
import secrets
import shutil
import sys
import time
from typing import NoReturn

from harness.campaign import finish, records, runs, seeds
from harness.campaign.build import built_program, server_simulation
from harness.campaign.commands import batch
from harness.campaign.commands.opening import open_for_campaign
from harness.campaign.engines import choose
from harness.campaign.engines.strategies import SERVER
from harness.campaign.program import Program, sum_of
from harness.campaign.progress import LINE_SECONDS, tell
from harness.campaign.signals import on_signals
from harness.campaign.slurm import client
from harness.campaign.slurm.gather import gather, summary
from harness.campaign.slurm.options import attach_values
from harness.campaign.slurm.submission import (
    FOLDER,
    Plan,
    Submission,
    file_name,
    unmerged,
)
from harness.campaign.store import Refused, Store, usable_folder
from harness.campaign.wording import count
from harness.support.formatting import duration, short
from harness.support.paths import ROOT

# Paths reach the script as arguments, so the shell never parses them.
SCRIPT = '#!/bin/sh\ncd "$1" && shift && exec "$@"\n'
MARGIN_MINUTES = 15  # A task also copies the store, replays and minimizes.
MERGE_MINUTES = 30
POLL_SECONDS_MIN, POLL_SECONDS_MAX = 0.5, 30
DETACHED = 130


def say(line: str) -> None:
    tell(sys.stderr, line)


def parse(parser: argparse.ArgumentParser,
          words: list[str]) -> argparse.Namespace:
    """Raises Refused."""
    def refuse(message: str) -> NoReturn:
        raise Refused(message)

    parser.error = refuse  # type: ignore[assignment]
    parser.set_defaults(jobs=None, shard=None)
    ours, flags = batch.split(words)
    ours = attach_values(ours)
    options, rest = parser.parse_known_args(ours)
    options.words, options.rest, options.flags = ours, rest, flags
    options.mode = "batch"
    if options.acknowledged:  # The tasks run in another directory.
        options.words = [*ours, f"--acknowledged={options.acknowledged}"]
    if not options.slurm:
        raise Refused("--sbatch needs --slurm")
    for name in "subject", "server":  # The tasks read their options from the store.
        if getattr(options, name) is not None:
            raise Refused(f"--slurm does not take --{name}; start one campaign for "
                          "each --shard instead")
    if options.shard:
        raise Refused("--slurm numbers the shards itself; omit --shard")
    if "\\" in str(options.store.resolve()):
        raise Refused("Slurm cannot write logs below a --store whose path has "
                      "a backslash")
    return options


def copy_once(program: pathlib.Path, folder: pathlib.Path, label: str) -> None:
    """The tests of a package share one program."""
    if not (shared := folder / sum_of(program)).exists():
        shutil.copy(program, shared)
    (folder / file_name(label)).symlink_to(shared.name)


def prepare(store: Store, program: Program, options: argparse.Namespace) -> Submission:
    """Builds the programs, checks the options and writes the plan."""
    if options.out:
        usable_folder(options.out)
    batch.check_run_options(program, options.rest, options.engines)
    engines = choose.choose(store, program, options,
                            batch.run_options(options, options.rest), say)
    plan = Plan(
        tasks=options.slurm,
        seed=seeds.fresh_start() if options.seed is None else options.seed,
        words=options.words, flags=options.flags,
        engines=[engine.name for engine in engines],
        commit=program.build["commit"], earlier=list(store.runs()),
        minimize=not options.no_minimize,
        out=options.out and str(options.out.resolve()),
        program=options.program and os.path.abspath(options.program),
        acknowledged=options.acknowledged and str(options.acknowledged))
    folder = store.path / FOLDER / (
        time.strftime("%Y%m%dT%H%M%S-", time.gmtime()) + secrets.token_hex(4))
    (folder / "bin").mkdir(parents=True)
    shutil.copy(program.path, folder / "bin/raftproof")
    for engine in engines:
        if engine.target:
            shutil.copy(engine.binary, folder / "bin" / engine.name)
        elif engine.programs:
            for label, path in engine.programs.items():
                copy_once(path, folder / "bin", label)
        elif engine.name == SERVER:
            shutil.copy(server_simulation(program.path), folder / "bin/raftproof_server")
    records.write_whole(folder / "job.sh", SCRIPT)
    records.write(folder / "plan.json", dataclasses.asdict(plan))
    submission = Submission(folder)
    submission.named_program.parent.mkdir()
    submission.named_program.symlink_to("../raftproof")
    return submission


def merge_leftovers(store: Store, program: pathlib.Path | None) -> None:
    """Merges campaigns whose merge job never finished, so that the store knows
    their seeds. Raises Refused if a campaign is still in the queue."""
    for submission in unmerged(store.path):
        if jobs := client.queued(submission.jobs()):
            raise Refused(f"Slurm job {jobs[0].job} still uses {store.path}; "
                          "wait for it, cancel it, or use another --store")
        say(f"merging the unfinished campaign {submission.folder}")
        # The store may come from elsewhere, so its copy is not run.
        submission.program = program or built_program()
        for line in summary(gather(submission, say)):
            say(line)


def submit_job(submission: Submission, module: str, log: str,
               options: list[str]) -> str:
    folder = str(submission.folder)
    # Slurm expands % in the whole path, also in the working directory's part.
    output = f"{folder.replace('%', '%%')}/{log}"
    return client.submit(
        f"--chdir={folder}", f"--output={output}", "--open-mode=append",
        "--nodes=1", "--ntasks=1", "--requeue", *options, f"{folder}/job.sh",
        str(ROOT), sys.executable, "-B", "-u", "-m",
        f"harness.campaign.slurm.{module}", folder)


def submit(submission: Submission, options: argparse.Namespace) -> None:
    """Submits both jobs, or leaves neither in the queue. Raises Refused."""
    minutes = math.ceil(options.seconds / 60) + MARGIN_MINUTES
    cpus = [f"--cpus-per-task={options.jobs}"] if options.jobs else []
    try:
        array = submit_job(submission, "task", "task-%a.log", [
            "--job-name=raftproof", f"--array=1-{options.slurm}",
            f"--time={minutes}", *cpus, *options.sbatch])
    except Refused:
        shutil.rmtree(submission.folder)
        raise
    try:
        records.write(submission.folder / "jobs.json", {"jobs": [array]})
        merge = submit_job(submission, "gather", "merge.log", [
            "--job-name=raftproof-merge", f"--time={MERGE_MINUTES}",
            *options.sbatch, "--cpus-per-task=1",
            f"--dependency=afterany:{array}"])
    except (Refused, OSError) as error:
        client.cancel(array)
        raise Refused(f"no merge job, so job array {array} is cancelled: "
                      f"{error}") from None
    records.write(submission.folder / "jobs.json", {"jobs": [array, merge]})
    say(f"submitted job array {array} of {options.slurm} tasks and merge job "
        f"{merge}, --seed {submission.plan.seed}\nlogs: {submission.folder}")


def states(queue: list[client.Queued], array: str, tasks: int) -> str:
    """Describes the queue, like `2 running, 1 pending (Resources), 5 ended`."""
    def state(row: client.Queued) -> str:
        waits = row.state == "pending" and row.reason != "None"
        return f"pending ({row.reason})" if waits else row.state

    counts = collections.Counter(state(row) for row in queue
                                 if row.job == array)
    if not counts:
        return f"{tasks} ended; merge job {state(queue[0])}"
    ended = tasks - counts.total()
    return ", ".join([*(f"{count} {name}" for name, count
                        in sorted(counts.items())), f"{ended} ended"])


def totals(submission: Submission) -> str:
    """Tasks save their records every 30 seconds."""
    every = [run for task in submission.tasks()
             for run in submission.attempts(task)]
    if not every:
        return ""
    actions = sum(runs.total(run, "actions") for run in every)
    violations = {name for run in every for name in run["fell"]}
    return (f"; {sum(runs.total(run, 'runs') for run in every)} runs, "
            f"{short(actions)} actions, {count(len(violations), 'violation')}")


class Watcher:
    """Prints the progress of a campaign, and acts on the user's signals."""

    def __init__(self, submission: Submission, signals: list[str]) -> None:
        self.submission, self.signals = submission, signals
        self.array, self.merge = submission.jobs()
        self.began = self.changed = self.printed = time.monotonic()
        self.status = ""
        self.cancelled = False

    def poll(self) -> bool:
        """Returns whether both jobs have ended."""
        try:
            queue = client.queued([self.array, self.merge])
            if not queue:
                return True
            status = "tasks: " + states(queue, self.array,
                                        self.submission.plan.tasks)
        except Refused as error:  # Jobs outlive a restart of the controller.
            status = f"{error}; retrying"
        now = time.monotonic()
        if status != self.status or now - self.printed >= LINE_SECONDS:
            say(f"{duration(now - self.began)} {status}"
                f"{totals(self.submission)}")
            self.status, self.printed = status, now
        return False

    def cancel(self) -> None:
        self.cancelled = True
        self.changed = time.monotonic()
        say(f"cancelling job array {self.array}; the merge job keeps what the "
            "tasks found (interrupt again to stop waiting)")
        client.cancel(self.array)

    def wait(self) -> bool:
        """Returns False if the user left before the jobs ended."""
        due = 0.0
        while True:
            signals = list(self.signals)
            # A lost terminal is no reason to end a night's campaign.
            if set(signals) - {"SIGHUP"} and not self.cancelled:
                self.cancel()
                due = 0
            if len(signals) > 1 or "SIGHUP" in signals:
                return False
            if time.monotonic() >= due:
                if self.poll():
                    return True
                # Long campaigns poll rarely, to spare the controller.
                now = time.monotonic()
                due = now + min(max((now - self.changed) / 10,
                                    POLL_SECONDS_MIN), POLL_SECONDS_MAX)
            time.sleep(0.1)


def run(options: argparse.Namespace) -> int:
    client.require()
    choose.announce_build(options, say)
    store, program = open_for_campaign(options, say)
    store.accept_damage()
    (store.path / FOLDER).mkdir(exist_ok=True)
    signals: list[str] = []
    with records.locked(store.path / FOLDER / "lock"):
        merge_leftovers(store, options.program)
        submission = prepare(store, program, options)
        with on_signals(signals.append):
            submit(submission, options)
    watcher = Watcher(submission, signals)
    with on_signals(signals.append):
        if not watcher.wait():
            report = store.path / "report/report.html"
            say(f"not waiting; merge job {watcher.merge} will write {report}")
            return DETACHED
    if not submission.read("result.json"):
        say(f"merge job {watcher.merge} left no result; merging here")
    result = gather(submission, say)
    tell(sys.stdout,
         *([json.dumps(result)] if options.json else summary(result)))
    return result["exit_code"]


def main(parser: argparse.ArgumentParser, words: list[str]) -> int:
    try:
        return run(parse(parser, words))
    except (Refused, choose.Unknown, OSError, records.Damaged) as error:
        say(f"{parser.prog}: {error}")
        return finish.REFUSED
