"""The part of the report's page about what is left: what runs may still see,
what none has seen, and the code that nobody reaches."""

from harness.campaign.report import estimate
from harness.campaign.runs import thinned
from harness.campaign.sightings import KINDS
from harness.support.formatting import duration, short
from harness.support.page_parts import chart, folded, table, text

SHOWN = 40    # Rows of a list; report.json has all.
POINTS = 400  # Of a curve.
CURVES = "milestones", *KINDS


def curves(campaigns):
    """How what was seen grew over all campaigns: by actions, and by time."""
    names = range(len(CURVES))
    by_actions = [[(0, 0)] for _ in names]
    by_time = [[(0, 0)] for _ in names]
    actions = seconds = 0
    for run in campaigns:
        for time, done, *counts in run["curve"]:
            for i, count in enumerate(counts):
                count = max(count, by_time[i][-1][1])
                by_actions[i].append((actions + done, count))
                by_time[i].append((seconds + time, count))
        actions += run["actions"]
        seconds += run["seconds"]
    for i, name in enumerate(CURVES):
        for points, end in ((by_actions[i], f"{short(actions)} actions"),
                            (by_time[i], duration(seconds))):
            yield from chart(name, [(0, 0), *thinned(points, POINTS)], end)


def chances(view):
    """What the next run may show."""
    shapes, bug = view["discovery"][KINDS[0]], view["residual"]
    yield (f"<p>The next run sees a shape of the cluster that none has seen "
           f"with a chance of <b>{estimate.discovery_in_words(shapes)}</b>."
           "</p>")
    yield from table(
        "What runs have seen", ("", "seen#", "by one run alone#",
                                "never seen, at least#",
                                "new in the next run#"),
        ((kind, row["features"], row["once"], row["at_least_unseen"],
          estimate.discovery_in_words(row))
         for kind, row in view["discovery"].items()))
    yield ('<p class="faint">By I. J. Good and A. Turing: the chance is about '
           "the share of runs that have seen something alone. It is a little too "
           "high, for it is that with one run less, and holds for the same "
           "mixture of engines. One run in 16 looks, and counts a sample of the "
           "shapes: for all that there are it is too low. Intervals are of "
           "95 %.</p>")
    yield f"<p>{estimate.residual_in_words(bug['runs'])}</p>"
    yield from table(
        "Bugs that may be left",
        ("a bug that shows in one run in#",
         f"is missed by these {bug['runs']} runs#"),
        ((rarity, f"{chance:.1%}") for rarity, chance in bug["missed"]))


def milestones(view):
    """The rarest first: there is work to do."""
    rows = sorted(((name, row["times"], short(row["actions"]),
                    "must be reached" if name in view["never"] else "")
                   for name, row in view["milestones"].items()),
                  key=lambda row: row[1])
    yield from folded("Milestones, the rarest first", table(
        "Milestones", ("milestone", "times#", "actions that could#", ""), rows))


def list_of(title, head, rows):
    """Folded: it is long."""
    if rows:
        more = len(rows) - SHOWN
        note = ([f'<p class="faint">{more} more are in report.json.</p>']
                if more > 0 else [])
        yield from folded(f"{title}: {len(rows)}", [
            *table(title, head, rows[:SHOWN]), *note])


def unseen(lists):
    yield "<h3>Never seen</h3>"
    yield from list_of(
        "Milestones", ("milestone", "actions that could#", "nearest",
                       "a run of that"),
        [(row["name"], short(row["actions"]), row["nearest"], row["run"])
         for row in lists["milestones"]])
    yield from list_of(
        "Settings", ("setting", "nearest", "a run of that"),
        [(row["name"], row["nearest"], row["run"])
         for row in lists["settings"]])
    for kind in KINDS[1:]:
        yield from list_of(
            kind.capitalize(), ("never together", "nearest", "a run of that"),
            [(", ".join(row["parts"]), ", ".join(row["instead"]), row["run"])
             for row in lists[kind]])
    yield from list_of(
        "Functions that were never called",
        ("function", "where", "lines#", "who comes nearest", "a run of that"),
        [(row["name"], row["place"], row["lines"], row["nearest"], row["run"])
         for row in lists["functions"]])
    yield from list_of(
        "Branches that went one way",
        ("where", "", "who comes nearest", "a run of that"),
        [(row["place"], row["what"], row["nearest"], row["run"])
         for row in lists["branches"]])


def inputs(rows):
    if rows:
        yield from folded("Inputs of the fuzz targets", table(
            "Inputs", ("target", "inputs#", "bytes#", "ms to read#",
                       "most features of one#"), rows))


def folder(row):
    share = f"{row['covered'] / max(row['lines'], 1):.0%}"
    title = (f"<span class=number>{share}</span> {text(row['name'])} "
             f"<span class=faint>{row['lines'] - row['covered']} of "
             f"{row['lines']} lines never ran</span>")
    if not row["parts"]:
        yield f"<li>{title}</li>"
        return
    yield f"<li><details><summary>{title}</summary><ul>"
    for part in row["parts"]:
        yield from folder(part)
    yield "</ul></details></li>"


def coverage(view):
    yield "<h2>Coverage</h2>"
    if view is None:
        yield "<p>Not measured yet: <code>ci/campaign coverage</code></p>"
        return
    yield f'<ul class="tree" aria-label="Coverage of {text(view["commit"])}">'
    for part in view["tree"]["parts"]:
        yield from folder(part)
    yield "</ul>"
    if len(view["history"]) > 1:
        times, covered, _, actions = zip(*view["history"])
        yield '<div class="charts">'
        for values, end in ((actions, f"{short(actions[-1])} actions"),
                            (times, duration(times[-1] - times[0]))):
            yield from chart("lines that ran", [
                (value - values[0], lines)
                for value, lines in zip(values, covered)], end)
        yield "</div>"


def left(view):
    yield "<h2>What is left to be seen</h2>"
    yield from chances(view)
    yield from folded("How it grew", ['<div class="charts">',
                                      *curves(view["campaigns"]), "</div>"],
                      is_open=True)
    yield from milestones(view)
    yield from inputs(view["inputs"])
    yield from unseen(view["unseen"])
    yield from coverage(view["coverage"])
