"""One cluster, from one seed, from its first start to the verdict."""

import collections
import itertools
import random
import shutil
import time

from harness.campaign.engines.trials import Goal, Result
from harness.chaos import checks
from harness.chaos.clients import Client
from harness.chaos.history import History, check
from harness.chaos.kv_store import KvStore
from harness.chaos.members import Members
from harness.chaos.mixed import MixedMembers, MixedStore
from harness.chaos.nemesis import Nemesis
from harness.chaos.supervised.outcome import topic_of

SLEEPER = 999_999  # The number of a client that has a session, and writes once.
# Every fourth trial sends its snapshots in chunks, as a large store does.
CHUNKED = ("--snapshot-chunk-bytes", "4096")
SUBJECTS = {"kv_server": (Members, KvStore), "mixed": (MixedMembers, MixedStore)}
LEFTOVERS = ("holes", "torn records", "missing names")
# So many power cuts leave each of them, or the disk forgets too little.
POWER_CUTS_ENOUGH = 500
REQUESTS = {"r": "reads", "w": "writes", "cas": "compare-and-sets",
            "once": "unique writes"}
STATES = {"ok": "that succeeded", "fail": "whose comparison failed",
          "unknown": "with an unknown outcome"}
EVENTS_SHOWN = 20


def set_aside(directory):
    """Renames the files of an earlier failure, which may not happen again."""
    if directory.exists():
        names = (directory.with_suffix(f".{number}") for number in itertools.count(1))
        directory.rename(next(name for name in names if not name.exists()))


class Trial:

    def __init__(self, options, seed, say):
        self.options = options
        self.result = Result(seed)
        self.began = time.monotonic()
        self.events = []
        self.reason = ""  # The checker's.
        self.directory = options.out / str(seed)
        self.told = say
        self.random = random.Random(f"{seed}/power")
        self.history = History()

    def say(self, line):
        self.events.append(f"{time.monotonic() - self.began:7.1f} s {line}")
        self.told(self.events[-1])

    def account(self):
        """The failure, as the reports show it."""
        kind = self.result.signature.partition(":")[0]
        return "\n".join((f"{kind}: {self.result.failure}",
                          *self.events[-EVENTS_SHOWN:], self.reason)).rstrip()

    def forgets(self):
        """Half of all processes lose what is not synced, if faults of both
        kinds are wanted."""
        names = self.options.faults
        if "power" not in names:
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
                     self.options.members, self.forgets,
                     self.options.record) as cluster:
            store = store(cluster)
            clients = [Client(i + 1, store, self.history, result.seed)
                       for i in range(self.options.clients)]
            if self.options.subject == "kv_server" and result.seed % 4 == 0:
                cluster.flags += CHUNKED
            nemesis = Nemesis(cluster, self.options, result.seed, self.say,
                              lambda: "{:,} responses".format(sum(
                                  client.responses for client in clients)))
            sleeper = Client(SLEEPER, store, self.history, result.seed)
            try:
                self.play(cluster, nemesis, clients, sleeper)
                checks.write_all(cluster, store)
                checks.remembered(store, sleeper)
                checks.read_all(cluster, store, self.history)
                checks.nothing_lost(
                    checks.same_state(cluster, store, clients), clients)
            except AssertionError as error:
                result.failure = str(error)
                # What was awaited tells one timeout from another.
                topic = result.failure.partition(";")[0].replace("for: ", "for ")
                result.signature = f"check: {topic_of(AssertionError(topic))}"
            self.judge()
        self.count(cluster, nemesis, clients)
        if not result.failure and not result.undecided:
            shutil.rmtree(self.directory)
        return result

    def count(self, cluster, nemesis, clients):
        calls = sum((client.outcomes for client in clients),
                    collections.Counter())
        self.result.actions = calls.total() + nemesis.counts.total()
        self.result.counts = {
            **{f"{REQUESTS[does]} {STATES[state]}": times
               for (does, state), times in calls.items()},
            **{f"faults: {name}": times
               for name, times in nemesis.counts.items()}}
        if cuts := cluster.kills["power"]:
            self.result.goals = {
                f"{kind} after a power cut":
                Goal(cluster.leftovers.counts[kind], cuts, POWER_CUTS_ENOUGH)
                for kind in LEFTOVERS}

    def play(self, cluster, nemesis, clients, sleeper):
        for member in cluster.all():
            cluster.start(member)
        nemesis.calm()
        if self.options.subject == "kv_server":  # No other has sessions.
            sleeper.write_once()
        for client in clients:
            client.start()
        try:
            nemesis.play(time.monotonic() + self.options.round_seconds)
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
        checked = check(self.options.raftproof, self.history, path, "--json", "--html",
                        self.directory / "history.html")
        result.undecided = checked.undecided
        if checked.violated:
            self.reason = f"The checker's reason: {checked.conflict(self.history)[1]}"
            result.signature = result.signature or "linearizability: conflict"
            result.failure = "; ".join(filter(None, (
                result.failure, "the history is not linearizable")))
