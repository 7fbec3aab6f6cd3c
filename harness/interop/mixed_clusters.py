"""Clusters in which etcd's raftexample and ours are members together.

Each kind leads, writes and reads through every member reach all others, leaders
are killed with -9, and members are replaced one by one until all are ours.
"""

import subprocess
import time

from raft.example.kv_server.processes import Cluster, await_that

COMPATIBLE = ("--compat=raftexample", "--timeout", "3000")
DONE = (200, 204)


class MixedCluster(Cluster):
    """The members in `etcds` are raftexample's."""

    def __init__(self, programs, folder, etcds, ours):
        self.raftexample, kv_server = programs
        super().__init__(kv_server, folder, etcds + ours, COMPATIBLE)
        self.etcds = set(range(1, etcds + 1))
        self.joined = set()
        self.written = {}

    def start(self, member, *flags):
        if member not in self.etcds:
            join = ("--join",) if member in self.joined else ()
            return super().start(member, *join, *flags)
        known = self.known_to(member)
        with open(self.log(member), "ab") as log:
            self.processes[member] = subprocess.Popen(
                [self.raftexample, "--id", str(member), "--port",
                 str(self.ports[member]), "--cluster",
                 ",".join(known[i] for i in sorted(known))],
                cwd=self.directory, stdout=log, stderr=subprocess.STDOUT,
                stdin=subprocess.DEVNULL)

    def ours(self):
        return [member for member in self.ports if member not in self.etcds]

    def leads(self):
        """Whom a member of ours takes for the leader: raftexample does not say."""
        for member in self.ours():
            if self.runs(member):
                leader = self.status(member).get("leader")
                if leader and self.runs(leader):
                    return leader
        return None

    def write(self, members=None):
        """Through each of them. raftexample loses what it is told while nobody
        leads, and answers before it is done: so it is told until it knows."""
        for member in members or list(self.ports):
            key, value = f"/{len(self.written)}", f"through {member}".encode()

            def written():
                self.ask(member, "PUT", key, value)
                time.sleep(0.1)
                answer = self.ask(member, "GET", key)
                return answer and answer[2] == value
            await_that(f"member {member} writes", written)
            self.written[key] = value

    def assert_all_know_all(self):
        for member in self.ports:
            for key, value in self.written.items():
                def knows():
                    answer = self.ask(member, "GET", key)
                    return answer and answer[2] == value
                await_that(f"member {member} has {key}", knows)

    def let_lead(self, member):
        """Asks a member of ours to hand the leadership over, or to have that
        done, until it is so."""
        def leads():
            if self.leads() == member:
                return True
            self.ask(self.ours()[0], "POST", f"/-/members/{member}/lead")
            return False
        await_that(f"member {member} leads", leads)

    def change(self, method, member, body=None):
        """Through ours, which says when it is done."""
        def done():
            answer = self.ask(self.ours()[0], method, f"/{member}", body)
            return answer and answer[0] in DONE
        await_that(f"{method} /{member}", done)

    def replace(self, old):
        """One of raftexample's by one of ours."""
        new = max(self.processes) + 1
        address = self.add_ports(new)
        self.joined.add(new)
        self.start(new)
        self.change("POST", new, address.encode())
        self.change("DELETE", old)
        self.kill(old)  # It may have ended by itself.
        del self.ports[old], self.peers[old]


def mixed(programs, folder, etcds, ours):
    """Yields what was shown, in words; an AssertionError says what was not."""
    folder.mkdir(parents=True)
    with MixedCluster(programs, folder, etcds, ours) as cluster:
        await_that("a leader", cluster.leads)
        cluster.write()
        cluster.assert_all_know_all()
        yield "writes through each member reach all members"
        one, other = min(cluster.etcds), min(cluster.ours())
        for leader in one, other, one:
            cluster.let_lead(leader)
            cluster.write()
        cluster.assert_all_know_all()
        yield "leadership transfers work in both directions"
        for leader in one, other:
            cluster.let_lead(leader)
            cluster.kill(leader)
            cluster.write([member for member in cluster.ports
                           if member != leader])
            cluster.start(leader)
            cluster.write()
        cluster.assert_all_know_all()
        yield "no write is lost when either kind of leader is killed"
        for old in sorted(cluster.etcds):
            cluster.replace(old)
            cluster.write()
            cluster.assert_all_know_all()
        yield "all members are replaced by kv_server"


def taken_over(programs, folder):
    """The same: of a member that goes on in a directory of the other kind."""
    folder.mkdir(parents=True)
    with MixedCluster(programs, folder, 1, 0) as cluster:
        cluster.write()
        for etcds, words in (((), "kv_server restarts on raftexample's data"),
                             ((1,), "raftexample restarts on kv_server's "
                                    "data")):
            cluster.kill(1)
            cluster.etcds = set(etcds)
            cluster.start(1)
            cluster.write()
            cluster.assert_all_know_all()
            yield words


def logs_are_sound(raftproof, folder):
    """What `raftproof wal verify` says against a log, whoever wrote it."""
    logs = [log for log in sorted(folder.rglob("raftexample-*"))
            if not log.name.endswith("-snap")]
    assert logs, "no logs found"
    for log in logs:
        done = subprocess.run([raftproof, "wal", "verify", log], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if done.returncode:
            raise AssertionError(done.stdout.strip())
