"""A trace: the faults and operations of one trial, and its file."""

import dataclasses
import json
import pathlib
import random
from typing import Any

from harness.chaos.supervised.description import Description
from harness.chaos.supervised.errors import CannotRun
from harness.chaos.supervised.faults import LAST, Fault

FORMAT = 1
NO_FAILURE = "none"
MEMBERS_MAX = 99
SECONDS_MAX = 10**6


@dataclasses.dataclass(frozen=True)
class Operation:
    at: float
    function: str
    node: int
    key: str = ""
    value: str = ""


@dataclasses.dataclass(frozen=True)
class Trace:
    seed: int
    members: int
    seconds: float  # All faults end then.
    faults: list[Fault]
    operations: list[Operation]
    journal_sha256: str = ""  # Of the trial that was recorded.
    signature: str = ""  # Of its failure, or NO_FAILURE.


def draw_operation(
    draw: random.Random, at: float, number: int, members: int, server: Description
) -> Operation:
    node = draw.randint(1, members)
    if server.update == "increment":
        return Operation(at, "increment", node)
    # A lost write shows best on a key of its own, a stale read on a shared one.
    if server.stale_reads or draw.random() < 0.25:
        return Operation(at, "write", node, f"k{number}", str(number))
    key = draw.choice("xy")
    if draw.random() < 0.4:
        return Operation(at, "write", node, key, str(number))
    return Operation(at, "read", node, key)


def draw_trace(
    seed: int,
    server: Description,
    *,
    members: int,
    clients: int,
    seconds: float,
    kinds: list[str],
    pace: float,
) -> Trace:
    """Half of the traces use only some of the kinds (swarm testing)."""
    draw = random.Random(f"{seed}/faults")
    if draw.random() < 0.5:
        kinds = draw.sample(kinds, draw.randint(1, len(kinds)))
    unit = server.timeout / pace
    faults = []
    at = draw.uniform(0, min(2 * unit, seconds))
    while at < seconds:
        name = draw.choice(kinds)
        faults.append(server.kinds[name].draw(draw, round(at, 4), name, members, unit))
        at += draw.expovariate(1 / (2 * unit))
    draw = random.Random(f"{seed}/operations")
    operations: list[Operation] = []
    # Each client averages 2 operations per election timeout, partly in bursts.
    gap = server.timeout / (2 * clients)
    while (
        at := (operations[-1].at if operations else 0)
        + draw.expovariate(1 / draw.choice((gap / 20, 2 * gap)))
    ) < seconds:
        operations.append(draw_operation(draw, round(at, 6), len(operations) + 1, members, server))
    return Trace(seed, members, seconds, faults, operations)


def vary(trace: Trace, number: int, timeout: float) -> Trace:
    """Returns the trace with another seed, a later start, and slightly other times."""
    draw = random.Random(f"{trace.seed}/nearby {number}")
    later = draw.uniform(0, timeout)
    spread = timeout * draw.choice((0, 0, 0.001, 0.01, 0.1))
    end = min(round(trace.seconds + later, 6), SECONDS_MAX)

    def moved(steps: list[Any]) -> list[Any]:
        times = (round(step.at + later + draw.uniform(-spread, spread), 6) for step in steps)
        return [dataclasses.replace(step, at=min(max(at, 0), end)) for step, at in zip(steps, times)]

    return Trace(trace.seed + number, trace.members, end, moved(trace.faults), moved(trace.operations))


def save(trace: Trace, path: pathlib.Path) -> None:
    """Writes JSON, with a line for each fault and operation."""
    parts = []
    for name, value in {"format": FORMAT, **dataclasses.asdict(trace)}.items():
        text = json.dumps(value)
        if isinstance(value, list) and value:
            rows = (
                {key: field for key, field in row.items() if field or key in ("at", "seconds")}
                for row in value
            )
            text = "[\n" + ",\n".join(f"  {json.dumps(row)}" for row in rows) + "\n ]"
        parts.append(f' "{name}": {text}')
    path.write_text("{\n" + ",\n".join(parts) + "\n}\n")


def require(holds: bool, problem: str) -> None:
    if not holds:
        raise ValueError(problem)


def are_times(*values: Any) -> bool:
    return all(type(value) in (int, float) and 0 <= value <= SECONDS_MAX for value in values)


def validate(trace: Trace, server: Description) -> None:
    require(type(trace.seed) is int, "seed must be an integer")
    require(
        type(trace.members) is int and 1 <= trace.members <= MEMBERS_MAX,
        f"members must be from 1 to {MEMBERS_MAX}",
    )
    require(are_times(trace.seconds), "seconds must be a time")
    require(isinstance(trace.signature, str), "signature must be a string")

    def is_node(node: object) -> bool:
        return type(node) is int and 1 <= node <= trace.members

    for number, fault in enumerate(trace.faults, 1):
        require(
            are_times(fault.at, fault.seconds)
            and are_times(abs(fault.delay) if fault.kind == "clock" else fault.delay)
            and fault.at <= trace.seconds,
            f"fault {number} has a time outside the trial",
        )
        require(
            fault.kind in server.kinds and fault.waits_for in ("", "update", "fsync"),
            f"fault {number} has an unknown kind or waits_for",
        )
        require(
            bool(fault.nodes) and all(node == LAST or is_node(node) for node in fault.nodes),
            f"fault {number} needs nodes from 1 to {trace.members}",
        )
    for number, operation in enumerate(trace.operations, 1):
        require(
            are_times(operation.at) and operation.at <= trace.seconds and is_node(operation.node),
            f"operation {number} has a time or a node outside the trial",
        )
        require(
            operation.function in server.functions.keys() & {server.update, "read"},
            f"{server.path} has no function for operation {number}",
        )
        require(
            isinstance(operation.key, str) and isinstance(operation.value, str),
            f"the key and the value of operation {number} must be strings",
        )


def from_fields(kind: Any, fields: Any) -> Any:
    """Makes a dataclass from a JSON object. Raises ValueError."""
    name = kind.__name__.lower()
    require(isinstance(fields, dict), f"each {name} must be an object")
    known = {field.name: field for field in dataclasses.fields(kind)}
    for key in fields:
        require(key in known, f"unknown {name} field '{key}'; expected {', '.join(known)}")
    for key, field in known.items():
        is_optional = field.default is not dataclasses.MISSING
        require(key in fields or is_optional, f"missing {name} field '{key}'")
    return kind(**fields)


def load(path: pathlib.Path, server: Description) -> Trace:
    """Raises CannotRun."""
    try:
        fields = json.loads(path.read_bytes())
        require(
            isinstance(fields, dict) and fields.pop("format", None) == FORMAT,
            f"expected a trace of format {FORMAT}",
        )
        for name, kind in ("faults", Fault), ("operations", Operation):
            require(isinstance(fields.get(name), list), f"{name} must be a list")
            fields[name] = [from_fields(kind, row) for row in fields[name]]
        trace: Trace = from_fields(Trace, fields)
        validate(trace, server)
    except (OSError, ValueError, TypeError, RecursionError) as error:
        raise CannotRun(f"cannot read {path}: {error}") from None
    return trace
