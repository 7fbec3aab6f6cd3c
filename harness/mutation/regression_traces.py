"""Checks the stored traces on the library and on their mutants."""

import pathlib
from collections.abc import Sequence

from harness.mutation.mutant_programs import NoReport, Raftproof, raftproof_with
from harness.mutation.planted_bugs import PlantedBug
from harness.mutation.regression_scenarios import problems_by_test
from harness.support import stored_traces
from harness.support.paths import ROOT

HINT = "After a change of the library's behaviour, run ci/refresh."


def traces_in(*folders: str) -> list[pathlib.Path]:
    return [trace for folder in folders
            for trace in sorted(ROOT.glob(f"corpus/{folder}/*.textproto"))]


def is_inside(trace: pathlib.Path) -> bool:
    """Those in beyond/ show what a rule prevents outside the fault model."""
    return trace.parent.name != "beyond"


def problems_on_library(library: Raftproof, trace: pathlib.Path) -> list[str]:
    """Raises NoReport."""
    report = library.report("replay", "--ignore-fingerprints", trace)
    return list(stored_traces.flaws(report, is_inside(trace)))


def expected_under(program: Raftproof, trace: pathlib.Path, bug: PlantedBug) -> str:
    """The invariant that a mutant's stored trace must violate."""
    return str(stored_traces.facts(program.path, trace)["invariant"] or bug.header["invariant"])


def why_not_violated(program: Raftproof, trace: pathlib.Path, invariant: str) -> str | None:
    try:
        found = program.report("replay", "--ignore-fingerprints", trace)["violation"]
    except NoReport as error:
        return str(error)
    if not found:
        return f"it passes, but must violate {invariant}"
    if found["invariant"] != invariant:
        return f"it violates {found['invariant']} instead of {invariant}"
    return None


def check_on_mutants(bugs: Sequence[PlantedBug]) -> int:
    """`ci/hunt --traces`. Returns the exit code. Raises building.Failed."""
    by_name = {bug.name: bug for bug in bugs}
    pairs = {trace: by_name[trace.stem] for trace in traces_in("traces", "beyond")
             if trace.stem in by_name}
    if not pairs:
        print("ci/hunt: none of these mutants has a trace")
        return 2
    print(f"building the mutants of {len(pairs)} traces ...", flush=True)
    mutants, failed = raftproof_with(list(pairs.values())), 0
    for trace, bug in pairs.items():
        if why := mutants.broken.get(bug.name) or why_not_violated(
                program := mutants.programs[bug.name], trace, expected_under(program, trace, bug)):
            print(f"failed: {trace.relative_to(ROOT)} on its mutant: {why}")
            failed += 1
    scenarios = problems_by_test(bugs)
    for test, why in scenarios.items():
        if why:
            print(f"failed: the scenario {test} on its mutant: {why}")
            failed += 1
    if failed:
        print(HINT)
    print(f"{len(pairs) + len(scenarios) - failed} passed, {failed} failed")
    return 1 if failed else 0
