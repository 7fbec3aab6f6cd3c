"""Random histories of a node's log, and what must be there after each part.

A history is made by what etcd's server does to its log: saves of entries and
hard states, overwrites of what is not committed, snapshots of its own and of
others. It is cut into lives: in each the log is opened, written and closed.
The steps are those of harness/interop/.
"""

import dataclasses

SIZES = (0, 10, 40, 480, 600, 1600)


@dataclasses.dataclass
class View:
    """What a node is to see of its log."""
    snapshot: tuple = (0, 0)  # Index and term.
    state: tuple = (0, 0, 0)  # Term, vote and commit.
    entries: dict = dataclasses.field(default_factory=dict)  # (term, bytes)

    def lines(self):
        behind = sorted(i for i in self.entries if i > self.snapshot[0])
        return ["snapshot {} {}".format(*self.snapshot),
                "state {} {} {}".format(*self.state),
                *("entry {} {} {}".format(i, *self.entries[i])
                  for i in behind)]


def write(log, index, entry):
    """An entry replaces what stands at and after its index."""
    for old in [i for i in log if i >= index]:
        del log[old]
    log[index] = entry


class History:
    """Draws a history step by step, and knows what each one leaves."""

    def __init__(self, random, crashes=True, installs=True):
        self.random = random
        self.crashes = crashes    # Lives may end with one.
        self.installs = installs  # Snapshots that the log does not lead to.
        self.term, self.vote, self.commit = 1, 1, 0
        self.last = 0
        self.log = {}      # What is there, by index: term and bytes.
        self.written = []  # All entries as they were written.
        self.snapshot = (0, 0)
        self.newest = (0, 0)  # The same of their files: one has no record.
        self.last_state = (0, 0, 0)  # That was written.

    def state(self):
        """The state to be written; nothing where it is as it was."""
        state = (self.term, self.vote, self.commit)
        if state == self.last_state:
            return "0 0 0"
        self.last_state = state
        return "{} {} {}".format(*state)

    def save(self, first, count):
        """Writes entries and the state, which may commit some of them."""
        size = self.random.choice(SIZES)
        for index in range(first, first + count):
            write(self.log, index, (self.term, size))
            self.written.append((index, (self.term, size)))
        self.last = first + count - 1
        if self.random.randint(0, 1):
            self.commit = self.random.randint(self.commit, self.last)
        return f"save {first} {count} {self.term} {size} {self.state()}"

    def append(self):
        return [self.save(self.last + 1, self.random.randint(1, 6))]

    def overwrite(self):
        if self.last == self.commit:
            return self.append()
        self.term += 1
        return [self.save(self.random.randint(self.commit + 1, self.last),
                          self.random.randint(1, 4))]

    def vote_or_commit(self):
        if self.random.randint(0, 1):
            self.term += 1
            self.vote = self.random.randint(0, 3)
        else:
            self.commit = self.random.randint(self.commit, self.last)
        return [f"save 0 0 0 0 {self.state()}"]

    def own_snapshot(self):
        if self.commit <= self.newest[0]:
            return self.append()
        index = self.random.randint(self.newest[0] + 1, self.commit)
        self.snapshot = self.newest = (index, self.log[index][0])
        steps = ["snapshot {} {}".format(*self.snapshot)]
        if self.random.randint(0, 1):
            steps.append(f"release {index}")
        return steps

    def install(self):
        """A leader's snapshot: ahead of the log, or instead of its end."""
        if not self.installs:
            return self.append()
        return [self.snapshot_of_leader(), f"save 0 0 0 0 {self.state()}"]

    def snapshot_of_leader(self):
        self.term += 1
        if self.commit < self.last and self.random.randint(0, 2):
            index = self.random.randint(self.commit + 1, self.last)
        else:
            index = self.last + self.random.randint(1, 9)
        self.snapshot = self.newest = (index, self.term)
        self.last = self.commit = index
        self.log = {}
        return "snapshot {} {}".format(*self.snapshot)

    def crash(self):
        """The node dies between two steps that belong together."""
        if self.installs and not self.random.randint(0, 2):
            return [self.snapshot_of_leader()]
        if self.commit <= self.newest[0]:
            return []
        index = self.random.randint(self.newest[0] + 1, self.commit)
        self.newest = (index, self.log[index][0])
        return ["orphan {} {}".format(*self.newest)]

    def life(self):
        """Returns the steps of one, without opening and closing."""
        kinds = [self.append, self.overwrite, self.vote_or_commit,
                 self.own_snapshot, self.install]
        steps = []
        for _ in range(self.random.randint(1, 12)):
            kind, = self.random.choices(kinds, (6, 3, 3, 2, 1))
            steps += kind()
        if self.crashes and not self.random.randint(0, 3):
            steps += self.crash()
        return steps

    def view(self):
        return View(self.snapshot, self.last_state, dict(self.log))

    def view_of_etcd(self):
        """The same of a reader that takes the newest file for the snapshot, and
        for whom neither a snapshot nor an entry up to there drops what was
        written before."""
        log = {}
        for index, entry in self.written:
            if index > self.newest[0]:
                write(log, index, entry)
        return View(self.newest, self.last_state, log)
