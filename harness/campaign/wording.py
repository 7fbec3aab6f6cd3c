"""Phrases that the terminal output and the reports share."""

import re
from collections.abc import Collection, Sequence
from typing import Any

from harness.campaign import falls
from harness.campaign.engines import fuzzers
from harness.support import crash_report

HEADLINE_MAX = 240
LISTED_MAX = 5
BLACK_BOX = "black-box"
OUTSIDE = "outside the fault model"
OUTSIDE_EXPLAINED = ("A run outside the fault model has settings that break "
                     "Raft's assumptions. A violation in such a run is not "
                     "evidence of a bug.")
OWN_COUNTS = "What your code went through"
SIMULATOR_DETAILS = "Engines and coverage of the simulator"
# The keys are the values that stores and report.json hold.
VERDICTS = {"green": "Passed", "red": "Failed", "unfit": "Inconclusive"}
STATES = {falls.NEW: "new", falls.KNOWN: "known", falls.FIXED: "fixed",
          falls.RETURNED: "regression", falls.FLAKY: "flaky"}
# Lines of a failed fuzz target's output, the most specific first.
FUZZ_ERRORS = (fuzzers.CHECK, re.compile(r"runtime error: (.+)"),
               re.compile(r"SUMMARY: (.+)"), re.compile(r"ERROR: (.+)"))


def count(number: int, noun: str) -> str:
    """Returns `1 run` or `1,200 runs`."""
    return f"{number:,} {noun}{'' if number == 1 else 's'}"


def some(names: Sequence[str]) -> str:
    return ", ".join(names[:LISTED_MAX]) + f" and {len(names) - LISTED_MAX} more" * (len(names) > LISTED_MAX)


def fuzz_error(output: str) -> str:
    for pattern in FUZZ_ERRORS:
        if found := pattern.findall(output):
            error = found[-1]
            break
    else:
        error = "an input made the target fail"
    frames = fuzzers.frames_of(output)
    if frames and frames[0] not in error:
        return f"{error} in {frames[0]}"
    return error


def engine_error(output: str) -> str:
    """The first line is how the process ended, the last one often why."""
    lines = crash_report.without_report(output).splitlines() or ["no output"]
    return ": ".join(dict.fromkeys((lines[0], lines[-1])))


def headline(record: dict[str, Any]) -> str:
    """Describes a violation in one line, by its first occurrence."""
    sample = record["first"]
    subject, evidence = record["signature"].split(":")[0], sample["evidence"]
    if record["kind"] == "died":
        line = f"engine {sample['engine']} failed: {engine_error(evidence)}"
    elif record["kind"] == "property":
        line = f"the property {subject} does not hold"
    elif record["kind"] == "input":
        line = f"{subject}: {fuzz_error(evidence)}"
    else:
        example = evidence.strip().partition("\n")[0]
        line = f"{subject}: {example or 'violated'}"
    return line if len(line) <= HEADLINE_MAX else line[:HEADLINE_MAX - 1] + "…"


def labels(record: dict[str, Any]) -> str:
    """Marks a violation that is black-box or outside the fault model."""
    return f" [{BLACK_BOX}]" * record["black_box"] + f" [{OUTSIDE}]" * (not record["inside_atlas"])


def title(record: dict[str, Any]) -> str:
    return headline(record) + labels(record)


def failures(states: list[str], outside: int) -> str:
    """Counts the violations that fail a campaign, like `2 new violations and
    1 regression`. `outside` of them are outside the fault model."""
    regressions = states.count(falls.RETURNED)
    known = states.count(falls.KNOWN)
    phrase = " and ".join(
        count(number, noun) for number, noun in (
            (len(states) - regressions - known, "new violation"),
            (known, "known violation"),
            (regressions, "regression")) if number)
    if not outside:
        return phrase
    if outside < len(states):
        return f"{phrase}, {outside} of them {OUTSIDE}"
    return f"{phrase}, {'all ' if outside > 1 else ''}{OUTSIDE}"


def damage(files: Collection[str]) -> str:
    return ("the store had damaged files, so results may be missing: "
            + ", ".join(sorted(files)))


def result(view: dict[str, Any]) -> str:
    """The verdict of a report, with its reason."""
    return f"{VERDICTS[view['verdict']]}: {view['sentence']}"
