"""Draws, runs, repeats and minimizes the trials of one server."""

import argparse
import collections
import dataclasses
import pathlib
from collections.abc import Callable

from harness.campaign.engines.trials import Goal, Result
from harness.chaos.supervised import faults
from harness.chaos.supervised import trace as traces
from harness.chaos.supervised.description import Description
from harness.chaos.supervised.minimize import Minimizer
from harness.chaos.supervised.outcome import Outcome
from harness.chaos.supervised.trace import NO_FAILURE, Trace
from harness.chaos.supervised.trial import Target
from harness.chaos.supervised.worker import first_difference, run_trial

TRIAL_TIMEOUTS = 20  # The default length of the faults, in election timeouts.
NEARBY_MAX = 100
# A kind of fault that was injected in so many trials must take effect in one.
TRIALS_ENOUGH = 5
STATES = {"ok": "that succeeded", "refused": "refused", "unknown": "with an unknown outcome"}


def target_of(options: argparse.Namespace) -> Target:
    raftproof = pathlib.Path(options.raftproof).absolute()
    server = pathlib.Path(options.kv_server).absolute()
    return Target(
        options.server,
        {"kv_server": str(server), "kv": str(server.with_name("kv"))},
        str(raftproof),
        str(raftproof.with_name("raftproof_supervisor")),
    )


def recorded(trace: Trace, outcome: Outcome) -> Trace:
    return dataclasses.replace(
        trace, journal_sha256=outcome.journal_sha256, signature=outcome.signature or NO_FAILURE
    )


def fails_alike(trace: Trace, outcome: Outcome) -> bool:
    """A trace of release 0.8.0 has no signature, so any failure counts."""
    return bool(outcome.failure) and trace.signature in ("", outcome.signature)


@dataclasses.dataclass
class Replay:
    """The one result of a trace's replay, as in harness/campaign/replays.py."""
    result: str = "pass"
    why_stale: str = ""
    lacks_check: bool = False
    nearby_trials: int = 0


class Search:
    """`folder` has the files of the trial that ran last. Raises CannotRun."""

    def __init__(self, options: argparse.Namespace, scratch: pathlib.Path):
        self.options = options
        self.folder, self.second = scratch / "first", scratch / "second"
        self.target = target_of(options)
        self.server = Description(self.target.description, self.target.programs)
        self.kinds = faults.select(options.faults, self.server.kinds, self.server.default_faults())
        self.seconds = 0.0  # Virtual ones, also of repetitions and minimization.
        self.repeated = 0

    def draw(self, seed: int) -> Trace:
        options = self.options
        return traces.draw_trace(
            seed,
            self.server,
            members=options.members,
            clients=options.clients,
            seconds=options.round_seconds or TRIAL_TIMEOUTS * self.server.timeout,
            kinds=self.kinds,
            pace=options.pace,
        )

    def words(self, seed: int) -> list[str]:
        """The arguments of `chaos` for that trial, apart from --server."""
        options = self.options
        words = f"--seed {seed} --runs 1 --members {options.members} --clients {options.clients}"
        words += f" --faults {','.join(self.kinds)} --pace {options.pace}"
        return (words + (f" --trial {options.round_seconds:f}s" if options.round_seconds else "")).split()

    def run_once(self, trace: Trace, folder: pathlib.Path, explains: bool) -> Outcome:
        outcome = run_trial(dataclasses.replace(self.target, explains=explains), trace, folder)
        self.seconds += outcome.seconds
        return outcome

    def run(self, trace: Trace, repeats: bool) -> Outcome:
        """A failure always runs twice."""
        outcome = self.run_once(trace, self.folder, explains=True)
        if outcome.no_verdict or not (repeats or outcome.failure):
            return outcome
        other = self.run_once(trace, self.second, explains=False)
        difference = first_difference(self.folder, self.second)
        if not difference and (outcome.calls, outcome.failure) != (other.calls, other.failure):
            difference = "the description returned other results for the same responses"
        if difference:
            reason = f"the trial does not repeat: {difference}"
            return dataclasses.replace(outcome, signature="", failure="", no_verdict=reason)
        self.repeated += 1
        return outcome

    def minimize(self, trace: Trace, outcome: Outcome, seconds: float) -> tuple[Trace, Outcome, bool]:
        """Returns the smallest trace, its new outcome, and whether the time ran out."""
        minimizer = Minimizer(
            trace, outcome, lambda one: self.run_once(one, self.second, explains=False), seconds
        )
        minimizer.minimize()
        return minimizer.trace, self.run(minimizer.trace, repeats=True), minimizer.timed_out

    def replay(self, trace: Trace, nearby: int, see: Callable[[Trace, Outcome], None]) -> Replay:
        """A trial that differs from the recorded failure proves nothing, so up to `nearby`
        similar ones follow. `see` gets each trial while `folder` has its files."""
        replay, tried = Replay(), trace
        while True:
            outcome = self.run(tried, repeats=tried is trace)
            see(tried, outcome)
            if outcome.failure:
                replay.result = "same" if fails_alike(trace, outcome) else "other"
            elif outcome.no_verdict or (outcome.undecided and tried is trace):
                replay.why_stale = outcome.no_verdict.partition("\n")[0] or "linearizability is undecided"
            elif trace.signature not in ("", NO_FAILURE) and trace.journal_sha256 == outcome.journal_sha256:
                replay.why_stale, replay.lacks_check = "the trial repeats, but its check does not fail", True
            is_changed = trace.signature != NO_FAILURE and trace.journal_sha256 not in ("", outcome.journal_sha256)
            if replay.result == "same" or replay.why_stale or replay.nearby_trials == nearby or not is_changed:
                break
            replay.nearby_trials += 1
            tried = traces.vary(trace, replay.nearby_trials, self.server.timeout)
        if replay.result == "pass" and replay.why_stale:
            replay.result = "stale"
        return replay

    def goals(self, outcome: Outcome) -> dict[str, Goal]:
        """What trials without a failure must show, to have tested the server at all."""
        server = self.server
        functions = [server.update, *["read"] * (server.update == "write" and not server.stale_reads)]
        succeeded = {
            call.operation.function for call in outcome.calls if call.in_trace and call.state == "ok"
        }
        return {
            **{f"a successful {name} among the faults": Goal(name in succeeded) for name in functions},
            "an effect of any fault": Goal(len(outcome.effective)),
            **{
                f"an effect of the fault {name}": Goal(name in outcome.effective, 1, TRIALS_ENOUGH)
                for name in outcome.injected
            },
        }

    def result(self, trace: Trace, outcome: Outcome, is_drawn: bool = True) -> Result:
        calls = collections.Counter(
            f"{call.operation.function}s {STATES[call.state]}" for call in outcome.calls
        )
        return Result(
            trace.seed,
            len(outcome.calls) + outcome.injected.total(),
            {
                "virtual seconds": round(outcome.seconds),
                **calls,
                **{f"faults: {name}": times for name, times in outcome.injected.items()},
            },
            self.goals(outcome) if is_drawn and not (outcome.failure or outcome.no_verdict) else {},
            outcome.signature,
            outcome.failure,
            outcome.no_verdict,
            outcome.undecided,
        )
