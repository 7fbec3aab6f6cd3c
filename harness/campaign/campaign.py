"""A campaign: slices of engines on all cores, until the time is over.

Before a slice starts, its seeds are claimed in the journal; when it ends, what
it did is there before anything else happens. So a kill at any moment costs what
the slices at work had not written yet, and no more.
"""

import collections
import dataclasses
import errno
import fcntl
import math
import os
import platform
import secrets
import shutil
import time

from harness.campaign import (attempts, crashes, falls, finish, records, runs,
                              seeds, sightings, trace_set)
from harness.campaign.engines.engine import Budget
from harness.campaign.engines.strategies import CALLS
from harness.campaign.findings import Findings
from harness.campaign.minimizer import Minimizer
from harness.campaign.settings import settings_in
from harness.campaign.shares import Shares, weights_of
from harness.campaign.signals import on_signals, waiting_for_children
from harness.campaign.slices import Slice

LOOK_SECONDS = 0.2   # Between two looks at the slices, unless one ends.
SAVE_SECONDS = 30    # Between two records of what was done so far.
LONGEST = 60         # Of slices, in seconds.
GROWTH = 1 / 3       # A slice adds this part to the time that its engine has had.
PARTS_MIN, PARTS_MAX = 4, 20  # Into which a limit on runs or actions is divided.


@dataclasses.dataclass
class Plan:
    seconds: float
    jobs: int = 1
    start: int = None    # What its seeds depend on; None: a fresh one.
    shard: tuple = (1, 1)
    runs: int = 0        # 0: no limit.
    actions: int = 0     # 0: no limit.
    until_violation: bool = False
    mode: str = "batch"
    options: tuple = ()  # As they were written, for the record.
    offered: tuple = ()  # All engines that could have run, for the record.
    has_more_engines: bool = False  # Whether `--engines all` would add any.
    settings: tuple = ()  # Of --set, which the fuzz targets do not take.
    replayers: tuple = ()  # See scope.py.
    invariants: tuple = ()  # Each with the backends that check it.
    minimizes: bool = False   # New violations, while it runs.


class Campaign:
    """`watch` is told of everything: see progress.py."""

    def __init__(self, store, plan, engines, build, watch):
        self.store, self.plan, self.watch = store, plan, watch
        if plan.start is None:
            plan.start = seeds.fresh_start()
        self.name = (time.strftime("%Y%m%dT%H%M%S", time.gmtime()) +
                     f"-{secrets.token_hex(4)}")
        self.work = store.path / "work" / self.name
        self.work.mkdir()
        self.alive = open(self.work / "alive", "w")
        fcntl.flock(self.alive, fcntl.LOCK_EX)
        self.build, self.lines = build, []
        self.rows = {}  # What each engine has done, as in the record.
        self.journal = records.Journal(self.work / "journal")
        self.note("begin", campaign=self.name, began=self.now(),
                  start=plan.start, shard=list(plan.shard), mode=plan.mode,
                  machine=platform.node(), cores=os.cpu_count(),
                  jobs=plan.jobs, build=build, options=list(plan.options),
                  offered=list(plan.offered), ci_run=attempts.ci_run(),
                  replayers=list(plan.replayers), states={}, failing=[],
                  invariants=dict(plan.invariants))
        # A report must see a campaign that is killed before its first results.
        store.add_run(self.record())
        self.known = store.seen()
        self.findings = Findings(store, build, self.note_violation)
        self.next_seed = {}  # Of each slot: the next one, and its block's end.
        self.slices = {}     # By their slots.
        self.took = {}       # By violation and engine: the work until its first find.
        self.sought = ()     # The violations of a search that is to retire them.
        self.fallen = {}     # What its searches found, by name: how often.
        self.to_minimize = []  # Names of violations, each with its program.
        self.went_outside = False  # Whether a run left the fault model.
        self.stopped = None  # By which signal, or why.
        self.failed = {}     # Engines that died, and a store that was full.
        self.saved = time.monotonic()
        self.use(plan, engines)

    def use(self, plan, engines):
        """Begins a search with these limits."""
        self.plan, self.engines = plan, {engine.name: engine for engine in engines}
        self.shares = Shares(weights_of(engines), plan.seconds * plan.jobs)
        self.done = {"runs": 0, "actions": 0}
        self.work_of, self.runs_by = collections.Counter(), collections.Counter()  # By engine.
        self.outcomes = []   # Of the slices of a search that is to retire traces.
        self.began = time.monotonic()

    def search_for(self, names, engine, actions, seconds):
        """Searches for these violations before or after the requested search.
        Returns the number of seeds and the outcome of each slice."""
        plan, engines = self.plan, self.engines
        self.use(dataclasses.replace(plan, seconds=seconds, runs=0, actions=actions), [engine])
        self.sought = names
        try:
            self.run()
            return self.outcomes
        finally:
            self.sought = ()
            self.use(plan, engines.values())

    @staticmethod
    def now():
        return round(time.time(), 3)

    def note(self, what, **facts):
        line = {"is": what, "time": self.now(), **facts}
        self.journal.add(line)
        self.lines.append(line)
        return line

    def note_violation(self, name):
        """A kill must not take it from the campaign's record."""
        self.note("violation", name=name, state=self.findings.states[name],
                  fails=name in self.findings.failing)
        self.store.add_run(self.record())

    def elapsed(self):
        return time.monotonic() - self.began

    def left(self):
        return self.plan.seconds - self.elapsed()

    def runs_of(self, engine):
        return self.rows.get(engine.name, {"runs": 0})["runs"]

    def is_done(self, engine):
        return engine.is_done() or 0 < engine.runs_max <= self.runs_of(engine)

    def must_end(self):
        return self.stopped is not None or bool(self.plan.until_violation and self.findings.failing)

    def is_over(self):
        plan = self.plan
        return (self.must_end() or self.left() <= 0.2 or
                all(map(self.is_done, self.engines.values())) or
                (plan.runs and self.done["runs"] >= plan.runs) or
                (plan.actions and self.done["actions"] >= plan.actions) or
                (self.sought and self.findings.states.keys() >= set(self.sought)))

    def runs_left(self):
        """Those that nobody has claimed."""
        claimed = sum(end - first for first, end in (
            at_work.budget.seeds for at_work in self.slices.values()))
        return self.plan.runs - self.done["runs"] - claimed

    def slice_seconds(self, engine):
        """Short at first, so that no engine waits long for its turn at an easy
        bug. Then longer, because each start costs time."""
        spent = self.shares.spent[engine.name]
        seconds = spent if engine.starts_slowly else GROWTH * spent / self.plan.jobs
        return min(seconds, LONGEST)

    def part_of(self, engine, limit, left):
        """A slice's part of a limit on runs or actions. No engine may use up
        the limit before the others have had a turn."""
        count = len(self.engines)
        parts = min(max(2 * count, PARTS_MIN), PARTS_MAX) if count > 1 else 1
        shares = self.shares.shares()
        # One that starts slowly gets its whole share at once.
        part = math.ceil(limit * shares[engine.name]) if engine.starts_slowly else limit // parts
        waiting = sum(not self.shares.spent[name] for name in shares)
        return max(min((left - waiting) // self.plan.jobs, part), 1)

    def claim(self, engine, slot):
        """Seeds for a slice: those after the last one of its slot."""
        first, end = self.next_seed.get(slot, (0, 0))
        if end - first < seeds.CLAIM:
            first = seeds.take_block(self.store, self.plan.start, self.plan.shard[0])
            end = first + seeds.BLOCK
        self.next_seed[slot] = first, end
        count = engine.runs_max - self.runs_of(engine) if engine.runs_max else seeds.CLAIM
        if self.plan.runs:
            count = min(self.part_of(engine, self.plan.runs, self.runs_left()), count)
        self.note("claim", seeds=[first, first + count])
        return [first, first + count]

    def slice_lengths(self):
        """The seconds of each engine that may run next. Only the shortest slice
        may exceed what is due to its engine."""
        self.shares.retire(name for name, engine in self.engines.items() if self.is_done(engine))
        at_work = collections.Counter(busy.engine.name for busy in self.slices.values())
        lengths = {}
        for name, due in self.shares.dues().items():
            engine = self.engines[name]
            # A slice claims all the runs that a limited engine has left.
            at_a_time = 1 if engine.runs_max else engine.at_a_time
            if at_a_time is None or at_work[name] < at_a_time:
                seconds = max(min(self.slice_seconds(engine), due), engine.shortest_seconds)
                lengths[name] = min(seconds, self.left())
        return lengths

    def start_minimizer(self, slot):
        """Returns whether a violation was waiting for it."""
        while self.to_minimize:
            name, program = self.to_minimize.pop(0)
            if finish.needs_story(trace := self.findings.shown(name)):
                minimizer = Minimizer(self.findings, program, trace)
                self.slices[slot] = Slice(minimizer, minimizer.budget(), self.work / f"slot-{slot}")
                return True
        return False

    def end_minimizer(self, slot):
        """Its time does not count against that of the search."""
        ended = self.slices.pop(slot)
        self.began += ended.seconds() / self.plan.jobs
        if (actions := ended.engine.keep(ended)) is not None:
            self.watch.minimized(self.store, ended.engine.trace, actions)
        shutil.rmtree(ended.folder, ignore_errors=True)

    def start_slice(self, slot):
        lengths = self.slice_lengths()
        if not lengths:
            return
        if self.plan.runs or self.plan.actions:  # The limit may come before their turn.
            lengths = {name: seconds for name, seconds in lengths.items()
                       if not self.shares.spent[name]} or lengths
        engine = self.engines[self.shares.next(lengths)]
        actions = self.plan.actions and self.part_of(
            engine, self.plan.actions, self.plan.actions - self.done["actions"])
        budget = Budget(lengths[engine.name], self.claim(engine, slot), actions,
                        not self.fallen, sorted(self.findings.signatures))
        self.slices[slot] = Slice(engine, budget, self.work / f"slot-{slot}")

    def account(self, engine, used, seconds, outcome, cut_short=False):
        """Records what an engine did with the seeds `used`. Returns its violations' names."""
        names = [self.keep(engine, fell, outcome) for fell in outcome.falls]
        times = {name: fell.times for name, fell in zip(names, outcome.falls)}
        self.work_of[engine.name] += outcome.work
        self.runs_by[engine.name] += outcome.runs
        if self.sought:
            self.note("retiring", seeds=used, times=times)
            self.outcomes.append((used[1] - used[0], outcome))
            return names
        seen, new = sightings.changes(self.known, outcome.seen)
        self.known = sightings.join(self.known, seen)
        if what := "a fuzz target" if engine.target else engine.programs and "a property":
            outcome.ineffective = dict.fromkeys(self.plan.settings, f"{what} draws its own settings")
        outside = outcome.outside or not all(one.inside_atlas for one in outcome.falls)
        self.went_outside |= outside
        runs_ended, calls_ended = collections.Counter(), collections.Counter()
        for name, violation in zip(names, outcome.falls):
            if violation.kind == "schedule":
                runs_ended[name] += violation.times - violation.in_calls
                calls_ended[name] += violation.in_calls
        line = self.note(
            "slice", engine=engine.name, seeds=used,
            seconds=round(seconds, 3), runs=outcome.runs,
            actions=outcome.actions, new=new + outcome.new,
            replays=outcome.replays, edges=outcome.edges,
            known=[len(self.known)], looked=outcome.looked,
            seen=seen, fell=names, times=times,
            of_calls={"runs": (used[1] - used[0]) * bool(outcome.calls), "ended": calls_ended},
            milestones=outcome.milestones, could=outcome.could,
            backend=outcome.backend or engine.backend, ignored=list(outcome.ignored),
            missing_inputs=outcome.missing_inputs,
            committed=outcome.committed, undecided=outcome.undecided,
            incomplete=list(outcome.incomplete), idle=outcome.idle,
            ineffective=outcome.ineffective, doubt=outcome.doubt, ended=runs_ended,
            histories=outcome.histories, calls=outcome.calls, states=outcome.states,
            models=outcome.models, outside=outside, state_machine=outcome.state_machine,
            cut_short=cut_short, counts=outcome.counts,
            died=int(bool(outcome.died)))
        runs.add_engine(self.rows, line)
        return names

    def end_slice(self, slot):
        """Keeps what it found, and then notes that it is done."""
        ended = self.slices.pop(slot)
        seconds = ended.seconds()
        outcome = ended.outcome()
        if outcome.died and self.store.is_full():
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))
        if outcome.died and outcome.falls and ended.engine.can_isolate:
            outcome = self.isolate(ended, outcome.falls[0].command) or outcome
        first, claimed_end = ended.budget.seeds
        end = claimed_end if outcome.end is None else outcome.end
        self.next_seed[slot] = max(end, first), self.next_seed[slot][1]
        names = self.account(ended.engine, [first, end], seconds, outcome,
                             bool(ended.finishing and not outcome.died and self.is_over()))
        self.shares.spent[ended.engine.name] += seconds - ended.budget.seconds
        # The limits apply to clusters, unless the campaign has none.
        has_clusters = set(self.engines) != {CALLS}
        self.done["runs"] += outcome.runs if has_clusters else end - first
        self.done["actions"] += (outcome.work if self.sought else
                                 outcome.actions if has_clusters else outcome.actions_of_calls)
        if outcome.died:
            self.failed.setdefault(
                names[0] if names and outcome.falls[0].kind != "schedule" else ended.engine.name,
                f"engine {ended.engine.name} failed: {outcome.died}")
        self.watch.slice(self, ended, outcome)
        shutil.rmtree(ended.folder, ignore_errors=True)

    def isolate(self, ended, command):
        """After a crash that repeats, all engines isolate their runs."""
        outcome = crashes.repeat_isolated(ended, command)
        for engine in self.engines.values():
            if outcome and engine.can_isolate and "--isolate" not in engine.options:
                engine.options = [*engine.options, "--isolate"]
        return outcome

    def keep(self, engine, fell, outcome):
        """Stores a violation of a slice. Returns its name."""
        name = falls.name_of(fell.signature)
        # The other cores have searched for about as long.
        took = self.took.setdefault((name, engine.name), (
            self.work_of[engine.name] + self.plan.jobs * (fell.took or outcome.work),
            self.runs_by[engine.name] + self.plan.jobs * outcome.runs))
        is_first = name not in self.findings.states
        self.findings.add(fell, falls.origin(engine.name, settings_in(engine.options), *took, time=self.now()))
        if is_first:
            self.watch.fell(self.findings.shown(name), self.findings.states[name])
            if (self.plan.minimizes and fell.kind == "schedule" and engine.program
                    and len(self.fallen) < finish.SHORTENED and name in self.findings.failing):
                self.to_minimize.append((name, engine.program))
        self.fallen[name] = self.fallen.get(name, 0) + fell.times
        return name

    def save(self):
        """So that others who share the store see it while it runs."""
        self.saved = time.monotonic()
        self.store.add_run(self.record())
        self.store.add_seen(self.known)

    def record(self):
        return runs.fold(self.lines)

    def stop(self, why):
        self.stopped = self.stopped or why

    def look(self):
        """Collects what has ended and starts what can start."""
        for slot in [slot for slot, busy in self.slices.items() if busy.over()]:
            if self.stopped:  # The signal may have ended it too.
                self.slices[slot].stop()
            if isinstance(self.slices[slot].engine, Minimizer):
                self.end_minimizer(slot)
            else:
                self.end_slice(slot)
        for slot in range(self.plan.jobs):
            if slot not in self.slices:
                if self.is_over() or self.start_minimizer(slot):
                    continue
                if not self.plan.runs or self.runs_left() > 0:
                    self.start_slice(slot)
            elif self.stopped:
                self.slices[slot].stop()
            elif self.is_over() and not isinstance(self.slices[slot].engine, Minimizer):
                self.slices[slot].finish()
        if time.monotonic() - self.saved > SAVE_SECONDS:
            self.save()
        self.watch.tick(self)

    def run(self):
        """Returns the record of the campaign. A full disk ends it with all that
        was kept before."""
        try:
            with on_signals(self.stop), waiting_for_children() as wait:
                self.look()
                while self.slices or not self.is_over():
                    wait(LOOK_SECONDS)
                    self.look()
        except OSError as error:
            self.end_by(error)
        finally:
            for ended in self.slices.values():
                ended.child.end()
            self.slices.clear()
        return self.record()

    def end_by(self, error):
        """A store that cannot be written ends it, with what was kept before."""
        if error.errno not in (errno.ENOSPC, errno.EDQUOT, errno.EROFS):
            raise error
        self.stopped = runs.FULL_DISK
        self.failed["store"] = (f"{self.store.path}: {error.strerror}; "
                                "earlier results are intact")

    def close(self, stale=None, doubts=()):
        """Notes what it has seen and how it ended. `stale` has the reason why each of
        some violations may remain. Returns the campaign's record."""
        findings = self.findings
        judged = {"failing": sorted(findings.failing), "states": findings.states,
                  "stale": stale or {}, "doubts": list(doubts), "void": findings.void}
        try:
            shown = {name: findings.shown(name).file for name in findings.states}
            for name in trace_set.violations(self.store):
                trace_set.trim(self.store, name, findings.files[name])
            self.note("end", how=runs.INTERRUPTED if self.stopped else runs.DONE, why=self.stopped or "",
                      damaged=sorted(self.store.damaged), shown=shown, **judged)
            self.save()
            self.store.remove_work(self.work)
        except OSError as error:
            self.end_by(error)  # The next campaign reads the journal.
        self.journal.close()
        self.alive.close()
        # After a full disk, the journal lacks the end.
        return self.record() | judged | {
            "how": runs.INTERRUPTED if self.stopped else runs.DONE, "why": self.stopped or ""}
