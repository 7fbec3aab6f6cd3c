"""Clients that write all the time, and remember what was acknowledged."""

import itertools
import threading
import time

from ci.checks.compat.cluster import Cluster, require

CLIENTS = 4
PAUSE_SECONDS = 0.005  # Between the writes of a client, to keep the store small.


class Writers:
    """Each write has a key of its own, and goes to the members in turn."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.attempted: dict[str, str] = {}
        self.acknowledged: dict[str, str] = {}
        self.stopping = threading.Event()
        self.threads = [threading.Thread(target=self.write, args=(client,))
                        for client in range(CLIENTS)]

    def __enter__(self) -> "Writers":
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stopping.set()
        for thread in self.threads:
            thread.join()

    def write(self, client: int) -> None:
        for number in itertools.count():
            if self.stopping.is_set():
                return
            time.sleep(PAUSE_SECONDS)
            members = self.cluster.running()
            if not members:
                continue
            key, value = f"/w/{client}/{number}", f"{number} of {client}"
            self.attempted[key] = value
            answer = self.cluster.ask(members[number % len(members)], "PUT",
                                      key, value)
            if answer and answer[0] == 204:
                self.acknowledged[key] = value

    def verify(self) -> None:
        """Each running member has every acknowledged write and no foreign one."""
        acknowledged = self.acknowledged.copy()
        require(acknowledged, "no write was acknowledged")
        for member in self.cluster.running():
            self.cluster.catch_up(member)
            stored = {pair["key"]: pair["value"]
                      for pair in self.cluster.pairs(member)
                      if pair["key"].startswith("/w/")}
            lost = sorted(acknowledged.items() - stored.items())
            require(not lost, f"member {member} lost {len(lost)} acknowledged "
                              f"writes, such as {lost[:3]}")
            foreign = sorted(stored.items() - self.attempted.copy().items())
            require(not foreign, f"member {member} has pairs that no client "
                                 f"wrote, such as {foreign[:3]}")
