"""The cost of a first violation, and the ratio between two engines' costs."""

import random
import statistics
from collections.abc import Sequence
from typing import NamedTuple

from harness.mutation.sifting import Sieve

RESAMPLES = 1000
Trial = Sieve  # The result of one engine from one seed.


class Ratio(NamedTuple):
    value: float
    low: float  # A 90% bootstrap interval over the seeds.
    high: float

    def __str__(self) -> str:
        if self.low == self.high:  # One seed gives no interval.
            return f"{self.value:.2f}"
        return f"{self.value:.2f} ({self.low:.2f} to {self.high:.2f})"


def finds(trials: Sequence[Trial], mutant: str) -> int:
    return sum(mutant in trial.found for trial in trials)


def cost(trials: Sequence[Trial], mutant: str, unit: str) -> float:
    """All work on the mutant divided by its finds, or by 1/2 without any."""
    work: float = sum(getattr(trial.cost[mutant], unit) for trial in trials)
    return max(work, 0.001) / (finds(trials, mutant) or 0.5)


def mean_cost(trials: Sequence[Trial], unit: str) -> float:
    return statistics.geometric_mean(
        cost(trials, mutant, unit) for mutant in trials[0].cost)


def ratio(trials: Sequence[Trial], baseline: Sequence[Trial], unit: str) -> Ratio:
    """`unit` is a field of sifting.Work."""
    draw = random.Random(1)

    def resampled(some: Sequence[Trial]) -> float:
        return mean_cost(draw.choices(some, k=len(some)), unit)

    spread = sorted(resampled(trials) / resampled(baseline) for _ in range(RESAMPLES))
    return Ratio(mean_cost(trials, unit) / mean_cost(baseline, unit),
                 spread[RESAMPLES // 20], spread[-1 - RESAMPLES // 20])
