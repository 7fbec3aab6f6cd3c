"""Makes one store of two: whatever either knows, once.

In any order, and however often, the same stores give the same files.
"""

import pathlib

from harness.campaign import (coverage, falls, guides, inputs, migration,
                              mixed_store, owner, records, seeds, wording)
from harness.campaign.recover import recover
from harness.campaign.store import (INPUTS, LIBRARY, Refused, check_format,
                                    exhibits_in, has_results, whole_files)
from harness.campaign.subject_name import is_exact, subject_of


def merge_records(store, other, is_current):
    """Converts those of an older format. Returns the new names of violations."""
    renamed = {}
    for record in read_others(store, other / "falls"):
        record = record if is_current else migration.upgraded_record(record)
        store.add_fall(record)
        renamed |= dict.fromkeys(falls.former_names(record),
                                 falls.name_of(record["signature"]))
    for record in read_others(store, other / "runs"):
        store.add_run(record if is_current else migration.upgraded_run(record))
    for record in read_others(store, other, "seen.json"):
        store.add_seen(record["seen"])
    for record in read_others(store, other / guides.FOLDER):
        guides.add(store, record)
    for name, join in (("coverage.json", coverage.join),
                       ("inputs.json", inputs.join)):
        for record in read_others(store, other, name):
            store.join(name, join, record)
    return renamed


def read_others(store, folder, pattern="*.json"):
    """Records of a store that is not ours to mend: what is damaged is left."""
    for path in sorted(folder.glob(pattern)):
        try:
            yield records.read(path)
        except records.Damaged as damaged:
            store.note_damage(path, damaged)


def merge_exhibits(store, other, renamed):
    for folder in sorted((other / "falls").glob("*")):
        for path, data in exhibits_in(folder, store.note_damage):
            store.copy_exhibit(renamed.get(folder.name, folder.name), path,
                               data)


def merge_inputs(store, other):
    """Inputs are named by what is in them, so those of one name are one."""
    for folder in INPUTS:
        paths = [path for target in sorted((other / folder).glob("*"))
                 for path in records.files_in(target)]
        for path, data in whole_files(paths, store.note_damage):
            to = store.path / folder / path.parent.name / records.digest(data)
            if not to.exists():
                records.write_whole(to, data, synced=False)


def merge(store, other):
    """Adds all that the store in the folder `other` knows. Raises Refused."""
    other = pathlib.Path(other)
    if not (other / "format").is_file():
        raise Refused(f"{other}: not a campaign store")
    if other.resolve() == store.path.resolve():
        raise Refused(f"{other}: a store cannot be merged with itself")
    is_current = check_format(other)
    if subject_of(other) or has_results(other):
        owner.claim(store, subject_of(other), is_exact(other),
                    machine=owner.machine_of(other))
        if not owner.is_claimed(other) and len(mixed_store.programs_in(other)) > 1:
            (store.path / LIBRARY).unlink(missing_ok=True)  # The next campaign divides it.
    recover(store, other)
    merge_exhibits(store, other, merge_records(store, other, is_current))
    merge_inputs(store, other)


def doubled(store, stored=None):
    """Yields a line for each two campaigns that ran the same seeds."""
    for a, b, count in seeds.overlaps((stored or store.runs()).values()):
        yield (f"campaigns {a} and {b} ran the same seeds "
               f"({wording.count(count, 'seed')})")
