"""Finds the violations whose record or trace is missing from a store."""

import re
from collections.abc import Iterable, Mapping
from typing import Any

from harness.campaign import acknowledged, called, falls, records
from harness.campaign.recover import is_alive
from harness.campaign.store import Store

Record = Mapping[str, Any]
# The name of a campaign begins with a date.
VIOLATION_RECORD = re.compile(rf"(?!\d{{8}}T)({acknowledged.NAME.pattern})\.json")
LISTED_MAX = 5


def names_in(run: Record) -> set[str]:
    return {*run["fell"], *run.get("failing", ()), *run.get("excused", ())}


def recorded(violations: Mapping[str, Record]) -> set[str]:
    return {*violations, *(name for record in violations.values()
                           for name in falls.former_names(record))}


def without_record(store: Store, violations: Mapping[str, Record]) -> list[str]:
    """The violations of which only traces or inputs are left."""
    known = recorded(violations)
    return [folder.name for folder in sorted(store.path.glob("falls/*/"))
            if folder.name not in known and records.files_in(folder)]


def lost_in(store: Store, campaigns: Iterable[Record], violations: Mapping[str, Record]) -> set[str]:
    """Read `campaigns` first: a running one stores a violation before it names it."""
    named = {name for run in campaigns for name in names_in(run)}
    named |= {found[1] for file in store.damaged | store.damaged_since(0)
              if (found := VIOLATION_RECORD.fullmatch(file))}
    # A running campaign stores a trace just before its record.
    if not any(map(is_alive, store.path.glob("work/*/"))):
        named.update(without_record(store, violations))
    return named - recorded(violations) | {
        name for name, record in violations.items()
        if record["kind"] in ("schedule", "input") and falls.state(record) != falls.FIXED
        and not store.exhibits(name)}


def is_settled(name: str, record: Record | None, run: Record) -> bool:
    """Whether this campaign acknowledges the violation, or has seen its traces pass."""
    listed = run.get("acknowledged", ())
    return (name in listed or name in run.get("traces_pass", ())
            or record is not None and acknowledged.is_listed(record, listed))


def describe(store: Store, lost: Iterable[str]) -> str:
    names = sorted(lost)
    more = f" and {len(names) - LISTED_MAX} more" * (len(names) > LISTED_MAX)
    return (f"the store has lost the record or the trace of {', '.join(names[:LISTED_MAX])}{more}: "
            f"add an intact copy with `{called.CAMPAIGN} merge COPY --store {store.shown}`, "
            "run a campaign, which replays a trace that has no record, "
            "or give that name a line in the file of --acknowledged")
