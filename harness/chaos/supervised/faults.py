"""The kinds of fault. To add one, add a row to FAULTS."""

import dataclasses
import random
import signal
from collections.abc import Callable, Collection
from typing import Any

from harness.chaos.supervised.errors import CannotRun
from harness.chaos.supervised.supervisor import Supervisor, nanos

LAST = "last"  # The node that last acknowledged an update.
GRACE_SECONDS = 30  # From SIGTERM to SIGKILL, as in Kubernetes.


@dataclasses.dataclass(frozen=True)
class Fault:
    """Times are in seconds. `at` counts from when the cluster first serves."""

    at: float
    kind: str
    nodes: list[int | str]
    seconds: float
    delay: float = 0  # The size of a fault that has one.
    waits_for: str = ""  # The next `update` or `fsync`, if one comes soon.


@dataclasses.dataclass(frozen=True)
class Kind:
    help: str
    onset: str  # For the timeline. It may use {delay}.
    default: bool = True

    # How it is drawn. The first three are probabilities.
    hits_all: float = 0
    hits_some: float = 0
    brief: float = 0
    delays: tuple[float, float] = (0, 0)  # The range of `delay`, in election timeouts.
    triggers: tuple[str, ...] = ("", "", "update")

    # What it does to each node. Nemesis.apply derives the links from the active faults.
    stops: bool = False  # The node is killed at the onset, and starts at the end.
    allows_exit: bool = False  # The node may exit until its next start, and is then restarted.
    cuts_power: bool = False
    # Only an I/O error allows the exit. A node that had one restarts at the end, since it may
    # rightly refuse all further work.
    fails_io: bool = False
    # Called at the onset with the nemesis, the fault and the node.
    strike: Callable[[Any, Fault, int], None] | None = None
    # Called after every change and start with the node and its active faults of this kind.
    sustain: Callable[[Supervisor, int, list[Fault]], None] | None = None

    # The supervisor's count that shows an effect. Without one, hitting a running node does.
    count: str = ""

    def draw(self, draw: random.Random, at: float, name: str, members: int, unit: float) -> Fault:
        everyone: list[int | str] = list(range(1, members + 1))
        nodes = [draw.choice([LAST, draw.choice(everyone)])]
        if draw.random() < self.hits_all:
            nodes = everyone
        elif draw.random() < self.hits_some:
            nodes = sorted(draw.sample(everyone, draw.randint(1, members // 2 + 1)))
        seconds = draw.uniform(0, 0.1) if draw.random() < self.brief else draw.uniform(0.5, 4)
        delay = round(draw.uniform(*self.delays) * unit, 4)
        return Fault(at, name, nodes, round(seconds * unit, 4), delay, draw.choice(self.triggers))


def select(text: str, known: Collection[str], default: Collection[str]) -> list[str]:
    """`kill,cut` selects these, and `-kill` the other defaults. Raises CannotRun."""
    names = [name for name in text.split(",") if name]
    for name in names:
        if name.removeprefix("-") not in known:
            raise CannotRun(f"unknown fault '{name}'; choose from: {' '.join(known)}")
    chosen = [name for name in names if not name.startswith("-")] or default
    if selected := [name for name in chosen if f"-{name}" not in names]:
        return selected
    raise CannotRun("--faults selects no fault")


def longest_delay(faults: list[Fault]) -> int:
    return nanos(max((fault.delay for fault in faults), default=0))


def reset(nemesis: Any, fault: Fault, node: int) -> None:
    for other in nemesis.commands:
        nemesis.supervisor.send("reset", node, other)


def terminate(nemesis: Any, fault: Fault, node: int) -> None:
    supervisor = nemesis.supervisor
    deadline = supervisor.now + nanos(GRACE_SECONDS)

    async def enforce() -> None:
        await supervisor.wait(("stop", node), deadline)
        if supervisor.now >= deadline:
            nemesis.note(f"kill node {node}, {GRACE_SECONDS} s after SIGTERM")
            nemesis.accepts_exit(node, crashed=False)

    if node in nemesis.running:
        supervisor.send("signal", node, signal.SIGTERM.value)
        supervisor.spawn(enforce())


def set_clock(supervisor: Supervisor, node: int, faults: list[Fault]) -> None:
    supervisor.send("clock", node, sum(nanos(fault.delay) for fault in faults))


def sends(verb: str, *words: str) -> Callable[[Any, Fault, int], None]:
    return lambda nemesis, fault, node: nemesis.supervisor.send(verb, node, *words)


def power_cut(name: str, text: str, onset: str, **fields: Any) -> Kind:
    return Kind(
        text, onset, cuts_power=True, strike=sends("lose", name), count=name, **CRASH | fields
    )


def io_errors(calls: str, text: str, onset: str) -> Kind:
    return Kind(
        text,
        onset,
        hits_all=0.3,
        hits_some=0.25,
        allows_exit=True,
        fails_io=True,
        sustain=lambda supervisor, node, faults: supervisor.send("fail", node, calls, len(faults)),
        count=f"{calls}_failed",
    )


CRASH: dict[str, Any] = {
    "stops": True,
    "hits_all": 0.3,
    "hits_some": 0.25,
    "brief": 0.5,
    "triggers": ("", "update", "fsync"),
}
FAULTS = {
    "cut": Kind(
        "partition some members from the others",
        "partition {} from the others",
        hits_some=0.25,
        count="held",
    ),
    "oneway": Kind(
        "block a member's messages to the others", "block the messages from {}", count="held"
    ),
    "delay": Kind(
        "delay the messages to and from a member",
        "delay the messages of {} by {delay:g} s",
        delays=(0, 1),
        count="delayed",
    ),
    "reset": Kind(
        "reset the connections of a member",
        "reset the connections of {}",
        brief=1,
        strike=reset,
        count="reset",
    ),
    "stall": Kind(
        "delay a member's threads and fsyncs",
        "stall threads and fsyncs of {} for up to {delay:g} s",
        delays=(0, 0.2),
        count="stalled",
    ),
    "pause": Kind("pause members", "pause {}", hits_some=0.25),
    "clock": Kind(
        "set a member's real clock ahead or back, and correct it later",
        "move the real clock of {} by {delay:+g} s",
        hits_some=0.25,
        delays=(-100, 100),
        sustain=set_clock,
    ),
    "term": Kind(
        "send SIGTERM to some or all members, and restart those that exit",
        "send SIGTERM to {}",
        strike=terminate,
        **dict(CRASH, stops=False, allows_exit=True),
    ),
    "kill": Kind("kill -9 some or all members", "kill {}", **CRASH),
    "power": power_cut("power", "power cut: kill -9 and lose unsynced data", "cut the power of {}"),
    "names": power_cut(
        "names",
        "a power cut that also undoes the changes to unsynced directories",
        "cut the power of {}, and lose unsynced names",
    ),
    "tear": power_cut(
        "tear",
        "a power cut that keeps a random part of the unsynced data",
        "cut the power of {}, and tear unsynced writes",
        triggers=("update", "fsync", "fsync"),
    ),
    "write_error": io_errors(
        "write", "writes to files are short, or fail with ENOSPC or EIO", "fail writes of {}"
    ),
    "sync_error": io_errors(
        "flush", "fsyncs fail with EIO, and drop their data", "fail fsyncs of {}"
    ),
    "wipe": Kind(
        "erase all members' data, which must fail (not a default)",
        "erase the data of {}",
        default=False,
        hits_all=1,
        brief=1,
        stops=True,
        strike=sends("wipe"),
        count="wipe",
    ),
}
