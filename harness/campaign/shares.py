"""The engines' shares of the time: one table of weights."""

import collections
from collections.abc import Collection, Iterable, Mapping

from harness.campaign.engines import targets
from harness.campaign.engines.engine import Engine

STRATEGIES, CLUSTER_FUZZERS, OTHER_FUZZERS = "strategies", "cluster fuzzers", "other fuzzers"
# The selected engines of a group divide its weight.
WEIGHTS = {
    "calls": 80,  # As much as a state machine's other engines together.
    "mixed": 40,
    "node": 35,
    "server": 20,
    "explore": 3,
    "rapidcheck": 2,
    "properties": 2,
    "harness_properties": 2,
    CLUSTER_FUZZERS: 10,
    OTHER_FUZZERS: 10,
    "guided": 40,
    STRATEGIES: 20,
}
FIRST_TURNS = 0.25  # Every engine is due within this part of a campaign.


def group_of(engine: Engine) -> str:
    if engine.target:
        return CLUSTER_FUZZERS if targets.runs_clusters(engine.target) else OTHER_FUZZERS
    return engine.name if engine.name in WEIGHTS else STRATEGIES


def weights_of(engines: Collection[Engine]) -> dict[str, float]:
    sizes = collections.Counter(map(group_of, engines))
    return {engine.name: engine.weight or WEIGHTS[group_of(engine)] / sizes[group_of(engine)]
            for engine in engines}


class Shares:
    """Divides `seconds`, the time of all cores, among the engines that have work left."""

    def __init__(self, weights: Mapping[str, float], seconds: float) -> None:
        self.weights, self.seconds = dict(weights), seconds
        self.spent = dict.fromkeys(weights, 0.0)  # A running slice counts in full.
        self.active = set(weights)

    def retire(self, names: Iterable[str]) -> None:
        """These engines have nothing left to do."""
        self.active.difference_update(names)

    def shares(self) -> dict[str, float]:
        """Each active engine's part of the time. The parts add up to 1."""
        total = sum(self.weights[name] for name in self.active)
        return {name: weight / total for name, weight in self.weights.items() if name in self.active}

    def dues(self) -> dict[str, float]:
        """The seconds that each active engine has yet to get."""
        seconds = self.seconds - sum(spent for name, spent in self.spent.items() if name not in self.active)
        return {name: share * seconds - self.spent[name] for name, share in self.shares().items()}

    def next(self, lengths: Mapping[str, float]) -> str:
        """Selects one of these engines, and charges the seconds of its slice.

        It takes the slice whose middle is due first. An engine is then as often
        ahead of its share as behind it, whatever the length of its slices.
        """
        shares = self.shares()

        def due_at(name: str) -> float:
            middle = (self.spent[name] + lengths[name] / 2) / shares[name]
            return middle if self.spent[name] else min(middle, FIRST_TURNS * self.seconds)

        name = min(lengths, key=due_at)
        self.spent[name] += lengths[name]
        return name
