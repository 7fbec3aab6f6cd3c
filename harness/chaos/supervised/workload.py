"""Performs a description's operations, and checks their history."""

import itertools
import pathlib
from collections.abc import Callable
from typing import Any

from harness.chaos.history import History, check
from harness.chaos.supervised.client import Client, Expired
from harness.chaos.supervised.description import Description
from harness.chaos.supervised.errors import CannotRun, NoVerdict
from harness.chaos.supervised.outcome import Call, Outcome, printable
from harness.chaos.supervised.supervisor import SECOND, Supervisor, nanos
from harness.chaos.supervised.trace import Operation

PATIENCE = 8  # Election timeouts for one operation.
IN_HISTORY = {"write": "w", "read": "r", "increment": "increment"}


class Workload:
    def __init__(
        self, supervisor: Supervisor, server: Description, acknowledged: Callable[[int], None]
    ):
        self.supervisor = supervisor
        self.server = server
        self.acknowledged = acknowledged
        self.calls: list[Call] = []
        self.history = History("counter" if server.update == "increment" else "register")
        self.pending: dict[int, int] = {}  # A call's index, and its start in the history.
        self.probes = itertools.count(1)

    async def attempt(self, name: str, entropy: int, *arguments: object) -> tuple[str, Any]:
        """Returns `ok` and the result, or another state and the reason, or a check's error."""
        deadline = self.supervisor.now + nanos(PATIENCE * self.server.timeout)
        client = Client(self.supervisor, self.server, deadline, entropy)
        try:
            result = await self.server.functions[name](client, *arguments)
            if name in IN_HISTORY and result is not False and not client.answered:
                raise NoVerdict(
                    f"{self.server.path}: {name} returned without a response of a node; "
                    "does it lack an `await`, or catch an OSError?"
                )
            return "ok", result
        except Expired as error:
            reason = f"timed out; {error}" if error.args else "timed out"
        except OSError as error:
            reason = str(error).strip()
        except (CannotRun, NoVerdict):
            raise
        except Exception as error:
            if name == "check_replicas" and isinstance(error, AssertionError):
                return "violated", error
            raise NoVerdict(self.server.locate(error)) from None
        return "unknown" if client.reached else "refused", printable(reason)

    def checked_result(self, function: str, result: Any) -> str | int | None:
        if function == "write":
            return None
        if function == "increment" and type(result) is int and 0 <= result < 2**62:
            return result
        if function == "read" and isinstance(result, bytes):
            return result.decode(errors="backslashreplace")
        if function == "read" and (result is None or type(result) in (str, int)):
            return result if result is None else str(result)
        raise NoVerdict(f"{self.server.path}: {function} may not return {result!r:.200}")

    async def perform(self, operation: Operation, in_trace: bool = False) -> Call:
        index = len(self.calls)
        self.calls.append(call := Call(operation, self.supervisor.now / SECOND, in_trace))
        self.pending[index] = self.history.begin()
        function = operation.function
        arguments = {"write": (operation.key, operation.value), "read": (operation.key,)}
        entropy = nanos(operation.at) if in_trace else self.supervisor.now + index * 100
        call.state, result = await self.attempt(
            function, entropy + 200, operation.node, *arguments.get(function, ())
        )
        if call.state != "ok":
            call.reason = result
        elif result is False:
            call.state, call.reason = "refused", "rejected by the server"
        else:
            call.result = self.checked_result(function, result)
            if function != "read":
                self.acknowledged(operation.node)
        call.ended = self.supervisor.now / SECOND
        self.record(index)
        return call

    def record(self, index: int) -> None:
        """Each call is a process of its own, whose number is its index."""
        call, began = self.calls[index], self.pending.pop(index)
        operation = call.operation
        if call.state == "ok" or (call.state == "unknown" and operation.function != "read"):
            # The history has a counter's previous value.
            seen = call.result - 1 if isinstance(call.result, int) else call.result
            self.history.record(
                index,
                operation.key,
                IN_HISTORY[operation.function],
                began,
                call.state,
                1 if self.history.model == "counter" else operation.value,
                seen=seen,
            )

    async def probe(self, node: int) -> Call:
        """Tries each kind of operation. Returns the last call."""
        if self.server.update == "increment":
            return await self.perform(Operation(0, "increment", node))
        value = str(next(self.probes))
        call = await self.perform(Operation(0, "write", node, f"probe{value}", value))
        if call.state != "ok" or self.server.stale_reads:
            return call
        return await self.perform(Operation(0, "read", node, f"probe{value}"))

    def written_keys(self) -> list[str]:
        return list(
            dict.fromkeys(
                call.operation.key for call in self.calls if call.operation.function == "write"
            )
        )

    def judge(self, raftproof: str, path: pathlib.Path, outcome: Outcome) -> None:
        for index in list(self.pending):
            self.record(index)
        checked = check(raftproof, self.history, path, "--json")
        outcome.undecided = checked.undecided
        if not checked.violated:
            return
        processes, outcome.why = checked.conflict(self.history)
        conflict = [self.calls[process] for process in processes]
        # The write of a value that was read explains the most if it was refused.
        seen = {(call.operation.key, call.result) for call in conflict}
        outcome.conflict = [
            call
            for call in self.calls
            if call in conflict or (call.operation.key, call.operation.value) in seen
        ]
        last = outcome.conflict[-1]
        outcome.signature, outcome.failed_at = "linearizability: conflict", last.ended or outcome.seconds
        outcome.failure = "the history is not linearizable"
        if (
            last.operation.function == "read"
            and last.result is None
            and any(
                call.operation.function == "write" and call.state == "ok"
                for call in outcome.conflict
            )
        ):
            outcome.failure += ": a read misses an acknowledged write"
            outcome.signature = "linearizability: missing_write"
        elif any(call.state == "refused" for call in outcome.conflict):
            outcome.failure += ": a refused write took effect"
            outcome.signature = "linearizability: refused_write"
