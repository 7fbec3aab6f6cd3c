"""Which stored records are the shards and the attempts of which campaigns."""

import collections
import os
from collections.abc import Iterable, Mapping
from typing import Any

from harness.campaign.settings import options_in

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


def search_of(run: Record) -> tuple[object, ...]:
    """What it searched, however long. Each machine has its own path of a sharded program."""
    return run["mode"], *sorted(
        (one[0], os.path.basename(one[-1])) if one[0] == "--program" and run["shard"][1] > 1 else one
        for one in options_in(run["options"]) if one[0] not in INCIDENTAL | LIMITS)


def job_of(run: Record) -> tuple[object, ...]:
    """Equal for all attempts of one shard. Without --seed, each draws its own."""
    if not run["ci_run"]:
        return run["shard"][0], plan_of(run)
    options = options_in(run["options"])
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


def has_same_code(a: Record, b: Record) -> bool:
    """Machines may each have built the commit. Edited sources have none."""
    commit = a["build"]["commit"]
    return program_of(a) == program_of(b) or (
        bool(commit) and not commit.endswith("-dirty") and commit == b["build"]["commit"])


def campaigns_of(last: Iterable[Record]) -> list[list[Record]]:
    """Groups the last attempts. The shards of a campaign may have different options,
    but a number that occurs twice shows that those belong to different campaigns."""
    plans: dict[object, list[Record]] = collections.defaultdict(list)
    for run in last:
        plans[plan_of(run)].append(run)
    campaigns: list[list[Record]] = []
    for group in plans.values():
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
    if (last := ordered[-1])["shard"][1] == 1:
        return [last]
    together = [run for run in ordered if plan_of(run) == plan_of(last) and has_same_code(run, last)]
    # An attempt with another build says nothing about the code of a shard's last one.
    builds = {run["shard"][0]: run["build"]["sum"] for run in together}
    return [run for run in together if run["build"]["sum"] == builds[run["shard"][0]]]
