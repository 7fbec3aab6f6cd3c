"""Finds out which mutants of a group a search detects, and at what cost."""

import dataclasses
import pathlib
import shlex
import shutil
from collections.abc import Callable, Sequence
from typing import NamedTuple

from harness.campaign.campaign import Plan

UNMODIFIED_MAX = 3  # So many failures without a mutant end a search.


class Work(NamedTuple):
    runs: int = 0
    actions: int = 0
    seconds: float = 0  # CPU time of the engines' processes.

    def plus(self, more: "Work") -> "Work":
        return Work(self.runs + more.runs, self.actions + more.actions, self.seconds + more.seconds)


@dataclasses.dataclass
class Failure:
    engine: str  # Or the label of a test.
    detail: str  # The invariant, or the kind of another failure.
    # Whether it occurs with exactly these mutants, as far as a short replay shows.
    repeats: Callable[[list[str]], bool] = lambda _: False
    # Minimizes `file` with these mutants. Returns whether it could.
    shorten: Callable[[list[str]], bool] = lambda _: False
    file: pathlib.Path | None = None  # A trace, or the input of a fuzz target.
    seed: int = 0
    command: str = ""
    evidence: str = ""

    def problem(self, folder: pathlib.Path) -> str:
        """Describes a failure of the unmodified code, and keeps its file in `folder`."""
        how = self.command
        if self.file:
            folder.mkdir(parents=True, exist_ok=True)
            kept = shutil.copy(self.file, folder / f"{self.detail}-{self.seed}{self.file.suffix}")
            how = shlex.join(["ci/raftproof", "replay", "--ignore-fingerprints", str(kept)]) \
                if self.file.suffix else f"{self.engine} {kept}"
        return f"{self.engine}: {self.detail} is also violated without the mutant: {how}\n{self.evidence}".strip()


def narrowed(suspects: list[str], fails: Callable[[list[str]], bool]) -> list[str]:
    """Halves the suspects for as long as one half is enough for the failure."""
    while len(suspects) > 1:
        middle = len(suspects) // 2
        half = next(filter(fails, (suspects[:middle], suspects[middle:])), None)
        if half is None:
            break
        suspects = half
    return suspects


class Sieve:
    """The state of `sift`. A search runs with the mutants in `active`, adds to
    `work`, and passes each failure to `blame`."""

    def __init__(self) -> None:
        self.active: list[str] = []
        self.work = Work()
        self.found: dict[str, Failure] = {}
        # By mutant: the work until its failure, or until its search ended.
        self.cost: dict[str, Work] = {}
        self.unmodified: list[Failure] = []  # They also occur without mutants.
        self.postponed: list[list[str]] = []  # Groups that get a search of their own.
        self.splits = 0  # Failures that no single mutant reproduced.

    def blame(self, failure: Failure) -> None:
        """A mutant is detected only by a failure that occurs with it alone, and not
        without it. It then leaves `active`. The search is over once that is empty."""
        if not self.active or failure.repeats([]):
            self.unmodified.append(failure)
            if len(self.unmodified) >= UNMODIFIED_MAX:
                self.retire(self.active)
            return
        suspects = narrowed(self.active, failure.repeats)
        # Another mutant may only have changed the way to the failure.
        if len(suspects) > 1 and failure.shorten(suspects):
            suspects = narrowed(suspects, failure.repeats)
        if len(suspects) == 1:
            self.found[suspects[0]] = failure
            self.retire(suspects)
        else:  # Left together, they would end every run, and so hide the others.
            self.splits += 1
            self.postpone(suspects[len(suspects) // 2:])

    def retire(self, names: list[str]) -> None:
        self.cost |= dict.fromkeys(names, self.work)
        self.active = [name for name in self.active if name not in names]

    def postpone(self, names: list[str]) -> None:
        self.postponed += [names] if names else []
        self.retire(names)


Search = Callable[[Sieve, Plan], object]


def sift(group: Sequence[str], search: Search, plan: Plan) -> Sieve:
    """Searches for all mutants of the group at once. An empty group tests the program as it is.

    A postponed part starts again with all actions of `plan`, or else with half of its time.
    """
    sieve, queue = Sieve(), [(list(group), plan)]
    while queue:
        (sieve.active, plan), sieve.work = queue.pop(), Work()
        search(sieve, dataclasses.replace(plan))
        sieve.retire(sieve.active)
        plan = dataclasses.replace(plan, seconds=plan.seconds if plan.actions else max(plan.seconds / 2, 1))
        queue += [(names, plan) for names in sieve.postponed]
        sieve.postponed = []
    return sieve
