"""Which stored records are the shards and the attempts of which campaigns."""

import collections
import os
from collections.abc import Iterable, Mapping
from typing import Any

Record = Mapping[str, Any]
# The same for all jobs of a run: GitHub, GitLab, Buildkite, CircleCI and Jenkins.
CI_VARIABLES = ("GITHUB_RUN_ID", "CI_PIPELINE_ID", "BUILDKITE_BUILD_ID",
                "CIRCLE_WORKFLOW_ID", "BUILD_TAG")
LIMITS = frozenset(("--for", "--runs", "--actions"))
# These options do not change what a campaign searches.
INCIDENTAL = frozenset(("--seed", "--shard", "--store", "--out", "--jobs", "--acknowledged",
                        "--json", "--counters", "--resume", "--no-minimize"))


def ci_run() -> str:
    """Empty outside CI."""
    return next(filter(None, map(os.environ.get, CI_VARIABLES)), "")


def program_of(run: Record) -> str:
    """The program's hash, or a subject's name: its hash is new in every campaign."""
    return str(run["build"].get("subject") or run["build"]["sum"])


def plan_of(run: Record) -> tuple[int, int, str]:
    """The seed, the number of shards and the CI run."""
    return run["start"], run["shard"][1], run["ci_run"]


def options_of(run: Record) -> list[tuple[str, ...]]:
    """Each option of its command line, with its values."""
    options: list[tuple[str, ...]] = []
    for word in run["options"]:
        if word.startswith("--") or not options:
            options.append(tuple(word.split("=", 1)))
        else:
            options[-1] += (word,)
    return options


def search_of(run: Record) -> tuple[object, ...]:
    """What it searched, however long. Each machine has its own path of a sharded program."""
    skipped = INCIDENTAL | LIMITS | ({"--program"} if run["shard"][1] > 1 else set())
    return run["mode"], *sorted(one for one in options_of(run) if one[0] not in skipped)


def job_of(run: Record) -> tuple[object, ...]:
    """Equal for all attempts of one shard. Without --seed, each draws its own."""
    if not run["ci_run"]:
        return run["shard"][0], plan_of(run)
    options = options_of(run)
    if run["shard"][1] > 1 or any(one[0] == "--seed" for one in options):
        return run["shard"][0], plan_of(run), search_of(run)
    return run["ci_run"], search_of(run), *sorted(one for one in options if one[0] in LIMITS)


def by_last_attempt(attempts: Iterable[Record]) -> list[list[Record]]:
    """The attempts of each shard. All are in order of time. Equal commands that ran
    at the same time with different seeds are different campaigns."""
    jobs: dict[object, list[list[Record]]] = collections.defaultdict(list)
    for run in attempts:
        chains = jobs[job_of(run)]
        repeated = next((chain for chain in chains if chain[-1]["start"] == run["start"]
                         or chain[-1]["ended"] <= run["began"]), None)
        if repeated is None:
            chains.append([run])
        else:
            repeated.append(run)
    return sorted((chain for chains in jobs.values() for chain in chains),
                  key=lambda chain: chain[-1]["began"])


def last_of_each_shard(attempts: Iterable[Record]) -> list[Record]:
    return [chain[-1] for chain in by_last_attempt(attempts)]


def belong_together(a: Record, b: Record) -> bool:
    if plan_of(a) != plan_of(b):
        return False
    # Machines may each have built the commit. Edited sources have none.
    commit = a["build"]["commit"]
    return program_of(a) == program_of(b) or (
        bool(commit) and not commit.endswith("-dirty") and commit == b["build"]["commit"])


def campaigns_of(last: Iterable[Record]) -> list[list[Record]]:
    """Groups the last attempts. The shards of a campaign may have different options,
    but a number that occurs twice shows that those belong to different campaigns."""
    plans: dict[object, list[list[Record]]] = collections.defaultdict(list)
    for run in last:
        groups = plans[plan_of(run)]
        if group := next((one for one in groups if belong_together(one[0], run)), None):
            group.append(run)
        else:
            groups.append([run])
    campaigns: list[list[Record]] = []
    for group in (group for groups in plans.values() for group in groups):
        is_one = len({run["shard"][0] for run in group}) == len(group)
        parts = collections.defaultdict(list)
        for run in group:
            parts[is_one or search_of(run)].append(run)
        campaigns += parts.values()
    return campaigns


def to_report(stored: Iterable[Record]) -> list[Record]:
    """The attempts that a report judges, oldest first: all of the current CI run, or
    else of the latest one. Outside CI, those of the campaign that began last."""
    ordered = sorted(stored, key=lambda run: run["began"])
    if not ordered:
        return []
    for name in ci_run(), ordered[-1]["ci_run"]:
        if name and (together := [run for run in ordered if run["ci_run"] == name]):
            return together
    together = [run for run in ordered if belong_together(run, ordered[-1])]
    # An attempt with another program says nothing about the code of a shard's last one.
    programs = {run["shard"][0]: program_of(run) for run in together}
    return [run for run in together if program_of(run) == programs[run["shard"][0]]]
