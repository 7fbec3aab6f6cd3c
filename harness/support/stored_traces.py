"""What a trace records, and the rule for the regression traces in corpus/traces.

Only `raftproof` parses and writes traces:

    facts(program, trace)                  what it records, without a replay
    report["recorded"]                     the same, in a report of `replay --json`
    replay TRACE --ignore-fingerprints     a replay on changed code; it needs no copy
    replay TRACE --strip FILE              a copy without fingerprints, goals and counts
    replay TRACE --keep FILE               a copy with the goals of this replay

The facts are `actions`, `invariant`, `strategy`, `goals`, `settings` and the other keys
of docs/failures.md. `flaws` judges a stored trace, and `why_unfit` a new one.
"""

import json
import os
from collections.abc import Iterator
from typing import Any

from harness.support.paths import ROOT
from harness.support.ran import call, ended

TRACES = ROOT / "corpus/traces"
KEPT_ACTIONS_MAX = 60  # For a trace of the core that a search of a mutant stores.
READ_SECONDS = 60  # A fuzzer's input yields its actions only in a run.

Facts = dict[str, Any]
Report = dict[str, Any]


class Unreadable(Exception):
    """The program refuses the trace."""


def facts(program: str | os.PathLike[str], trace: str | os.PathLike[str]) -> Facts:
    """Any build of raftproof reads any trace. Raises Unreadable."""
    ran = call(program, "replay", trace, "--facts", seconds=READ_SECONDS)
    if ran.code:
        raise Unreadable(f"`replay {trace} --facts` {ended(ran)}")
    # A user's code may print before `main`.
    return dict(json.loads(ran.output.splitlines()[-1]))


def is_of_the_node(recorded: Facts) -> bool:
    return bool(recorded["settings"]["drive"] == "node")


def is_of_servers(recorded: Facts) -> bool:
    return bool(recorded["settings"]["drive"] == "server")


def is_mostly_skipped(report: Report) -> bool:
    return bool(report["no_ops"] * 2 >= report["recorded"]["actions"])


def flaws(report: Report, inside: bool = True) -> Iterator[str]:
    """Why a stored trace is no regression test, given its replay on the library.

    `inside` is whether it must be inside the fault model.
    """
    if violation := report["violation"]:
        yield f"the library violates {violation['invariant']}: {violation['evidence']}"
        return
    recorded, no_ops = report["recorded"], report["no_ops"]
    if bool(report["outside_fault_model"]) == inside:
        yield f"it is {'outside' if inside else 'inside'} the fault model"
    if recorded["fingerprints"]:
        yield "it has fingerprints, which every change of the library outdates"
    if report["why_stale"]:
        yield f"it is stale: {report['why_stale']}"
    elif recorded["accepted_no_ops"] is None and is_mostly_skipped(report):
        yield f"{no_ops} of its {recorded['actions']} actions do not apply"
    if lost := [goal for goal in recorded["goals"] if not report["milestones"].get(goal)]:
        yield f"it misses goals that it records: {', '.join(lost)}"


def why_unfit(report: Report, inside: bool = True,
              actions_max: int = KEPT_ACTIONS_MAX) -> str | None:
    """The same for the copy that `replay --keep` makes of a new trace."""
    recorded = report["recorded"]
    if recorded["actions"] > actions_max and not (is_of_the_node(recorded) or is_of_servers(recorded)):
        return f"it has {recorded['actions']} actions, and the limit is {actions_max}"
    copy = recorded | {"fingerprints": 0, "goals": [], "accepted_no_ops": None}
    return next(flaws(report | {"recorded": copy, "why_stale": ""}, inside), None)
