"""Measures the CPU time of cold builds, in fresh clones and without any cache.

    ci/build_time                     the current commit
    ci/build_time --against 1a9e680   also another commit, and the ratios

The job `campaign` is the build of the first ci/campaign. The job `test` is all
of ci/test. The time includes Bazel itself and every process that it starts.

Exit codes: 0 measured, 1 a job failed, 2 bad usage.
"""

import argparse
import ctypes
import os
import pathlib
import resource
import subprocess
import sys
import tempfile
import time

from harness.support import children
from harness.support.command_line import Parser
from harness.support.paths import ROOT

JOBS = {
    "campaign": ("bazel", "build", "--config=opt", "//harness:campaign_raftproof"),
    "test": ("ci/test", "--keep_going"),
}
NO_CACHE = ("--disk_cache=", "--remote_cache=")
PR_SET_CHILD_SUBREAPER = 36


def run(folder: pathlib.Path, *command: str) -> int:
    """Runs a command, and reaps the orphans that end meanwhile."""
    child = subprocess.Popen(command, cwd=folder, stdout=sys.stderr)
    while True:
        pid, status = os.wait()
        if pid == child.pid:
            child.returncode = os.waitstatus_to_exitcode(status)
            return child.returncode


def cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(commit: str, job: str) -> tuple[float, float]:
    """Returns the job's CPU seconds and elapsed seconds."""
    with tempfile.TemporaryDirectory() as scratch:
        clone = pathlib.Path(scratch)
        for command in (("git", "clone", "--quiet", "--no-checkout", str(ROOT), "."),
                        ("git", "checkout", "--quiet", commit), ("ci/setup",)):
            if run(clone, *command):
                sys.exit(f"ci/build_time: `{' '.join(command)}` failed")
        run(clone, "bazel", "shutdown")
        cpu, start = cpu_seconds(), time.monotonic()
        try:
            if run(clone, *JOBS[job], *NO_CACHE):
                sys.exit(f"ci/build_time: the job '{job}' failed at {commit}")
            elapsed = time.monotonic() - start
            # The server's time is counted when it ends.
            run(clone, "bazel", "shutdown")
            return cpu_seconds() - cpu, elapsed
        finally:
            run(clone, "bazel", "clean", "--expunge")


def commit_of(name: str) -> str:
    found = subprocess.run(
        ("git", "rev-parse", "--short", "--verify", "--quiet", "--end-of-options",
         f"{name}^{{commit}}"), cwd=ROOT, check=False, text=True, capture_output=True)
    if found.returncode:
        raise argparse.ArgumentTypeError(f"'{name}' is not a commit of this checkout")
    return found.stdout.strip()


def main() -> None:
    parser = Parser("ci/build_time", __doc__)
    parser.add_argument("--against", type=commit_of, metavar="COMMIT",
                        help="measure this commit too")
    parser.add_argument("--only", choices=JOBS, help="measure only this job")
    options = parser.parse_args()
    # Bazel's server is a daemon. Adopting it makes its CPU time ours.
    if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0):
        sys.exit("ci/build_time: cannot adopt Bazel's server process")
    commits = [commit_of("HEAD")] + ([options.against] if options.against else [])
    lines = []
    for job in [options.only] if options.only else JOBS:
        times = [measure(commit, job) for commit in commits]
        lines += [f"{job:9}{commit}  {cpu:5.0f} CPU s  {elapsed:5.0f} s elapsed"
                  for commit, (cpu, elapsed) in zip(commits, times)]
        if options.against:
            lines.append(f"{job:9}ratio of CPU time: {times[0][0] / times[1][0]:.2f}")
    print(*lines, sep="\n")


if __name__ == "__main__":
    children.run_tool("ci/build_time", main)
