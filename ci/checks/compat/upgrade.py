"""Upgrades running clusters member by member while clients write.

upgrade_command.py builds both versions of kv_server and then runs this module:

    python3 -m ci.checks.compat.upgrade FOLDER NEW_SERVER OLD_SERVER
"""

import functools
import json
import pathlib
import shutil
import sys
from collections.abc import Callable, Iterator

from ci.checks.compat import data_directories, namespace, start_memory
from ci.checks.compat.cluster import (
    INITIAL_MEMBERS,
    RAFTEXAMPLE,
    Cluster,
    require,
)
from ci.checks.compat.writers import Writers
from harness.support import children
from raft.example.kv_server.processes import await_that

FLAGS = ("--snapshot-every", "200", "--timeout", "2000")


class Upgrade:
    """The steps of the scenarios. A failed step raises AssertionError."""

    def __init__(self, cluster: Cluster, writers: Writers, old: pathlib.Path,
                 new: pathlib.Path, has_ids: bool) -> None:
        self.cluster, self.writers = cluster, writers
        self.old, self.new = old, new
        self.members = list(INITIAL_MEMBERS)
        self.first_ids = self.published_identity(1) if has_ids else {}

    def on(self, server: pathlib.Path) -> list[int]:
        return [member for member in self.members
                if self.cluster.servers[member] == server]

    def await_status(self, member: int, key: str, above: int) -> None:
        def reached() -> bool:
            require(self.cluster.runs(member), f"member {member} exited")
            return self.cluster.status(member).get(key, 0) > above
        await_that(f"member {member} has {key} above {above}", reached)

    def committed(self) -> int:
        return data_directories.put(self.cluster, b"/marker", b"x",
                                    self.cluster.leader())

    def check(self) -> None:
        exited = set(self.members) - set(self.cluster.running())
        require(not exited, f"members exited: {sorted(exited)}")
        self.writers.verify()
        for member in self.on(self.new):
            require(not self.cluster.status(member).get("differs_from"),
                    f"member {member} reports a difference")

    def restart(self, member: int, server: pathlib.Path) -> None:
        require(self.cluster.stop(member) == 0, f"member {member} did not stop "
                                                "cleanly")
        self.cluster.launch(member, server=server)

    def join(self, member: int, server: pathlib.Path, leader: int,
             learner: bool = True) -> None:
        self.cluster.transfer(leader)
        self.cluster.add(member, learner, server)
        self.members.append(member)

    def remove(self, member: int) -> None:
        self.cluster.change("DELETE", f"/-/members/{member}")
        self.cluster.kill(member)
        self.members.remove(member)

    def send_changes_to_leader(self, upgraded: int, old: int) -> None:
        """A follower of either version redirects to a leader of the other."""
        for leader, follower in ((upgraded, old), (old, upgraded)):
            self.cluster.transfer(leader)
            status = self.cluster.request(follower, "DELETE", b"/-/members/99").status
            require(status == 307, f"member {follower} answered {status}")

    def write_in_session(self, member: int, client: int) -> None:
        """Creates a key, and retries that at every member."""
        position = self.committed()
        headers = ("If-None-Match: *", f"Client-Id: {client}", "Client-Sequence: 2",
                   f"Client-Since: {position}")
        for at in (member, *self.members):
            response = self.cluster.request(at, "PUT", b"/client/%d" % client, b"", headers)
            require(response.status == 204, f"member {at} answered {response.body!r}")

    def expect_format(self, expected: int) -> None:
        def as_expected() -> bool:
            return all(self.cluster.status(member).get("format") == expected
                       for member in self.on(self.new))
        await_that(f"the format is {expected}", as_expected)

    def refuse_old_learner(self, member: int) -> None:
        """It gets nothing that it cannot apply, and catches up once upgraded."""
        self.cluster.transfer(1)
        self.cluster.change("PUT", f"/-/members/{member}?learner",
                            self.cluster.add_ports(member))
        self.cluster.launch(member, server=self.old)
        await_that("the leader names the old member", lambda: (
            f"member {member} runs an older release" in self.cluster.status(1)["complaint"]))
        self.await_status(1, "snapshot", self.committed())
        require(self.cluster.status(member).get("applied") == 0,
                f"member {member} has stopped, or has applied entries")
        self.restart(member, self.new)
        self.members.append(member)

    def rotate_leader(self) -> None:
        """Each initial member leads until all have a snapshot, then crashes."""
        for leader in INITIAL_MEMBERS:
            self.cluster.transfer(leader)
            index = self.committed()
            for member in self.members:
                self.await_status(member, "snapshot", index)
            self.cluster.kill(leader)
            self.committed()
            self.cluster.launch(leader)

    def catch_up_by_snapshot(self, member: int, leader: int) -> None:
        """The leader compacts its log past a stopped member's last entry."""
        def under_one_leader() -> bool:
            self.cluster.transfer(leader)
            term = self.cluster.status(leader)["term"]
            require(self.cluster.stop(member) == 0, f"member {member} did not "
                                                    "stop cleanly")
            index = self.committed()
            self.await_status(leader, "first", index + 1)
            self.cluster.launch(member)
            self.await_status(member, "applied", index)
            return self.cluster.status(leader)["term"] == term
        # After an election another version may have sent the snapshot.
        require(any(under_one_leader() for _ in range(3)),
                f"member {leader} lost its leadership in each of 3 attempts")

    def identity(self, member: int) -> tuple[int, str]:
        answer = self.cluster.ask(member, "GET", "/-/identity")
        return (answer[0], answer[2].decode()) if answer else (0, "")

    def published_identity(self, member: int) -> dict[str, object]:
        """Waits until the member lists a directory id of every member."""
        def published() -> dict[str, object] | None:
            status, text = self.identity(member)
            if status != 200:
                return None
            identity = json.loads(text)
            listed = {one["id"] for one in identity["members"]}
            return identity if listed >= set(self.members) else None
        return await_that(f"member {member} has the ids of all", published)

    def published_identities(self) -> list[dict[str, object]]:
        """The members agree, and the cluster has kept its first ids."""
        found = [self.published_identity(member) for member in self.members]
        first = self.first_ids
        require({(one["cluster"], one["history"]) for one in found} ==
                {(first["cluster"], first["history"])}, f"unexpected ids: {found}")
        return found

    def compare_members(self) -> None:
        """All members have the same hash of their pairs at one index."""
        index = self.committed()
        hashes = {member: self.cluster.json(member, f"/-/hash?index={index}")["hash"]
                  for member in self.members}
        require(len(set(hashes.values())) == 1, f"the hashes differ: {hashes}")

    def crash_all(self) -> None:
        for member in self.members:
            self.cluster.kill(member)
        for member in self.members:
            self.cluster.launch(member)

    def mixed_phase(self, upgraded: int, old: int) -> Iterator[str]:
        self.restart(upgraded, self.new)
        yield f"member {upgraded} is upgraded"
        self.rotate_leader()
        yield "both versions lead, take snapshots and crash"
        self.catch_up_by_snapshot(old, leader=upgraded)
        yield "an old member catches up from a new leader's snapshot"
        self.catch_up_by_snapshot(upgraded, leader=old)
        yield "a new member catches up from an old leader's snapshot"


def native(upgrade: Upgrade) -> Iterator[str]:
    """Yields a description after each step."""
    cluster, old, new = upgrade.cluster, upgrade.old, upgrade.new
    require(data_directories.session_write(cluster, 1, b"log") == 204,
            "the session's write failed")
    upgrade.join(4, old, leader=1)
    upgrade.join(5, new, leader=1)
    yield "a new learner joins an old cluster"
    cluster.change("POST", "/-/members/5/promote")
    for member in (1, 2):
        yield from upgrade.mixed_phase(member, old=3)
        cluster.transfer(member)
        upgrade.published_identities()
        yield "both versions have the same ids"
    for member in (1, 3):
        cluster.transfer(member)
        data_directories.write_conditionally(cluster, b"%d" % member)
        upgrade.write_in_session(1, client=100 + member)
    upgrade.compare_members()
    yield "both versions agree on conditional writes, sessions and hashes"
    upgrade.send_changes_to_leader(upgraded=1, old=3)
    yield "each version sends membership changes on to the other"
    upgrade.join(6, new, leader=2)
    upgrade.join(7, old, leader=2)
    upgrade.remove(7)
    yield "both versions join a mixed cluster under a new leader"
    upgrade.restart(3, new)
    upgrade.rotate_leader()
    upgrade.catch_up_by_snapshot(4, leader=3)
    upgrade.write_in_session(1, client=104)
    upgrade.expect_format(2)
    yield "only one old learner is left"
    upgrade.restart(4, new)
    before = upgrade.published_identities()
    upgrade.expect_format(3)
    upgrade.write_in_session(1, client=105)
    yield "the new format begins after the last upgrade"
    upgrade.rotate_leader()
    upgrade.crash_all()
    after = upgrade.published_identities()
    require(before == after, f"the ids changed from {before} to {after}")
    require(data_directories.session_write(cluster, 1, b"log") == 204,
            "the session from before the upgrade is forgotten")
    yield "ids and sessions survive snapshots and a crash of all members"
    upgrade.join(8, new, leader=1)
    upgrade.published_identities()
    yield "a new learner joins the upgraded cluster"
    upgrade.refuse_old_learner(9)
    upgrade.write_in_session(9, client=106)
    upgrade.compare_members()
    yield "an old learner is refused until it is upgraded"


def raftexample(upgrade: Upgrade) -> Iterator[str]:
    """With `--compat raftexample` no member ever writes a new format."""
    yield from upgrade.mixed_phase(1, old=3)
    for member in (2, 3):
        upgrade.restart(member, upgrade.new)
    upgrade.rotate_leader()
    upgrade.crash_all()
    yield "all members are upgraded"
    upgrade.join(4, upgrade.old, leader=1, learner=False)
    yield "an old member can still join"


def operations(upgrade: Upgrade) -> Iterator[str]:
    """Large snapshots and address updates, with members of both versions."""
    cluster = upgrade.cluster
    upgrade.restart(1, upgrade.new)
    data_directories.put(cluster, b"/large", b"x" * (5 << 20), cluster.leader())
    upgrade.catch_up_by_snapshot(3, leader=1)
    upgrade.catch_up_by_snapshot(1, leader=3)
    for member in (1, 3):
        value = cluster.request(member, "GET", b"/-/kv/large").body
        require(len(value) == 5 << 20, f"member {member} lacks the large value")
    yield "a snapshot of several chunks passes between the versions"
    cluster.transfer(1)
    cluster.kill(3)
    cluster.peers[3] = "http://127.0.0.1:9033"
    cluster.change("POST", "/-/members/3/address", cluster.peers[3])
    cluster.launch(3)
    cluster.transfer(2)
    cluster.kill(1)
    upgrade.committed()
    cluster.launch(1)
    yield "old members follow an address update"


def under_load(scenario: Callable[[Upgrade], Iterator[str]], flags: tuple[str, ...],
               old: pathlib.Path, new: pathlib.Path, folder: pathlib.Path) -> Iterator[str]:
    """Takes the steps of `scenario`, and checks the cluster after each."""
    with (Cluster(old, folder, (*FLAGS, *flags)) as cluster,
          Writers(cluster) as writers):
        for member in INITIAL_MEMBERS:
            cluster.launch(member)
        upgrade = Upgrade(cluster, writers, old, new, has_ids=flags != RAFTEXAMPLE)
        upgrade.await_status(1, "snapshot", 0)
        for step in scenario(upgrade):
            upgrade.check()
            yield f"{step} ({len(writers.acknowledged)} acknowledged writes verified)"


def run(name: str, steps: Callable[[pathlib.Path], Iterator[str]],
        folder: pathlib.Path) -> tuple[int, int]:
    """Returns the passed and failed steps. A failure keeps the files."""
    passed = 0
    shutil.rmtree(folder / name, ignore_errors=True)
    try:
        for step in steps(folder / name):
            passed += 1
            print(f"{name}: {step}", flush=True)
    except (AssertionError, OSError) as error:
        print(f"failed: {name}, step {passed + 1}: {error}\n"
              f"logs and data: {folder / name}", flush=True)
        return passed, 1
    shutil.rmtree(folder / name)
    return passed, 0


def main() -> None:
    folder, new, old = map(pathlib.Path, sys.argv[1:])
    namespace.enter()
    results = [run(scenario.__name__,
                   functools.partial(under_load, scenario, flags, old, new), folder)
               for scenario, flags in ((native, ()), (operations, ()),
                                       (raftexample, RAFTEXAMPLE))]
    results.append(run("memory", functools.partial(start_memory.steps, old, new), folder))
    passed, failed = (sum(counts) for counts in zip(*results))
    print(f"{passed} passed, {failed} failed")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    children.run_tool("upgrade", main)
