"""Moves the violations that earlier releases stored to their current keys.

Only the files in falls/ change. A migrated record lists its previous
signatures, so its previous names still find it.
"""

import contextlib
import os
import pathlib
import re
import shutil
from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from harness.campaign import falls, records
from harness.campaign.keys.signatures_030 import upgraded

if TYPE_CHECKING:  # They import this module.
    from harness.campaign.store import Store
    from harness.campaign.subject import SubjectProgram

Record = dict[str, Any]
Reader = Callable[[pathlib.Path], Record | None]  # Store.read

# In release 0.4.0, the key of a subject's liveness violation had no details.
SYMPTOM_ONLY = re.compile(r"progress: \w+")
# These stand for several symptoms (harness/backends/subject/stall.cc).
OF_SEVERAL_SYMPTOMS = (
    "progress: no_leader.leaders_change",
    "progress: member_behind.not_replicated.",
    "progress: leader_behind.not_committed",
)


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
        former={former: passed},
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


def split_off(record: Record, violation: Record) -> Record:
    """A record for another cause that one of the traces of `record` shows. It
    is as known as `record`, and has one sighting: that trace."""
    campaign, row = min(record["sightings"].items())
    sample = list(row["sample"])
    sample[6] = violation["evidence"]
    name = f"{campaign}/{falls.name_of(record['signature'])}"
    return dict(
        record,
        signature=violation["signature"],
        sightings={name: dict(row, times=1, sample=sample)},
        replays={},
    )


def refine_one(
    store: "Store", program: "SubjectProgram", name: str, record: Record
) -> list[str]:
    """Returns the new names. As in migrate_one, the old record goes last."""
    shown: dict[pathlib.Path, Record] = {}
    for path in (traces := store.exhibits(name)):
        violation = (program.replay(path) or {}).get("violation") or {}
        signature = violation.get("signature", "")
        prefixes = (record["signature"] + ".", *OF_SEVERAL_SYMPTOMS)
        if signature.startswith(prefixes):
            shown[path] = violation
    if not shown:
        return []
    first = next(iter(shown.values()))
    for path in traces:
        signature = shown.get(path, first)["signature"]
        store.copy_exhibit(falls.name_of(signature), path, path.read_bytes())
    causes = {each["signature"]: each for each in shown.values()}
    for signature, violation in causes.items():
        store.add_fall(
            moved(record, signature)
            if signature == first["signature"]
            else split_off(record, violation)
        )
    (store.path / f"falls/{name}.json").unlink()
    shutil.rmtree(store.path / "falls" / name)
    return [falls.name_of(signature) for signature in causes]


def refine_liveness(
    store: "Store", program: "SubjectProgram", say: Callable[[str], None]
) -> None:
    """Replays the liveness violations of a subject that release 0.4.0 stored,
    to learn their keys. One that does not reproduce keeps its key until it
    does."""
    for name, record in store.falls().items():
        if SYMPTOM_ONLY.fullmatch(record["signature"]) and (
            names := refine_one(store, program, name, record)
        ):
            say(f"{name} is now {' and '.join(names)}")
