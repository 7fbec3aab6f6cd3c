"""Turns the output of a program into facts that a later version must keep.

A fact is a short string such as `exit 2`, `flag --id VALUE` or
`key .members[].id number`. A later version may add facts and may not drop any.
"""

import json
import re
from collections.abc import Iterator

from harness.compat.programs import Result

# The facts of each probe, by the probe's name.
Facts = dict[str, set[str]]

JSON_TYPES = {dict: "object", list: "array", str: "string", bool: "boolean",
              int: "number", float: "number"}
# An option of CLI11 or argparse: its spellings, and its value if it has one.
OPTION = re.compile(r"^(?:  | {10})(-[\w-]+(?:, *-[\w-]+)*)"
                    r"( (?!Excludes:|Needs:)[A-Z{])?", re.MULTILINE)
# A line of the examples with which a shell script documents itself.
EXAMPLE = re.compile(r"^  ci/\w+ (.*?)(?:  |$)", re.MULTILINE)
# Names that an option takes: of `--set`, and of `ci/nightly --only`.
SETTING = re.compile(r"^ {28}([a-z_]+) \(", re.MULTILINE)
PART = re.compile(r"^  ([a-z-]+) +\d+m  ", re.MULTILINE)


def of_json(value: object, path: str = "") -> Iterator[str]:
    """The path of every key, and its type unless the value is null."""
    yield f"key {path or '.'} {JSON_TYPES.get(type(value), '')}".rstrip()
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from of_json(inner, f"{path}.{key}")
    elif isinstance(value, list):
        for inner in value:
            yield from of_json(inner, f"{path}[]")


def of_text(text: str) -> Iterator[str]:
    """The keys of each JSON object or array that starts a line."""
    end = 0
    for start in re.finditer(r"^[{[]", text, re.MULTILINE):
        if start.start() >= end:
            try:
                value, end = json.JSONDecoder().raw_decode(text, start.start())
            except ValueError:
                continue  # Plain text: the expected keys are then missing.
            yield from of_json(value)


def of_names(lists: dict[str, object]) -> set[str]:
    """The names in `explain --json`, which options such as `--ignore` take."""
    return {f"name {row['name']} in {key}" for key, rows in lists.items()
            if isinstance(rows, list) for row in rows if isinstance(row, dict)}


def of_result(done: Result) -> set[str]:
    return {f"exit {done.returncode}", *of_text(done.stdout)}


def of_help(done: Result, command: str) -> set[str]:
    text = done.stdout
    facts = {f"exit {done.returncode}"}
    # CLI11 answers `kv unknown --help` with the help of `kv` and exit code 0.
    # Its later versions print the usage line without a label.
    name = re.escape(command)
    if re.search(rf"^usage: {name}\b|^{name} \[OPTIONS]", text, re.I | re.M):
        facts.add("has its own usage line")
    for spellings, value in OPTION.findall(text):
        facts |= {f"flag {flag}{' VALUE' * bool(value)}"
                  for flag in re.split(", *", spellings)}
    if "usage:" not in text.lower() or command == "ci/chaos":
        for example in EXAMPLE.findall(text):
            facts |= {f"word {word}" for word in
                      re.findall(r"^[a-z]+|--[a-z-]+", example)}
    return facts | {f"name {name}"
                    for name in SETTING.findall(text) + PART.findall(text)}


def missing(recorded: dict[str, list[str]], found: Facts) -> list[str]:
    """The recorded facts that were not found, each with its probe's name."""
    def holds(fact: str, now: set[str]) -> bool:
        # A key that was null may have any type.
        return fact in now or (fact.startswith("key ") and any(
            f"{fact} {name}" in now for name in JSON_TYPES.values()))
    return [f"{probe}: {fact}" for probe, facts in recorded.items()
            for fact in facts if not holds(fact, found.get(probe, set()))]
