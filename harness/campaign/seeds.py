"""Which seeds a campaign takes, so that none is run twice.

A campaign's number, drawn or given, says where among 63 bits its window begins:
far from those of the numbers beside it, which a CI gives from night to night. A
shard of it begins a window further for each one before it. In its window every
campaign of this number, and every core of it, takes blocks that no other has
taken.
"""

import secrets

from harness.campaign import records

FOLDER = "seeds"
BLOCK = 2**32   # What a core never comes to the end of in a month.
WINDOW = 2**48
LIMIT = 2**63
CLAIM = 2**20   # Seeds that one slice may take.


def fresh_start():
    return secrets.randbelow(LIMIT)


def mixed(number, limit):
    """A number below `limit` (2^64 at most) that depends on all digits."""
    return int(records.digest(str(number)), 16) % limit


def window_of(start, shard):
    """Its first seed. Blocks of two windows are the same, or have no seed in common."""
    return mixed(start, LIMIT) // BLOCK * BLOCK + (shard - 1) * WINDOW


def path_of(start, shard):
    """Of the record that counts the blocks which are taken in a window."""
    return f"{FOLDER}/{start}-{shard}.json"


def join(a, b):
    return max(a, b, key=lambda record: record["blocks"])


def take_block(store, start, shard):
    """The first seed of a block that the store's campaigns have not taken."""
    taken = store.join(path_of(start, shard), lambda old, _: {"blocks": old["blocks"] + 1},
                       {"blocks": 1})["blocks"]
    if taken > WINDOW // BLOCK:
        raise ValueError("all run seeds of this --seed are used up; choose "
                         "another --seed, or omit it")
    return window_of(start, shard) + (taken - 1) * BLOCK


def merged(intervals):
    """The same seeds as [begin, end), in order, with no two that touch."""
    result = []
    for begin, end in sorted(intervals):
        if result and begin <= result[-1][1]:
            result[-1][1] = max(result[-1][1], end)
        elif begin < end:
            result.append([begin, end])
    return result


def count(intervals):
    return sum(end - begin for begin, end in intervals)


def overlaps(runs):
    """Yields (a, b, count) for every two neighbours of `runs` (records with
    `campaign` and `seeds`) that ran the same seeds."""
    rows = sorted((begin, end, run["campaign"]) for run in runs
                  for begin, end in run["seeds"])
    high, owner = 0, None
    for begin, end, campaign in rows:
        if begin < high:
            yield owner, campaign, min(high, end) - begin
        if end > high:
            high, owner = end, campaign
