"""What campaigns left out: coverage goals, invariants, engines and models.

Goals and invariants are kept for each backend (the core, the threaded node or a
subject), so that one backend's runs cannot hide a gap of another.
"""

import dataclasses
from collections.abc import Iterable, Mapping
from typing import Any

Record = dict[str, Any]
NOT_REACHED, NOT_RUN = "Coverage goals not reached", "Engines not run"
STILL_SEARCHING = "Still searching when the campaign ended"
# The backend of the records of releases 0.3.0 and 0.4.0.
UNKNOWN = "simulator"
# Of an engine that draws the backend of each run, and counts their goals together.
EITHER = "core or node"


def is_own(goal: str) -> bool:
    """Whether the user's code declares it."""
    return goal.startswith("sometimes: ")


def goal_order(name: str) -> tuple[bool, str]:
    return not is_own(name), name


def add_counts(total: Record, more: Record) -> None:
    for name, count in more.items():
        total[name] = total.get(name, 0) + count


def add_could(total: Record, more: Record) -> None:
    """Adds the actions that could have reached each goal, and keeps the latest
    number of actions that is enough."""
    for name, (actions, enough) in more.items():
        before = total.get(name, [0, 0])
        total[name] = [before[0] + actions, enough if actions else before[1]]


def add(backends: Record, name: str, more: Record) -> None:
    """Adds the counts of a slice, or of one backend of a campaign."""
    total = backends.setdefault(name, {"milestones": {}, "could": {},
                                       "ignored": []})
    add_counts(total["milestones"], more["milestones"])
    add_could(total["could"], more["could"])
    total["ignored"] = sorted({*total["ignored"], *more.get("ignored", ())})
    if (missing := more.get("missing_inputs")) is not None:
        total["missing_inputs"] = {check: need for check, need in missing.items()
                                   if check in total.get("missing_inputs", missing)}


def checked(invariants: Mapping[str, list[str]], run: Record) -> list[str]:
    """Those of `invariants`, each with its backends, that the clusters of a campaign were checked for."""
    names: set[str] = set()
    for name, backend in run["backends"].items():
        if run["clusters"][name]["runs"]:
            own = "core" if name == EITHER else name
            names |= {one for one, backends in invariants.items() if own in backends} - {
                *backend["ignored"], *backend.get("missing_inputs", ())}
    return sorted(names)


@dataclasses.dataclass(frozen=True)
class Gap:
    """A goal that applied to a backend's runs, and that none of them reached."""
    backend: str
    goal: str
    actions: int  # Of the runs that it applied to.
    enough: int  # From this many actions on it is required; 0: never.

    @property
    def is_required(self) -> bool:
        return 0 < self.enough <= self.actions


class LeftOut:
    """The gaps of one campaign, or of its shards together."""

    def __init__(self, runs: Iterable[Mapping[str, Any]]) -> None:
        self.backends: Record = {}
        offered: dict[str, None] = {}
        used: set[str] = set()
        started: set[str] = set()
        self.models: set[str] = set()
        self.cut_short: set[str] = set()
        self.unused: Record = {}  # By engine, the settings that it cannot use.
        for run in runs:
            self.cut_short.update(run["cut_short"])
            self.unused.update(run["ineffective"])
            self.models.update(run.get("incomplete_models", ()))
            for name, more in run["backends"].items():
                add(self.backends, name, more)
            offered.update(dict.fromkeys(run["offered"]))
            # The builds of a fuzz target count as one engine.
            used.update(name.partition("-")[0]
                        for name, row in run["engines"].items()
                        if row["runs"] or row["actions"] or row["died"] or row["calls"])
            if any(row["calls"] for row in run["engines"].values()):
                used.add("calls")  # Another engine may have made them.
            started.update(name.partition("-")[0] for name in run["engines"])
        self.fuzzers = sorted(name for name in started - used if name.endswith("_fuzz"))
        self.engines = [name for name in offered if name not in {*used, *self.fuzzers}]
        specific = {goal for name, backend in self.backends.items() if name != EITHER
                    for goal in backend["could"]}
        self.gaps = [
            Gap(name, goal, *could)
            for name, backend in sorted(self.backends.items())
            for goal, could in sorted(backend["could"].items(), key=lambda row: goal_order(row[0]))
            if not backend["milestones"].get(goal)]
        self.gaps = [gap for gap in self.gaps
                     if gap.is_required or not (gap.backend == EITHER and gap.goal in specific)]

    def required(self) -> list[Gap]:
        return [gap for gap in self.gaps if gap.is_required]

    def ineffective(self) -> dict[str, str]:
        """The settings that no engine could use, each with a reason."""
        return {setting: reason for one in self.unused.values() for setting, reason in one.items()
                if all(setting in other for other in self.unused.values())}

    def facts(self) -> Record:
        """The keys of the JSON summary and of report.json."""
        by_backend = {name: {
            "not_reached": [gap.goal for gap in self.gaps
                            if gap.backend == name],
            "ignored": sorted({*backend["ignored"], *backend.get("missing_inputs", ())})}
            for name, backend in sorted(self.backends.items())}
        return {
            **{key: sorted({item for row in by_backend.values()
                            for item in row[key]}, key=goal_order)
               for key in ("not_reached", "ignored")},
            "missing_inputs": {check: need for backend in self.backends.values()
                               for check, need in backend.get("missing_inputs", {}).items()},
            "incomplete_models": sorted(self.models),
            "incomplete_fuzz_targets": self.fuzzers,
            "engines_cut_short": sorted(self.cut_short),
            "unused_settings": sorted(f"{setting} ({engine})" for engine, one in self.unused.items()
                                      for setting in one),
            "left_out_by_backend": by_backend, "engines_not_run": self.engines}


def lists(facts: Record) -> list[tuple[str, list[str]]]:
    """The non-empty lists of `LeftOut.facts`, each with its title."""
    backends = facts["left_out_by_backend"].items()
    needs = facts["missing_inputs"]
    engines = facts["engines_not_run"]
    fuzzers = [name for name in engines if name.endswith("_fuzz")]
    if len(fuzzers) > 3:
        engines = [*(name for name in engines if name not in fuzzers),
                   f"{len(fuzzers)} fuzz targets"]
    titled = [
        *((f"{NOT_REACHED} ({name})", row["not_reached"])
          for name, row in backends),
        *((f"Ignored or not checked ({name})", [one for one in row["ignored"] if one not in needs])
          for name, row in backends),
        *((f"Checks that need {need}", [check for check in needs if needs[check] == need])
          for need in sorted(set(needs.values()))),
        ("Incomplete models", facts["incomplete_models"]),
        ("Incomplete fuzz targets (no new run)", facts["incomplete_fuzz_targets"]),
        ("Settings that an engine cannot use", facts["unused_settings"]),
        (STILL_SEARCHING, facts["engines_cut_short"]),
        (NOT_RUN, engines)]
    return [(title, items) for title, items in titled if items]


def separator(items: list[str]) -> str:
    """Goals and signatures may contain commas."""
    return ";" if any("," in item for item in items) else ","
