"""The regression traces in corpus/traces: their rule, and how one is prepared."""

import re
from collections.abc import Iterator
from typing import Any

from harness.support.paths import ROOT

TRACES = ROOT / "corpus/traces"
KEPT_ACTIONS_MAX = 60  # For a trace of the core that a search of a mutant stores.


def is_of_the_node(trace: str) -> bool:
    return bool(re.search(r'^setup {\s*name: "drive"\s+(value: 5\b|is: "node")', trace,
                          re.MULTILINE))


def is_of_servers(trace: str) -> bool:
    return bool(re.search(r'^setup {\s*name: "drive"\s+(value: 6\b|is: "server")', trace,
                          re.MULTILINE))


def length(trace: str) -> int:
    return trace.count("\nactions")


def field(trace: str, name: str) -> str | None:
    """The first value of a field that holds a number or a word."""
    found = re.search(rf'^ *{name}: "?(\w+)', trace, re.MULTILINE)
    return found[1] if found else None


def goals(trace: str) -> list[str]:
    return [name.replace("\\'", "'") for name in
            re.findall(r'^milestones {\s*name: "([^"]*)"', trace, re.MULTILINE)]


def is_mostly_skipped(trace: str, report: dict[str, Any]) -> bool:
    return bool(report["no_ops"] * 2 >= length(trace))


def problems(trace: str, report: dict[str, Any], inside: bool = True) -> Iterator[str]:
    """Why a stored trace is no regression test, given its replay on the library.

    `inside` is whether it must be inside the fault model.
    """
    if violation := report["violation"]:
        yield f"the library violates {violation['invariant']}: {violation['evidence']}"
        return
    if bool(report["outside_fault_model"]) == inside:
        yield f"it is {'outside' if inside else 'inside'} the fault model"
    if re.search("^fingerprints:", trace, re.MULTILINE):
        yield "it has fingerprints, which every change of the library outdates"
    no_ops = report["no_ops"]
    accepted = int(field(trace, "accepted_no_ops") or field(trace, "no_ops") or 0)
    if no_ops > accepted or (is_mostly_skipped(trace, report)
                             and not field(trace, "accepted_no_ops")):
        yield f"{no_ops} of its {length(trace)} actions do not apply"
    if lost := [goal for goal in goals(trace) if not report["milestones"].get(goal)]:
        yield f"it misses goals that it records: {', '.join(lost)}"


def why_not_kept(trace: str, report: dict[str, Any], inside: bool = True,
                 actions_max: int = KEPT_ACTIONS_MAX) -> str | None:
    """The same for a new trace, which has yet to be `stripped` and `named`."""
    if length(trace) > actions_max and not (is_of_the_node(trace) or is_of_servers(trace)):
        return f"it has {length(trace)} actions, and the limit is {actions_max}"
    return next(problems(named(stripped(trace), report), report, inside), None)


def stripped(trace):
    """Without what does not hold in the library without the bug."""
    return re.sub(r"^(fingerprints: .*|(accepted_)?no_ops: .*|milestones {(.*|\n(  .*\n)*)})\n",
                  "", trace, flags=re.MULTILINE)


def named(trace, report):
    """With what it does in the library without the bug, which a test holds."""
    trace += "".join(f'milestones {{ name: "{name}" count: {count} }}\n'
                     for name, count in report["milestones"].items() if count)
    return trace + (f"no_ops: {report['no_ops']}\n" if report["no_ops"] else "")
