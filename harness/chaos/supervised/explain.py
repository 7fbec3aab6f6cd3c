"""Describes a trial in virtual time."""

from harness.chaos.supervised.outcome import Call, Outcome, printable

LINES_PER_NODE = 4  # In the summary.
LINE_LENGTH = 200
CONFLICT_MAX = 20

Line = tuple[float, str]


def request_of(call: Call) -> str:
    operation = call.operation
    words = (
        operation.function,
        operation.key,
        operation.value and f"= {operation.value}",
        f"at node {operation.node}",
    )
    return printable(" ".join(filter(None, words)))


def response_of(call: Call) -> str:
    if call.state != "ok":
        return f"{'outcome ' * (call.state == 'unknown')}{call.state} ({call.reason})"
    if call.operation.function == "write":
        return "acknowledged"
    return "no value" if call.result is None else f"returned {call.result!r}"


def call_lines(calls: list[Call], label: str) -> list[Line]:
    return [
        (
            call.began,
            f"{label} {request_of(call)}: {response_of(call)}"
            + (f" at {call.ended:.3f} s" if call.ended else ""),
        )
        for call in calls
    ]


def log_lines(logs: list[tuple[float, int, str]]) -> list[Line]:
    return [(time, f"{f'node {node}':8} {line}") for time, node, line in logs]


def render(outcome: Outcome, lines: list[Line], length: int | None = None) -> str:
    lines = [(time, f"nemesis  {line}") for time, line in outcome.events] + lines
    return "".join(
        f"{time:9.3f} s  {line[:length]}\n"
        for time, line in sorted(lines, key=lambda line: line[0])
    )


def summary(outcome: Outcome) -> str:
    """The faults, the conflict, and each node's last lines before the failure."""
    logs = [entry for entry in outcome.logs if entry[0] <= outcome.failed_at]
    last = [
        entry
        for node in sorted({entry[1] for entry in logs})
        for entry in [one for one in logs if one[1] == node][-LINES_PER_NODE:]
    ]
    conflict = call_lines(outcome.conflict[-CONFLICT_MAX:], "CONFLICT")
    return render(outcome, conflict + log_lines(last), LINE_LENGTH)


def timeline(outcome: Outcome) -> str:
    """The failure, and then every fault, operation and log line."""
    others = [call for call in outcome.calls if call not in outcome.conflict]
    lines = (
        call_lines(outcome.conflict, "CONFLICT")
        + call_lines(others, "client  ")
        + log_lines(outcome.logs)
    )
    heading = (outcome.no_verdict or outcome.failure or "no violation", printable(outcome.why))
    return "".join(f"{line}\n" for line in heading if line) + "\n" + render(outcome, lines)
