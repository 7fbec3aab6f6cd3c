"""Finds the known violations that a change makes more frequent.

A new bug may have the signature of a known one, and then only its rate shows it.
"""

import math
import tempfile
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from harness.campaign import falls
from harness.campaign.engines.strategies import NODE, SERVER, drive_of
from harness.campaign.fixes import backend_of, facts_of_traces
from harness.campaign.store import Store

SIGNIFICANCE = 0.01
RUNS_MAX = 10**6


def log_choose(n: int, k: int) -> float:
    return math.lgamma(n + 1) - math.lgamma(k + 1) - math.lgamma(n - k + 1)


def p_value(before: int, after: int, runs: int) -> float:
    """Fisher's exact test, one-sided, for the failures in `runs` runs of each commit."""
    both = before + after
    return sum(math.exp(log_choose(runs, k) + log_choose(runs, both - k)
                        - log_choose(2 * runs, both)) for k in range(after, min(both, runs) + 1))


def options_for(store: Store, program: Any, name: str, given: Sequence[str]) -> tuple[str, ...]:
    """The options of `run` with which the violation can occur."""
    options = list(given)
    traces = facts_of_traces(store, program, name)
    if (backend := backend_of(store, traces)) in (NODE, SERVER) and not drive_of(given):
        options += "--set", f"drive={backend}"
    if any(trace["isolated"] for trace in traces):
        options.append("--isolate")
    return tuple(options)


def count(program: Any, words: Sequence[object], seconds: float) -> tuple[int, dict[str, int]]:
    """The number of runs, and each violation's by its name. No runs if it fails."""
    with tempfile.TemporaryDirectory() as folder:
        report = program.ask("run", *words, "--no-minimize", "--out", folder,
                             seconds=60 + 10 * seconds) or {"runs": 0, "violations": []}
    # `runs` omits those of calls alone. An earlier program has at most one such violation.
    return report["runs"], {
        falls.name_of(row["signature"]): min(row["times"] - row.get("times_in_calls", 0), report["runs"])
        for row in report["violations"]}


def more_frequent(base: Any, change: Any, options: dict[str, tuple[str, ...]], seconds: float,
                  say: Callable[[str], None]) -> Iterator[str]:
    """Yields names of `options`. The base runs for `seconds` with each set of
    options, and the change then makes as many runs."""
    for words in sorted(set(options.values())):
        runs, before = count(base, (*words, "--for", f"{seconds:.2f}s", "--runs", RUNS_MAX), seconds)
        again, after = count(change, (*words, "--runs", runs), seconds) if runs else (-1, {})
        for name in (name for name in options if options[name] == words):
            if again != runs:
                say(f"{name}: its frequency is not compared, because a run of one commit failed")
                continue
            old, new = before.get(name, 0), after.get(name, 0)
            p = p_value(old, new, runs)
            say(f"{name}: in {new:,} of {runs:,} runs, and in {old:,} on the merge base "
                f"(p = {p:.2g})")
            if p < SIGNIFICANCE:
                yield name
