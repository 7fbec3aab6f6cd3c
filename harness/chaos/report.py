"""Records trials as a campaign with a temporary store, for its verdict and its reports."""

import json
import os
import pathlib
import time
from typing import Any

from harness.campaign import falls, summary, verdict
from harness.campaign.campaign import Campaign, Plan
from harness.campaign.commands.report_command import FORMS, write_forms
from harness.campaign.engines.trials import Result, Trials, outcome_of
from harness.campaign.report.overview import overview
from harness.campaign.store import Store

WRITE_SECONDS = 10  # Between two reports of a run without a new failure.
REPLAY = "replay"  # The folder of a replay's trial.


def folder_of_replay(out: pathlib.Path) -> pathlib.Path:
    """Where its report goes, so that it does not replace that of a search."""
    try:
        words = [word for run in json.loads((out / "report.json").read_text())["night"] for word in run["options"]]
    except (FileNotFoundError, ValueError):
        return out
    return out if any(word.startswith("--replay") for word in words) else out / REPLAY


class Report:
    """Until `finish`, the reports show an unfinished run, which is no pass."""

    def __init__(self, out: pathlib.Path, scratch: pathlib.Path, subject: str, seed: int, words: list[str]):
        """`words` are the arguments of `chaos`."""
        self.out = out
        for name in FORMS:  # Those of an earlier run must not pass for this one's.
            (out / name).unlink(missing_ok=True)
        self.store, self.engine = Store(scratch / "store"), Trials()
        build = {"sum": "", "commit": "", "version": subject, "server": subject}
        plan = Plan(seconds=0, start=seed, mode="chaos", options=tuple(words))
        self.campaign = Campaign(self.store, plan, [self.engine], build, self)
        self.shown: dict[str, dict[str, Any]] = {}  # Replaces parts of each violation's row.
        self.trials = 0
        self.doubts: list[str] = []
        self.added = self.written = time.monotonic()

    def fell(self, *_: object) -> None:
        """The campaign calls this, but `chaos` prints its failures itself."""

    def add(self, result: Result) -> None:
        now = time.monotonic()
        self.campaign.account(self.engine, [result.seed, result.seed + 1], now - self.added, outcome_of([result]))
        self.added, self.trials = now, self.trials + 1
        if result.failure or now > self.written + WRITE_SECONDS:
            self.write()

    def show(
        self, signature: str, account: str, command: str, page: pathlib.Path, trace: pathlib.Path | None = None
    ) -> None:
        """Selects the one trial that the reports show for a violation."""
        self.shown[falls.name_of(signature)] = {
            **dict.fromkeys(("command", "see", "replay"), command),
            "account": account,
            "evidence": account.partition("\n")[0].partition(": ")[2],
            "page": os.path.relpath(page, self.out),
            "file": trace and os.path.relpath(trace, self.out),
        }
        self.write()

    def write(self) -> None:
        self.written = time.monotonic()
        self.store.add_run(self.campaign.record())
        view = overview(self.store, [self.campaign.record()])
        for row in view["falls"]:
            row.update(self.shown.get(row["name"], {}))
        write_forms(view, self.out)

    def finish(self, interrupted: bool) -> int:
        """Prints the verdict, and returns the exit code."""
        if interrupted:
            self.campaign.stop("interrupted")
        run = self.campaign.close(doubts=self.doubts)
        self.write()
        judged = verdict.of_campaign(self.store, run)
        print(f"report: {self.out / 'report.html'}")
        *_, last = summary.result(run, judged, {})
        print(f"{last} ({self.trials} trial{'s' * (self.trials != 1)})")
        return 130 if interrupted else judged.exit_code
