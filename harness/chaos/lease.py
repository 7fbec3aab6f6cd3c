"""The `lease` fault: a lease read while a deposed leader wakes from a pause.

The leader and one follower are paused and cut off. The other members elect a
new leader and commit a write. The follower resumes first and forwards a lease
read, which waits in the old leader's socket. Then the old leader resumes. If
it consults its lease before it accounts for the pause, the read is stale.

The fault asserts nothing: the write and the read go into the history, and the
linearizability checker judges them. A cluster of fewer than 5 voters cannot
spare a follower, so there the read goes to the old leader itself.
"""

import contextlib
import http.client
import os
import pathlib
import random
import signal
import threading
import time
from collections.abc import Iterator

from harness.chaos import messages
from harness.chaos.aimed import AIM_SECONDS, follower, soon
from harness.chaos.clients import KEYS
from harness.chaos.members import Members
from harness.chaos.values import name_of

MEMBERS = 5  # The smallest cluster that has a quorum without two members.
KEY = KEYS  # No other client uses it.
CLIENT = 900_001  # Odd, so it has a session and retries its write.
READ_INDEX = 15  # MsgReadIndex.
# Time for calls in flight to finish, and for the old leader to answer.
DRAIN_SECONDS = 0.2
# The threads that carry a peer's message to the Raft state machine.
MESSAGE_THREADS = ("http-peers", "raft-loop")


@contextlib.contextmanager
def isolated(cluster: Members, group: list[int]) -> Iterator[None]:
    """Pauses `group`, and cuts it off from the other members and the clients."""
    others = [member for member in cluster.all() if member not in group]
    pairs = [pair for a in group for b in others for pair in ((a, b), (b, a))]
    links = [cluster.proxies.links[pair] for pair in pairs]
    links = [link for link in links if not link.cut]
    # Another client's read would make the leader look at its clock first.
    cluster.hidden = set(group)
    try:
        time.sleep(DRAIN_SECONDS)
        for member in group:
            cluster.send(member, signal.SIGSTOP)
        for link in links:
            link.cut = True
        yield
    finally:
        for member in group:
            cluster.send(member, signal.SIGCONT)
        for link in links:
            link.cut = False
        cluster.hidden = set()


@contextlib.contextmanager
def late_timer(cluster: Members, member: int) -> Iterator[None]:
    """Schedules the message threads of a paused member before its others.

    After a pause the timer thread usually runs first and ends the lease. On a
    single CPU, with idle priority, it runs last.
    """
    cpus = os.sched_getaffinity(0)
    tasks = pathlib.Path(f"/proc/{cluster.processes[member].pid}/task")
    threads = []
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        for task in tasks.iterdir() if cluster.runs(member) else ():
            thread = int(task.name)
            threads.append(thread)
            os.sched_setaffinity(thread, {min(cpus)})
            if (task / "comm").read_text().strip() not in MESSAGE_THREADS:
                os.sched_setscheduler(thread, os.SCHED_IDLE, os.sched_param(0))
    yield
    try:
        for thread in threads:
            with contextlib.suppress(ProcessLookupError):
                os.sched_setaffinity(thread, cpus)
                os.sched_setscheduler(thread, os.SCHED_OTHER, os.sched_param(0))
    except PermissionError:  # Leaving idle priority takes a privilege.
        cluster.kill(member)
        cluster.start_again(member)


def wake_follower(cluster: Members, member: int, leader: int) -> None:
    """Resumes `member`, and waits until it has forwarded a read to `leader`."""
    forwarded = threading.Event()
    head = messages.message(READ_INDEX, member, leader)

    def listen(data: bytes) -> None:
        if head in data:
            forwarded.set()

    link = cluster.proxies.links[member, leader]
    link.listener = listen
    cluster.send(member, signal.SIGCONT)
    forwarded.wait(AIM_SECONDS)
    link.listener = None


def send_read(cluster: Members, member: int) -> http.client.HTTPConnection | None:
    """Sends a lease read to a paused member. None if the member is gone."""
    try:
        connection = cluster.connection(cluster.ports[member], 2 * AIM_SECONDS)
        connection.request("GET", f"/-/kv/{KEY}?level=lease")
    except (KeyError, OSError):
        return None
    return connection


def record_read(
    cluster: Members, connection: http.client.HTTPConnection, began: int
) -> str:
    """Puts the response into the history, and describes it."""
    try:
        with contextlib.closing(connection):
            response = connection.getresponse()
            body = response.read()
    except (OSError, http.client.HTTPException):
        return "no response"
    if response.status in (503, 504):
        return f"status {response.status}"
    if response.status not in (200, 404):
        raise AssertionError(f"a lease read returned {response.status}: {body!r}")
    seen = name_of(body) if response.status == 200 else None
    cluster.lease_client.history.record(CLIENT, KEY, "r", began, "ok", seen=seen)
    return seen or "no value"


def stale_read(cluster: Members, draw: random.Random) -> tuple[str, None] | None:
    """Runs the scenario once. Gives up if other faults leave no quorum."""
    member, status = follower(cluster, draw)
    if not member or status["leader"] not in cluster.running():
        return None
    leader, client = status["leader"], cluster.lease_client
    reader = member if len(cluster.all()) >= MEMBERS else leader
    group = sorted({leader, reader})
    said = "pause and partition " + " and ".join(f"member {m}" for m in group)

    def has_new_leader() -> bool:
        others = (other for other in cluster.running() if other not in group)
        return any(cluster.glance(o).get("role") == "StateLeader" for o in others)

    with isolated(cluster, group):
        if not soon(has_new_leader):
            return f"{said}; no new leader was elected", None
        client.call(KEY, "w")
        began = client.history.begin()
        connection = send_read(cluster, reader)
        if connection is None:
            return f"{said}; no read could be sent", None
        if reader != leader:
            wake_follower(cluster, reader, leader)
        with late_timer(cluster, leader):
            cluster.send(leader, signal.SIGCONT)
            time.sleep(DRAIN_SECONDS)
    result = record_read(cluster, connection, began)
    written = f"{CLIENT}.{client.sequence}"
    return f"{said}, write {written}, lease read at {reader}: {result}", None
