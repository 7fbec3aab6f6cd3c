"""Faults (see faults.py) that bring about a moment which chance hardly meets.

Other faults and a busy machine may keep that moment from coming. Then they give
up: only what a member says or does falls, never that it is late.
"""

import contextlib
import json
import queue
import threading
import time

from harness.chaos import messages

AIM_SECONDS = 2  # How long a moment is waited for.
STRANGE_TERM = 10**9
KEPT_ENTRIES = 1000  # By a leader, before its snapshot.
GAP_ENTRIES = 300    # More than a follower has beyond its commit index.
SNAPSHOT_CUTS = 3
SAVE_SECONDS = 0.02  # About what a disk that forgets takes for a snapshot.


def soon(true):
    """What `true()` is once it is true, or None."""
    end = time.monotonic() + AIM_SECONDS
    while time.monotonic() < end:
        if found := true():
            return found
        time.sleep(0.05)
    return None


def overhear(cluster, kind, source, target, cause):
    """Calls `cause()`, and returns the term of such a message as soon as one is
    sent. None if none is."""
    terms = queue.SimpleQueue()

    def listen(data):
        if term := messages.term_in(data, kind, source, target):
            terms.put(term)
    link = cluster.proxies.links[source, target]
    link.listener = listen
    try:
        cause()
        return terms.get(timeout=AIM_SECONDS)
    except queue.Empty:
        return None
    finally:
        link.listener = None


@contextlib.contextmanager
def deaf(cluster, member):
    links = [cluster.proxies.links[other, member] for other in cluster.all()]
    links = [link for link in links if not link.cut]
    for link in links:
        link.cut = True
    yield
    for link in links:
        link.cut = False


def follower(cluster, draw):
    """Some member that follows, and its status; else None twice."""
    members = cluster.running()
    for member in draw.sample(members, len(members)):
        status = cluster.glance(member)
        if status.get("leader", 0) not in (0, member):
            return member, status
    return None, None


def vote(cluster, draw):
    """A member is killed as its vote leaves it. Back again, and before anybody
    can tell it, it knows the term: or it could vote there once more."""
    candidate, _ = follower(cluster, draw)
    others = [member for member in cluster.running() if member != candidate]
    if not candidate or not others:
        return None
    voter = draw.choice(others)
    election = threading.Thread(target=cluster.hand_over, args=(candidate,),
                                daemon=True)
    term = overhear(cluster, messages.VOTE_ANSWER, voter, candidate,
                    election.start)
    if not term:
        return (f"transfer leadership to member {candidate}; member {voter} "
                "did not vote"), None
    cluster.kill(voter)
    with deaf(cluster, voter):
        cluster.start_again(voter)
        status = soon(lambda: cluster.glance(voter))
    if status and status["term"] < term:
        raise AssertionError(f"member {voter} lost its vote of term {term}: it "
                             f"restarted in term {status['term']}")
    return f"kill member {voter} as it votes in term {term}", None


def snapshot(cluster, draw):
    """A member is away until the log has gone on without it, and is killed
    while it saves the snapshot that it needs then. It must start again."""
    member, status = follower(cluster, draw)
    if not member:
        return None
    leader = status["leader"]
    cluster.kill(member)
    filler = [messages.put("/filler")] * (KEPT_ENTRIES + GAP_ENTRIES)
    messages.post(cluster, messages.PROPOSAL, member, leader, entries=filler)
    soon(lambda: cluster.glance(leader).get("first", 0) >=
         status["commit"] + GAP_ENTRIES)
    cuts = 0
    while cuts < SNAPSHOT_CUTS and overhear(
            cluster, messages.SNAPSHOT, leader, member,
            lambda: cluster.start_again(member)):
        time.sleep(draw.uniform(0, SAVE_SECONDS))
        cluster.kill(member)
        cuts += 1
    cluster.start_again(member)
    return (f"kill member {member}, then {cuts} more times as it receives a "
            "snapshot"), None


def foreign_ids(cluster, source, target, draw):
    """Yields the identifying headers of members of other clusters."""
    def headers(cluster_id, founders):
        # The fields of raft/cluster/http/peer/peer_checks.cc. The history and
        # both directories are the other cluster's.
        history, own, receivers = (draw.getrandbits(64) | 1 for _ in range(3))
        fields = (1, source, target, 0, founders, history, own, 2**40, receivers)
        return {messages.CLUSTER_HEADER: f"{cluster_id:x}",
                messages.IDENTITY_HEADER: " ".join(f"{n:x}" for n in fields)}
    other = draw.getrandbits(64)
    yield {messages.CLUSTER_HEADER: f"{other:x}"}  # etcd, or release 0.3.0.
    yield headers(other, other)
    # Once ids are published, the same cluster id is not enough either.
    answer = cluster.ask(target, "GET", "/-/identity", patience=1)
    if answer and answer[0] == 200:
        same = int(json.loads(answer[2])["cluster"], 16)
        yield {messages.CLUSTER_HEADER: f"{same:x}"}
        yield headers(same, 0)


def stranger(cluster, draw):
    """The leader of another cluster, whose members have the same ids, has the
    address of one of these."""
    member, status = follower(cluster, draw)
    if not member:
        return None
    for ids in foreign_ids(cluster, status["leader"], member, draw):
        messages.post(cluster, messages.APPEND, status["leader"], member,
                      ids=ids, term=STRANGE_TERM)
    if cluster.glance(member).get("term", 0) >= STRANGE_TERM:
        raise AssertionError(f"member {member} followed the leader of another "
                             f"cluster into term {STRANGE_TERM}")
    return f"send appends from another cluster to member {member}", None
