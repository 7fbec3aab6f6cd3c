"""Parses the report that `raftproof run` prints when a run crashes or hangs.

harness/trace/watchdog.h defines the format.
"""

import dataclasses
import re
import shlex

REPORT = re.compile(
    r"^raftproof: the .*\n  reproduce it: .* ((?:run|rapidcheck) --seed (\d+) .*)$"
    r"(\n  add --isolate .*)?(?:\n  replay it: .*)?",
    re.MULTILINE,
)


@dataclasses.dataclass(frozen=True)
class Crash:
    seed: int
    arguments: list[str]  # For raftproof; they repeat the run.
    can_isolate: bool = False  # The program has --isolate, and ran without it.


def parse(errors: str) -> Crash | None:
    """Returns the first report in a process's stderr, if there is one."""
    found = REPORT.search(errors)
    return Crash(int(found[2]), shlex.split(found[1]), bool(found[3])) if found else None


def without_report(errors: str) -> str:
    """Returns the rest of a process's stderr."""
    return REPORT.sub("", errors).strip()
