"""Runs one trace: the start, the faults and operations, and the recovery."""

import dataclasses
import hashlib
import os
import pathlib
import shutil
import signal

from harness.chaos.supervised import explain, inspection
from harness.chaos.supervised.actions import Operator
from harness.chaos.supervised.client import Client, Expired
from harness.chaos.supervised.description import Description
from harness.chaos.supervised.errors import Failure, NoVerdict
from harness.chaos.supervised.nemesis import Nemesis
from harness.chaos.supervised.outcome import Call, Outcome, printable, topic_of
from harness.chaos.supervised.supervisor import (
    FIRST_CLIENT,
    SECOND,
    Event,
    Supervisor,
    nanos,
)
from harness.chaos.supervised.trace import Operation, Trace
from harness.chaos.supervised.workload import Workload

JOURNAL, HISTORY = "journal", "history.jsonl"
TIMELINE, FILES = "timeline.txt", "files"


@dataclasses.dataclass(frozen=True)
class Target:
    """The server under test, and the programs that test it."""

    description: str
    programs: dict[str, str]
    raftproof: str
    supervisor: str
    explains: bool = False  # Writes the timeline, and after a failure the summary and the files.
    stop_at: float | None = None  # When to leave the processes to a debugger.


class Trial:
    def __init__(self, target: Target, trace: Trace, folder: pathlib.Path):
        self.target, self.trace, self.folder = target, trace, folder
        self.server = server = Description(target.description, target.programs)
        self.nodes = tuple(range(1, trace.members + 1))
        commands = {
            node: server.resolve(server.call("command", node, self.nodes)) for node in self.nodes
        }
        self.outcome = Outcome()
        self.supervisor = Supervisor(target.supervisor, trace.seed, folder / JOURNAL)
        self.supervisor.observers.append(self.observe)
        self.nemesis = Nemesis(self.supervisor, commands, self.note)
        self.workload = Workload(self.supervisor, server, self.nemesis.acknowledged)
        # The time for the start, and for each part of the recovery.
        self.limit = max(60, 40 * server.timeout)
        self.started = False
        self.declined: set[str] = set()
        self.operator = Operator(self.nemesis, server, trace.seed, self.limit)
        self.log = explain.Log(folder / "log")

    def note(self, line: str) -> None:
        self.outcome.events.append((self.supervisor.now / SECOND, line))

    def observe(self, event: Event) -> None:
        if event.kind == "declined":
            self.declined.add(event.data.decode())
        elif event.kind == "unmodelled":
            self.note(f"node {event.id} uses {event.data.decode()}, which is not modelled")
        elif event.id >= FIRST_CLIENT:
            return
        elif event.kind in ("stdout", "stderr"):
            self.log.add(event)
        elif event.kind == "exit":
            code = os.waitstatus_to_exitcode(int(event.data))
            how = f"code {code}" if code >= 0 else f"signal {-code} ({signal.strsignal(-code)})"
            if not self.nemesis.accepts_exit(event.id, code < 0 and code != -signal.SIGTERM):
                cause = self.log.cause_of_exit(event.id, event.time, by_signal=code < 0)
                signature = f"exit: {how.partition(' (')[0]}" + f": {cause}" * bool(cause)
                raise Failure(signature, f"node {event.id} exited with {how}")
            self.note(f"node {event.id} exited with {how}, which is allowed")

    async def set_up(self) -> None:
        command = ["/bin/sh", "-ec", self.server.call("setup", self.nodes)]
        try:
            done = await Client(self.supervisor, self.server, nanos(self.limit), 0).run(command)
        except Expired:
            raise NoVerdict(f"setup did not end in {self.limit:g} s") from None
        if done.returncode:
            raise NoVerdict(
                f"setup exited with code {done.returncode}: "
                + printable(done.stderr.decode(errors="replace")[-500:])
            )
        self.supervisor.send("sync")

    async def retry_before(self, deadline: int, failure: str) -> None:
        if self.supervisor.now >= deadline:
            raise Failure("service: no_recovery", failure)
        await self.supervisor.sleep_until(self.supervisor.now + nanos(self.server.timeout / 2))

    async def prepare(self) -> None:
        deadline = self.supervisor.now + nanos(self.limit)
        while "prepare" in self.server.functions:
            state, reason = await self.workload.attempt("prepare", self.supervisor.now, self.nodes)
            if state == "ok":
                return
            await self.retry_before(deadline, f"prepare failed for {self.limit:g} s: {reason}")

    def unserved(self, call: Call) -> str:
        return (
            f"node {call.operation.node} served no {call.operation.function} for "
            f"{self.limit:g} s without faults: {call.reason}"
        )

    async def await_service(self, everyone: bool, seconds: float) -> list[int]:
        """Returns the nodes that serve requests."""
        deadline = self.supervisor.now + nanos(seconds)
        while True:
            calls = await self.supervisor.gather(map(self.workload.probe, self.nodes))
            failed = [call for call in calls if call.state != "ok"]
            if len(failed) < (1 if everyone else len(calls)):
                return [call.operation.node for call in calls if call.state == "ok"]
            await self.retry_before(deadline, self.unserved(failed[0]))

    async def start(self) -> None:
        if "setup" in self.server.functions:
            await self.set_up()
        self.nemesis.apply()
        await self.prepare()
        if len(await self.await_service(False, self.limit)) < len(self.nodes):
            try:
                await self.await_service(True, 10 * self.server.timeout)
            except Failure:  # Some servers take requests only at the leader.
                self.outcome.all_serve = False
        if self.server.update == "write":
            # A client that fails on an absent key must not look like a server that fails.
            await self.read_back(
                "absent", 0, list(self.nodes), self.supervisor.now + nanos(self.limit)
            )
        self.started = True
        self.note("the cluster serves requests")

    async def operate(self, operation: Operation, begin: int) -> None:
        await self.supervisor.sleep_until(begin + nanos(operation.at))
        await self.workload.perform(operation, in_trace=True)

    async def read_back(self, key: str, index: int, nodes: list[int], deadline: int) -> None:
        while True:
            call = await self.workload.perform(Operation(0, "read", nodes[index % len(nodes)], key))
            if call.state == "ok":
                return
            await self.retry_before(deadline, self.unserved(call))
            nodes, index = list(self.nodes), index + 1

    async def check_replicas(self) -> None:
        """Replicas may need time to converge."""
        deadline = self.supervisor.now + nanos(self.limit)
        while "check_replicas" in self.server.functions:
            state, reason = await self.workload.attempt("check_replicas", self.supervisor.now, self.nodes)
            if state == "ok":
                return
            if state == "violated" and self.supervisor.now >= deadline:
                raise Failure(f"check: replicas: {topic_of(reason)}", printable(self.server.locate(reason)))
            await self.retry_before(deadline, f"check_replicas failed for {self.limit:g} s: {reason}")

    async def stop_at(self, seconds: float) -> None:
        await self.supervisor.sleep_until(nanos(seconds))
        inspection.leave_to_debugger(self.supervisor)

    async def play(self) -> None:
        supervisor, trace, timeout = self.supervisor, self.trace, self.server.timeout
        await self.start()
        begin = supervisor.now
        end = begin + nanos(trace.seconds)
        await supervisor.gather(
            [
                *(
                    self.operator.perform(fault, begin, end)
                    if fault.kind in self.server.actions
                    else self.nemesis.inject(fault, begin, end, nanos(2 * timeout))
                    for fault in trace.faults
                ),
                *(self.operate(operation, begin) for operation in trace.operations),
            ]
        )
        if self.nemesis.injected["wipe"]:
            await self.prepare()
        serving = await self.await_service(self.outcome.all_serve, self.limit)
        if self.server.stale_reads:
            await supervisor.sleep_until(supervisor.now + nanos(4 * timeout))
        keys = list(enumerate(self.workload.written_keys()))
        for first in range(0, len(keys), 16):  # More at once could overload the server.
            deadline = supervisor.now + nanos(self.limit)
            await supervisor.gather(
                self.read_back(key, index, serving, deadline)
                for index, key in keys[first : first + 16]
            )
        await self.check_replicas()

    def fail(self, signature: str, message: str) -> None:
        declined = f"; not supported: {', '.join(sorted(self.declined))}" * bool(self.declined)
        if self.started:
            self.outcome.signature, self.outcome.failure = signature, message
        else:
            self.outcome.no_verdict = f"the cluster did not start to serve: {message}{declined}"

    def play_to_the_end(self) -> None:
        outcome, nemesis = self.outcome, self.nemesis
        if self.target.stop_at:
            self.supervisor.spawn(self.stop_at(self.target.stop_at))
        try:
            try:
                self.supervisor.run(self.play())
            except Failure as failure:
                self.fail(*failure.args)
            outcome.effective = nemesis.kinds_with_effect() | self.operator.completed
        except NoVerdict as reason:
            outcome.no_verdict = str(reason)
        self.log.finish(self.supervisor.now)
        outcome.failed_at = outcome.seconds = self.supervisor.now / SECOND
        outcome.injected = nemesis.injected + self.operator.begun
        outcome.files_changed, outcome.calls = nemesis.files_changed, self.workload.calls

    def run(self) -> Outcome:
        """Raises CannotRun."""
        outcome, files = self.outcome, self.folder / FILES
        shutil.rmtree(files, ignore_errors=True)
        (self.folder / HISTORY).unlink(missing_ok=True)
        try:
            self.play_to_the_end()
            if not outcome.no_verdict:
                self.workload.judge(self.target.raftproof, self.folder / HISTORY, outcome)
            if self.target.explains and (outcome.failure or outcome.no_verdict):
                inspection.copy_files(self.supervisor, self.nemesis.commands, files)
        finally:
            self.supervisor.close()
        with open(self.folder / JOURNAL, "rb") as journal:
            outcome.journal_sha256 = hashlib.file_digest(journal, "sha256").hexdigest()
        if self.target.explains:
            outcome.summary = explain.summary(outcome, self.log, files)
            explain.write_timeline(outcome, self.log, self.folder / TIMELINE)
        return outcome
