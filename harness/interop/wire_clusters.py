"""Clusters between whose members all is recorded: of one kind each, to hold
what they say against each other, and of both, which send snapshots."""

import signal
import time

from harness.interop import wire_differences, wire_frames
from harness.interop.mixed_clusters import DONE, MixedCluster, await_that
from harness.interop.raftexample import SNAPSHOT_EVERY
from harness.interop.wire_record import Recorder

SETTLED_SECONDS = 0.5  # After a deed all that follows from it has been said.
RUNS = 5               # Of each deed.
FOUNDINGS = 6          # At most, until one can be compared.
LOG_KEPT = 1000        # Entries before a snapshot that ours keeps.


class RecordedCluster(MixedCluster):

    def __init__(self, *arguments):
        self.recorder = Recorder()
        self.doors = {}
        super().__init__(*arguments)

    def known_to(self, member):
        """It listens for itself, and reaches others through the recorder."""
        return {other: url if other == member else self.door(member, other, url)
                for other, url in self.peers.items()}

    def door(self, member, other, url):
        if (member, other) not in self.doors:
            peers = [int(peer.rsplit(":", 1)[1]) for peer in self.peers.values()]
            self.doors[member, other] = self.recorder.listen(
                member, other, int(url.rsplit(":", 1)[1]),
                reserved={*peers, *self.ports.values()})
        return f"http://127.0.0.1:{self.doors[member, other]}"

    def read(self):
        return wire_frames.read(self.recorder.connections)

    def fill(self, member, keys):
        """Writes so many keys through a member, over one connection."""
        connection = self.connection(self.ports[member], 60)
        for key in range(keys):
            connection.request("PUT", f"/filled-{key}", f"{key}")
            assert connection.getresponse().read() is not None
        connection.close()

    def assert_filled(self, member, keys):
        last = keys - 1
        await_that(f"member {member} has all writes", lambda: (
            self.ask(member, "GET", f"/filled-{last}") or (0, 0, 0)
        )[2] == b"%d" % last)

    def assert_compacted(self, member, times):
        """One of raftexample's, which says so. Its values can be read before
        the snapshot that they call for is made."""
        await_that(f"member {member} has compacted its log", lambda:
                   self.log(member).read_bytes().count(b"compacted log at")
                   >= times)

    def assert_snapshot_for(self, member):
        """What it knows came with one, and not only with the log."""
        assert any(frame.kind == "Snap" and frame.target == member
                   for frame in self.read()[0]), (
            f"member {member} received no snapshot")


def said(programs, folder, etcds, ours):
    """What members of one kind say, in the lines of wire_differences."""
    for number in range(FOUNDINGS):
        frames, heads, deeds = recorded(programs, folder / str(number), etcds,
                                        ours)
        if wire_differences.is_plain(frames):
            return wire_differences.lines_of(frames, heads, deeds)
        print("the first election was contested or early; retrying with a new "
              "cluster", flush=True)
    raise AssertionError(f"all {FOUNDINGS} elections were contested or early")


def recorded(programs, folder, etcds, ours):
    """The frames, heads and deeds of a new cluster."""
    folder.mkdir(parents=True)
    with RecordedCluster(programs, folder, etcds, ours) as cluster:
        cluster.write([1])
        time.sleep(SETTLED_SECONDS)
        leader, _ = wire_differences.leader_in(cluster.read()[0])
        follower = next(member for member in cluster.ports if member != leader)
        deeds = []
        for name, method, asked in (("write", "PUT", leader),
                                    ("write through a follower", "PUT",
                                     follower),
                                    ("read through a follower", "GET",
                                     follower)):
            for _ in range(RUNS):
                begin = time.monotonic()
                answer = cluster.ask(asked, method, "/key", b"value")
                assert answer and answer[0] in DONE, f"{name} failed"
                time.sleep(SETTLED_SECONDS)
                deeds.append(wire_differences.Deed(name, asked, begin,
                                                   time.monotonic()))
        for member in cluster.ports:
            assert cluster.runs(member), (
                f"member {member} ended: {cluster.log(member).read_text()[-300:]}")
        return *cluster.read(), deeds


def compared(programs, folder):
    """Yields what was shown, in words, as all stories of cluster_stories do."""
    wrong, known = wire_differences.compare(
        said(programs, folder / "etcds", 3, 0),
        said(programs, folder / "ours", 0, 3))
    for (whose, _, why), times in known.items():
        print(f"known difference ({times} times), only {whose}: "
              f"{why}", flush=True)
    if wrong:
        raise AssertionError("the messages differ: " + "; ".join(wrong))
    yield "both send the same messages, apart from known differences"


def theirs_taken(programs, folder):
    folder.mkdir(parents=True)
    with RecordedCluster(programs, folder, 2, 1) as cluster:
        cluster.write()
        cluster.processes[3].send_signal(signal.SIGSTOP)
        # It may have led: until another does, what they are told is lost.
        cluster.write(cluster.etcds)
        # It keeps as many entries before a snapshot.
        keys = 2 * SNAPSHOT_EVERY + 1000
        cluster.fill(1, keys)
        for member in cluster.etcds:
            cluster.assert_filled(member, keys)
            cluster.assert_compacted(member, 2)
        cluster.processes[3].send_signal(signal.SIGCONT)
        cluster.assert_filled(3, keys)
        cluster.assert_snapshot_for(3)
        yield "a lagging kv_server catches up from the snapshot"


def ours_taken(programs, folder):
    folder.mkdir(parents=True)
    with RecordedCluster(programs, folder, 1, 2) as cluster:
        cluster.flags += ["--snapshot-every", "100"]
        for member in cluster.ours():
            cluster.stop(member)
            cluster.start(member)
        cluster.write()
        cluster.let_lead(2)
        cluster.processes[1].send_signal(signal.SIGSTOP)

        # A leader keeps its log for a peer that it has heard from lately.
        def compacted():
            cluster.fill(2, LOG_KEPT)
            return cluster.status(2)["first"] > LOG_KEPT
        await_that("the entries that member 1 lacks are compacted", compacted)
        cluster.fill(2, 2 * LOG_KEPT)
        cluster.processes[1].send_signal(signal.SIGCONT)
        cluster.assert_filled(1, 2 * LOG_KEPT)
        cluster.assert_snapshot_for(1)
        yield "a lagging raftexample catches up from the snapshot"
