"""Calls Slurm's commands. No call goes through a shell."""

import dataclasses
import os
import re
import shutil
import subprocess

from harness.campaign.store import Refused

# These variables would hide jobs, or make a command wait or ask.
IGNORED = ("SQUEUE_", "SCANCEL_", "SBATCH_WAIT", "SBATCH_ARRAY_INX",
           "SBATCH_ERROR")


@dataclasses.dataclass(frozen=True)
class Queued:
    """A job or array task that has not ended."""
    job: str     # For a task, the id of its array.
    state: str   # In lower case, like "pending".
    reason: str  # Why it waits.


def require() -> None:
    """Raises Refused unless Slurm's commands are installed."""
    for name in ("sbatch", "squeue", "scancel"):
        if not shutil.which(name):
            raise Refused(f"--slurm needs {name}, which is not on PATH")


def call(*command: str) -> str:
    """Returns the output. Raises Refused with the error as one line."""
    # In a session of its own, Ctrl-C cannot cut off a new job's id.
    done = subprocess.run(
        command, check=False, text=True, errors="replace", capture_output=True,
        stdin=subprocess.DEVNULL, start_new_session=True,
        env={name: value for name, value in os.environ.items()
             if not name.startswith(IGNORED)})
    if done.returncode:
        lines = [re.sub(rf"^{command[0]}: (error: )?", "", line.strip())
                 for line in done.stderr.splitlines() if line.strip()]
        why = "; ".join(lines) or f"exit code {done.returncode}"
        raise Refused(f"{command[0]} failed: {why}")
    return done.stdout


def submit(*words: str) -> str:
    """Returns the job's id. Raises Refused."""
    output = call("sbatch", "--parsable", *words)
    # A site's wrapper may print more lines.
    found = re.findall(r"^([0-9]+)(?:;\S+)?$", output, re.MULTILINE)
    if not found:
        raise Refused(f"sbatch printed no job id: {output.strip()!r}")
    return found[-1]


def queued(jobs: list[str]) -> list[Queued]:
    """Returns what is left of these jobs. Raises Refused."""
    # With --jobs, squeue fails once Slurm has forgotten a job.
    output = call("squeue", "--noheader", "--all", "--array",
                  f"--user={os.getuid()}", "--format=%F|%T|%r")
    rows = (line.strip().split("|", 2) for line in output.splitlines())
    return [Queued(row[0], row[1].lower(), row[2]) for row in rows
            if len(row) == 3 and row[0] in jobs]


def cancel(job: str) -> None:
    """Raises Refused."""
    call("scancel", job)
