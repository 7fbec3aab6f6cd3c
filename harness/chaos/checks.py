"""What must be true of a cluster when all faults are over."""

import itertools

from harness.chaos.clients import KEYS
from harness.chaos.kv_store import LISTED_MAX
from raft.example.kv_server.processes import await_that

ASKED_AGAIN = 10  # Each time of any member.


def write_all(cluster, store):
    """A write through each member is acknowledged: a cluster that refuses all
    would pass every other check."""
    for member in cluster.serving():
        store.write(member, f"through/{member}")


def remembered(store, sleeper):
    """Who wrote before all faults, and has slept since, asks again: members
    that have come from a snapshot know that it was done, too."""
    for _ in range(ASKED_AGAIN):
        for name in sleeper.once:
            store.create(sleeper, name)


def read_all(cluster, store, history):
    """All members answer, and each read is part of the history."""
    for member in cluster.serving():
        for key in range(KEYS):
            began = history.begin()
            seen = store.read(member, key)
            history.record(1000 + member, key, "r", began, "ok", seen=seen)


def prefixes(clients):
    for client in clients:
        for block in range(client.sequence // LISTED_MAX + 1):
            yield f"once/{client.number}/{block}/"


def same_state(cluster, store, clients):
    """All members come to have the same pairs. Returns them."""
    # The registers are single digits, and lists are of what begins so.
    all_prefixes = [*map(str, range(KEYS)), *prefixes(clients)]
    found = {}

    def same():
        found.update((member, store.pairs(member, all_prefixes))
                     for member in cluster.all())
        first, *others = found.values()
        return all(first == other for other in others)
    try:
        await_that("all members have the same state", same)
    except AssertionError as error:
        raise AssertionError(f"{error}; {difference(found)}")
    return next(iter(found.values()))


def difference(found):
    """Where two members differ, in words."""
    for (a, pairs), (b, others) in itertools.combinations(found.items(), 2):
        for key in sorted(pairs.keys() | others.keys()):
            if pairs.get(key) != others.get(key):
                return (f"for key {key}, member {a} has {pairs.get(key)!r:.12} "
                        f"and member {b} has {others.get(key)!r:.12}")
    return "they converged after the timeout"


def nothing_lost(pairs, clients):
    """What clients wrote once and were told to be done is there."""
    there = {key.rpartition("/")[2] for key in pairs}
    lost = [name for client in clients
            for name, state in client.once.items()
            if state == "ok" and name not in there]
    if lost:
        raise AssertionError(f"acknowledged writes are lost: {len(lost)}, "
                             f"including {lost[0]}")
