"""Inputs of fuzz targets in the store: new ones incubate until two replays
agree, and a set that covers all that they cover is as good as all of them.

inputs.json has a row for each, by `target/name`: its bytes, the milliseconds
that it takes, and how many features it covers.
"""

import os
import pathlib
import re
import tempfile

from harness.campaign import records, trace_set
from harness.campaign.engines.targets import runs_the_core
from harness.campaign.store import whole_files

BATCH = 500          # Inputs that one process replays.
SLOW_MS = 1000
HUGE_BYTES = 2**20
MERGE_SECONDS = 3600
EXECUTED = re.compile(r"^Executed (\S+) in (\d+) ms", re.M)


def join(a, b):
    """What was not measured is 0."""
    return {name: [max(pair) for pair in zip(a.get(name, [0] * 3),
                                             b.get(name, [0] * 3))]
            for name in {**a, **b}}


def rows_of(control):
    """What libFuzzer notes when it merges: names, then lines `STARTED number
    size` and `FT number feature...`."""
    lines = control.splitlines()
    names = [os.path.basename(path) for path in lines[2:2 + int(lines[0])]]
    rows = {name: [0, 0, 0] for name in names}
    for line in lines[2 + len(names):]:
        what, number, *values = line.split()
        if what == "STARTED":
            rows[names[int(number)]][0] = int(values[0])
        elif what == "FT":
            rows[names[int(number)]][2] = len(values)
    return rows


class Inputs:
    """Of one target, an engine (fuzzers.py). `say` is told of odd ones."""

    def __init__(self, store, fuzzer, say):
        self.store, self.fuzzer, self.say = store, fuzzer, say

    def folder(self, name):
        path = self.store.path / name / self.fuzzer.target
        path.mkdir(parents=True, exist_ok=True)
        return path

    def agree(self, path):
        """Whether two replays of a schedule go through the same states."""
        if not runs_the_core(self.fuzzer.target):
            return True
        first, second = (self.fuzzer.program.fingerprints(path)
                         for _ in range(2))
        return first is not None and first == second

    def measured(self, rows):
        """Notes what was measured: rows by the names of inputs."""
        self.store.join("inputs.json", join, {
            f"{self.fuzzer.target}/{name}": row for name, row in rows.items()})

    def lives(self, paths):
        """Whether the target takes all of them, twice."""
        for _ in range(2):
            ran = self.fuzzer.call(*paths, seconds=60 + 2 * len(paths))
            if ran.code:
                return False
        rows = {}
        for path, ms in EXECUTED.findall(ran.errors):
            size = os.path.getsize(path)
            rows[os.path.basename(path)] = [size, int(ms), 0]
            if int(ms) > SLOW_MS or size > HUGE_BYTES:
                self.say(f"{path}: slow or large input: {ms} ms, {size} bytes")
        self.measured(rows)
        return True

    def settle(self, path, lives):
        if not lives:  # The next campaign makes a fall of it.
            self.say(f"{path}: the input fails")
            trace_set.add_unidentified(self.store, self.fuzzer.target, path.read_bytes())
        to = "corpus" if lives and self.agree(path) else "quarantine"
        os.replace(path, self.folder(to) / path.name)

    def hatch(self):
        """Replays the new ones. Returns how many there were."""
        new = records.files_in(self.folder("incubating"))
        for i in range(0, len(new), BATCH):
            batch = new[i:i + BATCH]
            lives = self.lives(batch)
            for path in batch:
                self.settle(path, lives or self.lives([path]))
        return len(new)

    def cover(self):
        """Leaves a set that covers what all do. Returns how many there were,
        and are; nothing is lost if libFuzzer does not come to its end."""
        corpus = self.folder("corpus")
        before = {path.name for path, _ in whole_files(
            records.files_in(corpus), self.store.set_aside)}
        with tempfile.TemporaryDirectory() as folder:
            control, chosen, whole = (pathlib.Path(folder, name) for name
                                      in ("control", "chosen", "whole"))
            chosen.mkdir()
            whole.mkdir()
            for name in before:  # libFuzzer would read halves, too.
                os.symlink(corpus / name, whole / name)
            ran = self.fuzzer.call("-set_cover_merge=1", *self.fuzzer.flags,
                                   f"-merge_control_file={control}", chosen,
                                   whole, seconds=MERGE_SECONDS)
            kept = {records.digest(path.read_bytes())
                    for path in chosen.iterdir()}
            if not ran.code:
                self.measured(rows_of(control.read_text()))
        if ran.code or not kept <= before or (before and not kept):
            self.say(f"{self.fuzzer.target}: corpus minimization failed; "
                     "keeping all inputs")
            return len(before), len(before)
        self.forget(before - kept)
        return len(before), len(kept)

    def forget(self, names):
        for name in names:
            (self.folder("corpus") / name).unlink(missing_ok=True)
        self.store.join("inputs.json", lambda rows, _: {
            name: row for name, row in rows.items()
            if (self.store.path / "corpus" / name).exists()}, {})

    def spare(self, seconds):
        """Takes those away that cover least for their time, until all together
        take no longer than that. Returns how many went."""
        rows = self.store.measured().get(self.fuzzer.target, {})
        milliseconds = sum(row[1] for row in rows.values())
        gone = []
        for name in sorted(rows, key=lambda name: (rows[name][2] / max(
                rows[name][1], 1), name)):
            if milliseconds <= seconds * 1000:
                break
            milliseconds -= rows[name][1]
            gone.append(name)
        self.forget(gone)
        return len(gone)
