"""A line chart with labelled axes, for pages that use page.css.

Only the plot is SVG. The labels are HTML, so they keep their size on a phone.
"""

import dataclasses
import itertools
import math
from collections.abc import Callable, Iterable, Iterator, Sequence

from harness.support.formatting import duration, short
from harness.support.page_parts import text

INTERVALS_MAX = 5
MINUTE, HOUR = 60, 3600


def decimal_steps(unit: int = 1) -> Iterator[int]:
    for power in itertools.count():
        yield from (unit * digit * 10**power for digit in (1, 2, 5))


def time_steps() -> Iterator[int]:
    for unit in (1, MINUTE):
        yield from (unit * number for number in (1, 2, 5, 10, 15, 30))
    yield from decimal_steps(HOUR)


@dataclasses.dataclass(frozen=True)
class Axis:
    """Starts at 0. `steps` yields the round distances between ticks."""

    title: str
    steps: Callable[[], Iterable[int]] = decimal_steps
    label: Callable[[float], str] = short

    def ticks(self, largest: float) -> range:
        """The last tick is at least `largest`, and above 0."""
        step = next(step for step in self.steps()
                    if step * INTERVALS_MAX >= largest)
        return range(0, max(math.ceil(largest / step), 1) * step + 1, step)

    def tick_label(self, value: int) -> str:
        label = self.label(value)
        return label.replace(".0", "").replace("m00s", "m").replace("h00m", "h")


def time_axis(title: str) -> Axis:
    """For values in seconds."""
    return Axis(title, time_steps, duration)


def tick_labels(name: str, axis: Axis, ticks: Iterable[int]) -> str:
    spans = "".join(f"<span>{text(axis.tick_label(tick))}</span>"
                    for tick in ticks)
    return f'<div class="{name}" aria-hidden="true">{spans}</div>'


def chart(title: str, points: Sequence[tuple[float, float]], x_axis: Axis,
          y_axis: Axis,
          marks: Iterable[tuple[float, str]] = ()) -> Iterator[str]:
    """Yields a figure with a line through `points`, which are sorted by x.

    Each mark is the x of a vertical line, and its tooltip.
    """
    last_x, last_y = points[-1]
    xs = x_axis.ticks(last_x)
    ys = y_axis.ticks(max(y for _, y in points))
    line = " ".join(f"{100 * x / xs[-1]:.2f},{100 - 100 * y / ys[-1]:.2f}"
                    for x, y in points)
    grid = "".join([*(f"M{100 * x / xs[-1]:.2f},0V100" for x in xs),
                    *(f"M0,{100 * y / ys[-1]:.2f}H100" for y in ys)])
    lines = "".join(f'<path class="mark" d="M{100 * x / xs[-1]:.2f},0V100">'
                    f"<title>{text(label)}</title></path>"
                    for x, label in marks)
    description = (f"{title}: ends at {last_y:,.0f} "
                   f"({x_axis.title}: {x_axis.label(last_x)})")
    yield f"<figure><figcaption>{text(title)}</figcaption>"
    yield f'<div class="plot"><div class="y-title">{text(y_axis.title)}</div>'
    yield tick_labels("y-ticks", y_axis, reversed(ys))
    yield ('<svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" '
           f'aria-label="{text(description)}"><path class="grid" d="{grid}"/>'
           f'<path class="axes" d="M0,0V100H100"/>{lines}'
           f'<path d="M{line}"/></svg>')
    yield tick_labels("x-ticks", x_axis, xs)
    yield f'<div class="x-title">{text(x_axis.title)}</div></div></figure>'
