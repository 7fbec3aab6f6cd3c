"""`chaos --server`: runs the trials, and reports their failures."""

import argparse
import collections
import dataclasses
import os
import pathlib
import shlex
import shutil
import sys
import tempfile
import time
from collections.abc import Iterator

from harness.chaos.page import write_reports
from harness.chaos.report import verdict
from harness.chaos.supervised import explain, faults
from harness.chaos.supervised import trace as traces
from harness.chaos.supervised.description import Description
from harness.chaos.supervised.errors import CannotRun
from harness.chaos.supervised.evidence import Evidence
from harness.chaos.supervised.minimize import Minimizer
from harness.chaos.supervised.outcome import Outcome
from harness.chaos.supervised.trace import Trace
from harness.chaos.supervised.trial import HISTORY, Target
from harness.chaos.supervised.worker import first_difference, run_trial
from harness.chaos.supervised.workload import IN_HISTORY
from harness.chaos.trial import Result
from harness.support import installation

CHAOS = installation.command("chaos")
TRIAL_TIMEOUTS = 20  # The default length of the faults, in election timeouts.
REPORT_SECONDS = 10


def counted(number: int, noun: str) -> str:
    return f"{number} {noun}{'s' * (number != 1)}"


def target_of(options: argparse.Namespace) -> Target:
    raftproof = pathlib.Path(options.raftproof).absolute()
    server = pathlib.Path(options.kv_server).absolute()
    return Target(
        options.server,
        {"kv_server": str(server), "kv": str(server.with_name("kv"))},
        str(raftproof),
        str(raftproof.with_name("raftproof_supervisor")),
    )


def result_of(trace: Trace, outcome: Outcome) -> Result:
    return Result(
        trace.seed,
        seconds=outcome.seconds,
        fell=outcome.failure,
        undecided=outcome.undecided,
        no_verdict=outcome.no_verdict,
        faults=outcome.injected,
        kills=outcome.kills,
        leftovers=collections.Counter(),
        events=outcome.events,
        calls=collections.Counter(
            (IN_HISTORY[call.operation.function], call.state) for call in outcome.calls
        ),
        answers=sorted(call.ended for call in outcome.calls if call.state == "ok" and call.ended),
    )


def size_of(trace: Trace) -> str:
    return (
        f"{counted(len(trace.faults), 'fault')} and {counted(len(trace.operations), 'operation')}"
    )


class Search:
    def __init__(self, options: argparse.Namespace, scratch: pathlib.Path):
        self.options = options
        self.first, self.second = scratch / "first", scratch / "second"
        self.target = target_of(options)
        self.server = Description(self.target.description, self.target.programs)
        self.kinds = faults.select(options.faults, faults.FAULTS, self.server.default_faults())
        self.replayed = options.replay and traces.load(options.replay, self.server)
        self.results: list[Result] = []
        self.evidence = Evidence()
        self.minimized: set[str] = set()  # Kinds of failure.
        self.saved: dict[int, pathlib.Path] = {}  # Traces, by seed.

    def traces(self) -> Iterator[Trace]:
        options = self.options
        if self.replayed:
            yield self.replayed
            return
        end = time.monotonic() + options.seconds
        for seed in range(options.seed, options.seed + (options.runs or 2**62)):
            yield traces.draw_trace(
                seed,
                self.server,
                members=options.members,
                clients=options.clients,
                seconds=options.round_seconds or TRIAL_TIMEOUTS * self.server.timeout,
                kinds=self.kinds,
                pace=options.pace,
            )
            if time.monotonic() >= end:
                return

    def again(self, seed: int) -> str:
        options = self.options
        words = ["--server", options.server, *(("--build", options.build) if options.build else ())]
        if seed in self.saved:
            words += ["--replay", self.saved[seed]]
        else:
            words += [
                "--seed",
                seed,
                "--runs",
                1,
                "--members",
                options.members,
                "--clients",
                options.clients,
                "--faults",
                ",".join(self.kinds),
                "--pace",
                options.pace,
            ]
            words += ["--trial", f"{options.round_seconds:f}s"] if options.round_seconds else []
        return f"{CHAOS} {shlex.join(map(str, words))}"

    def run_once(self, trace: Trace, folder: pathlib.Path) -> Outcome:
        outcome = run_trial(self.target, trace, folder)
        self.evidence.seconds += outcome.seconds
        return outcome

    def run_trial(self, trace: Trace, repeats: bool) -> Outcome:
        """A failure always runs twice."""
        outcome = self.run_once(trace, self.first)
        if outcome.no_verdict or not (repeats or outcome.failure):
            return outcome
        other = self.run_once(trace, self.second)
        difference = first_difference(self.first, self.second)
        if not difference and (outcome.calls, outcome.failure) != (other.calls, other.failure):
            difference = "the description returned other results for the same responses"
        if difference:
            return dataclasses.replace(
                outcome,
                kind="",
                failure="",
                conflict=[],
                why="",
                no_verdict=f"the trial does not repeat: {difference}",
            )
        self.evidence.repeated += 1
        return outcome

    def keep(self, trace: Trace, outcome: Outcome, name: str) -> pathlib.Path:
        """Saves the trial that ran last. Returns the folder."""
        folder = self.options.out / ("replay" if self.replayed else str(trace.seed))
        folder.mkdir(exist_ok=True)
        self.saved[trace.seed] = self.options.replay or folder / name
        if not self.replayed:
            traces.save(
                dataclasses.replace(trace, journal_sha256=outcome.journal_sha256), folder / name
            )
        (folder / "timeline.txt").write_text(explain.timeline(outcome))
        if not outcome.no_verdict:
            shutil.copy(self.first / HISTORY, folder)
        return folder

    def minimize(self, trace: Trace, outcome: Outcome) -> Outcome:
        print(f"  minimizing {size_of(trace)}", flush=True)
        minimizer = Minimizer(trace, outcome, lambda one: self.run_once(one, self.first))
        minimizer.minimize()
        smallest = minimizer.trace
        confirmed = self.run_trial(smallest, repeats=True)
        if confirmed.kind != outcome.kind:
            print("  not minimized: the smaller trace does not repeat")
            return outcome
        self.keep(smallest, confirmed, "minimized.json")
        limit = ", at the time limit" * minimizer.timed_out
        print(f"  minimized to {size_of(smallest)}{limit}: {confirmed.failure}")
        return confirmed

    def explain(self, trace: Trace, outcome: Outcome) -> None:
        folder = self.keep(trace, outcome, "trace.json")
        if outcome.no_verdict:
            print(f"no verdict: seed {trace.seed}: {outcome.no_verdict}")
        elif outcome.failure or outcome.undecided:
            print(f"failed: seed {trace.seed}: {outcome.failure or 'linearizability is undecided'}")
        if outcome.no_verdict or outcome.kind not in self.minimized:
            if outcome.failure and not self.replayed:
                self.minimized.add(outcome.kind)
                outcome = self.minimize(trace, outcome)
            self.results[-1].explanation = explain.summary(outcome)
            print(self.results[-1].explanation, end="")
        print(
            f"  all operations and log lines: {folder / 'timeline.txt'}\n"
            f"  rerun: {self.again(trace.seed)}",
            flush=True,
        )

    def write_reports(self) -> None:
        helps = {name: kind.help for name, kind in faults.FAULTS.items()}
        write_reports(self.results, self.options.out, self.again, self.options.server, helps)

    def run_trials(self) -> None:
        reported = time.monotonic()
        for index, trace in enumerate(self.traces()):
            outcome = self.run_trial(trace, index % self.options.repeat_every == 0)
            self.results.append(result_of(trace, outcome))
            self.evidence.add(outcome)
            print(
                f"seed {trace.seed}: {outcome.seconds:.0f} s, "
                f"{counted(outcome.injected.total(), 'fault')}, "
                f"{len(self.results[-1].answers)} of {len(outcome.calls)} operations succeeded",
                flush=True,
            )
            if trace.journal_sha256:
                print(
                    "The trial repeats the recorded one exactly."
                    if trace.journal_sha256 == outcome.journal_sha256
                    else "The trial differs from the recorded one: the trace, the server, its "
                    "description or the system has changed."
                )
            if outcome.failure or outcome.undecided or outcome.no_verdict or self.replayed:
                self.explain(trace, outcome)
            if outcome.no_verdict or (outcome.failure and self.options.until_fall):
                return
            if time.monotonic() > reported + REPORT_SECONDS:
                self.write_reports()
                reported = time.monotonic()

    def run(self) -> int:
        """Returns the exit code."""
        interrupted = False
        try:
            self.run_trials()
        except KeyboardInterrupt:
            interrupted = True
            print("interrupted")
            if not self.results:
                return 130
        results = self.results
        failed = any(result.fell for result in results)
        if not failed and not results[-1].no_verdict and not self.replayed:
            results[-1].no_verdict = self.evidence.missing(self.server)
        self.write_reports()
        print(self.evidence.text(sum(os.times()[:4])))
        print(f"report: {self.options.out / 'report.html'}\n{verdict(results)}")
        return (
            130
            if interrupted
            else 1
            if failed
            else 3
            if any(result.undecided or result.no_verdict for result in results)
            else 0
        )


def run(options: argparse.Namespace) -> int:
    try:
        options.out.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(prefix="running-", dir=options.out) as scratch:
            return Search(options, pathlib.Path(scratch)).run()
    except (CannotRun, OSError) as error:
        print(f"{CHAOS}: {error}", file=sys.stderr)
        return 2
