"""How every output shows a violation: a heading, the minimized steps with their
cause, and one command."""

import re
import shlex
from collections.abc import Collection, Iterator
from typing import Any

from harness.campaign import called, falls, wording
from harness.campaign.acknowledged import is_listed
from harness.campaign.engines.trials import SERVER_PLACEHOLDER
from harness.campaign.finish import UNTOLD, in_order
from harness.campaign.store import SUBJECT_PLACEHOLDER, Store, era_of, story_of
from harness.campaign.subject import printable
from harness.support.formatting import abridged
from harness.support.installation import with_local_commands

Record = dict[str, Any]
STEP = re.compile(r"^ *[1-9]\d*\. ", re.MULTILINE)
STEPS_MAX = 20
LINES_MAX = 60
INPUT_LINES_MAX = 8
LINE_MAX = 2000  # Characters.
COMMAND_MAX = 200  # Characters, as in harness/flags/printable_length.h.


def heading(name: str, record: Record, state: str) -> str:
    noun = "Regression" if state == falls.RETURNED else f"{wording.STATES[state].capitalize()} violation"
    return f"{noun} {name}, seen {wording.count(falls.times(record), 'time')}{wording.labels(record)}"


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


def explanation_of(store: Store, name: str) -> str:
    """Of the shortest trace or input since the last fix. Empty if none was minimized."""
    shown = store.exhibits(name)
    texts = (story_of(path).read_text(errors="replace") for path in shown
             if era_of(path) == era_of(shown[0]) and story_of(path).exists())
    return next((text for text in texts if text != UNTOLD), "")


def account(store: Store, name: str, record: Record) -> str:
    """The evidence of the first occurrence stands in for a missing explanation."""
    explanation, evidence = explanation_of(store, name), falls.sample(record)["evidence"]
    invariant = record["signature"].split(":")[0]
    lines = []
    if explanation and record["kind"] == "input":
        lines = ["The shortest input:", *first_lines(explanation, INPUT_LINES_MAX)]
    elif explanation:
        lines = last_steps(explanation).split("\n")
    if record["kind"] == "died":
        evidence = f"engine {falls.sample(record)['engine']} failed: {evidence}"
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


def first_run(store: Store, record: Record) -> str:
    """The stored command, with the program and the subject of the command line."""
    command = with_local_commands(falls.sample(record)["command"]).replace(
        SERVER_PLACEHOLDER if store.has_server() else SUBJECT_PLACEHOLDER, store.subject_option())
    if store.program and command.startswith(f"{called.RAFTPROOF} "):
        return shlex.quote(store.program) + command.removeprefix(called.RAFTPROOF)
    return called.from_here(command)


def trace_command(store: Store, name: str, record: Record) -> str:
    return called.from_here(f"{called.CAMPAIGN} trace {name}{store.option(record)}")


def command(store: Store, name: str, record: Record) -> str:
    """Shows the violation again. An engine's death and a property leave nothing to replay."""
    if record["kind"] in ("died", "property") and "_fuzz" not in falls.sample(record)["engine"]:
        return first_run(store, record)
    return trace_command(store, name, record)


def texts(store: Store, states: dict[str, str], advice: str,
          listed: Collection[str] = ()) -> Iterator[str]:
    """These violations for a terminal, the gravest first. `advice` precedes the
    line that would acknowledge one that is not `listed`."""
    for name, record in in_order(store.falls()).items():
        if name in states:
            postpone = () if is_listed(record, listed) else (advice, f"  {name}")
            yield "\n  ".join([f"{heading(name, record, states[name])}:",
                               *account(store, name, record).split("\n"),
                               f"To replay it: {command(store, name, record)}", *postpone])
