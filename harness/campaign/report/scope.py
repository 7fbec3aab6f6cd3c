"""The opening of a report: what was tested, for how long, and what was not."""

import collections
import shlex
from typing import Any

from harness.campaign import attempts, called, goals
from harness.campaign.wording import count
from harness.campaign.work import kinds_of
from harness.support.formatting import duration

COMMANDS_MAX = 20


def wall_seconds(campaigns: list[dict[str, Any]]) -> int:
    """Shards run in parallel, and the restarts of a shard in sequence."""
    by_shard: collections.Counter[int] = collections.Counter()
    for run in campaigns:
        by_shard[run["shard"][0]] += run["seconds"]
    return max(by_shard.values())


def replay_of(view: dict[str, Any], row: dict[str, Any]) -> tuple[str, str]:
    """The one command for a violation, after the words that introduce it."""
    if row["replay"]:
        return "To replay it, run this in the folder of this report:", row["replay"]
    return f"To replay it, run this in {view['folder']}:", row["see"]


def omissions(view: dict[str, Any], of_library: bool) -> list[tuple[str, str]]:
    """A report on a user's code lists the library's coverage goals apart."""
    def is_of_library(title: str, item: str) -> bool:
        return bool(view["user_code"] and not view["server"] and (title == goals.STILL_SEARCHING or (
            title.startswith(goals.NOT_REACHED) and not goals.is_own(item))))

    lists = ((title, [item for item in items if is_of_library(title, item) == of_library])
             for title, items in goals.lists(view))
    return [(title, f"{goals.separator(items)} ".join(items)) for title, items in lists if items]


def command_of(run: dict[str, Any]) -> str:
    start = {"batch": called.CAMPAIGN, "chaos": called.CHAOS}.get(run["mode"], f"{called.CAMPAIGN} {run['mode']}")
    return f"{start} {shlex.join(run['options'])}".strip()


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
    # One for each campaign of a CI run.
    commands = {(run["start"], attempts.search_of(run)): command_of(run) for run in campaigns}
    return [
        ("Tested", last["version"]),
        ("Duration", f"{duration(wall_seconds(campaigns))} on "
                     f"{count(sum(jobs.values()), 'core')}{shards}, "
                     f"started {campaigns[0]['began']} UTC"),
        ("Work", f"{count(runs, 'trial')}, with {actions:,} operations and faults" if view["server"]
                 else f"{count(runs, 'run')} and {count(actions, 'simulated action')}"),
        *([] if view["user_code"] else [("Checks", view["checked"])]),
        ("Engines", ", ".join(kinds_of(view["engines"])) or "none"),
        *(("Command", words) for words in list(dict.fromkeys(commands.values()))[-COMMANDS_MAX:]),
        *omissions(view, of_library=False)]
