"""The faults: each strikes some members and returns what it did, in words, and
how that is ended; None if nobody can be struck so now.

To add one: a function and a row in FAULTS.
"""

import dataclasses
import random
import signal
import typing

from harness.chaos import aimed, lease, operations, sick


def some(draw, members, most=None):
    """Some of them, at least one."""
    members = sorted(members)
    most = min(most or len(members), len(members))
    return sorted(draw.sample(members, draw.randint(1, most)))


def listed(members):
    return f"member{'s' * (len(members) > 1)} {', '.join(map(str, members))}"


def kill(cluster, draw):
    """Some processes, or all, end by SIGKILL. Of those that forget, the power
    fails."""
    running = cluster.running()
    if not running:
        return None
    struck = some(draw, running)
    cluster.kill(*struck)

    def end():
        for member in struck:
            cluster.start_again(member)
    loss = " (power loss)"
    words = [f"{member}{'' if cluster.seeds[member] is None else loss}"
             for member in struck]
    return f"kill {listed(words)}", end


def pause(cluster, draw):
    struck = some(draw, cluster.all())
    for member in struck:
        cluster.send(member, signal.SIGSTOP)

    def end():
        for member in struck:
            cluster.send(member, signal.SIGCONT)
    return f"pause {listed(struck)}", end


def restart(cluster, draw):
    """An orderly one: the leadership is handed over, and nothing is lost."""
    member, = some(draw, cluster.serving(), 1)
    # Who has just been started may not know yet what it is asked to do.
    if not cluster.answers(member):
        return None
    code = cluster.stop(member)
    removed = member not in cluster.all()  # Then it was killed, perhaps.
    if code != 0 and not removed and not cluster.excused(member):
        raise AssertionError(f"member {member} did not shut down cleanly, exit "
                             f"code {code}: {cluster.last_words(member)}")
    cluster.start_again(member)
    return f"restart member {member}", None


def handover(cluster, draw):
    member, = some(draw, cluster.all(), 1)
    cluster.hand_over(member)
    return f"transfer leadership to member {member}", None


def between(cluster, group):
    """The links from and to a group, each pair once."""
    others = [member for member in cluster.all() if member not in group]
    return [(inside, outside) for inside in group for outside in others]


def change_links(cluster, pairs, change):
    """Returns what heals them."""
    links = [cluster.proxies.links[pair] for pair in pairs]
    for link in links:
        change(link)

    def end():
        for link in links:
            link.heal()
    return end


def cut(link):
    link.cut = True


def partition(cluster, draw):
    group = some(draw, cluster.all(), max(len(cluster.all()) // 2, 1))
    pairs = between(cluster, group)
    pairs += [(b, a) for a, b in pairs]
    return (f"partition {listed(group)} from the others",
            change_links(cluster, pairs, cut))


def one_way(cluster, draw):
    """What they say is not heard any more, or they do not hear."""
    group = some(draw, cluster.all(), 1)
    pairs = between(cluster, group)
    deaf = draw.random() < 0.5
    if deaf:
        pairs = [(b, a) for a, b in pairs]
    return (f"block messages {'to' if deaf else 'from'} {listed(group)}",
            change_links(cluster, pairs, cut))


def delay(cluster, draw):
    """Each connection by its own time, so that they overtake one another."""
    group = some(draw, cluster.all())
    seconds = draw.choice([0.02, 0.1, 0.5])
    pairs = [(a, b) for a in group for b in cluster.all() if a != b]

    def late(link):
        link.delay = seconds
    return (f"delay messages from {listed(group)} by up to {seconds} s",
            change_links(cluster, pairs, late))


def slow(cluster, draw):
    group = some(draw, cluster.all(), 1)
    pairs = between(cluster, group)
    speed = draw.choice([1_000, 10_000, 100_000])

    def throttle(link):
        link.speed = speed
    return (f"throttle messages from {listed(group)} at {speed} bytes/s",
            change_links(cluster, pairs, throttle))


def reset(cluster, draw):
    group = some(draw, cluster.all())
    for member in group:
        cluster.proxies.reset(member)
    return f"reset the connections of {listed(group)}", None


def slow_close(cluster, draw):
    """A member's connections end, and the others hear of it late: until then
    they wait on them, and what they say there is lost."""
    member, = some(draw, cluster.all(), 1)

    def linger(link):
        link.lingers = True
    end = change_links(cluster, between(cluster, [member]), linger)
    cluster.proxies.hang_up(member)
    return f"close the connections of member {member} slowly", end


def disk(cluster, draw):
    """Syncs or writes fail, or the disk is full. A member ends when it hears of
    that; until then nothing that it says may rest on what it could not
    write."""
    able = [member for member in cluster.running()
            if cluster.seeds[member] is not None]
    if not able:
        return None
    member, = some(draw, able, 1)
    how = draw.choice(["sync", "write", "space"])
    cluster.faulty.add(member)
    file = cluster.fault_file(member)
    file.write_text(how)
    done = {"sync": "fail fsync", "write": "fail writes",
            "space": "fill the disk"}
    return (f"{done[how]} on member {member}",
            lambda: file.unlink(missing_ok=True))


def replace(cluster, draw):
    """One at a time: the next may follow when it has come to its end."""
    if not cluster.replace(draw.random()):
        return None
    change = cluster.replacement
    return f"replace member {change.old} with {change.new}", None


@dataclasses.dataclass(frozen=True)
class Fault:
    deed: typing.Callable
    weight: int     # How often it is drawn.
    seconds: float  # How long it lasts at most; an election takes one or two.
    help: str
    alone: bool = False  # All other faults are healed first.

    def strike(self, cluster, seed):
        return self.deed(cluster, random.Random(seed))


FAULTS = {
    "kill": Fault(kill, 6, 1.5, "kill -9 some or all processes"),
    "power": Fault(kill, 6, 1.5, "power loss: kill -9 and lose unsynced data"),
    "pause": Fault(pause, 2, 4, "pause processes with SIGSTOP"),
    "restart": Fault(restart, 1, 0, "shut down and restart a member cleanly"),
    "handover": Fault(handover, 2, 0, "transfer leadership"),
    "cut": Fault(partition, 2, 5, "partition some members from the others"),
    "oneway": Fault(one_way, 2, 5, "block messages to or from one member"),
    "delay": Fault(delay, 2, 5, "delay and reorder connections"),
    "slow": Fault(slow, 1, 5, "throttle one member's outgoing traffic"),
    "reset": Fault(reset, 1, 0, "reset connections"),
    "close": Fault(slow_close, 1, 7, "close connections; one side notices "
                                     "late"),
    "replace": Fault(replace, 1, 0, "replace a member with a new one"),
    "disk": Fault(disk, 2, 2, "fail fsync or writes, or fill the disk"),
    "vote": Fault(aimed.vote, 1, 0, "kill a member as it votes"),
    "snapshot": Fault(aimed.snapshot, 1, 0,
                      "kill a member as it saves a received snapshot"),
    "stranger": Fault(aimed.stranger, 1, 0, "send appends from another "
                                            "cluster"),
    "lease": Fault(lease.stale_read, 6, 0,
                   "send a lease read as a deposed leader resumes"),
    "backup": Fault(operations.backup, 1, 0,
                    "take a backup, and restore it with a kill"),
    "wipe": Fault(operations.wipe, 1, 0,
                  "restart a member on an empty directory, then replace it"),
    "damage": Fault(operations.damage, 1, 0,
                    "damage a stopped member's log, then repair it", alone=True),
    "renew": Fault(operations.renew, 4, 0, "renew a member's TLS certificate"),
    "hang": Fault(sick.hung_disk, 1, 0, "hang the leader's fsyncs", alone=True),
    "full": Fault(sick.full_disk, 1, 0, "fill only the leader's disk",
                  alone=True),
    "log": Fault(sick.stalled_log_reader, 1, 0,
                 "stall the reader of the leader's log", alone=True),
}
# These need to read or forge what members send, which TLS prevents.
PLAINTEXT_FAULTS = {"cut", "oneway", "delay", "slow", "close", "vote",
                    "snapshot", "stranger", "lease"}
