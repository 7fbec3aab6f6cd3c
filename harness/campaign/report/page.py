"""The report as one page that needs nothing else, not even scripts."""

import shlex

from harness.campaign.report.page_left import left
from harness.support.formatting import duration, short
from harness.support.page_parts import CSS, badge, table, text

SHOWN = 60  # Campaigns, the last ones.


def fall(row):
    """What is known of one, open if somebody must look at it."""
    yield f'<details{" open" if row["red"] else ""} id="{text(row["name"])}">'
    yield (f"<summary>{badge(row['state'])} {text(row['signature'])}</summary>"
           "<div>")
    if not row["inside_atlas"]:
        yield "<p>Beyond the fault atlas, so no bug by itself.</p>"
    since = f"; does not fall since {row['since']}" if row["since"] else ""
    yield (f'<p class="faint">{row["times"]} times from {text(row["first"])} '
           f'to {text(row["last"])}, first by {text(row["engine"])} with '
           f"{text(row['commit'])}{text(since)}</p>")
    yield f"<pre>{text(row['evidence'])}</pre>"
    if row["story"]:
        yield f"<pre>{text(row['story'])}</pre>"
    links = [f'<a href="{text(row[what])}">{words}</a>' for what, words in (
        ("page", "Step by step"), ("file", "the file for ci/raftproof"))
             if row[what]]
    if links:
        yield f"<p>{', '.join(links)}</p>"
    yield (f"<pre>{text(row['see'])}\n"
           f"{text(row['command'])}</pre></div></details>")


def falls(rows):
    yield "<h2>What fell</h2>"
    if not rows:
        yield "<p>Nothing ever did.</p>"
    for row in rows:
        yield from fall(row)


def engines(rows):
    yield "<h2>Engines</h2>"
    yield from table(
        "Engines", ("engine", "time#", "runs#", "actions#", "actions/s#",
                    "new features#", "falls#"),
        ((name, duration(row["seconds"]), row["runs"], short(row["actions"]),
          short(row["actions"] / max(row["seconds"], 1)), row["new"],
          row["falls"]) for name, row in sorted(
              rows.items(), key=lambda item: -item[1]["new"])))


def campaigns(view):
    yield "<h2>Campaigns</h2>"
    yield from (f"<p>{text(line)}</p>" for line in view["same_seeds"])
    yield from table(
        "Campaigns", ("began", "took#", "ended", "machine", "version", "runs#",
                      "actions#", "new features#", "falls#", "--seed",
                      "options"),
        ((run["began"], duration(run["seconds"]), run["how"],
          f"{run['machine']}, {run['jobs']} of {run['cores']} cores",
          run["version"], run["runs"], short(run["actions"]), run["new"],
          len(run["fell"]), run["start"], shlex.join(run["options"]))
         for run in view["campaigns"][:-SHOWN - 1:-1]))


def head(view):
    title = f"{view['verdict'].capitalize()}: {view['sentence']}"
    yield ('<!DOCTYPE html><html lang="en"><head><meta charset="utf-8">'
           '<meta name="viewport" content="width=device-width">'
           f"<title>{text(title)} – Raftproof</title><style>")
    yield CSS.read_text()
    yield (f'</style></head><body><header><h1 class="verdict">'
           f"{badge(view['verdict'])} {text(view['sentence'])}</h1>")
    if night := view["night"]:
        runs, actions = (sum(run[what] for run in night)
                         for what in ("runs", "actions"))
        yield (f'<p class="faint">{text(night[-1]["began"])} UTC, '
               f"{len(night)} machine{'s' * (len(night) > 1)}, {runs} runs, "
               f"{short(actions)} actions, {text(night[-1]['version'])}</p>")
    yield "</header>"


def page(view):
    return "\n".join((
        *head(view), "<main>", *falls(view["falls"]), *left(view),
        *engines(view["engines"]), *campaigns(view),
        "<footer>ci/campaign report</footer></main></body></html>")) + "\n"
