"""Confirms a fix by a search, if the stored traces do not apply to the changed code."""

import argparse
import re
import shlex
import statistics
from collections.abc import Sequence
from typing import Any

from harness.campaign import falls, goals, occurrences, runs, seeds
from harness.campaign.fixes import Status, backend_of, facts_of_traces
from harness.campaign.store import Store
from harness.support import units
from harness.support.stored_traces import Facts

Record = dict[str, Any]
FINDS = 4
ACTIONS_MIN = 10_000  # One lucky find says little.
UNKNOWN_ACTIONS = 100_000  # For a find of which no record remains.
# A search draws these values by itself.
DRAWN = re.compile(r"nodes=[1-5]|drive=.*")


def settings_of(words: Sequence[str]) -> argparse.Namespace:
    """Of a command line of a campaign or an engine."""
    parser = argparse.ArgumentParser(add_help=False, allow_abbrev=False)
    parser.add_argument("--set", action="extend", nargs="+", default=[])
    parser.add_argument("--with", dest="set", action="append", type="--with {}".format)
    parser.add_argument("--nodes", dest="set", action="append", type="nodes={}".format)
    parser.add_argument("--from", dest="set", action="append", type="--from {}".format)
    parser.add_argument("--steps", type=units.count)
    return parser.parse_known_args(words)[0]


def why_not_admitted(options: Sequence[str], record: Record, traces: list[Facts], is_subject: bool) -> str:
    """Why a campaign with these options may be unable to find the trace. May be empty."""
    now, then = settings_of(options), settings_of(shlex.split(falls.sample(record)["command"]))
    recorded = {f"{name}={value}" for trace in traces for name, value in trace["settings"].items()}
    for one in now.set:
        if one not in {*then.set, *recorded, "drive=node"}:
            return f"it was found without {one}"
    for one in then.set:
        if one not in now.set and not DRAWN.fullmatch(one):
            return f"it was found with {one}"
    usual = 500 if is_subject else 2000
    if (now.steps or usual) < (then.steps or usual):
        return f"it was found with --steps {then.steps or usual}"
    return ""


def actions_to_find(store: Store, record: Record) -> int:
    def estimate(campaign: str, row: Record) -> float:
        run = stored.get(campaign.partition("/")[0])
        return runs.total(run, "actions") / row["times"] if run else UNKNOWN_ACTIONS

    stored = store.runs()
    return round(statistics.mean(
        [row.get("took") or estimate(campaign, row)
         for campaign, row in record["sightings"].items()] or [UNKNOWN_ACTIONS]))


def why_unsuitable(store: Store, campaign: Any, traces: list[Facts], record: Record) -> str:
    run = campaign.record()
    if campaign.failed or 2 * sum(campaign.fallen.values()) >= runs.total(run, "runs") or (
            campaign.plan.until_violation and campaign.fallen):
        return "other failures ended it or most of its runs"
    signature = occurrences.reported(record["signature"])
    for one in goals.LeftOut([run]).facts()["ignored"]:
        if f"{signature} ".startswith((f"{one} ", f"{one}:")) or (
                one.startswith("--without ")
                and not any(one.split()[1] in trace["without"] for trace in traces)):
            return f"it leaves out {one.removeprefix('--without ')}"
    return why_not_admitted(campaign.plan.options, record, traces, bool(store.subject()))


def confirm(store: Store, program: Any, campaign: Any, statuses: dict[str, Status]) -> None:
    """Marks a violation with inapplicable actions as fixed, once the campaigns since its
    last occurrence could have found it several times."""
    for name, record in store.falls().items():
        if statuses.get(name) is not Status.INAPPLICABLE or name in campaign.fallen:
            continue
        traces = facts_of_traces(store, program, name)
        if not (why := why_unsuitable(store, campaign, traces, record)):
            actions = campaign.actions_on[backend_of(store, traces)]
            campaign.note("missed", violation=name, actions=actions)
            later = [run for run in (store.runs() | {campaign.name: campaign.record()}).values()
                     if name in run["missed"] and not falls.occurred_since(record, run["began"])]
            # Campaigns with the same --seed may have made the same runs.
            intervals = [interval for run in later for interval in run["seeds"]]
            distinct = seeds.count(seeds.merged(intervals)) / max(seeds.count(intervals), 1)
            searched = round(distinct * sum(run["missed"][name] for run in later))
            if searched < (needed := max(FINDS * actions_to_find(store, record), ACTIONS_MIN)):
                why = f"that takes {needed:,} actions, and searches have had {searched:,}"
        if why:
            campaign.watch.say(f"{name}: this search cannot confirm a fix: {why}")
            continue
        build = program.build_for(*store.exhibits(name))
        store.add_fall(falls.passed(record, build, campaign.now()))
        campaign.watch.say(f"{name}: does not reproduce, and the search did not find it")
