"""Runs C++ tests on mutants: `ci/hunt --tests`.

The test that a patch names must fail on it. A canary must pass on its mutant.
All mutants are compiled once, behind switches, and linked into each test program.
"""

import dataclasses
import pathlib
import tempfile
from collections.abc import Iterator, Sequence

from harness.mutation import explore, switches
from harness.mutation.planted_bugs import PlantedBug
from harness.mutation.relink import Build
from harness.mutation.threads import map_in_threads
from harness.support.building import Failed
from harness.support.paths import ROOT
from harness.support.ran import Ran, call

SECONDS_MAX = 300
# The canary explores a model several times. `ci/nightly --only models` checks these.
SLOW_MODELS = ("appends_after_a_compaction_are_unchecked",)


@dataclasses.dataclass
class MutantTest:
    mutant: str
    label: str
    arguments: tuple[str, ...] = ()
    environment: dict[str, str] = dataclasses.field(default_factory=dict)
    failure: str = ""  # A part of the expected failure. Empty if the test must pass.

    def problem(self, ran: Ran) -> str:
        output = ran.output + ran.errors
        if ran.seconds >= SECONDS_MAX:
            return f"it did not end within {SECONDS_MAX} s"
        if not self.failure:
            return f"it fails:\n{output[-3000:]}" if ran.code else ""
        if not ran.code:
            return "it passes"
        if self.failure not in output:
            return f"it does not report '{self.failure}':\n{output[-3000:]}"
        return ""


def canary(test: str, mutant: str, **values: object) -> MutantTest:
    return MutantTest(mutant, f"//harness/canary:{test}", environment={
        f"CANARY_{name.upper()}": str(value) for name, value in values.items()})


def canaries() -> Iterator[MutantTest]:
    yield canary("canary_test", "votes_for_any_log", invariant="elected_by_its_log", runs=40)
    yield canary("canary_test", "heartbeat_answers_do_not_resume_probing",
                 invariant="progress", runs=40)
    yield canary("plain_crash_test", "log_cut_tail_not_zeroed",
                 trace="corpus/traces/log_cut_tail_not_zeroed.textproto")
    for trace in sorted(ROOT.glob("corpus/minimize/*.textproto")):
        yield canary("minimize_test", trace.stem, trace=trace)
    for model in explore.models_in("bugs"):
        if model.stem not in SLOW_MODELS:
            yield canary("explore_test", explore.header(model, "bug"), model=model)


def named_test(bug: PlantedBug) -> MutantTest:
    label = bug.header["test"]
    name = label.partition(":")[2]
    argument = (f"corpus/fuzz/{name.removesuffix('_fuzz')}" if name.endswith("_fuzz")
                else f"--gtest_filter={bug.header.get('filter', '*')}")
    return MutantTest(bug.name, label, (argument,), failure=bug.header["reports"])


def run(test: MutantTest, program: pathlib.Path) -> bool:
    with tempfile.TemporaryDirectory() as scratch:
        ran = call(program, *test.arguments, seconds=SECONDS_MAX, cwd=ROOT, environment={
            "TEST_TMPDIR": scratch, "TEST_UNDECLARED_OUTPUTS_DIR": scratch,
            "RC_PARAMS": "seed=1", **switches.environment([test.mutant]), **test.environment})
    if problem := test.problem(ran):
        print(f"failed: {test.label} on {test.mutant}: {problem}", flush=True)
    return not problem


def check(bugs: Sequence[PlantedBug]) -> int:
    """Returns the exit code. Raises Failed."""
    if errors := [error for bug in bugs for error in bug.untested(ROOT)]:
        raise Failed("\n".join(errors))
    by_name = {bug.name: bug for bug in bugs}
    tests = [test for test in canaries() if test.mutant in by_name]
    tests += [named_test(bug) for bug in bugs if "test" in bug.header]
    if not tests:
        print("ci/hunt: none of these mutants has a test")
        return 2
    print(f"building the mutants of {len(tests)} tests ...", flush=True)
    switched = switches.switches_of((by_name[test.mutant] for test in tests), ROOT)
    build = Build(test.label for test in tests)
    programs = build.link(switches.rewritten(switched, ROOT), build.labels)
    passed = sum(map_in_threads(lambda test: run(test, programs[test.label]), tests))
    print(f"{passed} passed, {len(tests) - passed} failed")
    return int(passed < len(tests))
