"""Converts the records of an older store, once, when it is opened or merged.

Violations move to their current keys, and list their previous signatures, so
that their previous names still find them. Campaigns get the keys that they
lack. Keys that only a replay can refine are left to coarse_keys.py.
"""

import contextlib
import os
import pathlib
from collections.abc import Callable
from typing import Any

from harness.campaign import falls, goals, records, runs
from harness.campaign.keys.signatures_030 import upgraded

Record = dict[str, Any]
Reader = Callable[[pathlib.Path], Record | None]  # Store.read


def upgraded_record(record: Record) -> Record:
    """Returns a record that already has a stable key unchanged."""
    signature = upgraded(record["signature"])
    return (
        record if signature == record["signature"] else moved(record, signature)
    )


def upgraded_run(run: Record) -> Record:
    """Fills in the keys of runs.fold that earlier releases did not write."""
    engines = {
        name: dict.fromkeys(("edges", *runs.COUNTS), 0) | row
        for name, row in run["engines"].items()
    }
    counted = {key: run[key] for key in ("milestones", "could")}
    return {
        "backends": {goals.UNKNOWN: counted | {"ignored": []}},
        "searched": any(row["runs"] or row["actions"] for row in engines.values()),
        "offered": [],
        "ci_run": "",
        "until_violation": False,
        "cut_short": [],
        **{key: {} for key in ("ineffective", "missed", "clusters", "inconclusive")},
        **run,
        "engines": engines,
    }


def moved(record: Record, signature: str) -> Record:
    former = record["signature"]
    old_name, name = falls.name_of(former), falls.name_of(signature)
    sightings = {}
    for campaign, row in record["sightings"].items():
        sample = list(row["sample"])
        sample[5] = sample[5].replace(f"falls/{old_name}/", f"falls/{name}/")
        # One campaign may have seen several signatures that share this key.
        # Separate rows keep each count, however often the stores are merged.
        sightings[f"{campaign}/{old_name}"] = dict(row, sample=sample)
    passed = {
        build: row["silent"]
        for build, row in record["replays"].items()
        if row["silent"]
    }
    return dict(
        record,
        signature=signature,
        sightings=sightings,
        former=dict.fromkeys((*record.get("former", ()), former), passed),
    )


def migrate_one(path: pathlib.Path, record: Record, read: Reader) -> None:
    """Each step can be repeated, and the old record is removed last. After a
    kill, the next migration therefore finishes the job."""
    name = falls.name_of(record["signature"])
    target = path.with_name(f"{name}.json")
    if existing := read(target):
        record = falls.join(existing, record)
    old_folder = path.with_suffix("")
    for file in records.files_in(old_folder):
        path.with_name(name).mkdir(exist_ok=True)
        os.replace(file, path.with_name(name) / file.name)
    records.write(target, record)
    with contextlib.suppress(OSError):  # It is absent, or holds a stray file.
        old_folder.rmdir()
    path.unlink()


def migrate(store: pathlib.Path, read: Reader) -> None:
    """It can be repeated. It skips a damaged record, which the store reports
    when a command needs it."""
    with records.locked(store / "work/lock"):
        for path in sorted(store.glob("falls/*.json")):
            with contextlib.suppress(records.Damaged, FileNotFoundError):
                record = records.read(path)
                if (new := upgraded_record(record)) is not record:
                    migrate_one(path, new, read)
        for path in sorted(store.glob("runs/*.json")):
            with contextlib.suppress(records.Damaged, FileNotFoundError):
                run = records.read(path)
                if (new := upgraded_run(run)) != run:
                    records.write(path, new)
