"""How much is left to be seen, from what was seen once.

After I. J. Good and A. Turing the chance that the next run sees something new
is about the share of runs that have seen something alone. Three things bend it:
  * it is the chance with one run less, so a little too high;
  * only features count that are counted (one look at a node in 64, see
    harness/run/run.cc), so for all that there is to see it is too low;
  * runs of campaigns differ in their engines: it holds for the same mixture.
"""

import bisect
import math

from harness.campaign import seeds, sightings
from harness.campaign.wording import count

Z = 1.96  # Of 95 %.


def interval(hits, trials):
    """Wilson's, of a chance that was hit so often: 95 %."""
    if not trials:
        return 0.0, 1.0
    share, square = hits / trials, Z * Z / trials
    middle = share + square / 2
    width = Z * math.sqrt(share * (1 - share) / trials +
                          square / (4 * trials))
    return ((middle - width) / (1 + square) if hits else 0.0,
            min((middle + width) / (1 + square), 1.0))


def among(campaigns):
    """Returns what says whether a run was of one of these."""
    ends = [end for pair in seeds.merged(
        pair for run in campaigns for pair in run["seeds"]) for end in pair]
    return lambda run: bisect.bisect(ends, int(run.split()[0])) % 2 == 1


def discovery(seen, runs, is_counted=lambda _: True):
    """What was seen, and the chance that one more run sees
    something new. `runs` have looked, and `is_counted` says which: what pruned
    campaigns have seen stays, but not how many runs it took them."""
    alone = len({lowest[0] for lowest in seen.values()
                 if len(lowest) == 1 and is_counted(lowest[0])})
    once, twice = (sightings.of_exactly(seen, count) for count in (1, 2))
    low, high = interval(min(alone, runs), runs)
    # Chao's lower bound of how many there are in all.
    unseen = (once * once / (2 * twice) if twice
              else once * (once - 1) / 2)
    return {"runs": runs, "features": len(seen), "once": once, "twice": twice,
            "chance": min(alone / runs, 1.0) if runs else 1.0,
            "low": low, "high": high, "at_least_unseen": round(unseen)}


def in_words(chance):
    """After a night, per cents would all be 0.00."""
    if 0 < chance < 0.01:
        return f"1 in {1 / chance:,.0f}"
    return f"{chance:.1%}" if chance else "0"


def discovery_in_words(row):
    return (f"{in_words(row['chance'])} ({in_words(row['low'])} to "
            f"{in_words(row['high'])})")


def missed(runs):
    """Rows of a bug that shows in one run of so many, and the chance that all
    these runs have missed it: powers of ten around their number."""
    digits = len(str(runs))
    return [[10**power, math.exp(runs * math.log1p(-10**-power))]
            for power in range(max(digits - 2, 1), digits + 2)]


def residual(runs, confidence=0.95):
    """The chance per run above which a bug would have fallen in so many runs,
    with this confidence, if each run is as likely to show it."""
    return -math.expm1(math.log1p(-confidence) / runs) if runs else 1.0


def residual_in_words(runs):
    if not runs:
        return ("No simulated run completed without a violation, so there is "
                "no estimate of the remaining bugs.")
    return (f"{count(runs, 'simulated run')} had no violation. With 95% "
            "confidence, any bug that these runs missed appears in fewer than "
            f"1 in {1 / residual(runs):,.0f} runs.")


def saturation_in_words(row):
    if not row["runs"]:
        return ("No run recorded its abstract states, so there is no estimate "
                "of the coverage left to find.")
    return ("The chance that one more run reaches a new abstract state is "
            f"about {in_words(row['chance'])} (95% confidence interval: "
            f"{in_words(row['low'])} to {in_words(row['high'])}).")
