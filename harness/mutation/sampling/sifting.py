"""Finds out which mutants of a group a search detects."""

import dataclasses
import time
from collections.abc import Callable, Sequence

from harness.mutation.comparison.attribution import narrowed


@dataclasses.dataclass
class Failure:
    engine: str  # Or the label of a test.
    detail: str
    # Whether it occurs with exactly these mutants, as far as a short replay shows.
    repeats: Callable[[list[str]], bool] = lambda _: False


@dataclasses.dataclass
class Sifted:
    detected: dict[str, tuple[str, str]] = dataclasses.field(default_factory=dict)  # Engine, detail.
    problems: list[str] = dataclasses.field(default_factory=list)


# Searches with these mutants for at most so many seconds.
Search = Callable[[list[str], float], Failure | None]


def sift(group: Sequence[str], search: Search, seconds: float, sifted: Sifted) -> None:
    """A mutant is detected only by a failure that occurs with it alone, and not
    without it. The search goes on without that mutant. Replays do not count as time."""
    names = list(group)
    while names and seconds > 0:
        began = time.monotonic()
        failure = search(names, seconds)
        seconds -= time.monotonic() - began
        if not failure:
            return
        if failure.repeats([]):
            sifted.problems.append(f"{failure.engine}: {failure.detail} is also violated without the mutant")
            return
        suspects = narrowed(names, failure.repeats)
        if len(suspects) > 1:  # It needs several of them, or does not replay.
            middle = suspects[len(suspects) // 2]
            at = names.index(middle)
            for half in names[:at], names[at:]:
                sift(half, search, max(seconds / 2, 1), sifted)
            return
        sifted.detected[suspects[0]] = failure.engine, failure.detail
        names.remove(suspects[0])
