"""A cluster of kv_server processes, as chaos needs it: its members reach one
another through proxies, and their disks may forget and fail."""

import collections
import http.client
import json
import signal
import threading

from harness.chaos.certificates import Authority
from harness.chaos.leftovers import Leftovers
from harness.chaos.ports import Ports
from harness.chaos.proxies import Proxies
from harness.chaos.replacement import Replacement
from raft.example.kv_server.processes import Cluster, await_that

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
        # Held by who changes who runs: the nemesis, and a replacement.
        self.lock = threading.RLock()
        self.seeds = {}      # Of those that forget, in their last start.
        self.wanted = set()  # Those that are to run.
        self.faulty = set()  # Their disk has failed since they were started.
        self.listens = {}
        self.hidden = set()  # Clients send no new request to these.
        self.lease_client = None  # A Client, if the members use leases.
        self.clients = []      # Those that run during the faults.
        self.authority = None  # An Authority, if the members use TLS.
        self.scheme = "http"
        for member in range(1, size + 1):
            self.add_ports(member)
        self.founders = dict(self.peers)
        self.replacement = None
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

    def offered(self):
        """The members that a client chooses from."""
        serving = self.serving()
        return [member for member in serving
                if member not in self.hidden] or serving

    def use_leases(self, client):
        """Before the first start. `client` makes the calls of lease.py."""
        self.flags.append("--lease-reads")
        self.lease_client = client

    def use_tls(self):
        """Before the first start."""
        self.authority = Authority(self.directory / "certificates")
        self.scheme = "https"
        self.proxies.opaque = True
        self.peers = {member: url.replace("http:", "https:")
                      for member, url in self.peers.items()}
        self.founders = dict(self.peers)

    def connection(self, port, patience):
        if not self.authority:
            return super().connection(port, patience)
        return http.client.HTTPSConnection("127.0.0.1", port, timeout=patience,
                                           context=self.authority.context)

    def runs(self, member):
        # One that joins has its ports first.
        return member in self.processes and super().runs(member)

    def running(self):
        return [member for member in self.serving() if self.runs(member)]

    def add_ports(self, member):
        self.listens[member], proxy, client = (
            self.taken.take() for _ in range(3))
        self.proxies.add(member, proxy, self.listens[member])
        self.peers[member] = f"{self.scheme}://127.0.0.1:{proxy}"
        self.ports[member] = client
        return self.peers[member]

    def known_to(self, member):
        # A founder that was killed before it had a log founds the same again.
        return self.founders if member in self.founders else self.peers

    def start(self, member, **options):
        with self.lock:
            self.start_process(member, **options)
            self.wanted.add(member)

    def start_again(self, member):
        """Unless it runs, or has been removed meanwhile."""
        with self.lock:
            if member in self.ports and not self.runs(member):
                self.start(member)

    def start_process(self, member, seed=None, stderr=None, flags=()):
        if member not in self.founders:
            flags += ("--join",)
        if self.record:
            flags += ("--record", str(self.directory / f"{member}.recording"))
        if self.authority:
            flags += self.authority.flags(member)
        self.leftovers.look(member)
        seed = self.seeds[member] = self.forgets() if seed is None else seed
        if seed is not None:
            flags += ("--unsynced-in-memory", str(seed))
        if not self.fault_file(member).exists():
            self.faulty.discard(member)
        super().start(member, "--listen-peers",
                      f"{self.scheme}://127.0.0.1:{self.listens[member]}", *flags,
                      stderr=stderr)

    def kill(self, *members):
        """All at once, as when the power fails."""
        with self.lock:
            self.wanted.difference_update(members)
            struck = [member for member in members if self.runs(member)]
            for member in struck:
                self.processes[member].kill()
            for member in struck:
                self.processes[member].wait()
                forgot = self.seeds[member] is not None
                self.kills["power losses" if forgot else "kill -9"] += 1

    def stop(self, member):
        self.wanted.discard(member)
        self.send(member, signal.SIGCONT)
        return super().stop(member)

    def send(self, member, number):
        if self.runs(member):
            self.processes[member].send_signal(number)

    def join(self, member):
        """Starts one that will be added. Returns its address."""
        address = self.add_ports(member)
        self.start(member)
        return address

    def forget(self, member):
        """One that was removed."""
        with self.lock:
            self.wanted.discard(member)
            self.ports.pop(member, None)
            self.peers.pop(member, None)

    def ask(self, member, *arguments, **options):
        try:
            return super().ask(member, *arguments, **options)
        except KeyError:  # A client has not heard yet that it was removed.
            return None

    def files(self, member):
        return self.directory / f"kv-{member}"

    def fault_file(self, member):
        return self.directory / f"kv-{member}.faults"

    def last_words(self, member):
        lines = self.log(member).read_text(errors="replace").splitlines()
        return lines[-1] if lines else "no output"

    def left(self, member):
        """True if it need not run any more: it was removed, and knows."""
        change = self.replacement
        if (change and change.old == member
                and self.processes[member].returncode == 0):
            self.wanted.discard(member)
        return member not in self.wanted

    def excused(self, member):
        """True if a process that has ended was right to do so: its disk has
        failed, and it says so."""
        return (member in self.faulty
                and self.processes[member].returncode in (0, 1, 2)
                and "kv_server: " in self.last_words(member))

    def is_replacing(self):
        return bool(self.replacement and self.replacement.is_alive())

    def replace(self, seed, old=None):
        """False if a replacement is under way."""
        if self.is_replacing():
            return False
        self.replacement = Replacement(self, seed, old)
        self.replacement.start()
        return True

    def heal(self):
        self.proxies.heal()

    def settle(self):
        """With all faults over, a replacement comes to its end."""
        change = self.replacement
        if change is None:
            return

        def ended():
            self.check()
            return not change.is_alive()
        try:
            await_that("a member replacement completes", ended)
        except AssertionError:
            change.stopping = True
            raise AssertionError(f"replacing member {change.old} with "
                                 f"{change.new} never completed: {change.step}")
        if change.fell:
            raise AssertionError(change.fell)

    def answers(self, member):
        """True if it does now."""
        return self.ask(member, "GET", "/-/livez", patience=1) is not None

    def glance(self, member):
        """Its status if it tells it now, else an empty one."""
        answer = self.ask(member, "GET", "/-/status", patience=1)
        return json.loads(answer[2]) if answer and answer[0] == 200 else {}

    def hand_over(self, member):
        """Asks it to lead."""
        self.ask(member, "POST", f"/-/members/{member}/lead", patience=3)

    def leads(self):
        """Who says that it leads, if somebody does."""
        for member in self.running():
            if self.status(member).get("role") == "StateLeader":
                return member
        return None

    def check(self):
        """Nobody ends by itself but for a reason; then it is started again."""
        with self.lock:
            for member in sorted(self.wanted):
                if self.runs(member) or self.left(member):
                    continue
                if not self.excused(member):
                    raise AssertionError(
                        f"member {member} exited unexpectedly with code "
                        f"{self.processes[member].returncode}: "
                        f"{self.last_words(member)}")
                if not self.fault_file(member).exists():
                    self.start(member)
