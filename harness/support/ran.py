"""A program that was run with a limit of time, and how it ended."""

import dataclasses
import os
import signal
import subprocess
import tempfile
import time

POLITE_SECONDS = 10  # To end when asked to.


@dataclasses.dataclass
class Ran:
    command: list
    output: str = ""
    errors: str = ""
    code: int = 0      # Below 0: the signal that ended it.
    seconds: float = 0
    hung: bool = False  # It did not end when it was asked to.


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


def wait(process, seconds):
    """Waits until it ends. Returns whether it had to be killed."""
    try:
        process.wait(timeout=seconds)
        return False
    except subprocess.TimeoutExpired:
        process.terminate()
    try:
        process.wait(timeout=POLITE_SECONDS)
        return False
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()
        return True


def call(program, *arguments, seconds, environment=None, cwd=None):
    """Runs it; ends it, politely, when the time is over. `environment` is what
    it has besides ours. Returns a Ran."""
    command = [str(program), *map(str, arguments)]
    with tempfile.TemporaryFile() as output, tempfile.TemporaryFile() as errors:
        begin = time.monotonic()
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL,
                                   stdout=output, stderr=errors, cwd=cwd,
                                   env=dict(os.environ, **environment or {}))
        try:
            hung = wait(process, seconds)
        finally:
            if process.poll() is None:  # Interrupted.
                process.kill()
                process.wait()
        ran = Ran(command, code=process.returncode, hung=hung,
                  seconds=time.monotonic() - begin)
        for file, field in ((output, "output"), (errors, "errors")):
            file.seek(0)
            setattr(ran, field, file.read().decode(errors="replace"))
        return ran
