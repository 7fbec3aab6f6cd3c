"""What came of all trials, for people: a page that needs nothing else."""

import collections
import html

from harness.chaos.report import state, summary

STYLE = """
body { font: 15px/1.5 system-ui, sans-serif; max-width: 60em; margin: 2em auto;
       padding: 0 1em; color: #222; background: #fff; }
h1 { font-size: 1.5em; } h2 { font-size: 1.15em; margin-top: 2em; }
table { border-collapse: collapse; } td, th { padding: .15em 1em .15em 0;
        text-align: left; vertical-align: top; } td.n { text-align: right; }
.passed { color: #176b2c; } .fell { color: #b3261e; } .undecided { color: #8a5a00; }
svg { width: 100%; height: 5em; background: #f4f4f4; } pre { white-space: pre-wrap; }
rect { fill: #4a7ebb; } line { stroke: #b3261e; stroke-width: .5; }
@media (prefers-color-scheme: dark) {
  body { color: #ddd; background: #181818; } svg { background: #262626; }
  .passed { color: #7fd490; } .fell { color: #ff8a80; } .undecided { color: #ffc266; }
}
"""
BARS = 200  # Of a chart.


def table(counts):
    rows = "".join(f"<tr><td>{html.escape(name)}<td class=n>{count:,}"
                   for name, count in counts.items())
    return f"<table>{rows}</table>"


def chart(result):
    """How many calls were answered, over time; a line for each fault."""
    length = max(result.seconds, 1)
    bars = collections.Counter(min(int(when / length * BARS), BARS - 1)
                               for when in result.answers)
    most = max(bars.values(), default=1)
    drawn = "".join(
        f'<rect x="{place}" y="{50 - 50 * count / most:.1f}" width="1" '
        f'height="{50 * count / most:.1f}"/>' for place, count in bars.items())
    drawn += "".join(
        f'<line x1="{when / length * BARS:.1f}" x2="{when / length * BARS:.1f}" '
        f'y1="0" y2="50"><title>{html.escape(line)}</title></line>'
        for when, line in result.events)
    return (f'<svg viewBox="0 0 {BARS} 50" preserveAspectRatio="none" '
            f'role="img" aria-label="answers over time">{drawn}</svg>')


def section(result, again):
    how = state(result)
    events = "\n".join(f"{when:7.1f} s {line}" for when, line in result.events)
    what = f"<p>{html.escape(result.fell)}</p>" if result.fell else ""
    return f"""
<details{' open' if how != 'passed' else ''}>
<summary><b class={how}>{how}</b> seed {result.seed}, {result.seconds:.0f} s,
{len(result.answers):,} answers, {sum(result.kills.values())} kills</summary>
{what}{chart(result)}
<p>Again: <code>{html.escape(again(result.seed))}</code></p>
<pre>{html.escape(events)}</pre>
</details>"""


def write_page(results, path, verdict, again):
    """`verdict` is a line; `again(seed)` the command that repeats a trial."""
    numbers = summary(results)
    how = ("fell" if numbers["fell"] else
           "undecided" if numbers["undecided"] else "passed")
    tables = "".join(
        f"<h2>{title}</h2>{table(numbers[field])}"
        for title, field in (("Processes that were killed", "kills"),
                             ("What power losses left on disks", "leftovers"),
                             ("Faults", "faults"), ("Calls", "calls")))
    path.write_text(f"""<!doctype html>
<html lang=en><meta charset=utf-8><title>{html.escape(verdict)}</title>
<meta name=viewport content="width=device-width">
<style>{STYLE}</style>
<h1 class={how}>{html.escape(verdict)}</h1>
{tables}
<h2>Trials</h2>
<p>Bars: answers over time. Lines: faults; point at one to read what it was.</p>
{''.join(section(result, again) for result in results)}
</html>
""")
