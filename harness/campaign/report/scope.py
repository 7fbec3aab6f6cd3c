"""The opening of a report: what was tested, for how long, and what was not."""

import collections
import shlex
from typing import Any

from harness.campaign import attempts, goals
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


def replay_of(row: dict[str, Any]) -> tuple[str, str]:
    """The one command for a violation, after the words that introduce it."""
    return ("To replay it, run this in the folder of this report:" if row["replay"]
            else "No command replays it.", row["replay"])


def omissions(view: dict[str, Any], of_library: bool) -> list[tuple[str, str]]:
    """A report on a user's code lists the library's coverage goals apart."""
    def is_of_library(title: str, item: str) -> bool:
        return bool(view["user_code"] and not view["server"] and (title == goals.STILL_SEARCHING or (
            title.startswith(goals.NOT_REACHED) and not goals.is_own(item))))

    lists = ((title, [item for item in items if is_of_library(title, item) == of_library])
             for title, items in goals.lists(view))
    return [(title, f"{goals.separator(items)} ".join(items)) for title, items in lists if items]


def options_of(run: dict[str, Any]) -> str:
    """A record of how it was started, on its own machine."""
    return shlex.join([run["mode"]] * (run["mode"] == "pr") + run["options"]) or "none"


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
    commands = {(run["start"], attempts.search_of(run)): options_of(run) for run in campaigns}
    return [
        ("Tested", last["version"]),
        ("Duration", f"{duration(wall_seconds(campaigns))} on "
                     f"{count(sum(jobs.values()), 'core')}{shards}, "
                     f"started {campaigns[0]['began']} UTC"),
        ("Work", f"{count(runs, 'trial')}, with {actions:,} operations and faults" if view["server"]
                 else f"{count(runs, 'run')} and {count(actions, 'simulated action')}"),
        *([] if view["user_code"] else [("Checks", view["checked"])]),
        ("Engines", ", ".join(kinds_of(view["engines"])) or "none"),
        *(("Options", words) for words in list(dict.fromkeys(commands.values()))[-COMMANDS_MAX:]),
        *(("Stored violation left out", f"{name} ({why})") for name, why in view["violations_left_out"].items()),
        *omissions(view, of_library=False)]
