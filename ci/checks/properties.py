"""Runs every RapidCheck property of the tests with fresh seeds.

Each property gets an equal part of the time, in rounds of more and more cases.
A failure prints the command that repeats it. The last line is `N passed, N failed`.
"""

import argparse
import concurrent.futures
import dataclasses
import os
import pathlib
import re
import secrets
import shlex
import sys
import tempfile
import time
from collections.abc import Iterator

from harness.support import building, children, units
from harness.support.paths import ROOT
from harness.support.ran import call

TEST = re.compile(r"^(RC_GTEST_\w*PROP|(?:TYPED_)?TEST(?:_[FP])?)\(\s*(\w+),\s*(\w+)(.*?)^\}",
                  re.MULTILINE | re.DOTALL)
USE = re.compile(r"\bRC_GTEST_\w*PROP\(|\brc::check\(")
PASSED = re.compile(r"^\[  PASSED  \] [1-9]", re.MULTILINE)
FIRST_CASES = 100  # RapidCheck's default.
CASES_MAX = 200_000  # Of a round, which keeps a record of each case.
HANG_SECONDS = 600  # Beyond a property's part of the time.


@dataclasses.dataclass(frozen=True)
class Property:
    label: str
    name: str  # As a filter of GoogleTest.


def properties_in(file: pathlib.Path) -> Iterator[Property]:
    """Raises Failed if a property would be left out, or could not fail."""
    text, shown = file.read_text(), file.relative_to(ROOT)
    if USE.search(TEST.sub("", text)):
        raise building.Failed(f"{shown}: a property is outside of any test")
    if re.search(r"^\s*rc::check\(", text, re.MULTILINE):
        raise building.Failed(f"{shown}: the result of rc::check is ignored")
    for test in TEST.finditer(text):
        if USE.search(test[0]):
            package = next(one for one in shown.parents if (ROOT / one / "BUILD.bazel").exists())
            macro, suite, name, _ = test.groups()
            is_plain = macro in ("RC_GTEST_PROP", "TEST", "TEST_F")
            yield Property(f"//{package}:{file.stem}",
                           f"{suite}.{name}" if is_plain else f"*{suite}*.{name}*")


def all_properties() -> list[Property]:
    return [found for folder in ("raft", "invariants", "harness")
            for file in sorted((ROOT / folder).rglob("*.cc")) for found in properties_in(file)]


def check(one: Property, program: pathlib.Path, seed: int, seconds: float) -> tuple[bool, str]:
    """Returns whether it holds, and a report. Later rounds take the following seeds."""
    end, cases, total = time.monotonic() + seconds, FIRST_CASES, 0
    while cases >= FIRST_CASES:
        parameters = f"seed={seed} max_success={cases}"
        with tempfile.TemporaryDirectory() as scratch:
            ran = call(program, f"--gtest_filter={one.name}", seconds=seconds + HANG_SECONDS,
                       environment={"RC_PARAMS": parameters, "TEST_TMPDIR": scratch}, cwd=ROOT)
        if ran.code or not PASSED.search(ran.output):
            command = shlex.join((
                "bazel", "test", one.label, f"--test_filter={one.name}", "--test_timeout=3600",
                f"--test_env=RC_PARAMS={parameters}"))
            return False, f"{(ran.errors + ran.output)[-3000:]}\nfailed: {command}"
        total, seed = total + cases, seed + 1
        cases = min(int(cases * (end - time.monotonic()) / ran.seconds), 30 * cases, CASES_MAX)
    return True, f"{one.label} {one.name}: {total:,} cases"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--for", dest="seconds", type=units.seconds, required=True,
                        metavar="TIME", help="the total time, on all cores")
    options, jobs = parser.parse_args(), len(os.sched_getaffinity(0))
    try:
        properties = all_properties()
        labels, seed = sorted({one.label for one in properties}), secrets.randbits(48)
        print(f"{len(properties)} properties, from seed {seed}; building ...", flush=True)
        building.run("the tools", (ROOT / "ci/setup", "--build"))
        programs = dict(zip(labels, building.build(*labels)))
    except building.Failed as error:
        sys.exit(str(error))
    seconds, failed = options.seconds * min(jobs / len(properties), 1), 0
    with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
        for holds, report in pool.map(
                lambda one: check(one, programs[one.label], seed, seconds), properties):
            print(report, flush=True)
            failed += not holds
    print(f"{len(properties) - failed} passed, {failed} failed")
    sys.exit(failed > 0)


if __name__ == "__main__":
    children.run_tool("properties", main)
