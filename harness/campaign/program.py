"""The program `raftproof`, as campaigns ask it, and which build of it it is."""

import functools
import json
import os
import pathlib
import shlex
import signal
from typing import Any

from harness.campaign import called, git, records, runs
from harness.campaign.build import server_program, server_simulation
from harness.campaign.store import Refused
from harness.support import stored_traces
from harness.support.installation import HAS_CHECKOUT, installed_commit
from harness.support.paths import ROOT
from harness.support.ran import call
from harness.support.stored_traces import Facts, is_of_servers, is_of_the_node

CALLED = called.RAFTPROOF
REPLAY_SECONDS = 60
TEST_SECONDS = 1800  # For all seeds of a replay. The program notices a hang by itself.
MINIMIZE_SECONDS = 30
# Slurm jobs set this variable: the checkout may change while they are queued.
PINNED_COMMIT = "RAFTPROOF_PINNED_COMMIT"
SUMS = {}


def commit():
    """The tree's, as ci/raftproof says it; empty if it is in no repository."""
    if PINNED_COMMIT in os.environ:
        return os.environ[PINNED_COMMIT]
    if not HAS_CHECKOUT:
        return installed_commit()
    try:
        return git.run(ROOT, "describe", "--always", "--dirty")
    except Refused:
        return ""


def sum_of(path):
    """The digest of a file. That of a large, unchanged one is computed once."""
    status = path.stat()
    version = path, status.st_ino, status.st_size, status.st_ctime_ns
    if version not in SUMS or status.st_size < 2**20:
        SUMS[version] = records.digest(path.read_bytes())
    return SUMS[version]


def last_json(output: str) -> Any:
    """A command's report, which a user's code may precede with lines of its own
    before `main`. Raises ValueError."""
    return json.loads(output.rstrip().rpartition("\n")[2])


class Program:
    """Raises OSError if there is none."""

    minimize_seconds: float = MINIMIZE_SECONDS // 2  # If it is to stop by itself.
    trace_suffix, page_suffix = ".textproto", ".html"

    def __init__(self, path):
        self.path = pathlib.Path(path).resolve()
        self.machine = None  # The name of the user's state machine.
        self.traces: dict[str, Facts | None] = {}  # By their digests.
        self.called = shlex.split(called.from_here(CALLED))[0]
        self.build = {"sum": sum_of(self.path), "commit": commit()}
        # Its reports say what it was built from.
        os.environ["RAFTPROOF_COMMIT"] = self.build["commit"]
        self.build["version"] = self.run("--version", seconds=REPLAY_SECONDS).output.strip()
        if " with " in self.build["version"] and self.has_state_machine:
            # Our commit does not identify the user's code.
            self.build |= {"commit": "", "state_machine": True}
            self.machine = runs.program_of(self.build["version"], os.fspath(path))

    @functools.cached_property
    def facts(self) -> dict[str, Any]:
        """The report of `explain --json`, without a subject. Raises Refused."""
        try:
            facts = last_json(call(self.path, "explain", "--json", seconds=REPLAY_SECONDS).output)
        except ValueError:
            facts = None
        if not isinstance(facts, dict) or not {"program", "strategies"} <= facts.keys():
            raise Refused(f"{self.path}: `explain --json` does not describe it; is this a "
                          "raftproof program of this release?")
        return facts

    @property
    def has_state_machine(self) -> bool:
        return "subject" in self.facts

    @property
    def tests_user_code(self) -> bool:
        return self.has_state_machine or "subject" in self.build

    @property
    def stop_signal(self) -> signal.Signals:
        """Ends a search after its current action."""
        return signal.Signals[self.facts["program"]["stop_signal"]]

    def invariants(self) -> tuple[tuple[str, list[str]], ...]:
        """Their names, each with the backends that check it."""
        return tuple((row["name"], row.get("backends", [])) for row in self.facts.get("invariants", ()))

    def takes(self, command: str, option: str) -> bool:
        return option in self.facts["program"]["options"].get(command, ())

    def require_this_release(self) -> None:
        if not self.takes("replay", "--signature"):
            raise Refused(f"{self.path} is {self.build['version']}; rebuild it with this release")

    def recorded(self, trace: pathlib.Path) -> Facts | None:
        """What a trace records; None if it is unreadable."""
        if (digest := sum_of(trace)) not in self.traces:
            try:
                self.traces[digest] = stored_traces.facts(self.path, trace)
            except stored_traces.Unreadable:
                self.traces[digest] = None
        return self.traces[digest]

    def has_servers(self) -> bool:
        """Whether its server simulation exists. This builds nothing."""
        return server_program(self.path).is_file()

    def needs_servers(self, word: object) -> bool:
        """Whether an argument selects drive=server, or is such a trace."""
        if str(word).endswith(".textproto") and os.path.isfile(str(word)):
            recorded = None if self.tests_user_code else self.recorded(pathlib.Path(str(word)))
            return recorded is not None and is_of_servers(recorded)
        return str(word).endswith(("drive=server", "drive=6"))

    def completed(self, words):
        """A command's arguments, with those that name the code under test."""
        return words

    def command_line(self, words):
        return [str(self.path), *map(str, self.completed(words))]

    def run(self, *words, seconds=None, **options):
        """Under the name that its advice shall have. Returns a Ran."""
        words = self.completed(words)
        if any(map(self.needs_servers, words)):
            server_simulation(self.path)
        return call(self.called, *words, executable=self.path, seconds=seconds, **options)

    def ask(self, *words, seconds):
        """Its report, or None if it has none: it refused, died, or took too
        long."""
        ran = self.run(*words, "--json", seconds=seconds)
        try:
            return None if ran.late else last_json(ran.output)
        except ValueError:
            return None

    def test(self, trace, *options):
        """The report of `replay --regression`, or None. A crash is a violation."""
        words = "replay", trace, "--regression", *options
        return self.ask(*words, seconds=TEST_SECONDS) or (
            None if "subject" in self.build else self.ask(*words, "--isolate", seconds=TEST_SECONDS))

    def replay(self, trace):
        """Its report. A replay ends where a state is not the stored one, which
        any change of the code may cause, and which does not say that a fall is
        mended: so then the actions happen once more, without the states."""
        report = self.ask("replay", trace, seconds=REPLAY_SECONDS)
        if not report or not report.get("differs_at"):
            return report
        return self.ask("replay", trace, "--ignore-fingerprints", seconds=REPLAY_SECONDS)

    def fingerprints(self, trace):
        """All states of a replay, as text; None if it refused or took too
        long."""
        ran = self.run("replay", trace, "--fingerprints", seconds=REPLAY_SECONDS)
        return None if ran.late else ran.output or None

    def minimize(self, trace, out):
        recorded = self.recorded(trace)
        words = "minimize", trace, "--out", out
        # A trace of the node would take minutes, and leave no result in time.
        is_slow = recorded and (is_of_the_node(recorded) or is_of_servers(recorded) or recorded["isolated"])
        if not is_slow and (report := self.ask(*words, seconds=MINIMIZE_SECONDS)):
            return report
        # A long liveness phase makes a trace of the core slow too.
        return self.ask(*self.minimize_words(trace, out), seconds=MINIMIZE_SECONDS * 3)

    def minimize_words(self, trace, out):
        return "minimize", trace, "--out", out, "--minimize-for", f"{self.minimize_seconds:g}s"
