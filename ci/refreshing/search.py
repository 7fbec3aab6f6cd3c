"""Searches for a violation again, within a budget of CPU time."""

import itertools
import os
import pathlib
from collections.abc import Iterator, Sequence

from harness.mutation.mutant_programs import Raftproof
from harness.support.stored_traces import Facts, is_of_servers, is_of_the_node

SEEDS_PER_SLICE = 1_000_000


def cpu_seconds() -> float:
    """Of the programs that have ended. Bazel's server is not one of them."""
    return sum(os.times()[:4])


def settings_of(trace: Facts) -> list[str]:
    """Options of `raftproof run` for the trace's cluster, with any jitter."""
    return [f"--set={name}={value}" for name, value in trace["settings"].items()
            if name != "jitter_seed"]


class Search:
    """Keeps its files in `folder`. Its methods raise NoReport."""

    def __init__(self, program: Raftproof, folder: pathlib.Path, seconds: float) -> None:
        self.program, self.folder = program, folder
        self.end = cpu_seconds() + seconds

    def time_left(self) -> str:
        return f"{max(round(self.end - cpu_seconds()), 1)}s"

    def failures(self, trace: Facts, invariant: str,
                 options: Sequence[str] | None = None) -> Iterator[pathlib.Path]:
        """Yields failing runs, in turns on the trace's cluster and with `options`."""
        choices = [["--set=drive=server"] if is_of_servers(trace) else settings_of(trace)]
        if options is not None:
            needs_drive = is_of_the_node(trace) and "drive=" not in " ".join(options)
            choices.append([*options, *["--set=drive=node"] * needs_drive])
        for number, choice in enumerate(itertools.cycle(choices)):
            if cpu_seconds() >= self.end:
                return
            guide = ["--guide", str(self.folder / f"guide{number % len(choices)}.json")]
            # Most mutants fail at once, so the slices start small.
            report = self.program.report(
                "run", *choice, "--seed", 1 + number * SEEDS_PER_SLICE,
                *(["--until-violation"] if is_of_servers(trace) else guide),
                "--actions", 20_000 << min(number // 2, 4), "--for", self.time_left(),
                "--no-minimize", "--out", self.folder)
            yield from (pathlib.Path(found["trace"]) for found in report["violations"]
                        if found["invariant"] == invariant)

    def minimized(self, trace: pathlib.Path) -> pathlib.Path:
        short = self.folder / "minimized.textproto"
        self.program.report("minimize", trace, "--out", short,
                            "--minimize-for", self.time_left())
        return short
