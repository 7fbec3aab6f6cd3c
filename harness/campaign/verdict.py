"""Compares the campaign that was planned with the one that took place.

Exit codes, the summary and every format of the report take the result from `judge`.
A gap in one slice is only an omission (goals.py), as long as the requested search
took place in others.
"""

import dataclasses
import itertools
import math
from collections.abc import Collection, Iterator
from typing import Any

from harness.campaign import attempts, falls, finish, goals, runs, wording
from harness.campaign.store import Store

Record = dict[str, Any]
NO_ACTION = "no engine applied an action"
# With fewer runs, a backend counts only as a part of the whole campaign.
BACKEND_RUNS_MIN = 20


@dataclasses.dataclass(frozen=True)
class Verdict:
    failing: dict[str, str]  # The state of each violation that fails the campaign.
    outside: int             # How many of those are outside the fault model.
    known: int               # Other violations that are not fixed.
    # Why the campaign has not earned a pass. An interrupt explains `shortfalls`,
    # and does not explain `defects`.
    defects: list[str]
    shortfalls: list[str]
    hides: bool  # Whether a known violation can hide others.

    @property
    def doubts(self) -> list[str]:
        return [*self.defects, *self.shortfalls]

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

    def exit_code(self, interrupted: bool) -> int:
        """`interrupted`: by the user, who needs no exit code to learn that."""
        if self.failing:
            return finish.RED
        return finish.UNFIT if self.defects or (self.shortfalls and not interrupted) else finish.GOOD


def fails(night: list[Record], name: str, record: Record) -> bool:
    """Whether a violation fails these campaigns, which are in order of time."""
    if falls.state(record) == falls.FIXED:
        return False
    # A shard may have been repeated, and then its last judgement counts.
    judged = {run["shard"][0]: name in run.get("failing", ()) for run in night
              if name in (*run.get("failing", ()), *run.get("excused", ()))}
    return any(judged.values()) if judged else bool(falls.is_red(
        record, [run["campaign"] for run in night]))


def ranges(numbers: list[int]) -> str:
    """Sorted numbers, like `1, 3-9`."""
    groups = [[number for _, number in group] for _, group in
              itertools.groupby(enumerate(numbers), lambda pair: pair[1] - pair[0])]
    parts = [f"{group[0]}" + f"-{group[-1]}" * (len(group) > 1) for group in groups]
    return ", ".join([*parts[:10], *["..."] * (len(parts) > 10)])


def gaps_in_the_plan(last: list[Record], planned: Collection[int]) -> Iterator[str]:
    def subject(shards: list[Record]) -> str:
        numbers = sorted(run["shard"][0] for run in shards)
        return "the campaign" if len(planned) == 1 else f"shard{'s' * (len(numbers) > 1)} {ranges(numbers)}"

    if missing := sorted(set(planned) - {run["shard"][0] for run in last}):
        yield (f"only {len(planned) - len(missing)} of {len(planned)} shards are in the store "
               f"(missing: {ranges(missing)})")
    for how, why in ((runs.UNFINISHED, "killed, or still running"), (runs.INTERRUPTED, "interrupted")):
        if shards := [run for run in last if run["how"] == how]:
            yield f"{subject(shards)} did not finish ({why})"
    if not any(run["searched"] for run in last):
        yield NO_ACTION
    elif idle := [run for run in last if run["how"] == runs.DONE and not run["searched"]]:
        yield f"{NO_ACTION} in {subject(idle)}"


def tolerated(made: int, is_backend: bool) -> float:
    """How many runs known violations may end. A pass has to show that this is the
    minority: by 2 standard errors, or with a share of at most a quarter."""
    if is_backend or not made:
        return made / 2 if made >= BACKEND_RUNS_MIN else math.inf
    return max(made / 2 - math.sqrt(made), made / 4)


def hidden_by(last: list[Record], known: Collection[str]) -> Iterator[str]:
    """A run ends at its first violation, so it tests nothing after that."""
    backends: Record = {}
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


def defects_of(last: list[Record], damaged: Collection[str]) -> Iterator[str]:
    if any(run.get("why") == runs.FULL_DISK for run in last):
        yield "the store cannot be written"
    if damaged := {*damaged, *(name for run in last for name in run.get("damaged", ()))}:
        yield wording.damage(damaged)
    if not last:
        yield "the store has no campaign"
    elif attempts.ci_run() and last[-1]["ci_run"] != attempts.ci_run():
        yield "no campaign started in this CI run, so these results are older"
    if died := {name for run in last for name, row in run["engines"].items() if row["died"]}:
        yield f"an engine failed: {', '.join(sorted(died))}"
    yield from sorted({f"engine {name}: {why}" for run in last
                       for name, why in run["inconclusive"].items() if name not in died})
    left_out = goals.LeftOut(last)
    if never := sorted({gap.goal for gap in left_out.required()}):
        yield (f"{wording.count(len(never), 'required coverage goal')} "
               f"not reached: {', '.join(never)}")
    for setting, reason in left_out.ineffective().items():
        yield f"{setting} cannot take effect: {reason}"


def judge(night: list[Record], violations: dict[str, Record], damaged: Collection[str],
          planned: Collection[int] | None = None) -> Verdict:
    """`night` has the attempts of one campaign's shards, oldest first. `planned`
    has the numbers of the shards to judge: by default, all."""
    last = attempts.last_of_each_shard(night)
    if planned is None:
        planned = range(1, last[-1]["shard"][1] + 1) if last else ()
    campaigns = [run["campaign"] for run in night]
    failing = {name: falls.state(record, campaigns) for name, record in violations.items()
               if fails(night, name, record)}
    known = {name for name, record in violations.items()
             if name not in failing and falls.state(record) != falls.FIXED}
    hidden = list(hidden_by(last, known))
    return Verdict(
        failing, sum(not violations[name]["inside_atlas"] for name in failing), len(known),
        defects=list(defects_of(last, damaged)),
        shortfalls=[*gaps_in_the_plan(last, planned), *hidden] if last else [],
        hides=not hidden and not any("subject" in run["build"] for run in last))


def judge_stored(store: Store, night: list[Record]) -> Verdict:
    """For a report: damage counts if any command has found it since the shards began."""
    violations, last = store.falls(), attempts.last_of_each_shard(night)
    return judge(night, violations, store.damaged | store.damaged_since(last[0]["began"] if last else 0))
