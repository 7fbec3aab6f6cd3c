"""The one result of a replay, for every kind of trace."""

import dataclasses
import enum
import pathlib
from typing import Any

from harness.campaign.engines.engine import Engine, Fell, Unchecked, fell_of

FINDS = 4  # A search shows that a bug is gone after this many times the work of its find.
UNFINISHED = "its replay was refused or did not finish"


class Result(enum.StrEnum):
    SAME = "same"
    OTHER = "other"
    PASS = "pass"
    STALE = "stale"


@dataclasses.dataclass
class Replay:
    result: Result
    findings: list[Fell] = dataclasses.field(default_factory=list)  # Each with a file that shows it.
    why: str = ""  # Why it says nothing about the signature.
    has_check: bool = True  # Otherwise no search can find the violation either.


def replay(tool: Any, path: pathlib.Path | None, signature: str, folder: pathlib.Path,
           other_seeds: bool = True, runs: int = 0) -> Replay:
    """`tool` is a Program, or the Engine of an input or a seed. Without a `signature`, any
    violation of the recorded invariant is the same. The traces of new findings go to
    `folder`. The search that found the trace took `runs`."""
    if path is None:
        return Replay(Result.STALE, why="it has no trace to replay")
    if isinstance(tool, Engine):
        try:
            violation = tool.falls_with(path)
        except Unchecked as why:
            return Replay(Result.STALE, why=str(why), has_check=False)
        if not violation:
            return Replay(Result.PASS)
        found = Replay(Result.SAME if signature in ("", violation.signature) else Result.OTHER, [violation])
    elif report := tool.test(path, f"--out={folder}", *[f"--signature={signature}"] * bool(signature),
                             *["--other-seeds=0"] * (not other_seeds)):
        found = Replay(Result(report["result"]), why=report["why_stale"], has_check=not report["lacks_check"])
        for row in report["findings"]:
            is_own = row["own_seed"] and row["signature"] == signature
            found.findings.append(fell_of(tool, report, row, path if is_own else pathlib.Path(row["trace"])))
        if found.result is Result.PASS and 0 < (trials := report.get("nearby_trials", 0)) < FINDS * runs:
            return Replay(Result.STALE, why=f"{trials} nearby trials are too few for a find that took {runs}")
    else:
        return Replay(Result.STALE, why=UNFINISHED)
    if found.result is Result.OTHER:
        found.why = "another violation ends it first"
    return found
