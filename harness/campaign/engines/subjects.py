"""The engines on a subject.

A run ends at its first violation, so a frequent violation hides rarer ones.
Each slice therefore gets the signatures of the known violations as --known.
"""

import argparse
import dataclasses
import pathlib
from collections.abc import Callable, Iterable

from harness.campaign import guides
from harness.campaign.engines import table
from harness.campaign.engines.choose import LONG_SECONDS
from harness.campaign.engines.engine import (
    Budget,
    Engine,
    Fell,
    Outcome,
    last_words,
    report_in,
)
from harness.campaign.engines.models import EXPLORE
from harness.campaign.engines.strategies import (
    BAD_USAGE,
    GUIDED,
    Strategy,
)
from harness.campaign.engines.table import ALL, STRATEGIES, Unknown
from harness.campaign.store import SUBJECT_PLACEHOLDER, Refused, Store
from harness.campaign.subject import SubjectProgram, one_line, printable
from harness.support.ran import Ran

# A run cannot continue after these.
FATAL = {"no_panic", "no_hang"}
# A slice starts the adapter 3 times, twice to check that it is deterministic.
SLICE_IN_STARTS = 30
SLICE_SECONDS_MIN = 5
TRANSCRIPT_BYTES_MAX = 2**20  # The end of a longer transcript is kept.


def invariant_of(signature: str) -> str:
    return signature.partition(":")[0]


def cause_of(signature: str) -> str:
    return signature.partition(": follows.")[2]


def skipped(budget: Budget) -> list[str]:
    """The signatures that a slice ignores."""
    return [one for one in budget.known if invariant_of(one) not in FATAL]


def without_repeats(known: Iterable[str], found: list[Fell]) -> list[Fell]:
    """The consequences of a known violation are reported under one invariant."""
    first: dict[str, str] = {}
    for signature in (*known, *(one.signature for one in found)):
        first.setdefault(cause_of(signature), invariant_of(signature))
    return [one for one in found if not cause_of(one.signature)
            or first[cause_of(one.signature)] == invariant_of(one.signature)]


class Search:
    """The state that the engines of one campaign share."""

    def __init__(self, store: Store, program: SubjectProgram) -> None:
        self.store, self.program = store, program
        self.is_broken = False  # The adapter's results cannot be trusted.
        self.slice_seconds = max(SLICE_SECONDS_MIN, SLICE_IN_STARTS * program.start_seconds())
        self.met_fatal = False  # A violation that no slice can skip.


class SubjectEngine(Engine):
    cwd = "."  # The adapter's command may have relative paths.
    starts_slowly = True

    def __init__(self, name: str, search: Search, options: list[str]) -> None:
        self.name, self.search, self.options = name, search, options
        self.program = search.program
        self.slices: dict[pathlib.Path, Engine] = {}
        self.row = table.command_rows().get(name)
        self.backend = "" if self.row else "subject"
        self.shortest_seconds = round(search.slice_seconds)
        self.gave_up = False
        self.guide = guides.Guide(search.store, options) if name == GUIDED else None

    def make(self, options: list[str]) -> Engine:
        if self.row:
            return self.row.make(table.Context(self.search.program, None, options))
        return Strategy(self.name, self.search.program, options, self.guide)

    def is_done(self) -> bool:
        return self.search.is_broken or self.gave_up

    def command(self, budget: Budget, folder: pathlib.Path) -> list[str]:
        program = self.search.program
        options = list(self.options)
        for signature in skipped(budget):
            options += "--known", signature
        self.slices[folder] = self.make([*SUBJECT_PLACEHOLDER.split(), *options])
        # The next slice skips a new violation, so this one need not repeat it.
        if not self.search.met_fatal and not self.row:
            options.append("--until-violation")
        return self.make([*program.subject_options(), *options]).command(budget, folder)

    def outcome(self, budget: Budget, folder: pathlib.Path,
                ran: Ran) -> Outcome:
        strategy = self.slices.pop(folder)
        # The model checker also needs nodes that share nothing, and right hashes.
        if ran.code == BAD_USAGE and self.name == EXPLORE:
            self.gave_up = True
            return Outcome(end=budget.seeds[1], incomplete=[
                f"the subject ({one_line(last_words(ran))})"])
        if ran.code == BAD_USAGE and not ran.output:  # The adapter broke the protocol.
            self.search.is_broken = True
            return Outcome(end=budget.seeds[1],
                           died=printable(last_words(ran)))
        outcome = strategy.outcome(budget, folder, ran)
        if outcome.died:
            return outcome
        for violation in outcome.falls:
            self.search.met_fatal |= invariant_of(violation.signature) in FATAL
            violation.evidence = printable(violation.evidence)
        found, outcome.falls = outcome.falls, without_repeats(skipped(budget), outcome.falls)
        report = report_in(ran)
        if report.get("nondeterminism"):
            self.search.is_broken = True
            outcome.died = printable(report["nondeterminism"])
        if self.row:
            return outcome
        # No coverage goal is required of a subject.
        outcome.could = {goal: [actions, 0]
                         for goal, (actions, _) in outcome.could.items()}
        for violation, row in zip(found, report["violations"]):
            add_details(violation, row, folder)
        return outcome


def add_details(violation: Fell, row: dict[str, str],
                folder: pathlib.Path) -> None:
    violation.black_box = row["level"] == "black-box"
    if row.get("transcript"):
        lines = (folder / pathlib.Path(row["transcript"]).name).read_bytes()
        violation.story = (
            "The violation did not recur in a replay. Its transcript:\n" +
            printable(lines[-TRANSCRIPT_BYTES_MAX:].decode(errors="replace")))


def rows_of(program: SubjectProgram) -> table.Table:
    rows = table.simulator_rows(program)
    rows[GUIDED] = dataclasses.replace(rows[GUIDED], use=table.Use.ALWAYS)
    rows |= {name: dataclasses.replace(row, use=table.Use.LONG)
             for name, row in table.command_rows().items()}
    return {name: row for name, row in rows.items() if row.tests_subjects}


def choose(store: Store, program: SubjectProgram, options: argparse.Namespace,
           run_options: list[str], _: Callable[[str], None]) -> list[Engine]:
    """As choose.choose, for a subject. Raises Unknown or Refused."""
    if any(word.partition("=")[0] == "--transcript" for word in run_options):
        raise Refused("--transcript records one process; use it with `run` or "
                      "`replay`")
    rows = rows_of(program)
    usual = table.with_use(rows, table.Use.ALWAYS)
    if options.seconds >= LONG_SECONDS:
        usual += table.with_use(rows, table.Use.LONG)
    requested = ([options.strategy] if options.strategy is not None
                 else options.engines or usual)
    requested = [one for name in requested
                 for one in (table.distinct(rows) if name == ALL else [name])]
    if wrong := [name for name in requested if name not in (STRATEGIES, *rows)]:
        raise Unknown(f"{', '.join(wrong)} cannot test a subject; choose from "
                      f"{', '.join((ALL, STRATEGIES, *rows))}")
    search = Search(store, program)
    return [SubjectEngine(name, search, run_options)
            for name in table.expand(rows, requested)]
