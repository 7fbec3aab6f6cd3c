"""The model checker as an engine. It first completes stored models, each slice
going on where the last one stopped. Then it searches from states of random runs,
which each slice draws from its own seeds."""

import contextlib
import os
import pathlib
import re
import shlex
import time
from collections.abc import Sequence
from typing import Any

from harness.campaign import called, records
from harness.campaign.engines.engine import (
    INTERRUPTED,
    Budget,
    Engine,
    Fell,
    Outcome,
    is_black_box,
    report_in,
)
from harness.campaign.engines.shared_options import shared_options
from harness.campaign.engines.strategies import backend_for, died, refusal_of
from harness.support.installation import HAS_CHECKOUT
from harness.support.paths import ROOT
from harness.support.ran import Ran

EXPLORE = "explore"
COMPLETE, VIOLATION, UNDECIDED = "complete", "violation", "undecided"
MEMORY = "2G"
STALE_SECONDS = 86400  # Until the checkpoints of other builds go.

# The models up to this size take a few seconds together.
SMALL_STATES_MAX = 25_000


def stored_models(large: bool) -> list[pathlib.Path]:
    """The small models by size, and then the large ones if asked."""
    sizes = {path: int(found[1]) for path in ROOT.glob("corpus/models/small/*.model")
             if (found := re.search(r"^states=(\d+)", path.read_text(), re.MULTILINE))}
    small = sorted((path for path in sizes if sizes[path] <= SMALL_STATES_MAX),
                   key=lambda path: (sizes[path], path))
    return small + (sorted(ROOT.glob("corpus/models/large/*.model")) if large else [])


def end_of(report: dict[str, Any]) -> str:
    """How the search of an `explore --json` ended. A complete one may still miss
    its model's goals or count."""
    if "violation" in report:
        return VIOLATION
    return UNDECIDED if report["search"]["verdict"] == "inconclusive" else COMPLETE


def why_not_the_explorer(program: Any, run_options: Sequence[str]) -> str | None:
    if not program.takes(EXPLORE, "--from-runs"):
        return "this program cannot explore from states of runs"
    options = shared_options(run_options)
    return refusal_of(program, options, (EXPLORE, "--from-runs", "1", "--states", "1")) if options else None


class Explorer(Engine):
    """What is unfinished lies in the store's work/, for this build alone.

    Without a store or without `models`, it only draws starting states. So it
    does with options or for a state machine, which the models do not describe."""
    name = EXPLORE
    can_isolate = True
    shortest_seconds = 0.25

    def __init__(self, store, program, models=(), run_options=()):
        self.options = shared_options(run_options)
        self.store, self.program = store, program
        self.models = []
        self.model = None  # Of the running slice. None: slices draw starts.
        if store is None or self.options or program.has_state_machine:
            return
        self.models = list(models)
        # A small and a large model may have the same name.
        self.names = {model: f"{model.parent.name}-{model.stem}" for model in models}
        self.folder = store.path / "work/explored" / program.build["sum"]
        self.folder.mkdir(parents=True, exist_ok=True)
        self.folder.touch()
        for other in self.folder.parent.iterdir():
            with contextlib.suppress(FileNotFoundError):
                if other.stat().st_mtime < time.time() - STALE_SECONDS:
                    store.remove_work(other)

    def file(self, model: pathlib.Path, ending: str) -> pathlib.Path:
        return self.folder / f"{self.names[model]}.{ending}"

    def unfinished(self):
        """Models with states left, the one that was least worked on first."""
        def worked(model):
            return self.checkpoint(model).stat().st_mtime if model in begun else 0
        begun = self.having("checkpoint")
        closed = {*self.having("done"), *self.having("incomplete")}
        return sorted((model for model in self.models if model not in closed), key=worked)

    def having(self, end: str) -> list[pathlib.Path]:
        """The models that have a file with this ending."""
        files = set(os.listdir(self.folder)) if self.models else set()
        return [model for model in self.models if f"{self.names[model]}.{end}" in files]

    def incomplete(self) -> list[str]:
        """The models that this build has given up, each with the reason."""
        return [f"{model.stem} ({self.file(model, 'incomplete').read_text().strip()})"
                for model in self.having("incomplete")]

    def close(self, end: str, text: str) -> None:
        self.file(self.model, end).write_text(text + "\n")
        self.checkpoint(self.model).unlink(missing_ok=True)

    @property
    def at_a_time(self) -> int | None:
        """Two slices of a stored model would go on from the same place."""
        return 1 if self.model or self.unfinished() else None

    def checkpoint(self, model):
        return self.file(model, "checkpoint")

    def counted(self, model):
        """The record of how many states and transitions its checkpoint has."""
        return self.file(model, "json")

    def command(self, budget, folder):
        self.model = next(iter(self.unfinished()), None)
        limit = ["--transitions", str(budget.actions)] if budget.actions else []
        return [str(self.program.path), "explore", *self.search(*budget.seeds),
                "--json", "--for", f"{budget.seconds:.2f}s",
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
        self.before = {"states": 0, "transitions": 0} | (counted or {})
        goes_on = ["--resume", str(file)] if file.exists() else []
        return ["--checkpoint", str(file), *goes_on]

    def outcome(self, budget, folder, ran):
        try:
            report = report_in(ran)
        except ValueError:
            return self.death(budget, ran)
        first = budget.seeds[0]
        if self.model:
            outcome = self.advance(report, first + 1)
        else:
            drawn = report["from_runs"]
            outcome = Outcome(
                end=first + drawn["seeds"], runs=drawn["seeds"], states=report["states"],
                actions=report["transitions"] + drawn["run_actions"])
            outcome.add_goals(report, backend_for(self.program, self.options))
        outcome.incomplete = self.incomplete()
        outcome.add_record(report, is_bounded=True)
        if outcome.doubt:  # Other engines may still earn a pass.
            what = self.model.stem if self.model else "states of runs"
            outcome.incomplete = [*outcome.incomplete, f"{what} ({outcome.doubt})"]
            outcome.doubt, outcome.idle = "", True
        if end_of(report) == VIOLATION:
            seed = 0 if self.model else outcome.end - 1
            outcome.falls = [self.fell(report, folder, seed)]
        return outcome

    def death(self, budget: Budget, ran: Ran) -> Outcome:
        if self.model:
            # A checkpoint that it cannot read must not stop it for ever.
            self.checkpoint(self.model).unlink(missing_ok=True)
        signature, words = died(ran)
        return Outcome(end=budget.seeds[1], died=words, falls=[Fell(
            f"explore {signature}", "died", True, 0, self.again(*budget.seeds),
            words, replays=False)])

    def advance(self, report: dict[str, Any], end: int) -> Outcome:
        """Records a slice of a stored model."""
        outcome = Outcome(end=end, actions=report["transitions"] - self.before["transitions"],
                          states=report["states"] - self.before["states"],
                          models=int(end_of(report) == COMPLETE))
        records.write(self.counted(self.model), {key: report[key] for key in self.before})
        if end_of(report) != UNDECIDED:
            self.close("done", f"{report['states']} states")
        # With a full memory each slice would still add a little.
        elif "memory" in report["reason"] or not (
                outcome.actions or report["reason"] == INTERRUPTED):
            self.close("incomplete",
                       f"{report['reason']} at {report['states']} states")
        return outcome

    def again(self, first, end):
        words = self.search(first, end)
        if self.model and HAS_CHECKOUT:
            words = [str(self.model.relative_to(ROOT))]
        return shlex.join([called.RAFTPROOF, "explore", *words])

    def fell(self, report, folder, seed):
        trace = folder / report["trace"].rsplit("/", 1)[-1]
        shown = self.program.replay(trace) or {}
        fell = shown.get("violation") or report["violation"]
        return Fell(fell["signature"], "schedule",
                    not shown.get("outside_fault_model"), seed,
                    self.again(seed, seed + 1), fell["evidence"], exhibit=trace,
                    black_box=is_black_box(self.program, fell))
