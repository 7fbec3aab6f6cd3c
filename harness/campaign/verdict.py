"""Compares the campaigns that were planned with those that took place.

Exit codes, the summary and every format of the report take the result from `judge`.
A gap in one slice is only an omission (goals.py), as long as the requested search
took place in others.
"""

import dataclasses
import itertools
import math
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from harness.campaign import (
    acknowledged,
    attempts,
    falls,
    finish,
    goals,
    losses,
    runs,
    wording,
)
from harness.campaign.engines.engine import UNDECIDED
from harness.campaign.store import Store

Record = Mapping[str, Any]
NO_ACTION = "no engine applied an action"
# With fewer runs, a backend counts only as a part of the whole campaign.
BACKEND_RUNS_MIN = 20


@dataclasses.dataclass(frozen=True)
class Verdict:
    failing: dict[str, str]  # The state of each violation that fails the campaign.
    outside: int             # How many of those are outside the fault model.
    known: int               # Other violations that are not fixed.
    doubts: list[str]        # Why the campaign has not earned a pass.
    hides: bool              # Whether a known violation can hide others.

    @property
    def word(self) -> str:
        """A key of wording.VERDICTS."""
        return "red" if self.failing else "unfit" if self.doubts else "green"

    @property
    def sentence(self) -> str:
        parts = [wording.failures(list(self.failing.values()), self.outside)] if self.failing else []
        parts = [*parts, *self.doubts] or ["no new violations"]
        if self.known:
            hides = ", which can hide other bugs with the same signature" * self.hides
            parts.append(f"{wording.count(self.known, 'known violation')} not fixed{hides}")
        return "; ".join(parts)

    @property
    def exit_code(self) -> int:
        return finish.RED if self.failing else finish.UNFIT if self.doubts else finish.GOOD


def failing(night: Sequence[Record], violations: Mapping[str, Record]) -> list[str]:
    """The violations that fail these campaigns, which are in order of time. Those
    of every attempt count, unless the shard's last one acknowledges them."""
    unfixed = {name: record for name, record in violations.items()
               if falls.state(record) != falls.FIXED}
    found: set[str] = set()
    judged: set[str] = set()
    for chain in attempts.by_last_attempt(night):
        # A killed campaign has only the names of what it found.
        failed = {name for run in chain for name in run.get("failing", run["fell"])}
        excused = {name for run in chain for name in run.get("excused", ())}
        listed = chain[-1].get("acknowledged", ())
        for name, record in unfixed.items():
            names = {name, *falls.former_names(record)}
            # The mode `pr` fails if an acknowledged violation has become more frequent.
            if acknowledged.is_listed(record, listed) and not names & {*chain[-1].get("failing", ())}:
                judged.add(name)
            elif names & failed:
                found.add(name)
            elif names & excused:
                judged.add(name)
    # The others come from a merged store, or were found just before a kill.
    went_outside = any(run.get("outside") for run in night)
    return [name for name, record in unfixed.items() if name in found or (
        name not in judged and (record["inside_atlas"] or went_outside or not record["told"]))]


def ranges(numbers: list[int]) -> str:
    """Sorted numbers, like `1, 3-9`."""
    groups = [[number for _, number in group] for _, group in
              itertools.groupby(enumerate(numbers), lambda pair: pair[1] - pair[0])]
    parts = [f"{group[0]}" + f"-{group[-1]}" * (len(group) > 1) for group in groups]
    return ", ".join([*parts[:10], *["..."] * (len(parts) > 10)])


def gaps_in_the_plan(last: list[Record], planned: Collection[int], fails: bool) -> Iterator[str]:
    def subject(shards: list[Record]) -> str:
        numbers = sorted(run["shard"][0] for run in shards)
        return "the campaign" if len(planned) == 1 else f"shard{'s' * (len(numbers) > 1)} {ranges(numbers)}"

    if missing := sorted(set(planned) - {run["shard"][0] for run in last}):
        yield (f"only {len(planned) - len(missing)} of {len(planned)} shards are in the store "
               f"(missing: {ranges(missing)})")
    for how, why in ((runs.UNFINISHED, "killed, or still running"), (runs.INTERRUPTED, "interrupted")):
        if shards := [run for run in last if run["how"] == how]:
            yield f"{subject(shards)} did not finish ({why})"
    has_search = any(run["searched"] for run in last)
    unsearched = [run for run in last if not run["searched"] and (run["how"] == runs.DONE or not has_search)]
    if (ended := [run for run in unsearched if run["fell"]]) and not fails:
        yield f"known violations ended the search of {subject(ended)} at its start"
    if idle := [run for run in unsearched if not run["fell"]]:
        yield NO_ACTION if idle == last else f"{NO_ACTION} in {subject(idle)}"


def tolerated(made: int, is_backend: bool) -> float:
    """How many runs known violations may end. A pass has to show that this is the
    minority: by 2 standard errors, or with a share of at most a quarter."""
    if is_backend or not made:
        return made / 2 if made >= BACKEND_RUNS_MIN else math.inf
    return max(made / 2 - math.sqrt(made), made / 4)


def hidden_by(last: list[Record], known: Collection[str]) -> Iterator[str]:
    """A run ends at its first violation, so it tests nothing after that."""
    backends: dict[str, Any] = {}
    for run in last:
        # A subject's search continues after a known violation.
        if not run["until_violation"] and "subject" not in run["build"]:
            for name, more in run["clusters"].items():
                runs.add_clusters(backends, "", more)
                runs.add_clusters(backends, f" of the {name}", more)
    for where, total in backends.items():
        ended = {name: times for name, times in total["ended"].items() if name in known}
        if sum(ended.values()) > tolerated(total["runs"], is_backend=bool(where)):
            yield (f"known violations ended {sum(ended.values()):,} of {total['runs']:,} runs{where}, so "
                   f"the rest was not searched; fix {max(ended, key=lambda name: ended[name])} first")
            return


def gaps_in_the_results(last: list[Record], damaged: Collection[str]) -> Iterator[str]:
    if any(run.get("why") == runs.FULL_DISK for run in last):
        yield "the store cannot be written"
    if damaged := {*damaged, *(name for run in last for name in run.get("damaged", ()))}:
        yield wording.damage(damaged)
    if not last:
        yield "the store has no campaign"
    elif attempts.ci_run() and last[-1]["ci_run"] != attempts.ci_run():
        yield "no campaign started in this CI run, so these results are older"


def defects_of(last: list[Record]) -> Iterator[str]:
    if died := {name for run in last for name, row in run["engines"].items() if row["died"]}:
        yield f"an engine failed: {', '.join(sorted(died))}"
    yield from sorted({f"engine {name}: {why}" for run in last
                       for name, why in run["inconclusive"].items() if name not in died})
    undecided, histories = sum(run["undecided"] for run in last), sum(runs.total(run, "histories") for run in last)
    # Releases before 0.8.0 counted only the undecided ones.
    if 2 * undecided > histories > 0:
        yield f"{UNDECIDED}: {undecided:,} of {histories:,}"
    left_out = goals.LeftOut(last)
    if never := sorted({gap.goal for gap in left_out.required()}):
        yield (f"{wording.count(len(never), 'required coverage goal')} "
               f"not reached: {', '.join(never)}")
    for setting, reason in left_out.ineffective().items():
        yield f"{setting} cannot take effect: {reason}"


def judge(store: Store, night: Sequence[Record], stored: Collection[Record], own: bool = False) -> Verdict:
    """`night` has the attempts to judge, oldest first, and `stored` all campaigns.
    With `own` it is one shard that has just ended, which needs no others. Otherwise
    damage counts if any command has found it since the shards began."""
    violations, last = store.falls(), attempts.last_of_each_shard(night)
    lost = [name for name in losses.lost_in(store, stored, violations)
            if not any(losses.is_settled(name, violations.get(name), run) for run in last)]
    names = [run["campaign"] for run in night]
    states = {name: falls.state(violations[name], names) for name in failing(night, violations)}
    known = {name for name, record in violations.items()
             if name not in states and falls.state(record) != falls.FIXED}
    damaged = store.damaged | (
        set() if own else store.damaged_since(min((run["began"] for run in last), default=0)))
    doubts = list(gaps_in_the_results(last, damaged))
    if lost := [name for name in lost if name not in states]:
        doubts.append(losses.describe(store, lost))
    hides = not any("subject" in run["build"] for run in last)
    for shards in (campaigns := attempts.campaigns_of(last)):
        planned = shards[0]["shard"][:1] if own else range(1, shards[0]["shard"][1] + 1)
        hidden = list(hidden_by(shards, known))
        hides &= not hidden
        which = f"in campaign {shards[0]['campaign']}, " * (len(campaigns) > 1)
        doubts += (which + doubt for doubt in
                   (*defects_of(shards), *gaps_in_the_plan(shards, planned, bool(states)), *hidden))
    return Verdict(states, sum(not violations[name]["inside_atlas"] for name in states),
                   len(known), doubts, hides)
