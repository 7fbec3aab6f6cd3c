"""The traces of a store. A trace is whatever reproduces a violation: a schedule, a
fuzz input or a property's seed.

A violation that left nothing to replay has a trace without a file. A pass or a
retirement marks a trace. The mark outlasts it, so no older copy of the store brings
it back unmarked.
"""

import contextlib
import dataclasses
import pathlib
from collections.abc import Collection, Iterable
from typing import Any

from harness.campaign import falls, records
from harness.campaign.store import Store, whole_files

Record = dict[str, Any]
KEPT = 4  # Of a violation's marked traces, and of its unmarked ones.


@dataclasses.dataclass
class Trace:
    name: str  # Of its violation.
    record: Record
    file: str
    origin: Record  # See falls.origin.
    path: pathlib.Path | None  # None if it has no file, or has lost it.
    is_marked: bool

    @property
    def story(self) -> str | None:
        """Its explanation, once it is minimized."""
        if self.path and story_of(self.path).exists():
            return story_of(self.path).read_text(errors="replace")
        return None


def story_of(path: pathlib.Path) -> pathlib.Path:
    return path.with_name(f"{path.name.split('.')[0]}.story.txt")


def files_of(store: Store, name: str) -> dict[pathlib.Path, bytes]:
    """Without the damaged ones, which might pass."""
    found = records.files_in(store.path / "falls" / name)
    return dict(whole_files((path for path in found if path != story_of(path)), store.set_aside))


def violations(store: Store) -> dict[str, Record]:
    """The records by name, with a stand-in where only traces are left."""
    found: dict[str, Record] = store.read_all("falls")
    return found | {folder.name: falls.unidentified(folder.name) for folder in sorted(store.path.glob("falls/*/"))
                    if folder.name not in found and files_of(store, folder.name)}


def traces(store: Store, name: str, record: Record, failing: Collection[str] = ()) -> list[Trace]:
    """The best one to show comes first. `failing` are the files that are known to fail."""
    paths = {path.name: path for path in files_of(store, name)}
    unlisted = falls.origin(record["first"]["engine"], signed=False)
    found = [Trace(name, record, file, origin, paths.get(file), (store.path / "marks" / name / file).exists())
             for file, origin in (dict.fromkeys(paths, unlisted) | record["traces"]).items()]
    return sorted(found, key=lambda one: (one.file not in failing, one.is_marked, not one.path,
                                          one.story is None, one.file))


def all_traces(store: Store) -> list[Trace]:
    return [one for name, record in violations(store).items() for one in traces(store, name, record)]


def record_of(store: Store, name: str) -> Record:
    record: Record = store.read(store.path / f"falls/{name}.json") or falls.unidentified(name)
    return record


def shown(store: Store, name: str, failing: Collection[str] = ()) -> Trace:
    """The one that stands for a violation, even if the store has lost it."""
    record = record_of(store, name)
    return next(iter(traces(store, name, record, failing)), Trace(name, record, "", falls.origin(), None, False))


def label(stored: Iterable[Trace]) -> str:
    """Of a violation with these traces, for a campaign that has not seen it."""
    return str(falls.FIXED if all(one.is_marked for one in stored) else falls.KNOWN)


def file_name(data: bytes, suffix: str) -> str:
    """It begins with the length, so that the shortest trace sorts first."""
    length = data.count(b"\nactions {") if suffix == ".textproto" else len(data)
    return f"{length:08}-{records.digest(data)}{suffix}"


def write(path: pathlib.Path, data: bytes, story: str | None) -> None:
    """Of two explanations the longer one stays, whichever came first."""
    if story is not None:
        old = story_of(path).read_text(errors="replace") if story_of(path).exists() else ""
        records.write_whole(story_of(path), max(old, story, key=lambda text: (len(text), text)))
    records.write_whole(path, data)


def add(store: Store, record: Record, origin: Record, data: bytes | None = None, suffix: str = "",
        story: str | None = None, file: str = "") -> str:
    """Adds a trace of the violation `record`, and returns the name of its file."""
    name = falls.name_of(record["signature"])
    file = file or (f"none-{records.digest(records.text_of(origin))}" if data is None else file_name(data, suffix))
    with store.locked():
        if data is not None:
            write(store.path / "falls" / name / file, data, story)
        store.join_locked(f"falls/{name}.json", falls.join, dict(record, traces={file: origin}))
    return file


def add_unidentified(store: Store, target: str, data: bytes) -> None:
    """Keeps what may show a violation of a fuzz target, or with "" of a schedule."""
    add(store, falls.unidentified(target), falls.origin(target, signed=False), data, "" if target else ".textproto")


def mark(store: Store, name: str, file: str) -> None:
    records.write_whole(store.path / "marks" / name / file, "", synced=False)


def copy(store: Store, to: Store, name: str) -> None:
    """Copies the files and the marks of a violation, but not its record."""
    for path, data in files_of(store, name).items():
        story = story_of(path).read_text(errors="replace") if story_of(path).exists() else None
        write(to.path / "falls" / name / path.name, data, story)
    for path in records.files_in(store.path / "marks" / name):
        mark(to, name, path.name)


def remove(store: Store, name: str, files: Collection[str]) -> None:
    """A violation goes with its last trace."""
    folder, path = store.path / "falls" / name, store.path / f"falls/{name}.json"
    with store.locked():
        if record := store.read(path):
            if rest := {file: origin for file, origin in record["traces"].items() if file not in files}:
                records.write(path, dict(record, traces=rest))
            else:
                path.unlink()
        for file in records.files_in(folder):
            if file.name in files:
                file.unlink()
                story_of(file).unlink(missing_ok=True)
        with contextlib.suppress(OSError):
            folder.rmdir()


def trim(store: Store, name: str, failing: Collection[str] = ()) -> None:
    """Keeps the shortest unmarked traces and the newest marked ones, in both cases those
    of `failing` first. A trace that is not signed may show any violation, and stays."""
    stored = traces(store, name, record_of(store, name), failing)
    unmarked = [one for one in stored if not one.is_marked and one.origin["signed"]]
    marked = sorted((one for one in stored if one.is_marked),
                    key=lambda one: (one.file not in failing, not one.path, -one.origin["time"]))
    if surplus := {one.file for one in (*unmarked[KEPT:], *marked[KEPT:])}:
        remove(store, name, surplus)
