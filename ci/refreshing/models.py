"""The state counts of the stored models, and the depths of their counterexamples."""

import math
import os
import pathlib
from collections.abc import Iterable

from ci.refreshing.changes import OUT, Changes, name_of
from harness.campaign.engines.models import COMPLETE, VIOLATION, end_of
from harness.mutation.explore import header, with_values
from harness.mutation.mutant_programs import NoReport, Raftproof, Report

Counts = dict[pathlib.Path, int]


def explore(program: Raftproof, model: pathlib.Path) -> Report:
    large = model.parent.name in ("large", "huge")
    return program.report(
        "explore", model, "--out", OUT / model.stem, "--memory", "8G",
        "--for", "1h" if large else "10m",
        "--jobs", len(os.sched_getaffinity(0)) if large else 1, seconds=math.inf)


def recount(changes: Changes, library: Raftproof, models: Iterable[pathlib.Path]) -> Counts:
    """Returns the counts that differ from the recorded ones."""
    counts = {}
    for model in models:
        try:
            report = explore(library, model)
        except NoReport as error:
            changes.failures.append(f"{name_of(model)}: {error}")
            continue
        if end_of(report) == VIOLATION:
            changes.failures.append(
                f"{name_of(model)}: {report['violation']['invariant']} is violated: "
                f"ci/raftproof replay {report['trace']}")
        elif end_of(report) != COMPLETE:
            changes.needs_repair(model, f"not counted: {report['reason']}")
        elif report["missed_goals"]:
            changes.failures.append(
                f"{name_of(model)}: lost goals: {', '.join(report['missed_goals'])}")
        elif str(report["states"]) != header(model, "states"):
            counts[model] = report["states"]
    return counts


def outdate_version(counts: Counts, version: int) -> bool:
    """A new model, or a large one with an older version, is no sign of a change."""
    return any(header(model, "states") and (
        model.parent.name == "small" or header(model, "semantics") == str(version))
        for model in counts)


def record(changes: Changes, counts: Counts, version: int) -> None:
    for model, states in counts.items():
        old = int(header(model, "states") or 0)
        changes.propose(model, with_values(model, states=states, semantics=version),
                        f"{old:,} -> {states:,} states"
                        + (f" ({states / old - 1:+.1%})" if old else ""))


def refresh_depth(changes: Changes, mutant: Raftproof, model: pathlib.Path) -> None:
    try:
        report = explore(mutant, model)
    except NoReport as error:
        changes.needs_repair(model, str(error))
        return
    if report.get("violation", {}).get("invariant") != header(model, "falls"):
        changes.needs_repair(model, f"its mutant does not violate {header(model, 'falls')}")
        return
    changes.propose(model, with_values(model, fall_depth=report["actions"]),
                    f"{header(model, 'fall_depth')} -> {report['actions']} actions")
