"""Finds the known violations that a change makes more frequent.

A new bug may have the signature of a known one, and then only its rate shows it.
"""

import collections
import math
import pathlib
import tempfile
import time
from collections.abc import Sequence
from typing import Any

from harness.campaign import falls
from harness.campaign.engines import subjects, table
from harness.campaign.engines.engine import Budget
from harness.campaign.slices import Slice

SIGNIFICANCE = 0.01
RUNS_MAX = 10**6
PATIENCE = 10  # The change may take so many times as long as the base.

Counts = tuple[int, collections.Counter[str]]  # The runs, and each violation's by its name.


def log_choose(n: int, k: int) -> float:
    return math.lgamma(n + 1) - math.lgamma(k + 1) - math.lgamma(n - k + 1)


def p_value(before: int, runs_before: int, after: int, runs: int) -> float:
    """Fisher's exact test, one-sided, for the failures in the runs of each commit."""
    both = before + after
    return sum(math.exp(log_choose(runs, k) + log_choose(runs_before, both - k) - log_choose(runs_before + runs, both))
               for k in range(after, min(both, runs) + 1))


def rows_of(program: Any) -> table.Table:
    """The engines whose runs can be counted on another program."""
    rows = subjects.rows_of(program) if "subject" in program.build else table.rows(program)
    return {name: row for name, row in rows.items() if not row.has_programs}


def count(program: Any, name: str, settings: Sequence[str], first: int, most: int, seconds: float) -> Counts:
    """Runs an engine on up to `most` seeds from `first`. No runs if it fails."""
    subject = program.subject_options() if "subject" in program.build else ()
    engine = rows_of(program)[name].make(table.Context(program, None, [*subject, *settings]))
    # The test needs runs that do not depend on each other.
    engine.options, engine.cwd = [word for word in engine.options if word != "--guided"], "."
    seed, end, times = first, time.monotonic() + seconds, collections.Counter[str]()
    with tempfile.TemporaryDirectory() as folder:
        while seed < first + most and (seed == first or time.monotonic() < end):
            piece = Slice(engine, Budget(max(end - time.monotonic(), 0.1), [seed, first + most]), pathlib.Path(folder))
            piece.wait()
            if (outcome := piece.outcome()).died or outcome.end <= seed:
                return 0, times
            seed = outcome.end
            times.update({falls.name_of(violation.signature): violation.times for violation in outcome.falls})
    return seed - first, times


def compare(base: Any, change: Any, name: str, settings: Sequence[str], first: int,
            seconds: float) -> tuple[Counts, Counts]:
    """The base runs for `seconds`, and the change then makes as many runs."""
    before = count(base, name, settings, first, RUNS_MAX, seconds)
    return before, count(change, name, settings, first, before[0], PATIENCE * seconds)
