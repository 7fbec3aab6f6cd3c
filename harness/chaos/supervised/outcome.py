"""What a trial reports. Times are virtual seconds since the nodes' start."""

import collections
import dataclasses
import re

from harness.chaos.supervised.trace import Operation

TOPIC_LENGTH = 160


@dataclasses.dataclass
class Call:
    operation: Operation
    began: float
    in_trace: bool  # The others test the service before and after the faults.
    ended: float | None = None
    state: str = "unknown"  # Or `ok`, or `refused` if it had no effect.
    result: str | int | None = None
    reason: str = "no response"  # Unless the state is `ok`.


@dataclasses.dataclass
class Outcome:
    signature: str = ""  # Equal for failures of one kind.
    failure: str = ""
    failed_at: float = 0
    undecided: bool = False  # Linearizability is.
    no_verdict: str = ""
    journal_sha256: str = ""
    seconds: float = 0
    calls: list[Call] = dataclasses.field(default_factory=list)
    conflict: list[Call] = dataclasses.field(default_factory=list)
    why: str = ""  # The checker's reason for the conflict.
    events: list[tuple[float, str]] = dataclasses.field(default_factory=list)
    summary: str = ""  # The events around a failure, if the trial was to explain itself.
    injected: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)
    effective: set[str] = dataclasses.field(default_factory=set)
    files_changed: int = 0
    all_serve: bool = True  # False if some nodes served no request at the start.

    def account(self) -> str:
        """The failure, as the reports show it."""
        return f"{self.signature.partition(':')[0]}: {self.failure}\n{self.summary}".rstrip()


def printable(text: str) -> str:
    """Escapes what a terminal or an XML file would not show as text."""
    return "".join(
        letter if letter.isprintable() else ascii(letter)[1:-1] for letter in text.expandtabs()
    )


def without_numbers(text: str) -> str:
    """Keeps the part of a message that is the same in every trial."""
    return " ".join(re.sub(r"\w*\d\w*", "#", printable(text)).split())[:TOPIC_LENGTH]


def topic_of(error: AssertionError) -> str:
    """The details after a colon are no part of a signature."""
    return without_numbers(str(error).partition(":")[0])
