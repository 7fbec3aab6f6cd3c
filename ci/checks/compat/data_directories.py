"""Writes the data directory fixtures, and describes what they hold."""

import hashlib
import json
import pathlib
import shutil

from ci.checks.compat import releases
from ci.checks.compat.cluster import (
    INITIAL_MEMBERS,
    RAFTEXAMPLE,
    Cluster,
    Response,
    require,
)
from raft.example.kv_server.processes import await_that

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
LONG = b"too long to be its own tag " * 50
SECRET = b"a value that was deleted"
# A key, its earlier value, and the method, condition and status of a write.
CONDITIONAL_WRITES = (
    (b"any", b"old", "PUT", "If-Match: *", 204),
    (b"listed", b"old", "PUT", 'If-Match: "other", "old"', 204),
    (b"excluded", b"old", "PUT", 'If-None-Match: "old"', 412),
    (b"digest", LONG, "PUT",
     f'If-Match: "%sha256-{hashlib.sha256(LONG).hexdigest()}"', 204),
    (b"removed", b"old", "DELETE", "If-Match: *", 204),
    (b"kept%2d", b"old", "DELETE", 'If-Match: "a", "b"', 412),
)


def pairs_of(part: bytes, release: str, raftexample: bool) -> dict[bytes, bytes]:
    """Request targets and their values."""
    pairs = TEXT_PAIRS if raftexample else TEXT_PAIRS | BINARY_PAIRS
    # Release 0.3.0 alone takes these two spellings for different keys.
    return {b"/-/kv/%s/%s" % (part, key): value for key, value in pairs.items()
            if key != b"a%2Fb" or release == "0.3.0"}


def session_write(cluster: Cluster, member: int, part: bytes,
                  position: tuple[str, ...] = ("Client-Since: 1",)) -> int:
    """Creates a key. A repetition gets 412 unless the session is remembered."""
    return cluster.request(
        member, "PUT", b"/-/kv/%s/session" % part, b"created",
        ("If-None-Match: *", f"Client-Id: {PARTS[part]}",
         "Client-Sequence: 1", *position)).status


def writes_that_meet_a_secret(cluster: Cluster, member: int, part: bytes) -> list[Response]:
    """A refused put and a delete, each of a client whose session begins at sequence 2."""
    return [cluster.request(member, method, b"/-/kv/%s/secret" % part, b"", (
        condition, f"Client-Id: {PARTS[part]}{number}", "Client-Sequence: 2", "Client-Since: 1"))
        for number, (method, condition) in enumerate((("PUT", "If-None-Match: *"),
                                                      ("DELETE", "If-Match: *")))]


def put(cluster: Cluster, target: bytes, value: bytes, member: int = 2) -> int:
    """Returns the index of the write."""
    response = cluster.request(member, "PUT", target, value)
    require(response.status == 204, f"PUT {target!r}: {response.body!r}")
    return int(response.headers["Raft-Index"])


def write_conditionally(cluster: Cluster, part: bytes) -> None:
    for key, old, method, condition, status in CONDITIONAL_WRITES:
        path = b"/%s/%s" % (part, key)
        put(cluster, path, old)  # This route stores the key as it is spelled.
        response = cluster.request(2, method, b"/-/kv" + path,
                                   b"new" if method == "PUT" else b"", (condition,))
        require(response.status == status, f"{condition}: {response.body!r}")


def write_part(cluster: Cluster, part: bytes, release: str,
               raftexample: bool) -> None:
    for target, value in pairs_of(part, release, raftexample).items():
        put(cluster, target, value)
    if releases.has_ids(release):
        write_conditionally(cluster, part)
    if not raftexample:
        require(session_write(cluster, 2, part, position=()) == 204,
                "the session's write failed")
        put(cluster, b"/-/kv/deleted", b"value")
        require(cluster.request(2, "DELETE", b"/-/kv/deleted").status == 204,
                "the delete failed")
    if releases.has_session_positions(release):
        await_that("the log checks sessions", lambda: cluster.status(2)["checks_sessions"])
        put(cluster, b"/-/kv/%s/secret" % part, SECRET)
        statuses = [one.status for one in writes_that_meet_a_secret(cluster, 2, part)]
        require(statuses == [412, 204], f"the sessions' writes got {statuses}")


def fill(cluster: Cluster, release: str, raftexample: bool) -> None:
    for member in INITIAL_MEMBERS:
        cluster.launch(member)
    cluster.transfer(2)
    if releases.has_ids(release):
        cluster.json(2, "/-/identity")  # New kinds of entry need the ids.
    write_part(cluster, b"snapshot", release, raftexample)
    cluster.add(4, learner=not raftexample)
    if not raftexample:
        cluster.change("POST", "/-/members/4/promote")
    cluster.change("DELETE", "/-/members/1")
    cluster.kill(1)
    last = changed = put(cluster, b"/-/kv/filler", b"x")
    while any(cluster.status(member)["snapshot"] < changed
              for member in MEMBERS):
        last = put(cluster, b"/-/kv/filler", b"x")
    write_part(cluster, b"log", release, raftexample)
    if releases.has_ids(release):
        cluster.change("POST", "/-/members/3/address", "http://localhost:9023")
    # Later entries make the commit index of the earlier ones durable.
    for _ in range(2):
        put(cluster, b"/-/kv/filler", b"x")
        for member in MEMBERS:
            cluster.catch_up(member)
    require(all(cluster.status(member)["snapshot"] <= last
                for member in MEMBERS), "the second part is in a snapshot")


def identity(cluster: Cluster, member: int) -> dict[str, object]:
    """The ids that the member has stored, and the hash of its pairs."""
    ids = cluster.json(member, "/-/identity")
    return {"hash": cluster.json(member, "/-/hash")["hash"],
            "members": [[one["id"], one["directory"]] for one in ids["members"]],
            **{key: ids[key] for key in ("cluster", "history", "directory")}}


def write(server: pathlib.Path, folder: pathlib.Path, release: str,
          raftexample: bool = False) -> None:
    """Writes the members' files, `contents.json` and any backup into `folder`."""
    every = SNAPSHOT_EVERY + 10 * releases.has_session_positions(release)
    flags = ("--snapshot-every", str(every),
             *(RAFTEXAMPLE if raftexample else ()),
             *(("--lease-reads",) if release == "0.5.0" else ()))
    with Cluster(server, folder, flags) as cluster:
        fill(cluster, release, raftexample)
        contents = {"pairs": cluster.pairs(2),
                    "members": cluster.json(2, "/-/members")}
        if releases.has_ids(release):
            contents["identities"] = [identity(cluster, one) for one in MEMBERS]
            (folder / "backup").write_bytes(
                cluster.request(2, "GET", b"/-/backup").body)
        cluster.kill(4)
        require(cluster.stop(3) == cluster.stop(2) == 0, "a member did not "
                                                         "stop cleanly")
    for member in (1, *MEMBERS):
        cluster.log(member).unlink()
    for removed in folder.glob("*-1*"):
        shutil.rmtree(removed)
    for reserve in folder.rglob("reserve"):  # It is large and holds no data.
        reserve.unlink()
    (folder / "contents.json").write_text(json.dumps(contents, indent=1) + "\n")


def open_copy(server: pathlib.Path, fixture: pathlib.Path, copy: pathlib.Path,
              raftexample: bool) -> Cluster:
    """A cluster on a copy of a fixture. No member runs yet."""
    shutil.copytree(fixture, copy)
    cluster = Cluster(server, copy, RAFTEXAMPLE if raftexample else ())
    cluster.add_ports(4)
    return cluster


def write_unfinished_repair(server: pathlib.Path, fixture: pathlib.Path,
                            scratch: pathlib.Path, folder: pathlib.Path) -> None:
    """Writes member 4 of `fixture` with its log set aside, but not its snapshots."""
    with open_copy(server, fixture, scratch, raftexample=False) as cluster:
        member = scratch / "kv-4"
        max(member.glob("log/*.wal")).write_bytes(b"damage" * 100)
        bound, _, _ = stored_terms(member)
        # A directory in the place of the first copy ends the repair there.
        obstacle = member / f"snap/damaged-{bound}/snap" / min(member.glob("snap/*.snap")).name
        obstacle.mkdir(parents=True)
        cluster.start(4, "--join", "--repair")
        await_that("the repair fails", lambda: not cluster.runs(4))
    obstacle.rmdir()
    require(stored_terms(member) == [bound + 1, bound, 1], "the repair is not moving files")
    shutil.copytree(member, folder, ignore=shutil.ignore_patterns("reserve"))


def write_forced(server: pathlib.Path, fixture: pathlib.Path, scratch: pathlib.Path,
                 folder: pathlib.Path) -> None:
    """Writes member 2 of `fixture`, forced after damage to its older snapshot."""
    with open_copy(server, fixture, scratch, raftexample=False) as cluster:
        member = scratch / "kv-2"
        min(member.glob("snap/*.snap")).write_bytes(b"damage" * 100)
        min(member.glob("log/*.wal")).write_bytes(b"damage" * 100)
        cluster.launch(2, "--force-new-cluster")
        put(cluster, b"/-/kv/forced", b"value")
        contents = {"pairs": cluster.pairs(2), "identity": identity(cluster, 2)}
        require(cluster.stop(2) == 0, "the forced member did not stop cleanly")
    require(any(member.glob("snap/forced-*")), "the force set nothing aside")
    shutil.copytree(member, folder / member.name, ignore=shutil.ignore_patterns("reserve"))
    (folder / "contents.json").write_text(json.dumps(contents, indent=1) + "\n")


def stored_terms(member: pathlib.Path) -> list[int]:
    """The term bound, the term floor and the repair's phase in its identity file."""
    line = (member / "snap/identity").read_text().partition("\nterms-1 ")[2]
    return [int(word, 16) for word in line.split()[:3]]
