"""Decides whether trials without a failure have tested the server at all."""

import collections

from harness.chaos.supervised.description import Description
from harness.chaos.supervised.outcome import Outcome

# A kind of fault that was injected in so many trials must take effect in one.
TRIALS_ENOUGH = 5


class Evidence:
    def __init__(self) -> None:
        self.seconds = 0.0  # Also of repetitions and minimization.
        self.repeated = 0
        self.files_changed = 0
        self.all_serve = True
        # These two count trials.
        self.injected: collections.Counter[str] = collections.Counter()
        self.effective: collections.Counter[str] = collections.Counter()
        self.succeeded: set[str] = set()

    def add(self, outcome: Outcome) -> None:
        self.files_changed += outcome.files_changed
        self.all_serve &= outcome.all_serve
        self.injected.update(outcome.injected.keys())
        self.effective.update(outcome.effective)
        self.succeeded |= {
            call.operation.function
            for call in outcome.calls
            if call.in_trace and call.state == "ok"
        }

    def missing(self, server: Description) -> str:
        """Returns an empty string if the pass is earned."""
        functions = {server.update}
        if server.update == "write" and not server.stale_reads:
            functions.add("read")
        if absent := sorted(functions - self.succeeded):
            return f"no {' and no '.join(absent)} succeeded while faults were injected"
        if not self.effective:
            return "no fault took effect"
        idle = [
            kind
            for kind, trials in sorted(self.injected.items())
            if trials >= TRIALS_ENOUGH and not self.effective[kind]
        ]
        return f"these faults never took effect: {', '.join(idle)}" * bool(idle)

    def text(self, cpu_seconds: float) -> str:
        lines = [
            f"faults that took effect: {', '.join(sorted(self.effective)) or 'none'}",
            f"trials that ran twice with equal bytes: {self.repeated}",
            f"{self.seconds:.0f} virtual seconds in {cpu_seconds:.1f} CPU seconds",
        ]
        if self.files_changed or self.injected["power"]:
            lines[0] += f"; power cuts changed {self.files_changed} files"
        if not self.all_serve:
            lines.append(
                "some nodes served no request at the start, so 1 node that "
                "serves counts as a recovery"
            )
        return "\n".join(lines)
