"""Makes one store of two: whatever either knows, once.

In any order, and however often, the same stores give the same files.
"""

from harness.campaign import (coverage, falls, guides, inputs, mixed_store, owner,
                              records, runs, seeds, trace_set, wording)
from harness.campaign.recover import recover
from harness.campaign.store import INPUTS, LIBRARY, Refused, Store, has_results, whole_files
from harness.campaign.subject_name import is_exact

JOINS = {"falls/*.json": falls.join, "runs/*.json": runs.join, f"{seeds.FOLDER}/*.json": seeds.join,
         f"{guides.FOLDER}/*.json": guides.join, "coverage.json": coverage.join, "inputs.json": inputs.join}


def merge_results(store, other):
    for name in sorted({path.name for part in ("falls", "marks") for path in other.path.glob(f"{part}/*/")}):
        trace_set.copy(other, store, name)
    for pattern, join in JOINS.items():
        for path in sorted(other.path.glob(pattern)):
            if record := other.read(path):
                store.join(path.relative_to(other.path), join, record)
    if seen := other.seen():
        store.add_seen(seen)


def merge_inputs(store, other):
    """Inputs are named by what is in them, so those of one name are one."""
    for folder in INPUTS:
        paths = [path for target in sorted((other.shown / folder).glob("*"))
                 for path in records.files_in(target)]
        for path, data in whole_files(paths, other.set_aside):
            to = store.path / folder / path.parent.name / records.digest(data)
            if not to.exists():
                records.write_whole(to, data, synced=False)


def merge(store, other):
    """Adds all that the store in the folder `other` knows. Raises Refused."""
    other = Store(other, store.say, read=True)
    if other.shown == store.path:
        raise Refused(f"{other.shown}: a store cannot be merged with itself")
    if other.subject() or has_results(other.shown):
        owner.claim(store, other.subject(), is_exact(other.path), machine=owner.machine_of(other))
        if not owner.is_claimed(other.path) and len(mixed_store.programs_in(other)) > 1:
            (store.path / LIBRARY).unlink(missing_ok=True)  # The next campaign divides it.
    recover(store, other.shown)
    merge_results(store, other)
    merge_inputs(store, other)
    for name in other.damaged:
        records.write_whole(store.place_for_damage(name), f"It is damaged in {other.shown}.\n")


def doubled(store, stored=None):
    """Yields a line for each two campaigns that ran the same seeds."""
    for a, b, count in seeds.overlaps((stored or store.runs()).values()):
        yield (f"campaigns {a} and {b} ran the same seeds "
               f"({wording.count(count, 'seed')})")
