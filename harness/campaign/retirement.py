"""Retires a stale trace by a search that could have found its violation several times."""

import collections
import time
from typing import Any

from harness.campaign import trace_set
from harness.campaign.engines import choose, subjects, table
from harness.campaign.engines.engine import Engine
from harness.campaign.engines.strategies import refusal_of
from harness.campaign.engines.trials import Trials
from harness.campaign.examination import Examination
from harness.campaign.replays import FINDS
from harness.campaign.scope import has_own_program
from harness.campaign.settings import settings_in
from harness.campaign.trace_set import Trace

ACTIONS_MIN = 10_000  # One lucky find says little.
UNKNOWN_ACTIONS = 100_000  # For a find of an earlier release.


def actions_for(trace: Trace) -> int:
    actions = FINDS * int(trace.origin["took"] or UNKNOWN_ACTIONS)
    # A trial of real servers takes seconds, and has only some hundred actions.
    return actions if trace.origin["engine"] == Trials.name else max(actions, ACTIONS_MIN)


class Retirement:
    """Has half of the campaign's time, for all its searches together."""

    def __init__(self, examination: Examination) -> None:
        self.examination, self.campaign = examination, examination.campaign
        self.seconds_left = self.campaign.plan.seconds / 2
        self.tried: set[tuple[str, str]] = set()
        self.searched: set[tuple[str, str]] = set()  # Those that had their full search.

    def engine_for(self, name: str, settings: list[str]) -> Engine:
        """Raises table.Unknown."""
        store, program = self.examination.store, self.examination.program
        if store.has_server():
            return Trials(program, settings)
        if has_own_program(name) and name != table.SERVER:
            return self.examination.engines[name]
        rows = subjects.rows_of(program) if store.subject() else table.rows(program)
        if name not in rows:
            raise table.Unknown("the engine that found it is unknown")
        context = table.Context(program, store, settings)
        if why := refusal_of(program, settings) or choose.obstacle(name, context):
            raise table.Unknown(why)
        if store.subject():
            return subjects.SubjectEngine(name, subjects.Search(store, program), settings)
        return rows[name].make(context)

    def search(self, name: str, settings: list[str], traces: list[Trace]) -> None:
        say, began = self.examination.say, time.monotonic()
        names, most = sorted({one.name for one in traces}), max(map(actions_for, traces))
        try:
            engine = self.engine_for(name, settings)
        except table.Unknown as why:
            say(f"no search can retire {', '.join(names)}: {why}")
            return
        say(f"searching for {', '.join(names)} with the engine {name}, for {most:,} actions ...")
        slices = self.campaign.search_for(names, engine, most, self.seconds_left)
        outcomes = [outcome for _, outcome in slices]
        self.seconds_left -= time.monotonic() - began
        # A run ends at its first violation, so it tests nothing after that.
        ended = sum(violation.times for one in outcomes for violation in one.falls)
        if 2 * ended >= sum(seeds for seeds, _ in slices) or any(
                one.died or one.doubt or one.ineffective for one in outcomes):
            return
        done = sum(one.work for one in outcomes if not one.idle)
        self.searched.update((one.name, one.file) for one in traces if done >= actions_for(one))

    def search_all(self) -> None:
        """One search serves all traces with its engine and settings. The shortest comes first."""
        groups: dict[Any, list[Trace]] = collections.defaultdict(list)
        for trace, found in self.examination.stale():
            if found.has_check and (trace.name, trace.file) not in self.tried:
                self.tried.add((trace.name, trace.file))
                groups[trace.origin["engine"], *settings_in(trace.origin["settings"])].append(trace)
        for (name, *settings), traces in sorted(groups.items(), key=lambda row: max(map(actions_for, row[1]))):
            traces = [one for one in traces if one.name not in self.campaign.findings.states]
            if traces and self.seconds_left > 0 and not self.campaign.must_end():
                self.search(name, settings, traces)

    def finish(self) -> dict[str, str]:
        """Marks the retired traces. Returns why each violation with another stale one may remain."""
        stale, retired = {}, set()
        for trace, found in self.examination.stale():
            if (trace.name, trace.file) in self.searched:
                trace_set.mark(self.examination.store, trace.name, trace.file)
                retired.add(trace.name)
            else:
                stale[trace.name] = found.why
        for name in sorted(retired - stale.keys()):
            self.examination.say(f"{name}: retired, because the search did not find it")
        return stale
