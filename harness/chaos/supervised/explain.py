"""Keeps the nodes' output in a file, and describes a trial in virtual time."""

import collections
import heapq
import pathlib
import re
from collections.abc import Iterable, Iterator

from harness.chaos.supervised.outcome import (
    Call,
    Outcome,
    printable,
    without_numbers,
)
from harness.chaos.supervised.supervisor import SECOND, Event

LINES_PER_NODE = 4  # In the summary: the last ones, and as many errors.
LINE_LENGTH = 200
CONFLICT_MAX = 20
LINE_BYTES_MAX = 2**16  # A longer line is broken.
FATAL = re.compile(r"\b(panic|panicked|fatal|assertion|check failed)\b", re.IGNORECASE)
ERROR = re.compile(rf"{FATAL.pattern}|error\b|exception\b|\bsevere\b|\[(ERR|FTL)\]", re.IGNORECASE)

Line = tuple[float, str]


class Log:
    """The standard output and error of all nodes."""

    def __init__(self, path: pathlib.Path):
        self.path = path
        self.file = open(path, "w", encoding="utf-8")
        self.unfinished: dict[tuple[int, str], bytes] = collections.defaultdict(bytes)

    def write(self, time: int, node: int, line: bytes) -> None:
        text = printable(line.decode(errors="backslashreplace").rstrip())
        self.file.write(f"{time} {node} {text}\n")

    def add(self, event: Event) -> None:
        key = event.id, event.kind
        *lines, self.unfinished[key] = (self.unfinished[key] + event.data).split(b"\n")
        if len(self.unfinished[key]) > LINE_BYTES_MAX:
            lines.append(self.unfinished.pop(key))
        for line in lines:
            self.write(event.time, event.id, line)

    def finish(self, time: int) -> None:
        """Ends the lines that have no line break."""
        for (node, _), line in self.unfinished.items():
            if line:
                self.write(time, node, line)
        self.unfinished.clear()
        self.file.flush()

    def __iter__(self) -> Iterator[tuple[float, int, str]]:
        with open(self.path, encoding="utf-8") as file:
            for line in file:
                time, node, text = line[:-1].split(" ", 2)
                yield int(time) / SECOND, int(node), text

    def cause_of_exit(self, node: int, time: int, by_signal: bool) -> str:
        """Returns the line that tells this exit from others, without its numbers."""
        self.finish(time)
        lines = [text for at, one, text in self if one == node and text and at > time / SECOND - 0.5]
        causes = [
            *filter(FATAL.search, lines),
            *filter(ERROR.search, reversed(lines)),
            *([] if by_signal else lines[-1:]),
        ]
        return without_numbers(causes[0]) if causes else ""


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


def render(
    outcome: Outcome, calls: list[Line], logs: Iterable[tuple[float, int, str]], length: int | None
) -> Iterator[str]:
    for time, line in heapq.merge(
        ((time, f"nemesis  {line}") for time, line in outcome.events),
        sorted(calls, key=lambda line: line[0]),
        ((time, f"{f'node {node}':8} {line}") for time, node, line in logs),
        key=lambda line: line[0],
    ):
        yield f"{time:9.3f} s  {line[:length]}\n"


def reason_of(outcome: Outcome) -> str:
    return f"The checker's reason: {printable(outcome.why)}\n" * bool(outcome.why)


def last_lines(log: Log, until: float) -> list[tuple[float, int, str]]:
    """Each node's last lines and last errors."""
    kept: dict[tuple[int, bool], collections.deque[tuple[int, tuple[float, int, str]]]] = {}
    for number, (time, node, text) in enumerate(log):
        if time > until:
            break
        for are_errors in {False, bool(ERROR.search(text))}:
            lines = kept.setdefault((node, are_errors), collections.deque(maxlen=LINES_PER_NODE))
            lines.append((number, (time, node, text)))
    return [entry for _, entry in sorted({one for lines in kept.values() for one in lines})]


def errors_in_files(folder: pathlib.Path) -> Iterator[str]:
    """The last errors of each log file. Other files may hold the clients' data."""
    for path in sorted(folder.rglob("*")):
        name = path.relative_to(folder)
        if path.is_symlink() or not path.is_file() or not re.search(r"log|\.out|\.err", str(name)):
            continue
        with open(path, encoding="utf-8", errors="replace") as file:
            if "\0" in file.read(4096):
                continue
            file.seek(0)
            for line in collections.deque(filter(ERROR.search, file), LINES_PER_NODE):
                yield printable(f"{folder.name}/{name}: {line.rstrip()}")[:LINE_LENGTH] + "\n"


def summary(outcome: Outcome, log: Log, files: pathlib.Path) -> str:
    """The faults, the conflict, and the nodes' lines before the failure."""
    conflict = call_lines(outcome.conflict[-CONFLICT_MAX:], "CONFLICT")
    lines = render(outcome, conflict, last_lines(log, outcome.failed_at), LINE_LENGTH)
    return "".join((*lines, *errors_in_files(files), reason_of(outcome)))


def write_timeline(outcome: Outcome, log: Log, path: pathlib.Path) -> None:
    """The failure, and then every fault, operation and log line."""
    others = [call for call in outcome.calls if call not in outcome.conflict]
    calls = call_lines(outcome.conflict, "CONFLICT") + call_lines(others, "client  ")
    with open(path, "w", encoding="utf-8") as file:
        print(outcome.no_verdict or outcome.failure or "no violation", file=file)
        print(reason_of(outcome), file=file)
        file.writelines(render(outcome, calls, log, None))
