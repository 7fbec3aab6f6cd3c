"""Decides which of several active mutants a failure shows."""

import os
import pathlib
from collections.abc import Callable, Sequence

from harness.mutation import engines, switches
from harness.support.ran import call
from harness.support.stored_traces import stripped

SECONDS = 60
HANG_SECONDS = 10  # For one input of a fuzzer.
UNDECIDED = 3  # The exit code of a search that a limit has ended.
MINIMIZE_FOR = "2s"


class FailsWithoutMutants(Exception):
    """The unmodified code has a bug. The text shows how to reproduce it."""


def narrowed(suspects: list[str], fails: Callable[[list[str]], bool]) -> list[str]:
    """Halves the suspects for as long as one half is enough for the failure."""
    while len(suspects) > 1:
        middle = len(suspects) // 2
        half = next(filter(fails, (suspects[:middle], suspects[middle:])), None)
        if half is None:
            break
        suspects = half
    return suspects


class Mutants:
    """The mutants that are still on in the programs that this process starts.

    A mutant counts as found, and is switched off, only if a failure occurs with
    it alone and does not occur without it. The `blame` methods return that
    mutant or None, and raise FailsWithoutMutants. An older commit's own failures
    cannot be fixed any more, so they count as unattributed instead.
    """

    def __init__(self, program: pathlib.Path, names: Sequence[str],
                 folder: pathlib.Path, is_older: bool = False) -> None:
        self.program, self.active, self.folder = program, list(names), folder
        self.is_older = is_older
        self.unattributed = 0
        os.environ.update(switches.environment(names))

    def blame_trace(self, path: pathlib.Path) -> str | None:
        """`path` is a trace, or an input that raftproof can replay."""
        def use(source: pathlib.Path) -> pathlib.Path:
            copy = self.folder / f"failure{source.suffix}"
            copy.write_bytes(stripped(source.read_text()).encode()
                             if source.suffix else source.read_bytes())
            return copy

        def fails(names: list[str]) -> bool:
            os.environ.update(switches.environment(names))
            return bool(engines.replay(self.program, trace))

        trace = use(path)
        suspects = narrowed(self.active, fails)
        if len(suspects) > 1:  # Another mutant may only have changed the way.
            short = self.folder / "short.textproto"
            short.unlink(missing_ok=True)
            call(self.program, "minimize", trace, "--out", short,
                 "--minimize-for", MINIMIZE_FOR, seconds=SECONDS,
                 environment=switches.environment(suspects))
            if short.exists():
                trace = use(short)
                suspects = narrowed(suspects, fails)
        return self.conclude(suspects, fails, f"ci/raftproof replay {trace}")

    def blame_crash(self, arguments: list[str]) -> str | None:
        """`arguments` of raftproof repeat a search that crashed or hung."""
        def fails(names: list[str]) -> bool:
            ran = call(self.program, *arguments, "--out", self.folder,
                       seconds=SECONDS, environment=switches.environment(names))
            return ran.code not in (0, UNDECIDED)

        return self.conclude(narrowed(self.active, fails), fails,
                             " ".join(["ci/raftproof", *arguments]))

    def blame_input(self, fuzzer: pathlib.Path, path: pathlib.Path) -> str | None:
        """For a fuzzer's crash, which leaves no trace. raftproof would take an
        input without a configuration, such as the empty one, for the core's."""
        kept = self.folder / "failure"
        kept.write_bytes(path.read_bytes())

        def fails(names: list[str]) -> bool:
            return bool(call(fuzzer, f"-artifact_prefix={self.folder}/", f"-timeout={HANG_SECONDS}", kept,
                             seconds=SECONDS, environment=switches.environment(names)).code != 0)

        return self.conclude(narrowed(self.active, fails), fails, f"{fuzzer.name} {kept}")

    def conclude(self, suspects: list[str], fails: Callable[[list[str]], bool],
                 command: str) -> str | None:
        if fails([]):
            if not self.is_older:
                raise FailsWithoutMutants(command)
            suspects = []
        found = suspects[0] if len(suspects) == 1 and fails(suspects) else None
        if found:
            self.active.remove(found)
        else:
            self.unattributed += 1
        os.environ.update(switches.environment(self.active))
        return found
