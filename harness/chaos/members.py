"""A cluster of kv_server processes, as chaos needs it: its members reach one
another through proxies, and their disks may forget."""

import collections

from harness.chaos.leftovers import Leftovers
from harness.chaos.proxies import Proxies
from raft.example.kv_server.processes import Cluster, Ports

# Files of the log and snapshots are begun all the time.
FLAGS = ("--snapshot-every", "50", "--segment-bytes", "20000", "--tick", "50",
         "--timeout", "2000")


class Members(Cluster):
    """`forgets()` says, at each start, whether what is not synced will be lost
    when that process is killed: a seed of the loss, or None. `record`: each
    member writes what it does."""

    def __init__(self, server, directory, size, forgets, record=False):
        super().__init__(server, directory, 0, FLAGS)
        self.taken = Ports()
        self.proxies = Proxies()
        self.forgets = forgets
        self.record = record
        self.seeds = {}      # Of those that forget, in their last start.
        self.wanted = set()  # Those that are to run.
        self.listens = {}
        for member in range(1, size + 1):
            self.add_ports(member)
        self.leftovers = Leftovers(self)
        self.kills = collections.Counter()

    def __enter__(self):
        return self  # Its members are started one by one.

    def __exit__(self, *arguments):
        super().__exit__(*arguments)
        self.proxies.close()
        self.taken.close()

    def all(self):
        return list(self.ports)

    def serving(self):
        """Those that clients may ask, and that come back when they are ended."""
        return self.all()

    def running(self):
        return [member for member in self.serving() if self.runs(member)]

    def add_ports(self, member):
        self.listens[member], proxy, client = (
            self.taken.take() for _ in range(3))
        self.proxies.add(member, proxy, self.listens[member])
        self.peers[member] = f"http://127.0.0.1:{proxy}"
        self.ports[member] = client

    def start(self, member):
        self.start_process(member)
        self.wanted.add(member)

    def start_process(self, member):
        flags = ()
        if self.record:
            flags += ("--record", str(self.directory / f"{member}.recording"))
        self.leftovers.look(member)
        seed = self.seeds[member] = self.forgets()
        if seed is not None:
            flags += ("--unsynced-in-memory", str(seed))
        super().start(member, "--listen-peers",
                      f"http://127.0.0.1:{self.listens[member]}", *flags)

    def kill(self, *members):
        """All at once, as when the power fails."""
        self.wanted.difference_update(members)
        for member in members:
            self.processes[member].kill()
        for member in members:
            self.processes[member].wait()
            self.kills["kill" if self.seeds[member] is None else "power"] += 1

    def send(self, member, number):
        if self.runs(member):
            self.processes[member].send_signal(number)

    def files(self, member):
        return self.directory / f"kv-{member}"

    def last_words(self, member):
        lines = self.log(member).read_text(errors="replace").splitlines()
        return lines[-1] if lines else "no output"

    def leads(self):
        """Who says that it leads, if somebody does."""
        for member in self.running():
            if self.status(member).get("role") == "StateLeader":
                return member
        return None

    def check(self):
        """Nobody ends by itself."""
        for member in sorted(self.wanted):
            if not self.runs(member):
                raise AssertionError(
                    f"member {member} exited unexpectedly with code "
                    f"{self.processes[member].returncode}: "
                    f"{self.last_words(member)}")
