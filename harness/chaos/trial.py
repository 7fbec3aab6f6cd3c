"""One cluster, from one seed, from its first start to the verdict."""

import collections
import copy
import dataclasses
import itertools
import random
import shutil
import time

from harness.chaos import checks, lease
from harness.chaos.clients import Client
from harness.chaos.etcd import EtcdMembers, EtcdStore
from harness.chaos.faults import FAULTS, PLAINTEXT_FAULTS
from harness.chaos.history import History, check
from harness.chaos.kv_store import KvStore
from harness.chaos.members import Members
from harness.chaos.mixed import MixedMembers, MixedStore
from harness.chaos.nemesis import Nemesis

SLEEPER = 999_999  # The number of a client that has a session, and writes once.
# Every fourth trial sends its snapshots in chunks, as a large store does.
CHUNKED = ("--snapshot-chunk-bytes", "4096")
SUBJECTS = {"kv_server": (Members, KvStore), "etcd": (EtcdMembers, EtcdStore),
            "mixed": (MixedMembers, MixedStore)}


def faults_of(options, seed):
    """The faults of one trial. With leases no read uses ReadIndex, so among
    many faults only every fourth trial has `lease`. Another fourth has `renew`
    in place of the faults that TLS prevents."""
    left_out = set()
    if 2 * len(options.faults) > len(FAULTS) and seed % 4 != 2:
        left_out.add("lease")
    if "renew" in options.faults and PLAINTEXT_FAULTS & set(options.faults):
        left_out |= PLAINTEXT_FAULTS if seed % 4 == 3 else {"renew"}
    return [name for name in options.faults if name not in left_out]


def members_of(options, seed):
    """The size of one trial's cluster."""
    if options.members_given or "lease" not in faults_of(options, seed):
        return options.members
    return lease.MEMBERS


def set_aside(directory):
    """Renames the files of an earlier failure, which may not happen again."""
    if directory.exists():
        names = (directory.with_suffix(f".{number}") for number in itertools.count(1))
        directory.rename(next(name for name in names if not name.exists()))


@dataclasses.dataclass
class Result:
    seed: int
    began: float = 0           # All times in seconds of one clock.
    seconds: float = 0
    fell: str = ""             # What, in a line.
    undecided: bool = False
    faults: collections.Counter = None
    kills: collections.Counter = None
    leftovers: collections.Counter = None
    calls: collections.Counter = None
    events: list = dataclasses.field(default_factory=list)  # (when, line)
    answers: list = dataclasses.field(default_factory=list)  # When.
    no_verdict: str = ""       # Why the trial shows nothing about the server.
    explanation: str = ""


class Trial:

    def __init__(self, options, seed, say):
        self.options = options
        self.result = Result(seed, time.monotonic())
        self.directory = options.out / str(seed)
        self.told = say
        self.random = random.Random(f"{seed}/power")
        self.history = History()

    def say(self, line):
        when = time.monotonic() - self.result.began
        self.result.events.append((when, line))
        self.told(f"{when:7.1f} s {line}")

    def forgets(self):
        """Half of all processes lose what is not synced, if faults of both
        kinds are wanted."""
        names = self.options.faults
        if not {"power", "disk", "vote", "snapshot"} & set(names):
            return None
        if "kill" in names and self.random.random() < 0.5:
            return None
        return self.random.randrange(2**32)

    def run(self):
        """Returns a Result. What fell is kept in the directory."""
        set_aside(self.directory)
        self.directory.mkdir(parents=True)
        result = self.result
        members, store = SUBJECTS[self.options.subject]
        with members(self.options.kv_server, self.directory,
                     members_of(self.options, result.seed), self.forgets,
                     self.options.record) as cluster:
            store = store(cluster)
            clients = [Client(i + 1, store, self.history, result.seed)
                       for i in range(self.options.clients)]
            faults = faults_of(self.options, result.seed)
            if "lease" in faults:
                cluster.use_leases(
                    Client(lease.CLIENT, store, self.history, result.seed))
            if "renew" in faults:
                cluster.use_tls()
            if self.options.subject == "kv_server" and result.seed % 4 == 0:
                cluster.flags += CHUNKED
            cluster.clients = clients
            options = copy.copy(self.options)
            options.faults = faults
            nemesis = Nemesis(cluster, options, result.seed, self.say,
                              lambda: "{:,} responses".format(sum(
                                  len(client.times) for client in clients)))
            sleeper = Client(SLEEPER, store, self.history, result.seed)
            try:
                self.play(cluster, nemesis, clients, sleeper)
                checks.write_all(cluster, store)
                checks.renewed(cluster)
                checks.remembered(store, sleeper)
                checks.read_all(cluster, store, self.history)
                checks.nothing_lost(
                    checks.same_state(cluster, store, clients), clients)
            except AssertionError as error:
                result.fell = str(error)
            self.judge()
            self.spoil(cluster)
            result.kills = cluster.kills
            result.leftovers = cluster.leftovers.counts
        result.faults = nemesis.counts
        result.calls = sum((client.outcomes for client in clients),
                           collections.Counter())
        result.answers = sorted(when - result.began for client in clients
                                for when in client.times)
        if not result.fell and not result.undecided:
            shutil.rmtree(self.directory)
        result.seconds = time.monotonic() - result.began
        return result

    def play(self, cluster, nemesis, clients, sleeper):
        for member in cluster.all():
            cluster.start(member)
        nemesis.calm()
        if self.options.subject == "kv_server":  # No other has sessions.
            sleeper.write_once()
        for client in clients:
            client.start()
        try:
            nemesis.play(self.result.began + self.options.round_seconds)
        finally:
            for client in clients:
                client.stopping.set()
            for client in clients:
                client.join()
        for client in clients:
            if client.error:
                raise client.error

    def judge(self):
        """Asks whether all answers fit into one order."""
        result, path = self.result, self.directory / "history.jsonl"
        checked = check(self.options.raftproof, self.history, path, "--html",
                        self.directory / "history.html")
        result.undecided = checked.undecided
        if checked.violated:
            (self.directory / "lin.txt").write_text(checked.output)
            result.fell = "; ".join(filter(None, (
                result.fell, "the history is not linearizable")))

    def spoil(self, cluster):
        """The last check leaves data with which no member starts: so it is not
        for those that somebody will look at."""
        result = self.result
        if result.fell or result.undecided or self.options.subject != "kv_server":
            return
        if cluster.authority:  # The entry comes in a forged message.
            return
        try:
            checks.stops_at_a_bad_entry(cluster)
        except AssertionError as error:
            result.fell = str(error)
