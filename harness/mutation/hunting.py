"""What is done with each planted bug in a hunt, and what comes of it."""

import filecmp
import json
import pathlib
import re
import shutil
import sys
import time

from harness.campaign.store import Refused
from harness.mutation import engines, scoreboard
from harness.mutation.engines import Budget, minimize, replay
from harness.support import crash_report
from harness.support.paths import ROOT
from harness.support.ran import Ran, call, ended
from harness.support.stored_traces import (TRACES, field, named, stripped,
                                           why_not_kept)

KEPT = ROOT / "out/hunt"
LOG_MAX = 200_000  # Characters of a log that are kept.


def say(*words):
    print(*words, file=sys.stderr, flush=True)


def expected_under(trace, bug):
    """Which invariant must fall under a stored trace of the bug."""
    return field(trace.read_text(), "invariant") or bug.header["invariant"]


def repeating(ran: Ran, folder: pathlib.Path) -> list[str]:
    """Returns arguments that repeat a crashed search, with files in `folder`.

    The search's own folder, with the state of its guidance, may be gone.
    """
    folder.mkdir(exist_ok=True)
    if crash := crash_report.parse(ran.errors):
        return [*crash.arguments, "--no-minimize", "--out", str(folder)]
    old = ran.command[ran.command.index("--out") + 1]
    return [word.replace(old, str(folder)) for word in ran.command[1:]]


class Hunt:
    """What is to be done with each bug, and what came of it. `show(bug,
    engine, row)` is called with each row."""

    def __init__(self, options, bugs, show=lambda *_: None, kept=KEPT):
        self.options = options
        self.bugs = bugs
        self.show = show
        self.kept = kept
        self.plain = None  # The program without a bug, as a Built.
        self.entries = {}
        self.wrong = []
        self.end = None

    def note(self, what):
        """Now, and once more at the end."""
        say(what)
        self.wrong.append(what)

    def budget_each(self, hunts):
        """What is left of the time, shared by the bugs that are left."""
        options = self.options
        if self.end is None:
            return Budget(options.seconds, options.actions)
        left = max(self.end - time.monotonic(), 0)
        share = left / (len(self.bugs) - len(self.entries)) / hunts
        return Budget(max(2, min(options.seconds, share)), options.actions)

    def hunt_once(self, built, bug, engine, seed, budget):
        """Returns what came of a hunt, a Hunted, or None if it could not be.
        What falls without the bug, too, is none of its finds."""
        spent = scoreboard.Miss(seed - 1)
        while (rest := budget.without(spent)).left():
            try:
                hunted = engines.hunt(
                    built, bug, engine, spent.seed + 1, rest,
                    lambda line: say(f"  {engine}, seed {seed}: {line}"))
            except (engines.NoReport, Refused) as why:
                self.note(f"{bug.name}, {engine}: {why}")
                return None
            result = hunted.result
            result.after(spent)
            if not result:
                return hunted
            why = (self.dies_without(hunted) if hunted.death
                   else self.falls_without(hunted.file, result))
            if why is None:
                return hunted
            self.note(why)
            if hunted.death:
                return None
            spent = result
        return engines.Hunted(scoreboard.Miss(seed, spent.runs, spent.actions,
                                              spent.seconds), None)

    def falls_without(self, found, find):
        """What is wrong if something falls in the plain library, too."""
        shown = found
        if found.suffix:  # A trace, not libFuzzer's bytes.
            shown = engines.OUT / "actions_only.textproto"
            shown.write_text(stripped(found.read_text()))
        if not replay(self.plain.program, shown):
            return None
        kept = self.kept / f"{find.invariant}-{find.seed}{shown.suffix}"
        kept.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(shown, kept)
        return (f"{find.invariant} is also violated without the mutant: "
                f"ci/raftproof replay {kept}")

    def dies_without(self, hunted):
        """What is wrong if the plain program dies in the same way."""
        if hunted.file:
            if not replay(self.plain.program, hunted.file):
                return None
        else:
            ran = hunted.ran
            words = repeating(ran, engines.OUT / "without_the_mutant")
            again = call(self.plain.program, *words, seconds=ran.seconds + 10)
            if again.code == engines.REFUSED:
                return ("cannot repeat a crash without the mutant: the program "
                        f"{ended(again)}")
            if not again.hung and again.code in (0, 1, 3):
                return None
        return f"the program also crashes without the mutant: it {hunted.death}"

    def engine(self, built, bug, engine, budget):
        """Returns the row of one engine, and the shortest minimized trace."""
        results = []
        shortest = None
        for n in range(self.options.seeds):
            seed = 1 + n * 1_000_000_000
            hunted = self.hunt_once(built, bug, engine, seed, budget)
            result = hunted and hunted.result
            if result:
                short = None
                # Each minimizing costs about as much as a hunt: once is enough.
                if not any(results) and not hunted.death:
                    short = minimize(built.program, hunted, engine == engines.SERVER)
                    if short:
                        shortest = (result.minimized, short.read_text())
                self.keep_find(built, bug, engine, seed, hunted, short)
            results.append(result)
        return scoreboard.row_of(results, budget.seconds,
                                 budget.actions), shortest

    def keep_find(self, built, bug, engine, seed, hunted, short):
        """Stores what was found in out/hunt/: the trace, the minimized one and
        its story, and what the program said. Says where."""
        folder = self.kept / bug.name
        folder.mkdir(parents=True, exist_ok=True)
        name = f"{engine}-{seed}"
        files = {".min.textproto": short,
                 ".min.story.txt": short and short.with_suffix(".story.txt")}
        if hunted.file:
            files[hunted.file.suffix or ".bytes"] = hunted.file
        for ending, file in files.items():
            if file and file.exists():
                shutil.copyfile(file, folder / (name + ending))
        find, ran = hunted.result, hunted.ran
        ran.command[0] = "raftproof"
        what = hunted.death or f"{find.invariant} violated, seed {find.seed}"
        if built.command:
            what += f"\nTo run raftproof with this mutant: {built.command} ..."
        (folder / f"{name}.log").write_text(
            f"{' '.join(ran.command)}\n{what}\n\n"
            f"{ran.output[-LOG_MAX:]}\n{ran.errors[-LOG_MAX:]}")
        if hunted.death:
            say(f"{bug.name}, {engine}, seed {seed}: the program {what}")
        say(f"  saved as {folder / name}.*")

    def check_trace(self, program, bug):
        trace = TRACES / f"{bug.name}.textproto"
        if self.options.keep or not trace.exists():
            return None
        expected = expected_under(trace, bug)
        fell = replay(program, trace)
        if fell != expected:
            self.note(f"{bug.name}: its stored trace must violate {expected}, "
                      f"but the result is {fell or 'no violation'}")
        return fell

    def unbuilt(self, bug, complaint):
        """Says what did not build: the first errors, and where all is."""
        log = self.kept / bug.name / "build.log"
        log.parent.mkdir(parents=True, exist_ok=True)
        log.write_text(complaint)
        errors = [line for line in complaint.splitlines()
                  if re.search(r"\berror\b|FAILED|saving rejects", line,
                               re.IGNORECASE)][:4]
        first = complaint.splitlines()[0]
        self.note("\n  ".join([f"{bug.name}: {first} (full log: {log})",
                               *errors]))
        self.entries[bug.name] = {"build_seconds": None, "engines": {}}

    def bug(self, bug, built, chosen):
        shutil.rmtree(self.kept / bug.name, ignore_errors=True)
        if built.complaint:
            self.unbuilt(bug, built.complaint)
            return
        if filecmp.cmp(built.program, self.plain.program, shallow=False):
            report = say if bug.equivalent else self.note
            report(f"{bug.name}: not searched, because it leaves the program unchanged")
            chosen = []
        trace = self.check_trace(built.program, bug)
        rows, shortest = {}, []
        budget = self.budget_each(max(len(chosen), 1) * self.options.seeds)
        for engine in chosen:
            if reason := engines.why_not(built, bug, engine):
                say(f"{bug.name}: not running the engine {engine}: {reason}")
                continue
            rows[engine], short = self.engine(built, bug, engine, budget)
            shortest += [short] if short else []
            self.show(bug, engine, rows[engine])
        self.entries[bug.name] = {"build_seconds": round(built.seconds, 1),
                                  "engines": rows, "trace": trace}
        self.judge(bug, rows, trace)
        if self.options.keep and shortest:
            length, text = min(shortest)
            self.keep(built.program, bug, length, stripped(text))

    def keep(self, program, bug, length, trace):
        """Stores a trace, if it is better than the one that is there and says
        something of the plain library, too."""
        old = TRACES / f"{bug.name}.textproto"
        if (old.exists() and old.read_text().count("\nactions") <= length
                and replay(program, old) == expected_under(old, bug)):
            return
        kept = engines.OUT / "kept.textproto"
        kept.write_text(trace)
        ran = call(self.plain.program, "replay", "--json", kept, seconds=60)
        try:
            report = json.loads(ran.output)
        except ValueError:
            self.note(f"{bug.name}: trace not saved: the unmodified program "
                      f"{ended(ran)}")
            return
        if why := why_not_kept(trace, report):
            say(f"{bug.name}: trace not saved: {why}")
        else:
            old.write_text(named(trace, report))

    def judge(self, bug, rows, trace):
        fell = {row["invariant"] for row in rows.values() if row["found"]}
        if bug.equivalent:
            if fell:
                self.note(f"{bug.name}: marked {bug.category}, but detected by "
                          f"{' and '.join(sorted(fell))}")
        elif not fell and not trace:
            self.note(f"{bug.name}: not found")
        elif fell and bug.header["invariant"] not in fell:
            what = " and ".join(sorted(fell))
            say(f"{bug.name}: its patch expects a violation of "
                f"{bug.header['invariant']}, but the result is {what}")
