"""Performs the operator's actions that a description lists in ACTIONS."""

import collections
import random

from harness.chaos.supervised.client import Client, Expired
from harness.chaos.supervised.description import Description
from harness.chaos.supervised.errors import CannotRun, Failure, NoVerdict
from harness.chaos.supervised.faults import Fault
from harness.chaos.supervised.nemesis import Nemesis
from harness.chaos.supervised.outcome import printable, topic_of
from harness.chaos.supervised.supervisor import SECOND, nanos
from harness.chaos.supervised.trace import MEMBERS_MAX
from harness.chaos.supervised.workload import PATIENCE


class OperatorClient(Client):
    """Serves one action. The names without an underscore are public interface."""

    def __init__(self, nemesis: Nemesis, server: Description, deadline: int, entropy: int):
        super().__init__(nemesis.supervisor, server, deadline, entropy)
        self._patience = nanos(PATIENCE * server.timeout)
        self._nemesis = nemesis
        # Its numbers stay the same when the minimizer deletes other steps.
        self.random = random.Random(entropy)

    def _known(self, node: int) -> int:
        if node not in self._nemesis.commands:
            raise ValueError(f"there is no node {node!r}")
        return node

    def stop(self, node: int) -> None:
        """Kills the node, and keeps it down until `start` or the end of the action."""
        self._nemesis.held.add(self._known(node))
        self._nemesis.stop(node)
        self._nemesis.note(f"the operator stops node {node}")

    def expect_exit(self, node: int) -> None:
        """The node may exit, and then stays down as after `stop`."""
        self._nemesis.leaving.add(self._known(node))

    def start(self, node: int, command: object = None) -> None:
        """Lets the node run. A command holds from its next start, and may add a node."""
        nemesis = self._nemesis
        if command is not None and type(node) is int and 1 <= node <= MEMBERS_MAX:
            nemesis.commands[node] = self._server.resolve(command)
        if self._known(node) not in nemesis.running:
            nemesis.note(f"the operator starts node {node}")
        nemesis.held.discard(node)
        nemesis.leaving.discard(node)
        nemesis.apply(self.random.getrandbits(48))


class Operator:
    """Performs one action at a time, while the faults go on."""

    def __init__(self, nemesis: Nemesis, server: Description, seed: int, limit: float):
        """An action must end within `limit` seconds after the faults."""
        self.nemesis, self.server, self.seed, self.limit = nemesis, server, seed, limit
        self.nodes = tuple(nemesis.commands)
        self.busy = False
        self.begun: collections.Counter[str] = collections.Counter()
        self.completed: set[str] = set()

    async def call(self, fault: Fault, node: int, end: int) -> str:
        """Returns how the action ended."""
        name = fault.kind
        entropy = (self.seed * SECOND + nanos(fault.at)) % 2**62
        client = OperatorClient(self.nemesis, self.server, end + nanos(self.limit), entropy)
        try:
            if await self.server.actions[name](client, node, self.nodes) is False:
                self.begun -= collections.Counter([name])
                return "did not apply"
        except Expired:
            raise Failure(
                f"service: {name}",
                f"the action {name} at node {node} did not end in {self.limit:g} s without faults",
            ) from None
        except AssertionError as error:
            raise Failure(
                f"check: {name}: {topic_of(error)}", printable(self.server.locate(error))
            ) from None
        except OSError as error:
            return f"gave up: {printable(str(error))}"
        except (CannotRun, NoVerdict):
            raise
        except Exception as error:
            raise NoVerdict(self.server.locate(error)) from None
        self.completed.add(name)
        return "is complete"

    async def perform(self, fault: Fault, begin: int, end: int) -> None:
        """An action that has no turn before `end` is left out."""
        nemesis, supervisor = self.nemesis, self.nemesis.supervisor
        await supervisor.sleep_until(begin + nanos(fault.at))
        patience = nanos(2 * self.server.timeout)
        node = int((await nemesis.await_trigger(fault, min(supervisor.now + patience, end)))[0])
        while self.busy:
            if supervisor.now >= end:
                return
            await supervisor.wait(self, end)
        self.busy = True
        self.begun[fault.kind] += 1
        nemesis.note(f"the action {fault.kind} begins at node {node}")
        ending = await self.call(fault, node, end)
        nemesis.note(f"the action {fault.kind} {ending}")
        nemesis.held.difference_update(self.nodes)  # An added node stays down.
        nemesis.leaving.clear()
        nemesis.apply(nanos(fault.at) + 100)
        self.busy = False
        supervisor.notify(self)
