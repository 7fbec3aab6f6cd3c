"""The figures in the output of a libFuzzer process, which may still be running."""

import dataclasses
import re

STATUS = re.compile(r"^#(\d+)\s+(\w+)\s+(?:cov: (\d+) )?(?:ft: (\d+))?", re.MULTILINE)
UNITS = re.compile(r"^stat::number_of_executed_units: *(\d+)", re.MULTILINE)
# A cluster target prints these (harness/fuzz/counts.h).
REPLAYED = re.compile(r"^replayed (\d+) inputs$", re.MULTILINE)
COUNTS = (r"searched (?P<runs>\d+) schedules, (?P<actions>\d+) actions, "
          r"(?P<seconds>[\d.]+) CPU s$")
SEARCHED = re.compile(f"^{COUNTS}", re.MULTILINE)
SEARCHED_SO_FAR = re.compile(f"^(?:so far )?{COUNTS}", re.MULTILINE)


@dataclasses.dataclass
class Figures:
    replays: int = 0  # Of the corpus.
    runs: int = 0  # Of new inputs.
    actions: int = 0  # Of those runs, in a cluster target.
    edges_before: int = 0  # After the replays.
    edges: int = 0
    features_before: int = 0
    features: int = 0


def figures_of(log: str) -> Figures:
    figures, executed, loaded = Figures(), 0, None
    for number, event, edges, features in STATUS.findall(log):
        executed = int(number)
        figures.edges, figures.features = int(edges or 0), int(features or 0)
        if loaded is None:
            figures.edges_before, figures.features_before = figures.edges, figures.features
            loaded = executed if event == "INITED" else None
    if units := UNITS.search(log):
        executed = int(units[1])
    figures.replays = executed if loaded is None else loaded
    figures.runs = executed - figures.replays
    # libFuzzer also counts the inputs that a target skips or refuses.
    if replayed := REPLAYED.search(log):
        figures.replays = int(replayed[1])
        runs, actions, _ = [(0, 0, 0), *SEARCHED_SO_FAR.findall(log)][-1]
        figures.runs, figures.actions = int(runs), int(actions)
    return figures
