"""What a campaign did, as one record: the fold of its journal.

The journal is a line for each thing that happens (see campaign.py); the record
is made of it again and again, and at the end for good. Of a campaign that was
killed its journal is left, and the next one on the store makes the record.
"""

import collections.abc
import itertools
import marshal
import os
import re
import sys
import zlib

from harness.campaign import goals, records, seeds, settings

POINTS = 60  # Of a curve: seconds, actions, milestones, abstract states.
DONE, INTERRUPTED = "done", "interrupted"
FULL_DISK = "a full disk"  # Why a campaign was interrupted.
UNFINISHED = "unfinished"  # It runs still, or was killed.
UNNAMED = "workload"  # The default of Workload::name.
UNKNOWN_PROGRAM = "?"  # The first releases stored no version with a violation.

# What an engine's row adds up.
COUNTS = ("runs", "actions", "new", "died", "replays", "histories", "calls", "states",
          "models")


def add_engine(engines, line):
    row = engines.setdefault(line["engine"], dict.fromkeys(
        ("slices", "seconds", "falls", "edges", *COUNTS), 0))
    row["slices"] += 1
    row["seconds"] = round(row["seconds"] + line["seconds"], 3)
    row["falls"] += len(line["fell"])
    for name in COUNTS:
        row[name] += line.get(name, 0)
    row["edges"] = max(row["edges"], line.get("edges", 0))


def program_of(version, path):
    """A state machine goes by its workload's name, or else by its file's. The library has none."""
    if not (found := re.fullmatch(r"raftproof \S+ with (.+)", version)):
        return "" if version else UNKNOWN_PROGRAM
    return os.path.basename(path) or UNNAMED if found[1] == UNNAMED else found[1]


def tested_by(run):
    paths = (one[-1] for one in settings.options_in(run["options"]) if one[0] == "--program")
    return program_of(run["build"].get("version", ""), next(paths, ""))


def add_ended(backends, name, more):
    """Adds runs, and how many of them each violation `ended`."""
    total = backends.setdefault(name, {"runs": 0, "ended": {}})
    total["runs"] += more["runs"]
    goals.add_counts(total["ended"], more.get("ended", {}))


def thinned(points, most=POINTS):
    """At most so many of them, the last included."""
    step = -(-len(points) // most) or 1
    return points[::-1][::step][::-1]


def fold(journal):
    """The record of a campaign whose journal has these lines."""
    begin, *lines = journal
    run = {key: value for key, value in begin.items() if key != "is"}
    run.update(how=UNFINISHED, ended=begin["began"], slices=0, looked=0,
               engines={}, milestones={}, could={}, fell=[], committed=0,
               undecided=0, backends={}, searched=False, ineffective={},
               cut_short=[], clusters={}, inconclusive={}, times={}, shown={}, stale={},
               doubts=[], void=[], calls={"runs": 0, "ended": {}})
    claimed, taken, curve, actions, known = {}, [], [], 0, []
    for line in lines:
        if line["is"] != "end":  # Until then it makes things short, and builds.
            run["ended"] = max(run["ended"], line["time"])
        if line["is"] == "claim":
            claimed[line["seeds"][0]] = line["seeds"][1]
        elif line["is"] == "slice":
            run["slices"] += 1
            run["looked"] += line["looked"]
            run["committed"] += line["committed"]
            run["undecided"] += line["undecided"]
            if line["seeds"]:
                claimed.pop(line["seeds"][0], None)
                taken.append(line["seeds"])
            add_engine(run["engines"], line)
            goals.add_counts(run["milestones"], line["milestones"])
            goals.add_could(run["could"], line["could"])
            if backend := line.get("backend", goals.UNKNOWN):
                goals.add(run["backends"], backend, line)
                add_ended(run["clusters"], backend, line)
            if line.get("of_calls"):
                add_ended(run, "calls", line["of_calls"])
            if line.get("outside"):
                run["outside"] = True
            if line.get("doubt"):
                run["inconclusive"][line["engine"]] = line["doubt"]
            run["fell"] = sorted({*run["fell"], *line["fell"]})
            if line.get("state_machine"):
                goals.add_counts(run.setdefault("state_machine", {}), line["state_machine"])
            if line.get("counts"):
                goals.add_counts(run.setdefault("counts", {}), line["counts"])
            if (line["runs"] or line["actions"] or line.get("calls")) and not line.get("idle"):
                run["searched"] = True
                run["ineffective"][line["engine"]] = line.get("ineffective", {})
            if line.get("cut_short"):
                run["cut_short"] = sorted({*run["cut_short"], line["engine"]})
            if line.get("incomplete"):
                run["incomplete_models"] = line["incomplete"]
            actions += line["actions"]
            known = [max(pair) for pair in itertools.zip_longest(
                known, line["known"], fillvalue=0)]
            curve.append([round(line["time"] - begin["began"], 1), actions,
                          len(run["milestones"]), *known])
        elif line["is"] == "retiring":  # Such a slice is no part of the requested search.
            claimed.pop(line["seeds"][0], None)
            taken.append(line["seeds"])
        elif line["is"] == "violation":
            run["states"] = run["states"] | {line["name"]: line["state"]}
            run["failing"] = sorted({*run["failing"], *[line["name"]] * line["fails"]})
        elif line["is"] == "end":
            run.update((key, line[key]) for key in line.keys() - {"is", "time"})
        goals.add_counts(run["times"], line.get("times", {}))
    # What a slice had claimed when it was killed counts as run.
    taken += [[first, end] for first, end in claimed.items()]
    run["seeds"] = seeds.merged(taken)
    run["twice"] = seeds.count(taken) - seeds.count(run["seeds"])
    run["curve"] = thinned(curve)
    # One string, because a report may load thousands of records.
    if checked := goals.checked(run.pop("invariants", {}), run):
        run["invariants"] = " ".join(checked)
    return run


class Packed(collections.abc.Mapping):
    """A stored record with its large tables compressed. A store has thousands."""
    LARGE = "milestones", "could", "backends", "curve", "engines", "offered", "ineffective"

    def __init__(self, run):
        self.rows = {sys.intern(key): zlib.compress(marshal.dumps(value), 1)
                     if key in self.LARGE else value for key, value in run.items()}

    def __getitem__(self, key):
        value = self.rows[key]
        return marshal.loads(zlib.decompress(value)) if key in self.LARGE else value

    def __iter__(self):
        return iter(self.rows)

    def __len__(self):
        return len(self.rows)


def total(run, what):
    return sum(row[what] for row in run["engines"].values())


def join(a, b):
    """Of one campaign: the record that was made later. One that ended knows
    most."""
    def knows(run):
        return run["slices"], run["how"] != UNFINISHED, len(run["failing"]), records.text_of(run)
    return max(a, b, key=knows)
