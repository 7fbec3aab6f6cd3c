"""`ci/hunt --random`: measures the harness on mutants that nobody chose."""

import argparse
import collections
import dataclasses
import json
import pathlib
import tempfile
from collections.abc import Sequence

from harness.campaign.build import FOR_CAMPAIGNS
from harness.campaign.engines import table, targets
from harness.campaign.engines.strategies import MIXED, SERVER
from harness.campaign.program import Program
from harness.mutation import switches
from harness.mutation.relink import Build
from harness.mutation.sampling import sample, stages, unit_tests
from harness.mutation.search import cpu_seconds, say
from harness.support import library_sources, token_mutants
from harness.support.building import Failed
from harness.support.paths import ROOT

KEPT = ROOT / "out/hunt/random"
DEFAULT_PATHS = ["raft/core"]
SECONDS = 30  # For each group, unless there is a limit on actions.
SERVERS = f"{FOR_CAMPAIGNS}_server"
CAMPAIGN, TEST, SURVIVED = "campaign", "test", "survived"


@dataclasses.dataclass
class Result:
    path: str
    line: int
    change: str
    code: str
    repeat: int              # See sample.sites_of.
    outcome: str = SURVIVED  # Or what detected the mutant: CAMPAIGN or TEST.
    engine: str = ""         # For CAMPAIGN.
    detail: str = ""         # The invariant, the test, or a survivor's patch.
    seconds: float = 0       # Its share of the searches.
    # Failures that the search met, and that also occur without the mutant.
    problems: list[str] = dataclasses.field(default_factory=list)


def sources_below(paths: Sequence[str]) -> list[str]:
    """Raises ValueError for a path without source files of the library."""
    sources: set[str] = set()
    for path in paths:
        target = pathlib.Path(path)
        if not (found := library_sources.below((target if target.exists() else ROOT / path).resolve())):
            raise ValueError(f"{path}: no source file of the library is there")
        sources.update(found)
    return sorted(sources)


def earlier_mutants(report: str) -> list[token_mutants.Mutant]:
    """Raises ValueError."""
    try:
        return list(sample.same_as(json.loads(pathlib.Path(report).read_text())["mutants"]))
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise ValueError(f"{report}: not a report of `ci/hunt --random --json`: {error}") from None


def patch_name(source: str, start: int | str, end: int | str) -> str:
    return f"{source.replace('/', '_')}_{start}_{end}.patch"


def forget_survivors(sources: Sequence[str]) -> None:
    """Removes the saved patches of these files, and keeps those of others."""
    for source in sources:
        for patch in KEPT.glob(patch_name(source, "*", "*")):
            patch.unlink()


class Builds:
    """The unmodified programs of the selected engines, and of the sources' tests."""

    def __init__(self, options: argparse.Namespace, sources: Sequence[str]) -> None:
        self.simulators = Build((FOR_CAMPAIGNS, SERVERS), "opt")
        program = Program(self.simulators.program(FOR_CAMPAIGNS))
        self.rows = table.rows(program)
        names = options.engines or [table.ALL]
        self.engines = table.expand(self.rows, [one for name in names for one in (
            table.offered(self.rows, program) if name == table.ALL else [name])])
        if afl := [name for name in self.engines if name.endswith("-afl")]:
            raise table.Unknown(f"--random cannot build {', '.join(afl)}")
        self.fuzzers: dict[str, Build] = {}
        for config, wanted in targets.by_config(name for name in self.engines if self.rows[name].label).items():
            self.fuzzers |= dict.fromkeys(wanted, Build(
                (self.rows[name].label for name in wanted), config.removeprefix("--config=")))
        packages = {unit_tests.package_of(source): source for source in sources}
        self.test_labels = {package: unit_tests.tests_of(source) for package, source in packages.items()}
        # Also without their stage: only they compile the files that no engine links.
        self.properties = {name: self.rows[name].test_labels() for name in self.engines if self.rows[name].runs_tests}
        self.tests = Build(label for each in (*self.test_labels.values(), *self.properties.values())
                           for label in each)

    def all(self) -> list[Build]:
        return [self.tests, self.simulators, *self.fuzzers.values()]

    def engines_with(self, source: str) -> list[str]:
        def links(name: str) -> bool:
            if name in self.fuzzers:
                return self.fuzzers[name].has(self.rows[name].label, source)
            if name in self.properties:
                return any(self.tests.has(label, source) for label in self.properties[name])
            return self.simulators.has(SERVERS if name == SERVER else FOR_CAMPAIGNS, source)

        found = list(filter(links, self.engines))
        # The brief trial stands for all strategies.
        return found + [MIXED] * bool(set(found) & set(table.members(self.rows, table.STRATEGIES)))

    def switched(self, drawn: sample.Sample, with_tests: bool) -> stages.Programs:
        texts = switches.rewritten(drawn.switches, ROOT)
        paths = {name: mutant.path for name, mutant in drawn.mutants.items()}
        engines_of = {name: self.engines_with(path) for name, path in paths.items()}
        tests_of = {name: [label for label in self.test_labels[unit_tests.package_of(path)]
                           if with_tests and self.tests.has(label, path)] for name, path in paths.items()}
        reached = set().union(*engines_of.values())
        fuzzers: dict[str, pathlib.Path] = {}
        for build in set(self.fuzzers.values()):
            names = [name for name in self.fuzzers if self.fuzzers[name] is build and name in reached]
            linked = build.link(texts, (self.rows[name].label for name in names))
            fuzzers |= {name: linked[self.rows[name].label] for name in names}
        labels = set().union(*tests_of.values())
        properties = {label for each in self.properties.values() for label in each
                      if any(self.tests.has(label, path) for path in paths.values())}
        tests = self.tests.link(texts, labels | properties) if labels | properties else {}
        return stages.Programs(
            self.simulators.link(texts, self.simulators.labels)[FOR_CAMPAIGNS], dict(sorted(fuzzers.items())),
            unit_tests.TestSearch(tests, self.tests.plan.programs),
            [name for name in self.engines if not self.rows[name].has_programs], engines_of, tests_of,
            {name: {label: tests[label] for label in each if label in properties}
             for name, each in self.properties.items() if name in reached})


def summary(results: Sequence[Result], skipped: int, seed: int) -> str:
    counts = collections.Counter(result.outcome for result in results)
    engines = collections.Counter(result.engine for result in results if result.engine)
    lines = [f"{result.path}:{result.line}: {result.change}: {result.code}"
             for result in results if result.outcome == SURVIVED]
    return "\n".join([
        *(["Survivors:"] if lines else []), *lines,
        *([f"First detected by: {', '.join(f'{name} {times}' for name, times in engines.most_common())}"]
          if engines else []),
        (f"Seed {seed}: {len(results)} mutants, {counts[CAMPAIGN]} detected by "
         f"the engines, {counts[TEST]} only by unit tests, {counts[SURVIVED]} "
         f"survived. {skipped} more did not compile or are outside functions.")])


def keep_survivor(mutant: token_mutants.Mutant) -> str:
    """Returns the path of its patch."""
    path = KEPT / patch_name(mutant.path, mutant.start, mutant.end)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(mutant.patch((ROOT / mutant.path).read_text()))
    return str(path)


def score(options: argparse.Namespace, drawn: sample.Sample, programs: stages.Programs,
          folder: pathlib.Path) -> int:
    """Returns the exit code. An unfinished run reports only the detected mutants."""
    results = {name: Result(**sample.sites_of(mutant.path)[mutant]) for name, mutant in drawn.mutants.items()}
    problems: list[str] = []
    staged, began, stage = stages.Stages(programs, drawn.switches), cpu_seconds(), ""
    try:
        for task, done in staged.run(
                lambda: stages.Worker(programs, folder, KEPT, options.seconds, options.actions)):
            if stage != (stage := task.stage):
                say(f"{stage} ...")
            problems += done.problems
            for name in task.names:
                results[name].seconds = round(results[name].seconds + done.seconds / len(task.names), 2)
                results[name].problems += done.problems
            for name, (engine, detail) in done.detected.items():
                result = results[name]
                result.detail = detail
                result.outcome, result.engine = (TEST, "") if stage == stages.TESTED else (CAMPAIGN, engine)
                print(f"{result.path}:{result.line}: {result.change}: {result.engine or TEST} ({detail})",
                      flush=True)
        for name in staged.left:
            results[name].detail = keep_survivor(drawn.mutants[name])
    except (KeyboardInterrupt, Failed) as error:
        problems.append(str(error) or "interrupted")
        results = {name: result for name, result in results.items() if name not in staged.left}
    detected = sum(result.outcome == CAMPAIGN for result in results.values())
    if 100 * detected < options.floor * len(drawn.mutants):
        problems.append(f"the engines detected {detected} of {len(drawn.mutants)} mutants, "
                        f"less than the floor of {options.floor}%")
    searched = round(cpu_seconds() - began)
    say(f"the searches took {searched} CPU s; {len(staged.alone)} mutants silenced a goal and ran alone")
    print(summary(list(results.values()), drawn.skipped, options.seed), *problems, sep="\n")
    if options.json:
        pathlib.Path(options.json).write_text(json.dumps(
            {"seed": options.seed, "skipped": drawn.skipped, "wrong": problems, "cpu_seconds": searched,
             "mutants": [dataclasses.asdict(each) for each in results.values()]}, indent=1))
    return 1 if problems else 0


def run(options: argparse.Namespace, candidates: Sequence[token_mutants.Mutant]) -> int:
    """Raises Failed or table.Unknown."""
    sources = sorted({mutant.path for mutant in candidates})
    say("building the unmodified programs and tests ...")
    builds = Builds(options, sources)
    built = {source for source in sources if any(source in one.units for one in builds.all())}
    for source in sorted(set(sources) - built):
        say(f"{source}: left out: in neither an engine nor a test")
    say("building the mutants ...")
    drawn = sample.Sample((mutant for mutant in candidates if mutant.path in built), options.random, builds.all())
    if len(drawn.mutants) < options.random:
        say(f"there are only {len(drawn.mutants)} mutants")
    programs = builds.switched(drawn, with_tests=not options.no_tests)
    forget_survivors(sources)
    with tempfile.TemporaryDirectory() as folder:
        return score(options, drawn, programs, pathlib.Path(folder))
