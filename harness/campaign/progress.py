"""What a campaign says while it runs: on a terminal a table that changes, of
who gets how much of the time and what he makes of it; elsewhere a line a
minute. A fall is told at once."""

import os
import shutil
import sys
import time

from harness.campaign import failure, wording, work
from harness.support.formatting import duration, short

LINE_SECONDS = 60
TERMINAL_SECONDS = 0.5


def totals(campaign):
    """Of all engines, in a line."""
    done = campaign.done
    return (f"{wording.count(done['runs'], 'run')}  "
            f"{short(done['actions'])} actions  "
            f"{work.rate(done['actions'], campaign.elapsed())}/s  "
            f"{wording.count(len(campaign.fallen), 'violation')}"
            f"  {duration(campaign.left())} left")


def engines(campaign):
    """Yields for each kind of engine, who gets most of the time first, its name,
    its share, and the sums of its slices."""
    shares = dict.fromkeys(campaign.engines, 0) | campaign.shares.shares()
    kinds = work.kinds_of(shares)
    parts = {kind: sum(map(shares.get, names)) for kind, names in kinds.items()}
    for kind in sorted(parts, key=lambda kind: -parts[kind]):
        yield kind, f"{parts[kind]:.0%}", work.total_of(
            campaign.rows[name] for name in kinds[kind] if name in campaign.rows)


def table(campaign):
    yield totals(campaign)
    for kind, share, row in engines(campaign):
        # Of schedules their actions count, of other inputs the runs.
        rate = work.rate(row["runs" if "fuzz" in kind else "actions"], row["seconds"])
        found = rate and f"{rate:>7}/s {wording.count(row['falls'], 'violation'):>14}"
        yield f"  {kind:<26} {share:>4}{found}"


def line(campaign):
    return f"{totals(campaign)}; time shares: " + ", ".join(
        f"{kind} {share}" for kind, share, _ in engines(campaign))


def tell(out, *lines, end="\n"):
    """A terminal that has hung up, or a pipe whose reader was interrupted, too,
    does not keep a campaign from ending in good order."""
    try:
        print(*lines, sep="\n", end=end, file=out, flush=True)
    except OSError:  # Python would try again at its exit.
        with open(os.devnull, "w") as nobody:
            os.dup2(nobody.fileno(), out.fileno())


class Progress:
    def __init__(self, out=None):
        self.out = out or sys.stderr
        self.terminal = self.out.isatty()
        self.shown = None  # When it was shown last.
        self.lines = 0     # Of the table on the terminal.
        self.store = None  # Set if the summary is too far off to wait for.

    def clear(self):
        """Takes the table away, the cursor where it began."""
        if self.lines:
            tell(self.out, f"\033[{self.lines}F\033[J", end="")
        self.lines = 0

    def say(self, text):
        """A line that stays."""
        self.clear()
        tell(self.out, text)

    def slice(self, campaign, _ended, _outcome):
        if self.shown is None and not campaign.sought:
            self.show(campaign)  # The first figures.

    def fell(self, trace, state):
        self.say(f"{wording.STATES[state]}: {trace.name}{wording.labels(trace.record)}")
        if self.store:
            self.say(f"  {failure.trace_command(self.store, trace)}")

    def minimized(self, store, trace, actions):
        self.say(f"{trace.name}: minimized to {wording.count(actions, 'action')}\n"
                 f"  {failure.trace_command(store, trace)}")

    def show(self, campaign):
        self.shown = time.monotonic()
        if not self.terminal:
            tell(self.out, line(campaign))
            return
        columns, rows = shutil.get_terminal_size()
        text = [row[:columns - 1] for row in table(campaign)][:rows - 2]
        self.clear()
        tell(self.out, *text)
        self.lines = len(text)

    def tick(self, campaign):
        wait = TERMINAL_SECONDS if self.terminal else LINE_SECONDS
        if self.shown and time.monotonic() - self.shown > wait:
            self.show(campaign)
