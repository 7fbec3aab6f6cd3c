"""The faults: each strikes some members and returns what it did, in words, and
how that is ended; None if nobody can be struck so now.

Each has the name and the meaning of one in supervised/faults.py.
"""

import dataclasses
import functools
import random
import signal
import typing


def some(draw, members, most=None):
    """Some of them, at least one."""
    members = sorted(members)
    most = min(most or len(members), len(members))
    return sorted(draw.sample(members, draw.randint(1, most)))


def listed(members):
    return f"member{'s' * (len(members) > 1)} {', '.join(map(str, members))}"


def crash(cluster, draw, forgets):
    """Some processes, or all, end by SIGKILL. Whether one loses its unsynced
    data then is decided at its start."""
    able = [member for member in cluster.running()
            if (cluster.seeds[member] is not None) == forgets]
    if not able:
        return None
    struck = some(draw, able)
    cluster.kill(*struck)

    def end():
        for member in struck:
            cluster.start(member)
    return f"{'cut the power of' if forgets else 'kill'} {listed(struck)}", end


def pause(cluster, draw):
    struck = some(draw, cluster.all())
    for member in struck:
        cluster.send(member, signal.SIGSTOP)

    def end():
        for member in struck:
            cluster.send(member, signal.SIGCONT)
    return f"pause {listed(struck)}", end


def between(cluster, group):
    """The links from and to a group, each pair once."""
    others = [member for member in cluster.all() if member not in group]
    return [(inside, outside) for inside in group for outside in others]


def cut(cluster, pairs):
    """Returns what heals the links."""
    links = [cluster.proxies.links[pair] for pair in pairs]
    for link in links:
        link.cut = True

    def end():
        for link in links:
            link.cut = False
    return end


def partition(cluster, draw):
    group = some(draw, cluster.all(), max(len(cluster.all()) // 2, 1))
    pairs = between(cluster, group)
    pairs += [(b, a) for a, b in pairs]
    return f"partition {listed(group)} from the others", cut(cluster, pairs)


def one_way(cluster, draw):
    group = some(draw, cluster.all(), 1)
    return (f"block the messages from {listed(group)}",
            cut(cluster, between(cluster, group)))


def reset(cluster, draw):
    group = some(draw, cluster.all())
    for member in group:
        cluster.proxies.reset(member)
    return f"reset the connections of {listed(group)}", None


@dataclasses.dataclass(frozen=True)
class Fault:
    deed: typing.Callable
    weight: int     # How often it is drawn.
    seconds: float  # How long it lasts at most; an election takes one or two.

    def strike(self, cluster, seed):
        return self.deed(cluster, random.Random(seed))


FAULTS = {
    "kill": Fault(functools.partial(crash, forgets=False), 6, 1.5),
    "power": Fault(functools.partial(crash, forgets=True), 6, 1.5),
    "pause": Fault(pause, 2, 4),
    "cut": Fault(partition, 2, 5),
    "oneway": Fault(one_way, 2, 5),
    "reset": Fault(reset, 1, 0),
}
