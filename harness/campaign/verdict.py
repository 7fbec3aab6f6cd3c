"""The verdict of a campaign, from its own record, and that of a report on several.

Exit codes, the summary and every format of the report take the result from here.
A gap in one slice is only an omission (goals.py), as long as the requested search
took place in others.
"""

import collections
import dataclasses
import itertools
import math
import shlex
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from harness.campaign import (
    attempts,
    called,
    falls,
    finish,
    goals,
    runs,
    scope,
    settings,
    trace_set,
    wording,
)
from harness.campaign.engines.engine import UNDECIDED
from harness.campaign.store import Store

Record = Mapping[str, Any]
NO_ACTION = "no engine applied an action"
# With fewer runs, a backend counts only as a part of the whole campaign.
BACKEND_RUNS_MIN = 20
# These name a campaign's place, and not its search.
OF_ITS_PLACE = frozenset(("--store", "--seed", "--shard", "--out", "--json", "--slurm", "--sbatch",
                          "--program", "--subject", "--server", "--reply-timeout"))


@dataclasses.dataclass(frozen=True)
class Verdict:
    failing: dict[str, str]   # The label of each violation that fails the campaign.
    outside: int              # How many of those are outside the fault model.
    excused: set[str]         # The other violations that it has seen.
    doubts: list[str]         # Why the campaign has not earned a pass.
    left_out: dict[str, str]  # The stored violations outside its scope, each with the reason.
    void: list[str]           # The acknowledgements that have expired, or cannot run.

    @property
    def word(self) -> str:
        """A key of wording.VERDICTS."""
        return "red" if self.failing else "unfit" if self.doubts else "green"

    @property
    def sentence(self) -> str:
        parts = [wording.failures(list(self.failing.values()), self.outside)] if self.failing else []
        parts = [*parts, *self.doubts] or ["no new violations"]
        if self.excused:
            parts.append(f"{wording.count(len(self.excused), 'known violation')} not fixed, "
                         "which can hide other bugs with the same signature")
        if self.void:
            parts.append(f"delete or refresh {wording.count(len(self.void), 'expired or unusable acknowledgement')}: "
                         + wording.some(self.void))
        if self.left_out:
            parts.append(f"{wording.count(len(self.left_out), 'stored violation')} left out: "
                         + wording.some([f"{name} ({why})" for name, why in self.left_out.items()]))
        return "; ".join(parts)

    @property
    def exit_code(self) -> int:
        return finish.RED if self.failing else finish.UNFIT if self.doubts else finish.GOOD


def ranges(numbers: list[int]) -> str:
    """Sorted numbers, like `1, 3-9`."""
    groups = [[number for _, number in group] for _, group in
              itertools.groupby(enumerate(numbers), lambda pair: pair[1] - pair[0])]
    parts = [f"{group[0]}" + f"-{group[-1]}" * (len(group) > 1) for group in groups]
    return ", ".join([*parts[:10], *["..."] * (len(parts) > 10)])


def tolerated(made: int, is_backend: bool) -> float:
    """How many runs known violations may end. A pass has to show that this is the
    minority: by 2 standard errors, or with a share of at most a quarter."""
    if is_backend or not made:
        return made / 2 if made >= BACKEND_RUNS_MIN else math.inf
    return max(made / 2 - math.sqrt(made), made / 4)


def hidden_by(run: Record) -> Iterator[str]:
    """A run ends at its first violation, so it tests nothing after that."""
    totals: dict[str, Any] = {}
    for name, more in run["clusters"].items():
        runs.add_ended(totals, "", more)
        runs.add_ended(totals, f" of the {name}", more)
    has_clusters = any(total["runs"] for total in totals.values())
    totals[" of calls alone" * has_clusters] = run["calls"]
    for where, total in totals.items():
        ended = {name: times for name, times in total["ended"].items() if name not in run["failing"]}
        if sum(ended.values()) > tolerated(total["runs"], is_backend=bool(where)):
            yield (f"known violations ended {sum(ended.values()):,} of {total['runs']:,} runs{where}, so "
                   f"the rest was not searched; fix {max(ended, key=lambda name: ended[name])} first")
            return


def defects_of(run: Record) -> Iterator[str]:
    if died := [name for name, row in run["engines"].items() if row["died"]]:
        yield f"an engine failed: {', '.join(sorted(died))}"
    yield from sorted(f"engine {name}: {why}" for name, why in run["inconclusive"].items() if name not in died)
    # Releases before 0.8.0 counted only the undecided ones.
    if 2 * run["undecided"] > (histories := runs.total(run, "histories")) > 0:
        yield f"{UNDECIDED}: {run['undecided']:,} of {histories:,}"
    left_out = goals.LeftOut([run])
    if never := sorted({gap.goal for gap in left_out.required()}):
        yield (f"{wording.count(len(never), 'required coverage goal')} "
               f"not reached: {', '.join(never)}")
    for setting, reason in left_out.ineffective().items():
        yield f"{setting} cannot take effect: {reason}"


def doubts_of(store: Store, run: Record) -> Iterator[str]:
    """The store only gives the commands their path."""
    if run.get("why") == runs.FULL_DISK:
        yield "the store cannot be written"
    if run.get("damaged"):
        yield wording.damage(run["damaged"])
    yield from defects_of(run)
    if run["how"] != runs.DONE:
        why = "interrupted" if run["how"] == runs.INTERRUPTED else "killed, or still running"
        yield f"the campaign did not finish ({why})"
    elif not run["searched"] and not run["failing"]:
        yield "known violations ended the search at its start" if run["fell"] else NO_ACTION
    else:
        yield from hidden_by(run)
    yield from run["doubts"]
    for name, why in run["stale"].items():
        command = f"{called.anywhere(called.CAMPAIGN)} trace {shlex.join((name, '--retire', '--store', str(store.shown)))}"
        yield f"{name} is stale ({why}), so it may remain; if it is gone, run `{command}`"


def verdict_of(store: Store, failing: dict[str, str], night: Sequence[Record], doubts: list[str]) -> Verdict:
    """Adds what the store says for people."""
    seen = {name for run in night for name in run["states"]}
    left_out = {trace.name: reasons[0] for trace in unjudged(store, night)
                if (reasons := [scope.why_left_out(trace, run) for run in night]) and all(reasons)}
    outside = sum(not trace_set.record_of(store, name)["inside_atlas"] for name in failing)
    return Verdict(failing, outside, seen - failing.keys(), doubts, left_out,
                   sorted({file for run in night for file in run["void"]}))


def unjudged(store: Store, night: Sequence[Record]) -> list[trace_set.Trace]:
    """The unmarked traces of the violations that these campaigns have neither seen nor called stale."""
    judged = {name for run in night for name in (*run["states"], *run["stale"])}
    return [trace for trace in trace_set.all_traces(store) if not trace.is_marked and trace.name not in judged]


def of_campaign(store: Store, run: Record) -> Verdict:
    return verdict_of(store, {name: run["states"][name] for name in run["failing"]}, [run], list(doubts_of(store, run)))


def renamed(store: Store, night: Sequence[Record]) -> list[Record]:
    """The record of an earlier release has the former names of its violations."""
    stored = trace_set.violations(store)
    now = {old: name for name, record in stored.items() for old in falls.former_names(record) if old not in stored}
    return [{**run, "failing": [now.get(name, name) for name in run["failing"]],
             "states": {now.get(name, name): state for name, state in run["states"].items()}}
            if now.keys() & run["states"].keys() else run for run in night]


def doubts_of_shards(store: Store, shards: list[Record], stored: Collection[Record]) -> Iterator[str]:
    """`shards` are the last attempts of one campaign."""
    count = shards[0]["shard"][1]
    if missing := sorted(set(range(1, count + 1)) - {run["shard"][0] for run in shards}):
        others = sorted({run["shard"][0] for run in stored if run["shard"][0] in missing
                         and attempts.plan_of(run) == attempts.plan_of(shards[0])})
        yield (f"only {count - len(missing)} of {count} shards are in the store (missing: {ranges(missing)}"
               + f"; {ranges(others)} had another program or other options" * bool(others) +
               f"); run them, and add their stores with `{called.CAMPAIGN} merge`")
    by_doubt = collections.defaultdict(list)
    for run in sorted(shards, key=lambda run: run["shard"]):
        for doubt in doubts_of(store, run):
            by_doubt[doubt].append(run["shard"][0])
    for doubt, numbers in by_doubt.items():
        yield f"shard{'s' * (len(numbers) > 1)} {ranges(numbers)}: " * (count > 1) + doubt


def command_like(store: Store, run: Record | None) -> str:
    """Runs a campaign on this store, with the options of `run`."""
    words = [word for option in settings.options_in(run["options"] if run else ())
             if option[0] not in OF_ITS_PLACE for word in option]
    mode = " pr" * bool(run and run["mode"] == "pr")
    return f"`{f'{called.anywhere(called.CAMPAIGN)}{mode}{store.option()} {shlex.join(words)}'.strip()}`"


def of_report(store: Store, night: Sequence[Record], stored: Collection[Record]) -> Verdict:
    """`night` has the attempts to judge, oldest first, and `stored` all campaigns."""
    night = renamed(store, night)
    failing: dict[str, str] = {}
    doubts: list[str] = []
    chains = attempts.by_last_attempt(night)
    for chain in chains:
        excused = chain[-1]["states"].keys() - chain[-1]["failing"]
        failing |= {name: run["states"][name] for run in reversed(chain) for name in run["failing"] if name not in excused}
    last = [chain[-1] for chain in chains]
    for shards in (campaigns := attempts.campaigns_of(last)):
        which = f"in campaign {shards[0]['campaign']}, " * (len(campaigns) > 1)
        doubts += (which + doubt for doubt in doubts_of_shards(store, shards, stored))
    again = command_like(store, last[-1] if last else None)
    if not last:
        doubts.append(f"the store has no campaign; run {again}")
    elif attempts.ci_run() and last[-1]["ci_run"] != attempts.ci_run():
        doubts.append(f"no campaign started in this CI run, so these results are older; run {again}")
    if names := sorted({trace.name for trace in unjudged(store, last) if trace.name not in failing
                        and not all(scope.why_left_out(trace, run) for run in last)}):
        doubts.append(f"no campaign has replayed {wording.some(names)}; run {again}")
    if damaged := store.damaged | store.new_damage() - {name for run in last for name in run.get("damaged", ())}:
        prune = f"`{called.anywhere(called.CAMPAIGN)} prune --store {shlex.quote(str(store.shown))}` and "
        doubts.append(f"{wording.damage(damaged)}; run {prune * bool(store.damaged)}{again}")
    return verdict_of(store, failing, last, doubts)
