"""As much of the peer protocol as it takes to speak in a member's name, and to
know a message that goes by."""

import contextlib
import http.client
import re

PROPOSAL, APPEND, VOTE_ANSWER, SNAPSHOT = 2, 3, 6, 7
CLUSTER_HEADER, IDENTITY_HEADER = "x-etcd-cluster-id", "x-raftproof-identity"


def varint(number):
    if number < 128:
        return bytes([number])
    return bytes([number & 127 | 128]) + varint(number >> 7)


def sized(bytes_):
    return varint(len(bytes_)) + bytes_


def message(kind, source, target, term=0, entries=()):
    """A raftpb.Message; `entries` are the data of each."""
    head = b"\x08%b\x10%b\x18%b" % tuple(map(varint, (kind, target, source)))
    return (head + (b"\x20" + varint(term) if term else b"") +
            b"".join(b"\x3a" + sized(b"\x22" + sized(data)) for data in entries))


def put(key):
    """The data of an entry that writes a key (raft/example/kv/command.cc)."""
    return bytes(3) + sized(key.encode()) + sized(b"posted") + sized(b"")


def term_in(bytes_, kind, source, target):
    """The term of such a message, if one begins among these bytes."""
    found = re.search(re.escape(message(kind, source, target)) +
                      rb"\x20([\x80-\xff]*[\x00-\x7f])", bytes_)
    return found and sum((byte & 127) << 7 * place
                         for place, byte in enumerate(found[1]))


def post(cluster, kind, source, target, ids=None, **fields):
    """Past the proxies. It may be lost, as any message. `ids` are the headers
    that identify the sender; by default those that `source` itself sends."""
    ids = ids or cluster.proxies.links[source, target].ids
    connection = cluster.connection(cluster.listens[target], patience=1)
    with (contextlib.closing(connection),
          contextlib.suppress(OSError, http.client.HTTPException)):
        connection.request(
            "POST", "/raft", message(kind, source, target, **fields),
            {"Content-Type": "application/protobuf",
             "X-Server-From": f"{source:x}", "X-Server-Version": "3.4.23",
             "X-Min-Cluster-Version": "3.0.0", **ids})
        connection.getresponse().read()
