"""How every output shows a violation: a heading, the minimized steps with their
cause, and one command."""

import pathlib
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from harness.campaign import called, falls, wording
from harness.campaign.engines.trials import SERVER_PLACEHOLDER
from harness.campaign.finish import UNTOLD
from harness.campaign.store import SUBJECT_PLACEHOLDER, Store
from harness.campaign.subject import printable
from harness.campaign.trace_set import Trace, shown
from harness.support.formatting import abridged
from harness.support.installation import with_local_commands

Record = Mapping[str, Any]
ACKNOWLEDGED = "acknowledged"  # The folder that a campaign without one suggests.
STEP = re.compile(r"^ *[1-9]\d*\. ", re.MULTILINE)
STEPS_MAX = 20
LINES_MAX = 60
INPUT_LINES_MAX = 8
LINE_MAX = 2000  # Characters.
COMMAND_MAX = 200  # Characters, as in harness/flags/printable_length.h.


def heading(trace: Trace, state: str, times: int) -> str:
    noun = "Regression" if state == falls.RETURNED else f"{wording.STATES[state].capitalize()} violation"
    seen = f", seen {wording.count(times, 'time')}" * bool(times)
    return f"{noun} {trace.name}{seen}{wording.labels(trace.record)}"


def last_steps(explanation: str) -> str:
    """Keeps the text before the first step, and the last steps with their cause."""
    starts = [found.start() for found in STEP.finditer(explanation)]
    if len(starts) > STEPS_MAX + 1:
        explanation = (f"{explanation[:starts[0]]}({len(starts) - STEPS_MAX} earlier steps)\n"
                       f"{explanation[starts[-STEPS_MAX]:]}")
    lines = explanation.strip("\n").split("\n")
    if len(lines) > LINES_MAX + 2:
        lines = [lines[0], f"({len(lines) - LINES_MAX - 1} more lines)", *lines[-LINES_MAX:]]
    return "\n".join(lines)


def first_lines(text: str, most: int) -> list[str]:
    lines = text.strip("\n").split("\n")
    return lines if len(lines) <= most + 1 else [*lines[:most], f"({len(lines) - most} more lines)"]


def account(trace: Trace) -> str:
    """The evidence of the first occurrence stands in for a missing explanation."""
    record, explanation = trace.record, "" if trace.story == UNTOLD else trace.story or ""
    evidence = record["first"]["evidence"]
    invariant = record["signature"].split(":")[0]
    lines = []
    if explanation and record["kind"] == "input":
        lines = ["The shortest input:", *first_lines(explanation, INPUT_LINES_MAX)]
    elif explanation:
        lines = last_steps(explanation).split("\n")
    if record["kind"] == "died":
        evidence = f"engine {record['first']['engine']} failed: {evidence}"
    if record["kind"] != "schedule":
        lines += evidence.strip("\n").split("\n")
    elif invariant not in explanation:
        lines += first_lines(f"{invariant}: {evidence or 'violated'}", LINES_MAX)
    if not record["inside_atlas"] and wording.OUTSIDE not in explanation:
        lines.append(wording.OUTSIDE_EXPLAINED)
    return printable("\n".join(abridged(line, LINE_MAX) for line in lines).expandtabs())


def is_short(command: str) -> bool:
    """Whether to print the command beside a trace. Paths do not count."""
    return len(command) - sum(len(word) for word in command.split(" ") if "/" in word) <= COMMAND_MAX


def first_run(store: Store, record: Record, anywhere: bool = False) -> str:
    """The stored command, with the program and the subject of the command line."""
    command = with_local_commands(record["first"]["command"]).replace(
        SERVER_PLACEHOLDER if store.has_server() else SUBJECT_PLACEHOLDER, store.subject_option(anywhere))
    if command.startswith(f"{called.RAFTPROOF} ") and (anywhere or store.program):
        program = program_anywhere(store) if anywhere else store.program
        return shlex.quote(program) + command.removeprefix(called.RAFTPROOF)
    return str(called.from_here(command))


def program_anywhere(store: Store) -> str:
    """How a shell calls the store's program, in any directory."""
    program: str = store.program or shlex.split(called.anywhere(called.RAFTPROOF))[0]
    return str(pathlib.Path(program).absolute()) if "/" in program else program


def trace_command(store: Store, trace: Trace, *words: str) -> str:
    kind = trace.record["kind"]
    return str(called.from_here(f"{called.CAMPAIGN} trace {shlex.join((trace.name, *words))}{store.option(kind)}"))


def command(store: Store, trace: Trace) -> str:
    """Shows the violation again. An engine's death leaves nothing to replay."""
    record = trace.record
    if record["kind"] in ("died", "property") and "_fuzz" not in record["first"]["engine"]:
        return first_run(store, record)
    return trace_command(store, trace)


def shown_in(store: Store, name: str, night: Sequence[Record]) -> Trace:
    """Prefers a trace that has failed in these campaigns."""
    return shown(store, name, [run["shown"][name] for run in night if name in run["shown"]])


def texts(store: Store, states: dict[str, str], night: Sequence[Record], folder: object) -> Iterator[str]:
    """These violations for a terminal, the gravest first. `folder` is that of --acknowledged."""
    traces = [shown_in(store, name, night) for name in states]
    for trace in sorted(traces, key=lambda one: (not one.record["black_box"], -one.record["last"])):
        times = sum(run["times"].get(trace.name, 0) for run in night)
        lines = [f"{heading(trace, states[trace.name], times)}:", *account(trace).split("\n"),
                 f"To replay it: {command(store, trace)}"]
        postpone = trace_command(store, trace, "--acknowledge", str(folder or ACKNOWLEDGED))
        lines.append(f"To postpone its fix: {postpone}")
        yield "\n  ".join(lines + [f"Then give campaigns --acknowledged {ACKNOWLEDGED}"] * (not folder))
