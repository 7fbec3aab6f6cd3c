"""Checks that libFuzzer receives edge coverage from a fuzz target.

A target without coverage still runs and finds no failure, so only libFuzzer's
output shows the fault.
"""

import re
from collections.abc import Callable

LOADED = re.compile(r"^INFO: Loaded \d+ modules +\([1-9]\d* inline 8-bit", re.M)
EDGES = re.compile(r"^#\d+\b.* cov: ([1-9]\d*) ", re.M)
STARTED = re.compile(r"^#\d+\s+INITED\b", re.M)
PROGRESS = re.compile(r"^(?:#\d+\t|\tNEW_FUNC).*\n", re.M)
NO_COVERAGE = "libFuzzer reports no edge coverage"
# Most targets pass in the first round.
ROUNDS = (100, 5_000, 500_000)

# Runs the target with these flags and no corpus. Returns exit code and output.
Run = Callable[..., tuple[int, str]]


def lacks_coverage(code: int, output: str) -> bool:
    """Returns whether a run that should have reported coverage did not.

    A run that was interrupted while it read its corpus had nothing to report.
    """
    finished_loading = code == 0 or STARTED.search(output) is not None
    return finished_loading and not EDGES.search(output)


def failure_report(code: int, output: str) -> str:
    """Returns the exit code and all output after the last progress line."""
    return f"exit code {code}:\n{PROGRESS.split(output)[-1]}"


def check_growth(run: Run) -> tuple[bool, str]:
    """Returns whether coverage grows from an empty corpus, and the evidence."""
    for runs in ROUNDS:
        code, output = run("-seed=1", f"-runs={runs}")
        if code != 0:
            return False, failure_report(code, output)
        if not LOADED.search(output):
            return False, "libFuzzer loaded no edge counters"
        edges = [int(count) for count in EDGES.findall(output)]
        if edges and edges[-1] > edges[0]:
            return True, f"cov: {edges[0]} to {edges[-1]} in {runs} runs"
    return False, f"cov: stays at {edges[-1]}" if edges else NO_COVERAGE
