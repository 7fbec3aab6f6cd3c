"""The part of the report's page about what is left: what runs may still see,
and the code that nobody reaches."""

from harness.campaign import called
from harness.campaign.report import estimate
from harness.campaign.runs import thinned
from harness.support.chart import Axis, chart, time_axis
from harness.support.formatting import short
from harness.support.page_parts import folded, table, text

SHOWN = 40    # Rows of a list; report.json has all.
POINTS = 400  # Of a curve.
CURVES = "coverage goals", "abstract states"


def curves(campaigns):
    """How what was seen grew over all campaigns: by actions, and by time."""
    names = range(len(CURVES))
    by_actions = [[(0, 0)] for _ in names]
    by_time = [[(0, 0)] for _ in names]
    actions = seconds = 0
    for run in campaigns:
        for time, done, *counts in run["curve"]:
            for i, count in zip(names, counts):
                count = max(count, by_time[i][-1][1])
                by_actions[i].append((actions + done, count))
                by_time[i].append((seconds + time, count))
        actions += run["actions"]
        seconds += run["seconds"]
    for title, lines, axis in (
            ("Growth by actions", by_actions, Axis("Simulated actions")),
            ("Growth by time", by_time, time_axis("Total campaign time"))):
        charts = [part for name, points in zip(CURVES, lines) for part in chart(
            name.capitalize(), [(0, 0), *thinned(points, POINTS)], axis,
            Axis("Reached"))]
        yield from folded(title, ['<div class="charts">', *charts, "</div>"],
                          is_open=lines is by_actions)


def chances(view):
    """What the next run may show."""
    shapes, bug = view["discovery"]["shapes"], view["residual"]
    yield "<h3>Could a bug remain?</h3>"
    yield f"<p>{estimate.residual_in_words(bug['runs'])}</p>"
    if bug["runs"]:
        yield from table(
            "Chance of missing a bug",
            ("Bug", "Chance it was missed#"),
            ((f"Appears in 1 of {rarity:,} runs", f"{chance:.1%}")
             for rarity, chance in bug["missed"]))
    yield "<h3>Would more runs find new coverage?</h3>"
    yield f"<p>{estimate.saturation_in_words(shapes)}</p>"
    if not shapes["runs"]:
        return
    yield from table(
        "Chance of new coverage",
        ("Feature", "Reached#", "By only one run#", "Unreached, at least#",
         "Chance that the next run adds one#"),
        [("Abstract states", shapes["features"], shapes["once"],
          shapes["at_least_unseen"], estimate.discovery_in_words(shapes))])
    yield ('<p class="faint">The chance is the share of runs that reached a '
           "feature that no other run reached (the Good–Turing estimate). It "
           "is slightly high, and assumes the same mix of engines. Only 1 run "
           "in 16 records features, and only a sample of its abstract states, "
           "so the chance of any new state is higher. Ranges are 95% "
           "confidence intervals.</p>")


def milestones(view):
    """The rarest first: there is work to do."""
    rows = sorted(((name, row["times"], short(row["actions"]),
                    "required, not reached" if name in view["never"] else "")
                   for name, row in view["milestones"].items()),
                  key=lambda row: row[1])
    if rows:
        yield from folded("Coverage goals, rarest first", table(
            "Coverage goals", ("Goal", "Times reached#", "Eligible actions#",
                               "Note"), rows))


def list_of(title, head, rows):
    """Folded: it is long."""
    if rows:
        more = len(rows) - SHOWN
        note = ([f'<p class="faint">{more} more are in report.json.</p>']
                if more > 0 else [])
        yield from folded(f"{title}: {len(rows)}", [
            *table(title, head, rows[:SHOWN]), *note])


def unseen(lists):
    yield from list_of(
        "Functions never called",
        ("Function", "Location", "Lines#", "Closest engine"),
        [(row["name"], row["place"], row["lines"], row["nearest"])
         for row in lists["functions"]])
    yield from list_of(
        "Branches not taken both ways",
        ("Location", "Condition", "Closest engine"),
        [(row["place"], row["what"].replace("neither way", "never evaluated"),
          row["nearest"]) for row in lists["branches"]])


def inputs(rows):
    if rows:
        yield from folded("Fuzz corpus", table(
            "Fuzz corpus", ("Target", "Inputs#", "Bytes#", "Replay time (ms)#",
                            "Most features in one input#"), rows))


def folder(row):
    share = f"{row['covered'] / max(row['lines'], 1):.0%}"
    title = (f"<span class=number>{share}</span> {text(row['name'])} "
             f"<span class=faint>{row['lines'] - row['covered']} of "
             f"{row['lines']} lines not covered</span>")
    if not row["parts"]:
        yield f"<li>{title}</li>"
        return
    yield f"<li><details><summary>{title}</summary><ul>"
    for part in row["parts"]:
        yield from folder(part)
    yield "</ul></details></li>"


def coverage(view):
    yield "<h2>Code coverage</h2>"
    if view is None:
        yield ("<p>Not measured. To measure it, run "
               f"<code>{text(called.CAMPAIGN)} coverage</code>.</p>")
        return
    yield f'<ul class="tree" aria-label="Coverage of {text(view["commit"])}">'
    for part in view["tree"]["parts"]:
        yield from folder(part)
    yield "</ul>"
    if len(view["history"]) > 1:
        times, covered, _, actions = zip(*view["history"])
        yield '<div class="charts">'
        for values, axis in (
                (actions, Axis("Actions since the first measurement")),
                (times, time_axis("Time since the first measurement"))):
            yield from chart("Line coverage", [
                (value - values[0], lines)
                for value, lines in zip(values, covered)], axis, Axis("Lines"))
        yield "</div>"


def left(view):
    if not (view["campaigns"] or view["coverage"] or view["inputs"]):
        return
    yield "<h2>Scenario coverage</h2>"
    yield ('<p class="faint">A coverage goal is an event that testing should '
           "trigger, such as a leader change. An abstract state is the state "
           "of a cluster without its node IDs, terms and indexes.</p>")
    if any(run["curve"] for run in view["campaigns"]):
        yield from curves(view["campaigns"])
    yield from milestones(view)
    yield from inputs(view["inputs"])
    yield from folded("Statistical estimates", chances(view))
    if not view["subject"]:
        yield from coverage(view["coverage"])
        yield from unseen(view["unseen"])
