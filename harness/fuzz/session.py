"""Runs each fuzz target in one process, on the inputs of a campaign store."""

import enum
import fcntl
import pathlib
import secrets
import shlex
import shutil
import sys
import time

from harness.campaign import falls, trace_set
from harness.campaign.engines import table
from harness.campaign.engines.engine import Budget
from harness.campaign.engines.fuzzers import INTERRUPTED, cause_in
from harness.campaign.engines.libfuzzer_log import Figures, figures_of
from harness.campaign.progress import tell
from harness.campaign.seeds import fresh_start
from harness.campaign.signals import on_signals
from harness.campaign.slices import Slice
from harness.campaign.store import Store
from harness.campaign.wording import count
from harness.support import fuzz_coverage
from harness.support.formatting import duration

LOOK_SECONDS = 0.05
PROGRESS_SECONDS_MIN, PROGRESS_SECONDS_MAX = 10, 300


class Verdict(enum.Enum):
    PASSED = "passed"
    FAILED = "failed"
    INCOMPLETE = "incomplete"  # It made no new run.


def in_words(figures: Figures) -> str:
    return (f"{count(figures.runs, 'new run')} after {count(figures.replays, 'replay')}; "
            f"edges: {figures.edges_before:,} before, {figures.edges:,} after")


class Session:
    """Works where a campaign does, so that the store recovers its inputs after a kill."""

    def __init__(self, store: Store, kept: pathlib.Path, seconds: float) -> None:
        """`kept` gets the failing inputs and their traces."""
        self.store, self.kept, self.seconds = store, kept, seconds
        self.work = store.path / "work" / f"fuzz-{secrets.token_hex(4)}"
        self.running: dict[str, Slice] = {}
        self.verdicts: dict[str, Verdict] = {}  # By label.
        self.signals: list[str] = []

    def run(self, binaries: dict[str, pathlib.Path], jobs: int) -> None:
        """After a signal, the targets that have not started get no verdict."""
        self.work.mkdir()
        with (self.work / "alive").open("w") as alive, on_signals(self.signals.append):
            fcntl.flock(alive, fcntl.LOCK_EX)
            (self.work / "journal").touch()
            waiting, shown = list(binaries.items()), time.monotonic()
            interval = min(max(self.seconds / 60, PROGRESS_SECONDS_MIN), PROGRESS_SECONDS_MAX)
            while self.running or (waiting and not self.signals):
                while waiting and not self.signals and len(self.running) < jobs:
                    self.start(*waiting.pop(0))
                time.sleep(LOOK_SECONDS)
                self.collect()
                if time.monotonic() > shown + interval:
                    shown = time.monotonic()
                    self.show_progress()
            self.store.remove_work(self.work)

    def start(self, label: str, binary: pathlib.Path) -> None:
        name, seed = label.split(":")[1], fresh_start()
        engine = table.libfuzzer(name, table.Context(store=self.store, binaries={name: binary}))
        # A campaign turns these inputs into violations. Until then they fail here.
        for path in trace_set.files_of(self.store, falls.name_of(falls.UNIDENTIFIED + name)):
            if (ran := engine.replay(path)).code:
                self.verdicts[label] = Verdict.FAILED
                tell(sys.stdout, f"failed: {label} still crashes: {cause_in(ran.errors)}\n"
                     f"the input is {path}")
                return
        self.running[label] = Slice(engine, Budget(self.seconds, [seed, seed + 1]),
                                    self.work / f"slot-{name}")

    def show_progress(self) -> None:
        for piece in self.running.values():
            figures = figures_of(piece.child.text("stderr"))
            tell(sys.stderr, f"  {piece.engine.name}: {count(figures.runs, 'new run')}, "
                 f"{count(figures.edges, 'edge')}, "
                 f"{duration(max(self.seconds - piece.seconds(), 0))} left")

    def collect(self) -> None:
        for label, piece in list(self.running.items()):
            if self.signals:
                piece.stop()
            if piece.over():
                self.verdicts[label], line = self.finish(label, self.running.pop(label))
                tell(sys.stdout, line)

    def finish(self, label: str, piece: Slice) -> tuple[Verdict, str]:
        ran = piece.child.end()
        figures = figures_of(ran.errors)
        piece.engine.keep_inputs(piece.budget, piece.folder, figures)
        if piece.blocked:
            return Verdict.FAILED, f"failed: {label} is blocked in an input"
        if ran.code not in (0, INTERRUPTED) and not piece.ended_before_listening():
            return Verdict.FAILED, f"failed: {label} crashed: {self.keep_failure(piece)}"
        if fuzz_coverage.lacks_coverage(ran.code, ran.errors):
            return Verdict.FAILED, f"failed: {label}: {fuzz_coverage.NO_COVERAGE}"
        verdict = Verdict.PASSED if figures.runs else Verdict.INCOMPLETE
        return verdict, f"{label}: {verdict.value}: {in_words(figures)}"

    def keep_failure(self, piece: Slice) -> str:
        """Returns the target's report, and where its files are."""
        self.kept.mkdir(parents=True, exist_ok=True)
        report, notes = piece.child.end().errors, []
        for path in piece.folder.glob("fell-*"):
            report = piece.engine.full_report(path, report)
            kept = shutil.copy(path, self.kept / path.name.removeprefix("fell-"))
            notes.append(f"the input is kept as {kept}")
            trace_set.add_unidentified(self.store, piece.engine.target, path.read_bytes())
        for path in piece.folder.glob("*.textproto"):
            trace = shutil.copy(path, self.kept / f"{piece.engine.name}-{path.name}")
            notes.append(f"the trace is kept as {trace}")
            if path.name.startswith("sanitizer-"):
                notes.append("minimize it: bazel run --config=fuzz-cluster //harness:raftproof "
                             f"-- minimize {shlex.quote(str(trace))}")
        return "\n".join([cause_in(report), *notes])
