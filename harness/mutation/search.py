"""The loop that runs a campaign on mutants, for ci/hunt, ci/compare and the canary."""

import os
import pathlib
import resource
import shlex
import shutil
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from typing import Any

from harness.campaign import crashes
from harness.campaign.campaign import Campaign, Plan
from harness.campaign.engines.engine import Engine, Fell, Outcome
from harness.campaign.engines.fuzzers import Fuzzer
from harness.campaign.engines.models import EXPLORE
from harness.campaign.engines.strategies import SERVER
from harness.campaign.program import REPLAY_SECONDS, Program
from harness.campaign.slices import Slice
from harness.campaign.store import Store
from harness.mutation import switches
from harness.mutation.sifting import Failure, Sieve, Work
from harness.support.paths import ROOT

RUN_ACTIONS = 2000  # A process that crashes does not report its actions.
SHORTEN_FOR = "2s"
PROGRESS_SECONDS = 60

Engines = Callable[[Store], list[Engine]]


def say(*words: object) -> None:
    print(*words, file=sys.stderr, flush=True)


def cpu_seconds() -> float:
    """Of the child processes that have ended."""
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def switch_on(names: Sequence[str]) -> None:
    """For all programs that this process starts, so it runs one search at a time."""
    os.environ.update(switches.environment(names))


class CampaignSearch:
    """A `sifting.Search` with the engines of a campaign, on one core and with a new store.

    The files of its failures stay in `folder`. Replays get `replay_options`.
    """

    def __init__(self, program: Program, engines: Engines, folder: pathlib.Path,
                 replay_options: Sequence[str] = ()) -> None:
        self.program, self.engines, self.replay_options = program, engines, replay_options
        self.folder = pathlib.Path(tempfile.mkdtemp(dir=folder))

    def __call__(self, sieve: Sieve, plan: Plan) -> dict[str, Any]:
        """Returns the campaign's record. Raises OSError if its store is full."""
        with tempfile.TemporaryDirectory(dir=self.folder) as folder:
            store = Store(folder, lambda _: None)
            switch_on([])  # A mutant must not change which engines can run.
            campaign = SiftingCampaign(self, sieve, store, plan, self.engines(store))
            campaign.run()
            record: dict[str, Any] = campaign.close()
        if "store" in campaign.failed:
            raise OSError(campaign.failed["store"])
        if campaign.stopped:
            raise KeyboardInterrupt
        return record

    def failure(self, engine: Any, fell: Fell) -> Failure:
        file = fell.exhibit and pathlib.Path(shutil.copy(fell.exhibit, tempfile.mkdtemp(dir=self.folder)))

        def repeats(names: list[str]) -> bool:
            switch_on(names)
            if engine.programs:
                return bool(engine.falls_with(file))
            if file and fell.kind == "schedule":
                options = self.replay_options if engine.name != SERVER else ()
                return self.fails("replay", file, "--ignore-fingerprints", *options)
            if engine.target:  # Without an input, it has failed at its start.
                ran = engine.replay(file) if file else engine.call(*engine.flags, "-runs=0", seconds=REPLAY_SECONDS)
                return bool(ran.code)
            # The model checker's command has no end, which would count as a hang.
            limit = ["--for", f"{REPLAY_SECONDS / 2:g}s"] * (engine.name == EXPLORE)
            return self.fails(*shlex.split(fell.command)[1:], *limit, "--out", self.folder / "again")

        def shorten(names: list[str]) -> bool:
            if not file or file.suffix != ".textproto":
                return False
            switch_on(names)
            stripped = file.with_name("stripped.textproto")  # With fewer mutants, the fingerprints differ.
            return not self.fails("replay", file, "--strip", stripped) and bool(self.program.ask(
                "minimize", stripped, "--out", file, "--minimize-for", SHORTEN_FOR, seconds=REPLAY_SECONDS))

        return Failure(engine.name, fell.signature.partition(":")[0], repeats, shorten,
                       file, fell.seed, fell.command, fell.evidence)

    def fails(self, *words: object) -> bool:
        """A violation, a crash or a hang. Exit code 3 is a limit or a stale trace."""
        ran = self.program.run(*words, cwd=ROOT, seconds=REPLAY_SECONDS)
        return bool(ran.late or ran.code not in (0, 3))


class SiftingCampaign(Campaign):
    """Goes on after a failure, without the mutant that caused it. It is its own watcher.

    Every engine pays for the actions and the CPU time of its slices. The replays
    that examine a failure count neither as work nor against the time limit.
    """

    def __init__(self, search: CampaignSearch, sieve: Sieve, store: Store, plan: Plan,
                 engines: list[Engine]) -> None:
        super().__init__(store, plan, engines, search.program.build, self)
        self.search, self.sieve = search, sieve
        self.slice_cpu, self.shown = 0.0, 0.0

    def start_slice(self, slot: int) -> None:
        switch_on(self.sieve.active)
        self.slice_cpu = -cpu_seconds()
        super().start_slice(slot)

    def end_slice(self, slot: int) -> None:
        self.slice_cpu += cpu_seconds()
        paused = time.monotonic()
        super().end_slice(slot)
        self.began += time.monotonic() - paused

    def isolate(self, ended: Slice, command: str) -> Outcome | None:
        """The crash goes away with its mutant, so later slices need no isolation."""
        return crashes.repeat_isolated(ended, command)

    def slice(self, _: Campaign, ended: Slice, outcome: Outcome) -> None:
        engine, actions = ended.engine, outcome.actions
        has_failed = outcome.falls or outcome.died
        if has_failed and not actions:
            actions = max(outcome.runs, 1) * RUN_ACTIONS
            self.done["actions"] += actions
        self.sieve.work = self.sieve.work.plus(Work(outcome.runs, actions, self.slice_cpu))
        if not has_failed or self.stopped:
            return
        self.sieve.blame(self.search.failure(engine, outcome.falls[0]) if outcome.falls else
                         Failure(engine.name, "blocked", evidence=outcome.died))
        if isinstance(engine, Fuzzer):  # The other mutants have yet to meet its whole corpus.
            engine.stored.has_run = False
        if not self.sieve.active:
            self.plan.seconds = 0

    def fell(self, *_: object) -> None:
        """`slice` gets the violation too."""

    def tick(self, _: Campaign) -> None:
        if self.elapsed() > self.shown + PROGRESS_SECONDS:
            self.shown = self.elapsed()
            say(f"  {self.done['actions']} actions in {self.shown:.0f} s ...")
