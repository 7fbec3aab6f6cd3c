"""Clients that use a cluster while it is under fire."""

import collections
import random
import threading

KEYS = 4  # Few, so that clients meet.


class Client(threading.Thread):
    """Writes, reads and compares, one call after the other. Some writes are to
    keys of its own, each written once: none of those that were acknowledged may
    be missing in the end."""

    def __init__(self, number, store, history, seed):
        super().__init__(daemon=True)
        self.number = number
        self.store = store
        self.history = history
        self.random = random.Random(f"{seed}/client {number}")
        self.stopping = threading.Event()
        self.sequence = 0
        self.seen = {}
        self.outcomes = collections.Counter()
        self.responses = 0
        self.once = {}   # Keys of its own, and what became of the write.
        self.error = None  # What has ended it before its time.

    def run(self):
        try:
            while not self.stopping.is_set():
                key = self.random.randrange(KEYS)
                does = self.random.choice(["r", "r", "w", "cas", "cas", "once"])
                if does == "cas" and (self.seen.get(key) is None
                                      or not self.store.compares):
                    does = "w"
                if does == "once":
                    self.write_once()
                else:
                    self.call(key, does)
        except Exception as error:
            self.error = error

    def call(self, key, does):
        self.sequence += 1
        value = f"{self.number}.{self.sequence}"
        expected = self.seen.get(key)
        argument, new = (expected, value) if does == "cas" else (value, None)
        began = self.history.begin()
        state, seen = self.store.call(self, does, key, argument, new)
        self.history.record(self.number, key, does, began, state, argument, new,
                            seen)
        self.note(does, state)
        if state == "ok":
            self.seen[key] = seen if does == "r" else value
        elif state == "fail":
            self.seen.pop(key)  # What it was compared with is gone.

    def write_once(self):
        self.sequence += 1
        value = f"{self.number}.{self.sequence}"
        state = self.store.create(self, value)
        self.once[value] = state
        self.note("once", state)

    def note(self, does, state):
        self.outcomes[does, state] += 1
        self.responses += state != "unknown"
