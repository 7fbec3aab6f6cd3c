"""Decides whether a stored violation is fixed."""

import enum
import pathlib
from typing import Any

from harness.campaign import falls, occurrences
from harness.campaign.engines.strategies import CORE, NODE, SERVER
from harness.campaign.store import Store
from harness.support.stored_traces import Facts, is_of_servers, is_of_the_node

Record = dict[str, Any]


class Status(enum.Enum):
    """The result of a replay. Among several traces, the first one here counts."""
    FAILS = "still reproduces"
    INAPPLICABLE = "some of its actions do not apply, or lack their requests; only a search can confirm a fix"
    PASSES = "does not reproduce"
    MASKED = "another violation ends its traces first, so it may remain"
    UNCHECKED = "this program lacks the violated property, so it may remain"
    BROKEN = "its replay crashed, hung or was refused, so it may remain"
    UNAVAILABLE = "no trace, or the fuzz target is not in this campaign"
    LATE = "not replayed in time"


def compare(signature: str, shown: str) -> Status:
    if not shown:
        return Status.PASSES
    return Status.FAILS if shown in (signature, occurrences.reported(signature)) else Status.MASKED


def replay(program: Any, trace: pathlib.Path, signature: str) -> Status:
    if (report := program.replay(trace)) is None:
        return Status.BROKEN
    if report["violation"]:
        return compare(signature, report["violation"]["signature"])
    if report.get("masked"):
        return Status.MASKED
    if report.get("lacks_check"):
        return Status.UNCHECKED
    is_stale = (report["no_ops"] > report["recorded"]["no_ops"] or report.get("drawn_requests")
                or report.get("original_is_stale"))
    return Status.INAPPLICABLE if is_stale else Status.PASSES


def status_of(store: Store, program: Any, engines: Record, name: str, record: Record) -> Status:
    """Replays the violation's traces, or its inputs if their engine is there."""
    target = falls.who_asks(record, engines)
    signature = record["signature"]
    found = {Status.UNAVAILABLE}
    if record["kind"] == "property" and target:
        fails = target.fails_again(falls.sample(record)["command"])
        return Status.FAILS if fails else Status.UNAVAILABLE if fails is None else Status.PASSES
    for path in (paths := store.exhibits(name)):
        if record["kind"] == "schedule":
            found.add(replay(program, path, signature))
        elif record["kind"] == "input" and target:
            found.add(compare(signature, target.signature_under(path)))
        if Status.FAILS in found:
            return Status.FAILS
    status = next(one for one in Status if one in found)
    if falls.state(record) == falls.FIXED:
        return Status.PASSES if status is Status.INAPPLICABLE else status
    if (status not in (Status.BROKEN, Status.UNAVAILABLE) and store.subject()
            and program.signature_with_other_seeds(paths[0]) == occurrences.reported(signature)):
        return Status.FAILS
    return status


def facts_of_traces(store: Store, program: Any, name: str) -> list[Facts]:
    return [facts for path in store.exhibits(name) if (facts := program.recorded(path))]


def backend_of(store: Store, traces: list[Facts]) -> str:
    if store.subject():
        return "subject"
    if any(map(is_of_servers, traces)):
        return SERVER
    return NODE if any(map(is_of_the_node, traces)) else CORE
