"""`chaos --server`: runs a search or a replay, and reports its failures."""

import argparse
import dataclasses
import itertools
import math
import os
import pathlib
import shlex
import shutil
import time

from harness.campaign.engines.trials import replay_command
from harness.chaos.report import REPLAY, Report
from harness.chaos.supervised import trace as traces
from harness.chaos.supervised.errors import CannotRun
from harness.chaos.supervised.outcome import Outcome
from harness.chaos.supervised.search import NEARBY_MAX, Search, recorded
from harness.chaos.supervised.trace import Trace
from harness.chaos.supervised.trial import FILES, HISTORY, TIMELINE
from harness.chaos.supervised.worker import run_trial
from harness.support import installation

CHAOS = installation.command("chaos")
SEARCH_SECONDS = 60
MINIMIZE_SECONDS = 120
MINIMIZED = "minimized.json"


def counted(number: int, noun: str) -> str:
    return f"{number} {noun}{'s' * (number != 1)}"


def size_of(trace: Trace) -> str:
    return (
        f"{counted(len(trace.faults), 'fault')} and {counted(len(trace.operations), 'operation')}"
    )


class Command:
    def __init__(self, options: argparse.Namespace, scratch: pathlib.Path, report: Report):
        self.options, self.report = options, report
        self.search = Search(options, scratch)
        self.signatures: set[str] = set()
        self.effective: set[str] = set()
        self.files_changed: int | None = None  # None without a power cut.
        self.all_serve = True
        self.has_timeline = False
        self.nearby_passed = 0

    def server_options(self) -> str:
        build = ("--build", self.options.build) if self.options.build else ()
        return shlex.join(("--server", self.options.server, *build))

    def rerun(self, *words: object) -> str:
        return f"{CHAOS} {self.server_options()} {shlex.join(map(str, words))}"

    def keep(self, folder: pathlib.Path) -> None:
        """Keeps the files of the trial that ran last."""
        folder.mkdir(parents=True, exist_ok=True)
        shutil.rmtree(folder / FILES, ignore_errors=True)
        (folder / HISTORY).unlink(missing_ok=True)
        for name in TIMELINE, HISTORY, FILES:
            if (self.search.folder / name).exists():
                shutil.move(self.search.folder / name, folder / name)

    def show(self, outcome: Outcome, folder: pathlib.Path, path: pathlib.Path) -> None:
        """Makes the trial of the trace at `path` the one that the reports show for its failure."""
        rerun = replay_command(self.server_options(), os.path.relpath(path, self.report.out))
        self.report.show(outcome.signature, outcome.account(), rerun, folder / TIMELINE, path)

    def minimize(self, trace: Trace, outcome: Outcome, path: pathlib.Path) -> Outcome | None:
        print(f"  minimizing {size_of(trace)}", flush=True)
        seconds = self.options.minimize_for or MINIMIZE_SECONDS
        smallest, confirmed, timed_out = self.search.minimize(trace, outcome, seconds)
        if confirmed.signature != outcome.signature:
            print("  not minimized: the smaller trace does not repeat")
            return None
        self.keep(path.parent)
        traces.save(recorded(smallest, confirmed), path)
        self.show(confirmed, path.parent, path)
        print(f"  minimized to {size_of(smallest)}{', at the time limit' * timed_out}: {confirmed.failure}")
        if timed_out:
            print(f"  to minimize it further: {self.rerun('--replay', path, '--minimize-for', '10m')}")
        return confirmed

    def explain(self, trace: Trace, outcome: Outcome, folder: pathlib.Path, is_given: bool = False) -> None:
        """The file of --replay `is_given`, and keeps what it records."""
        options = self.options
        is_first = outcome.signature not in self.signatures
        self.keep(folder)
        traces.save(trace if is_given else recorded(trace, outcome), path := folder / "trace.json")
        if outcome.no_verdict:
            print(f"no verdict: seed {trace.seed}: {outcome.no_verdict}")
        elif outcome.failure:
            print(f"failed: seed {trace.seed}: {outcome.failure}")
        elif outcome.undecided:
            print(f"no verdict: seed {trace.seed}: linearizability is undecided")
        if outcome.failure and is_first:
            self.signatures.add(outcome.signature)
            self.show(outcome, folder, path)
            minimizes = options.minimize_for or not (options.replay or options.no_minimize)
            if minimizes and (smallest := self.minimize(trace, outcome, folder / MINIMIZED)):
                outcome, path = smallest, folder / MINIMIZED
        if is_first:
            print(outcome.summary, end="")
        print(f"  all operations and log lines: {folder / TIMELINE}")
        if (folder / FILES).exists():
            print(f"  the nodes' files: {folder / FILES}")
        print(f"  rerun: {self.rerun('--replay', path)}", flush=True)

    def add(self, trace: Trace, outcome: Outcome) -> None:
        self.report.add(self.search.result(trace, outcome, is_drawn=not self.options.replay))
        self.effective |= outcome.effective
        self.all_serve &= outcome.all_serve
        if any(self.search.server.kinds[name].cuts_power for name in outcome.injected):
            self.files_changed = (self.files_changed or 0) + outcome.files_changed
        succeeded = sum(call.state == "ok" for call in outcome.calls)
        print(
            f"seed {trace.seed}: {outcome.seconds:.0f} s, {counted(outcome.injected.total(), 'fault')}, "
            f"{succeeded} of {len(outcome.calls)} operations succeeded",
            flush=True,
        )

    def run_search(self) -> None:
        options = self.options
        end = time.monotonic() + (options.seconds or (math.inf if options.runs else SEARCH_SECONDS))
        for index in range(options.runs) if options.runs else itertools.count():
            trace = self.search.draw(options.seed + index)
            outcome = self.search.run(trace, index % options.repeat_every == 0)
            self.add(trace, outcome)
            if outcome.failure or outcome.undecided or outcome.no_verdict:
                self.explain(trace, outcome, options.out / str(trace.seed))
            elif not self.has_timeline:
                self.has_timeline = True
                shutil.move(self.search.folder / TIMELINE, options.out / TIMELINE)
                print(f"  all operations and log lines: {options.out / TIMELINE}")
            if outcome.no_verdict or (outcome.failure and options.until_fall) or time.monotonic() >= end:
                return

    def see_own(self, trace: Trace, outcome: Outcome) -> None:
        self.add(trace, outcome)
        if trace.journal_sha256:
            print(
                "The trial repeats the recorded one exactly."
                if trace.journal_sha256 == outcome.journal_sha256
                else "The trial differs from the recorded one: the trace, the server, its "
                "description or the system has changed."
            )
        self.explain(trace, outcome, self.options.out / REPLAY, is_given=True)

    def see_nearby(self, trace: Trace, outcome: Outcome) -> None:
        """The first one that fails has the folder `nearby`."""
        if self.report.trials == 1:
            print(f"That proves nothing, so up to {counted(self.options.runs or NEARBY_MAX, 'trial')} "
                  "with nearby seeds and times follow.", flush=True)
        if not (outcome.failure or outcome.no_verdict):
            self.report.add(self.search.result(trace, outcome, is_drawn=False))
            self.nearby_passed += 1
            return
        is_first = self.report.trials == 1 + self.nearby_passed
        self.add(trace, outcome)
        self.explain(trace, outcome, self.report.out / ("nearby" if is_first else f"nearby-{trace.seed}"))

    def run_replay(self) -> None:
        options, search = self.options, self.search
        trace = traces.load(options.replay, search.server)
        if options.stop_at:
            target = dataclasses.replace(search.target, stop_at=options.stop_at)
            outcome = run_trial(target, trace, search.folder)
            raise CannotRun(f"the trial ended at {outcome.seconds:.3f} s, before the time of --stop-at")
        replay = search.replay(trace, options.runs or NEARBY_MAX, lambda tried, outcome: (
            self.see_own if tried is trace else self.see_nearby)(tried, outcome))
        if replay.nearby_trials and replay.result != "same":
            print(f"The recorded failure did not recur: {counted(self.nearby_passed, 'nearby trial')} passed.")
        if replay.lacks_check:
            self.report.doubts.append(f"the trace is stale: {replay.why_stale}")

    def print_evidence(self) -> None:
        changed = f"; power cuts changed {self.files_changed} files" * (self.files_changed is not None)
        print(f"faults that took effect: {', '.join(sorted(self.effective)) or 'none'}{changed}")
        print(f"trials that ran twice with equal bytes: {self.search.repeated}")
        print(f"{self.search.seconds:.0f} virtual seconds in {sum(os.times()[:4]):.1f} CPU seconds")
        if not self.all_serve:
            print("some nodes served no request at the start, so 1 node that serves counts as a recovery")


def run(options: argparse.Namespace, scratch: pathlib.Path, report: Report) -> None:
    """Raises CannotRun."""
    command = Command(options, scratch, report)
    if options.replay:
        command.run_replay()
    else:
        (options.out / TIMELINE).unlink(missing_ok=True)
        command.run_search()
    command.print_evidence()
