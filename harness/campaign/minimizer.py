"""Minimizes a violation in a slice of its own, while the other cores search on."""

import pathlib

from harness.campaign import finish
from harness.campaign.engines.engine import Budget, Engine, report_in
from harness.campaign.findings import Findings
from harness.campaign.program import Program
from harness.campaign.slices import Slice
from harness.campaign.trace_set import Trace


class Minimizer(Engine):
    """REQUIRES: the trace has a file."""
    name = "minimizer"
    cwd = "."  # An adapter's command may have relative paths.

    def __init__(self, findings: Findings, program: Program, trace: Trace) -> None:
        self.findings, self.program, self.trace = findings, program, trace

    def budget(self) -> Budget:
        return Budget(self.program.minimize_seconds, [0, 0])

    def command(self, budget: Budget, folder: pathlib.Path) -> list[str]:
        words = self.program.minimize_words(self.trace.path, folder / finish.SHORT)
        return [*self.program.command_line(words), "--json"]

    def keep(self, ended: Slice) -> int | None:
        """Stores the result, and returns its number of actions. Without one, the
        end of the campaign tries again."""
        try:
            report = report_in(ended.child.end())
        except ValueError:
            return None
        if not (file := finish.keep_minimized(self.findings.store, self.trace, report, ended.folder / finish.SHORT)):
            return None
        self.findings.files[self.trace.name].add(file)
        return int(report["actions"])
