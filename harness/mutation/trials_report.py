"""What repeated trials say of engines: tables, a page with curves, and the
numbers themselves, kept beside the scoreboard."""

import itertools
import json
import math
import textwrap

from harness.mutation.trials import (MISS, a12, interval, mann_whitney, median,
                                     median_together, survival)
from harness.support.chart import Axis, chart
from harness.support.formatting import short
from harness.support.page_parts import CSS, table, text

SHARDS = 10
SURE = 0.05  # What is less likely by chance alone counts as a difference.


def number(value):
    return "not found" if value == MISS else short(value)


def rows(found):
    """Of each bug and engine: found, median, interval; what SHARDS of one
    campaign would have taken together; and which others are surely worse, with
    the chance to be better."""
    for bug, engines in found.items():
        for name, values in engines.items():
            low, high = interval(values)
            worse = [f"{other} ({a12(values, others):.2f})"
                     for other, others in engines.items()
                     if a12(values, others) > 0.5 and
                     mann_whitney(values, others) < SURE]
            hits = sum(value != MISS for value in values)
            yield (bug, name, f"{hits}/{len(values)}", number(median(values)),
                   "-" if low == MISS else f"{number(low)} to {number(high)}",
                   number(median_together(values, SHARDS)),
                   ", ".join(worse))


def standing(found):
    """Engines by their mean chance to be faster than another one at the same
    bug, with how many they are surely faster than, and slower."""
    scores = {}
    for engines in found.values():
        for one, other in itertools.permutations(engines, 2):
            chance = a12(engines[one], engines[other])
            sure = mann_whitney(engines[one], engines[other]) < SURE
            score = scores.setdefault(one, [[], 0, 0])
            score[0].append(chance)
            score[1] += sure and chance > 0.5
            score[2] += sure and chance < 0.5
    order = sorted(scores.items(), key=lambda item: -sum(item[1][0]) /
                   len(item[1][0]))
    return [(name, f"{sum(chances) / len(chances):.2f}", faster, slower)
            for name, (chances, faster, slower) in order]


HEAD = ("Mutant", "Engine", "Found#", "Median actions#", "95% interval#",
        f"With {SHARDS} shards#", "Significantly faster than")
STANDING = "Engine", "Chance of being faster#", "Wins#", "Losses#"
ABOUT_STANDING = (
    "The chance that an engine finds a mutant in fewer actions than another "
    "engine, averaged over all mutants and other engines; 0.50 means no "
    "difference. Wins and losses count the significant differences "
    f"(Mann-Whitney U test, p < {SURE}).")
ABOUT_ROWS = (
    "Actions until the mutant was found: the median, its confidence interval, "
    f"and an estimate of the total that {SHARDS} parallel shards need. The "
    "numbers in parentheses are chances of being faster.")


def page(found, limit):
    """The tables and, for each engine, which share of all trials had not found
    its bug yet, by actions."""
    yield ('<!DOCTYPE html><html lang="en"><head><meta charset="utf-8">'
           '<meta name="viewport" content="width=device-width">'
           "<title>Engines compared – Raftproof</title><style>"
           f"{CSS.read_text()}</style></head><body><header>"
           '<p class="product">Raftproof mutation testing</p>'
           '<h1 class="verdict">Engines compared</h1><dl class="facts">'
           f"<dt>Mutants</dt><dd>{len(found)}</dd><dt>Limit</dt>"
           f"<dd>{short(limit)} actions per trial</dd></dl></header><main>"
           f"<h2>Ranking</h2><p>{text(ABOUT_STANDING)}</p>")
    yield from table("Ranking", STANDING, standing(found))
    yield ("<h2>Trials that have not found their mutant</h2><p>A curve that "
           "drops sooner is better.</p><div class=charts>")
    for engine in sorted({name for engines in found.values()
                          for name in engines}):
        values = [value for engines in found.values()
                  for value in engines.get(engine, ())]
        points = survival(values)
        points.append((limit, points[-1][1]))
        steps = [(x, round(100 * share))
                 for (begin, share), (end, _) in itertools.pairwise(points)
                 for x in (begin, end)]
        yield from chart(f"{engine}, {len(values)} trials", steps,
                         Axis("Actions"), Axis("Not found (%)"))
    yield f"</div><h2>Results by mutant</h2><p>{text(ABOUT_ROWS)}</p>"
    for bug, engines in found.items():
        yield f"<h3>{text(bug)}</h3>"
        yield from table(bug, HEAD[1:],
                         [row[1:] for row in rows({bug: engines})])
    yield ("<footer>Written by <code>ci/compare</code>.</footer>"
           "</main></body></html>")


def show(found):
    for head, body, about in ((HEAD, rows(found), ABOUT_ROWS),
                              (STANDING, standing(found), ABOUT_STANDING)):
        lines = [[name.rstrip("#") for name in head],
                 *([str(value) for value in row] for row in body)]
        widths = [max(map(len, column)) for column in zip(*lines)]
        print(f"\n{textwrap.fill(about, 80)}\n")
        for line in lines:
            print("  ".join(map(str.ljust, line, widths)).rstrip())


def store(path, found, limit):
    """Replaces what is known of these bugs; a miss is null."""
    known = json.loads(path.read_text()) if path.exists() else {}
    for bug, engines in found.items():
        known[bug] = {"limit_actions": limit, "engines": {
            name: [None if math.isinf(value) else value for value in values]
            for name, values in engines.items()}}
    path.write_text(json.dumps(known, indent=1, sort_keys=True) + "\n")
