"""The opening of a report: what was tested, for how long, and what was not."""

import collections
import shlex
from typing import Any

from harness.campaign import called, goals
from harness.campaign.wording import count
from harness.support.formatting import duration


def wall_seconds(campaigns: list[dict[str, Any]]) -> int:
    """Shards run in parallel, and the restarts of a shard in sequence."""
    by_shard: collections.Counter[int] = collections.Counter()
    for run in campaigns:
        by_shard[run["shard"][0]] += run["seconds"]
    return max(by_shard.values())


def scope(view: dict[str, Any]) -> list[tuple[str, str]]:
    """Returns labelled facts; none if the store has no campaign."""
    campaigns = view["night"]
    if not campaigns:
        return []
    last = campaigns[-1]
    jobs = {run["shard"][0]: run["jobs"] for run in campaigns}
    shards = f" in {len(jobs)} shards" if len(jobs) > 1 else ""
    runs, actions = (sum(run[key] for run in campaigns)
                     for key in ("runs", "actions"))
    mode = [] if last["mode"] == "batch" else [last["mode"]]
    return [
        ("Tested", last["version"]),
        ("Duration", f"{duration(wall_seconds(campaigns))} on "
                     f"{count(sum(jobs.values()), 'core')}{shards}, "
                     f"started {campaigns[0]['began']} UTC"),
        ("Work", f"{count(runs, 'run')} and "
                 f"{count(actions, 'simulated action')}"),
        ("Engines", ", ".join(sorted(view["engines"])) or "none"),
        ("Command",
         f"{called.CAMPAIGN} {shlex.join([*mode, *last['options']])}".strip()),
        *((title, f"{goals.separator(items)} ".join(items))
          for title, items in goals.lists(view))]
