"""Faults (see faults.py) that an operator causes: backups, wiped and repaired
members, and renewed certificates."""

import json
import pathlib
import random
import shutil
import signal
import time

from harness.chaos.aimed import soon
from harness.chaos.kv_store import LISTED_MAX, key_of_once
from harness.chaos.members import Members
from harness.chaos.values import value_of
from raft.example.kv_server.processes import Cluster, await_that

# What a fault did, and that nothing needs healing; None if it did nothing.
Done = tuple[str, None] | None

RESTORED_FLAGS = ("--tick", "20", "--segment-bytes", "20000")
RESTORE_SECONDS = 0.05  # About the time that a start with --restore takes.
WIPE_MEMBERS_MIN = 3  # The others must be a quorum.


def acknowledged(cluster: Members) -> set[str]:
    """The names of the keys that were written once, and acknowledged."""
    return {
        name
        for client in cluster.clients
        for name, state in client.once.copy().items()
        if state == "ok"
    }


def download(cluster: Members, member: int) -> bytes | None:
    answer = cluster.ask(member, "GET", "/-/backup", patience=3)
    if answer and answer[0] not in (200, 503):
        raise AssertionError(f"a backup returned status {answer[0]}: {answer[2]!r}")
    return answer[2] if answer and answer[0] == 200 else None


def start_restored(
    restored: Cluster, file: pathlib.Path, draw: random.Random
) -> None:
    """Kills each member during its first start, and then starts it again."""
    for member in restored.ports:
        restored.start(member, "--restore", str(file))
        time.sleep(draw.uniform(0, RESTORE_SECONDS))
        restored.kill(member)
        restored.start(member, "--restore", str(file))

    def started(member: int) -> bool:
        if not restored.runs(member):
            said = restored.log(member).read_text().splitlines()[-1]
            if "start without --restore" not in said:
                raise AssertionError(f"a restored member does not start: {said}")
            restored.start(member)
        return bool(restored.status(member))

    await_that("restored members start", lambda: all(map(started, restored.ports)))


def once_keys(restored: Cluster) -> dict[str, str]:
    pairs: dict[str, str] = {}
    more = True
    while more:
        target = f"/-/kv/?prefix=once/&limit={LISTED_MAX}&after="
        page = json.loads(restored.retry("GET", target + max(pairs, default=""))[2])
        pairs.update((pair["key"], pair["value"]) for pair in page["pairs"])
        more = page["more"]
    return pairs


def backup(cluster: Members, draw: random.Random) -> Done:
    """A backup holds every write that was acknowledged before it began."""
    running = cluster.running()
    if not running:
        return None
    member = draw.choice(running)
    names = acknowledged(cluster)
    data = download(cluster, member)
    if data is None:
        return None
    directory = cluster.directory / "restored"
    directory.mkdir()
    file = directory / "backup"
    file.write_bytes(data)
    restored = Cluster(cluster.server, directory, draw.randint(1, 2), RESTORED_FLAGS)
    try:
        start_restored(restored, file, draw)
        pairs = once_keys(restored)
    finally:
        restored.__exit__()
    for name in sorted(names):
        if pairs.get("/" + key_of_once(name)) != value_of(name).decode():
            raise AssertionError(
                f"a backup of member {member} lacks the acknowledged write {name}"
            )
    shutil.rmtree(directory)
    return f"back up member {member}, and restore {len(pairs)} keys", None


def is_known_to_all(cluster: Members, member: int) -> bool:
    """A wipe is detected only once the directory's id is published."""
    for other in cluster.all():
        answer = cluster.ask(other, "GET", "/-/identity", patience=1)
        if not answer or answer[0] != 200:
            return False
        if member not in (one["id"] for one in json.loads(answer[2])["members"]):
            return False
    return True


def can_lose_its_data(cluster: Members, member: int) -> bool:
    return (
        len(cluster.all()) >= WIPE_MEMBERS_MIN
        and not cluster.is_replacing()
        and is_known_to_all(cluster, member)
    )


def erase(cluster: Members, member: int) -> None:
    shutil.rmtree(cluster.files(member))
    shutil.rmtree(cluster.directory / f"kv-{member}.nameless", ignore_errors=True)


def wipe(cluster: Members, draw: random.Random) -> Done:
    """A member restarts on an empty directory, and must not rejoin. Then it is
    replaced."""
    member = draw.choice(cluster.all())
    if not can_lose_its_data(cluster, member):
        return None
    cluster.kill(member)
    erase(cluster, member)
    cluster.start(member)

    def has_stopped() -> bool:
        if leader := cluster.glance(member).get("leader"):
            raise AssertionError(f"wiped member {member} follows leader {leader}")
        return not cluster.runs(member)

    # Other faults may keep it from hearing of its old directory.
    outcome = "stops" if soon(has_stopped) else "stays outside"
    cluster.kill(member)
    cluster.forget(member)
    cluster.replace(draw.random(), member)
    return f"wipe member {member}, which {outcome}, and replace it", None


def damage_segment(segment: pathlib.Path, draw: random.Random) -> str:
    data = bytearray(segment.read_bytes())
    at = draw.randrange(len(data.rstrip(b"\0")))
    kind = draw.choice(("cut", "zero", "flip a bit of", "remove"))
    if kind == "flip a bit of":
        data[at] ^= 1 << draw.randrange(8)
    else:
        data[at:] = bytes(len(data) - at if kind == "zero" else 0)
    segment.write_bytes(data)
    if kind == "remove":
        segment.unlink()
    return kind


def damage(cluster: Members, draw: random.Random) -> Done:
    """A member with a damaged log starts with --repair, and must be refilled."""
    member = draw.choice(cluster.all())
    if cluster.faulty or not can_lose_its_data(cluster, member):
        return None
    cluster.stop(member)
    kind = damage_segment(max(cluster.files(member).glob("log/*.wal")), draw)
    cluster.start(member, flags=("--repair",))

    def is_refilled() -> bool:
        if not cluster.runs(member):
            raise AssertionError(f"a repair fails: {cluster.last_words(member)}")
        return cluster.glance(member).get("refilling") is False

    await_that(f"member {member} is refilled", is_refilled)
    return f"{kind} the last segment of member {member}, and repair it", None


def renew(cluster: Members, draw: random.Random) -> Done:
    """The trial checks in the end that the new certificate is in use."""
    member = draw.choice(cluster.all())
    with cluster.lock:  # A member does not start on half of a renewal.
        cluster.authority.issue(member)
    # A process that is still starting has not blocked the signal yet.
    hangup = draw.random() < 0.5 and cluster.answers(member)
    if hangup:
        cluster.send(member, signal.SIGHUP)
    cluster.proxies.reset(member)
    how = ", and send SIGHUP" if hangup else ""
    return f"renew the certificate of member {member}{how}", None
