"""The report as one page that needs nothing else, not even scripts."""

import shlex

from harness.campaign import wording, work
from harness.campaign.report import glossary
from harness.campaign.report.overview import history_of
from harness.campaign.report.page_left import left
from harness.campaign.report.scope import omissions, replay_of, scope
from harness.support.formatting import duration, short
from harness.support.page_parts import CSS, badge, folded, table, text

SHOWN = 60  # Campaigns, the last ones.


def fall(row, is_open):
    """What is known of one. A link to its content opens it."""
    yield f'<details{" open" * is_open} id="{text(row["name"])}">'
    state = badge(row["state"], wording.STATES[row["state"]])
    outside = ("" if row["inside_atlas"]
               else f" {badge('outside', wording.OUTSIDE)}")
    level = f" {badge('outside', wording.BLACK_BOX)}" * row["black_box"]
    yield (f"<summary>{state}{level}{outside} {text(row['name' if row['red'] else 'headline'])}"
           f'</summary><div id="{text(row["name"])}-steps">')
    yield f"<pre>{text(row['account'])}</pre>"
    where, command = replay_of(row)
    yield f"<p>{text(where)}</p>" + f"<pre>{text(command)}</pre>" * bool(command)
    links = [f'<a href="{text(row[what])}">{words}</a>' for what, words in (
        ("page", "View the trace step by step"),
        ("file", "Download the trace" if row["kind"] == "schedule"
         else "Download the input")) if row[what]]
    if links:
        yield f"<p>{' · '.join(links)}</p>"
    yield f'<p class="faint">{text(history_of(row))}</p>'
    yield "</div></details>"


def contents(rows):
    yield '<ol class="contents">'
    for row in rows:
        yield (f'<li><a href="#{text(row["name"])}-steps">{text(row["headline"])}</a> <span class="faint">'
               f'Seen {wording.count(row["times"], "time")}, first by {text(row["engine"])}.</span></li>')
    yield "</ol>"


def falls(view, title, red):
    """A single violation that fails the campaign is open. Several get a list."""
    if rows := [row for row in view["falls"] if row["red"] == red]:
        yield f"<h2>{title}</h2>"
    if red and len(rows) > 1:
        yield from contents(rows)
    for row in rows:
        yield from fall(row, is_open=red and len(rows) == 1)


def engines(view):
    if not (rows := view["engines"]):
        return
    yield "<h2>Engines</h2>"
    yield '<p class="faint">An engine is one way to search for violations. Each has a fixed share of the time.</p>'
    yield from table(
        "Engines", ("Engine", "Seconds#", "Runs#", "Actions#", "Actions/s#",
                    "New features#", "Corpus replays#", "Edges#"),
        ((name, work.seconds_text(row["seconds"]), row["runs"], short(row["actions"]),
          work.rate(row["actions"], row["seconds"]), row["new"],
          row["replays"] or "", row["edges"] or "")
         for name, row in sorted(
              rows.items(), key=lambda item: -item[1]["new"])))
    yield from facts([*glossary.COLUMNS.items(), *glossary.of_engines(rows)])
    if idle := view["engines_not_run"]:
        yield from folded("The engines that did not run", facts(glossary.of_engines(idle)))


def campaigns(view):
    if not view["campaigns"]:
        return
    yield "<h2>Campaigns in this store</h2>"
    yield from (f"<p>Warning: {text(line)}</p>" for line in view["same_seeds"])
    yield from table(
        "Campaigns", ("Started (UTC)", "Duration#", "Status", "Runs#",
                      "Actions#", "New features#", "Violations#", "Details"),
        ((run["began"], duration(run["seconds"]), run["how"], run["runs"],
          short(run["actions"]), run["new"], len(run["fell"]),
          f"{run['version']} on {run['machine']}, {run['jobs']} of "
          f"{run['cores']} cores; seed {run['start']}; options: "
          f"{shlex.join(run['options']) or 'none'}")
         for run in view["campaigns"][:-SHOWN - 1:-1]))


def head(view):
    yield ('<!DOCTYPE html><html lang="en"><head><meta charset="utf-8">'
           '<meta name="viewport" content="width=device-width">'
           f"<title>{text(wording.result(view))} – Raftproof</title><style>")
    yield CSS.read_text()
    verdict = badge(view["verdict"], wording.VERDICTS[view["verdict"]])
    sentence = view["sentence"][:1].upper() + view["sentence"][1:]
    yield ('</style></head><body><header><p class="product">Raftproof campaign '
           f'report</p><h1 class="verdict">{verdict} {text(sentence)}</h1>')
    yield "</header>"


def facts(rows, style="facts"):
    if rows:
        yield f'<dl class="{style}">'
        for label, value in rows:
            note = glossary.of_list(label)
            yield (f"<div><dt>{text(label)}</dt><dd>{text(value)}"
                   + f'<br><span class="faint">{text(note)}</span>' * bool(note) + "</dd></div>")
        yield "</dl>"


def tested(view):
    if view["user_code"]:
        yield f"<h2>{wording.OWN_COUNTS}</h2>"
        yield from facts([(label, f"{times:,}") for label, times in view["own_counts"].items()],
                         "counts")
    if view["night"]:
        yield "<h2>What was tested</h2>"
        yield from facts(scope(view))
    if names := view["invariants"]:
        yield from folded(f"Invariants checked: {len(names)}", [
            f"<p>{text(', '.join(names))}</p>",
            '<p class="faint"><code>raftproof explain NAME</code> describes one.</p>'])


def details(view):
    if view["server"]:
        return []
    parts = [*engines(view), *left(view)]
    if not view["user_code"]:
        return parts
    return folded(wording.SIMULATOR_DETAILS, [*facts(omissions(view, of_library=True)), *parts])


def page(view):
    return "\n".join((
        *head(view), "<main>", *falls(view, "Violations", red=True), *tested(view),
        *falls(view, "Known and fixed violations", red=False), *details(view), *campaigns(view),
        "<footer>The same data is in report.json.</footer></main></body></html>"
    )) + "\n"
