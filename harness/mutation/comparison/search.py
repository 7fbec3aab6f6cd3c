"""One engine's search for a group of mutants, from one seed and a new store."""

import dataclasses
import itertools
import pathlib
import resource
import tempfile
import time
from collections.abc import Mapping

from harness.campaign.campaign import Campaign, Plan
from harness.campaign.engines import choose, table
from harness.campaign.engines.engine import Budget, Engine, Outcome, last_words
from harness.campaign.engines.libfuzzer_log import SEARCHED, UNITS
from harness.campaign.engines.models import EXPLORE, Explorer
from harness.campaign.engines.strategies import NodeStrategy
from harness.campaign.program import Program
from harness.campaign.slices import Slice
from harness.campaign.store import Store
from harness.mutation.comparison.attribution import Mutants
from harness.mutation.comparison.costs import Trial, Work
from harness.mutation.engines import (
    CAMPAIGN,
    LIBFUZZER,
    SCHEDULES,
    UNTIL_VIOLATION,
)
from harness.support import crash_report
from harness.support.building import Failed

BASELINE = "baseline"
# Their shares of the actions, which are about those of the default campaign.
FUZZERS = {SCHEDULES: 7 / 8, "node_fuzz": 1 / 8}
STEPS = 2000  # Of a run. A process that crashes does not report its actions.


@dataclasses.dataclass
class Programs:
    """Builds with switched mutants."""
    raftproof: Program
    binaries: Mapping[str, pathlib.Path]  # As in table.Context.
    is_older: bool = False  # Its default campaign is the baseline.


@dataclasses.dataclass
class Search:
    programs: Programs
    engine: str
    mutants: list[str]
    seed: int
    actions: int
    seconds: float
    out: pathlib.Path  # Holds the last failure.

    def switch_on(self) -> Mutants:
        return Mutants(self.programs.raftproof.path, self.mutants, self.out,
                       self.programs.is_older)

    def run(self, trial: Trial) -> None:
        """Adds its results. Raises Failed or FailsWithoutMutants."""
        with tempfile.TemporaryDirectory() as folder:
            tally = (fuzz if self.engine in LIBFUZZER else campaign)(
                self, pathlib.Path(folder))
        trial.work |= dict.fromkeys(self.mutants, tally.work) | tally.found
        trial.found |= set(tally.found)
        trial.unattributed += tally.unattributed


@dataclasses.dataclass
class Tally:
    work: Work = dataclasses.field(default_factory=Work)
    found: dict[str, Work] = dataclasses.field(default_factory=dict)
    unattributed: int = 0


def cpu_seconds() -> float:
    """Of this process, and of the children that have ended."""
    children = resource.getrusage(resource.RUSAGE_CHILDREN)
    return time.process_time() + children.ru_utime + children.ru_stime


class Watch:
    """Watches a campaign with one job, in the place of progress.Progress."""

    def __init__(self, mutants: Mutants) -> None:
        self.mutants, self.tally = mutants, Tally()
        self.counted = cpu_seconds()

    def slice(self, running: Campaign, piece: Slice, outcome: Outcome) -> None:
        tally, paused = self.tally, time.monotonic()
        tally.work = tally.work.plus(outcome.actions, cpu_seconds() - self.counted)
        found = None
        if crash := crash_report.parse(outcome.died):
            runs = crash.seed + 1 - piece.budget.seeds[0]
            tally.work = tally.work.plus(runs * STEPS, 0)
            found = self.mutants.blame_crash([*crash.arguments, "--no-minimize"])
        elif outcome.died and isinstance(piece.engine, Explorer):
            # It does not report how far it came, so its whole budget counts.
            tally.work = tally.work.plus(piece.budget.actions, 0)
            found = self.mutants.blame_crash([
                EXPLORE, *piece.engine.search(*piece.budget.seeds), "--jobs", "1",
                "--transitions", str(piece.budget.actions)])
        elif outcome.died:
            raise Failed(f"{piece.engine.name}: {outcome.died}")
        elif outcome.falls:
            found = self.mutants.blame_trace(outcome.falls[0].exhibit)
        if found:
            tally.found[found] = tally.work
        tally.unattributed = self.mutants.unattributed
        if not self.mutants.active:
            running.plan.seconds = 0
        running.began += time.monotonic() - paused
        self.counted = cpu_seconds()

    def fell(self, *_: object) -> None:
        """`slice` gets the violation too."""

    def tick(self, _: Campaign) -> None:
        """A search is too short to show progress."""


def engines_of(search: Search, store: Store) -> list[Engine]:
    program = search.programs.raftproof
    context = table.Context(program, store, UNTIL_VIOLATION,
                            binaries=search.programs.binaries)
    if search.engine == CAMPAIGN or search.programs.is_older:
        return list(choose.default_engines(context, print))
    if search.engine == EXPLORE:
        return [Explorer(None, program)]
    rows = {**table.simulator_rows(program), **table.command_rows()}
    if search.engine != BASELINE:
        return [rows[search.engine].make(context)]
    return [*(rows[name].make(context)
              for name in table.members(rows, table.STRATEGIES)),
            NodeStrategy(program, UNTIL_VIOLATION)]


def campaign(search: Search, folder: pathlib.Path) -> Tally:
    store, mutants = Store(folder), search.switch_on()
    engines = engines_of(search, store)
    watch = Watch(mutants)
    running = Campaign(
        store, Plan(search.seconds, start=search.seed, actions=search.actions),
        engines, search.programs.raftproof.build, watch)
    running.run()
    running.close()
    if running.failed.get("store"):
        raise Failed(running.failed["store"])
    if running.stopped:
        raise KeyboardInterrupt
    return watch.tally


def fuzz_target(search: Search, target: str, folder: pathlib.Path) -> Tally:
    """After a failure the fuzzer starts again. Reloading its corpus is free."""
    mutants, tally = search.switch_on(), Tally()
    corpus = folder / target
    corpus.mkdir()
    for start in itertools.count(search.seed << 16):
        left = int(FUZZERS[target] * search.actions - tally.work.actions)
        seconds = FUZZERS[target] * search.seconds - tally.work.cpu_seconds
        if left <= 0 or seconds <= 0 or not mutants.active:
            break
        fuzzer = table.libfuzzer(target, table.Context(
            binaries=search.programs.binaries, fuzz_flags=[
                f"--actions={left}", *LIBFUZZER[search.engine], str(corpus)]))
        fuzzer.seeds = None
        piece = Slice(fuzzer, Budget(seconds, [start, start + 1]), folder / "slice")
        ran = piece.wait()
        failure = next((path for path in piece.folder.glob("fell-*")
                        if "-slow-unit-" not in path.name), None)
        if said := SEARCHED.search(ran.errors):
            tally.work = tally.work.plus(int(said["actions"]), float(said["seconds"]))
        elif failure and (runs := UNITS.search(ran.errors)):
            tally.work = tally.work.plus(int(runs[1]) * STEPS, ran.seconds)
        else:
            raise Failed(f"{target}: {last_words(piece.folder)}")
        if failure is None:
            break
        (corpus / failure.name.rpartition("-")[2]).unlink(missing_ok=True)
        trace = next(piece.folder.glob("*.textproto"), None)
        if found := (mutants.blame_trace(trace) if trace else
                     mutants.blame_input(search.programs.binaries[target], failure)):
            tally.found[found] = tally.work
    tally.unattributed = mutants.unattributed
    return tally


def fuzz(search: Search, folder: pathlib.Path) -> Tally:
    """Counts the work as if the fuzzers had run side by side, at their shares."""
    total, first = Tally(), dict[str, float]()
    seconds_per_action = 0.0
    for target, share in FUZZERS.items():
        tally = fuzz_target(search, target, folder)
        total.work = total.work.plus(*tally.work)
        total.unattributed += tally.unattributed
        seconds_per_action += share * tally.work.cpu_seconds / max(tally.work.actions, 1)
        for name, work in tally.found.items():
            actions = max(work.actions, 1) / share
            first[name] = min(actions, first.get(name, actions))
        if len(first) == len(search.mutants):  # A later find changes nothing.
            search = dataclasses.replace(search, actions=int(max(first.values())))
    total.found = {name: Work(actions, actions * seconds_per_action)
                   for name, actions in first.items()}
    return total
