"""The end of a campaign: what fell is made short, told once, and decides the
exit code."""

import functools
import pathlib
import tempfile

from harness.campaign import acknowledged, falls
from harness.campaign.fixes import Status
from harness.campaign.hexdump import hexdump
from harness.campaign.store import era_of, story_of
from harness.campaign.wording import count

GOOD, RED, REFUSED, UNFIT = 0, 1, 2, 3
UNTOLD = "Minimization failed.\n"
SHORTENED = 10  # Falls that a campaign minimizes while it runs, and at its end.
SHORT = "short.textproto"


def in_order(violations):
    """Black-box violations first, then what fell last."""
    return dict(sorted(violations.items(), key=lambda row: (
        not falls.is_black_box(row[1]), -falls.last(row[1]))))


def failing(store, campaign, statuses):
    """The violations that fail a campaign, by name: all that are neither fixed nor
    acknowledged. One that it cannot replay counts only if no campaign has reported it."""
    def remains(name, record):
        if name in campaign.fallen:
            return True
        if falls.state(record) == falls.FIXED or not (record["inside_atlas"] or campaign.went_outside):
            return False
        return (statuses.get(name) not in (None, Status.PASSES, Status.UNAVAILABLE)
                or falls.is_news(record, [campaign.name]))

    return {name: record for name, record in in_order(store.falls()).items()
            if remains(name, record) and not acknowledged.is_listed(record, campaign.plan.acknowledged)}


def has_story(store, name):
    """Whether it was told, or there is nothing to tell one of."""
    shown = store.exhibits(name)
    return not shown or any(story_of(path).exists() for path in shown
                            if era_of(path) == era_of(shown[0]))


def keep_minimized(store, name, original, report, short):
    """Stores the result of `minimize --out short`. Returns whether it has one."""
    if not (report and report.get("story") and short.exists()):
        return False
    story = pathlib.Path(report["story"]).read_text(errors="replace")
    store.add_exhibit(name, short.read_bytes(), original.suffix, story, era_of(original))
    return True


def shorten(store, tool, name, record):
    """Minimizes the shortest trace or input of a fall, and tells its story.
    `tool` is the program of schedules, or the engine of an input's target."""
    shown = store.exhibits(name)[0]
    keep = functools.partial(store.add_exhibit, name, era=era_of(shown))
    with tempfile.TemporaryDirectory() as folder:
        short = pathlib.Path(folder, SHORT)
        if record["kind"] != "schedule":
            data = tool.shortened(shown, record["signature"], short)
            keep(data, story=hexdump(data))
            return
        report = tool.minimize(shown, short)
        if (not keep_minimized(store, name, shown, report, short)
                and not has_story(store, name)):  # Or every campaign tries it again.
            keep(shown.read_bytes(), shown.suffix, UNTOLD)


def shorten_each(store, program, engines, red, say):
    """First what is red, then what earlier campaigns were interrupted at."""
    todo = {}
    for name, record in {**red, **store.falls()}.items():
        tool = (program if record["kind"] == "schedule" else
                falls.who_asks(record, engines))
        if (tool and not has_story(store, name) and
                falls.state(record) != falls.FIXED):
            todo[name] = tool, record
    if todo:
        say(f"minimizing {count(min(len(todo), SHORTENED), 'violation')} ...")
    for name, (tool, record) in list(todo.items())[:SHORTENED]:
        shorten(store, tool, name, record)
