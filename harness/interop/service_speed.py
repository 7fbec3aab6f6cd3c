"""Our key-value service beside etcd: three processes each on one machine and
one disk, loaded in turns. Each is driven by its own client."""

import collections
import contextlib
import dataclasses
import json
import os
import pathlib
import statistics
import subprocess

from harness.interop.mixed_clusters import Cluster, await_that

CLIENTS = (1, 8, 64, 512)
ETCD_CONNECTIONS = (1, 2, 8, 64)
TUNING_SECONDS = 1
VALUE = "v" * 100
TICK = os.sysconf("SC_CLK_TCK")
SYNC = "etcd_disk_wal_fsync_duration_seconds"
ROW = "{:<28} {:>9} {:>9} {:>6}  {}"


def request(method, target, body):
    return (f"{method} {target} HTTP/1.1\r\nHost: localhost\r\n"
            f"Content-Length: {len(body)}\r\n\r\n{body}")


class Ours(Cluster):
    put = request("PUT", "/########", VALUE)
    get = request("GET", "/########", "")

    def load_command(self, deed):
        """The client's last arguments, and its input."""
        return (), getattr(self, deed)

    def syncs(self):
        """How many its leader has made, and how many seconds they took."""
        text = self.ask(self.leader(), "GET", "/-/metrics")[2].decode()
        return [float(text.partition(f"\n{SYNC}_{part} ")[2].split()[0])
                for part in ("count", "sum")]


class Etcds(Cluster):
    connections = 1  # That the clients share.

    def load_command(self, deed):
        return (deed, str(self.connections)), ""

    def start(self, member):
        url = f"http://127.0.0.1:{self.ports[member]}"
        with open(self.log(member), "ab") as log:
            self.processes[member] = subprocess.Popen(
                [self.server, "--name", f"m{member}", "--data-dir",
                 self.directory / str(member), "--listen-client-urls", url,
                 "--advertise-client-urls", url, "--listen-peer-urls",
                 self.peers[member], "--initial-advertise-peer-urls",
                 self.peers[member], "--initial-cluster",
                 ",".join(f"m{i}={peer}" for i, peer in self.peers.items()),
                 "--log-level", "error"],
                stdout=log, stderr=log, stdin=subprocess.DEVNULL)

    def leader(self, other_than=None):
        def find():
            for member in self.processes:
                answer = self.ask(member, "POST", "/v3/maintenance/status",
                                  "{}")
                status = json.loads(answer[2]) if answer else {}
                leader = status.get("leader", "0")
                if leader == status.get("header", {}).get("member_id", "0"):
                    return leader != "0" and member
            return None
        return await_that("etcd has a leader", find)


def cpu_seconds(cluster):
    """Of all its processes, by the names of their threads."""
    used = collections.Counter()
    for process in cluster.processes.values():
        for thread in pathlib.Path(f"/proc/{process.pid}/task").iterdir():
            name, fields = (thread / "stat").read_text()[:-1].rsplit(")", 1)
            fields = fields.split()
            used[name.partition("(")[2]] += int(fields[11]) + int(fields[12])
    return {name: ticks / TICK for name, ticks in used.items()}


@dataclasses.dataclass
class Load:
    """What came of one, or the medians of several. Times are in ms."""
    rate: float  # Answers per second.
    median: float
    late: float  # 99 % came within that.
    cpu: float   # Of all processes, µs for an answer.


class Side:
    """One of the two, and what was measured of it for a row."""

    def __init__(self, cluster, program):
        self.cluster = cluster
        self.program = program
        self.loads = []
        self.threads = collections.Counter()

    def load(self, deed, clients, seconds):
        port = self.cluster.ports[self.cluster.leader()]
        before = cpu_seconds(self.cluster)
        arguments, text = self.cluster.load_command(deed)
        done = subprocess.run(
            (self.program, str(port), str(clients), str(seconds), *arguments),
            check=True, input=text, text=True, stdout=subprocess.PIPE)
        used = {name: now - before.get(name, 0)
                for name, now in cpu_seconds(self.cluster).items()}
        self.threads.update(used)
        rate, median, late = map(float, done.stdout.split())
        self.loads.append(Load(rate, median, late, sum(used.values())
                               / (rate * seconds) * 1e6))

    def medians(self):
        columns = zip(*map(dataclasses.astuple, self.loads))
        return Load(*map(statistics.median, columns))

    def shares(self):
        """The threads that take most, in words."""
        total = sum(self.threads.values()) or 1
        return ", ".join(f"{name} {used / total:.0%}" for name, used
                         in self.threads.most_common(5))


def tune_etcd(side, deed, clients):
    """Selects the number of connections that costs etcd the least CPU time."""
    costs = {}
    for connections in ETCD_CONNECTIONS:
        if connections <= clients:
            side.cluster.connections = connections
            side.load(deed, clients, TUNING_SECONDS)
            costs[connections] = side.loads[-1].cpu
    side.cluster.connections = min(costs, key=costs.get)
    print(f"etcd's client uses {side.cluster.connections} of up to "
          f"{max(costs)} connections")


def aims(clients, ours, etcds, bare):
    """What is wanted of puts: in words, whether it is so, and a number."""
    times = ours.rate / etcds.rate
    if clients == 1:
        yield "at least etcd's throughput", times >= 1, times
    if clients >= 64:
        yield ("5 times etcd's throughput, or 0.8 puts per client per fsync",
               times >= 5 or ours.rate >= 0.8 * clients * bare, times)
    late = ours.late / etcds.late
    yield "at most half of etcd's p99 latency", late <= 0.5, late
    cpu = ours.cpu / etcds.cpu
    share = 8 if clients >= 64 else 4
    yield f"at most 1/{share} of etcd's CPU time", cpu <= 1 / share, cpu


def number(value):
    return f"{value:.0f}" if value >= 100 else f"{value:.1f}"


def row(what, ours, etcds, rest=""):
    print(ROW.format(what, number(ours), number(etcds),
                     f"{ours / etcds:.2f}", rest), flush=True)


def measure(sides, deed, clients, rounds, seconds):
    """Prints four rows; returns the medians of both sides."""
    for side in sides:
        side.loads.clear()
        side.threads.clear()
    for _ in range(rounds):
        for side in sides:
            side.load(deed, clients, seconds)
    ours, etcds = (side.medians() for side in sides)
    row(f"{deed}s/s, {clients} clients", ours.rate, etcds.rate,
        f"kv_server: {sides[0].shares()}")
    row("  median latency (ms)", ours.median, etcds.median)
    row("  p99 latency (ms)", ours.late, etcds.late)
    row("  CPU per request (µs)", ours.cpu, etcds.cpu)
    return ours, etcds


def compare(programs, folder, rounds, seconds):
    """Prints the medians of so many rounds, in which both take turns, and then
    what was wanted. `programs`: kv_server, etcd, kv_load, etcd_load and
    wal_bench."""
    server, etcd, our_client, etcds_client, wal = programs
    judged = []
    print(ROW.format("", "kv_server", "etcd", "ratio", "CPU by thread"))
    with contextlib.ExitStack() as stack:
        sides = []
        for kind, program, client in ((Ours, server, our_client),
                                      (Etcds, etcd, etcds_client)):
            place = folder / kind.__name__
            place.mkdir()
            sides.append(Side(stack.enter_context(kind(program, place, 3)),
                              client))
        for clients in CLIENTS:
            bare = float(subprocess.check_output((wal, folder / "bare")))
            tune_etcd(sides[1], "put", clients)
            count, took = sides[0].cluster.syncs()
            ours, etcds = measure(sides, "put", clients, rounds, seconds)
            now, spent = sides[0].cluster.syncs()
            puts = sum(load.rate for load in sides[0].loads) * seconds
            print(f"  kv_server: {puts / (now - count):.1f} puts per fsync, "
                  f"{(spent - took) / (now - count) * 1e3:.2f} ms per fsync; "
                  f"raw fsync: {1e3 / bare:.2f} ms")
            judged += [("puts", clients, *aim)
                       for aim in aims(clients, ours, etcds, bare)]
        for clients in CLIENTS:
            tune_etcd(sides[1], "get", clients)
            ours, etcds = measure(sides, "get", clients, rounds, seconds)
            cpu = ours.cpu / etcds.cpu
            judged.append(("gets", clients, "at most 1/5 of etcd's CPU time",
                           cpu <= 1 / 5, cpu))
    for deeds, clients, what, reached, ratio in judged:
        print(f"target {'met' if reached else 'MISSED':<7} {deeds}, {clients} "
              f"clients: {what} (ratio {ratio:.2f})")
