"""The stages that random mutants go through, until one detects them."""

import contextlib
import dataclasses
import functools
import itertools
import math
import os
import pathlib
import time
from collections.abc import Callable, Iterator, Sequence

from harness.campaign import goals
from harness.campaign.campaign import Plan
from harness.campaign.engines import table
from harness.campaign.engines.engine import Engine
from harness.campaign.engines.strategies import MIXED, NODE, SERVER
from harness.campaign.program import Program
from harness.campaign.store import Store
from harness.mutation import switches, workers
from harness.mutation.contenders import FUZZ_FLAGS
from harness.mutation.sampling.unit_tests import TestSearch
from harness.mutation.search import CampaignSearch
from harness.mutation.sifting import Failure, Search, Sieve, sift
from harness.support.building import Failed

WATCHDOG = ("--watchdog", "3")  # Many mutants loop for ever. A server's action may take longer.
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
class Done:
    detected: dict[str, tuple[str, str]] = dataclasses.field(default_factory=dict)  # Engine, detail.
    problems: list[str] = dataclasses.field(default_factory=list)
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
    """Runs tasks in a process of its own. `kept` gets the failures of the unmodified code."""

    def __init__(self, programs: Programs, folder: pathlib.Path, kept: pathlib.Path,
                 seconds: float, actions: int) -> None:
        self.programs, self.folder, self.kept = programs, folder, kept
        self.seconds, self.actions = seconds, actions
        self.program = Program(programs.raftproof)
        self.rows = table.rows(self.program)
        self.common_goals: dict[str, set[str]] = {}

    def __call__(self, task: Task) -> Done:
        done, began = Done(), time.monotonic()
        for search, plan in self.searches(task, done):
            if names := [name for name in task.names if name not in done.detected]:
                sieve = sift(names, search, plan)
                done.detected |= {name: (one.engine, one.detail) for name, one in sieve.found.items()}
                done.problems += [failure.problem(self.kept) for failure in sieve.unmodified[:1]]
        done.seconds = time.monotonic() - began
        return done

    def searches(self, task: Task, done: Done) -> Iterator[tuple[Search, Plan]]:
        """The later stages have other seeds than the brief trials."""
        if task.stage == SIMULATED:
            yield self.campaign(task.engines), Plan(self.seconds, start=2, actions=self.actions)
            return
        for engine in task.engines:
            if task.stage == BRIEF:
                yield self.brief(engine, done), Plan(BRIEF_SECONDS, start=1, runs=BRIEF_RUNS[engine])
            elif engine in self.programs.properties:
                yield self.campaign([engine]), Plan(self.seconds, start=2)
            elif task.stage == FUZZED:
                yield self.campaign([engine]), Plan(max(min(FUZZ_SECONDS_MAX, self.seconds / 10), 1), start=2)
            else:
                yield functools.partial(self.programs.tests.search, engine), Plan(math.inf)

    def campaign(self, names: Sequence[str]) -> Callable[[Sieve, Plan], dict[str, int]]:
        """A search for which a missed required goal is a failure too. It returns the goals' counts."""
        tests = {label: path for each in self.programs.properties.values() for label, path in each.items()}

        def engines(store: Store) -> list[Engine]:
            return [self.rows[name].make(table.Context(
                self.program, store, ["--until-violation", *WATCHDOG * (name != SERVER)],
                FUZZ_FLAGS, self.programs.fuzzers | tests)) for name in names]

        def search(sieve: Sieve, plan: Plan) -> dict[str, int]:
            group = sieve.active
            run = CampaignSearch(self.program, engines, self.folder, WATCHDOG)(sieve, plan)
            if gap := next(iter(goals.LeftOut([run]).required()), None):
                # Otherwise a mutant that has left the group may be the cause.
                if sieve.active == group:
                    sieve.blame(Failure(gap.backend, f"goal not reached: {gap.goal}"))
                sieve.postpone(sieve.active if not sieve.unmodified else [])
            return dict(run["milestones"])

        return search

    def brief(self, engine: str, done: Done) -> Search:
        def search(sieve: Sieve, plan: Plan) -> None:
            if engine not in self.common_goals:
                reached = self.campaign([engine])(plain := Sieve(), dataclasses.replace(plan))
                if plain.unmodified:
                    raise Failed(plain.unmodified[0].problem(self.kept))
                self.common_goals[engine] = {goal for goal in reached if reached[goal] >= COMMON_GOAL_TIMES}
            reached = self.campaign([engine])(sieve, plan)
            done.silences |= not sieve.found and not self.common_goals[engine] <= reached.keys()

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
            with contextlib.closing(workers.results_of(make_worker, tasks, len(os.sched_getaffinity(0)))) as results:
                for task, done in zip(tasks, results):
                    self.alone.update(task.names if done.silences else ())
                    # Another fuzz target may have detected it meanwhile.
                    done.detected = {name: how for name, how in done.detected.items()
                                     if self.left.pop(name, None)}
                    yield task, done
