"""Engines compared by repeated trials: how many actions each took to find a
bug, where a miss is worse than any find.

After A. Arcuri and L. Briand, "A practical guide for using statistical tests to
assess randomized algorithms": medians say little without their intervals, and a
difference little without its size.
"""

import bisect
import math

MISS = math.inf


def median(values):
    """A miss if half of them are."""
    ordered = sorted(values)
    middle = len(ordered) // 2
    return (ordered[middle] if len(ordered) % 2 else
            (ordered[middle - 1] + ordered[middle]) / 2)


def interval(values, confidence=0.95):
    """Two of the values, between which the true median lies with this
    confidence; the outermost if they are too few for it."""
    ordered, count = sorted(values), len(values)
    below, outside = 0.0, 0
    for i in range(count // 2):
        below += math.comb(count, i) / 2**count
        if 2 * below > 1 - confidence:
            break
        outside = i + 1
    first = max(outside - 1, 0)
    return ordered[first], ordered[count - 1 - first]


def a12(some, others):
    """The chance that one of `some` is smaller than one of `others`, ties
    halved (A. Vargha and H. Delaney): 0.5 is no difference, 1 always better."""
    ordered = sorted(others)
    wins = sum(len(ordered) - (bisect.bisect_left(ordered, value) +
                               bisect.bisect_right(ordered, value)) / 2
               for value in some)
    return wins / (len(some) * len(others))


def mann_whitney(some, others):
    """How likely a difference as large as theirs is by chance alone, by the
    normal approximation with ties: for some eight trials each and more."""
    together = sorted([*some, *others])
    count = len(together)
    ties = [together.count(value) for value in set(together)]
    spread = len(some) * len(others) / 12 * (
        count + 1 - sum(tie**3 - tie for tie in ties) / (count * (count - 1)))
    if spread <= 0:
        return 1.0  # All are the same.
    product = len(some) * len(others)
    distance = abs(a12(some, others) * product - product / 2)
    return math.erfc(max(distance - 0.5, 0) / math.sqrt(2 * spread))


def median_together(values, shards):
    """What so many shards take together, as a median: all end with the first
    find. Shards are drawn from these trials, so few trials say little more than
    their shortest one."""
    for i, value in enumerate(sorted(values), 1):
        if (1 - i / len(values)) ** shards <= 0.5:
            return shards * value


def survival(values):
    """The share of trials that had not found it yet, after each find: (actions,
    share), from (0, 1) on."""
    left, points = len(values), [(0, 1.0)]
    for value in sorted(value for value in values if value != MISS):
        left -= 1
        points.append((value, left / len(values)))
    return points
