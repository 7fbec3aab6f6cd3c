"""Up to release 0.8.0, state machines and the library could share a store. This
moves each state machine's results to a store of its own."""

import contextlib
import os
import pathlib
import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from harness.campaign import attempts, falls, records
from harness.campaign.store import STATE_MACHINE, Store, story_of

Record = Mapping[str, Any]
UNNAMED = "workload"  # The default of Workload::name.
VERSION = re.compile(r"raftproof \S+ with (.+)")
LIBRARY = ""
UNKNOWN = "?"  # The first releases stored no version with a violation.


def workload_in(version: str) -> str:
    found = VERSION.fullmatch(version)
    return found[1] if found else LIBRARY if version else UNKNOWN


def name_of(workload: str, program: str) -> str:
    """A state machine goes by its workload's name, or else by its file's."""
    return os.path.basename(program) or workload if workload == UNNAMED else workload


def tested_by(run: Record) -> str:
    files = (one[-1] for one in attempts.options_of(run) if one[0] == "--program")
    return name_of(workload_in(run["build"]["version"]), next(files, ""))


def readable(store: pathlib.Path, folder: str) -> Iterator[Record]:
    for path in store.glob(f"{folder}/*.json"):
        with contextlib.suppress(records.Damaged, FileNotFoundError):
            yield records.read(path)


def sightings_by_program(record: Record, tested: Mapping[str, str]) -> dict[str, dict[str, Any]]:
    """`tested` has the program of each campaign whose record is left."""
    found: dict[str, dict[str, Any]] = {}
    for campaign, row in record["sightings"].items():
        program = tested.get(campaign.partition("/")[0], workload_in("".join(row["sample"][7:8])))
        found.setdefault(program, {})[campaign] = row
    return found


def programs_in(store: pathlib.Path) -> set[str]:
    tested = {run["campaign"]: tested_by(run) for run in readable(store, "runs")}
    found = {*tested.values(), *(program for record in readable(store, "falls")
                                 for program in sightings_by_program(record, tested))}
    found.discard(UNKNOWN)
    # The records that named its file may have been pruned.
    return found - {UNNAMED} if len(found - {UNNAMED}) == 1 and LIBRARY not in found else found


def only_machine(store: pathlib.Path) -> str | None:
    programs = programs_in(store)
    return programs.pop() or None if len(programs) == 1 else None


def is_of(recorded: Record | None, sightings: Mapping[str, Record]) -> bool:
    workloads = {workload_in("".join(row["sample"][7:8])) for row in sightings.values()}
    return recorded is not None and recorded["subject"] in {f"raft::Node with {one}" for one in workloads}


def move(store: Store, reader: Any, machine: str, to: Store) -> None:
    """Can be repeated: nothing is removed before it is in the other store."""
    records.write_whole(to.path / STATE_MACHINE, machine + "\n")
    stored = store.runs()
    tested = {name: tested_by(run) for name, run in stored.items()}
    own = [name for name in stored if tested[name] == machine]
    for name in own:
        to.add_run(stored[name])
    for name, record in store.falls().items():
        others = sightings_by_program(record, tested)
        if not (sightings := others.pop(machine, None)):
            continue
        # A replay of a shared record does not tell which program it was about.
        record = dict(record, replays={}) if others else record
        traces = [path for path in store.exhibits(name)
                  if not others or is_of(reader.recorded(path), sightings)]
        for path in traces:
            to.copy_exhibit(name, path, path.read_bytes())
        to.add_fall(dict(record, sightings=sightings))
        rest = {campaign: row for rows in others.values() for campaign, row in rows.items()}
        for path in traces:
            if not is_of(reader.recorded(path), rest):
                path.unlink()
                story_of(path).unlink(missing_ok=True)
        file = store.path / f"falls/{falls.name_of(record['signature'])}.json"
        if rest:
            records.write(file, dict(record, sightings=rest))
        else:
            file.unlink()
    for name in own:
        (store.path / f"runs/{name}.json").unlink()


def separate(store: Store, reader: Any, keeps: str | None, place: Callable[[str], pathlib.Path]) -> None:
    """Moves out every state machine but `keeps`. `place` returns its new store, and
    `reader` is any Program."""
    with records.locked(store.path / "work/separates"):
        for machine in sorted(programs_in(store.path) - {LIBRARY, keeps}):
            move(store, reader, machine, Store(place(machine), store.say))
            store.say(f"moved the results of '{machine}' from {store.path} to {place(machine)}")
