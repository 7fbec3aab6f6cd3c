"""What guided searches have learned: one record for each set of options.

A record's `goals` are the file of `raftproof run --guide`, which
harness/run/guide/guide_file.cc describes. Each slice starts from the stored
record, and its result is joined with the store as soon as it ends.
"""

import json
import pathlib
from collections.abc import Sequence
from typing import Any

from harness.campaign import records
from harness.campaign.store import Store

FOLDER = "guides"
FILE = "guide.json"  # In the folder of a slice.
RECIPES_PER_GOAL = 2  # As in harness/run/guide/guide.h.

Record = dict[str, Any]


def join_goal(a: Record, b: Record) -> Record:
    """The union of the recipes, cut to the newest. A score only ever shrinks."""
    scores = {(added_at, recipe): score for added_at, recipe, score
              in sorted(a["recipes"] + b["recipes"], reverse=True)}
    return {"uses": max(a["uses"], b["uses"]),
            "recipes": [[*key, scores[key]]
                        for key in sorted(scores)[-RECIPES_PER_GOAL:]]}


def join(a: Record, b: Record) -> Record:
    """Idempotent, commutative and associative."""
    goals = {**a["goals"], **b["goals"]}
    for name in a["goals"].keys() & b["goals"].keys():
        goals[name] = join_goal(a["goals"][name], b["goals"][name])
    return {"options": a["options"], "goals": goals}


def path_of(options: list[str]) -> str:
    return f"{FOLDER}/{records.digest(records.text_of(options))}.json"


def add(store: Store, record: Record) -> None:
    store.join(path_of(record["options"]), join, record)


class Guide:
    """The record for these options of `raftproof run`. Without a store, each
    slice learns from scratch."""

    def __init__(self, store: Store | None, options: Sequence[str]) -> None:
        self.store = store
        self.options = [word for word in options if word != "--until-violation"]

    def lend(self, folder: pathlib.Path) -> list[str]:
        """Writes the record for a slice. Returns the arguments that name it."""
        if not self.store:
            return []
        if record := self.store.read(self.store.path / path_of(self.options)):
            (folder / FILE).write_text(json.dumps(record["goals"]))
        return ["--guide", str(folder / FILE)]

    def learn(self, folder: pathlib.Path) -> None:
        """Stores the result of a slice that has printed its report."""
        if self.store:
            add(self.store, {"options": self.options,
                             "goals": json.loads((folder / FILE).read_text())})
