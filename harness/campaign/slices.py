"""A slice: a process of an engine, on one core, for some seconds."""

import ctypes
import functools
import os
import shutil
import signal
import subprocess
import time

from harness.campaign.engines.engine import Outcome
from harness.support import ran

LATE_SECONDS = 30    # After its time a slice is asked to end.
# It is blocked if its current action outlasts every default limit of a hang:
# 46 s in libFuzzer, and 60 s under a sanitizer. Then it is interrupted,
BLOCKED_SECONDS = 75
POLITE_SECONDS = 10  # and is killed if it does not end.
PR_SET_PDEATHSIG = 1
LIBC = ctypes.CDLL(None)


def dies_with_its_parent(parent: int) -> None:
    """In the child: a campaign that is killed leaves nobody running."""
    LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    if parent != os.getppid():  # It was killed before this call.
        os.kill(os.getpid(), signal.SIGKILL)


class Slice:
    def __init__(self, engine, budget, folder):
        self.engine, self.budget, self.folder = engine, budget, folder
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        self.began = time.monotonic()
        self.asked = None  # When it was asked to end.
        self.finishing = None  # Once it is to finish its action: the last look at it.
        self.waited = 0
        self.killed = self.blocked = False
        self.command = engine.command(budget, folder)
        with open(folder / "said", "wb") as said, \
                open(folder / "errors", "wb") as errors:
            # In a session of its own: a key pressed is for the campaign, which
            # asks its engines.
            self.process = subprocess.Popen(
                self.command, stdin=subprocess.DEVNULL,
                stdout=said, stderr=errors, start_new_session=True,
                cwd=engine.cwd or folder,
                env=dict(os.environ, **engine.environment),
                preexec_fn=functools.partial(dies_with_its_parent, os.getpid()))

    def seconds(self):
        return time.monotonic() - self.began

    def finish(self):
        """Ends it after its current action. Unlike `stop`, this hides no hang."""
        if self.finishing or self.asked or self.process.poll() is not None:
            return
        if self.engine.stop_signal != signal.SIGTERM:
            self.finishing = time.monotonic()
            self.process.send_signal(self.engine.stop_signal)
        else:
            self.stop()

    def stop(self):
        # Also if it has ended: Slurm sends SIGTERM to every process of a job.
        if self.asked is None:
            self.asked = time.monotonic()
            self.process.terminate()

    def over(self):
        """Whether it has ended; ends it if it is late."""
        if self.process.poll() is not None:
            return True
        if self.seconds() > self.budget.seconds + LATE_SECONDS:
            self.finish()
        if self.finishing and not self.asked:
            # A suspended campaign has not waited.
            before, self.finishing = self.finishing, time.monotonic()
            self.waited += min(self.finishing - before, 1)
        if self.waited > BLOCKED_SECONDS and not self.engine.has_watchdog:
            self.blocked = True
            self.stop()
        if self.asked and time.monotonic() - self.asked > POLITE_SECONDS:
            self.process.kill()
            self.killed = True
        return False

    def wait(self):
        """Waits for its end. An interrupt ends it. Returns a Ran."""
        try:
            self.killed = ran.wait(self.process, self.budget.seconds + LATE_SECONDS)
        finally:
            self.process.kill()
            self.process.wait()
        return self.result()

    def result(self):
        """The Ran of its process, which has ended."""
        said, errors = ((self.folder / name).read_text(errors="replace")
                        for name in ("said", "errors"))
        return ran.Ran(list(self.command), said, errors,
                       self.process.returncode, self.seconds(), self.killed)

    def ended_before_listening(self):
        """Whether our signal came before it had installed its handler."""
        ours = (self.asked and signal.SIGTERM, self.finishing and self.engine.stop_signal)
        return -self.process.returncode in ours

    def outcome(self):
        outcome = Outcome() if self.ended_before_listening() else self.engine.outcome(
            self.budget, self.folder, self.process.returncode)
        if self.blocked:
            outcome.died = f"blocked: no action finished in {BLOCKED_SECONDS} s"
        return outcome
