"""Moves the violations that earlier releases stored to their current keys.

Only the files in falls/ change. A migrated record lists its previous
signatures, so its previous names still find it.
"""

import contextlib
import os
import pathlib
from collections.abc import Callable
from typing import Any

from harness.campaign import falls, records
from harness.campaign.keys.signatures_030 import upgraded

Record = dict[str, Any]
Reader = Callable[[pathlib.Path], Record | None]  # Store.read


def upgraded_record(record: Record) -> Record:
    """Returns a record that already has a stable key unchanged."""
    signature = upgraded(record["signature"])
    return (
        record if signature == record["signature"] else moved(record, signature)
    )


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
    """Ignores the store's format number, because files of 0.3.0 may have been
    copied into a newer store."""
    with records.locked(store / "work/lock"):
        for path in sorted(store.glob("falls/*.json")):
            # The store reports a damaged record when a command needs it.
            with contextlib.suppress(records.Damaged, FileNotFoundError):
                record = records.read(path)
                if (new := upgraded_record(record)) is not record:
                    migrate_one(path, new, read)
