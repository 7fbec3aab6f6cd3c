"""Up to release 0.8.0, state machines and the library could share a store. This
moves each state machine's results to a store of its own."""

import pathlib
from collections.abc import Callable

from harness.campaign import falls, records, runs, trace_set
from harness.campaign.runs import UNKNOWN_PROGRAM, UNNAMED
from harness.campaign.store import STATE_MACHINE, Store

LIBRARY = ""


def programs_in(store: Store) -> set[str]:
    found = {*map(runs.tested_by, store.runs().values()),
             *(one for record in store.read_all("falls").values() for one in record["programs"])}
    found.discard(UNKNOWN_PROGRAM)
    # The records that named its file may have been pruned.
    return found - {UNNAMED} if len(found - {UNNAMED}) == 1 and LIBRARY not in found else found


def only_machine(store: Store) -> str | None:
    programs = programs_in(store)
    return programs.pop() or None if len(programs) == 1 else None


def move(store: Store, machine: str, to: Store) -> None:
    """Can be repeated: nothing is removed before it is in the other store. Programs that
    had a signature in common each keep all its traces."""
    records.write_whole(to.path / STATE_MACHINE, machine + "\n")
    for name, record in store.read_all("falls").items():
        if machine in record["programs"]:
            trace_set.copy(store, to, name)
            to.join(f"falls/{name}.json", falls.join, dict(record, programs=[machine]))
            if others := [one for one in record["programs"] if one != machine]:
                records.write(store.path / f"falls/{name}.json", dict(record, programs=others))
            else:
                trace_set.remove(store, name, record["traces"])
    for name, run in store.runs().items():
        if runs.tested_by(run) == machine:
            to.add_run(run)
            (store.path / f"runs/{name}.json").unlink()


def separate(store: Store, keeps: str | None, place: Callable[[str], pathlib.Path]) -> None:
    """Moves out every state machine but `keeps`. `place` returns its new store."""
    with records.locked(store.path / "work/separates"):
        for machine in sorted(programs_in(store) - {LIBRARY, keeps}):
            move(store, machine, Store(place(machine), store.say))
            store.say(f"moved the results of '{machine}' from {store.path} to {place(machine)}")
