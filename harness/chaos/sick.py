"""Faults (see faults.py) that leave one member sick rather than dead.

Each runs while no other fault does, and checks that writes resume without an
operator.
"""

import contextlib
import os
import random
from collections.abc import Iterator

from harness.chaos.members import Members
from harness.chaos.operations import Done
from raft.example.kv_server.processes import await_that

MEMBERS_MIN = 3  # The others must be a quorum.


def make_leader(cluster: Members, member: int) -> None:
    def leads() -> bool:
        cluster.check()
        cluster.hand_over(member)
        return bool(cluster.glance(member).get("role") == "StateLeader")

    await_that(f"member {member} leads", leads)


def accepts_write(cluster: Members, member: int) -> bool:
    answer = cluster.ask(member, "PUT", "/-/kv/sick", b"", patience=3)
    return bool(answer and answer[0] == 204)


def sicken_leaders_disk(cluster: Members, draw: random.Random, fault: str) -> int:
    """Returns the member, whose disk is healthy again."""
    member: int = draw.choice(cluster.all())
    if cluster.seeds[member] is None:
        cluster.kill(member)
        cluster.start(member, seed=draw.randrange(2**32))
    make_leader(cluster, member)

    def resumed() -> bool:
        cluster.check()
        return any(
            accepts_write(cluster, other)
            and cluster.glance(other).get("role") == "StateLeader"
            for other in cluster.all()
            if other != member
        )

    cluster.fault_file(member).write_text(fault)
    try:
        await_that(f"a healthy member takes over from member {member}", resumed)
    finally:
        cluster.fault_file(member).unlink()
    return member


def hung_disk(cluster: Members, draw: random.Random) -> Done:
    if len(cluster.all()) < MEMBERS_MIN:
        return None
    member = sicken_leaders_disk(cluster, draw, "hang")
    return f"hang the fsyncs of leader {member} until another leads", None


def full_disk(cluster: Members, draw: random.Random) -> Done:
    if len(cluster.all()) < MEMBERS_MIN:
        return None
    member = sicken_leaders_disk(cluster, draw, "low")
    return f"fill the disk of leader {member} until another leads", None


@contextlib.contextmanager
def full_pipe() -> Iterator[int]:
    """Yields the writing end of a pipe that has no room and is never read."""
    reading, writing = os.pipe()
    try:
        os.set_blocking(writing, False)
        with contextlib.suppress(BlockingIOError):
            while True:
                os.write(writing, b"\n" * 4096)
        os.set_blocking(writing, True)
        yield writing
    finally:
        os.close(reading)
        os.close(writing)


def stalled_log_reader(cluster: Members, draw: random.Random) -> Done:
    member = draw.choice(cluster.all())
    cluster.kill(member)
    with full_pipe() as pipe:
        cluster.start(member, stderr=pipe)
        make_leader(cluster, member)
        await_that(
            f"member {member} accepts a write while nobody reads its log",
            lambda: accepts_write(cluster, member),
        )
        cluster.kill(member)
    cluster.start(member)
    return f"stall the reader of the log of leader {member}", None
