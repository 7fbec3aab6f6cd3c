"""The verdict of a campaign, for its exit code, its summary and its reports.

It judges the slices of all shards as a whole. A gap in one slice is only an
omission (goals.py), as long as the requested search took place in others.
"""

import os
from collections.abc import Iterator
from typing import Any

from harness.campaign import goals, runs, wording

Record = dict[str, Any]
# The same for all jobs of a run: GitHub, GitLab, Buildkite, CircleCI and Jenkins.
CI_VARIABLES = ("GITHUB_RUN_ID", "CI_PIPELINE_ID", "BUILDKITE_BUILD_ID",
                "CIRCLE_WORKFLOW_ID", "BUILD_TAG")
NO_ACTION = "no engine applied an action"


def ci_run() -> str:
    """Empty outside CI."""
    return next(filter(None, map(os.environ.get, CI_VARIABLES)), "")


def has_searched(run: Record) -> bool:
    # Records of release 0.6.0 and earlier lack the key.
    return bool(run.get("searched", runs.total(run, "runs") or runs.total(run, "actions")))


def doubts(night: list[Record], damaged: set[str]) -> Iterator[str]:
    """Why these campaigns have not earned a pass, the gravest first."""
    if damaged:
        yield wording.damage(damaged)
    if not night:
        yield "the store has no campaign"
        return
    if ci_run() and all(run.get("ci_run") != ci_run() for run in night):
        yield "no campaign started in this CI run, so these results are older"
    if died := {name for run in night for name, row in run["engines"].items() if row["died"]}:
        yield f"an engine failed: {', '.join(sorted(died))}"
    left_out = goals.LeftOut(night)
    if never := sorted({gap.goal for gap in left_out.required()}):
        yield (f"{wording.count(len(never), 'required coverage goal')} "
               f"not reached: {', '.join(never)}")
    for setting, reason in left_out.ineffective().items():
        yield f"{setting} cannot take effect: {reason}"
    if not any(map(has_searched, night)):
        yield NO_ACTION
