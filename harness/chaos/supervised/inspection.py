"""Reaches into the sandbox from outside: for the nodes' files, and for a debugger."""

import contextlib
import os
import pathlib
import shutil
import signal
import stat
import sys
from collections.abc import Iterable
from typing import NoReturn

from harness.chaos.supervised.errors import CannotRun
from harness.chaos.supervised.supervisor import SECOND, Supervisor


def data_folder(supervisor: Supervisor) -> pathlib.Path:
    return pathlib.Path(f"/proc/{supervisor.process.pid}/root/run/data")


def special(parent: str, names: list[str]) -> list[str]:
    """Sockets and pipes, and the mount points of the host's temporary files, which have no mode."""
    modes = ((name, os.lstat(os.path.join(parent, name)).st_mode) for name in names)
    return [
        name
        for name, mode in modes
        if not (stat.S_IMODE(mode) and stat.S_IFMT(mode) in (stat.S_IFREG, stat.S_IFDIR, stat.S_IFLNK))
    ]


def copy_files(supervisor: Supervisor, nodes: Iterable[int], folder: pathlib.Path) -> None:
    """Nothing is left to copy if the supervisor has ended."""
    disk = data_folder(supervisor).parents[1] / "proc/.disk"  # See supervisor/mounts.h.
    sources = {folder: data_folder(supervisor)}
    sources |= {folder / f"tmp-{node}": disk / f"{node}/tmp" for node in nodes}
    for target, source in sources.items():
        try:
            if source.is_dir() and set(names := os.listdir(source)) - set(special(str(source), names)):
                shutil.copytree(source, target, symlinks=True, ignore=special, dirs_exist_ok=True)
        except OSError as error:
            print(f"cannot keep all of the nodes' files: {error}"[:500], file=sys.stderr)


def outer_pids(supervisor: Supervisor) -> dict[int, int]:
    """The ids that the sandbox's processes have here, by their ids inside."""
    sandbox = pathlib.Path(f"/proc/{supervisor.process.pid}/ns/pid_for_children").readlink()
    found = {}
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # It has ended, or is another user's.
            if (process / "ns/pid").readlink() == sandbox:
                status = (process / "status").read_text()
                found[int(status.partition("NSpid:")[2].split("\n")[0].split()[-1])] = int(process.name)
    return found


def leave_to_debugger(supervisor: Supervisor) -> NoReturn:
    """Stops and releases all processes. They end with this one."""
    released = [event for event in supervisor.query("release") if event.kind == "released"]
    if not released:
        raise CannotRun("no node runs at the time of --stop-at")
    pids = outer_pids(supervisor)
    lines = [
        f"The trial has stopped at {supervisor.now / SECOND:.3f} s.",
        *(f"  node {event.id}: gdb -p {pids[int(event.data)]}" for event in released),
        f"  files: {data_folder(supervisor)}",
        "Press Ctrl-C to end the processes.",
    ]
    print(*lines, sep="\n", file=sys.stderr, flush=True)
    signal.alarm(0)
    while True:
        signal.pause()
