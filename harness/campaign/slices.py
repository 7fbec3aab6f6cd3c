"""A slice: a process of an engine, on one core, for some seconds."""

import shutil
import signal
import time

from harness.campaign.engines.engine import Outcome
from harness.support.ran import POLITE_SECONDS, Child

LATE_SECONDS = 30    # After its time a slice is asked to end.
# It is blocked if its current action outlasts every default limit of a hang:
# 46 s in libFuzzer, and 60 s under a sanitizer. Then it is interrupted.
BLOCKED_SECONDS = 75


class Slice:
    def __init__(self, engine, budget, folder):
        self.engine, self.budget, self.folder = engine, budget, folder
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        self.began = time.monotonic()
        self.asked = None  # When it was asked to end.
        self.finishing = None  # Once it is to finish its action: the last look at it.
        self.waited = 0
        self.blocked = False
        self.child = Child(engine.command(budget, folder), engine.environment,
                           cwd=engine.cwd or folder)
        self.process = self.child.process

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
            self.child.hung = True
        return False

    def wait(self):
        """Waits for its end. An interrupt ends it. Returns a Ran."""
        return self.child.wait(self.budget.seconds + LATE_SECONDS)

    def ended_before_listening(self):
        """Whether our signal came before it had installed its handler."""
        ours = (self.asked and signal.SIGTERM, self.finishing and self.engine.stop_signal)
        return -self.process.returncode in ours

    def outcome(self):
        ran = self.child.end()
        outcome = Outcome() if self.ended_before_listening() else self.engine.outcome(
            self.budget, self.folder, ran)
        if self.blocked:
            outcome.died = f"blocked: no action finished in {BLOCKED_SECONDS} s"
        return outcome
