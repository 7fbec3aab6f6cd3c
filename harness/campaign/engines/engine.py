"""An engine: one way to look for falls, in slices of seconds.

To add one: a class with `name`, `command` and `outcome` as here, its row in
table.py and its weight in shares.py. Its process writes what falls into its
folder at once, where recover.py knows it, ends in a second when it gets SIGTERM
or its `stop_signal`, and says then what it did.
"""

import dataclasses
import pathlib
import signal
from collections.abc import Sequence
from typing import Any

from harness.campaign import seeds
from harness.campaign.program import last_json

INTERRUPTED = "the search was interrupted"  # The reason in a search's record.
MACHINE_COUNTS = ("commands", "queries", "snapshots", "restores")
UNDECIDED = "most histories were undecided"  # The campaign judges that of all slices together.


@dataclasses.dataclass
class Budget:
    """Of a slice."""
    seconds: float
    seeds: list    # [first, end): no other slice has any of them.
    actions: int = 0  # 0: no limit.
    until_violation: bool = False  # So that the campaign can report it at once.
    known: tuple = ()  # The signatures that the campaign has seen.

    def small_seed(self):
        """For engines that take 32 bits and draw one themselves if it is 0.
        Seeds of cores and machines differ in their upper half."""
        return seeds.mixed(self.seeds[0], 2**32 - 1) + 1


@dataclasses.dataclass
class Fell:
    """One way in which something fell."""
    signature: str
    kind: str          # `schedule`, `trial` without a trace, or how a fuzz target died.
    inside_atlas: bool
    seed: int
    command: str       # That shows it again.
    evidence: str
    times: int = 1
    replays: bool = True
    exhibit: pathlib.Path | None = None  # A trace, or an input of a target.
    black_box: bool = False  # Of a subject: its users would notice.
    story: str | None = None  # If minimization cannot explain it.
    took: int = 0            # Actions of its slice until then. 0: all of them.
    in_calls: int = 0        # How many of `times` were runs of calls alone.


class Unchecked(Exception):
    """An engine lacks the check that a trace has violated."""


def is_black_box(program, violation):
    """Only a subject's violations have levels."""
    return "subject" in program.build and violation.get("level") == "black-box"


def fell_of(program, report, violation, path):
    """A violation in the report of a replay, with the file that shows it."""
    return Fell(violation["signature"], "schedule", not report["outside_fault_model"],
                report["seed"], "", violation["evidence"], exhibit=path,
                black_box=is_black_box(program, violation))


def fell_in(program, path):
    """What falls when a file with a schedule is replayed, or None."""
    report = program.replay(path)
    return report and report["violation"] and fell_of(program, report, report["violation"], path)


@dataclasses.dataclass
class Outcome:
    runs: int = 0
    actions: int = 0
    replays: int = 0    # Of a fuzzer's corpus. They are not in `runs`.
    edges: int = 0      # That a fuzzer reached.
    end: int = None     # The seed after the last that was run.
    committed: int = 0  # Entries.
    histories: int = 0  # That were checked for linearizability.
    undecided: int = 0  # Histories.
    calls: int = 0      # Runs of a state machine's calls alone. Not in `runs`.
    actions_of_calls: int = 0  # The same for `actions`.
    state_machine: dict = dataclasses.field(default_factory=dict)  # Its MACHINE_COUNTS.
    counts: Any = None  # Of the trials of real servers, by their labels.
    states: int = 0     # That the model checker explored.
    models: int = 0     # That it completed.
    milestones: dict = dataclasses.field(default_factory=dict)
    could: dict = dataclasses.field(default_factory=dict)
    ignored: list = ()  # Invariants and signatures that were not checked.
    # What each check needs that had no input. None: no run reported that.
    missing_inputs: dict | None = None
    incomplete: list = ()  # Models whose search was given up, and why.
    looked: int = 0     # Runs that looked at what they saw:
    seen: dict = dataclasses.field(default_factory=dict)
    new: int = 0        # Features, of an engine that counts them itself.
    falls: list = dataclasses.field(default_factory=list)
    died: str = ""      # How the engine itself ended, if not in good order.
    outside: bool = False  # Some of its runs left the fault model.
    idle: bool = False  # None of its actions had an effect.
    doubt: str = ""     # Another reason why its own verdict is inconclusive.
    # The requested settings that it cannot use, each with the reason.
    ineffective: dict = dataclasses.field(default_factory=dict)
    backend: str = ""   # Of its goals, if that is not its engine's.

    @property
    def work(self):
        """Its actions, or its runs if the engine has none."""
        return self.actions + self.actions_of_calls or self.runs

    def add_goals(self, report, backend):
        """For the searches of which no goal is required."""
        self.backend = backend
        self.milestones = dict.fromkeys(report["search"]["reached"], 1)
        self.could = {goal: [0, 0] for goal in (*self.milestones, *report.get("not_reached", ()))}

    def add_record(self, report, is_bounded=False):
        """Adds the record of a search (harness/trace/verdict/search_record.h).
        A search that `is_bounded` may stop at any limit; the others only when the
        campaign interrupts them."""
        record = report["search"]
        self.idle = record["applied_actions"] == 0
        if counts := record.get("state_machine"):
            self.state_machine = {name: counts[name] for name in MACHINE_COUNTS}
        self.ineffective = record["ineffective"]
        self.histories = record["histories"]
        self.undecided = record["undecided_histories"]
        if record["verdict"] == "inconclusive":
            is_explained = (record["applied_actions"] == 0 or self.ineffective
                            if record["ended_by_itself"] else
                            is_bounded or record["reason"] == INTERRUPTED)
            self.doubt = "" if is_explained or record["reason"].startswith(UNDECIDED) else record["reason"]
        # Another slice may provide the input.
        self.missing_inputs = None if self.idle else report.get("missing_inputs")
        self.ignored = [*(name for name in report.get("ignored", ())
                          if name not in report.get("missing_inputs", ())),
                        *(f"--without {name}" for name in report.get("without", ()))]
        return self


class Engine:
    name = ""
    target = None       # The fuzz target that it runs (targets.target_of).
    programs = {}       # The unit tests that it runs, by their labels.
    options: Sequence[str] = ()  # Of its search, as a command line.
    environment = {}    # More than the campaign's own.
    cwd = ""            # Of its process; empty: the folder of the slice.
    weight = 0.0        # In place of the one in shares.py. 0: that one.
    runs_max = 0        # In one campaign. 0: no limit.
    backend = ""        # What its runs test, if they count coverage goals.
    shortest_seconds = 1.0  # Of a slice that is worth starting.
    at_a_time = None    # Slices of it, at most; None: any number.
    can_isolate = False  # It has `program`, and `options` that take --isolate.
    has_watchdog = False  # It ends a run that hangs, and its runs may take any time.
    starts_slowly = False  # It needs few and long slices.
    program: Any = None  # The Program that it runs, or that replays its finds.

    @property
    def stop_signal(self):
        """Lets its process finish the current action, so that it notices a hang."""
        return self.program.stop_signal if self.program else signal.SIGTERM

    def is_done(self):
        """Whether there is nothing left for it to do."""
        return False

    def command(self, budget, folder):
        """The words of a process that may write into `folder` only."""
        raise NotImplementedError

    def falls_with(self, path):
        """The Fell of a stored input or seed, or None if it passes. Only of engines
        with a target or with `programs`. Raises Unchecked."""
        raise NotImplementedError

    def outcome(self, budget, folder, ran):
        """What its process has done. `ran` is the Ran of that process."""
        raise NotImplementedError


def report_in(ran):
    """The JSON report of a slice. Raises ValueError."""
    return last_json(ran.output)


def last_words(ran, lines=12):
    """What a process said last."""
    return "\n".join(ran.errors[-4000:].strip().splitlines()[-lines:])
