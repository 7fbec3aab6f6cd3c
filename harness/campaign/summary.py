"""What a campaign prints when it is over. A failure comes first, and a pass fits in
15 lines. The report has the rest."""

import shutil
from collections.abc import Iterator

from harness.campaign import called, failure, goals, runs, wording, work
from harness.campaign.wording import count
from harness.support import colours
from harness.support.formatting import short

# With the 2 lines at the start of a campaign, that makes 15.
LINES_MAX = 13
OMISSION_LINES_MIN = 3
WIDTH_MIN = 100  # For a list of omissions.


def engine(kind, row):
    if row["states"]:
        parts = [f"{count(row['models'], 'model')} completed"] * bool(row["models"])
        parts += [f"from states of {count(row['runs'], 'run')}"] * bool(row["runs"])
        return ", ".join([f"  {kind:<16} {count(row['states'], 'state'):>18}", *parts])
    if kind == "calls":
        return f"  {kind:<16} {count(row['calls'], 'run'):>18} of the state machine alone"
    line = f"  {kind:<16} {count(row['runs'], 'run'):>18}"
    if "fuzz" in kind:
        return f"{line}, after {count(row['replays'], 'replay')} of the corpus"
    if kind in work.PROPERTIES:
        return line
    line += f" {short(row['actions']):>8} actions {work.rate(row['actions'], row['seconds']):>7}/s"
    return line + (f", {count(row['calls'], 'run')} of calls alone" if row["calls"] else "")


def of_state_machine(run: work.Record, total: work.Record) -> Iterator[str]:
    """Its own counts and goals. Those of the library's clusters are in the report."""
    if counts := total["state_machine"]:
        yield ", ".join(f"{name}: {times:,}" for name, times in counts.items())
    if total["histories"]:
        yield work.checks(total)
    if reached := [f"{goal} ({times:,})" for goal, times in sorted(run["milestones"].items())
                   if goals.is_own(goal)]:
        yield from fitted("Coverage goals reached", reached, 2)


def done(run):
    """Yields who did how much, and what happened to the clusters."""
    total = work.counts([run])
    number, shards = run["shard"]
    yield (f"{run['build']['version']}: {count(total['runs'], 'run')} and "
           f"{short(total['actions'])} actions in {work.seconds_text(run['ended'] - run['began'])} s, "
           f"--seed {run['start']}" + f", shard {number} of {shards}" * (shards > 1))
    for kind, names in work.kinds_of(run["engines"]).items():
        yield engine(kind, work.total_of(run["engines"][name] for name in names))
    if run["build"].get("state_machine"):
        yield from of_state_machine(run, total)
        return
    if "server" in run["build"]:
        if counts := [f"{label} ({times:,})" for label, times in sorted(total["of_trials"].items(), reverse=True)]:
            yield from fitted("In the trials", counts, 6)
        return
    times = run["milestones"].get
    # A subject need not report its commit index.
    committed = f"{run['committed']:,} entries committed, " if run["committed"] else ""
    yield (f"{times('leader elected', 0):,} elections, {committed}"
           f"{times('write acknowledged', 0):,} writes, "
           f"{times('read answered', 0):,} reads, "
           f"{times('node crashed', 0):,} crashes")
    yield work.checks(total)


def counted(run):
    yield ""
    for name, times in run["milestones"].items():
        yield f"  {name:<44} {times}"
    yield f"`{called.from_here(called.RAFTPROOF)} explain NAME` describes a coverage goal."
    yield ""


def fitted(title, items, most):
    """At most so many lines, with as many items as fit. No item is broken."""
    width = max(shutil.get_terminal_size().columns - 1, WIDTH_MIN)
    separator = goals.separator(items)
    lines = [f"{title}: {items[0]}"]
    for shown, item in enumerate(items[1:], 1):
        more = f" and {len(items) - shown} more"
        needs_more = len(lines) == most and shown + 1 < len(items)
        lines[-1] += separator
        if len(f"{lines[-1]} {item}{separator}{more * needs_more}") <= width:
            lines[-1] += f" {item}"
        elif len(lines) < most:
            lines.append(f"  {item}")
        else:
            return [*lines[:-1], lines[-1] + more]
    return lines


def left_out(run, has_more_engines, room=OMISSION_LINES_MIN):
    """Yields what the campaign did not test, in at most `room` lines."""
    left = goals.LeftOut([run])
    if run["build"].get("state_machine"):
        left.gaps = [gap for gap in left.gaps if goals.is_own(gap.goal)]
    lists = dict(goals.lists(left.facts()))
    lists.pop(goals.STILL_SEARCHING, None)
    not_run = lists.pop(goals.NOT_RUN, None)
    room -= bool(not_run)
    listed = list(lists) if len(lists) <= room else list(lists)[:room - 1]
    each = max(room // max(len(lists), 1), 1)
    for title in listed:
        yield from fitted(title, lists.pop(title), each)
    if lists:
        yield "; ".join(f"{title}: {len(items)}" for title, items in lists.items())
    if not_run:
        yield fitted(goals.NOT_RUN, not_run, 1)[0] + " (to add them: --engines all)" * has_more_engines


def result(run, verdict, failed):
    """Yields what decides the exit code, the gravest last."""
    for gap in goals.LeftOut([run]).required():
        yield (f"{colours.bad('COVERAGE GOAL NOT REACHED')}: {gap.goal} "
               f"(in enough eligible runs of the {gap.backend})")
    yield from (text for name, text in failed.items() if name not in verdict.failing)
    if run["how"] == runs.INTERRUPTED:
        yield f"{colours.bad('INTERRUPTED')}: the campaign stopped early"
    if verdict.word == "green":
        first, semicolon, rest = verdict.sentence.partition(";")
        yield colours.good(first.capitalize()) + semicolon + rest
    else:
        yield f"{colours.bad(wording.VERDICTS[verdict.word])}: {verdict.sentence}"


def words(store, campaign, run, verdict, counters, acknowledged):
    """Yields the lines."""
    for text in failure.texts(store, verdict.failing, [run], acknowledged):
        yield from (text, "")
    lines = list(done(run))
    yield from lines
    if counters:
        yield from counted(run)
    if not verdict.failing:
        yield from left_out(run, campaign.plan.has_more_engines,
                            max(LINES_MAX - len(lines) - 2, OMISSION_LINES_MIN))
        yield f"HTML report: {called.from_here(called.CAMPAIGN)} report{store.option()}"
    yield from result(run, verdict, campaign.failed)
