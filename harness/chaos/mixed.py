"""Members of ours and of etcd's raftexample in one cluster, as the subject.

Every second one is raftexample's. Clients do not ask these, which answer before
a write is done; and they are not killed, since with a snapshot or a torn record
they never serve again. They lead, vote, stand still and are cut off as all do,
and in the end they must have what ours have.
"""

import os
import subprocess
import sys

from harness.chaos.kv_store import KvStore
from harness.chaos.members import Members
from harness.support.loopback import bring_up_loopback

FAULTS = ("kill", "pause", "cut", "oneway", "reset")
# With raftexample's tick, so that either kind wins elections.
FLAGS = ("--compat=raftexample", "--segment-bytes", "20000", "--timeout", "2000")
PROGRAM = os.path.abspath("out/interop/raftexample")  # ci/chaos builds it.
ISOLATED = "RAFTPROOF_OWN_NETWORK"


def isolate():
    """Begins this program anew in a network of its own, unless it is in one:
    raftexample listens on every interface."""
    if ISOLATED not in os.environ:
        os.execvpe("unshare", ["unshare", "--map-root-user", "--net",
                               sys.executable, *sys.orig_argv[1:]],
                   {**os.environ, ISOLATED: "1"})
    bring_up_loopback()


class MixedMembers(Members):

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.flags = FLAGS

    def serving(self):
        return [member for member in self.all() if member % 2]

    def start_process(self, member):
        if member in self.serving():
            super().start_process(member)
            return
        # It listens where the list says that it is.
        peers = {**self.peers, member: f"http://127.0.0.1:{self.listens[member]}"}
        with open(self.log(member), "ab") as log:
            self.processes[member] = subprocess.Popen(
                [PROGRAM, "--id", str(member), "--port", str(self.ports[member]),
                 "--cluster", ",".join(peers.values())], cwd=self.directory,
                stdout=log, stderr=log, stdin=subprocess.DEVNULL)

    def leads(self):
        """Whom one of ours takes for the leader: raftexample does not say."""
        for member in self.running():
            if leader := self.status(member).get("leader"):
                return leader
        return None


class MixedStore(KvStore):

    compares = False

    @staticmethod
    def session(client):
        return {}

    def pairs(self, member, prefixes):
        """raftexample has no lists: it is asked for each key that ours has."""
        ours = self.members.serving()
        if member in ours:
            return super().pairs(member, prefixes)
        answers = {key: self.members.retry("GET", key, members=[member])
                   for key in super().pairs(ours[0], prefixes)}
        return {key: body.decode() for key, (status, _, body) in answers.items()
                if status == 200}
