"""What a campaign says on the terminal when it is over: in the words of
`raftproof run`, with what the store knows of the falls."""

import shlex
import shutil
import textwrap

from harness.campaign import called, falls, runs
from harness.support import colours
from harness.support.formatting import short

ACTION = ("An action is one thing that happens to a cluster: a message "
          "arrives, a clock ticks, a client asks, a node crashes.")
BEYOND_ATLAS = "; beyond the fault atlas, so no bug by itself"


def work(run):
    """Yields who did how much."""
    seconds = max(run["ended"] - run["began"], 0.1)
    actions = runs.total(run, "actions")
    yield (f"{actions} actions in {seconds:.1f} s, {actions / seconds:.0f} a "
           f"second; {runs.total(run, 'runs')} runs")
    for name, row in sorted(run["engines"].items()):
        rate = short(row["actions"] / max(row["seconds"], 0.1))
        yield (f"  {name:<26} {row['runs']:>9} runs {short(row['actions']):>8} "
               f"actions {rate:>7}/s {row['new']:>6} new features")
    if run["how"] == runs.INTERRUPTED:
        yield f"{colours.bad('INTERRUPTED')}: less was done than was asked for"


def reached(run, counters):
    """Yields what happened to the clusters; all that was counted, if asked."""
    count = run["milestones"].get
    yield (f"{count('leader elected', 0)} elections, {run['committed']} "
           f"entries committed, {count('write acknowledged', 0)} writes and "
           f"{count('read answered', 0)} reads answered, "
           f"{count('node crashed', 0)} crashes")
    if run["undecided"]:
        yield (f"{run['undecided']} parts of histories are undecided: they may "
               "or may not be linearizable")
    if counters:
        yield ""
        for name, times in run["milestones"].items():
            yield f"  {name:<44} {times}"
        yield f"`{called.RAFTPROOF} explain NAME` describes a counter."


def fall(store, name, record, campaign):
    atlas = "" if record["inside_atlas"] else BEYOND_ATLAS
    yield (f"  {falls.state(record, [campaign])}, {falls.times(record)} times: "
           f"{record['signature']}{atlas}")
    for path in store.exhibits(name)[:1]:
        yield f"    {path}"
    yield f"    see it: {called.CAMPAIGN} trace {name}{store.option()}"


def verdict(store, run, red, failed):
    """Yields what decides the exit code, the gravest last."""
    for name in runs.missing(run):
        yield (f"{colours.bad('NEVER REACHED')} in {run['could'][name][1]} "
               f"actions that could have: {name}")
    yield from failed.values()
    known = len(set(run["fell"]) - set(red))
    seen = "one was" if known == 1 else "ones were"
    again = f"; {known} known {seen} seen again" if known else ""
    if not red:
        yield colours.good("no new fall") + again
        return
    fell = f"{len(red)} new {'fall' if len(red) == 1 else 'falls'}"
    yield f"{colours.bad(fell)}, or such that came back{again}"
    for name, record in red.items():
        yield from fall(store, name, record, run["campaign"])


def words(store, run, red, failed, counters):
    """Yields the lines."""
    command = ["campaign", run["mode"], *run["options"]]
    yield f"{run['build']['version']}: {shlex.join(command)}"
    yield textwrap.fill(ACTION, shutil.get_terminal_size().columns - 1)
    yield ""
    yield from work(run)
    yield from reached(run, counters)
    yield ""
    yield from verdict(store, run, red, failed)
    number, count = run["shard"]
    shard = f", shard {number} of {count}" if count > 1 else ""
    yield (f"\ncampaign {run['campaign']}, --seed {run['start']}{shard}; as a "
           f"page: {called.CAMPAIGN} report{store.option()}")
