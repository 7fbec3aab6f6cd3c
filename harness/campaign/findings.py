"""What one campaign has seen with its own replays and searches."""

import collections
from collections.abc import Callable
from typing import Any

from harness.campaign import falls, trace_set
from harness.campaign.engines.engine import Fell
from harness.campaign.store import Store

Record = dict[str, Any]


class Findings:
    """`on_change` gets a violation's name when it is first seen, and when it first fails the campaign."""

    def __init__(self, store: Store, build: Record, on_change: Callable[[str], None]) -> None:
        self.store, self.build, self.on_change = store, build, on_change
        self.before: dict[str, str] = {}  # The labels of the stored violations at the start.
        # The acknowledged ones, and whether that holds inside the fault model.
        self.excuses: dict[str, bool] = {}
        self.void: list[str] = []  # The files of acknowledgements that have expired, or cannot run.
        self.states: dict[str, str] = {}  # The label of each one that was seen.
        self.signatures: set[str] = set()
        self.failing: set[str] = set()  # Those without an excuse.
        self.files: dict[str, set[str]] = collections.defaultdict(set)  # Their traces that failed.

    def is_excused(self, name: str, inside: bool) -> bool:
        """A trace outside the fault model fails on correct code, so it excuses nothing inside."""
        return name in self.excuses and (self.excuses[name] or not inside)

    def see(self, violation: Fell, file: str) -> str:
        """Notes that a stored trace has failed. Returns the violation's name."""
        name: str = falls.name_of(violation.signature)
        fails = not self.is_excused(name, violation.inside_atlas)
        self.files[name].add(file)
        self.signatures.add(violation.signature)
        if name not in self.states or (fails and name not in self.failing):
            before = self.before.get(name, falls.NEW if violation.replays else falls.FLAKY) if fails else falls.KNOWN
            self.states[name] = falls.RETURNED if before == falls.FIXED else before
            self.failing.update([name] * fails)
            self.on_change(name)
        return name

    def keep(self, violation: Fell, origin: Record) -> str:
        """Stores the trace of a violation, and returns the name of its file."""
        first = falls.occurrence(origin["time"], origin["engine"], violation.seed, violation.command, violation.evidence,
                                 self.build["commit"], self.build.get("version", ""))
        record = falls.fall(violation.signature, violation.kind, first, violation.inside_atlas, violation.black_box)
        origin = origin | {"inside": violation.inside_atlas, "flaky": not violation.replays, "signed": True}
        if not violation.exhibit:
            return trace_set.add(self.store, record, origin)
        return trace_set.add(self.store, record, origin, violation.exhibit.read_bytes(), violation.exhibit.suffix, violation.story)

    def add(self, violation: Fell, origin: Record) -> str:
        """Stores a violation and sees it. Returns its name."""
        name = self.see(violation, self.keep(violation, origin))
        trace_set.trim(self.store, name, self.files[name])
        return name

    def shown(self, name: str) -> trace_set.Trace:
        return trace_set.shown(self.store, name, self.files[name])
