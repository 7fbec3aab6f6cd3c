"""The stages that random mutants go through, until one detects them."""

import contextlib
import dataclasses
import itertools
import os
import pathlib
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence

from harness.campaign.campaign import Plan
from harness.campaign.engines.strategies import MIXED, NODE, SERVER
from harness.mutation import switches, workers
from harness.mutation.sampling.engine_search import EngineSearch
from harness.mutation.sampling.sifting import Failure, Search, Sifted, sift
from harness.mutation.sampling.unit_tests import TestSearch
from harness.support.building import Failed

BRIEF_RUNS = {NODE: 25, MIXED: 50, SERVER: 2}
BRIEF_SECONDS = 20  # A limit for mutants that make runs slow.
# A goal is silenced if the same runs reach it this often without the mutant.
COMMON_GOAL_TIMES = 30
SIMULATED_GROUP, FUZZED_GROUP, TESTED_GROUP = 12, 48, 8  # Mutants, at most.
FUZZ_SECONDS_MAX = 3  # For each group and target. Never more than a tenth of --for.
BRIEF, SIMULATED, FUZZED, TESTED = "brief trials", "groups", "fuzz targets and properties", "unit tests"


@dataclasses.dataclass
class Task:
    stage: str
    names: list[str]
    engines: Sequence[str]  # Or the labels of tests.


@dataclasses.dataclass
class Done(Sifted):
    silences: bool = False
    seconds: float = 0


@dataclasses.dataclass
class Programs:
    raftproof: pathlib.Path
    fuzzers: dict[str, pathlib.Path]
    tests: TestSearch
    simulators: list[str]  # The selected engines that run in `raftproof`.
    # For a mutant's name: the engines, or the labels of its module's tests, that link it.
    engines_of: dict[str, list[str]]
    tests_of: dict[str, list[str]]
    # For each engine of properties, the tests with a mutant.
    properties: dict[str, dict[str, pathlib.Path]] = dataclasses.field(default_factory=dict)


class Worker:
    """Runs tasks in a process of its own."""

    def __init__(self, programs: Programs, folder: pathlib.Path, seconds: float, actions: int) -> None:
        self.programs, self.seconds, self.actions = programs, seconds, actions
        tests = {label: path for each in programs.properties.values() for label, path in each.items()}
        self.engines = EngineSearch(programs.raftproof, programs.fuzzers | tests,
                                    pathlib.Path(tempfile.mkdtemp(dir=folder)))
        self.common_goals: dict[str, set[str]] = {}

    def __call__(self, task: Task) -> Done:
        done, began = Done(), time.monotonic()
        for search, seconds in self.searches(task, done):
            sift([name for name in task.names if name not in done.detected], search, seconds, done)
        done.seconds = time.monotonic() - began
        return done

    def searches(self, task: Task, done: Done) -> Iterator[tuple[Search, float]]:
        if task.stage == SIMULATED:
            yield self.campaigns(task.engines, self.actions), self.seconds
            return
        for engine in task.engines:
            if task.stage == BRIEF:
                yield self.brief(engine, done), BRIEF_SECONDS
            elif engine in self.programs.properties:
                yield self.campaigns([engine], 0), self.seconds
            elif task.stage == FUZZED:
                yield self.campaigns([engine], 0), max(min(FUZZ_SECONDS_MAX, self.seconds / 10), 1)
            else:
                yield self.test(engine), float("inf")

    def campaigns(self, engines: Sequence[str], actions: int) -> Search:
        """Each search after a failure has other seeds than the brief trial and those before."""
        seeds = itertools.count(2)
        return lambda names, seconds: self.engines.run(
            names, engines, Plan(seconds, start=next(seeds), actions=actions))[0]

    def test(self, label: str) -> Search:
        return lambda names, _: self.programs.tests.run(label, names)

    def brief(self, engine: str, done: Done) -> Search:
        def trial(names: list[str]) -> tuple[Failure | None, dict[str, int]]:
            failure, run = self.engines.run(
                names, [engine], Plan(BRIEF_SECONDS, start=1, runs=BRIEF_RUNS[engine]))
            return failure, run["milestones"]

        def search(names: list[str], _: float) -> Failure | None:
            if engine not in self.common_goals:
                failure, reached = trial([])
                if failure:
                    raise Failed(f"{engine}: {failure.detail} is also violated without the mutant")
                self.common_goals[engine] = {goal for goal in reached if reached[goal] >= COMMON_GOAL_TIMES}
            failure, reached = trial(names)
            done.silences |= not failure and not self.common_goals[engine] <= reached.keys()
            return failure

        return search


class Stages:
    def __init__(self, programs: Programs, switched: dict[str, switches.Switch]) -> None:
        self.programs, self.left = programs, dict(switched)
        self.alone: set[str] = set()  # They could hide the other mutants of a group.

    def groups(self, names: Sequence[str], size_max: int) -> list[list[str]]:
        together = {name: self.left[name] for name in names if name not in self.alone}
        return [*switches.groups(together, size_max), *([name] for name in names if name in self.alone)]

    def tasks(self, stage: str) -> Iterator[Task]:
        """For the mutants that are left."""
        programs = self.programs
        simulated = [name for name in self.left if set(programs.engines_of[name]) & set(programs.simulators)]
        if stage == BRIEF:
            for name in simulated:
                linked = [engine for engine in BRIEF_RUNS if engine in programs.engines_of[name]]
                yield Task(stage, [name], [engine for engine in linked if engine != SERVER] or linked)
        elif stage == SIMULATED:
            # The mutants of the transport and the service need only the server simulation.
            for engines in dict.fromkeys(tuple(self.simulators_of(name)) for name in simulated):
                names = [name for name in simulated if tuple(self.simulators_of(name)) == engines]
                yield from (Task(stage, group, engines) for group in self.groups(names, SIMULATED_GROUP))
        elif stage == FUZZED:
            # These targets count no goals, and the simulators have run those mutants alone.
            for target, is_alone in itertools.product((*programs.fuzzers, *programs.properties), (False, True)):
                part = {name: switch for name, switch in self.left.items()
                        if target in programs.engines_of[name] and (name in self.alone) == is_alone}
                yield from (Task(stage, group, [target]) for group in switches.groups(part, FUZZED_GROUP))
        else:
            for labels in dict.fromkeys(tuple(programs.tests_of[name]) for name in self.left):
                tested = [name for name in self.left if labels and tuple(programs.tests_of[name]) == labels]
                yield from (Task(stage, group, labels) for group in self.groups(tested, TESTED_GROUP))

    def simulators_of(self, name: str) -> list[str]:
        return [engine for engine in self.programs.simulators if engine in self.programs.engines_of[name]]

    def run(self, make_worker: Callable[[], Worker]) -> Iterator[tuple[Task, Done]]:
        """Raises Failed if a worker is killed, or if the unmodified code fails a brief trial."""
        for stage in BRIEF, SIMULATED, FUZZED, TESTED:
            tasks = list(self.tasks(stage))
            with contextlib.closing(workers.first_results(
                    make_worker, tasks, len(tasks), jobs=len(os.sched_getaffinity(0)))) as results:
                for task, done in zip(tasks, results):
                    assert done is not None
                    self.alone.update(task.names if done.silences else ())
                    # Another fuzz target may have detected it meanwhile.
                    done.detected = {name: how for name, how in done.detected.items()
                                     if self.left.pop(name, None)}
                    yield task, done
