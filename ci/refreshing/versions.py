"""Raises the constants of harness/trace/versions.cc, once per commit."""

import re
from collections.abc import Collection

from ci.refreshing.changes import Changes, committed
from harness.support.paths import ROOT

FILE = ROOT / "harness/trace/versions.cc"
CONSTANT = re.compile(r"\b(k\w+) = (\d+);")
FINGERPRINTS, COUNTS = "kFingerprintVersion", "kCountSemantics"
OLDEST = {"core": "kOldestComparableVersion", "node": "kOldestComparableNodeVersion",
          "subject": "kOldestComparableSubjectVersion"}


def values_in(text: str) -> dict[str, int]:
    return {name: int(value) for name, value in CONSTANT.findall(text)}


def of_last_commit() -> dict[str, int]:
    return values_in(committed(FILE) or FILE.read_text())


def refresh(changes: Changes, base: dict[str, int], *, seeds: bool,
            states: Collection[str], counts: bool) -> int:
    """Returns the new kCountSemantics. The keywords specify what has changed.

    seeds: the run of a seed. states: the fingerprints of the same actions on
    these backends. counts: the state count of a model.
    """
    text = FILE.read_text()
    old = values_in(text)
    new = dict(old)
    # Other states of the core may change the count of any user's model.
    for name, changed in ((FINGERPRINTS, seeds or states),
                          (COUNTS, counts or "core" in states)):
        if changed:
            new[name] = max(old[name], base[name] + 1)
    new |= {OLDEST[backend]: new[FINGERPRINTS] for backend in states}
    changes.propose(FILE, CONSTANT.sub(lambda found: f"{found[1]} = {new[found[1]]};", text),
                    ", ".join(f"{name} {old[name]} -> {new[name]}"
                              for name in old if old[name] != new[name]))
    return new[COUNTS]
