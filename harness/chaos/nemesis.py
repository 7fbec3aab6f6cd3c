"""Plays a schedule on a cluster."""

import collections
import heapq
import time

from harness.chaos.faults import FAULTS
from harness.chaos.schedule import CALM, steps
from raft.example.kv_server.processes import await_that

CHECK_SECONDS = 0.1


class Nemesis:
    """`say(line)` hears of everything that is done; `progress()` is what to say
    of the clients."""

    def __init__(self, cluster, options, seed, say, progress):
        self.cluster = cluster
        weights = {name: FAULTS[name].weight for name in options.faults}
        self.steps = steps(seed, weights, options.pace)
        self.say = say
        self.progress = progress
        self.ends = []  # A heap: (when, number, what ends the fault).
        self.counts = collections.Counter()

    def play(self, end):
        """Until a time, and then calms the cluster down."""
        while (left := end - time.monotonic()) > 0:
            step = next(self.steps)
            self.wait(min(step.pause, left))
            if step.fault == CALM:
                self.calm()
            else:
                self.strike(step)
        self.calm()

    def strike(self, step):
        fault = FAULTS[step.fault]
        lasts = step.lasts * fault.seconds
        done = fault.strike(self.cluster, step.seed)
        if done is None:
            return
        said, end = done
        self.counts[step.fault] += 1
        self.say(f"{step.number:4}  {said}" +
                 (f" for {lasts:.1f} s" if end else ""))
        if end:
            heapq.heappush(self.ends,
                           (time.monotonic() + lasts, step.number, end))

    def wait(self, seconds):
        """Ends what is over meanwhile, and looks after the processes."""
        until = time.monotonic() + seconds
        while True:
            while self.ends and self.ends[0][0] <= time.monotonic():
                heapq.heappop(self.ends)[2]()
            self.cluster.check()
            left = until - time.monotonic()
            if left <= 0:
                return
            time.sleep(min(left, CHECK_SECONDS))

    def calm(self):
        """Ends all faults. Then somebody must lead."""
        while self.ends:
            heapq.heappop(self.ends)[2]()
        kills = sum(self.cluster.kills.values())
        self.say(f"      heal all faults and wait for a leader; {kills} kills "
                 f"and {self.progress()} so far")

        def quiet():
            self.cluster.check()
            return self.cluster.leads()
        await_that("a leader after all faults are healed", quiet)
