"""Minimizes a violation in a slice of its own, while the other cores search on."""

import pathlib

from harness.campaign import finish
from harness.campaign.engines.engine import Budget, Engine, report_in
from harness.campaign.program import Program
from harness.campaign.store import Store


class Minimizer(Engine):
    """For the shortest trace of one violation. REQUIRES: it has one."""
    name = "minimizer"
    cwd = "."  # An adapter's command may have relative paths.

    def __init__(self, store: Store, program: Program, violation: str) -> None:
        self.store, self.program, self.violation = store, program, violation
        self.trace = store.exhibits(violation)[0]

    def budget(self) -> Budget:
        return Budget(self.program.minimize_seconds, [0, 0])

    def command(self, budget: Budget, folder: pathlib.Path) -> list[str]:
        words = self.program.minimize_words(self.trace, folder / finish.SHORT)
        return [*self.program.command_line(words), "--json"]

    def keep(self, folder: pathlib.Path) -> int | None:
        """Stores the result, and returns its number of actions. Without one, the
        end of the campaign tries again."""
        try:
            report = report_in(folder)
        except ValueError:
            return None
        is_kept = finish.keep_minimized(self.store, self.violation, self.trace, report, folder / finish.SHORT)
        return int(report["actions"]) if is_kept else None
