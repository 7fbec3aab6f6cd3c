"""The abstract states that runs have reached (harness/strategy/shape.h), each
with the three lowest seeds that reached it.

That is enough to know what one or two runs alone have seen, whatever is merged
in whatever order.
"""

RUNS = 3


def run_of(seed):
    """A run as it is noted: text that sorts by the seed. Up to release 0.8.0 the
    run's options follow."""
    return f"{seed:020}"


def states_in(seen):
    """Stores up to release 0.8.0 also have pairs, such as `settings|a|b`."""
    return {feature: lowest for feature, lowest in seen.items() if "|" not in feature}


def of_seeds(seeds):
    """From the report of `run --discovery`."""
    return {feature: list(map(run_of, lowest)) for feature, lowest in seeds.items()}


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
