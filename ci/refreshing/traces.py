"""Replaces a stale trace by one that is shown to fail in the same way."""

import itertools
import pathlib
import re
import shutil
import tempfile
from collections.abc import Iterable

from ci.refreshing.changes import OUT, Changes, name_of
from ci.refreshing.search import Search
from harness.mutation.hunting import expected_under, say
from harness.mutation.mutant_programs import NoReport, Raftproof
from harness.mutation.planted_bugs import PlantedBug
from harness.mutation.regression_traces import is_inside, why_not_violated
from harness.support import stored_traces
from harness.support.stored_traces import length

SEARCH_SECONDS = 60
COMMENTS = re.compile(r"\A(#.*\n)*")


class Traces:
    """Replays the regression traces on the library, and notes its violations."""

    def __init__(self, changes: Changes, library: Raftproof,
                 traces: Iterable[pathlib.Path]) -> None:
        self.changes, self.library = changes, library
        self.problems: dict[pathlib.Path, str] = {}  # Empty for a sound trace.
        self.reached: set[str] = set()  # The goals of all traces.
        for trace in traces:
            try:
                report = library.report("replay", "--ignore-fingerprints", trace)
            except NoReport as error:
                changes.failures.append(f"{name_of(trace)}: {error}")
                continue
            self.problems[trace] = "; ".join(
                stored_traces.problems(trace.read_text(), report, is_inside(trace)))
            self.reached |= {goal for goal, count in report["milestones"].items() if count}
            if report["violation"]:
                changes.failures.append(f"{name_of(trace)}: {self.problems[trace]}")

    def refresh(self, trace: pathlib.Path, bug: PlantedBug, mutant: Raftproof) -> None:
        invariant = expected_under(trace, bug)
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
                        trace.read_text(), invariant, bug.run_options())):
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
        old, new = trace.read_text(), candidate.read_text()
        report = self.library.report("replay", "--ignore-fingerprints", candidate)
        if report["violation"] and not report["outside_fault_model"]:
            OUT.mkdir(parents=True, exist_ok=True)
            self.changes.failures.append(
                f"the library violates {report['violation']['invariant']}: ci/raftproof "
                f"replay --ignore-fingerprints {shutil.copy(candidate, OUT / trace.name)}")
        if why := stored_traces.why_not_kept(new, report, is_inside(trace), max(
                length(old), stored_traces.KEPT_ACTIONS_MAX)):
            return why
        if lost := [goal for goal in stored_traces.goals(old)
                    if goal not in self.reached and not report["milestones"].get(goal)]:
            return f"no trace would reach these goals: {', '.join(lost)}"
        self.replace(trace, stored_traces.named(stored_traces.stripped(new), report))
        return None

    def replace(self, trace: pathlib.Path, new: str) -> None:
        """Keeps the comments at the top of the file."""
        old = trace.read_text()
        comments = old.removesuffix(COMMENTS.sub("", old))
        self.changes.propose(trace, comments + COMMENTS.sub("", new),
                             f"{length(old)} -> {length(new)} actions")

    def refresh_long(self, trace: pathlib.Path, program: Raftproof) -> None:
        """For an input of the minimizer, which must fail on `program` as it is."""
        text = trace.read_text()
        invariant = stored_traces.field(text, "invariant") or trace.stem
        if not (why := why_not_violated(program, trace, invariant)):
            return
        say(f"  {trace.stem}: {why}")
        with tempfile.TemporaryDirectory() as folder:
            search = Search(program, pathlib.Path(folder), SEARCH_SECONDS)
            try:
                for failure in search.failures(text, invariant):
                    if length(failure.read_text()) > 100:
                        self.replace(trace, stored_traces.stripped(failure.read_text()))
                        return
            except NoReport as error:
                why += f"; {error}"
        self.changes.needs_repair(trace, why)
