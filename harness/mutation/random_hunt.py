"""`ci/hunt --random`: measures the harness on mutants that nobody chose."""

import argparse
import collections
import contextlib
import dataclasses
import json
import os
import pathlib
import tempfile
import time
from collections.abc import Callable, Sequence

from harness.mutation import engines, relink, scoreboard, token_mutants, workers
from harness.mutation.engines import Budget
from harness.mutation.hunt_tree import Built
from harness.mutation.hunting import KEPT, Hunt, say
from harness.mutation.planted_bugs import PlantedBug
from harness.mutation.token_mutants import Mutant
from harness.support import ran
from harness.support.building import Failed
from harness.support.paths import ROOT

PROGRAM = "//harness:raftproof"
DEFAULT_PATHS = ["raft/core"]
DEFAULT_ACTIONS = 20_000_000
# The tests of a folder that are not in the mutated file's own package.
FURTHER_TESTS = {
    "raft/core/": ["//raft:all", "//raft/behaviour:all"],
    "raft/durable/": ["//raft/durable/...", "//harness/durable:all"],
    "raft/cluster/node/": ["//harness/durable:recovery_test"],
}
TEST_SECONDS = 300
CAMPAIGN, TEST, SURVIVED = "campaign", "test", "survived"


@dataclasses.dataclass
class Result:
    path: str
    line: int
    change: str
    code: str
    outcome: str = SURVIVED  # Or what detected the mutant: CAMPAIGN or TEST.
    detail: str = ""         # The invariant, the test, or a survivor's patch.
    seconds: float = 0
    # Failures that the search met, and that also occur without the mutant.
    problems: list[str] = dataclasses.field(default_factory=list)


def sources_below(paths: Sequence[str]) -> list[str]:
    """Raises ValueError for a path without source files of the library."""
    sources: set[str] = set()
    for path in paths:
        target = pathlib.Path(path)
        target = (target if target.exists() else ROOT / path).resolve()
        found = [file.relative_to(ROOT).as_posix()
                 for file in (ROOT / "raft").rglob("*.cc")
                 if file.is_relative_to(target) and "testing" not in file.parts
                 and not file.stem.endswith(("_test", "_fuzz"))]
        if not found:
            raise ValueError(f"{path}: no source file of the library is there")
        sources.update(found)
    return sorted(sources)


def package_of(source: str) -> str:
    """The Bazel package of a source file, which may be in a subfolder."""
    return next(folder.as_posix() for folder in pathlib.Path(source).parents
                if (ROOT / folder / "BUILD.bazel").exists())


def patch_name(source: str, start: int | str, end: int | str) -> str:
    return f"{source.replace('/', '_')}_{start}_{end}.patch"


def forget_survivors(sources: Sequence[str]) -> None:
    """Removes the saved patches of these files, and keeps those of others."""
    for source in sources:
        for patch in (KEPT / "random").glob(patch_name(source, "*", "*")):
            patch.unlink()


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


def passes(label: str, program: pathlib.Path, seconds: float) -> bool:
    """Runs `program` as Bazel would run the test."""
    package, _, name = label.removeprefix("//").partition(":")
    runfiles = ROOT / "bazel-bin" / package / f"{name}.runfiles"
    workspace = next(folder for folder in runfiles.iterdir()
                     if (folder / package / name).exists())
    with tempfile.TemporaryDirectory() as scratch:
        # A shared test program selects its cases by the name that it is run as.
        link = pathlib.Path(scratch, name)
        link.symlink_to(program)
        (link.parent / "tmp").mkdir()
        done = ran.call("env", f"--chdir={workspace}", link, seconds=seconds,
                        environment={"TEST_TMPDIR": f"{scratch}/tmp",
                                     "TEST_SRCDIR": str(runfiles),
                                     "GTEST_FAIL_FAST": "1",
                                     "RC_PARAMS": "seed=1"})
    return bool(done.code == 0)


class RandomHunt:
    def __init__(self, options: argparse.Namespace, relinker: relink.Relinker,
                 tests: dict[str, list[str]]) -> None:
        """`tests` has the test labels of each package."""
        self.options = options
        self.relinker = relinker
        self.tests = tests
        self.hunt = Hunt(options, [], kept=KEPT / "random")
        self.hunt.plain = Built(relinker.program(PROGRAM))
        self.test_seconds: dict[str, float] = {}  # Without a mutant.

    def start_worker(self) -> Callable[[Mutant], Result | None]:
        """Gives a forked copy a folder of its own. Returns `judge`."""
        folder = pathlib.Path(tempfile.mkdtemp(dir=self.relinker.folder))
        self.relinker = relink.Relinker(self.relinker.plan, folder)
        engines.OUT = folder / "out"
        return self.judge

    def campaign(self, objects: dict[str, pathlib.Path]) -> str | None:
        """Returns the invariant that the default campaign finds violated."""
        if not all(self.relinker.is_linked(path, PROGRAM) for path in objects):
            return None
        budget = Budget(self.options.seconds,
                        self.options.actions or DEFAULT_ACTIONS)
        hunted = self.hunt.hunt_once(
            Built(self.relinker.link(PROGRAM, objects)),
            PlantedBug("random", pathlib.Path(), {}), scoreboard.CAMPAIGN, 1,
            budget)
        return hunted.result.invariant if hunted and hunted.result else None

    def time_limit(self, label: str) -> float:
        """Raises Failed if the test fails without a mutant."""
        if label not in self.test_seconds:
            began = time.monotonic()
            if not passes(label, self.relinker.program(label), TEST_SECONDS):
                raise Failed(f"{label} fails without a mutant")
            self.test_seconds[label] = time.monotonic() - began
        return 30 + 10 * self.test_seconds[label]

    def failing_test(self, path: str, compiled: pathlib.Path) -> str | None:
        programs: dict[pathlib.Path, pathlib.Path] = {}
        for label in self.tests[package_of(path)]:
            if not self.relinker.is_linked(path, label):
                continue
            original = self.relinker.program(label)
            if original not in programs:
                programs[original] = self.relinker.link(label, {path: compiled})
            if not passes(label, programs[original], self.time_limit(label)):
                return label
        return None

    def judge(self, mutant: Mutant) -> Result | None:
        """Returns None if the mutant does not compile or changes no code."""
        began = time.monotonic()
        path = mutant.path
        text = (ROOT / path).read_text()
        original = self.relinker.original(path)
        try:
            compiled = self.relinker.compile(path, mutant.mutated(text), "mutant")
        except Failed:
            return None
        if compiled.read_bytes() == original.read_bytes():
            return None
        line = mutant.line(text)
        result = Result(path, line, mutant.change(text),
                        text.splitlines()[line - 1].strip())
        if invariant := self.campaign({path: compiled}):
            result.outcome, result.detail = CAMPAIGN, invariant
        elif test := self.failing_test(path, compiled):
            result.outcome, result.detail = TEST, test
        else:
            name = patch_name(path, mutant.start, mutant.end)
            self.hunt.kept.mkdir(parents=True, exist_ok=True)
            (self.hunt.kept / name).write_text(mutant.patch(text))
            result.detail = str(self.hunt.kept / name)
        result.problems, self.hunt.wrong = self.hunt.wrong, []
        result.seconds = round(time.monotonic() - began, 1)
        return result


def summary(results: Sequence[Result], skipped: int, seed: int) -> str:
    counts = collections.Counter(result.outcome for result in results)
    lines = [f"{result.path}:{result.line}: {result.change}: {result.code}"
             for result in results if result.outcome == SURVIVED]
    return "\n".join([
        *(["Survivors:"] if lines else []), *lines,
        (f"Seed {seed}: {len(results)} mutants, {counts[CAMPAIGN]} detected by "
         f"the campaign, {counts[TEST]} only by unit tests, {counts[SURVIVED]} "
         f"survived. {skipped} more did not compile or changed no code.")])


def score(options: argparse.Namespace, hunt: RandomHunt,
          mutants: Sequence[Mutant]) -> int:
    """Judges mutants until there are enough results. Returns the exit code."""
    results: list[Result] = []
    skipped = 0
    problems: list[str] = []
    try:
        with contextlib.closing(workers.first_results(
                hunt.start_worker, mutants, options.random,
                jobs=len(os.sched_getaffinity(0)))) as judged:
            for result in judged:
                if result is None:
                    skipped += 1
                    continue
                results.append(result)
                problems += result.problems
                print(f"[{len(results)}/{options.random}] {result.path}:"
                      f"{result.line}: {result.change}: {result.outcome} "
                      f"({result.detail}, {result.seconds} s)", flush=True)
    except KeyboardInterrupt:
        problems.append("interrupted")
    except Failed as error:
        problems.append(str(error))
    if len(results) < options.random and not problems:
        say(f"these files have only {len(results)} mutants")
    print(summary(results, skipped, options.seed), *problems, sep="\n")
    if options.json:
        pathlib.Path(options.json).write_text(json.dumps(
            {"seed": options.seed, "skipped": skipped, "wrong": problems,
             "mutants": [dataclasses.asdict(each) for each in results]},
            indent=1))
    return 1 if problems else 0


def run(options: argparse.Namespace, sources: Sequence[str]) -> int:
    say("building the unmodified program and tests ...")
    packages = {package_of(source): source for source in sources}
    tests = {package: tests_of(source) for package, source in packages.items()}
    labels = sorted({label for each in tests.values() for label in each})
    plan = relink.build_and_plan([PROGRAM, *labels])
    forget_survivors(sources)
    with tempfile.TemporaryDirectory() as folder:
        relinker = relink.Relinker(plan, pathlib.Path(folder))
        built = [source for source in sources if source in relinker.units]
        for source in sorted(set(sources) - set(built)):
            say(f"{source}: left out: in neither the simulator nor a test")
        return score(options, RandomHunt(options, relinker, tests),
                     token_mutants.shuffled(ROOT, built, options.seed))
