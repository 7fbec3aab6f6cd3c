"""Exploration of the large models in slices: each goes on where the last one
stopped, so that after some nights all their states were seen."""

import contextlib
import json
import shlex
import time

from harness.campaign import called, records
from harness.campaign.engines.engine import Engine, Fell, Outcome, last_words
from harness.campaign.engines.strategies import died
from harness.support.installation import HAS_CHECKOUT
from harness.support.paths import ROOT

EXPLORE = "explore"
MEMORY = "2G"
STALE_SECONDS = 86400  # Until the checkpoints of other builds go.


class Explorer(Engine):
    """Proving that nothing falls is no discovery: it has its floor of the time.
    What is unfinished lies in the store's work/, for this build alone."""
    name = EXPLORE
    floor_only = True
    at_a_time = 1  # Two would go on from the same place.

    def __init__(self, store, program, models=None):
        self.store, self.program = store, program
        self.models = models or sorted((ROOT / "corpus/models/large").glob(
            "*.model"))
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

    def is_done(self):
        return not self.unfinished()

    def checkpoint(self, model):
        return self.folder / f"{model.stem}.checkpoint"

    def counted(self, model):
        """The record of how many transitions its checkpoint has."""
        return self.folder / f"{model.stem}.json"

    def command(self, budget, folder):
        self.model = self.unfinished()[0]
        file = self.checkpoint(self.model)
        counted = file.exists() and self.store.read(self.counted(self.model))
        self.before = counted["transitions"] if counted else 0
        goes_on = ["--resume", str(file)] if file.exists() else []
        return [str(self.program.path), "explore", str(self.model), "--json",
                "--jobs", "1", "--for", f"{budget.seconds:.1f}s", "--memory",
                MEMORY, "--checkpoint", str(file), *goes_on, "--out",
                str(folder)]

    def outcome(self, budget, folder, code):
        end = budget.seeds[0] + 1
        try:
            report = json.loads((folder / "said").read_text().splitlines()[-1])
        except (IndexError, ValueError):
            # A checkpoint that it cannot read must not stop it for ever.
            self.checkpoint(self.model).unlink(missing_ok=True)
            signature, words = died(code, last_words(folder))
            return Outcome(end=end, died=words, falls=[Fell(
                f"explore {signature}", "died", True, 0, self.again(), words,
                replays=False)])
        made = report["transitions"] - self.before
        records.write(self.counted(self.model),
                      {"transitions": report["transitions"]})
        if report["verdict"] != "undecided":
            self.close("done", f"{report['states']} states")
        # With a full memory each slice would still add a little.
        elif "memory" in report["reason"] or not made:
            self.close("incomplete",
                       f"{report['reason']} at {report['states']} states")
        outcome = Outcome(end=end, actions=made, incomplete=self.incomplete())
        if report["verdict"] == "fell":
            outcome.falls = [self.fell(report, folder)]
        return outcome

    def again(self):
        model = self.model.relative_to(ROOT) if HAS_CHECKOUT else self.model
        return shlex.join([called.RAFTPROOF, "explore", str(model)])

    def fell(self, report, folder):
        trace = folder / report["trace"].rsplit("/", 1)[-1]
        shown = self.program.replay(trace) or {}
        fell = shown.get("violation") or report["violation"]
        return Fell(fell.get("signature", fell["invariant"]), "schedule",
                    shown.get("inside_atlas", True), 0, self.again(),
                    fell["evidence"], exhibit=trace)
