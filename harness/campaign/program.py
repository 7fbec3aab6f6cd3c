"""The program `raftproof`, as campaigns ask it, and which build of it it is."""

import contextlib
import functools
import json
import os
import pathlib
import re
import shlex
import signal
import subprocess
import tempfile
from typing import Any

from harness.campaign import called, records
from harness.campaign.build import server_simulation
from harness.support.installation import HAS_CHECKOUT, installed_commit
from harness.support.paths import ROOT
from harness.support.ran import Ran, call
from harness.support.stored_traces import field, is_of_servers, is_of_the_node, stripped

CALLED = called.RAFTPROOF
REPLAY_SECONDS = 60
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
    done = subprocess.run(
        ("git", "-C", str(ROOT), "describe", "--always", "--dirty"), text=True,
        stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    return done.stdout.strip()


def sum_of(path):
    """The digest of a file. That of a large, unchanged one is computed once."""
    status = path.stat()
    version = path, status.st_ino, status.st_size, status.st_ctime_ns
    if version not in SUMS or status.st_size < 2**20:
        SUMS[version] = records.digest(path.read_bytes())
    return SUMS[version]


def build_of(path):
    """What tells a program from one that was built of other sources."""
    return {"sum": sum_of(path), "commit": commit()}


def needs_servers(word):
    """Whether an argument of `raftproof` selects drive=server, or is such a trace."""
    if str(word).endswith(".textproto") and os.path.isfile(word):
        return is_of_servers(pathlib.Path(word).read_text(errors="replace"))
    return str(word).endswith(("drive=server", "drive=6"))


def last_json(output: bytes) -> Any:
    """A command's report. Up to release 0.6.0, a state machine's own output may
    precede it on the same line. Raises ValueError."""
    line = output.decode(errors="replace").rstrip().rpartition("\n")[2]
    for start in re.finditer("{", line):
        with contextlib.suppress(ValueError):
            return json.loads(line[start.start():])
    raise ValueError("no JSON report")


class Program:
    """Raises OSError if there is none."""

    def __init__(self, path):
        self.path = pathlib.Path(path).resolve()
        self.called = shlex.split(called.from_here(CALLED))[0]
        self.helps = {}
        self.build = build_of(self.path)
        # Its reports say what it was built from.
        os.environ["RAFTPROOF_COMMIT"] = self.build["commit"]
        self.build["version"] = self.version()
        if " with " in self.build["version"] and self.has_state_machine:
            # Our commit does not identify the user's code.
            self.build |= {"commit": "", "state_machine": True}

    def version(self):
        return self.run("--version", text=True, errors="replace",
                        stdout=subprocess.PIPE).stdout.strip()

    @functools.cached_property
    def explained(self) -> Ran:
        """The result of `explain --json`, without a subject."""
        return call(self.path, "explain", "--json", seconds=10)

    @functools.cached_property
    def facts(self) -> dict[str, Any]:
        try:
            return last_json(self.explained.output.encode())
        except ValueError:
            return {}

    @property
    def has_state_machine(self) -> bool:
        return "subject" in self.facts

    @property
    def tests_user_code(self) -> bool:
        return self.has_state_machine or "subject" in self.build

    @property
    def stop_signal(self) -> signal.Signals:
        """Ends a search after its current action, if the program has such a signal."""
        return signal.Signals[self.facts.get("program", {}).get("stop_signal", "SIGTERM")]

    def takes(self, command: str, option: str) -> bool:
        if "program" in self.facts:
            return option in self.facts["program"]["options"].get(command, ())
        # Release 0.6.0 and earlier name their options only in their help.
        if command not in self.helps:
            self.helps[command] = call(self.path, command, "--help", seconds=10).output
        return option in re.findall(r"--[\w-]+", self.helps[command])

    def build_for(self, *words):
        """The build that runs with these arguments. A change of the transport
        alters only the server simulation."""
        if any(map(needs_servers, words)) and server_simulation(self.path).exists():
            return self.build | build_of(server_simulation(self.path))
        return self.build

    def run(self, *words, **options):
        """Under the name that its advice shall have."""
        if any(map(needs_servers, words)):
            server_simulation(self.path)
        return subprocess.run((self.called, *map(str, words)), executable=self.path,
                              **options)

    def ask(self, *words, seconds):
        """Its report, or None if it has none: it refused, died, or took too
        long."""
        try:
            done = self.run(
                *words, "--json", timeout=seconds, stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
            return last_json(done.stdout)
        except (subprocess.TimeoutExpired, ValueError):
            return None

    def replay(self, trace):
        """Its report. A replay ends where a state is not the stored one, which
        any change of the code may cause, and which does not say that a fall is
        mended: so then the actions happen once more, without the states."""
        report = self.ask("replay", trace, seconds=REPLAY_SECONDS)
        if not report or not report.get("differs_at"):
            return report
        with tempfile.TemporaryDirectory() as folder:
            actions = pathlib.Path(folder, "actions.textproto")
            actions.write_text(stripped(pathlib.Path(trace).read_text()))
            again = self.ask("replay", actions, seconds=REPLAY_SECONDS)
        return again and dict(again, lacks_check=report.get("lacks_check"))

    def fingerprints(self, trace):
        """All states of a replay, as text; None if it refused or took too
        long."""
        try:
            return self.run(
                "replay", trace, "--fingerprints", timeout=REPLAY_SECONDS,
                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                stderr=subprocess.DEVNULL).stdout or None
        except subprocess.TimeoutExpired:
            return None

    def minimize(self, trace, out):
        text = trace.read_text(errors="replace")
        words = "minimize", trace, "--out", out
        # A trace of the node would take minutes, and leave no result in time.
        is_slow = is_of_the_node(text) or is_of_servers(text) or field(text, "isolation_ms")
        if not is_slow and (report := self.ask(*words, seconds=MINIMIZE_SECONDS)):
            return report
        # A long liveness phase makes a trace of the core slow too.
        return self.ask(*words, "--minimize-for", f"{MINIMIZE_SECONDS // 2}s",
                        seconds=MINIMIZE_SECONDS * 3)
