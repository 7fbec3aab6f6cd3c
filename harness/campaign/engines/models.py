"""The model checker as an engine. It first completes the large models, each
slice going on where the last one stopped. Then it searches from states of random
runs, which each slice draws from its own seeds."""

import contextlib
import pathlib
import shlex
import time
from typing import Any

from harness.campaign import called, records
from harness.campaign.engines.engine import (
    Budget,
    Engine,
    Fell,
    Outcome,
    last_words,
    report_in,
)
from harness.campaign.engines.shared_options import shared_options
from harness.campaign.engines.strategies import backend_for, died
from harness.support.installation import HAS_CHECKOUT
from harness.support.paths import ROOT

EXPLORE = "explore"
MEMORY = "2G"
STALE_SECONDS = 86400  # Until the checkpoints of other builds go.


class Explorer(Engine):
    """Proving that nothing falls is no discovery: it has its floor of the time.
    What is unfinished lies in the store's work/, for this build alone.

    Without a store, or with `models=[]`, it only draws starting states. So it
    does with options or for a state machine, which the models do not describe."""
    name = EXPLORE
    can_isolate = True
    floor_only = True

    def __init__(self, store, program, models=None, run_options=()):
        self.options = shared_options(program, run_options)
        self.store, self.program = store, program
        self.models = []
        self.model = None  # Of the running slice. None: slices draw starts.
        if store is None or self.options or program.has_state_machine:
            return
        self.models = models if models is not None else sorted(
            (ROOT / "corpus/models/large").glob("*.model"))
        self.folder = store.path / "work/explored" / program.build["sum"]
        self.folder.mkdir(parents=True, exist_ok=True)
        self.folder.touch()
        for other in self.folder.parent.iterdir():
            with contextlib.suppress(FileNotFoundError):
                if other.stat().st_mtime < time.time() - STALE_SECONDS:
                    store.remove_work(other)

    def unfinished(self):
        """Models with states left, the one that was least worked on first."""
        def worked(model):
            path = self.checkpoint(model)
            return path.stat().st_mtime if path.exists() else 0
        return sorted((model for model in self.models
                       if not any((self.folder / f"{model.stem}.{end}").exists()
                                  for end in ("done", "incomplete"))),
                      key=worked)

    def incomplete(self) -> list[str]:
        """The models that this build has given up, each with the reason."""
        paths = [self.folder / f"{model.stem}.incomplete"
                 for model in self.models]
        return [f"{path.stem} ({path.read_text().strip()})"
                for path in paths if path.exists()]

    def close(self, end: str, text: str) -> None:
        (self.folder / f"{self.model.stem}.{end}").write_text(text + "\n")
        self.checkpoint(self.model).unlink(missing_ok=True)

    @property
    def at_a_time(self) -> int | None:
        """Two slices of a stored model would go on from the same place."""
        return 1 if self.model or self.unfinished() else None

    @property
    def can_draw(self) -> bool:
        """A --program of release 0.4.0 lacks --from-runs and --transitions."""
        return self.program.takes("explore", "--from-runs")

    def is_done(self):
        return not self.can_draw and not self.unfinished()

    def checkpoint(self, model):
        return self.folder / f"{model.stem}.checkpoint"

    def counted(self, model):
        """The record of how many transitions its checkpoint has."""
        return self.folder / f"{model.stem}.json"

    def command(self, budget, folder):
        self.model = next(iter(self.unfinished()), None)
        limit = (["--transitions", str(budget.actions)]
                 if budget.actions and self.can_draw else [])
        return [str(self.program.path), "explore", *self.search(*budget.seeds),
                "--json", "--jobs", "1", "--for", f"{budget.seconds:.2f}s",
                "--memory", MEMORY, *limit, *self.resume(), "--out", str(folder)]

    def search(self, first: int, end: int) -> list[str]:
        if self.model:
            return [str(self.model)]
        return ["--from-runs", str(end - first), "--seed", str(first),
                *self.options]

    def resume(self) -> list[str]:
        if not self.model:
            return []
        file = self.checkpoint(self.model)
        counted = file.exists() and self.store.read(self.counted(self.model))
        self.before = counted["transitions"] if counted else 0
        goes_on = ["--resume", str(file)] if file.exists() else []
        return ["--checkpoint", str(file), *goes_on]

    def outcome(self, budget, folder, code):
        try:
            report = report_in(folder)
        except ValueError:
            return self.death(budget, folder, code)
        first = budget.seeds[0]
        if self.model:
            outcome = Outcome(end=first + 1, actions=self.advance(report))
        else:
            drawn = report["from_runs"]
            outcome = Outcome(
                end=first + drawn["seeds"], runs=drawn["seeds"],
                actions=report["transitions"] + drawn["run_actions"])
            outcome.add_goals(report, backend_for(self.program, self.options))
        outcome.incomplete = self.incomplete()
        outcome.add_record(report)
        if report["verdict"] == "fell":
            seed = 0 if self.model else outcome.end - 1
            outcome.falls = [self.fell(report, folder, seed)]
        return outcome

    def death(self, budget: Budget, folder: pathlib.Path, code: int) -> Outcome:
        if self.model:
            # A checkpoint that it cannot read must not stop it for ever.
            self.checkpoint(self.model).unlink(missing_ok=True)
        signature, words = died(code, last_words(folder))
        return Outcome(end=budget.seeds[1], died=words, falls=[Fell(
            f"explore {signature}", "died", True, 0, self.again(*budget.seeds),
            words, replays=False)])

    def advance(self, report: dict[str, Any]) -> int:
        """Records a slice of a stored model. Returns its transitions."""
        made = report["transitions"] - self.before
        records.write(self.counted(self.model),
                      {"transitions": report["transitions"]})
        if report["verdict"] != "undecided":
            self.close("done", f"{report['states']} states")
        # With a full memory each slice would still add a little.
        elif "memory" in report["reason"] or not made:
            self.close("incomplete",
                       f"{report['reason']} at {report['states']} states")
        return made

    def again(self, first, end):
        words = self.search(first, end)
        if self.model and HAS_CHECKOUT:
            words = [str(self.model.relative_to(ROOT))]
        return shlex.join([called.RAFTPROOF, "explore", *words])

    def fell(self, report, folder, seed):
        trace = folder / report["trace"].rsplit("/", 1)[-1]
        shown = self.program.replay(trace) or {}
        fell = shown.get("violation") or report["violation"]
        return Fell(fell.get("signature", fell["invariant"]), "schedule",
                    shown.get("inside_atlas", True), seed,
                    self.again(seed, seed + 1), fell["evidence"], exhibit=trace,
                    black_box=fell.get("level") == "black-box")
