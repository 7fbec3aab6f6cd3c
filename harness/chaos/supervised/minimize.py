"""Deletes faults and operations from a trace while it fails in the same way."""

import dataclasses
import time
from collections.abc import Callable

from harness.chaos.supervised.outcome import Outcome
from harness.chaos.supervised.trace import Trace


class Minimizer:
    """`trace` and `outcome` are always those of the smallest failure so far."""

    def __init__(
        self, trace: Trace, outcome: Outcome, run: Callable[[Trace], Outcome], seconds: float
    ):
        self.trace, self.outcome, self.run = trace, outcome, run
        self.deadline = time.monotonic() + seconds
        self.timed_out = False

    def accepts(self, trace: Trace) -> bool:
        self.timed_out = time.monotonic() > self.deadline
        if trace == self.trace or self.timed_out:
            return False
        outcome = self.run(trace)
        if outcome.signature != self.outcome.signature:
            return False
        self.trace, self.outcome = trace, outcome
        return True

    def shorten(self) -> None:
        """A shorter trace runs as before up to its end, so this seldom fails."""
        low = 0.0
        for _ in range(5):
            trace = self.trace
            end = round((low + trace.seconds) / 2, 3)
            if not self.accepts(
                dataclasses.replace(
                    trace,
                    seconds=end,
                    faults=[one for one in trace.faults if one.at < end],
                    operations=[one for one in trace.operations if one.at < end],
                )
            ):
                low = end

    def keep_conflicting_key(self) -> None:
        keys = {call.operation.key for call in self.outcome.conflict}
        self.accepts(
            dataclasses.replace(
                self.trace, operations=[one for one in self.trace.operations if one.key in keys]
            )
        )

    def delete(self, field: str) -> None:
        """Tries ever smaller runs of the list, from its end."""
        size = len(getattr(self.trace, field))
        while size:
            for end in range(len(getattr(self.trace, field)), 0, -size):
                items = getattr(self.trace, field)
                kept = items[: max(end - size, 0)] + items[end:]
                self.accepts(dataclasses.replace(self.trace, **{field: kept}))
            size = min(size // 2, len(getattr(self.trace, field)))

    def minimize(self) -> None:
        before = None
        while before != (size := len(self.trace.faults) + len(self.trace.operations)):
            before = size
            self.shorten()
            self.delete("faults")
            self.keep_conflicting_key()
            self.delete("operations")
