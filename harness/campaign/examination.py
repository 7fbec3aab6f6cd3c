"""A campaign replays the acknowledgements and the stored traces on its own program."""

import os
import pathlib
import shlex
import tempfile
from typing import Any

from harness.campaign import acknowledged, falls, scope, trace_set
from harness.campaign.campaign import Campaign
from harness.campaign.engines.strategies import SERVER
from harness.campaign.replays import UNFINISHED, Replay, Result, replay
from harness.campaign.subject import one_line
from harness.campaign.trace_set import Trace


class Examination:
    def __init__(self, campaign: Campaign, program: Any) -> None:
        self.campaign, self.program, self.engines = campaign, program, campaign.engines
        self.store, self.findings, self.say = campaign.store, campaign.findings, campaign.watch.say
        self.scratch = tempfile.TemporaryDirectory()
        self.folder = pathlib.Path(self.scratch.name)
        self.doubts: list[str] = []
        self.replayed: set[tuple[str, str]] = set()  # Names of violations and of files.
        self.unproven: list[tuple[Trace, Replay]] = []  # The unmarked ones that did not pass.

    def tool_for(self, trace: Trace) -> Any:
        """None if the campaign cannot replay it."""
        engine = trace.origin["engine"]
        if trace.record["kind"] == "schedule" and engine != SERVER:
            return self.program
        if scope.lacks(self.campaign.plan.replayers, engine):
            return None
        return self.engines[engine] if trace.record["kind"] in ("input", "property") else self.program

    def sign(self, trace: Trace, tool: Any) -> None:
        """Gives an unidentified trace, or one of an earlier release, the signature with which it fails."""
        found = replay(tool, trace.path, "", self.folder, other_seeds=False)
        old = trace.record
        is_identified = not old["signature"].startswith(falls.UNIDENTIFIED)
        if not (trace.path and found.findings) or (is_identified and found.result is not Result.SAME):
            return
        violation = found.findings[0]
        violation.exhibit, violation.story, name = trace.path, trace.story, falls.name_of(violation.signature)
        if is_identified:
            file = trace_set.add(self.store, dict(old, signature=violation.signature), trace.origin | {"signed": True},
                                 trace.path.read_bytes(), trace.path.suffix, trace.story, trace.file)
            self.findings.before.setdefault(name, self.findings.before.get(trace.name, falls.KNOWN))
        else:
            file = self.findings.keep(violation, trace.origin | {"time": self.campaign.now()})
        if trace.is_marked:
            trace_set.mark(self.store, name, file)
        if (name, file) != (trace.name, trace.file):
            trace_set.remove(self.store, trace.name, [trace.file])
            self.say(f"{trace.name} has a trace of {name}")

    def begin(self) -> None:
        for name, record in trace_set.violations(self.store).items():
            traces = trace_set.traces(self.store, name, record)
            self.findings.before[name] = trace_set.label(traces)
            for trace in traces:
                if not trace.origin["signed"] and (tool := self.tool_for(trace)):
                    self.sign(trace, tool)

    def tools_for(self, one: acknowledged.Acknowledgement) -> list[Any]:
        """Without the engine of an input or a seed, the campaign cannot meet its violation either."""
        if one.path.suffix == falls.SEED_SUFFIX:
            return [engine for engine in self.engines.values() if engine.programs]
        if "_fuzz-" in one.name:
            return [engine for engine in self.engines.values() if engine.target == one.name.partition("-")[0]]
        return [self.program]

    def excuse(self, folder: pathlib.Path) -> None:
        """An acknowledgement holds while its trace fails with its signature, or until its date."""
        met = []
        for one in acknowledged.read(folder):
            why, has_run = "it lacks the name of a violation", False
            if one.until:
                why = f"its date was {one.until}"
                if one.until >= acknowledged.today().isoformat():
                    self.findings.excuses[one.name] = True
            elif one.name:
                why = ""
                for tool in self.tools_for(one):
                    found = replay(tool, one.path, "", pathlib.Path(tempfile.mkdtemp(dir=self.folder)))
                    why = found.why or ("its trace has another signature" if found.findings else "its trace passes")
                    has_run |= found.has_check and found.why != UNFINISHED
                    for violation in found.findings:
                        met += [violation] * violation.inside_atlas
                        if falls.name_of(violation.signature) == one.name:
                            self.findings.excuses[one.name] = violation.inside_atlas
            if why and one.name not in self.findings.excuses:
                self.say(one_line(f"{one.path} excuses nothing: {why}; delete it, or acknowledge the violation again"))
                if has_run:
                    self.doubts.append(one_line(f"the acknowledgement of {one.name} excuses nothing, but would excuse "
                                                f"a regression; run `rm {shlex.quote(os.path.relpath(one.path))}`"))
                else:
                    self.findings.void.append(one_line(one.path.name))
        for violation in met:
            self.see_acknowledged(violation)

    def see_acknowledged(self, violation: Any) -> None:
        """No search has found its trace, so none could retire it. An excused one is therefore marked at once."""
        name = falls.name_of(violation.signature)
        stored = {one.file for one in trace_set.traces(self.store, name, trace_set.record_of(self.store, name))}
        file = self.findings.keep(violation, falls.origin(time=self.campaign.now()))
        if file not in stored and self.findings.is_excused(name, inside=True):
            trace_set.mark(self.store, name, file)
        self.findings.see(violation, file)

    def examine(self, trace: Trace, tool: Any) -> Replay:
        """A marked trace needs no further pass, so its own seed is enough."""
        signature = trace.record["signature"] * trace.origin["signed"]
        found = replay(tool, trace.path, signature, self.folder, not trace.is_marked, trace.origin["runs"])
        for violation in found.findings:
            if violation.exhibit == trace.path and falls.name_of(violation.signature) == trace.name:
                self.findings.see(violation, trace.file)
            else:
                self.findings.see(violation, self.findings.keep(violation, trace.origin | {"time": self.campaign.now()}))
        if not trace.is_marked and found.result is Result.PASS:
            trace_set.mark(self.store, trace.name, trace.file)
        elif not trace.is_marked:
            self.unproven.append((trace, found))
        return found

    def replay_stored(self) -> None:
        """Replays those of the campaign's scope that it has not met yet, unless their violation fails it already."""
        for name, record in trace_set.violations(self.store).items():
            results = []
            for trace in trace_set.traces(self.store, name, record):
                if ((name, trace.file) not in self.replayed and trace.file not in self.findings.files[name]
                        and name not in self.findings.failing and (tool := self.tool_for(trace))
                        and (trace.origin["inside"] or self.campaign.went_outside)):
                    results.append(self.examine(trace, tool))
                    self.replayed.add((name, trace.file))
            if results:
                why = next((found.why for trace, found in self.stale() if trace.name == name), "")
                self.say(f"{name}: " + ("still reproduces" if name in self.findings.states else
                                        f"is stale: {why}" if why else "does not reproduce"))

    def stale(self) -> list[tuple[Trace, Replay]]:
        """The unmarked traces that prove nothing about a violation which the campaign has not seen."""
        return [(trace, found) for trace, found in self.unproven if trace.name not in self.findings.states
                and not scope.lacks(self.campaign.plan.replayers, trace.origin["engine"])]
