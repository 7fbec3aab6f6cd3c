"""Writes and reads the violations of a store, for tests."""

import pathlib
from typing import Any

from harness.campaign import falls, trace_set
from harness.campaign.store import Store

Record = dict[str, Any]


def record(signature: str, kind: str = "schedule", engine: str = "pct", evidence: str = "", inside: bool = True,
           time: float = 1e9) -> Record:
    first = falls.occurrence(time, engine, 7, "ci/raftproof run --seed 7", evidence, "c1", "raftproof 0 of c1")
    made: Record = falls.fall(signature, kind, first, inside)
    return made


def add(store: Store, signature: str, data: bytes | None = None, story: str | None = None, marked: bool = False,
        **facts: Any) -> str:
    """Adds a trace. `facts` are those of `record`. Returns the violation's name."""
    violation, name = record(signature, **facts), falls.name_of(signature)
    first = violation["first"]
    origin = falls.origin(first["engine"], inside=violation["inside_atlas"], time=first["time"])
    file = trace_set.add(store, violation, origin, data, ".textproto" * (violation["kind"] == "schedule"), story)
    if marked:
        trace_set.mark(store, name, file)
    return str(name)


def violations(store: Store | pathlib.Path) -> dict[str, Record]:
    return trace_set.violations(store if isinstance(store, Store) else Store(store, read=True))


def traces(store: Store, name: str) -> list[trace_set.Trace]:
    return trace_set.traces(store, name, trace_set.record_of(store, name))


def files(store: Store, name: str) -> list[pathlib.Path]:
    return [one.path for one in traces(store, name) if one.path]


def label(store: Store, name: str) -> str:
    return trace_set.label(traces(store, name))


def replace(store: Store, name: str, data: bytes) -> None:
    """Leaves the violation with this one trace."""
    first, *_ = old = traces(store, name)
    trace_set.remove(store, name, [one.file for one in old])
    trace_set.add(store, first.record, first.origin, data, pathlib.Path(first.file).suffix)
