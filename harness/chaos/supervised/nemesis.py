"""Starts the nodes, and injects the faults of a trace."""

import collections
import dataclasses
import itertools
from collections.abc import Callable

from harness.chaos.supervised.supervisor import Event, Supervisor, nanos
from harness.chaos.supervised.trace import LAST, Fault

CRASHES = ("kill", "power", "wipe")
ONSET = {
    "cut": "partition {} from the others",
    "oneway": "block the messages from {}",
    "delay": "delay the messages of {} by {delay:g} s",
    "reset": "reset the connections of {}",
    "stall": "stall threads and fsyncs of {} for up to {delay:g} s",
    "pause": "pause {}",
    "kill": "kill {}",
    "power": "cut the power of {}",
    "wipe": "erase the data of {}",
}
TRIGGERS = {"update": ", just after an acknowledged update", "fsync": ", during an fsync"}
# The supervisor's counts, and the faults that each shows to have taken effect.
EFFECTS = {
    "held": ("cut", "oneway"),
    "delayed": ("delay",),
    "reset": ("reset",),
    "stalled": ("stall",),
}

Command = tuple[list[str], list[str]]


class Nemesis:
    """Faults overlap, so the state of a node or a link follows from all active ones."""

    def __init__(
        self, supervisor: Supervisor, commands: dict[int, Command], note: Callable[[str], None]
    ):
        self.supervisor = supervisor
        self.commands = commands
        self.note = note
        self.active: list[Fault] = []
        self.running: set[int] = set()
        self.last = 1  # The node that last acknowledged an update.
        self.sync_watchers: collections.Counter[int | str] = collections.Counter()
        self.injected: collections.Counter[str] = collections.Counter()
        self.effective: set[str] = set()
        self.kills: collections.Counter[str] = collections.Counter()
        self.files_changed = 0  # By power cuts.
        supervisor.observers.append(self.observe)

    def observe(self, event: Event) -> None:
        if event.kind == "syncing":
            self.supervisor.notify(("fsync", event.id))
        elif event.kind == "lost":
            self.files_changed += event.id

    def acknowledged(self, node: int) -> None:
        self.last = node
        self.supervisor.notify("update")

    def hitting(self, node: int, *kinds: str) -> list[Fault]:
        return [fault for fault in self.active if fault.kind in kinds and node in fault.nodes]

    def apply(self, entropy: int = 0) -> None:
        """`entropy` selects the random numbers of the nodes that start."""
        send = self.supervisor.send
        for node, command in self.commands.items():
            if node not in self.running and not self.hitting(node, *CRASHES):
                self.supervisor.start(node, entropy + node, command)
                self.running.add(node)
            stall = max((fault.delay for fault in self.hitting(node, "stall")), default=0)
            send(
                "set",
                node,
                int(bool(self.hitting(node, "pause"))),
                nanos(stall),
                int(self.sync_watchers[node] > 0),
            )
        for source, target in itertools.permutations(self.commands, 2):
            # Without power, a machine does not even close its connections.
            cut = (
                self.hitting(source, "cut") != self.hitting(target, "cut")
                or self.hitting(source, "oneway", "power")
                or self.hitting(target, "power")
            )
            delays = self.hitting(source, "delay") + self.hitting(target, "delay")
            send(
                "link",
                source,
                target,
                int(bool(cut)),
                nanos(max((fault.delay for fault in delays), default=0)),
            )

    def resolve(self, fault: Fault) -> list[int | str]:
        return sorted({self.last if node == LAST else node for node in fault.nodes})

    async def await_trigger(self, fault: Fault, deadline: int) -> list[int | str]:
        """Returns the nodes to hit."""
        if fault.waits_for == "update":
            await self.supervisor.wait("update", deadline)
        nodes = self.resolve(fault)
        if fault.waits_for == "fsync":
            self.sync_watchers[nodes[0]] += 1
            self.apply()
            await self.supervisor.wait(("fsync", nodes[0]), deadline)
            self.sync_watchers[nodes[0]] -= 1
        return nodes

    def strike(self, kind: str, node: int) -> None:
        send = self.supervisor.send
        if node in self.running and kind in (*CRASHES, "pause"):
            self.effective.add(kind)
        if node in self.running and kind in CRASHES:
            send("kill", node)
            self.running.remove(node)
            self.kills["power cuts" if kind == "power" else "kills"] += 1
        if kind in ("power", "wipe"):
            send("lose" if kind == "power" else "wipe", node)
        if kind == "reset":
            for other in self.commands:
                send("reset", node, other)

    async def inject(self, fault: Fault, begin: int, end: int, patience: int) -> None:
        """The trace's times count from `begin`. The fault is healed by `end`."""
        supervisor = self.supervisor
        await supervisor.sleep_until(begin + nanos(fault.at))
        deadline = min(supervisor.now + patience, end)
        fault = dataclasses.replace(fault, nodes=await self.await_trigger(fault, deadline))
        nodes = f"node{'s' * (len(fault.nodes) > 1)} {', '.join(map(str, fault.nodes))}"
        self.note(
            ONSET[fault.kind].format(nodes, delay=fault.delay)
            + TRIGGERS.get(fault.waits_for, "") * (supervisor.now < deadline)
        )
        self.injected[fault.kind] += 1
        for node in fault.nodes:
            self.strike(fault.kind, int(node))
        if fault.kind != "reset":
            self.active.append(fault)
            self.apply()
            await supervisor.sleep_until(min(supervisor.now + nanos(fault.seconds), end))
            self.active.remove(fault)
            self.note(f"end of the fault '{fault.kind}' on {nodes}")
            self.apply(nanos(fault.at) + 100)

    def kinds_with_effect(self) -> set[str]:
        counts = [event for event in self.supervisor.query("counts") if event.id]
        network = {kind for event in counts for kind in EFFECTS.get(event.kind, ())}
        return self.effective | (network & self.injected.keys())
