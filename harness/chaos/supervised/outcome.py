"""What a trial reports. Times are virtual seconds since the nodes' start."""

import collections
import dataclasses

from harness.chaos.supervised.trace import Operation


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
    kind: str = ""  # Of the failure: `history`, `exit` or `service`.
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
    logs: list[tuple[float, int, str]] = dataclasses.field(default_factory=list)
    injected: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)
    effective: set[str] = dataclasses.field(default_factory=set)
    kills: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)
    files_changed: int = 0
    all_serve: bool = True  # False if some nodes served no request at the start.


def printable(text: str) -> str:
    """Escapes what a terminal or an XML file would not show as text."""
    return "".join(
        letter if letter.isprintable() else ascii(letter)[1:-1] for letter in text.expandtabs()
    )
