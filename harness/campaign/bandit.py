"""Shares the time out among engines by what each found lately.

Every engine gets a floor, so that none starves: what it covers may begin to
grow again. The rest goes to those whose cover grew fastest in their last
slices, in parts of itself, so that engines with small and large covers compare;
and beside all others at that time, for in the first minutes all is new to
whoever comes first.

An engine may also have a reserved part of the time. It runs whenever another
engine's slice would leave it with less.
"""

FLOOR = 0.25   # Of the time, for all floors together.
FADES = 0.7    # What a slice counts for when the next one of its engine ends.
FALL = 0.5     # A new fall counts as if the cover had grown by half.
PACE = 0.3     # What a slice counts for in the pace of all.
RESERVED = 0.9  # Of the time at most, for all reserved parts together.


class Shares:
    """`floors_only` are engines that get no more than their floor. `reserved`
    has the parts of the time that some get in any case; those in `on_average`
    may fall below theirs for a while."""

    def __init__(self, names, floors_only=(), reserved=None, on_average=()):
        self.names, self.floors_only = list(names), set(floors_only)
        reserved = reserved or {}
        excess = max(sum(reserved.values()) / RESERVED, 1)
        self.reserved = {name: part / excess for name, part in reserved.items()}
        self.unreserved = 1 - sum(self.reserved.values())
        self.on_average = set(on_average)
        self.pace = None  # How fast all grow now, per second.
        self.grown = dict.fromkeys(names, 0.0)
        self.seconds = dict.fromkeys(names, 0.0)
        self.owed = dict.fromkeys(names, 0.0)
        self.spent = dict.fromkeys(names, 0.0)  # Running slices count in full.

    def rates(self):
        """How fast each grew lately, in parts of the pace of all. Whoever had
        no slice yet is taken to be as fast as the fastest."""
        rates = {name: self.grown[name] / self.seconds[name]
                 for name in self.names if self.seconds[name]}
        most = max(rates.values(), default=0) or 1
        return {name: 0 if name in self.floors_only else rates.get(name, most)
                for name in self.names}

    def shares(self):
        """What part of the time each is to get; together 1."""
        earned, raised = self.earned(), {}
        while True:  # Raising one share lowers the others, maybe too far.
            scale = (1 - sum(raised.values())) / (
                1 - sum(earned[name] for name in raised))
            low = {name: part for name, part in self.reserved.items()
                   if name not in raised and earned[name] * scale < part}
            if not low:
                return {name: raised.get(name, share * scale)
                        for name, share in earned.items()}
            raised |= low

    def dues(self, seconds):
        """Each engine's share of the remaining `seconds`, with what it is owed."""
        return {name: self.owed[name] + share * seconds
                for name, share in self.shares().items()}

    def allowance(self, name, seconds):
        """How much of the remaining `seconds` the engine can take without
        cutting into the reserved parts of the others."""
        total = sum(self.spent.values()) + seconds
        return seconds - sum(max(part * total - self.spent[other], 0)
                             for other, part in self.reserved.items()
                             if other != name)

    def earned(self):
        """The shares without the reserved parts."""
        rates, count = self.rates(), len(self.names)
        if not any(rates.values()):  # As is usual with an old store.
            rates = {name: int(name not in self.floors_only) for name in rates}
        whole = sum(rates.values())
        if not whole:
            return dict.fromkeys(self.names, 1 / count)
        return {name: FLOOR / count + (1 - FLOOR) * rate / whole
                for name, rate in rates.items()}

    def next(self, lengths):
        """Whose slice is next. `lengths` has the seconds that a slice would
        take, for each engine that can have one."""
        name = max(lengths, key=lambda name: self.owed[name])
        total = sum(self.spent.values()) + lengths[name]
        name = next((other for other, part in self.reserved.items()
                     if other in lengths and other not in self.on_average
                     and self.spent[other] < part * total), name)
        self.charge(name, lengths[name])
        return name

    def charge(self, name, seconds):
        for other, share in self.shares().items():
            self.owed[other] += share * seconds
        self.owed[name] -= seconds
        self.spent[name] += seconds

    def add(self, name, seconds, grown, falls, planned=None):
        """What a slice has found, and how long it took instead of `planned`."""
        self.charge(name, seconds - (planned or seconds))
        rate = (grown + FALL * falls) / max(seconds, 0.1)
        self.pace = rate if self.pace is None else (
            PACE * rate + (1 - PACE) * self.pace)
        relative = rate / self.pace if self.pace else 0
        self.grown[name] = self.grown[name] * FADES + relative * seconds
        self.seconds[name] = self.seconds[name] * FADES + seconds
