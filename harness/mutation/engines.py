"""Searches for a mutant with the engines of campaigns
(harness/campaign/engines/table.py): one of the simulator's, libFuzzer on whole
schedules, or the default campaign with all its engines and shares.

`libfuzzer` is told of the coverage goals beside the code that was reached,
`libfuzzer_plain` of the code alone. Both start from nothing: the inputs that
are stored were made of traces of these very bugs.
"""

import dataclasses
import json
import pathlib
import re
import shutil
import tempfile

from harness.campaign import seeds
from harness.campaign.campaign import Campaign, Plan
from harness.campaign.engines import choose, table, targets
from harness.campaign.engines.engine import Budget as SliceBudget
from harness.campaign.engines.libfuzzer_log import SEARCHED
from harness.campaign.engines.strategies import MIXED, NODE, SERVER, why_not_the_node
from harness.campaign.program import Program
from harness.campaign.slices import Slice
from harness.campaign.store import Store
from harness.mutation import scoreboard
from harness.mutation.scoreboard import CAMPAIGN
from harness.support import crash_report
from harness.support.paths import CACHE
from harness.support.ran import WATCH_SECONDS, Ran, call, ended

OUT = CACHE / "out"
SCHEDULES = "schedule_fuzz"
UNTIL_VIOLATION = ["--until-violation"]
LIBFUZZER: dict[str, list[str]] = {
    "libfuzzer": [], "libfuzzer_plain": ["--no-shapes"]}
FELL = re.compile(r"^schedule_fuzz: (\w+) (?:violated|fell) at action (\d+):",
                  re.MULTILINE)
SO_FAR = re.compile(r"(\d+) runs  (\d+) actions ")  # Progress of a campaign.
REFUSED = 2  # The exit code of bad usage.
MINIMIZE_SECONDS = 30


class NoReport(Exception):
    """The program refused its options."""


@dataclasses.dataclass
class Budget:
    """What a hunt may take: seconds, and actions if there is a limit."""
    seconds: float
    actions: int = None

    def without(self, spent):
        """What is left of it."""
        actions = self.actions and max(self.actions - spent.actions, 0)
        return Budget(self.seconds - spent.seconds, actions)

    def left(self):
        return self.seconds > 0.1 and self.actions != 0


@dataclasses.dataclass
class Hunted:
    """What came of one run of an engine."""
    result: scoreboard.Miss
    ran: Ran
    file: pathlib.Path = None  # That shows it, below OUT.
    death: str = None          # How the program died.


def fuzzer_config() -> str:
    """The Bazel configuration of the schedule fuzzers without sanitizers."""
    return str(targets.config_of(SCHEDULES + targets.FAST).removeprefix("--config="))


def engines_of(program):
    """The simulator's engines, and libFuzzer."""
    return [*table.simulator_rows(Program(program)), *LIBFUZZER]


def why_not(built, bug, engine):
    """Why the engine cannot run with the mutant's options, or None."""
    if engine != NODE:
        return None
    return why_not_the_node(Program(built.program), bug.run_options())


def hunt(built, bug, engine, seed, budget, watch=None):
    """Hunts until something falls or the program dies. Returns a Hunted."""
    shutil.rmtree(OUT, ignore_errors=True)
    OUT.mkdir(parents=True)
    if engine == CAMPAIGN:
        return campaign(built, seed, budget, watch)
    one = fuzz if engine in LIBFUZZER else simulate
    return one(built, bug, engine, seed, budget, watch)


def refused(ran, seed):
    return NoReport(f"the program rejected its options (seed {seed}): "
                    f"{ran.errors[-500:].strip()}")


def simulate(built, bug, engine, seed, budget, watch=None):
    """One slice of the engine, from this seed on."""
    program = Program(built.program)
    context = table.Context(program, run_options=[*bug.run_options(),
                                                  *UNTIL_VIOLATION])
    piece = Slice(
        table.server(engine, context) if engine == SERVER
        else table.simulator_rows(program)[engine].make(context),
        SliceBudget(budget.seconds, [seed, seed + seeds.BLOCK],
                    budget.actions or 0),
        OUT / "slice")
    piece.wait(watch)
    return result_of(piece, piece.outcome())


def result_of(piece, outcome):
    """The Hunted of a slice of the simulator that has ended."""
    ran, seed = piece.result(), piece.budget.seeds[0]
    if outcome.died:
        if ran.code == REFUSED:
            raise refused(ran, seed)
        crash = crash_report.parse(ran.errors)
        return died(ran, crash.seed if crash else seed, SO_FAR)
    spent = outcome.runs, outcome.actions, ran.seconds
    if not outcome.falls:
        return Hunted(scoreboard.Miss(seed, *spent), ran)
    first = outcome.falls[0]
    found = pathlib.Path(shutil.copy(first.exhibit, OUT))
    return Hunted(scoreboard.Find(
        first.seed, *spent, first.signature.partition(":")[0],
        found.read_text().count("\nactions")), ran, found)


class Tally:
    """Watches a campaign with one job, in the place of progress.Progress."""

    def __init__(self, seed, watch):
        self.hunted = Hunted(scoreboard.Miss(seed), None)
        self.watch, self.watched = watch, 0

    def slice(self, _campaign, piece, outcome):
        spent, self.hunted = self.hunted.result, result_of(piece, outcome)
        self.hunted.result.after(spent)

    def fell(self, *_):
        """`slice` gets the violation too."""

    def tick(self, running):
        if self.watch and running.elapsed() > self.watched + WATCH_SECONDS:
            self.watched = running.elapsed()
            self.watch(f"{running.done['actions']} actions")


def campaign(built, seed, budget, watch=None):
    """The default campaign on one core, with a new store."""
    program, tally = Program(built.program), Tally(seed, watch)
    with tempfile.TemporaryDirectory() as folder:
        store = Store(folder)
        chosen = choose.default_engines(
            table.Context(program, store, UNTIL_VIOLATION), watch or print)
        running = Campaign(store, Plan(
            budget.seconds, start=seed, actions=budget.actions or 0,
            until_violation=True), chosen, program.build, tally)
        running.run()
        running.close()
    if running.failed.get("store"):
        raise OSError(running.failed["store"])
    if running.stopped:
        raise KeyboardInterrupt
    return tally.hunted


def died(ran, seed, so_far, file=None):
    """A program that says nothing of what it did, as a find."""
    done = so_far.findall(ran.errors)
    runs, actions = (int(n) for n in done[-1][:2]) if done else (0, 0)
    find = scoreboard.Find(seed, runs, actions, ran.seconds, scoreboard.DIED)
    return Hunted(find, ran, file, ended(ran))


def run_fuzzer(binary, engine, seed, budget, flags, watch=None):
    """Fuzzes schedules from an empty corpus. Returns a Ran."""
    limit = [f"--actions={budget.actions}"] if budget.actions else []
    fuzzer = table.libfuzzer(SCHEDULES, table.Context(
        binaries={SCHEDULES: binary}, fuzz_flags=[
            f"-seed={seed % 2**32}", *limit,
            f"-artifact_prefix={OUT}/", *LIBFUZZER[engine], *flags]))
    fuzzer.seeds = None
    return Slice(fuzzer, SliceBudget(budget.seconds, [seed, seed + 1]),
                 OUT / "slice").wait(watch)


def fuzz(built, bug, engine, seed, budget, watch=None):
    options = [f"--set={option}" for option in bug.run_options()
               if option != "--set"]
    ran = run_fuzzer(built.fuzzer, engine, seed, budget, options, watch)
    report = SEARCHED.search(ran.errors)
    fell = FELL.search(ran.errors)
    if not report or (ran.code and not fell):
        if ran.code == REFUSED:
            raise refused(ran, seed)
        return died(ran, seed, SEARCHED, next(OUT.glob("*-*"), None))
    spent = (seed, int(report[1]), int(report[2]), float(report[3]))
    if not fell:
        return Hunted(scoreboard.Miss(*spent), ran)
    found, = OUT.glob("crash-*")
    return Hunted(scoreboard.Find(*spent, fell[1], int(fell[2])), ran, found)


def replay(program, trace):
    """Returns which invariant fell under the trace, or that it died, if either
    is so."""
    ran = call(program, "replay", "--json", trace, seconds=60)
    if ran.code not in (0, 1, 2, 3):
        return scoreboard.DIED
    if ran.code == REFUSED:
        return None
    try:
        violation = json.loads(ran.output)["violation"]
    except ValueError:
        return scoreboard.DIED
    return violation["invariant"] if violation else None


def minimize(program, hunted, slowly=False):
    """Returns the file with the minimized trace of what was found, and notes
    its length; None if that takes too long. With `slowly`, replays are slow,
    and a partial result will do."""
    short = OUT / "short.textproto"
    ran = call(program, "minimize", "--json", hunted.file, "--out", short,
               *["--minimize-for", f"{MINIMIZE_SECONDS // 2}s"] * slowly,
               seconds=MINIMIZE_SECONDS)
    try:
        hunted.result.minimized = json.loads(ran.output)["actions"]
    except ValueError:
        return None
    return short
