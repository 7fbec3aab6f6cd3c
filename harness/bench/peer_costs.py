"""What a committed entry costs in a program that takes library_bench's options.

Each figure is the slope between a short run and a long one, so that starting,
electing and warming up count for nothing.
"""

import dataclasses
import math
import pathlib
import re
import resource
import tempfile

from harness.support import ran

PAYLOAD_BYTES = 16
# All programs compact their logs after so many entries. The short run has as
# many, so logs have grown to their size before the slope begins.
COMPACT_EVERY = 10_000
PATIENCE = 600  # Seconds.
# Go's collector shares the one core, and no signals upset valgrind.
ENVIRONMENT = {"GOMAXPROCS": "1", "GOGC": "100",
               "GODEBUG": "asyncpreemptoff=1"}
COLUMNS = "{:<22}{:>13}{:>8}{:>10}{:>8}{:>10}"
HEADER = COLUMNS.format("per committed entry", "instructions", "ratio",
                        "CPU ns", "ratio", "messages")


class Failed(Exception):
    """Says in a line which run failed, and how."""


@dataclasses.dataclass
class Cost:
    instructions: float
    nanoseconds: float
    messages: float | None = None  # None: not counted.


def slope(total_of, batch, entries):
    """What one of about `entries` more adds to `total_of(rounds)`."""
    short, more = math.ceil(COMPACT_EVERY / batch), math.ceil(entries / batch)
    return (total_of(short + more) - total_of(short)) / (more * batch)


def row(name, cost, ours):
    """Noise may leave a slope that is not above 0: it has no ratio."""
    def beside(figure, our):
        return (f"{figure:,.0f}",
                f"{figure / our:.2f}" if min(figure, our) > 0 else "-")
    return COLUMNS.format(
        name, *beside(cost.instructions, ours.instructions),
        *beside(cost.nanoseconds, ours.nanoseconds),
        "-" if cost.messages is None else f"{cost.messages:.1f}")


def children_nanoseconds():
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return (used.ru_utime + used.ru_stime) * 1e9


@dataclasses.dataclass
class Workload:
    program: pathlib.Path
    nodes: int
    batch: int  # Proposals in a round.

    def run(self, rounds, under=()):
        """Returns what the program prints."""
        try:
            done = ran.call(*under, self.program, "--nodes", self.nodes,
                            "--payload", PAYLOAD_BYTES, "--batch", self.batch,
                            "--rounds", rounds, seconds=PATIENCE,
                            environment=ENVIRONMENT)
        except OSError as why:
            raise Failed(f"cannot run {why.filename}: {why.strerror}") from why
        if done.code:
            said = done.errors.strip().partition("\n")[0] or "no output"
            raise Failed(f"`{' '.join(done.command)}` exited with code "
                         f"{done.code}: {said}")
        return done.output

    def instructions(self, rounds):
        with tempfile.NamedTemporaryFile("r") as counts:
            self.run(rounds, ("valgrind", "--tool=cachegrind",
                              "--cache-sim=no", "--log-file=/dev/null",
                              f"--cachegrind-out-file={counts.name}"))
            summary = re.search(r"^summary: (\d+)", counts.read(), re.M)
        if not summary:
            raise Failed("valgrind reported no instruction count for "
                         f"{self.program}")
        return int(summary[1])

    def nanoseconds(self, rounds):
        before = children_nanoseconds()
        self.run(rounds)
        return children_nanoseconds() - before

    def messages_per_entry(self):
        """Of a peer's program, which prints how many its rounds took."""
        return slope(lambda rounds: int(self.run(rounds)), self.batch,
                     COMPACT_EVERY)

    def cost(self, counted, timed, repeats):
        """Over `counted` entries for instructions, and `timed` for time."""
        def fastest(rounds):
            return min(self.nanoseconds(rounds) for _ in range(repeats))
        return Cost(nanoseconds=slope(fastest, self.batch, timed),
                    instructions=slope(self.instructions, self.batch, counted))
