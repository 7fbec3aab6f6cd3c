"""A Slurm cluster of one node, from the packages in out/slurm."""

import contextlib
import os
import pathlib
import secrets
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from typing import NoReturn

UNPACKED = pathlib.Path(__file__).resolve().parents[3] / "out/slurm/usr"
LIBRARIES = UNPACKED / "lib/x86_64-linux-gnu"
MARKER = "RAFTPROOF_SLURM_NAMESPACE"
CPUS = 4  # Slurm believes this number, whatever the machine has.
START_SECONDS = 60
CONFIGURATION = """\
ClusterName=test
SlurmctldHost=localhost(127.0.0.1)
SlurmUser=root
AuthInfo=socket={folder}/munge.sock
PluginDir={libraries}/slurm-wlm
PlugStackConfig={folder}/plugstack.conf
StateSaveLocation={folder}/state
SlurmdSpoolDir={folder}/spool
SlurmctldPidFile={folder}/slurmctld.pid
SlurmdPidFile={folder}/slurmd.pid
MailProg=/bin/true
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
MpiDefault=none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=batch_sched_delay=0,sched_interval=1
SlurmdParameters=config_overrides
NodeName=localhost NodeAddr=127.0.0.1 CPUs={cpus}
PartitionName=main Nodes=localhost Default=YES State=UP
"""


def is_isolated() -> bool:
    return MARKER in os.environ


def isolate(*words: str) -> NoReturn:
    """Restarts this program, with these further arguments, in private network,
    host name and PID namespaces.

    The daemons are unreachable from outside, and the kernel kills them and all
    jobs when the program ends.
    """
    os.execvpe("unshare", [
        "unshare", "--net", "--uts", "--pid", "--kill-child", "--mount-proc",
        # As process 1 the shell reaps orphans, which Slurm waits for.
        "sh", "-c", '"$@"; exit', "sh", sys.executable, *sys.orig_argv[1:],
        *words
    ], {**os.environ, MARKER: "1"})


def configure_network() -> None:
    socket.sethostname("localhost")
    # getaddrinfo fails without an address besides loopback.
    for command in ("link set lo up", "link add veth0 type veth peer veth1",
                    "address add 192.0.2.1/24 dev veth0", "link set veth0 up",
                    "link set veth1 up"):
        subprocess.run(("ip", *command.split()), check=True)


def is_ready() -> bool:
    return subprocess.run(("sinfo", "--noheader", "--format=%T"), check=False,
                          text=True, capture_output=True).stdout == "idle\n"


@contextlib.contextmanager
def running(folder: pathlib.Path) -> Iterator[pathlib.Path]:
    """Runs the daemons, and points Slurm's commands in this process at them.
    Yields the path of their log.

    REQUIRES: `is_isolated()`.
    """
    assert is_isolated()
    configure_network()
    (folder / "key").write_bytes(secrets.token_bytes(128))
    (folder / "key").chmod(0o600)
    (folder / "slurm.conf").write_text(CONFIGURATION.format(
        folder=folder, libraries=LIBRARIES, cpus=CPUS))
    for name in list(os.environ):
        if name.startswith(("SLURM_", "SBATCH_")):
            del os.environ[name]
    os.environ.update(SLURM_CONF=f"{folder}/slurm.conf",
                      PATH=f"{UNPACKED}/bin:{os.environ['PATH']}",
                      LD_LIBRARY_PATH=f"{LIBRARIES}:{LIBRARIES}/slurm-wlm")
    sbin = UNPACKED / "sbin"
    log = folder / "daemons.log"
    daemons: list[subprocess.Popen[bytes]] = []
    end = time.monotonic() + START_SECONDS

    def start(*command: str) -> None:
        with open(log, "ab") as file:
            daemons.append(subprocess.Popen(command, stdout=file, stderr=file,
                                            stdin=subprocess.DEVNULL))

    def pause() -> None:
        if time.monotonic() > end or any(daemon.poll() is not None
                                         for daemon in daemons):
            raise RuntimeError(f"Slurm did not start:\n{log.read_text()}")
        time.sleep(0.1)

    try:
        start(f"{sbin}/munged", "--foreground", "--force",
              f"--socket={folder}/munge.sock", f"--key-file={folder}/key",
              f"--pid-file={folder}/munged.pid", f"--seed-file={folder}/seed")
        while not (folder / "munge.sock").exists():
            pause()
        start(f"{sbin}/slurmctld-wlm", "-D")
        start(f"{sbin}/slurmd-wlm", "-D", "-d", f"{sbin}/slurmstepd-wlm")
        while not is_ready():
            pause()
        yield log
    finally:
        for daemon in reversed(daemons):
            daemon.kill()
            daemon.wait()
