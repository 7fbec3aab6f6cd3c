"""Whether members of ours say the same as etcd's, frame by frame, where both do
the same: found a cluster, elect, write and read.

What may differ stands in DIFFERENCES, each with its reason. Whatever else does
is a failure, and so is a difference that has gone.
"""

import collections
import dataclasses
import re

ETCD, OURS = "raftexample", "kv_server"
BEATS = ("beat", "Heartbeat", "HeartbeatResp")  # They come when they like.

# Who alone says it, what it is (of a line of `lines`, a regular expression),
# and why.
DIFFERENCES = (
    (ETCD, r".*: header (accept-encoding|user-agent|date)",
     "Go's HTTP library adds headers that peers ignore"),
    (ETCD, r".*: fields that are 0 are written",
     "etcd's encoder writes zero fields, which its decoder does not require"),
    (OURS, r".*: PreVote(Resp)? .*",
     "pre-vote keeps a rejoining member from disrupting the cluster"),
    (OURS, r".*: VoteResp .*context.*",
     "a vote identifies the candidate's log (docs/etcd-differences.md, R03)"),
    (ETCD, r".*: VoteResp [^x]*", "a vote omits the candidate's log"),
    (OURS, r".*: ReadIndex(Resp)? .*",
     "a follower uses ReadIndex, whereas raftexample reads local state"),
    (OURS, r"message stream: Heartbeat(Resp)? .*context",
     "the leader confirms its leadership for ReadIndex"),
    (OURS, r".* append stream: Prop .*",
     "a long proposal must not delay heartbeat responses"),
    (ETCD, r".* message stream: Prop .*", "proposals share a stream with heartbeats"),
    (OURS, r"GET /raft/probing .*: header x-server-from",
     "a probe shows that its sender is alive"),
)


@dataclasses.dataclass
class Deed:
    """Something that a client did, and when: in seconds."""
    name: str
    asked: int  # The member.
    begin: float
    end: float


def shape(frame, term, base):
    """A frame without what differs from run to run: whom it is for, and where
    in which term the cluster is."""
    words = []
    for name, value in frame.fields.items():
        if name in ("to", "from", "snapshot") or not value:
            continue
        if name in ("index", "commit"):
            value = f"{value - base:+}"
        elif name in ("term", "logTerm"):
            value = f"{value - term:+}"
        words.append(name if name == "context" else f"{name} {value}")
    return f"{frame.way}: {frame.kind} {', '.join(words)}".strip()


def leader_in(frames):
    """Who leads at the end, and in which term."""
    return next(((frame.source, frame.fields["term"])
                 for frame in reversed(frames) if frame.kind == "Heartbeat"),
                (None, 0))


def is_plain(frames):
    """Whether there was one election, with one candidate, when the streams were
    open. Timeouts are drawn: some clusters in a hundred have another story."""
    votes = [frame for frame in frames if frame.kind in ("Vote", "VoteResp")]
    return (all(frame.way == "message stream" for frame in votes)
            and len({(frame.source, frame.fields["term"]) for frame in votes
                     if frame.kind == "Vote"}) == 1)


def of_heads(heads):
    """But for the answer to who asks before a member knows its peers."""
    return {f"{line}: header {name}" for line, name in heads
            if not line.endswith("404 Not Found")}


def of_fields(frames):
    return {f"{frame.way}: fields that are 0 are written"
            for frame in frames if 0 in frame.fields.values()
            and frame.kind != "entries"}


def of_election(frames, leader, term):
    """What the leader and the others have said until its first entry was
    taken."""
    lines = set()
    for frame in frames:
        if (frame.fields.get("term") != term or frame.fields.get("reject")
                or frame.kind in BEATS):
            continue
        if leader in (frame.source, frame.target):
            who = "candidate" if frame.source == leader else "voter"
            lines.add(f"election, {who}, {shape(frame, term, 0)}")
        if frame.kind == "AppResp":
            break
    return lines


def of_deeds(frames, deeds, leader, term):
    """What each deed was followed by: between the leader and who was asked, and
    between the leader and the other, in its order. Of several runs what most of
    them have: the answer to a heartbeat may come in between."""
    seen = collections.defaultdict(collections.Counter)
    for deed in deeds:
        base = max(frame.fields.get("commit", 0) for frame in frames
                   if frame.time < deed.begin)
        said = collections.defaultdict(list)
        for frame in frames:
            if (not deed.begin < frame.time < deed.end
                    or frame.kind in BEATS):
                continue
            follower = frame.target if frame.source == leader else frame.source
            who = "contacted member" if follower == deed.asked else "other"
            way = "to" if frame.source == leader else "from"
            said[f"{deed.name}, {way} {who}", follower].append(
                shape(frame, term, base))
        for (way, _), lines in said.items():
            seen[way][tuple(lines)] += 1
    return {f"{way}, {place}. {line}" for way, runs in seen.items()
            for place, line in enumerate(runs.most_common(1)[0][0], 1)}


def lines_of(frames, heads, deeds):
    """All that is compared, in lines."""
    leader, term = leader_in(frames)
    beats = {shape(frame, term, frame.fields.get("commit", 0))
             for frame in frames if frame.time > deeds[0].begin
             and frame.kind in BEATS}
    return (of_heads(heads) | of_fields(frames) | beats
            | of_election(frames, leader, term)
            | of_deeds(frames, deeds, leader, term))


def compare(etcds, ours):
    """Returns what is wrong, in lines, and how often what is known was met, by
    the rows of the table."""
    wrong = []
    met = collections.Counter()
    for whose, lines in (ETCD, etcds - ours), (OURS, ours - etcds):
        for line in sorted(lines):
            row = next((row for row in DIFFERENCES
                        if row[0] == whose and re.fullmatch(row[1], line)),
                       None)
            if row:
                met[row] += 1
            else:
                wrong.append(f"only {whose}: {line}")
    wrong += [f"known difference not seen: only {whose}: {what}"
              for whose, what, why in DIFFERENCES
              if (whose, what, why) not in met]
    return wrong, met
