"""Tells whether this system can run the tests of `chaos --server`."""

import pathlib
import re
import subprocess

PTRACE_SCOPE = pathlib.Path("/proc/sys/kernel/yama/ptrace_scope")


def why_forbidden() -> str:
    """Returns an empty string if user namespaces and ptrace work."""
    if PTRACE_SCOPE.exists() and PTRACE_SCOPE.read_text().strip() == "3":
        return "kernel.yama.ptrace_scope is 3"
    command = "unshare --map-root-user --net --pid --fork --mount-proc true"
    done = subprocess.run(command, shell=True, check=False, text=True, capture_output=True)
    return (done.stderr.strip() or f"`{command}` fails") if done.returncode else ""


def why_not_supervised(program: pathlib.Path) -> str:
    """Returns an empty string if the supervisor can run this program here."""
    if re.search(rb"__[at]san_init", program.read_bytes()):
        return "a sanitizer needs the real /proc"
    return why_forbidden()
