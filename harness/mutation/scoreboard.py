"""The scoreboard, corpus/bugs/scoreboard.json: which engine finds which mutant, and how fast.

    {"seconds": 60, "bugs": {NAME: {"trace": INVARIANT, "engines": {ENGINE: ROW}}}}

`trace` is the invariant that the mutant's regression trace violates. A row is the
result of one search. It has a line of its own, and omits the keys that are null:

    found, hunts            1 or 0, of 1
    limit, limit_actions    the search's limits; `limit` defaults to the file's `seconds`
    invariant               the violated one, or `died`
    runs, actions, seconds  the work until then; `missed_runs` and so on without a find
    trace, minimized        the actions of the trace, before and after minimization
    release                 the one that measured the row
"""

import json
import math
import pathlib
from collections.abc import Container, Iterable
from typing import Any

from harness.mutation.planted_bugs import PlantedBug
from harness.support.paths import ROOT
from harness.support.version import version_of

FILE = "scoreboard.json"
Row = dict[str, Any]
Entries = dict[str, dict[str, Any]]  # By mutant.
EMPTY_ROW: Row = {"found": 0, "hunts": 1, "invariant": "", **dict.fromkeys((
    "runs", "actions", "seconds", "trace", "minimized", "missed_runs", "missed_actions", "missed_seconds"))}


def load(path: pathlib.Path) -> dict[str, Any]:
    """Its rows have all keys. Raises ValueError or OSError."""
    try:
        board = dict(json.loads(path.read_text())) if path.exists() else {"seconds": 60, "bugs": {}}
        for entry in board["bugs"].values():
            entry["engines"] = {engine: EMPTY_ROW | {"limit": board["seconds"]} | row
                                for engine, row in entry["engines"].items()}
    except (ValueError, KeyError, TypeError, AttributeError):
        raise ValueError(f"{path}: not a scoreboard of ci/hunt") from None
    return board


def store(path: pathlib.Path, entries: Entries, known: Container[str]) -> None:
    """Replaces the rows of the same mutants and engines, and drops the mutants that are not `known`."""
    board = load(path)
    for name, entry in entries.items():
        new = {engine: row | {"release": version_of(ROOT)} for engine, row in entry["engines"].items()}
        board["bugs"][name] = entry | {"engines": rows_of(board["bugs"], name) | new}

    def text_of(name: str) -> str:
        rows = ",\n  ".join(
            f'"{engine}": {json.dumps({key: value for key, value in row.items() if value not in (None, "")})}'
            for engine, row in sorted(rows_of(board["bugs"], name).items()))
        return f'"{name}": {{"trace": {json.dumps(board["bugs"][name].get("trace"))}, "engines": {{{rows}}}}}'

    lines = ",\n".join(text_of(name) for name in sorted(board["bugs"]) if name in known)
    path.write_text(f'{{"seconds": {board["seconds"]}, "bugs": {{\n{lines}\n}}}}\n')


def rows_of(entries: Entries, name: str) -> dict[str, Row]:
    return dict(entries.get(name, {}).get("engines", {}))


def fastest(rows: dict[str, Row]) -> tuple[float, str]:
    """The seconds and the engine. Without a find, they are infinite and empty."""
    return min(((row["seconds"], engine) for engine, row in rows.items() if row["seconds"] is not None),
               default=(math.inf, ""))


def described(engine: str, row: Row) -> str:
    prefix = "" if row["seconds"] is not None else "missed_"
    text = f"{engine}: " + (f"found by {row['invariant']}" if row["found"] else "not found")
    if row[prefix + "seconds"] is not None:
        text += (f" after {row[prefix + 'runs']} runs, {row[prefix + 'actions']} actions, "
                 f"{row[prefix + 'seconds']:.2f} s")
    if row["trace"] and row["minimized"] is not None:
        text += f", trace minimized from {row['trace']} to {row['minimized']} actions"
    return text


def score(bugs: Iterable[PlantedBug], entries: Entries) -> dict[str, int]:
    """The mutation score. Each mutant counts with its fastest row."""
    categories = [(bug, bug.category) for bug in bugs]
    scored = [bug for bug, category in categories if category == "scored"]
    seconds = [fastest(rows_of(entries, bug.name))[0] for bug in scored]
    return {"scored": len(scored), "tested": sum(bool(rows_of(entries, bug.name)) for bug in scored),
            "need_options": sum("run" in bug.header for bug in scored),
            "within_60_s": sum(time <= 60 for time in seconds), "within_10_s": sum(time <= 10 for time in seconds),
            **{kind: sum(category == kind for _, category in categories) for kind in ("equivalent", "unreachable")}}


def summary(counts: dict[str, int]) -> str:
    return ("Scored: {scored}, {tested} tested, {within_60_s} found within 60 s, {within_10_s} within 10 s.\n"
            "Scored mutants with special options: {need_options} (see `raftproof bugs NAME`).\n"
            "Not scored: {equivalent} equivalent, {unreachable} out of the simulator's reach.").format(**counts)
