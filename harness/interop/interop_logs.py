"""What ci/interop holds against each other: ours and etcd's programs on the
same logs."""

import collections
import dataclasses
import json
import math
import pathlib
import shutil
import subprocess

from harness.interop import log_damage, raftexample
from harness.interop.log_histories import History

LIVES = 3
SEGMENT_BYTES = (2000, 8192, 65536, 1 << 20)
SHOWN = 5  # Failures that are printed.

OLD_SUFFIX = ("etcd resurrects old entries after a conflicting snapshot, or "
              "after an overwrite up to the snapshot")
UNRECORDED = "etcd loads a snapshot that the log never recorded"
NO_STATE = "etcd writes and reads a segment that starts without a hard state"


class Tally:
    """What passed and what failed, and how often each difference that is known
    was seen."""

    def __init__(self):
        self.passed = self.failed = 0
        self.differences = collections.Counter()

    def check(self, wrong):
        """`wrong`: what is, a text; empty if nothing is."""
        if not wrong:
            self.passed += 1
            return
        self.failed += 1
        if self.failed <= SHOWN:
            print(wrong, flush=True)


def run_steps(program, steps):
    """Returns what a program prints for each folder that it shows, and all that
    it prints besides."""
    done = subprocess.run([program], input="\n".join(steps) + "\n", text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    shown, rest = {}, []
    lines = rest
    for line in done.stdout.splitlines():
        if line.startswith("show ") and "error:" not in line:
            lines = shown[line.split()[1]] = []
        else:
            lines.append(line)
    if done.returncode:
        rest.append(f"error: {program.name} exited with code {done.returncode}")
    return shown, rest


@dataclasses.dataclass
class Log:
    """A history under way, and where it is written."""
    history: History
    folder: str
    first: int           # Who begins: 0 ours, 1 etcd's.
    segment_bytes: int
    marks: int
    preallocate: int
    steps: list = dataclasses.field(default_factory=list)
    # Etcd has cut while it knew of no state, and none was written since; and
    # what came before that was removed.
    headless: bool = False
    stateless: bool = False

    def life(self):
        """Returns the steps of the next one, with opening and closing."""
        steps = [f"open {self.folder} {self.segment_bytes} "
                 f"{self.history.snapshot[0]} {self.marks} {self.preallocate}"]
        steps += self.history.life() + ["close"]
        self.steps += steps
        return steps

    def follow_etcd(self, steps, said):
        """Notes where states are missing, given what etcd's program said of the
        saves among `steps`."""
        known = False
        for step in steps:
            word, *numbers = step.split()
            if word == "release":
                self.stateless |= self.headless
            if word != "save":
                continue
            if numbers[4:] != ["0", "0", "0"]:
                known, self.headless, self.stateless = True, False, False
            if next(said) == "cut" and not known:
                self.headless = True

    def follow_ours(self, steps):
        for step in steps:
            word, *numbers = step.split()
            if word == "release":
                self.stateless |= self.headless
            if word == "save" and numbers[4:] != ["0", "0", "0"]:
                self.headless = self.stateless = False


def compare(log, ours, etcds, tally):
    """Returns what is wrong with what the two see; notes what is known."""
    expected = log.history.view()
    if log.stateless and "state 0 0 0" in ours:
        expected.state = (0, 0, 0)
    if ours != expected.lines():
        return (f"{log.folder}: Raftproof reads\n  " + "\n  ".join(ours) +
                "\ninstead of\n  " + "\n  ".join(expected.lines()))
    return compare_etcds(log, expected, etcds, tally)


def compare_etcds(log, expected, etcds, tally):
    """The same of etcd's view, which may differ from what is `expected` in the
    ways that are known."""
    brought = log.history.view_of_etcd()
    if log.headless and "state 0 0 0" in etcds:
        brought.state = (0, 0, 0)
        tally.differences[NO_STATE] += 1
    # What is in a segment that etcd does not read, it does not bring back.
    kept = dataclasses.replace(brought, entries=expected.entries).lines()
    lines = brought.lines()
    if log.history.newest != log.history.snapshot:
        kept.insert(1, "unrecorded")
        lines.insert(1, "unrecorded")
        tally.differences[UNRECORDED] += 1
    if etcds == kept:
        return ""
    if etcds == lines:
        tally.differences[OLD_SUFFIX] += 1
        return ""
    return (f"{log.folder}: etcd reads\n  " + "\n  ".join(etcds) +
            "\ninstead of\n  " + "\n  ".join(kept))


def write_in_turn(logs, turn, programs):
    """Lets each log be written by whose turn it is."""
    steps = {0: [], 1: []}
    written = []
    for log in logs:
        writer = (log.first + turn) % 2
        written.append((log, writer, log.life()))
        steps[writer] += written[-1][2]
    said = [run_steps(programs[i], steps[i])[1] if steps[i] else []
            for i in (0, 1)]
    errors = [line for lines in said for line in lines if "error:" in line]
    saves = iter([line for line in said[1] if line in ("saved", "cut")])
    for log, writer, mine in written:
        if writer == 1:
            log.follow_etcd(mine, saves)
        else:
            log.follow_ours(mine)
    return errors


def try_histories(count, random, programs, folder, tally):
    """Ours and etcd's program take turns at writing `count` logs that ours
    begins, and as many that etcd's does; after each turn both say what is
    there."""
    logs = [Log(History(random), f"{folder}/{i}", i % 2,
                random.choice(SEGMENT_BYTES), random.randint(0, 1),
                random.randint(0, 1))
            for i in range(2 * count)]
    wrong = {}
    for turn in range(LIVES):
        for error in write_in_turn(logs, turn, programs):
            tally.check(error)
        show = [f"show {log.folder}" for log in logs]
        ours, etcds = (run_steps(program, show)[0] for program in programs)
        for log in logs:
            if log.folder in wrong:
                continue
            why = compare(log, ours.get(log.folder, []),
                          etcds.get(log.folder, []), tally)
            if why:
                wrong[log.folder] = (why + "\nafter the steps\n  " +
                                     "\n  ".join(log.steps))
    for log in logs:
        tally.check(wrong.get(log.folder, ""))
        shutil.rmtree(log.folder, ignore_errors=True)


def files_in(folder):
    """What is in the files of a log and its snapshots, but for the zeros at
    their ends, and `tail`, which etcd does not have."""
    return {path.relative_to(folder): path.read_bytes().rstrip(b"\0")
            for path in pathlib.Path(folder).rglob("*.*")}


def with_cuts(steps, said, folder):
    """The steps for ours that cut where etcd's program said that it did, which
    looks at its files before it has written all."""
    for step in steps:
        if step.startswith("open"):
            yield f"open {folder} {1 << 40} 0 0 0"
        elif step.startswith("save") and next(said) == "cut":
            yield from ("close", f"open {folder} 1 0 0 0", step,
                        "close", f"open {folder} {1 << 40} 0 0 0")
        else:
            yield step


def try_bytes(count, random, programs, folder, tally):
    """Without marks, ours and etcd's program write the same bytes."""
    pairs, steps = [], []
    for i in range(count):
        history = History(random, crashes=False, installs=False)
        log = Log(history, f"{folder}/etcd{i}", 1,
                  random.choice(SEGMENT_BYTES), 0, 0)
        # What each removes behind a snapshot is its own affair.
        kept = [step for step in log.life() if "release" not in step]
        pairs.append((log, kept))
        steps += kept
    said = run_steps(programs[1], steps)[1]
    saves = iter([line for line in said if line in ("saved", "cut")])
    steps = []
    for i, (log, kept) in enumerate(pairs):
        ours = f"{folder}/ours{i}"
        kept = [step.replace(log.folder, ours) for step in kept]
        steps += with_cuts(kept, saves, ours)
    for line in said + run_steps(programs[0], steps)[1]:
        if "error:" in line:
            tally.check(line)
    for i, (log, kept) in enumerate(pairs):
        ours, etcds = files_in(f"{folder}/ours{i}"), files_in(log.folder)
        differing = sorted(str(name) for name in {*ours, *etcds}
                           if ours.get(name) != etcds.get(name))
        tally.check("" if ours else f"{log.folder}: nothing was written")
        tally.check(differing and f"bytes differ in {differing} after the "
                                  "steps\n  " +
                    "\n  ".join(kept))
        if not differing:
            shutil.rmtree(f"{folder}/ours{i}")
            shutil.rmtree(log.folder)


def try_damages(count, random, programs, raftproof, folder, tally):
    """Damages logs of etcd's, 50 times each."""
    for i in range(math.ceil(count / 50)):
        log = Log(History(random, crashes=False), f"{folder}/damage{i}", 1,
                  random.choice(SEGMENT_BYTES), 0, 0)
        steps = [step for _ in range(LIVES) for step in log.life()]
        run_steps(programs[1], steps)
        log_damage.try_damages(50, random, raftproof, log.folder, tally)
        shutil.rmtree(log.folder)


def judge_example(folder, ours, raftproof, last, tally):
    """What raftexample left in `folder`, and had there before it was killed, is
    shown, and then opened by ours. Returns its last index, which is to be above
    `last`."""
    for place in (folder / "alive", folder):
        log = place / raftexample.LOG
        said, verdict = log_damage.verify(raftproof, log, f"{log}-snap")
        good = verdict in ("intact", "torn") and int(said[1]) > last
        tally.check("" if good else f"{log}: {said}, {verdict}")
        last = int(said[1]) if good else last
    shown = json.loads(subprocess.run((raftproof, "wal", "--json", log),
                                      stdout=subprocess.PIPE).stdout)
    indexes = [record["text"].split()[0] for segment in shown["segments"]
               for record in segment["records"] if record["type"] == "entry"]
    tally.check("" if str(last) in indexes else
                f"{log}: `raftproof wal` omits the last entry")
    seen, _ = run_steps(ours, [f"example {log}"])
    tally.check("" if f"last {last}" in seen.get(str(log), []) else
                f"{log}: expected last index {last} after opening, got {seen}")
    return last


def try_example(example, ours, raftproof, folder, tally):
    """Directories of etcd's raftexample: one with a snapshot, and one with which
    it goes on after ours has opened it."""
    with_snapshot = pathlib.Path(folder) / "with_snapshot"
    with_snapshot.mkdir()
    tally.check(raftexample.run(example, with_snapshot, "one",
                                raftexample.SNAPSHOT_EVERY))
    judge_example(with_snapshot, ours, raftproof, 0, tally)
    again = pathlib.Path(folder) / "again"
    again.mkdir()
    last = 0
    for value in ("one", "two", "three"):
        tally.check(raftexample.run(example, again, value, 100))
        last = judge_example(again, ours, raftproof, last, tally)
