"""Decides whether a stored violation is fixed."""

import enum
import pathlib
from typing import Any

from harness.campaign import falls, goals, occurrences, runs
from harness.campaign.engines.strategies import CORE, NODE, SERVER
from harness.campaign.keys.signatures_030 import upgraded
from harness.campaign.store import Store
from harness.support.stored_traces import field, is_of_servers, is_of_the_node

Record = dict[str, Any]


class Status(enum.Enum):
    """The result of a replay. Among several traces, the first one here counts."""
    FAILS = "still reproduces"
    INAPPLICABLE = "some of its actions do not apply; it is fixed unless this search finds it"
    PASSES = "does not reproduce"
    MASKED = "another violation ends its traces first, so it may remain"
    BROKEN = "its replay crashed, hung or was refused, so it may remain"
    UNAVAILABLE = "no trace, or the fuzz target is not in this campaign"
    LATE = "not replayed in time"


def compare(signature: str, shown: str) -> Status:
    if not shown:
        return Status.PASSES
    return Status.FAILS if shown == signature else Status.MASKED


def replay(program: Any, trace: pathlib.Path, signature: str) -> Status:
    if (report := program.replay(trace)) is None:
        return Status.BROKEN
    if report["violation"]:
        return compare(signature, upgraded(report["violation"]["signature"]))
    if report.get("masked"):
        return Status.MASKED
    recorded = int(field(trace.read_text(errors="replace"), "no_ops") or 0)
    return Status.INAPPLICABLE if report.get("no_ops", 0) > recorded else Status.PASSES


def status_of(store: Store, program: Any, engines: Record, name: str, record: Record) -> Status:
    """Replays the violation's traces, or its inputs if their engine is there."""
    target = falls.who_asks(record, engines)
    signature = record["signature"]
    if store.subject():
        signature = occurrences.reported(signature)
    found = {Status.UNAVAILABLE}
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
            and program.signature_with_other_seeds(paths[0]) == signature):
        return Status.FAILS
    return status


def text_of_traces(store: Store, name: str) -> str:
    return "\n".join(path.read_text(errors="replace") for path in store.exhibits(name))


def backend_of(store: Store, traces: str) -> str:
    if store.subject():
        return "subject"
    if is_of_servers(traces):
        return SERVER
    return NODE if is_of_the_node(traces) else CORE


def confirm(store: Store, program: Any, campaign: Any, statuses: dict[str, Status]) -> None:
    """Marks the violations with inapplicable actions as fixed, if the finished
    campaign could have found them and did not."""
    run = campaign.record()
    ignored = goals.LeftOut([run]).facts()["ignored"]
    stored = store.falls()
    ended_early = sum(falls.times_in(record, campaign.name) for record in stored.values())
    is_sound = (not campaign.failed and 2 * ended_early < runs.total(run, "runs")
                and not (campaign.plan.until_violation and campaign.fallen))
    for name, record in stored.items():
        if statuses.get(name) is not Status.INAPPLICABLE or name in campaign.fallen:
            continue
        signature = occurrences.reported(record["signature"])
        traces = text_of_traces(store, name)
        lacks_faults = any(f'without: "{one.split()[1]}"' not in traces
                           for one in ignored if one.startswith("--without "))
        if (is_sound and not lacks_faults and backend_of(store, traces) in run["backends"]
                and not {signature, signature.partition(":")[0]} & set(ignored)):
            build = program.build_for(*store.exhibits(name))
            store.add_fall(falls.replayed(record, build, campaign.now(), False))
            campaign.watch.say(f"{name}: does not reproduce, and the search did not find it")
        else:
            campaign.watch.say(f"{name}: this search cannot confirm a fix")
