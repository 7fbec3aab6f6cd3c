"""One line for each engine, column and list that the report's page names."""

from collections.abc import Iterable

from harness.campaign import goals

ENGINES = {
    "calls": "Calls the state machine alone, without a cluster.",
    "mixed": "Simulates clusters under random faults, and draws a strategy for each run.",
    "guided": "Simulates clusters, and mostly varies earlier runs that reached a rare coverage goal.",
    "node": "Simulates clusters of the threaded node, with its threads, files and state machine.",
    "server": "Runs whole servers with their clients, under faults and steady load.",
    "rapidcheck": "Generates sequences of actions with RapidCheck.",
    "explore": "The model checker. It tries every order of the events in a small cluster.",
    "properties": "Runs the properties of the library's unit tests with fresh seeds.",
    "harness_properties": "Runs the properties of the harness's unit tests with fresh seeds.",
}
COLUMNS = {
    "Seconds": "The time that the engine had, on all cores together.",
    "Runs": "A run is one simulated cluster from its start, one input of a fuzzer, or one case of a property.",
    "Actions": "An action is one simulated event, such as a message delivery, a clock tick, a client request or "
               "a crash.",
    "New features": "The abstract states, or for a fuzzer the paths in the code, that no earlier run in this "
                    "store had reached.",
    "Corpus replays": "The stored inputs that a fuzzer ran again before it made new ones.",
    "Edges": "The branches of the code that a fuzzer's inputs have taken.",
}
# By the start of a title of `goals.lists`.
LISTS = {
    goals.NOT_REACHED: "Events that testing should trigger, and that no run did.",
    "Ignored or not checked": "Invariants that an option turned off, or that the tested code gives no means to check.",
    "Checks that need": "These checks had nothing to judge.",
    "Incomplete models": "The model checker stopped before it had seen all their states.",
    "Incomplete fuzz targets": "They only replayed stored inputs.",
    goals.STILL_SEARCHING: "The time limit stopped these engines in the middle of their turn, which is normal.",
    goals.NOT_RUN: "A longer campaign, or the option --engines, adds them.",
}


def of_engine(name: str) -> str:
    if "_fuzz" in name:
        return f"A fuzzer that mutates the inputs of the target {name.partition('-')[0]}, guided by code coverage."
    return ENGINES.get(name, f"Simulates clusters under faults that the strategy {name} selects.")


def of_engines(names: Iterable[str]) -> list[tuple[str, str]]:
    return [(name, of_engine(name)) for name in names]


def of_list(title: str) -> str:
    """Empty for a title that explains itself."""
    return next((line for start, line in LISTS.items() if title.startswith(start)), "")
