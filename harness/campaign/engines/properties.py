"""RapidCheck as an engine: one generated schedule for each seed."""

import pathlib
import shlex
from collections.abc import Sequence
from typing import Any

from harness.campaign import called, goals
from harness.campaign.engines.engine import (
    Budget,
    Engine,
    Fell,
    Outcome,
    fell_in,
    report_in,
)
from harness.campaign.engines.shared_options import (
    CONSTANT_RESULTS,
    shared_options,
)
from harness.campaign.engines.strategies import (
    CORE,
    backend_for,
    died,
    drive_of,
    refusal_of,
)
from harness.campaign.program import Program
from harness.support.ran import Ran

RAPIDCHECK = "rapidcheck"


def why_not_rapidcheck(program: Program, run_options: Sequence[str] = ()) -> str | None:
    if not program.takes(RAPIDCHECK, "--runs"):
        return "the program lacks that command, which needs the component rapidcheck"
    options = shared_options(run_options)
    return refusal_of(program, options, (RAPIDCHECK, "--runs", "1", "--for", "1s")) if options else None


class RapidCheck(Engine):
    """A slice ends at its first violation."""
    name = RAPIDCHECK
    can_isolate = True
    shortest_seconds = 0.25

    def __init__(self, program: Any, run_options: Sequence[str]) -> None:
        self.program = program
        self.options = [*shared_options(run_options), *{CONSTANT_RESULTS} & set(run_options)]

    def words(self, first: int, end: int) -> list[str]:
        return [RAPIDCHECK, "--seed", str(first), "--runs", str(end - first),
                *self.options]

    def again(self, first: int, end: int) -> str:
        return shlex.join([called.RAFTPROOF, *self.words(first, end)])

    def command(self, budget: Budget, folder: pathlib.Path) -> list[str]:
        limit = ["--actions", str(budget.actions)] if budget.actions else []
        return [str(self.program.path), *self.words(*budget.seeds), "--json",
                "--for", f"{budget.seconds:.2f}s", *limit, "--out", str(folder)]

    def outcome(self, budget: Budget, folder: pathlib.Path, ran: Ran) -> Outcome:
        first, end = budget.seeds
        try:
            report = report_in(ran)
        except ValueError:
            signature, words = died(ran)
            return Outcome(end=end, died=words, falls=[
                Fell(signature, "died", True, first, self.again(first, end),
                     words, replays=False)])
        outcome = Outcome(runs=report["runs"], actions=report["actions"],
                          end=first + report["runs"])
        backend = backend_for(self.program, self.options)
        outcome.add_record(report).add_goals(
            report, goals.EITHER if backend == CORE and not drive_of(self.options) else backend)
        if row := report["violation"]:
            trace = pathlib.Path(row["trace"])
            replayed = fell_in(self.program, trace)
            outcome.falls = [Fell(
                row["signature"], "schedule", not replayed or replayed.inside_atlas, row["seed"],
                self.again(row["seed"], row["seed"] + 1), row["evidence"],
                replays=replayed is not None, exhibit=trace,
                black_box=bool(replayed and replayed.black_box))]
        return outcome
