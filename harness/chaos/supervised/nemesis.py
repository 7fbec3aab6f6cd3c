"""Starts the nodes, and injects the faults of a trace."""

import collections
import dataclasses
import itertools
from collections.abc import Callable

from harness.chaos.supervised.faults import FAULTS, LAST, Fault, longest_delay
from harness.chaos.supervised.supervisor import Event, Supervisor, nanos

TRIGGERS = {"update": ", just after an acknowledged update", "fsync": ", during an fsync"}

Command = tuple[list[str], list[str]]


class Nemesis:
    """Faults overlap, so the state of a node or a link follows from all active ones."""

    def __init__(
        self, supervisor: Supervisor, commands: dict[int, Command], note: Callable[[str], None]
    ):
        self.supervisor = supervisor
        self.commands = commands
        self.note = note
        self.kinds = FAULTS
        self.active: list[Fault] = []
        self.running: set[int] = set()
        self.may_exit: set[int] = set()
        self.exited: set[int] = set()  # They stay down while a fault allows an exit.
        self.had_io_error: set[int] = set()  # Since their start.
        self.held: set[int] = set()  # The operator keeps them down.
        self.leaving: set[int] = set()  # The operator expects them to exit.
        self.last = 1  # The node that last acknowledged an update.
        self.sync_watchers: collections.Counter[int | str] = collections.Counter()
        self.injected: collections.Counter[str] = collections.Counter()
        self.effective: set[str] = set()
        self.files_changed = 0  # By power cuts.
        supervisor.observers.append(self.observe)

    def observe(self, event: Event) -> None:
        if event.kind == "syncing":
            self.supervisor.notify(("fsync", event.id))
        elif event.kind == "lost":
            self.files_changed += event.id
        elif event.kind == "io_error":
            self.note(f"node {event.id}: {event.data.decode()}")
            self.had_io_error.add(event.id)
            self.may_exit.add(event.id)

    def acknowledged(self, node: int) -> None:
        self.last = node
        self.supervisor.notify("update")

    def hitting(self, node: int, *kinds: str) -> list[Fault]:
        return [fault for fault in self.active if fault.kind in kinds and node in fault.nodes]

    def stop(self, node: int) -> None:
        self.supervisor.send("kill", node)
        self.supervisor.notify(("stop", node))
        self.running.discard(node)
        self.may_exit.discard(node)
        self.had_io_error.discard(node)

    def accepts_exit(self, node: int, crashed: bool) -> bool:
        """Arranges the restart of a node that has exited, if a fault allows the exit."""
        if node in self.leaving and not crashed:
            self.held.add(node)
        elif node not in (self.had_io_error if crashed else self.may_exit):
            return False
        self.stop(node)
        self.exited.add(node)
        self.apply(self.supervisor.now)
        return True

    def apply_to_node(self, node: int, entropy: int) -> None:
        kinds = [self.kinds[fault.kind] for fault in self.active if node in fault.nodes]
        if node in self.had_io_error and not any(kind.fails_io for kind in kinds):
            self.note(f"restart node {node} after its I/O error")
            self.stop(node)
        if node not in self.running | self.held and not any(
            kind.stops or (kind.allows_exit and node in self.exited) for kind in kinds
        ):
            self.supervisor.start(node, entropy + node, self.commands[node])
            self.running.add(node)
            self.exited.discard(node)
        if node in self.running and any(kind.allows_exit and not kind.fails_io for kind in kinds):
            self.may_exit.add(node)
        self.supervisor.send(
            "set",
            node,
            int(bool(self.hitting(node, "pause"))),
            longest_delay(self.hitting(node, "stall")),
            int(self.sync_watchers[node] > 0),
        )
        for name, kind in self.kinds.items():
            if kind.sustain:
                kind.sustain(self.supervisor, node, self.hitting(node, name))

    def apply(self, entropy: int = 0) -> None:
        """`entropy` selects the random numbers of the nodes that start."""
        for node in self.commands:
            self.apply_to_node(node, entropy)
        for source, target in itertools.permutations(self.commands, 2):
            apart = self.hitting(source, "cut") != self.hitting(target, "cut")
            cut = apart or self.hitting(source, "oneway")
            delay = longest_delay(self.hitting(source, "delay") + self.hitting(target, "delay"))
            self.supervisor.send("link", source, target, int(bool(cut)), delay)

    async def await_trigger(self, fault: Fault, deadline: int) -> list[int | str]:
        """Returns the nodes to hit."""
        if fault.waits_for == "update":
            await self.supervisor.wait("update", deadline)
        nodes = sorted({self.last if node == LAST else node for node in fault.nodes})
        if fault.waits_for == "fsync":
            self.sync_watchers[nodes[0]] += 1
            self.apply()
            await self.supervisor.wait(("fsync", nodes[0]), deadline)
            self.sync_watchers[nodes[0]] -= 1
        return nodes

    def strike(self, fault: Fault, node: int) -> None:
        kind = self.kinds[fault.kind]
        if node in self.running and not kind.count:
            self.effective.add(fault.kind)
        if node in self.running and kind.stops:
            self.stop(node)
        if kind.strike:
            kind.strike(self, fault, node)

    async def inject(self, fault: Fault, begin: int, end: int, patience: int) -> None:
        """The trace's times count from `begin`. The fault is healed by `end`."""
        supervisor = self.supervisor
        await supervisor.sleep_until(begin + nanos(fault.at))
        deadline = min(supervisor.now + patience, end)
        fault = dataclasses.replace(fault, nodes=await self.await_trigger(fault, deadline))
        nodes = f"node{'s' * (len(fault.nodes) > 1)} {', '.join(map(str, fault.nodes))}"
        self.note(
            self.kinds[fault.kind].onset.format(nodes, delay=fault.delay)
            + TRIGGERS.get(fault.waits_for, "") * (supervisor.now < deadline)
        )
        self.injected[fault.kind] += 1
        for node in fault.nodes:
            self.strike(fault, int(node))
        if fault.kind != "reset":
            self.active.append(fault)
            self.apply()
            await supervisor.sleep_until(min(supervisor.now + nanos(fault.seconds), end))
            self.active.remove(fault)
            self.note(f"end of the fault '{fault.kind}' on {nodes}")
            self.apply(nanos(fault.at) + 100)

    def kinds_with_effect(self) -> set[str]:
        counted = {event.kind for event in self.supervisor.query("counts") if event.id}
        return self.effective | {
            name for name in self.injected if self.kinds[name].count in counted
        }
