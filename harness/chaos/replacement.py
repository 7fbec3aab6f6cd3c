"""A new member takes the place of an old one while all else goes on."""

import random
import threading
import time

LEAVE_SECONDS = 10  # After this a removed member need not have heard of it.
DONE = (200, 204)


class Replacement(threading.Thread):
    """Adds a learner, starts it, promotes it, and removes another member. Each
    step is asked for until it is done, through any number of other faults."""

    def __init__(self, cluster, seed, old=None):
        super().__init__(daemon=True)
        self.cluster = cluster
        self.random = random.Random(seed)
        self.new = max(cluster.processes) + 1
        self.old = old or self.random.choice(cluster.all())
        self.stopping = False
        self.step = ""  # What it waits for.
        self.fell = None

    def run(self):
        try:
            self.replace()
        except AssertionError as error:
            self.fell = str(error)

    def replace(self):
        cluster, members = self.cluster, "/-/members"
        address = cluster.join(self.new)
        if not (self.ask("PUT", f"{members}/{self.new}?learner", address)
                and self.ask("POST", f"{members}/{self.new}/promote")
                and self.ask("DELETE", f"{members}/{self.old}")):
            return
        cluster.forget(self.old)
        end = time.monotonic() + LEAVE_SECONDS
        while cluster.runs(self.old) and time.monotonic() < end:
            time.sleep(0.1)
        cluster.kill(self.old)

    def ask(self, method, target, body=None):
        """Asks until it is done. False if it was stopped before."""
        self.step = f"{method} {target}"
        while not self.stopping:
            for member in self.cluster.all():
                answer = self.cluster.ask(member, method, target,
                                          body and body.encode(), patience=3)
                if answer and answer[0] in DONE:
                    return True
                if answer:
                    self.step = (f"{method} {target} returned status "
                                 f"{answer[0]}: {answer[2].decode().strip()}")
            time.sleep(0.1)
        return False
