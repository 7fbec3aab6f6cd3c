"""Replaces a stale trace by one that is shown to fail in the same way."""

import itertools
import pathlib
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterable

from ci.refreshing.changes import OUT, Changes, name_of
from ci.refreshing.search import Search
from harness.mutation.mutant_programs import NoReport, Raftproof
from harness.mutation.planted_bugs import PlantedBug
from harness.mutation.regression_traces import (
    expected_under,
    is_inside,
    why_not_violated,
)
from harness.mutation.search import say
from harness.support import stored_traces

SEARCH_SECONDS = 60
COMMENTS = re.compile(r"\A(#.*\n)*")


class Traces:
    """Replays the regression traces on the library, and notes its violations."""

    def __init__(self, changes: Changes, library: Raftproof,
                 traces: Iterable[pathlib.Path]) -> None:
        self.changes, self.library = changes, library
        self.problems: dict[pathlib.Path, str] = {}  # Empty for a sound trace.
        self.recorded: dict[pathlib.Path, stored_traces.Facts] = {}
        self.reached: set[str] = set()  # The goals of all traces.
        for trace in traces:
            try:
                report = library.report("replay", "--ignore-fingerprints", trace)
            except NoReport as error:
                changes.failures.append(f"{name_of(trace)}: {error}")
                continue
            self.recorded[trace] = report["recorded"]
            self.problems[trace] = "; ".join(stored_traces.flaws(report, is_inside(trace)))
            self.reached |= {goal for goal, count in report["milestones"].items() if count}
            if report["violation"]:
                changes.failures.append(f"{name_of(trace)}: {self.problems[trace]}")

    def refresh(self, trace: pathlib.Path, bug: PlantedBug, mutant: Raftproof) -> None:
        invariant = expected_under(self.library, trace, bug)
        unproven = why_not_violated(mutant, trace, invariant)
        why = f"on its mutant {unproven}" if unproven else self.problems[trace]
        if not why:
            return
        say(f"  {trace.stem}: {why}")
        refusal = f"a search of {SEARCH_SECONDS} CPU seconds found no other"
        with tempfile.TemporaryDirectory() as folder:
            search = Search(mutant, pathlib.Path(folder), SEARCH_SECONDS)
            try:
                for failure in itertools.chain([] if unproven else [trace], search.failures(
                        self.recorded[trace], invariant, bug.run_options())):
                    short = search.minimized(failure)
                    reason = why_not_violated(mutant, short, invariant) or self.adopt(trace, short)
                    if not reason or self.changes.failures:
                        return
                    refusal = f"a new trace was refused, because {reason}"
            except NoReport as error:
                refusal = str(error)
        self.changes.needs_repair(trace, f"{why}; {refusal}")

    def adopt(self, trace: pathlib.Path, candidate: pathlib.Path) -> str | None:
        """Replaces the trace, or returns why the candidate is no substitute."""
        old, new = self.recorded[trace], candidate.with_name("kept.textproto")
        report = self.library.report("replay", candidate, "--keep", new)
        if report["violation"] and not report["outside_fault_model"]:
            OUT.mkdir(parents=True, exist_ok=True)
            self.changes.failures.append(
                f"the library violates {report['violation']['invariant']}: ci/raftproof "
                f"replay --ignore-fingerprints {shutil.copy(candidate, OUT / trace.name)}")
        if why := stored_traces.why_unfit(report, is_inside(trace), max(
                old["actions"], stored_traces.KEPT_ACTIONS_MAX)):
            return why
        if lost := [goal for goal in old["goals"]
                    if goal not in self.reached and not report["milestones"].get(goal)]:
            return f"no trace would reach these goals: {', '.join(lost)}"
        self.replace(trace, new)
        return None

    def replace(self, trace: pathlib.Path, new: pathlib.Path) -> None:
        """Keeps the comments at the top of the file."""
        old = trace.read_text()
        comments = old.removesuffix(COMMENTS.sub("", old))
        before, after = (stored_traces.facts(self.library.path, one)["actions"] for one in (trace, new))
        self.changes.propose(trace, comments + COMMENTS.sub("", new.read_text()),
                             f"{before} -> {after} actions")

    def refresh_long(self, trace: pathlib.Path, program: Raftproof) -> None:
        """For an input of the minimizer, which must fail on `program` as it is."""
        invariant = stored_traces.facts(self.library.path, trace)["invariant"] or trace.stem
        if not (why := why_not_violated(program, trace, invariant)):
            return
        say(f"  {trace.stem}: {why}")
        with tempfile.TemporaryDirectory() as folder:
            search = Search(program, pathlib.Path(folder), SEARCH_SECONDS)
            try:
                recorded = program.report("replay", "--ignore-fingerprints", trace)["recorded"]
                for failure in search.failures(recorded, invariant):
                    if stored_traces.facts(program.path, failure)["actions"] > 100:
                        subprocess.run((program.path, "replay", failure, "--strip", failure), check=True)
                        self.replace(trace, failure)
                        return
            except NoReport as error:
                why += f"; {error}"
        self.changes.needs_repair(trace, why)
