"""Checks that each regression scenario fails on the mutant that has its name."""

import re
import tempfile
from collections.abc import Sequence

from harness.mutation import relink, switches
from harness.mutation.mutant_programs import MutantPrograms
from harness.mutation.planted_bugs import PlantedBug
from harness.support.paths import ROOT
from harness.support.ran import call

LABEL = "//harness/scenario/tests:scenarios_test"
PROGRAM = ROOT / "bazel-bin/harness/scenario/tests/scenarios_test"
FIGURE_8 = {"commits_older_terms_by_counting": ["Example.Figure8/0", "Example.Figure8/1"]}


def problems_by_test(bugs: Sequence[PlantedBug]) -> dict[str, str]:
    """The text is empty for a test that finds its mutant. Raises building.Failed."""
    relink.bazel("build", LABEL)
    listed = call(PROGRAM, "--gtest_list_tests", "--gtest_filter=Regression.*",
                  seconds=60).output.split()
    tests = {test: bug for bug in bugs for test in FIGURE_8.get(bug.name, [])}
    tests |= {f"Regression.{name}": bug for bug in bugs
              if (name := bug.name.title().replace("_", "")) in listed}
    if not tests:
        return {}
    mutants, problems = MutantPrograms().add(relink.Build([LABEL]), tests.values()), {}
    for test, bug in tests.items():
        problems[test] = mutants.broken.get(bug.name, "")
        if program := mutants.programs.get(bug.name):
            with tempfile.TemporaryDirectory() as folder:
                ran = call(program.path, f"--gtest_filter={test}", seconds=300,
                           environment=switches.environment(program.mutants)
                           | {"TEST_UNDECLARED_OUTPUTS_DIR": folder})
            if ran.code != 1 or not re.search(r"\w+ violated at action", ran.output):
                problems[test] = "it violates no invariant"
    return problems
