"""What repeated trials say of engines: tables, a page with curves, and the
numbers themselves, kept beside the scoreboard."""

import itertools
import json
import math

from harness.mutation.trials import (MISS, a12, interval, mann_whitney, median,
                                     median_together, survival)
from harness.support.chart import Axis, chart
from harness.support.formatting import short
from harness.support.page_parts import CSS, table, text

SHARDS = 10
SURE = 0.05  # What is less likely by chance alone counts as a difference.


def actions_of(hunted):
    """Actions to find by trial; hunts of which nothing is known are left
    out."""
    return [hunt.actions if hunt else MISS for hunt in hunted
            if hunt is not None]


def number(value):
    return "miss" if value == MISS else short(value)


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
                   f"{number(low)} to {number(high)}",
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


HEAD = ("bug", "engine", "found#", "median#", "95 %#", f"{SHARDS} shards#",
        "surely better than")
STANDING = "engine", "chance to be faster#", "surely faster#", "surely slower#"


def page(found, limit):
    """The tables and, for each engine, which share of all trials had not found
    its bug yet, by actions."""
    yield ('<!DOCTYPE html><html lang="en"><head><meta charset="utf-8">'
           '<meta name="viewport" content="width=device-width">'
           "<title>Engines compared – Raftproof</title><style>"
           f"{CSS.read_text()}</style></head><body><main>"
           "<h1>Engines compared</h1>")
    yield from table("Standing", STANDING, standing(found))
    yield "<h2>Bugs that were not found yet</h2><div class=charts>"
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
    yield "</div><h2>Bugs</h2>"
    yield from table("Bugs", HEAD, rows(found))
    yield f"<footer>{text('ci/compare')}</footer></main></body></html>"


def show(found):
    for head, body in ((HEAD, rows(found)), (STANDING, standing(found))):
        print()
        print("  ".join(f"{name.rstrip('#'):<22}" for name in head).rstrip())
        for row in body:
            print("  ".join(f"{str(value):<22}" for value in row).rstrip())


def store(path, found, limit):
    """Replaces what is known of these bugs; a miss is null."""
    known = json.loads(path.read_text()) if path.exists() else {}
    for bug, engines in found.items():
        known[bug] = {"limit_actions": limit, "engines": {
            name: [None if math.isinf(value) else value for value in values]
            for name, values in engines.items()}}
    path.write_text(json.dumps(known, indent=1, sort_keys=True) + "\n")
