"""Keeps a new bug in a user's code apart from a fixed one with the same signature.

Such a violation is a regression only if one of its stored traces fails
again. If they all pass and the search finds the signature anyway, the cause may
be another bug. That violation gets a record of its own, with a number after
the signature, as in `progress: no_leader.no_candidate (2)`.
"""

import re
from typing import Any

from harness.campaign import falls

NUMBER = re.compile(r" \(\d+\)$")
NUMBER_MAX = 100


def numbered(signature: str, known: dict[str, dict[str, Any]]) -> str:
    """The signature of the record that a violation belongs to. `known` has the
    store's records by name."""
    candidate, number = signature, 1
    while (record := known.get(falls.name_of(candidate))) and (
        falls.state(record) == falls.FIXED
    ):
        number += 1
        candidate = f"{signature} ({number})"
    return candidate


def with_name(signature: str, name: str) -> str:
    """The signature with the number that gives this name, or else unchanged."""
    forms = (f"{signature} ({number})" for number in range(2, NUMBER_MAX))
    return next((form for form in forms if falls.name_of(form) == name), signature)


def reported(signature: str) -> str:
    """A record's signature as `raftproof` reports it."""
    return NUMBER.sub("", signature)
