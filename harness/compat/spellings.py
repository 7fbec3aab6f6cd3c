"""Checks of key spellings while a cluster is upgraded from 0.3.0."""

from harness.compat.cluster import Cluster, require


def write_beside_old_members(cluster: Cluster, upgraded: int, old: int) -> None:
    """A new member resolves spellings with entries that an old one applies."""
    for member, key, value in (
        (old, b"old%2da", b"1"),
        (upgraded, b"old%2da", b"2"),
        (upgraded, b"new%2da", b"3"),
        (old, b"plain-a", b"4"),
        (upgraded, b"plain%2da", b"5"),
    ):
        status = cluster.request(member, "PUT", b"/-/kv/" + key, value).status
        require(status == 204, f"PUT {key!r} at member {member}: {status}")
    refused = cluster.ask(upgraded, "PUT", "/-/kv/plain-a", "6", {"If-Match": "*"})
    require(refused and refused[0] == 503, f"a new condition gave {refused}")
    expect(cluster, {b"old%2da": b"2", b"new%2da": b"3", b"plain-a": b"5"})


def write_after_upgrade(cluster: Cluster, member: int) -> None:
    """Stored spellings still win, and a new key gets the canonical one."""
    for key in (b"old%2da", b"last%2da"):
        status = cluster.request(member, "PUT", b"/-/kv/" + key, b"7").status
        require(status == 204, f"PUT {key!r} at member {member}: {status}")
    expect(cluster, {b"old%2da": b"7", b"new%2da": b"3", b"last-a": b"7"})


def expect(cluster: Cluster, stored: dict[bytes, bytes]) -> None:
    """Reads by raftexample's route, which resolves no spelling."""
    for member in cluster.running():
        for key, value in stored.items():
            found = cluster.request(member, "GET", b"/" + key).body
            require(found == value, f"member {member} has {found!r} at {key!r}")
