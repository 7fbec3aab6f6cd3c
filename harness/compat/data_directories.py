"""Writes the data directory fixtures, and describes what they hold."""

import json
import pathlib
import shutil

from harness.compat.cluster import (
    INITIAL_MEMBERS,
    RAFTEXAMPLE,
    Cluster,
    require,
)

MEMBERS = (2, 3, 4)  # Member 4 joined, and member 1 was removed.
SNAPSHOT_EVERY = 40
# Valid UTF-8, which `--compat raftexample` requires.
TEXT_PAIRS = {
    b"plain": b"value",
    b"empty": b"",
    b"100%": b"a bare percent sign",
    b"a%2Fb": b"an encoded slash",
    b"a/b": b"a slash",
    b"a//b/": b"empty path segments",
    b"%25": b"an encoded percent sign",
    b"caf%C3%A9": b"encoded UTF-8",
    "café/鍵".encode(): "raw UTF-8: 値".encode(),
    b"long": b"longer than a segment " * 200,
}
BINARY_PAIRS = {b"\xff\xfe": bytes(range(256)), b"%FF%00": b"\x00"}
# The client of each part. The first part is in the snapshots, the second only
# in the logs.
PARTS = {b"snapshot": 7, b"log": 8}


def pairs_of(part: bytes, raftexample: bool) -> dict[bytes, bytes]:
    """Request targets and their values."""
    pairs = TEXT_PAIRS if raftexample else TEXT_PAIRS | BINARY_PAIRS
    return {b"/-/kv/%s/%s" % (part, key): value for key, value in pairs.items()}


def session_write(cluster: Cluster, member: int, part: bytes) -> int:
    """Creates a key. A repetition gets 412 unless the session is remembered."""
    return cluster.request(
        member, "PUT", b"/-/kv/%s/session" % part, b"created",
        ("If-None-Match: *", f"Client-Id: {PARTS[part]}",
         "Client-Sequence: 1")).status


def put(cluster: Cluster, target: bytes, value: bytes, member: int = 2) -> int:
    """Returns the index of the write."""
    response = cluster.request(member, "PUT", target, value)
    require(response.status == 204, f"PUT {target!r}: {response.body!r}")
    return int(response.headers["Raft-Index"])


def write_part(cluster: Cluster, part: bytes, raftexample: bool) -> None:
    for target, value in pairs_of(part, raftexample).items():
        put(cluster, target, value)
    if not raftexample:
        require(session_write(cluster, 2, part) == 204, "the session's write "
                                                        "failed")
        put(cluster, b"/-/kv/deleted", b"value")
        require(cluster.request(2, "DELETE", b"/-/kv/deleted").status == 204,
                "the delete failed")


def fill(cluster: Cluster, raftexample: bool) -> None:
    for member in INITIAL_MEMBERS:
        cluster.launch(member)
    cluster.transfer(2)
    write_part(cluster, b"snapshot", raftexample)
    cluster.add(4, learner=not raftexample)
    if not raftexample:
        cluster.change("POST", "/-/members/4/promote")
    cluster.change("DELETE", "/-/members/1")
    cluster.kill(1)
    last = changed = put(cluster, b"/-/kv/filler", b"x")
    while any(cluster.status(member)["snapshot"] < changed
              for member in MEMBERS):
        last = put(cluster, b"/-/kv/filler", b"x")
    write_part(cluster, b"log", raftexample)
    # Later entries make the commit index of the earlier ones durable.
    for _ in range(2):
        put(cluster, b"/-/kv/filler", b"x")
        for member in MEMBERS:
            cluster.catch_up(member)
    require(all(cluster.status(member)["snapshot"] <= last
                for member in MEMBERS), "the second part is in a snapshot")


def write(server: pathlib.Path, folder: pathlib.Path,
          raftexample: bool) -> None:
    """Writes the members' files and `contents.json` into `folder`."""
    flags = ("--snapshot-every", str(SNAPSHOT_EVERY),
             *(RAFTEXAMPLE if raftexample else ()))
    with Cluster(server, folder, flags) as cluster:
        fill(cluster, raftexample)
        contents = {
            "pairs": cluster.pairs(2),
            "members": json.loads(
                cluster.request(2, "GET", b"/-/members").body)}
        cluster.kill(4)
        require(cluster.stop(3) == cluster.stop(2) == 0, "a member did not "
                                                         "stop cleanly")
    for member in (1, *MEMBERS):
        cluster.log(member).unlink()
    for removed in folder.glob("*-1*"):
        shutil.rmtree(removed)
    (folder / "contents.json").write_text(json.dumps(contents, indent=1) + "\n")


def open_copy(server: pathlib.Path, fixture: pathlib.Path, copy: pathlib.Path,
              raftexample: bool) -> Cluster:
    """A cluster on a copy of a fixture. No member runs yet."""
    shutil.copytree(fixture, copy)
    cluster = Cluster(server, copy, RAFTEXAMPLE if raftexample else ())
    cluster.add_ports(4)
    return cluster
