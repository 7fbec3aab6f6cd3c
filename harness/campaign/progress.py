"""What a campaign says while it runs: on a terminal a table that changes, of
who gets how much of the time and what he makes of it; elsewhere a line a
minute. A fall is told at once."""

import os
import shutil
import sys
import time

from harness.campaign import called, wording
from harness.support.formatting import duration, short

LINE_SECONDS = 60
TERMINAL_SECONDS = 0.5


def totals(campaign):
    """Of all engines, in a line."""
    done, elapsed = campaign.done, max(campaign.elapsed(), 0.1)
    return (f"{wording.count(done['runs'], 'run')}  "
            f"{short(done['actions'])} actions  "
            f"{short(done['actions'] / elapsed)}/s  "
            f"{len(campaign.known)} features  "
            f"{wording.count(len(campaign.fallen), 'violation')}"
            f"  {duration(campaign.left())} left")


def engines(campaign):
    """Yields for each, who gets most of the time first, its name, its share,
    its actions per second, and what it found; the last two None if it had no
    turn."""
    shares = campaign.shares.shares()
    for name in sorted(shares, key=lambda name: -shares[name]):
        row = campaign.rows.get(name)
        # Of schedules their actions count, of other inputs the runs.
        rate = row and short((row["actions"] or row["runs"]) /
                             max(row["seconds"], 0.1)) + "/s"
        yield name, f"{shares[name]:.0%}", rate, row


def table(campaign):
    yield totals(campaign)
    for name, share, rate, row in engines(campaign):
        found = row and (f"{rate:>9} {row['new']:>7} new features "
                         f"{wording.count(row['falls'], 'violation'):>14}")
        yield f"  {name:<26} {share:>4}{found or ''}"


def line(campaign):
    return (f"{totals(campaign)}; time shares: " + ", ".join(
        " ".join([name, share, *([rate] if rate else [])])
        for name, share, rate, _ in engines(campaign)))


def tell(out, *lines, end="\n"):
    """A terminal that has hung up, or a pipe whose reader was interrupted, too,
    does not keep a campaign from ending in good order."""
    try:
        print(*lines, sep="\n", end=end, file=out, flush=True)
    except OSError:  # Python would try again at its exit.
        with open(os.devnull, "w") as nobody:
            os.dup2(nobody.fileno(), out.fileno())


class Progress:
    def __init__(self, out=sys.stderr):
        self.out, self.terminal = out, out.isatty()
        self.shown = None  # When it was shown last.
        self.lines = 0     # Of the table on the terminal.
        self.store = None  # Set if the store outlives the campaign.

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
        if self.shown is None:
            self.show(campaign)  # The first figures.

    def fell(self, name, record, state):
        self.say(f"{wording.STATES[state]}: {wording.title(record)}")
        if self.store:
            self.say(f"  {called.CAMPAIGN} trace {name}{self.store.option(record)}")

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
