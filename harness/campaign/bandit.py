"""Shares the time out among engines by what each found lately.

Every engine gets a floor, so that none starves: what it covers may begin to
grow again. The rest goes to those whose cover grew fastest in their last
slices, in parts of itself, so that engines with small and large covers compare;
and beside all others at that time, for in the first minutes all is new to
whoever comes first.
"""

FLOOR = 0.25   # Of the time, for all floors together.
FADES = 0.7    # What a slice counts for when the next one of its engine ends.
FALL = 0.5     # A new fall counts as if the cover had grown by half.
PACE = 0.3     # What a slice counts for in the pace of all.


class Shares:
    """`floors_only` are engines that get no more than their floor."""

    def __init__(self, names, floors_only=()):
        self.names, self.floors_only = list(names), set(floors_only)
        self.pace = None  # How fast all grow now, per second.
        self.grown = dict.fromkeys(names, 0.0)
        self.seconds = dict.fromkeys(names, 0.0)
        self.owed = dict.fromkeys(names, 0.0)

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
        rates, count = self.rates(), len(self.names)
        if not any(rates.values()):  # As is usual with an old store.
            rates = {name: int(name not in self.floors_only) for name in rates}
        whole = sum(rates.values())
        if not whole:
            return dict.fromkeys(self.names, 1 / count)
        return {name: FLOOR / count + (1 - FLOOR) * rate / whole
                for name, rate in rates.items()}

    def next(self, seconds, among=None):
        """Whose slice is next, of all or of some; it will take so long."""
        for name, share in self.shares().items():
            self.owed[name] += share * seconds
        name = max(among or self.names, key=lambda name: self.owed[name])
        self.owed[name] -= seconds
        return name

    def add(self, name, seconds, grown, falls):
        """What a slice has found."""
        rate = (grown + FALL * falls) / max(seconds, 0.1)
        self.pace = rate if self.pace is None else (
            PACE * rate + (1 - PACE) * self.pace)
        relative = rate / self.pace if self.pace else 0
        self.grown[name] = self.grown[name] * FADES + relative * seconds
        self.seconds[name] = self.seconds[name] * FADES + seconds
