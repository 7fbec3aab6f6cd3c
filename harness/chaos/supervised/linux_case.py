"""The base of the tests that run a script on Linux and under the supervisor, and compare."""

import pathlib
import subprocess
import sys
import tempfile
from collections.abc import Iterable

from harness.chaos.supervised import testing
from harness.chaos.supervised.supervisor import Supervisor, nanos

# What every script can use.
PRELUDE = '''
import ctypes, errno, fcntl, mmap, os, select, signal, socket, struct, sys, threading, time
libc = ctypes.CDLL(None, use_errno=True)
libc.syscall.restype = ctypes.c_long
if NATIVE:  # Turns on the loopback interface of the test's own namespace.
    with socket.socket() as _any:
        fcntl.ioctl(_any, 0x8914, struct.pack("16sH22x", b"lo", 1))

def show(call, *arguments):
    """Prints the result of a call, or the name of its error."""
    try:
        print(call(*arguments))
    except OSError as error:
        print(errno.errorcode[error.errno])

def syscall(*words):
    """Returns the result, or the name of the error."""
    result = libc.syscall(*(ctypes.c_long(word) if type(word) is int else word for word in words))
    return result if result >= 0 else errno.errorcode[ctypes.get_errno()]

def settle():
    """Returns when all other threads of the process wait."""
    def waits(task):
        try:
            return open(f"/proc/self/task/{task}/stat").read().rsplit(")")[1][1] == "S"
        except (OSError, IndexError):
            return False
    for _ in range(3):
        time.sleep(0.002 if NATIVE else 0.05)
        while NATIVE and not all(
            map(waits, set(os.listdir("/proc/self/task")) - {str(threading.get_native_id())})
        ):
            time.sleep(0.002)

def blocked(call, *arguments):
    """Starts a thread that shows the call's result, and returns it once it waits."""
    thread = threading.Thread(target=show, args=(call, *arguments), daemon=True)
    thread.start()
    settle()
    return thread

def lasts(seconds, call, *arguments):
    """Shows a call that waits. A real machine may take any longer."""
    begin = time.monotonic()
    show(call, *arguments)
    excess = time.monotonic() - begin - seconds
    assert excess > -0.005 and (NATIVE or excess < 0.02), excess
'''
NATIVE_SECONDS_MAX = 120
VIRTUAL_SECONDS_MAX = 10**5


def python(script: str, native: bool) -> list[str]:
    return [sys.executable, "-S", "-u", "-c", f"NATIVE = {native}\n{PRELUDE}{script}"]


class LinuxCase(testing.ServerCase):
    """A script starts in an empty folder, and may use any port."""

    maxDiff = None

    def natively(self, script: str) -> str:
        """Returns the output."""
        done = subprocess.run(
            ["unshare", "--map-root-user", "--net", *python(script, native=True)],
            cwd=tempfile.mkdtemp(dir=self.folder),
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=NATIVE_SECONDS_MAX,
            check=False,
        )
        self.assertEqual((done.returncode, done.stderr), (0, ""), f"on Linux:\n{done.stdout}")
        return done.stdout

    def supervised(
        self, script: str, seed: int = 1, peer: str = "", commands: Iterable[tuple[float, str]] = ()
    ) -> str:
        """Returns the output until the script ends as node 1.

        `peer` is the script of node 2. `commands` are for the supervisor, each at its time;
        `start` starts node 2 again.
        """
        program = pathlib.Path(self.programs[1]).with_name("raftproof_supervisor")
        supervisor = Supervisor(str(program), seed, self.folder / "journal")
        streams = {"stdout": "", "stderr": "", "exit": ""}

        def start(node: int, text: str) -> None:
            supervisor.start(node, node, (python(text, native=False), ["PATH=/usr/bin:/bin"]))

        try:
            start(1, script)
            for at, command in (*[(0, "start")] * bool(peer), *commands, (VIRTUAL_SECONDS_MAX, "")):
                while not streams["exit"] and supervisor.now < nanos(at):
                    for event in supervisor.query("run", nanos(at)):
                        if event.kind in streams and (event.kind, event.id) != ("exit", 2):
                            streams[event.kind] += event.data.decode()
                if command == "start":
                    start(2, peer)
                elif command:
                    supervisor.send(command)
        finally:
            supervisor.close()
        output = streams.pop("stdout")
        self.assertEqual(streams, {"stderr": "", "exit": "0"}, f"under the supervisor:\n{output}")
        return output

    def same_as_linux(self, script: str) -> str:
        """Returns the output, which must be the same on Linux, and for 2 seeds."""
        expected = self.natively(script)
        self.assertTrue(expected, "the script prints nothing to compare")
        for seed in 1, 2:
            self.assertEqual(self.supervised(script, seed), expected, "+ marks Linux's lines")
        return expected
