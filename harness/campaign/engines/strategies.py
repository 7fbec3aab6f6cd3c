"""The strategies of `raftproof run` as engines."""

import functools
import itertools
import re
import shlex
import signal
import tempfile
from collections.abc import Sequence
from typing import Any

from harness.campaign import called, goals, guides, sightings
from harness.campaign.build import server_simulation
from harness.campaign.engines.engine import Engine, Fell, Outcome, last_words, report_in
from harness.support import crash_report

MIXED = "mixed"  # Each run draws a strategy.
NODE = "node"    # The same, on the threaded node alone.
CALLS = "calls"  # A state machine without a cluster.
GUIDED = "guided"  # Most runs vary one that reached a rare coverage goal.
SERVER = "server"  # Whole servers in virtual time.
CORE = "core"
BAD_USAGE = 2
DRIVE = re.compile(r"(?:--set=)?drive=(.*)")
NODE_DRIVES = ("node", "5")
SERVER_DRIVES = ("server", "6")
# Without these options, `run` gives some of its seeds to the node.
NO_NODE = "--no-node"
ONLY = "--only"  # Without it, `run` gives half of its work to a state machine's calls.
ONE_BACKEND = (NO_NODE, "--set", "--nodes", "--strategy", "--guided", "--vary", "--from")


def strategies_of(program):
    """Their names, as `raftproof explain` has them. Raises Refused."""
    return [row["name"] for row in program.facts["strategies"]]


def refusal_of(program, options, command=("run", "--runs", "1", "--no-minimize")):
    """The error of a short search for these options, or None."""
    with tempfile.TemporaryDirectory() as folder:
        ran = program.run(*command, "--out", folder, *options)
    if ran.code != BAD_USAGE:
        return None
    return ran.errors.strip().removeprefix(f"raftproof {command[0]}: ")


def is_plain(program, options):
    """Whether a search has nothing to refuse, which saves a trial run."""
    return not program.tests_user_code and set(options) <= {"--until-violation"}


def drive_of(options):
    """The I/O mode that options of `raftproof run` select, or None."""
    return next((found[1] for word in options
                 if (found := DRIVE.fullmatch(word))), None)


def backend_for(program, options):
    """The backend that a search with these options tests."""
    if "subject" in program.build:
        return "subject"
    return NODE if drive_of(options) in NODE_DRIVES or program.has_state_machine else CORE


def why_not_the_node(program, options):
    """Why the threaded node cannot run with these options, or None."""
    if (drive := drive_of(options)) not in (None, *NODE_DRIVES):
        return f"drive={drive} selects another I/O mode"
    if is_plain(program, options) or program.has_state_machine:  # That has no other backend.
        return None
    return refusal_of(program, NodeStrategy(program, options).options)


def only_of(options: Sequence[str]) -> str | None:
    """The value of --only."""
    words = [part for word in options for part in word.split("=", 1)]
    return next((value for word, value in itertools.pairwise(words) if word == ONLY), None)


def why_not_calls(_: Any, options: Sequence[str]) -> str | None:
    """The same for the calls of a state machine alone."""
    return next((f"{name} selects clusters" for word in options
                 if (name := word.partition("=")[0]) in (ONLY, "--from", "--vary")), None)


def why_not_the_server(program, options):
    """The same for the server simulation, which this may build."""
    if (drive := drive_of(options)) not in (None, *SERVER_DRIVES):
        return f"drive={drive} selects another I/O mode"
    if is_plain(program, options) and program.has_servers():
        return None
    return refusal_of(program, ServerStrategy(program, options).options)


def died(ran):
    """The signature and the words for a program that ended without a report."""
    code, words = ran.code, last_words(ran)
    how = signal.Signals(-code).name if code < 0 else f"exit code {code}"
    # The command differs from run to run, so it stays out of the signature.
    before = crash_report.without_report(words)
    last = re.sub(r"\d+", "#", before.splitlines()[-1] if before else "")
    return f"died: {how}: {last[:200]}", f"{how}\n{words}"


class Strategy(Engine):
    """`options` are for `raftproof run`, whoever wrote them. With a `guide`
    (guides.py) the search is guided."""
    shortest_seconds = 0.25
    can_isolate = True
    samples_states = True

    def __init__(self, name, program, options=(), guide=None):
        self.name, self.program, self.guide = name, program, guide
        self.options = list(options)
        if name not in (MIXED, GUIDED):
            self.options = ["--strategy", name, *self.options]
        if guide:
            self.options = ["--guided", *self.options]

    @functools.cached_property
    def backend(self):
        return backend_for(self.program, self.options)

    def draws_its_backend(self):
        return self.backend == CORE and not any(word.startswith(ONE_BACKEND) for word in self.options)

    def command(self, budget, folder):
        first, end = budget.seeds
        limit = ["--actions", str(budget.actions)] if budget.actions else []
        if budget.until_violation and "--until-violation" not in self.options:
            limit.append("--until-violation")
        return [str(self.program.path), "run", "--seed", str(first), "--runs",
                str(end - first), "--for", f"{budget.seconds:.2f}s", *limit,
                "--json", "--no-minimize", "--out", str(folder),
                *["--discovery"] * self.samples_states,
                *(self.guide.lend(folder) if self.guide else ()), *self.options]

    def again(self, seed, recipe=None):
        vary = ["--vary", recipe] if recipe and recipe not in self.options else []
        return shlex.join([called.RAFTPROOF, "run", "--seed", str(seed),
                           "--runs", "1", *self.options, *vary])

    def outcome(self, budget, folder, ran):
        first = budget.seeds[0]
        try:
            report = report_in(ran)
        except ValueError:
            signature, words = died(ran)
            crash = crash_report.parse(words)
            seed = crash.seed if crash else first
            command = (shlex.join([called.RAFTPROOF, *crash.arguments])
                       if crash else self.again(first))
            fell = Fell(signature, "died", True, seed, command, words,
                        replays=False)
            return Outcome(end=budget.seeds[1], falls=[fell], died=words)
        if self.guide:
            self.guide.learn(folder)
        found = report.get("discovery", {"runs": 0, "seeds": {}})
        calls = report.get("calls", {"runs": 0, "actions": 0})
        return Outcome(
            runs=report["runs"], actions=report["actions"],
            end=report["last_seed"] + 1 if calls["runs"] else first + report["runs"],
            committed=report["committed"],
            outside=bool(report["runs_outside_fault_model"]),
            calls=calls["runs"], actions_of_calls=calls["actions"],
            milestones={name: count for name, count
                        in report["milestones"].items() if count},
            could={name: [row["actions"], row["enough"]] for name, row
                   in report["could_reach"].items() if row["actions"]},
            looked=found["runs"], seen=sightings.of_seeds(found["seeds"]),
            backend=goals.EITHER if self.draws_its_backend() else "",
            falls=[self.fell(row, folder) for row in report["violations"]],
        ).add_record(report)

    def fell(self, row, folder):
        trace = folder / row["trace"].rsplit("/", 1)[-1]
        where = "in a cluster of one node, " if row.get("one_node") else ""
        return Fell(row["signature"], "schedule", not row["outside_fault_model"],
                    row["seed"], self.again(row["seed"], row.get("vary")),
                    where + row["evidence"], row["times"], row["replays"],
                    trace if trace.exists() else None, took=row.get("actions", 0),
                    in_calls=row.get("times_in_calls", int(row.get("strategy") == CALLS)))


class GuidedStrategy(Strategy):
    """The guided search of the core."""

    def __init__(self, program, options, store):
        super().__init__(GUIDED, program, options, guides.Guide(store, options))


class NodeStrategy(Strategy):
    """The threaded node. Each run draws its strategy."""

    def __init__(self, program, options=(), store=None, guided=False):
        drive = [] if drive_of(options) else ["--set", f"drive={NODE}"]
        options = [*drive, *options]
        super().__init__(MIXED, program, options,
                         guides.Guide(store, options) if guided else None)
        self.name = NODE


class CallsStrategy(Strategy):
    """The calls of a user's state machine, without a cluster."""

    samples_states = False

    def __init__(self, program: Any, options: Sequence[str] = ()) -> None:
        super().__init__(MIXED, program, [ONLY, CALLS, *options])
        self.name = CALLS


class ServerStrategy(Strategy):
    """kv_server and the HTTP transport, under faults and under load."""

    samples_states = False  # Servers have no abstract states.

    def __init__(self, program, options=()):
        drive = [] if drive_of(options) else ["--set", f"drive={SERVER}"]
        super().__init__(MIXED, program, [*drive, *options])
        self.name = self.backend = SERVER
        server_simulation(program.path)
