"""What campaigns did: the sums of their engines, and the events in their clusters."""

from collections.abc import Iterable
from typing import Any

from harness.campaign import goals, runs
from harness.campaign.wording import count
from harness.support.formatting import short

Record = dict[str, Any]
# In the order in which they are listed, between the strategies and the fuzz targets.
SINGLE = ("calls", "mixed", "guided", "node", "server", "rapidcheck", "explore")
PROPERTIES = ("properties", "harness_properties")
# The coverage goals that describe what a user's code went through.
EVENTS = {"write acknowledged": "Writes acknowledged", "read answered": "Reads answered",
          "snapshot installed": "Snapshots installed",
          "restarted from a snapshot": "Restarts from a snapshot",
          "membership entry applied": "Membership changes applied",
          "leader elected": "Elections", "node crashed": "Crashes"}


def total_of(rows: Iterable[Record]) -> Record:
    total = dict.fromkeys(("slices", "seconds", "falls", "edges", *runs.COUNTS), 0)
    for row in rows:
        edges = max(total["edges"], row["edges"])
        goals.add_counts(total, row)
        total["edges"] = edges
    return total


def engines_of(night: list[Record]) -> dict[str, Record]:
    """What each engine did in these campaigns together."""
    totals: dict[str, Record] = {}
    for run in night:
        for name, row in run["engines"].items():
            totals[name] = total_of((totals[name], row) if name in totals else (row,))
    return totals


def kinds_of(names: Iterable[str]) -> dict[str, list[str]]:
    """Groups engines: the strategies are one kind, and so are the fuzz targets with the properties."""
    def several(group: list[str], noun: str) -> dict[str, list[str]]:
        return {group[0] if len(group) == 1 else f"{len(group)} {noun}": group} if group else {}

    names = list(names)
    fuzzers = [name for name in names if "_fuzz" in name]
    properties = [name for name in names if name in PROPERTIES]
    rest = ({"fuzz, properties": fuzzers + properties} if fuzzers and properties else
            several(fuzzers, "fuzz targets") | {name: [name] for name in properties})
    return (several([name for name in names if name not in (*SINGLE, *fuzzers, *properties)], "strategies") |
            {name: [name] for name in SINGLE if name in names} | rest)


def rate(done: float, seconds: float) -> str:
    """Per second. Empty if no time was measured."""
    return str(short(done / seconds)) if seconds > 0 else ""


def seconds_text(seconds: float) -> str:
    return f"{seconds:,.{2 if seconds < 1 else 1 if seconds < 100 else 0}f}"


def checks(total: Record) -> str:
    """The histories and the states in an engine's row, or in the sum of all."""
    histories = f"{total['histories']:,} {'history' if total['histories'] == 1 else 'histories'}"
    undecided = f" ({total['undecided']:,} undecided)" if total.get("undecided") else ""
    return (f"{histories} checked for linearizability{undecided}, "
            f"{count(total['states'], 'state')} explored")


def counts(night: list[Record]) -> Record:
    """The sum of all engines, with the committed entries and the coverage goals."""
    total, reached = total_of(engines_of(night).values()), dict[str, int]()
    for run in night:
        goals.add_counts(reached, dict.fromkeys(run["could"], 0) | run["milestones"])
    of_machine: dict[str, int] = {}
    for run in night:
        goals.add_counts(of_machine, run.get("state_machine", {}))
    of_trials: dict[str, int] = {}
    for run in night:
        goals.add_counts(of_trials, run.get("counts", {}))
    return total | {"of_trials": of_trials, "goals": reached, "state_machine": of_machine} | {
        key: sum(run[key] for run in night) for key in ("committed", "undecided")}


def own_counts(total: Record) -> dict[str, int]:
    """What a state machine or a subject went through, and its own coverage goals."""
    if total["of_trials"]:
        return {"Trials": total["runs"], "Histories checked for linearizability": total["histories"],
                **{label.capitalize(): times for label, times in sorted(total["of_trials"].items())}}
    calls = {"Runs of calls alone": total["calls"]} if total["calls"] else {}
    of_machine = {name.capitalize(): times for name, times in total["state_machine"].items()}
    return {**of_machine, "Runs of clusters": total["runs"], **calls, "Entries committed": total["committed"],
            **{label: total["goals"][goal] for goal, label in EVENTS.items() if goal in total["goals"]},
            "Histories checked for linearizability": total["histories"],
            "States explored": total["states"],
            **{goal: times for goal, times in sorted(total["goals"].items()) if goals.is_own(goal)}}
