"""What runs have seen: features (harness/strategy/shape.h) and sights with
names (harness/run/sights.h), each with the runs of the lowest seeds that saw
it, three at most. A run is the rest of its command, from the seed on.

That is enough to know what one or two runs alone have seen, whatever is merged
in whatever order.
"""

import collections

from harness.campaign import called

RUNS = 3
KINDS = ("shapes", "meetings", "pairs of milestones", "pairs of settings")
KIND_OF = dict(zip(("", "meeting", "milestones", "settings"), KINDS))


def run_of(seed, options):
    """A run as it is noted. In order of the seeds, as text."""
    return f"{seed:020} {options}".rstrip()


def command_of(run):
    """What shows it again."""
    seed, _, options = run.partition(" ")
    return (f"{called.RAFTPROOF} run --runs 1 --seed {int(seed)} "
            f"{options}").rstrip()


def join(a, b):
    result = dict(a)
    for feature, lowest in b.items():
        known = result.get(feature)
        result[feature] = (sorted({*known, *lowest})[:RUNS] if known
                           else lowest)
    return result


def changes(known, seen):
    """The part of `seen` that `known` lacks, and how many features of it are
    new altogether."""
    part, new = {}, 0
    for feature, lowest in seen.items():
        old = known.get(feature)
        new += old is None
        if old is None or sorted({*old, *lowest})[:RUNS] != old:
            part[feature] = lowest
    return part, new


def of_exactly(known, runs):
    """How many features so many runs have seen, below RUNS."""
    return sum(len(lowest) == runs for lowest in known.values())


def kind_of(feature):
    """Names have parts; the features of shapes are numbers."""
    return KIND_OF[feature.partition("|")[0] if "|" in feature else ""]


def counts(known):
    """How many there are of each of KINDS."""
    found = collections.Counter(map(kind_of, known))
    return [found[kind] for kind in KINDS]


def by_kind(known):
    """The sightings of each of KINDS, in their order."""
    found = {kind: {} for kind in KINDS}
    for feature, lowest in known.items():
        found[kind_of(feature)][feature] = lowest
    return found
