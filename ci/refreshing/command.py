"""Rewrites the recorded data that a change of behaviour has outdated.

    ci/refresh            then review `git diff`, and run ci/test
    ci/refresh --large    also recount the large and huge models

It rewrites the golden fingerprints and their versions, the models' counts, the
record of the released traces, the tests' seeds, the common goals, the message
table, and generated pages and lists. It searches for each stale regression
trace again on its mutant, for a CPU minute. It names the files that need repair
by hand, and deletes none.

If the library violates an invariant, or a model misses a coverage goal, it
records no behaviour. A version rises once, relative to the last commit.

Exit codes: 0 all data is current, 1 a violation or a lost goal, 2 bad usage or
a failed build, 3 some files need repair by hand.
"""

import argparse
import sys

from ci.refreshing import (
    common_goals,
    generated,
    handwritten,
    models,
    released,
    seeds,
    versions,
)
from ci.refreshing.changes import Changes
from ci.refreshing.search import cpu_seconds
from ci.refreshing.traces import Traces
from harness.campaign.build import SERVER_SIMULATION
from harness.mutation import explore
from harness.mutation.mutant_programs import (
    LABEL,
    NoReport,
    Raftproof,
    raftproof_with,
)
from harness.mutation.planted_bugs import planted_bugs
from harness.mutation.regression_traces import traces_in
from harness.mutation.search import say
from harness.support import building, children
from harness.support.command_line import Parser
from harness.support.paths import ROOT


def step(what: str) -> None:
    say(f"[{cpu_seconds():4.0f} CPU s] {what} ...")


def refresh_with_mutants(changes: Changes, traces: Traces) -> None:
    step("building the mutants")
    bugs, broken = planted_bugs(ROOT), handwritten.check_patches(changes)
    names = {trace: trace.stem for trace in [*traces.problems, *traces_in("minimize")]}
    names |= {model: explore.header(model, "bug") for model in explore.models_in("bugs")}
    mutants = raftproof_with([bugs[name] for name in sorted(
        (bugs.keys() - broken) & set(names.values()))])
    for name, why in mutants.broken.items():
        changes.needs_repair(bugs[name].patch, why)
    step("checking traces and models on their mutants")
    for file, name in names.items():
        if changes.failures:
            return
        if not (mutant := mutants.programs.get(name)):
            if problem := traces.problems.get(file):
                changes.needs_repair(file, f"{problem}; it has no mutant to search on")
        elif file in traces.problems:
            traces.refresh(file, bugs[name], mutant)
        elif file.suffix == ".model":
            models.refresh_depth(changes, mutant, file)
        else:
            traces.refresh_long(file, mutant)


def refresh(changes: Changes, options: argparse.Namespace) -> None:
    step("building; the first build takes minutes")
    building.run("the tools", (ROOT / "ci/setup", "--build"))
    base = versions.of_last_commit()
    generated.refresh_lists(changes)
    library = Raftproof(building.build(LABEL, SERVER_SIMULATION)[0])
    step("replaying seeded runs and stored traces")
    drawn, states = generated.refresh(changes), released.check(changes)
    traces = Traces(changes, library, traces_in("traces", "beyond"))
    if changes.failures:
        return
    step("counting the small models")
    counts = models.recount(changes, library, explore.models_in("small"))
    if options.large and not changes.failures:
        step("counting the large models with an optimized build")
        counts |= models.recount(changes, explore.plain_program(),
                                 explore.models_in("large", "huge"))
    elif counts:
        say("  the large models keep their old counts; --large recounts them")
    if changes.failures:
        return
    models.record(changes, counts, versions.refresh(
        changes, base, seeds=bool(drawn),
        states=states if options.seeds_only else states | drawn,
        counts=models.outdate_version(counts, base[versions.COUNTS])))
    handwritten.check_scripts(changes, library)
    for trace in traces_in("failures"):
        traces.refresh_long(trace, library)
    step("checking the seeds from which tests search")
    seeds.refresh(changes, library.path)
    if drawn:
        step("measuring the shares of the coverage goals")
        common_goals.refresh(changes, library.path)
    refresh_with_mutants(changes, traces)
    if changes.failures:
        return
    changes.write()
    step("recording the replays of the released traces")
    released.record(changes)
    changes.write()


def show(title: str, lines: list[str]) -> None:
    if lines:
        print(f"\n{title} ({len(lines)}):",
              *(line.replace("\n", "\n    ") for line in sorted(lines)), sep="\n  ")


def main() -> None:
    parser = Parser("ci/refresh", __doc__)
    parser.add_argument("--large", action="store_true",
                        help="also recount the large and huge models, in up to 8 GB")
    parser.add_argument("--seeds-only", action="store_true",
                        help="only strategies, draws or goals have changed, so keep "
                             "comparing the fingerprints of older traces")
    options, changes = parser.parse_args(), Changes()
    try:
        refresh(changes, options)
    except (building.Failed, NoReport, OSError) as error:
        parser.exit(2, f"ci/refresh: {error}\n")
    finally:
        show("Rewritten", changes.written)
        show("Repair by hand, as docs/contributing/README.md describes", changes.by_hand)
        show("Failures, which are never recorded", changes.failures)
    print(f"\n{len(changes.written)} files rewritten, {len(changes.by_hand)} to repair by hand, "
          f"{len(changes.failures)} failures")
    sys.exit(1 if changes.failures else 3 if changes.by_hand else 0)


if __name__ == "__main__":
    children.run_tool("ci/refresh", main)
