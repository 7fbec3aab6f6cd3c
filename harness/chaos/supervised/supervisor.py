"""Starts the supervisor, and runs coroutines in its virtual time.

harness/chaos/supervisor/main.cc describes the protocol.
"""

import collections
import contextlib
import heapq
import itertools
import os
import pathlib
import signal
import subprocess
import types
from collections.abc import Callable, Coroutine, Generator, Hashable, Iterable
from typing import Any

from harness.chaos.supervised.errors import CannotRun, NoVerdict

SECOND = 10**9
FIRST_CLIENT = 1000  # Machines below this are nodes.
STEP_SECONDS_MAX = 30  # Real time for one step of a coroutine.

Task = Coroutine[Any, None, Any]
Event = collections.namedtuple("Event", "time kind id data")
Wait = collections.namedtuple("Wait", "key deadline")


def nanos(seconds: float) -> int:
    return round(seconds * SECOND)


class Supervisor:
    """Times are nanoseconds since the start."""

    def __init__(self, program: str, seed: int, journal: pathlib.Path):
        try:
            self.process = subprocess.Popen(
                (program, str(seed % 2**64), journal),
                env=dict[str, str](),
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
            )
        except OSError as error:
            raise CannotRun(f"cannot start {program}: {error.strerror}") from None
        assert self.process.stdin and self.process.stdout
        self.commands, self.replies = self.process.stdin, self.process.stdout
        self.now = 0
        self.observers: list[Callable[[Event], None]] = []
        self.numbers = itertools.count(FIRST_CLIENT)
        # A waiting task is in a list of its own, which is emptied when it wakes.
        self.waiting: dict[Hashable, list[list[Task]]] = {}
        self.alarms: list[tuple[int, int, list[Task]]] = []
        self.order = itertools.count()
        self.ready: collections.deque[Task] = collections.deque()
        # The events of the streams and machines that somebody waits for.
        self.inboxes: dict[int, list[Event]] = {}

    def close(self) -> None:
        with contextlib.suppress(BrokenPipeError):
            self.commands.close()
        self.replies.close()
        self.process.wait()

    def send(self, *words: object) -> None:
        with contextlib.suppress(BrokenPipeError):  # The reply has the reason.
            self.commands.write(f"{' '.join(map(str, words))}\n".encode())

    def start(self, machine: int, entropy: int, command: tuple[list[str], list[str]]) -> None:
        arguments, environment = command
        self.send(
            "start",
            machine,
            entropy,
            len(arguments),
            *(os.fsencode(word).hex() for word in arguments + environment),
        )

    def query(self, *words: object) -> list[Event]:
        self.send(*words)
        with contextlib.suppress(BrokenPipeError):
            self.commands.flush()
        events: list[Event] = []
        for line in self.replies:
            time, kind, number, data = line.decode().split(" ")
            event = Event(int(time), kind, int(number), bytes.fromhex(data))
            if kind in ("aborted", "forbidden"):
                raise (NoVerdict if kind == "aborted" else CannotRun)(
                    event.data.decode(errors="replace")
                )
            if kind == "time":
                self.now = event.time
                return events
            events.append(event)
        raise NoVerdict("the supervisor has crashed or was killed")

    def spawn(self, task: Task) -> None:
        self.ready.append(task)

    def notify(self, key: Hashable) -> None:
        for ticket in self.waiting.pop(key, ()):
            self.ready.extend(ticket)
            ticket.clear()

    @types.coroutine
    def wait(self, key: Hashable, deadline: int) -> Generator[Wait, None, None]:
        """Returns when somebody notifies `key`, or at the deadline."""
        yield Wait(key, deadline)

    async def sleep_until(self, time: int) -> None:
        await self.wait(None, time)

    async def gather(self, tasks: Iterable[Task]) -> list[Any]:
        """Runs the tasks concurrently. They must end by themselves."""
        results: dict[int, Any] = {}

        async def keep(index: int, task: Task) -> None:
            results[index] = await task
            self.notify(keep)

        count = 0
        for count, task in enumerate(tasks, 1):
            self.spawn(keep(count, task))
        while len(results) < count:
            await self.wait(keep, self.now + 3600 * SECOND)
        return [result for _, result in sorted(results.items())]

    def step(self, task: Task) -> None:
        signal.alarm(STEP_SECONDS_MAX)
        try:
            wait = task.send(None)
        except StopIteration:
            return
        finally:
            signal.alarm(0)
        if not isinstance(wait, Wait):
            raise CannotRun("a description may await only the calls of its client")
        ticket = [task]
        if wait.key is not None:
            self.waiting.setdefault(wait.key, []).append(ticket)
        heapq.heappush(self.alarms, (wait.deadline, next(self.order), ticket))

    def run(self, main: Task) -> None:
        """Returns when `main` has ended."""
        self.spawn(main)
        while True:
            while self.ready:
                self.step(self.ready.popleft())
            while self.alarms and not self.alarms[0][2]:
                heapq.heappop(self.alarms)
            if main.cr_frame is None:
                return
            for event in self.query("run", self.alarms[0][0]):
                for observer in self.observers:
                    observer(event)
                if event.id in self.inboxes and event.kind != "lost":
                    self.inboxes[event.id].append(event)
                    self.notify(event.id)
            while self.alarms and self.alarms[0][0] <= self.now:
                ticket = heapq.heappop(self.alarms)[2]
                self.ready.extend(ticket)
                ticket.clear()
