"""The one way to start a program under test, and how it ended."""

import dataclasses
import os
import select
import signal
import subprocess
import threading
import time

from harness.support import children

KEPT_BYTES = 2**24  # Of the end of each output stream. A report has to fit.
# It leads the child's process group, and kills that group once its input ends.
GUARD = ("/bin/sh", "-c", "trap '' HUP INT TERM; read -r _; kill -s KILL 0")
POLITE_SECONDS = 10  # To end when asked to.


@dataclasses.dataclass
class Ran:
    command: list
    output: str = ""
    errors: str = ""
    code: int = 0      # Below 0: the signal that ended it.
    seconds: float = 0
    hung: bool = False  # It did not end when it was asked to.
    late: bool = False  # It was asked to end because its time was over.


def ended(ran):
    """How a program ended, in words, with its last output."""
    if ran.hung:
        how = f"hung and was killed after {ran.seconds:.0f} s"
    elif ran.code < 0:
        try:
            how = f"was killed by {signal.Signals(-ran.code).name}"
        except ValueError:
            how = f"was killed by signal {-ran.code}"
    else:
        how = f"exited with code {ran.code} and no report"
    last = (ran.errors.strip() or ran.output.strip()).splitlines()[-12:]
    return "\n  ".join([how + ("; last output:" if last else "; no output"),
                        *last])


class Child:
    """A running program. It and the processes that it starts end with `end`, or
    with this process, even if that is killed. Keys pressed do not reach them.

    `environment` is what it has besides ours. The streams in `shown`, "stdout"
    and "stderr", go to ours and are not kept. `options` are for Popen.
    """

    def __init__(self, command, environment=None, shown=(), **options):
        self.command, self.began = list(map(str, command)), time.monotonic()
        self.hung = self.late = False
        self.guard = subprocess.Popen(
            GUARD, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL, cwd="/", process_group=0)
        self.kept = {"stdout": bytearray(), "stderr": bytearray()}
        piped = [name for name in self.kept if name not in shown]
        try:
            self.process = children.start(
                self.command, stdin=subprocess.DEVNULL, process_group=self.guard.pid,
                env=dict(os.environ, **environment or {}),
                **dict.fromkeys(piped, subprocess.PIPE), **options)
        except BaseException:
            self.guard.communicate()
            raise
        self.pipes = {getattr(self.process, name): self.kept[name] for name in piped}
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self) -> None:
        """Ends with the guard: a daemon may hold the pipes open for ever."""
        poll, kept = select.poll(), {pipe.fileno(): tail for pipe, tail in self.pipes.items()}
        for descriptor in kept:
            poll.register(descriptor, select.POLLIN)
        poll.register(self.guard.stdin, 0)
        rounds_left = 2  # One more follows the guard's end.
        while rounds_left:
            for descriptor, _ in poll.poll():
                if descriptor not in kept:
                    rounds_left -= 1
                elif data := os.read(descriptor, 2**20):
                    kept[descriptor] += data
                    del kept[descriptor][:-KEPT_BYTES]
                else:
                    poll.unregister(descriptor)

    def text(self, stream: str) -> str:
        """What it has written so far."""
        return bytes(self.kept[stream]).decode(errors="replace")

    def end(self) -> Ran:
        """Kills what still runs. It may be called again."""
        if self.guard.returncode is None:
            self.seconds = time.monotonic() - self.began
            self.process.kill()  # It may have left the group.
            os.killpg(self.guard.pid, signal.SIGKILL)
            self.process.wait()
            self.guard.wait()
            self.reader.join()
            for pipe in (*self.pipes, self.guard.stdin):
                pipe.close()
            children.forget(self.process)
        return Ran(self.command, self.text("stdout"), self.text("stderr"),
                   self.process.returncode, self.seconds, self.hung, self.late)

    def runs_after(self, seconds: float | None) -> bool:
        try:
            self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            return True
        return False

    def wait(self, seconds: float | None) -> Ran:
        """Waits for its end. When the time is over, it is asked to end, and then
        killed. An interrupt kills it at once."""
        try:
            if self.runs_after(seconds):
                self.late = True
                self.process.terminate()
                self.hung = self.runs_after(POLITE_SECONDS)
        finally:
            ran = self.end()
        return ran


def call(*command, seconds, **options):
    """Runs a Child to its end. Returns a Ran."""
    return Child(command, **options).wait(seconds)
