"""Runs the C++ tests of a mutant's module, in programs with switched mutants."""

import pathlib
import tempfile
import time

from harness.mutation import relink, switches
from harness.mutation.sifting import Failure, Sieve
from harness.support import ran
from harness.support.building import Failed
from harness.support.paths import ROOT

# The tests of a folder that are not in the mutated file's own package.
FURTHER_TESTS = {
    "raft/core/": ["//raft:all", "//raft/behaviour:all"],
    "raft/durable/": ["//raft/durable/...", "//harness/durable:all"],
    "raft/cluster/node/": ["//harness/durable:recovery_test"],
}
TEST_SECONDS = 300


def package_of(source: str) -> str:
    """The Bazel package of a source file, which may be in a subfolder."""
    return next(folder.as_posix() for folder in pathlib.Path(source).parents
                if (ROOT / folder / "BUILD.bazel").exists())


def tests_of(source: str) -> list[str]:
    """The labels of the C++ tests of a source file's module."""
    patterns = [f"//{package_of(source)}:all"]
    for folder, further in FURTHER_TESTS.items():
        patterns += further if source.startswith(folder) else []
    tests = f"kind('cc_test|_linked_test', {' + '.join(patterns)})"
    labels = relink.bazel(
        "query", rf"attr(size, 'small|medium', {tests}) except "
        rf"attr(tags, '\bmanual\b', {tests}) except "
        rf"attr(args, '\[.+\]', {tests})").split()
    # The package's own tests are the likeliest to fail.
    own = patterns[0].removesuffix("all")
    return sorted(labels, key=lambda label: (not label.startswith(own), label))


def passes(label: str, program: pathlib.Path, built: pathlib.Path, names: list[str],
           seconds: float) -> bool:
    """Runs `program` with these mutants as Bazel would run the test that it has `built`."""
    package, _, name = label.removeprefix("//").partition(":")
    runfiles = built / package / f"{name}.runfiles"
    workspace = next(folder for folder in runfiles.iterdir()
                     if (folder / package / name).exists())
    with tempfile.TemporaryDirectory() as scratch:
        done = ran.call(program, seconds=seconds, cwd=workspace, environment={
            "TEST_TMPDIR": scratch, "TEST_SRCDIR": str(runfiles), "GTEST_FAIL_FAST": "1",
            "RC_PARAMS": "seed=1", **switches.environment(names)})
    return bool(done.code == 0)


class TestSearch:
    """`programs` are by label. `built` is Bazel's folder with the tests' runfiles."""

    def __init__(self, programs: dict[str, pathlib.Path], built: pathlib.Path) -> None:
        self.programs, self.built = programs, built
        self.seconds: dict[str, float] = {}  # Without a mutant.

    def search(self, label: str, sieve: Sieve, _: object) -> None:
        """Raises Failed if the test fails without a mutant."""
        if label not in self.seconds:
            began = time.monotonic()
            if not passes(label, self.programs[label], self.built, [], TEST_SECONDS):
                raise Failed(f"{label} fails without a mutant")
            self.seconds[label] = time.monotonic() - began

        def fails(some: list[str]) -> bool:
            return bool(some) and not passes(label, self.programs[label], self.built, some,
                                             20 + 10 * self.seconds[label])

        while fails(sieve.active):
            sieve.blame(Failure(label, label, fails))
