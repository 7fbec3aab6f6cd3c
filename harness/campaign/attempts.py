"""Which stored campaigns are the shards of one planned campaign."""

import os
from collections.abc import Iterable
from typing import Any

Record = dict[str, Any]
# The same for all jobs of a run: GitHub, GitLab, Buildkite, CircleCI and Jenkins.
CI_VARIABLES = ("GITHUB_RUN_ID", "CI_PIPELINE_ID", "BUILDKITE_BUILD_ID",
                "CIRCLE_WORKFLOW_ID", "BUILD_TAG")


def ci_run() -> str:
    """Empty outside CI."""
    return next(filter(None, map(os.environ.get, CI_VARIABLES)), "")


def program_of(run: Record) -> str:
    """The program's hash, or a subject's name: its hash is new in every campaign."""
    return str(run["build"].get("subject") or run["build"]["sum"])


def plan_of(run: Record) -> tuple[int, int, str]:
    """The seed, the number of shards and the CI run."""
    return run["start"], run["shard"][1], run["ci_run"]


def belong_together(a: Record, b: Record) -> bool:
    if plan_of(a) != plan_of(b):
        return False
    # Machines may each have built the commit. Edited sources have none.
    commit = a["build"]["commit"]
    return program_of(a) == program_of(b) or (
        bool(commit) and not commit.endswith("-dirty") and commit == b["build"]["commit"])


def last_of_each_shard(attempts: list[Record]) -> list[Record]:
    """`attempts` are in order of time, and so is the result."""
    last = {run["shard"][0]: run for run in attempts}
    return [run for run in attempts if last[run["shard"][0]] is run]


def of_latest_campaign(stored: Iterable[Record]) -> list[Record]:
    """All attempts of all shards of the campaign that began last, oldest first.
    In CI, that is the last one of this CI run, if it has any."""
    ordered = sorted(stored, key=lambda run: run["began"])
    if not ordered:
        return []
    latest = ([run for run in ordered if ci_run() and run["ci_run"] == ci_run()] or ordered)[-1]
    together = [run for run in ordered if belong_together(run, latest)]
    # An attempt with another program says nothing about the code of a shard's last one.
    programs = {run["shard"][0]: program_of(run) for run in together}
    return [run for run in together if program_of(run) == programs[run["shard"][0]]]
