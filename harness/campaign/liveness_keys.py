"""Gives a subject's liveness violations of release 0.4.0 their current keys."""

import pathlib
import re
import shutil
from collections.abc import Callable

from harness.campaign import falls
from harness.campaign.keys.signatures_030 import upgraded
from harness.campaign.migration import Record, moved
from harness.campaign.store import Store
from harness.campaign.subject import SubjectProgram

# In release 0.4.0, the key of a subject's liveness violation had no details.
SYMPTOM_ONLY = re.compile(r"progress: \w+")
# These stand for several symptoms (harness/backends/subject/stall.cc).
OF_SEVERAL_SYMPTOMS = (
    "progress: no_leader.leaders_change",
    "progress: member_behind.not_replicated.",
    "progress: leader_behind.not_committed",
)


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
    store: Store, program: SubjectProgram, name: str, record: Record
) -> list[str]:
    """Returns the new names. As in migrate_one, the old record goes last."""
    shown: dict[pathlib.Path, Record] = {}
    for path in (traces := store.exhibits(name)):
        violation = (program.replay(path) or {}).get("violation") or {}
        signature = violation.get("signature", "")
        prefixes = (upgraded(record["signature"] + "."), *OF_SEVERAL_SYMPTOMS)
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
    store: Store, program: SubjectProgram, say: Callable[[str], None]
) -> None:
    """Replays the liveness violations of a subject that release 0.4.0 stored,
    to learn their keys. One that does not reproduce keeps its key until it
    does."""
    for name, record in store.falls().items():
        if SYMPTOM_ONLY.fullmatch(record["signature"]) and (
            names := refine_one(store, program, name, record)
        ):
            say(f"{name} is now {' and '.join(names)}")
