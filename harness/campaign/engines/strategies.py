"""The strategies of `raftproof run` as engines."""

import json
import re
import shlex
import signal

from harness.campaign import called, sightings
from harness.campaign.engines.engine import Engine, Fell, Outcome, last_words
from harness.campaign.store import Refused
from harness.support import crash_report
from harness.support.ran import call

MIXED = "mixed"  # Each run draws one.
BAD_USAGE = 2


def strategies_of(program):
    """Their names, as `raftproof explain` has them. Raises Refused."""
    ran = call(program.path, "explain", "--json", seconds=10)
    if ran.code == BAD_USAGE:  # A --program of release 0.3.0 lacks the flag.
        text = call(program.path, "explain", seconds=10).output
        names = re.findall(r"^(\w+) \(strategy\)$", text, re.M)
    else:
        try:
            names = [row["name"]
                     for row in json.loads(ran.output)["strategies"]]
        except (KeyError, TypeError, ValueError):
            names = []
    if not names:
        raise Refused(f"{program.path}: `explain` lists no strategies; is this "
                      "a raftproof program?")
    return names


def died(code, words):
    """The signature and the words for a program that ended without a report,
    saying these last."""
    how = signal.Signals(-code).name if code < 0 else f"exit code {code}"
    # The command differs from run to run, so it stays out of the signature.
    before = crash_report.without_report(words)
    last = re.sub(r"\d+", "#", before.splitlines()[-1] if before else "")
    return f"died: {how}: {last[:200]}", f"{how}\n{words}"


class Strategy(Engine):
    """`options` are for `raftproof run`, whoever wrote them."""

    def __init__(self, name, program, options=()):
        self.name, self.program = name, program
        self.options = list(options)
        if name != MIXED:
            self.options = ["--strategy", name, *self.options]

    def command(self, budget, folder):
        first, end = budget.seeds
        limit = ["--actions", str(budget.actions)] if budget.actions else []
        return [str(self.program.path), "run", "--seed", str(first), "--runs",
                str(end - first), "--for", f"{budget.seconds:.2f}s", *limit,
                "--json", "--discovery", "--no-minimize", "--out", str(folder),
                *self.options]

    def again(self, seed):
        return shlex.join([called.RAFTPROOF, "run", "--seed", str(seed),
                           "--runs", "1", *self.options])

    def outcome(self, budget, folder, code):
        first = budget.seeds[0]
        try:
            report = json.loads((folder / "said").read_text().splitlines()[-1])
        except (IndexError, ValueError):
            signature, words = died(code, last_words(folder))
            crash = crash_report.parse(words)
            seed = crash.seed if crash else first
            command = (shlex.join([called.RAFTPROOF, *crash.arguments])
                       if crash else self.again(first))
            fell = Fell(signature, "died", True, seed, command, words,
                        replays=False)
            return Outcome(end=budget.seeds[1], falls=[fell], died=words)
        found = report["discovery"]
        return Outcome(
            runs=report["runs"], actions=report["actions"],
            end=first + report["runs"],
            committed=report["committed"],
            undecided=report["undecided_histories"],
            milestones={name: count for name, count
                        in report["milestones"].items() if count},
            could={name: [row["actions"], row["enough"]] for name, row
                   in report["could_reach"].items() if row["actions"]},
            looked=found["runs"], seen=self.seen(found["seeds"]),
            settings=found["settings"],
            falls=[self.fell(row, folder) for row in report["violations"]])

    def seen(self, seeds):
        options = shlex.join(self.options)
        return {feature: [sightings.run_of(seed, options) for seed in lowest]
                for feature, lowest in seeds.items()}

    def fell(self, row, folder):
        trace = folder / row["trace"].rsplit("/", 1)[-1]
        return Fell(row["signature"], "schedule", row["inside_atlas"],
                    row["seed"], self.again(row["seed"]), row["evidence"],
                    row["times"], row["replays"],
                    trace if trace.exists() else None)
