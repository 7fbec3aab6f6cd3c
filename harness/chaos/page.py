"""What came of all trials, for people: a page that needs nothing else."""

import collections
import math
import pathlib
from collections.abc import Callable

from harness.chaos.faults import FAULTS
from harness.chaos.report import (UNTESTED, headline, state, summary, untested,
                                  write_json, write_junit)
from harness.support.chart import Axis, chart, time_axis
from harness.support.formatting import duration
from harness.support.page_parts import CSS, badge, table, text

POINTS_MAX = 200  # Of a chart.
BADGES = {"passed": ("green", "Passed"), "fell": ("red", "Failed"),
          "undecided": ("unfit", "Undecided")}
REQUESTS = {"r": "read", "w": "write", "cas": "compare-and-set",
            "once": "create a unique key", "increment": "increment"}
OUTCOMES = {"ok": "Succeeded#", "fail": "Comparison failed#",
            "refused": "Refused#", "unknown": "Outcome unknown#"}
FAULT_HELP = {name: fault.help for name, fault in FAULTS.items()}
LEFTOVERS = {"holes": "holes in the log", "torn records": "torn log records",
             "missing names": "files without a directory entry"}


def rates(result):
    """Responses per second over time, as the corners of a step line."""
    width = max(math.ceil(result.seconds / POINTS_MAX), 1)
    counts = collections.Counter(int(when // width) for when in result.answers)
    return [(x * width, counts[step] / width)
            for step in range(max(math.ceil(result.seconds / width), 1))
            for x in (step, step + 1)]


def section(result, again):
    how = state(result)
    yield (f"<details{' open' * (how != 'passed')}><summary>"
           f"{badge(*BADGES[how])} Seed {result.seed}: "
           f"{duration(result.seconds)}, {len(result.answers):,} responses, "
           f"{sum(result.kills.values()):,} processes killed</summary><div>")
    if result.fell:
        yield f"<p><b>Violation:</b> {text(result.fell)}</p>"
    elif result.no_verdict:
        yield f"<p><b>No verdict:</b> {text(result.no_verdict)}</p>"
    elif result.undecided:
        yield "<p>The checker could not decide whether the history is "
        yield "linearizable.</p>"
    if result.explanation:
        yield f"<pre>{text(result.explanation)}</pre>"
    yield from chart("Throughput (dashed lines mark events)", rates(result),
                     time_axis("Time"), Axis("Responses per second"),
                     marks=result.events)
    yield f"<h3>Rerun this trial</h3><pre>{text(again(result.seed))}</pre>"
    yield '<h3>Events</h3><dl class="facts">'
    for when, line in result.events:
        event = line.lstrip("0123456789 ")  # Without the step number.
        yield f'<dt class="number">{when:.1f} s</dt><dd>{text(event)}</dd>'
    yield "</dl></div></details>"


def totals(numbers, fault_help):
    """Yields the tables that have rows."""
    calls = numbers["calls"]
    outcomes = {how: label for how, label in OUTCOMES.items()
                if any(call.endswith(how) for call in calls)}
    requests = [(name, *(calls.get(f"{kind} {how}", 0) for how in outcomes))
                for kind, name in REQUESTS.items()]
    for title, head, rows in (
            ("Faults", ("Fault", "Count#", "Description"),
             [(name, count, fault_help[name])
              for name, count in sorted(numbers["faults"].items())]),
            ("Client requests", ("Request", *outcomes.values()),
             [row for row in requests if any(row[1:])]),
            ("Killed processes", ("Cause", "Count#"), numbers["kills"].items()),
            ("Disk damage after power losses", ("Damage", "Count#"),
             [(LEFTOVERS[name], count)
              for name, count in numbers["leftovers"].items()])):
        if rows:
            yield f"<h2>{title}</h2>"
            yield from table(title, head, rows)


def page(results, verdict, again, subject, fault_help):
    numbers = summary(results)
    how = ("fell" if numbers["fell"] or untested(results) else
           "undecided" if numbers["undecided"] or numbers["no_verdict"] else
           "passed")
    yield ('<!DOCTYPE html><html lang="en"><head><meta charset="utf-8">'
           '<meta name="viewport" content="width=device-width">'
           f"<title>{text(verdict)} – Raftproof</title><style>{CSS.read_text()}"
           '</style></head><body><header><p class="product">Raftproof chaos '
           f'test report</p><h1 class="verdict">{badge(*BADGES[how])} '
           f'{text(verdict)}</h1><dl class="facts">')
    for label, value in (
            ("Tested", subject), ("Duration", duration(numbers["seconds"])),
            ("Faults", f"{sum(numbers['faults'].values()):,}"),
            ("Requests", f"{sum(numbers['calls'].values()):,}")):
        yield f"<dt>{label}</dt><dd>{text(value)}</dd>"
    yield "</dl></header><main>"
    for kind in untested(results):
        yield f"<p><b>Failed:</b> {text(UNTESTED.format(kind))}.</p>"
    yield "<h2>Trials</h2>"
    for result in sorted(results, key=lambda one: state(one) == "passed"):
        yield from section(result, again)
    yield from totals(numbers, fault_help)
    yield ("<footer>The same totals are in report.json.</footer></main></body>"
           "</html>\n")


def write_page(results, path, verdict, again, subject="kv_server",
               fault_help=FAULT_HELP):
    """`verdict` is a line; `again(seed)` the command that repeats a trial."""
    path.write_text("\n".join(page(results, verdict, again, subject, fault_help)))


def write_reports(results: list, folder: pathlib.Path,
                  again: Callable[[int], str], subject: str,
                  fault_help: dict[str, str] = FAULT_HELP) -> None:
    """Writes the page, and the JSON and JUnit reports beside it."""
    write_json(results, folder / "report.json")
    write_junit(results, folder / "report.xml", again)
    write_page(results, folder / "report.html", headline(results), again, subject,
               fault_help)
