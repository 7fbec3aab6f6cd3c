"""The report as one page that needs nothing else, not even scripts."""

import shlex

from harness.campaign import called, wording
from harness.campaign.report.overview import history_of
from harness.campaign.report.page_left import left
from harness.campaign.report.scope import scope
from harness.support.formatting import duration, short
from harness.support.page_parts import CSS, badge, folded, table, text

SHOWN = 60  # Campaigns, the last ones.


def fall(row):
    """What is known of one, open if somebody must look at it."""
    yield f'<details{" open" if row["red"] else ""} id="{text(row["name"])}">'
    state = badge(row["state"], wording.STATES[row["state"]])
    outside = ("" if row["inside_atlas"]
               else f" {badge('outside', wording.OUTSIDE)}")
    level = f" {badge('outside', wording.BLACK_BOX)}" * row["black_box"]
    yield (f"<summary>{state}{level}{outside} {text(row['headline'])}"
           "</summary><div>")
    yield f'<p class="faint">{text(history_of(row))}</p>'
    if row["evidence"].strip() not in row["headline"]:
        yield f"<pre>{text(row['evidence'])}</pre>"
    links = [f'<a href="{text(row[what])}">{words}</a>' for what, words in (
        ("page", "View the trace step by step"),
        ("file", "Download the trace" if row["kind"] == "schedule"
         else "Download the input")) if row[what]]
    if links:
        yield f"<p>{' · '.join(links)}</p>"
    if row["story"]:
        yield from folded(
            "Explanation of the shortest trace" if row["kind"] == "schedule"
            else "Shortest input", [f"<pre>{text(row['story'])}</pre>"])
    yield f"<h3>Replay from the store</h3><pre>{text(row['see'])}</pre>"
    yield f"<h3>Repeat the first run</h3><pre>{text(row['command'])}</pre>"
    yield "</div></details>"


def falls(rows):
    yield "<h2>Violations</h2>"
    if not rows:
        yield "<p>No campaign in this store has found a violation.</p>"
    if not all(row["inside_atlas"] for row in rows):
        yield f"<p>{text(wording.OUTSIDE_EXPLAINED)}</p>"
    for row in rows:
        yield from fall(row)


def engines(rows):
    if not rows:
        return
    yield "<h2>Engines</h2>"
    yield ('<p class="faint">An engine is a fault strategy of the simulator, a '
           "fuzzer or the model checker. Engines that find new coverage get "
           "more of the time.</p>")
    yield from table(
        "Engines", ("Engine", "Time#", "Runs#", "Actions#", "Actions/s#",
                    "New features#", "Corpus replays#", "Edges#", "Violations#"),
        ((name, duration(row["seconds"]), row["runs"], short(row["actions"]),
          short(row["actions"] / max(row["seconds"], 1)), row["new"],
          row["replays"] or "", row["edges"] or "", row["falls"])
         for name, row in sorted(
              rows.items(), key=lambda item: -item[1]["new"])))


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
    if not opens_with_violations(view):
        yield from facts(view)
    yield "</header>"


def opens_with_violations(view):
    return view["user_code"] and view["verdict"] == "red"


def facts(view):
    if rows := scope(view):
        yield '<dl class="facts">'
        for label, value in rows:
            yield f"<dt>{label}</dt><dd>{text(value)}</dd>"
        yield "</dl>"


def page(view):
    return "\n".join((
        *head(view), "<main>", *falls(view["falls"]),
        *(("<h2>What was tested</h2>", *facts(view)) if opens_with_violations(view) else ()),
        *engines(view["engines"]), *left(view), *campaigns(view),
        f"<footer>Written by <code>{text(called.CAMPAIGN)} report</code>. "
        "The same data is in report.json.</footer></main></body></html>"
    )) + "\n"
