"""`ci/hunt NAME...`: searches for each mutant of corpus/bugs/ alone."""

import argparse
import functools
import json
import pathlib
import re
import shlex
import shutil
import tempfile
from collections.abc import Sequence

from harness.campaign.campaign import Plan
from harness.campaign.engines.strategies import MIXED, SERVER
from harness.campaign.program import Program
from harness.mutation import contenders, scoreboard, switches
from harness.mutation.mutant_programs import (
    LABEL,
    MutantPrograms,
    Raftproof,
    label_for,
)
from harness.mutation.planted_bugs import PlantedBug, planted_bugs
from harness.mutation.regression_traces import expected_under, why_not_violated
from harness.mutation.relink import Build
from harness.mutation.search import CampaignSearch, say, switch_on
from harness.mutation.sifting import Failure, sift
from harness.support import stored_traces
from harness.support.paths import ROOT

BOARD = ROOT / "corpus/bugs" / scoreboard.FILE
KEPT = ROOT / "out/hunt"


class Hunt:
    """Raises Failed if the checkout does not build, and table.Unknown for an unknown engine."""

    def __init__(self, options: argparse.Namespace, bugs: Sequence[PlantedBug]) -> None:
        self.options, self.bugs = options, bugs
        self.entries: scoreboard.Entries = {}
        self.wrong: list[str] = []
        self.program = functools.cache(Program)
        config = "" if options.relink else "opt"
        say("building the unmodified program (the first build takes minutes) ...")
        builds = {label: Build([label], config) for label in sorted(set(map(label_for, bugs)))}
        self.engines = [SERVER] if LABEL not in builds else contenders.selected(
            self.program(builds[LABEL].program(LABEL)), options.engines or [MIXED])
        self.mutants = MutantPrograms()
        for label, build in builds.items():
            self.mutants.add(build, (bug for bug in bugs if label_for(bug) == label and any(
                not file.endswith(".cc") or file in build.units for file in bug.files())))
        fuzzed = [bug for bug in bugs if contenders.LIBFUZZER.keys() & self.engines and not bug.needs_servers]
        labels = dict(pair for bug in fuzzed for pair in contenders.fuzz_labels(bug.run_options()).items())
        self.fuzzers = {target: MutantPrograms().add(Build([label], contenders.FUZZ_CONFIG), fuzzed)
                        for target, label in labels.items()}

    def note(self, what: str) -> None:
        """Reports an error now, and again at the end."""
        say(what)
        self.wrong.append(what)

    def test(self, bug: PlantedBug) -> None:
        shutil.rmtree(folder := KEPT / bug.name, ignore_errors=True)
        folder.mkdir(parents=True)
        if log := next(filter(None, (one.broken.get(bug.name) for one in (self.mutants, *self.fuzzers.values()))), ""):
            (folder / "build.log").write_text(log)
            self.note("\n  ".join([f"{bug.name}: {log.splitlines()[0]} (full log: {folder / 'build.log'})",
                                   *re.findall(r"(?im)^.*(?:\berror\b|FAILED$|FAILED at).*", log)[:4]]))
            return
        if not (mutant := self.mutants.programs.get(bug.name)):
            unchanged = f"{bug.name}: not searched, because it leaves the program unchanged"
            say(unchanged)
            self.wrong += [] if bug.equivalent else [unchanged]
            return
        rows: dict[str, scoreboard.Row] = {}
        shown = self.check_trace(bug, mutant)
        for engine in [SERVER] if bug.needs_servers else self.engines:
            if reason := contenders.why_not(engine, self.program(mutant.path), bug.run_options()):
                say(f"{bug.name}: not running the engine {engine}: {reason}")
            else:
                rows[engine] = self.search(bug, mutant, engine)
                print(f"{bug.name}: {scoreboard.described(engine, rows[engine])}", flush=True)
        self.entries[bug.name] = {"trace": shown, "engines": rows}
        self.judge(bug, {row["invariant"] for row in rows.values() if row["found"]}, shown)
        if self.options.store and rows:  # At once, so that an interrupt loses nothing.
            scoreboard.store(BOARD, {bug.name: self.entries[bug.name]}, planted_bugs(ROOT))

    def search(self, bug: PlantedBug, mutant: Raftproof, engine: str) -> scoreboard.Row:
        options, program = self.options, self.program(mutant.path)
        fuzzers = {target: self.fuzzers[target].programs[bug.name].path
                   for target in contenders.fuzz_labels(bug.run_options())} if engine in contenders.LIBFUZZER else {}
        row = scoreboard.EMPTY_ROW | {"limit": options.seconds, "limit_actions": options.actions or None}
        with tempfile.TemporaryDirectory() as scratch:
            sieve = sift([bug.name], CampaignSearch(
                program, contenders.engines_of(engine, program, bug.run_options(), fuzzers), pathlib.Path(scratch)),
                Plan(options.seconds, start=options.seed, actions=options.actions))
            for failure in sieve.unmodified[:1]:
                self.note(f"{bug.name}: {failure.problem(KEPT / bug.name)}")
            work = {unit: round(amount, 2) for unit, amount in sieve.cost[bug.name]._asdict().items()}
            if not (found := sieve.found.get(bug.name)):
                return row | {f"missed_{unit}": amount for unit, amount in work.items()}
            return row | work | {"found": 1, "invariant": found.detail} | self.save(bug, mutant, engine, found)

    def save(self, bug: PlantedBug, mutant: Raftproof, engine: str, failure: Failure) -> scoreboard.Row:
        """Writes the log, the trace and its minimized form. Returns their lengths."""
        base = KEPT / bug.name / engine
        settings = shlex.join(map("=".join, switches.environment(mutant.mutants).items()))
        base.with_suffix(".log").write_text(
            f"{failure.engine}: {failure.command}\n{failure.detail}: {failure.evidence}\n"
            f"To run raftproof with this mutant: {settings} {shlex.quote(str(mutant.path))} ...\n")
        say(f"  saved as {base}.*")
        if not failure.file:
            return {}
        trace = pathlib.Path(shutil.copyfile(failure.file, base.with_suffix(failure.file.suffix or ".bytes")))
        if not failure.file.suffix:
            return {}
        switch_on(mutant.mutants)
        report = self.program(mutant.path).minimize(trace, short := base.with_suffix(".min.textproto"))
        if report and self.options.keep:
            self.keep(bug, mutant, short, report["actions"])
        return {"trace": stored_traces.facts(mutant.path, trace)["actions"], "minimized": report and report["actions"]}

    def check_trace(self, bug: PlantedBug, mutant: Raftproof) -> str | None:
        """Returns the invariant that the mutant's regression trace violates."""
        if not (trace := stored_traces.TRACES / f"{bug.name}.textproto").exists():
            return None
        why = why_not_violated(mutant, trace, invariant := expected_under(mutant, trace, bug))
        if why and not self.options.keep:
            self.note(f"{bug.name}: its stored trace is stale: {why}")
        return None if why else invariant

    def keep(self, bug: PlantedBug, mutant: Raftproof, trace: pathlib.Path, actions: int) -> None:
        """Stores a regression trace, unless a sound one is as short. Raises NoReport."""
        old = stored_traces.TRACES / f"{bug.name}.textproto"
        if self.check_trace(bug, mutant) and stored_traces.facts(mutant.path, old)["actions"] <= actions:
            return
        new = trace.with_name("kept.textproto")
        if why := stored_traces.why_unfit(Raftproof(mutant.path).report("replay", trace, "--keep", new)):
            say(f"{bug.name}: trace not saved: {why}")
        else:
            shutil.move(new, old)

    def judge(self, bug: PlantedBug, violated: set[str], shown: str | None) -> None:
        what = " and ".join(sorted(violated))
        if bug.equivalent and violated:
            self.note(f"{bug.name}: marked {bug.category}, but detected by {what}")
        elif not bug.equivalent and not violated and not shown:
            self.note(f"{bug.name}: not found")
        elif violated and bug.header["invariant"] not in violated:
            say(f"{bug.name}: its patch expects a violation of {bug.header['invariant']}, but the result is {what}")


def run(options: argparse.Namespace, bugs: Sequence[PlantedBug]) -> int:
    """Returns the exit code. Raises as Hunt does."""
    hunt = Hunt(options, bugs)
    done: list[PlantedBug] = []
    try:
        for bug in bugs:
            say(f"[{len(done) + 1}/{len(bugs)}] {bug.name}")
            hunt.test(bug)
            done.append(bug)
    except KeyboardInterrupt:
        hunt.wrong.append("interrupted")
    score = scoreboard.score(done, hunt.entries)
    print(scoreboard.summary(score), *hunt.wrong, sep="\n")
    if options.json:
        pathlib.Path(options.json).write_text(json.dumps({"bugs": hunt.entries, "score": score, "wrong": hunt.wrong}))
    return 1 if hunt.wrong else 0
