"""Campaigns on a described server, whose trials run under the supervisor.

The store treats the server as a subject. It holds the name of the description
but never its path, which comes only from the command line.
"""

import argparse
import pathlib
import signal
import sys
from collections.abc import Callable, Sequence
from typing import Any

from harness.campaign import build
from harness.campaign.engines.engine import Engine
from harness.campaign.engines.trials import Trials
from harness.campaign.program import Program, last_json
from harness.campaign.store import SERVER_PREFIX, Refused, Store
from harness.campaign.subject import one_line
from harness.support.installation import HAS_CHECKOUT, executable
from harness.support.ran import call

MODULE = "harness.chaos.supervised.engine"
LABELS = (build.RAFTPROOF, "//raft/example/kv_server:kv_server",
          "//raft/example/kv_server:kv", "//harness:raftproof_supervisor")
MINIMIZE_SECONDS = 120


def add_server(parser: argparse.ArgumentParser, purpose: str) -> None:
    parser.add_argument(
        "--server", metavar="FILE", help=f"the description of a server, as for `chaos`, {purpose}; "
        "the default store is then out/campaign-server-NAME")


class ServerProgram(Program):
    """Has the commands of `raftproof` that a campaign needs. Raises Refused."""

    stop_signal = signal.SIGUSR1
    tests_user_code = True
    trace_suffix, page_suffix = ".json", ".txt"

    def __init__(self, options: argparse.Namespace) -> None:
        if options.subject is not None or options.program or options.reply_timeout:
            raise Refused("--server works without --subject, --program and --reply-timeout")
        own = None if HAS_CHECKOUT else executable()
        self.path, self.kv_server = (own, own.with_name("kv_server")) if own else build.built("", *LABELS)[:2]
        self.description, self.machine, self.called = options.server, None, ""
        self.minimize_seconds = getattr(options, "minimize_for", None) or MINIMIZE_SECONDS
        ran = self.run("explain", "--json", *getattr(options, "rest", ()))
        if ran.code:
            raise Refused(one_line(ran.errors))
        facts = last_json(ran.output)
        name = one_line(facts["name"])
        self.implementation = SERVER_PREFIX + name
        self.build = {"sum": facts["sum"], "commit": "", "version": name, "server": name}

    def command_line(self, words: Sequence[object]) -> list[str]:
        return [sys.executable, "-B", "-P", "-m", MODULE, *map(str, words), f"--server={self.description}",
                f"--kv-server={self.kv_server}", f"--raftproof={self.path}"]

    def run(self, *words: object, seconds: float | None = None, **options: Any) -> Any:
        return call(*self.command_line(words), seconds=seconds, **options)

    def invariants(self) -> tuple[()]:
        """A trial's checks are those of its description."""
        return ()

    def needs_servers(self, word: object) -> bool:
        return False

    def test(self, trace: pathlib.Path, *options: object) -> Any:
        """The supervisor's watchdog ends a trial that hangs."""
        return self.ask("replay", trace, *options, seconds=None)

    def minimize(self, trace: pathlib.Path, out: pathlib.Path) -> Any:
        return self.ask(*self.minimize_words(trace, out), seconds=None)


def choose(_store: Store, program: ServerProgram, options: argparse.Namespace,
           _run_options: list[str], _say: Callable[[str], None]) -> list[Engine]:
    """As choose.choose, for a server. Raises Refused."""
    if options.strategy is not None or options.flags or set(options.engines or ()) - {Trials.name, "all"}:
        raise Refused(f"--server has only the engine {Trials.name}")
    return [Trials(program, options.rest)]
