"""A store belongs to one program under test: Raftproof's library, a subject or a
state machine."""

import pathlib

from harness.campaign import mixed_store, records, runs, subject_name
from harness.campaign.store import (
    LIBRARY,
    SERVER_PREFIX,
    STATE_MACHINE,
    Refused,
    Store,
    has_results,
)


def describe(subject: str | None, machine: str | None = None) -> str:
    if subject and subject.startswith(SERVER_PREFIX):
        return f"the server '{subject.removeprefix(SERVER_PREFIX)}'"
    return (f"the subject '{subject}'" if subject else
            f"the state machine '{machine}'" if machine else "Raftproof's own library")


def is_claimed(store: pathlib.Path) -> bool:
    """Releases up to 0.8.0 recorded only a subject."""
    return any((store / file).exists() for file in (LIBRARY, STATE_MACHINE, subject_name.SUBJECT))


def machine_of(store: Store) -> str | None:
    """The state machine that a store tests, if it tests only that."""
    if is_claimed(store.path):
        return subject_name.stored_name(store.path, STATE_MACHINE)
    return mixed_store.only_machine(store)


def check(store: Store, subject: str | None, machine: str | None = None,
          guessed: str | None = None) -> None:
    """Raises Refused if the store belongs to another program. `guessed` is the
    subject's name from before its adapter gave the version separately."""
    owner = store.subject(), machine_of(store)
    if owner[0] and owner[0] == guessed and not subject_name.is_exact(store.path):
        owner = subject, None
    if machine and not is_claimed(store.path) and mixed_store.programs_in(store) <= {runs.UNNAMED}:
        owner = None, machine  # No record is left that names its program.
    if owner != (subject, machine) and (any(owner) or has_results(store.path)):
        raise Refused(f"{store.shown} has results of {describe(*owner)}, not "
                      f"of {describe(subject, machine)}; use one store for each")


def claim(store: Store, subject: str | None, is_exact: bool = False,
          guessed: str | None = None, machine: str | None = None) -> None:
    """Gives an unused store to a subject or a state machine, or with neither to the
    library. Raises Refused if the store belongs to another program."""
    with store.locked():
        check(store, subject, machine, guessed)
        # Written each time: the files that a shard wrote form a valid store.
        for file, name in (subject_name.SUBJECT, subject), (STATE_MACHINE, machine):
            if name:
                records.write_whole(store.path / file, name + "\n")
        if subject or machine:
            (store.path / LIBRARY).unlink(missing_ok=True)
        elif is_claimed(store.path) or mixed_store.programs_in(store) <= {mixed_store.LIBRARY}:
            records.write_whole(store.path / LIBRARY, "")
        if is_exact:
            records.write_whole(store.path / subject_name.EXACT, "")
