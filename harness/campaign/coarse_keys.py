"""Replays the violations that earlier releases stored under a coarser key, to learn today's."""

import pathlib
import re
import shutil
from collections.abc import Callable

from harness.campaign import falls, occurrences
from harness.campaign.keys.signatures_030 import upgraded
from harness.campaign.migration import Record, migrate_one, moved
from harness.campaign.program import Program
from harness.campaign.store import Store

# Up to release 0.6.0, all exceptions of a state machine had this signature.
ANY_EXCEPTION = "no_machine_failure: exception"
# In release 0.4.0, the key of a subject's liveness violation had no details.
SYMPTOM_ONLY = re.compile(r"progress: \w+")
# These stand for several symptoms (harness/backends/subject/stall.cc).
OF_SEVERAL_SYMPTOMS = (
    "progress: no_leader.leaders_change",
    "progress: member_behind.not_replicated.",
    "progress: member_behind.lacks_commands.",
    "progress: leader_behind.not_committed",
)
# Up to release 0.7.0, a subject without `log` had the signatures of one with it.
# harness/trace/older_traces.cc has the same table, for traces.
WITH_LOG = {
    "progress: member_behind.lacks_commands.": "progress: member_behind.not_replicated.",
    "progress: write_unanswered.never_applied": "progress: write_unanswered.not_appended",
    "progress: read_unanswered.has_leader": "progress: read_unanswered.all_committed",
}


def with_log(signature: str) -> str:
    """The signature that release 0.7.0 gave to the same violation."""
    for now, before in WITH_LOG.items():
        if signature.startswith(now):
            return before + signature.removeprefix(now)
    return signature


def split_off(record: Record, violation: Record) -> Record:
    """A record for another cause that one of the traces of `record` shows. It
    is as known as `record`, and has one sighting: that trace."""
    campaign, row = min(record["sightings"].items())
    sample = list(row["sample"])
    sample[6] = violation["evidence"]
    name = f"{campaign}/{falls.name_of(record['signature'])}"
    if record["signature"] == ANY_EXCEPTION:
        record = dict(record, former={ANY_EXCEPTION: {}})
    return dict(
        record,
        signature=violation["signature"],
        sightings={name: dict(row, times=1, sample=sample)},
        replays={},
    )


def refine_one(
    store: Store, program: Program, name: str, record: Record, prefixes: tuple[str, ...]
) -> list[str]:
    """Returns the new names. As in migrate_one, the old record goes last."""
    shown: dict[pathlib.Path, Record] = {}
    for path in (traces := store.exhibits(name)):
        violation = (program.replay(path) or {}).get("violation") or {}
        signature = violation.get("signature", "")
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


def refine(store: Store, program: Program, say: Callable[[str], None]) -> None:
    """A violation that does not reproduce keeps its key until it does."""
    for name, record in store.falls().items():
        signature = record["signature"]
        prefixes: tuple[str, ...] = ()
        if signature == ANY_EXCEPTION:
            prefixes = (f"{ANY_EXCEPTION} in ",)
        elif store.subject() and SYMPTOM_ONLY.fullmatch(signature):
            prefixes = (upgraded(signature + "."), *OF_SEVERAL_SYMPTOMS)
        elif store.subject():
            prefixes = tuple(now for now, before in WITH_LOG.items() if signature.startswith(before))
        if prefixes and (names := refine_one(store, program, name, record, prefixes)):
            say(f"{name} is now {' and '.join(names)}")


def adopt(store: Store, signature: str, evidence: str) -> None:
    """Gives a new signature to an old stall, or to the old exception of the same method,
    if no replay could."""
    before, method = with_log(signature), ""
    if signature.startswith(f"{ANY_EXCEPTION} in "):
        before, method = ANY_EXCEPTION, "".join(evidence.partition(" throws ")[:2])
    if before == signature:
        return
    path = store.path / f"falls/{falls.name_of(before)}.json"
    with store.locked():
        old = store.read(path)
        if (old and falls.state(old) != falls.FIXED
                and falls.sample(old)["evidence"].startswith(method)):
            migrate_one(path, moved(old, signature), store.read)


def signature_in(store: Store, signature: str, evidence: str) -> str:
    """The signature of the record to which a violation of a user's code belongs."""
    adopt(store, signature, evidence)
    return occurrences.numbered(signature, store.falls())
