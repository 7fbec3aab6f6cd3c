"""Finds the key of a failed check in invariants/keys/message_keys.inc, which maps
each key to the format string of its message."""

import functools
import re
from collections.abc import Mapping

from harness.support.paths import ROOT

TABLE = ROOT / "invariants/keys/message_keys.inc"
ROW = re.compile(r'^\{"([^"]*)", "(.*)"\},$', re.MULTILINE)
VARIABLE = re.compile(r"\{[^}]*\}|[}0-9]")


def unescaped(literal: str) -> str:
    """The value of a C++ string literal, given without its quotes."""
    return literal.replace(r"\n", "\n").replace(r"\"", '"')


@functools.cache
def current_table() -> dict[str, str]:
    """Needs a checkout, as the fuzz engines that call it do."""
    rows = ROW.findall(TABLE.read_text())
    return {key: unescaped(literal) for key, literal in rows if literal}


@functools.cache
def parts_of(message: str) -> tuple[str, ...]:
    """The text between the arguments and numbers of a format string."""
    return tuple(filter(None, VARIABLE.split(message)))


def length_of(message: str) -> int:
    return sum(map(len, parts_of(message)))


def is_instance(text: str, message: str) -> bool:
    pattern = ".*".join(map(re.escape, VARIABLE.split(message)))
    return bool(parts_of(message)) and bool(re.fullmatch(pattern, text))


def head_of(text: str) -> str:
    return text.split(": ")[0]


def key_of_check(text: str, table: Mapping[str, str]) -> str | None:
    """The key of the failed check that ended a fuzz target, if it is listed.

    Only the text before the first colon must match, because the rest often
    quotes the input.
    """
    found = [
        (is_instance(text, message), length_of(head_of(message)), key)
        for key, message in table.items()
        if is_instance(head_of(text), head_of(message))
    ]
    return max(found)[-1].partition("/")[0] if found else None
