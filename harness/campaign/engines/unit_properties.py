"""The RapidCheck properties of the unit tests as an engine, with fresh seeds."""

import dataclasses
import json
import math
import pathlib
import re
import shlex
import signal
import sys
from collections.abc import Mapping, Sequence

from harness.campaign import falls
from harness.campaign.engines import declared_properties
from harness.campaign.engines.engine import (
    Budget,
    Engine,
    Fell,
    Outcome,
    Unchecked,
    last_words,
    report_in,
)
from harness.campaign.engines.property_rounds import Round
from harness.support.paths import ROOT
from harness.support.ran import Ran

KIND = "property"  # Of its violations.
HANG_SECONDS = 100  # For one round, unless the campaign has libFuzzer's -timeout.
COMMAND = re.compile(r"bazel test (\S+) .*--test_filter=([^\s']+).* .*seed=(\d+) max_success=(\d+)")


def command_of(one: Round) -> str:
    return shlex.join(("bazel", "test", one.label, f"--test_filter={one.name}", "--test_timeout=3600",
                       f"--test_env=RC_PARAMS={one.parameters}"))


def fell_of(one: Round, output: str, seed: pathlib.Path) -> Fell:
    signature = f"{one.name.replace('*', '')}: {one.label}"
    return Fell(signature, KIND, True, one.seed, command_of(one), output, exhibit=seed)


class UnitProperties(Engine):
    """`programs` are the tests by their labels. It leaves out the properties of
    other tests. A run is one generated case, and a slice ends at its first failure."""
    stop_signal = signal.SIGUSR1
    cwd = str(ROOT)

    def __init__(self, name: str, programs: Mapping[str, pathlib.Path], flags: Sequence[str] = ()) -> None:
        self.name = name
        self.rounds = [Round(one.label, one.name, str(programs[one.label].absolute()))
                       for one in declared_properties.of_engine(name) if one.label in programs]
        self.programs = {one.label: pathlib.Path(one.program) for one in self.rounds}
        limits = [flag.removeprefix("-timeout=") for flag in flags if flag.startswith("-timeout=")]
        self.hang_seconds = float(limits[-1]) if limits else HANG_SECONDS
        self.next: int | None = None  # The position of the property whose turn it is.

    def is_done(self) -> bool:
        """Without a property it gets no turn, and is listed as not run."""
        return not self.rounds

    def command(self, budget: Budget, folder: pathlib.Path) -> list[str]:
        if self.next is None:  # Short campaigns do not all begin with the same properties.
            self.next = budget.small_seed() % len(self.rounds)
        in_turn = self.rounds[self.next:] + self.rounds[:self.next]
        (job := folder.absolute() / "job.json").write_text(json.dumps({
            "rounds": [dataclasses.asdict(one) for one in in_turn], "seeds": budget.seeds,
            "seconds": budget.seconds, "hang_seconds": self.hang_seconds}))
        return [sys.executable, "-B", "-m", Round.__module__, str(job)]

    def outcome(self, budget: Budget, folder: pathlib.Path, ran: Ran) -> Outcome:
        first, end = budget.seeds
        try:
            report = report_in(ran)
        except ValueError:
            # It was asked to end before it had set its handlers.
            if -ran.code in (signal.SIGUSR1, signal.SIGTERM):
                return Outcome(end=first)
            return Outcome(end=end, died=f"exit code {ran.code}\n{last_words(ran)}")
        cases = {(one["label"], one["name"]): one["cases"] for one in report["rounds"]}
        for one in self.rounds:
            one.cases = cases[one.label, one.name]
        self.next = ((self.next or 0) + report["end"] - first) % len(self.rounds)
        outcome = Outcome(runs=report["cases"], end=report["end"])
        if failed := report["failed"]:
            one = Round(**failed["round"])
            (seed := folder / f"failed{falls.SEED_SUFFIX}").write_text(command_of(one) + "\n")
            outcome.falls = [fell_of(one, failed["output"], seed)]
        return outcome

    def falls_with(self, path: pathlib.Path) -> Fell | None:
        """The file has the command of a round, which is read and never run."""
        found = COMMAND.search(path.read_text(errors="replace"))
        for one in self.rounds:
            if found and (one.label, one.name) == found.group(1, 2):
                again = dataclasses.replace(one, seed=int(found[3]), cases=int(found[4]))
                output = again.failure(self.hang_seconds)
                return None if output is None else fell_of(again, output, path)
        raise Unchecked("its property does not exist")


class EachPropertyOnce(UnitProperties):
    """A slice has one round of each property, however long that takes."""

    def command(self, budget: Budget, folder: pathlib.Path) -> list[str]:
        return super().command(Budget(math.inf, [1, 1 + len(self.rounds)]), folder)
