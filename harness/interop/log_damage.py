"""Damages the logs that etcd wrote in many ways, and judges what `raftproof wal
verify` says of them."""

import json
import math
import pathlib
import shutil
import struct
import subprocess

FIELDS = ("first", "last", "commit", "term", "vote")
EXIT_CODES = {"intact": 0, "torn": 0, "damaged": 1}


def frames(data):
    """Where the frames of a segment begin, and where the last one ends."""
    at = 0
    begins = []
    while at + 8 <= len(data):
        word, = struct.unpack_from("<Q", data, at)
        if word == 0:
            break
        begins.append(at)
        at += 8 + (word & (1 << 56) - 1) + (word >> 56 & 7)
    return begins, at


def verify(raftproof, log, snapshots):
    """Returns what is known of the log and the verdict; or why that is no
    answer, and None."""
    done = subprocess.run((raftproof, "wal", "verify", "--json", log,
                           "--snapshots", snapshots),
                          text=True, stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE)
    report = json.loads(done.stdout or "{}")
    verdict = report.get("verdict")
    if (done.returncode != EXIT_CODES.get(verdict) or done.stderr
            or (verdict != "intact") != ("at" in report)):
        return f"unexpected result of `raftproof wal verify`: {done}", None
    return tuple(report[field] for field in FIELDS), verdict


class Damage:
    """One way of damaging a log: what was done, and from where to where in its
    last segment; what is cut off reaches to the end of all."""

    gap_until = math.inf  # The index of the segment behind one that was dropped.

    def __init__(self, random, log):
        self.segments = sorted(log.glob("*.wal"))
        self.path = random.choice([*self.segments, self.segments[-1]])
        self.data = self.path.read_bytes()
        self.begins, self.end = frames(self.data)
        self.last = self.path == self.segments[-1]
        self.beginning = False  # Was dropped.
        kinds = [self.flip, self.flip, self.zero_word, self.zero_sector,
                 self.truncate]
        if len(self.segments) > 1:
            kinds.append(self.drop)
        kind = random.choice(kinds)
        self.text = f"{kind.__name__} in {self.path.name}"
        kind(random)

    def write(self, at, new):
        self.at, self.to = at, at + len(new)
        self.text += f" at {at}"
        self.changed = self.data[at:self.to] != new
        self.path.write_bytes(self.data[:at] + new + self.data[self.to:])

    def flip(self, random):
        at = random.randrange(self.end)
        self.write(at, bytes([self.data[at] ^ 1 << random.randrange(8)]))

    def zero_word(self, random):
        self.write(random.randrange(self.end) // 8 * 8, bytes(8))

    def zero_sector(self, random):
        at = random.randrange(self.end) // 512 * 512
        self.write(at, bytes(min(512, len(self.data) - at)))

    def cut_off(self, at):
        self.at, self.to, self.changed = at, 1 << 60, True

    def truncate(self, random):
        at = random.randrange(self.end)
        self.text += f" at {at}"
        with self.path.open("r+b") as file:
            file.truncate(at)
        self.cut_off(at)

    def drop(self, _):
        self.path.unlink()
        self.beginning = self.path == self.segments[0]
        if not self.last:
            following = self.segments[self.segments.index(self.path) + 1]
            self.gap_until = int(following.stem.split("-")[1], 16)
        self.cut_off(0)

    def may_hide(self):
        """True if no reader can tell: nothing of the log stands behind it."""
        return self.last and self.to > self.begins[-1]


def judge(before, damage, said, verdict, newest=0):
    """Returns what is wrong with the answer; empty if nothing is. `newest`: the
    index of the newest snapshot that there is a file of."""
    if verdict is None:
        return said
    if not damage.changed:
        return "" if (said, verdict) == before else (
            "the result changed although the log did not")
    # A log may begin anywhere up to behind a snapshot: so etcd's purging leaves
    # it, and a crash meanwhile a gap before the snapshot's segment.
    purged = damage.beginning or damage.gap_until <= newest
    if (purged and (said[1:], verdict) == (before[0][1:], before[1])
            and int(said[0]) <= newest + 1):
        return ""
    if verdict == "damaged" or damage.may_hide():
        return ""
    return (f"corruption not detected: the result is {verdict} with {said}; "
            f"before the corruption it was {before}")


def try_damages(count, random, raftproof, folder, tally):
    """Damages the log in `folder` in `count` ways."""
    folder = pathlib.Path(folder)
    before = verify(raftproof, folder / "wal", folder / "snap")
    newest = max((int(path.stem.split("-")[1], 16)
                  for path in folder.glob("snap/*.snap")), default=0)
    tally.check("" if before[1] == "intact" else f"{folder}: {before}")
    copy = folder.with_name(folder.name + ".damaged")
    for _ in range(count):
        shutil.copytree(folder, copy)
        damage = Damage(random, copy / "wal")
        said = verify(raftproof, copy / "wal", copy / "snap")
        wrong = judge(before, damage, *said, newest)
        tally.check(wrong and f"{folder}, {damage.text}: {wrong}")
        shutil.rmtree(copy)
