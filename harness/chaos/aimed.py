"""Faults (see faults.py) that bring about a moment which chance hardly meets.

Other faults and a busy machine may keep that moment from coming. Then they give
up: only what a member says or does falls, never that it is late.
"""

import contextlib
import queue
import threading
import time

import messages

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
        return f"hand over to {candidate}, without a vote of {voter}", None
    cluster.kill(voter)
    with deaf(cluster, voter):
        cluster.start_again(voter)
        status = soon(lambda: cluster.glance(voter))
    if status and status["term"] < term:
        raise AssertionError(f"member {voter} has forgotten its vote of term "
                             f"{term}: it came back in term {status['term']}")
    return f"kill {voter} as it votes in term {term}", None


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
    return f"kill {member}, and {cuts} times more as a snapshot comes", None


def stranger(cluster, draw):
    """The leader of another cluster, whose members have the same ids, has the
    address of one of these."""
    member, status = follower(cluster, draw)
    if not member:
        return None
    messages.post(cluster, messages.APPEND, status["leader"], member,
                  cluster_id=messages.CLUSTER_ID + 1, term=STRANGE_TERM)
    if cluster.glance(member).get("term", 0) >= STRANGE_TERM:
        raise AssertionError(f"member {member} follows the leader of another "
                             f"cluster into term {STRANGE_TERM}")
    return f"a stranger appends to {member}", None
