"""Converts the files of an older store, once.

Each step can be repeated, so the next command finishes an interrupted conversion. A
damaged record is skipped here, and reported when a command needs it. Old traces get
today's signatures from their first failing replay (examination.py).
"""

import contextlib
import os
import pathlib
import re
import shlex
import shutil
from collections.abc import Iterator
from typing import Any

from harness.campaign import falls, goals, records, runs, seeds, settings

Record = dict[str, Any]
NUMBER = re.compile(r" \(\d+\)$")  # It told a new violation from a fixed one with its signature.
SAMPLE = "time", "engine", "seed", "build", "commit", "command", "evidence", "version"
SIGNED = "raftproof 0.9."  # That release has today's signatures.


def readable(store: pathlib.Path, folder: str) -> Iterator[tuple[pathlib.Path, Record]]:
    for path in sorted(store.glob(f"{folder}/*.json")):
        with contextlib.suppress(records.Damaged, FileNotFoundError):
            yield path, records.read(path)


def upgraded_run(run: Record) -> Record:
    """Fills in the keys of runs.fold that earlier releases did not write."""
    engines = {name: dict.fromkeys(("edges", *runs.COUNTS), 0) | row for name, row in run["engines"].items()}
    counted = {key: run[key] for key in ("milestones", "could")}
    failing = run.get("failing", [name for name in run["fell"] if name not in run.get("excused", ())])
    return {
        "backends": {goals.UNKNOWN: counted | {"ignored": []}},
        "searched": any(row["runs"] or row["actions"] for row in engines.values()),
        "offered": [], "ci_run": "", "cut_short": [], "doubts": [], "void": [], "replayers": list(engines),
        "failing": failing, "calls": {"runs": 0, "ended": {}},
        "states": dict.fromkeys((*run["fell"], *failing), falls.KNOWN) | {
            name: falls.NEW for name in failing if name in run["fell"]},
        **{key: {} for key in ("ineffective", "clusters", "inconclusive", "times", "shown", "stale")},
        **run, "engines": engines}


def was_fixed(old: Record) -> bool:
    """Whether its traces passed after its last failure, with a build that never failed."""
    failures = [*((row["last"], row["sample"][3]) for row in old["sightings"].values()),
                *((row["fell"], build) for build, row in old["replays"].items() if row["fell"])]
    time, build = max(((row["silent"], build) for build, row in old["replays"].items()), default=(0, ""))
    return bool(time) and all(when < time and one != build for when, one in failures)


def era_of(file: str) -> int:
    """How often a violation had been fixed when this trace was found."""
    found = re.search(r"-era(\d+)", file)
    return int(found[1]) if found else 0


def converted(old: Record, files: list[str], stored: dict[str, Record]) -> Record:
    """Up to format 3, a record had a row for each campaign, and none for its traces."""
    rows = sorted(old["sightings"].items(), key=lambda row: row[1]["sample"])
    samples = [dict(zip(SAMPLE, row["sample"])) for _, row in rows] or [{"build": ""}]
    first, latest = (falls.occurrence(**{key: one[key] for key in one if key != "build"})
                     for one in (samples[0], samples[-1]))
    options = [one for one in settings.settings_in(shlex.split(latest["command"])) if not one.startswith("--vary")]
    origin = falls.origin(
        latest["engine"], options, rows[-1][1].get("took", 0) if rows else 0,
        # A model's jitter=off made each of its violations count as outside.
        inside=old["inside_atlas"] or (latest["engine"] == "explore" and not options),
        signed=SIGNED in latest["version"] or not files, time=latest["time"])
    former = dict.fromkeys(old.get("former") or [old["signature"]], 0)
    former[min(former)] = sum(row["times"] for _, row in rows)
    finders = [stored.get(campaign.partition("/")[0], {"options": [], "build": sample})
               for (campaign, _), sample in zip(rows, samples)]
    record: Record = falls.fall(NUMBER.sub("", old["signature"]), old["kind"], first, old["inside_atlas"],
                                old.get("black_box", False))
    return record | {"last": max((row["last"] for _, row in rows), default=0), "former": former,
                     "traces": dict.fromkeys(files or ["none"], origin),
                     "programs": sorted(set(map(runs.tested_by, finders)))}


def write_joined(path: pathlib.Path, record: Record, join: Any) -> None:
    with contextlib.suppress(records.Damaged, FileNotFoundError):
        record = join(records.read(path), record)
    records.write(path, record)


def convert_violation(path: pathlib.Path, old: Record, stored: dict[str, Record]) -> None:
    folder = path.with_suffix("")
    if old["kind"] == "property":
        command = min(row["sample"] for row in old["sightings"].values())[5] + "\n"
        records.write_whole(folder / f"{len(command):08}-{records.digest(command)}{falls.SEED_SUFFIX}", command)
    files = [one.name for one in records.files_in(folder) if not one.name.endswith(".story.txt")]
    record = converted(old, files, stored)
    name, is_fixed = falls.name_of(record["signature"]), was_fixed(old)
    for file in record["traces"]:
        if is_fixed or era_of(file) < max(map(era_of, record["traces"])):
            records.write_whole(path.parents[1] / "marks" / name / file, "")
    records.write(path, record)


def rename_violation(path: pathlib.Path, record: Record) -> None:
    """A numbered signature joins the plain one. The old record goes last."""
    folder, name = path.with_suffix(""), falls.name_of(record["signature"])
    if name == path.stem:
        return
    if folder.exists():
        shutil.copytree(folder, folder.with_name(name), dirs_exist_ok=True)
    write_joined(path.with_stem(name), record, falls.join)
    shutil.rmtree(folder, ignore_errors=True)
    path.unlink()


def convert_unsorted(store: pathlib.Path) -> None:
    """A killed search has left these files."""
    for path in sorted(store.glob("unsorted/*/[!.]*")):
        target = "" if path.parent.name == "schedules" else path.parent.name
        record, file = falls.unidentified(target), path.name + ".textproto" * (not target)
        (folder := store / "falls" / falls.name_of(record["signature"])).mkdir(exist_ok=True)
        record["traces"][file] = falls.origin(target, signed=False)
        write_joined(folder.with_suffix(".json"), record, falls.join)
        os.replace(path, folder / file)
    shutil.rmtree(store / "unsorted", ignore_errors=True)


def migrate(store: pathlib.Path) -> None:
    with records.locked(store / "work/lock"):
        stored = {}
        for path, run in readable(store, "runs"):
            stored[path.stem] = {key: run[key] for key in ("options", "build")}
            records.write(path, upgraded_run(run))
            first = seeds.window_of(run["start"], run["shard"][0])
            blocks = [-((first - end) // seeds.BLOCK) for _, end in run["seeds"] if 0 < end - first <= seeds.WINDOW]
            write_joined(store / seeds.path_of(run["start"], run["shard"][0]),
                         {"blocks": max(blocks, default=0)}, seeds.join)
        for path, record in readable(store, "falls"):
            if "sightings" in record:
                convert_violation(path, record, stored)
        for path, record in readable(store, "falls"):
            rename_violation(path, record)
        convert_unsorted(store)
