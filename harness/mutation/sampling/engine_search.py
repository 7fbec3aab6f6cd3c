"""Searches with the engines of a campaign, in programs with switched mutants."""

import os
import pathlib
import shlex
import shutil
import subprocess
import tempfile
from collections.abc import Sequence
from typing import Any

from harness.campaign import falls, goals
from harness.campaign.campaign import Campaign, Plan
from harness.campaign.engines import choose, table
from harness.campaign.engines.models import EXPLORE
from harness.campaign.engines.strategies import SERVER
from harness.campaign.program import REPLAY_SECONDS, Program
from harness.campaign.store import Store
from harness.mutation import switches
from harness.mutation.sampling.sifting import Failure
from harness.support.paths import ROOT
from harness.support.stored_traces import stripped

Record = dict[str, Any]
HANG_SECONDS = 3  # Many mutants loop for ever. A server's action may take longer.
FUZZ_FLAGS = ("-timeout=10",)


class Silent:
    """In the place of progress.Progress."""

    def slice(self, *_: object) -> None:
        """The store has the results."""

    fell = tick = slice


class EngineSearch:
    """Sets this process's environment, so one process runs one search at a time."""

    def __init__(self, program: pathlib.Path, fuzzers: dict[str, pathlib.Path],
                 folder: pathlib.Path) -> None:
        self.program, self.fuzzers, self.folder = Program(program), fuzzers, folder
        self.rows = table.rows(self.program)

    def run(self, names: list[str], engines: Sequence[str], plan: Plan) -> tuple[Failure | None, Record]:
        """Runs a campaign on one core until its first failure. Returns its record too."""
        os.environ.update(switches.environment(names))
        plan.until_violation = True
        with tempfile.TemporaryDirectory(dir=self.folder) as folder:
            store = Store(folder, lambda _: None)
            made = choose.reserve_for_slow_engines([self.rows[name].make(table.Context(
                self.program, store,
                ["--until-violation", *["--watchdog", str(HANG_SECONDS)] * (name != SERVER)],
                FUZZ_FLAGS, self.fuzzers)) for name in engines], is_long=True)
            campaign = Campaign(store, plan, made, self.program.build, Silent())
            campaign.run()
            run = campaign.close()
            if "store" in campaign.failed:
                raise OSError(campaign.failed["store"])
            if campaign.stopped:
                raise KeyboardInterrupt
            for name, record in store.falls().items():
                return self.failure(record, store.exhibits(name), campaign), run
        for engine in campaign.failed:
            return Failure(engine, "blocked"), run
        for gap in goals.LeftOut([run]).required():
            return Failure(gap.backend, f"goal not reached: {gap.goal}"), run
        return None, run

    def failure(self, record: Record, exhibits: list[pathlib.Path], campaign: Campaign) -> Failure:
        sample = falls.sample(record)
        engine = campaign.engines[sample["engine"]]
        kept = self.folder / f"failure{exhibits[0].suffix if exhibits else ''}"
        if kept.suffix:  # With fewer mutants, the fingerprints differ.
            kept.write_text(stripped(exhibits[0].read_text(errors="replace")))
        elif exhibits:
            shutil.copyfile(exhibits[0], kept)

        def repeats(names: list[str]) -> bool:
            os.environ.update(switches.environment(names))
            if engine.target:
                return bool(exhibits) and bool(engine.replay(kept).code)
            if engine.programs:
                return bool(engine.fails_again(sample["command"]))
            if not exhibits:
                # The model checker's command has no end, which would count as a hang.
                limit = ["--for", f"{REPLAY_SECONDS / 2:g}s"] * (engine.name == EXPLORE)
                return self.fails(*shlex.split(sample["command"])[1:], *limit, "--out", self.folder / "again")
            watchdog = ["--watchdog", HANG_SECONDS] * (engine.name != SERVER)
            return self.fails("replay", kept, *watchdog)

        return Failure(engine.name, record["signature"].partition(":")[0], repeats)

    def fails(self, *words: object) -> bool:
        """A violation, a crash or a hang. Exit code 3 is a limit or a stale trace."""
        try:
            return self.program.run(
                *words, cwd=ROOT, timeout=REPLAY_SECONDS, stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL).returncode not in (0, 3)
        except subprocess.TimeoutExpired:
            return True
