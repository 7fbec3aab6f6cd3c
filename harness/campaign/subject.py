"""Campaigns on a subject: another Raft implementation, behind an adapter.

A store holds the implementation's name but never the adapter's command, which
comes only from the command line.
"""

import argparse
import json
import pathlib
import secrets
from typing import Any

from harness.campaign import subject_name
from harness.campaign.program import Program
from harness.campaign.store import Refused

MINIMIZE_SECONDS = 30
# Minimization ends with a replay in a new process, after its time limit.
MINIMIZE_MARGIN_SECONDS = 120
TAKES_SUBJECT = ("run", "replay", "minimize", "view")


def add_subject(parser: argparse.ArgumentParser, purpose: str) -> None:
    parser.add_argument(
        "--subject", metavar="COMMAND", help=f"the adapter of another Raft "
        f"implementation, {purpose}; the default store is then "
        "out/campaign-NAME")
    parser.add_argument("--reply-timeout", metavar="TIME",
                        help="how long the subject may take for a reply "
                        "(default: 10s)")


def printable(text: str) -> str:
    """Escapes control characters, which a terminal would act on."""
    return "".join(c if c.isprintable() or c == "\n" else repr(c)[1:-1]
                   for c in text)


def one_line(text: str) -> str:
    return printable(" ".join(text.split()))


class SubjectProgram(Program):
    """`raftproof` with a subject. Raises Refused if the adapter fails."""

    def __init__(self, path: pathlib.Path, options: argparse.Namespace) -> None:
        self.command: str = options.subject
        self.timeout = ([f"--reply-timeout={options.reply_timeout}"]
                        if options.reply_timeout else [])
        self.minimize_seconds: float = (
            getattr(options, "minimize_for", None) or MINIMIZE_SECONDS)
        super().__init__(path)
        # The user sees the output of the adapter's first build.
        ran = self.run("explain", *self.subject_options(), "--json", shown=["stderr"])
        if ran.code:
            raise Refused(f"cannot start the subject '{self.command}'")
        facts = json.loads(ran.output)
        name = one_line(facts["subject"])
        self.guessed = subject_name.without_version(name)
        self.is_exact = "implementation" in facts
        self.implementation = (one_line(facts["implementation"])
                               if self.is_exact else self.guessed)
        # Nothing shows whether the subject's code has changed, so each campaign
        # counts as a new build.
        self.build = {"sum": secrets.token_hex(8), "commit": "",
                      "version": f"{name} under {self.build['version']}",
                      "subject": name}

    def start_seconds(self) -> float:
        """How long a start of the adapter takes, once it is built."""
        return float(self.run("explain", *self.subject_options()).seconds)

    def subject_options(self) -> list[str]:
        return [f"--subject={self.command}", *self.timeout]

    def completed(self, words: Any) -> Any:
        return (*words, *self.subject_options()) if words[0] in TAKES_SUBJECT else words

    def minimize(self, trace: pathlib.Path, out: pathlib.Path) -> Any:
        return self.ask(*self.minimize_words(trace, out),
                        seconds=self.minimize_seconds + MINIMIZE_MARGIN_SECONDS)
