"""Trials of real servers as an engine. `chaos` records its trials through it, too."""

import collections
import dataclasses
import os
import pathlib
import shlex
from collections.abc import Sequence
from typing import Any, NamedTuple

from harness.campaign import called
from harness.campaign.engines.engine import (
    Budget,
    Engine,
    Fell,
    Outcome,
    last_words,
    report_in,
)
from harness.support.ran import Ran

# Stored commands have this in place of the description.
SERVER_PLACEHOLDER = "--server FILE"


def replay_command(server: str, trace: str) -> str:
    """For a shell in a report's folder, to which `trace` is relative. `server` has the
    options that name the description, whose paths are relative to the current folder."""
    return (f"(here=$PWD; cd {shlex.quote(os.getcwd())}; {called.anywhere(called.CHAOS)} {server} "
            f'--replay "$here"/{shlex.quote(trace)} --out "$here"/replayed)')


class Goal(NamedTuple):
    """What a trial adds to a coverage goal, which is required after `enough` chances."""
    reached: int
    chances: int = 1
    enough: int = 1


@dataclasses.dataclass
class Result:
    """Of one trial."""
    seed: int
    actions: int = 0  # Operations and faults.
    counts: dict[str, int] = dataclasses.field(default_factory=dict)  # By their labels.
    goals: dict[str, Goal] = dataclasses.field(default_factory=dict)
    signature: str = ""
    failure: str = ""
    no_verdict: str = ""  # Why the trial shows nothing about the server.
    undecided: bool = False  # Linearizability is.
    command: str = ""  # It runs the trial again.
    trace: str = ""  # The path of a failure's trace, if a store is to keep it.


def outcome_of(results: Sequence[Result]) -> Outcome:
    outcome = Outcome(runs=len(results), counts=collections.Counter())
    for result in results:
        outcome.actions += result.actions
        outcome.histories += not result.no_verdict
        outcome.undecided += result.undecided
        outcome.counts.update(result.counts)
        for name, (reached, chances, enough) in result.goals.items():
            outcome.could[name] = [outcome.could.get(name, [0])[0] + chances, enough]
            if reached:
                outcome.milestones[name] = outcome.milestones.get(name, 0) + reached
        if result.no_verdict:
            outcome.doubt = f"seed {result.seed}: {result.no_verdict.splitlines()[0]}"
        if result.failure:
            trace = pathlib.Path(result.trace) if result.trace else None
            outcome.falls.append(Fell(result.signature, "schedule" if trace else "trial", True,
                                      result.seed, result.command, result.failure, exhibit=trace))
    return outcome


class Trials(Engine):
    """`program` is a server.ServerProgram, and `options` shape its trials."""
    name = "trials"
    backend = "cluster"
    cwd = "."  # A description may have relative paths.
    shortest_seconds = 5.0
    has_watchdog = True

    def __init__(self, program: Any = None, options: Sequence[str] = ()) -> None:
        self.program, self.options = program, options
        self.is_broken = False  # Further trials would prove nothing either.

    def is_done(self) -> bool:
        return self.is_broken

    def command(self, budget: Budget, folder: pathlib.Path) -> list[str]:
        first, end = budget.seeds
        return [*self.program.command_line((
            "run", "--seed", first, "--runs", end - first, "--actions", budget.actions,
            "--for", budget.seconds, "--out", folder, "--json")), *self.options]

    def outcome(self, budget: Budget, folder: pathlib.Path, ran: Ran) -> Outcome:
        try:
            results = [Result(**row) for row in report_in(ran)["trials"]]
        except ValueError:
            self.is_broken = True
            return Outcome(end=budget.seeds[1], died=last_words(ran) or f"exit code {ran.code}")
        outcome = outcome_of(results)
        outcome.end = budget.seeds[0] + len(results)
        self.is_broken |= bool(outcome.doubt)
        return outcome
