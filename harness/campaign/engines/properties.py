"""RapidCheck as an engine: one generated schedule for each seed."""

import json
import pathlib
from collections.abc import Sequence

from harness.campaign import build
from harness.campaign.engines.engine import (
    Budget,
    Engine,
    Fell,
    Outcome,
    fell_in,
    last_words,
)
from harness.campaign.engines.strategies import died
from harness.campaign.program import Program

RAPIDCHECK = "rapidcheck"
LABEL = "//harness/property:rapidcheck"
CONFIG = "--config=opt"


def build_if_among(names: Sequence[str]) -> dict[str, pathlib.Path]:
    """Raises Refused."""
    return {RAPIDCHECK: build.built(CONFIG, LABEL)[0]} if RAPIDCHECK in names else {}


def command_for(seed: int, runs: int) -> str:
    return f"bazel run {CONFIG} {LABEL} -- --seed {seed} --runs {runs}"


class RapidCheck(Engine):
    """A slice ends at its first violation."""
    name = RAPIDCHECK

    def __init__(self, binary: pathlib.Path, program: Program | None) -> None:
        self.binary, self.program = binary, program

    def command(self, budget: Budget, folder: pathlib.Path) -> list[str]:
        first, end = budget.seeds
        limit = ["--actions", str(budget.actions)] if budget.actions else []
        return [str(self.binary), "--seed", str(first), "--runs", str(end - first),
                "--for", f"{budget.seconds:.2f}s", *limit, "--out", str(folder)]

    def outcome(self, budget: Budget, folder: pathlib.Path, code: int) -> Outcome:
        first, end = budget.seeds
        try:
            report = json.loads((folder / "said").read_text())
        except ValueError:
            signature, words = died(code, last_words(folder))
            return Outcome(end=end, died=words, falls=[
                Fell(signature, "died", True, first, command_for(first, end - first),
                     words, replays=False)])
        outcome = Outcome(runs=report["runs"], actions=report["actions"],
                          end=first + report["runs"])
        if row := report["violation"]:
            trace = pathlib.Path(row["trace"])
            outcome.falls = [Fell(
                row["signature"], "schedule", True, row["seed"],
                command_for(row["seed"], 1), row["evidence"],
                replays=fell_in(self.program, trace) is not None, exhibit=trace)]
        return outcome
