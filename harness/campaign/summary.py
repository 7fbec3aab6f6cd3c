"""What a campaign says on the terminal when it is over: in the words of
`raftproof run`, with what the store knows of the falls."""

import shlex
import shutil
import textwrap

from harness.campaign import called, falls, goals, runs, wording
from harness.support import colours
from harness.support.formatting import short

ACTION = ("An action is one simulated event, such as a message delivery, a "
          "clock tick, a client request or a crash.")


def work(run):
    """Yields who did how much."""
    seconds = max(run["ended"] - run["began"], 0.1)
    actions = runs.total(run, "actions")
    yield (f"{wording.count(runs.total(run, 'runs'), 'run')} and "
           f"{wording.count(actions, 'action')} in {seconds:.1f} s "
           f"({actions / seconds:,.0f} actions/s)")
    for name, row in sorted(run["engines"].items()):
        rate = short(row["actions"] / max(row["seconds"], 0.1))
        yield (f"  {name:<26} {wording.count(row['runs'], 'run'):>16} "
               f"{short(row['actions']):>8} actions {rate:>7}/s "
               f"{row['new']:>6} new features")
        if row["replays"] or row["edges"]:
            yield (f"    after {wording.count(row['replays'], 'replay')}; "
                   f"{wording.count(row['edges'], 'edge')} reached")
    if run["how"] == runs.INTERRUPTED:
        yield f"{colours.bad('INTERRUPTED')}: the campaign stopped early"


def reached(run, counters):
    """Yields what happened to the clusters; all that was counted, if asked."""
    count = run["milestones"].get
    yield (f"{count('leader elected', 0):,} elections, {run['committed']:,} "
           f"entries committed, {count('write acknowledged', 0):,} writes, "
           f"{count('read answered', 0):,} reads, "
           f"{count('node crashed', 0):,} crashes")
    if run["undecided"]:
        yield (f"{wording.count(run['undecided'], 'linearizability check')} "
               "ran out of budget without a result")
    if counters:
        yield ""
        for name, times in run["milestones"].items():
            yield f"  {name:<44} {times}"
        yield f"`{called.RAFTPROOF} explain NAME` describes a coverage goal."


def left_out(run):
    """Yields what the campaign did not test."""
    width = shutil.get_terminal_size().columns - 1
    for title, items in goals.lists(goals.LeftOut([run]).facts()):
        yield f"{title}:"
        lines = [items[0]]
        separator = goals.separator(items)
        for item in items[1:]:  # No name is broken across lines.
            if len(f"  {lines[-1]}{separator} {item}{separator}") > width:
                lines[-1] += separator
                lines.append(item)
            else:
                lines[-1] += f"{separator} {item}"
        yield from (f"  {line}" for line in lines)


def fall(store, name, record, campaign):
    yield (f"  {wording.STATES[falls.state(record, [campaign])]}, seen "
           f"{wording.count(falls.times(record), 'time')}: "
           f"{wording.title(record)}")
    for path in store.exhibits(name)[:1]:
        yield f"    file: {path}"
    yield f"    replay: {called.CAMPAIGN} trace {name}{store.option(record)}"


def verdict(store, run, red, failed, doubts):
    """Yields what decides the exit code, the gravest last."""
    for gap in goals.LeftOut([run]).required():
        yield (f"{colours.bad('COVERAGE GOAL NOT REACHED')}: {gap.goal} "
               f"(expected within {gap.enough:,} eligible actions of the "
               f"{gap.backend})")
    yield from failed.values()
    known = len(set(run["fell"]) - set(red))
    again = (f"; {wording.count(known, 'known violation')} seen again"
             if known else "")
    if doubts:
        yield f"{colours.bad('Inconclusive')}: {'; '.join(doubts)}{'' if red else again}"
    if not red:
        if not doubts:
            yield colours.good("No new violations") + again
        return
    outside = sum(not record["inside_atlas"] for record in red.values())
    states = [falls.state(record, [run["campaign"]]) for record in red.values()]
    yield colours.bad(wording.failures(states, outside)) + again
    for name, record in red.items():
        yield from fall(store, name, record, run["campaign"])
    if outside:
        yield wording.OUTSIDE_EXPLAINED


def words(store, run, red, failed, doubts, counters):
    """Yields the lines."""
    command = ["campaign", run["mode"], *run["options"]]
    judged = list(verdict(store, run, red, failed, doubts))
    if red and run["build"].get("state_machine"):
        yield from (*judged, "")
        judged = []
    yield f"{run['build']['version']}: {shlex.join(command)}"
    yield textwrap.fill(ACTION, shutil.get_terminal_size().columns - 1)
    yield ""
    yield from work(run)
    yield from reached(run, counters)
    yield ""
    if gaps := list(left_out(run)):
        yield from (*gaps, "")
    yield from judged
    number, count = run["shard"]
    shard = f", shard {number} of {count}" if count > 1 else ""
    yield (f"\ncampaign {run['campaign']}, --seed {run['start']}{shard}\n"
           f"HTML report: {called.CAMPAIGN} report{store.option()}")
