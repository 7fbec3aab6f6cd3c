"""Runs each trial in a new process, so that no state passes to the next."""

import ctypes
import itertools
import os
import pathlib
import pickle
import random
import signal
import subprocess
import sys

from harness.chaos.supervised.errors import CannotRun, NoVerdict
from harness.chaos.supervised.outcome import Outcome
from harness.chaos.supervised.supervisor import SECOND, STEP_SECONDS_MAX
from harness.chaos.supervised.trace import Trace
from harness.chaos.supervised.trial import JOURNAL, Target, Trial

PR_SET_PDEATHSIG = 1


def run_trial(target: Target, trace: Trace, folder: pathlib.Path) -> Outcome:
    """Writes the journal and the history to `folder`. Raises CannotRun."""
    folder.mkdir(parents=True, exist_ok=True)
    done = subprocess.run(
        (sys.executable, "-B", "-P", "-m", __name__),
        check=False,
        stdout=subprocess.PIPE,
        input=pickle.dumps((os.getpid(), target, trace, folder)),
        start_new_session=True,
        env=os.environ | {"PYTHONHASHSEED": "0"},
    )
    if done.returncode or not done.stdout:
        raise CannotRun(f"the process of a trial ended with status {done.returncode}")
    result = pickle.loads(done.stdout)
    if isinstance(result, CannotRun):
        raise result
    return result


def journal_line(line: bytes | None) -> str:
    if not line:
        return "nothing more"
    time, kind, number, data = line.decode().split(" ")
    return f"{int(time) / SECOND:.9f} s {kind} {number} {bytes.fromhex(data)!r:.300}"


def first_difference(folder: pathlib.Path, other: pathlib.Path) -> str:
    """Returns an empty string if the two trials' journals are equal."""
    with open(folder / JOURNAL, "rb") as first, open(other / JOURNAL, "rb") as second:
        for number, (one, two) in enumerate(itertools.zip_longest(first, second), 1):
            if one != two:
                return (
                    f"line {number} of the journal differs\n  first:  {journal_line(one)}"
                    f"\n  second: {journal_line(two)}"
                )
    return ""


def blocked(*_: object) -> None:
    raise NoVerdict(f"the description ran for {STEP_SECONDS_MAX} s without awaiting its client")


def main() -> None:
    parent, target, trace, folder = pickle.load(sys.stdin.buffer)
    libc = ctypes.CDLL(None)
    libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    if os.getppid() != parent:
        return
    # On one core, a switch between a thread and the supervisor is much faster.
    os.sched_setaffinity(0, {libc.sched_getcpu()})
    signal.signal(signal.SIGALRM, blocked)
    random.seed(trace.seed)
    with os.fdopen(os.dup(1), "wb") as results:
        os.dup2(2, 1)  # The description may print.
        try:
            trial = Trial(target, trace, folder)
            pickle.dump(trial.run(), results)
        except CannotRun as error:
            pickle.dump(error, results)
    sys.stdout.flush()
    os._exit(0)  # The coroutines that still wait must not be finalized.


if __name__ == "__main__":
    main()
