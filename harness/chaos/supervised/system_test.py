#!/usr/bin/env python3
"""Tests what programs see of the system under the supervisor."""

import re
import socket
import sys

from harness.chaos.supervised import testing
from harness.chaos.supervised.linux_case import LinuxCase

# A counter in a file. `store` must make `data` durable.
SERVER = """
import ctypes, fcntl, mmap, os, select, signal, socket, subprocess, threading, time
libc, flags = ctypes.CDLL(None), 0
def store(data):
    os.pwrite(file, data, 0)
    os.fsync(file)
{script}
file = os.open("count", os.O_RDWR | os.O_CREAT | flags)
count = int(os.read(file, 8).strip(b"\\0") or 0)
os.ftruncate(file, 8)
listener = socket.create_server(("127.0.0.1", 7001))
while True:
    with listener.accept()[0] as client:
        count += 1
        store(b"%8d" % count)
        client.sendall(b"%d." % count)
"""
DESCRIPTION = """
ELECTION_TIMEOUT = 1
def command(node, nodes):
    return {command!r}
async def increment(client, node):
    return int((await client.request(7001, "+", r"(\\d+)\\."))[1])
"""
PWRITE = "def store(data):\n    os.pwrite(file, data, 0)\n"
MAPPED = "def store(data):\n    memory = mmap.mmap(file, 8)\n    memory[:] = data\n"
POWER_CUT = [{"at": 0, "kind": "power", "nodes": [1], "seconds": 0}]


class SystemTest(LinuxCase):
    def run_script(self, code, script, **trace):
        """A replay runs twice, so whatever the script prints must repeat."""
        command = [sys.executable, "-S", "-c", SERVER.format(script=script)]
        return self.replay(code, DESCRIPTION.format(command=command), **trace)

    def test_a_power_cut_keeps_what_is_durable(self):
        for script in (
            PWRITE + "    os.fsync(file)",
            PWRITE + "    os.fdatasync(file)",
            PWRITE + "    os.sync()",
            PWRITE + "    libc.syncfs(file)",
            PWRITE + "flags = os.O_SYNC",
            PWRITE + "flags = os.O_DSYNC",
            MAPPED + "    memory.flush()",
        ):
            with self.subTest(script):
                self.run_script(0, script, faults=POWER_CUT)

    def test_a_power_cut_loses_the_rest_and_a_kill_does_not(self):
        for script in PWRITE, MAPPED:
            self.assertIn(
                "power cuts changed 1 files", self.run_script(1, script, faults=POWER_CUT)
            )
        self.run_script(0, PWRITE, faults=[POWER_CUT[0] | {"kind": "kill"}])

    def test_an_interrupted_fsync_has_no_effect(self):
        output = self.run_script(
            0,
            "",
            faults=[POWER_CUT[0] | {"waits_for": "fsync"}],
            operations=[{"at": 0.1, "function": "increment", "node": 1}],
        )
        self.assertIn("cut the power of node 1, during an fsync", output)
        self.assertIn("power cuts changed 1 files", output)

    def test_time_and_randomness_repeat_and_depend_on_the_seed(self):
        script = """
open("new", "w").close()
print("seen", os.urandom(8), open("/dev/urandom", "rb").read(8), hash("a"), id(object()),
      time.time_ns(), time.process_time(), os.getpid(), os.stat("new"), os.times())
for name in "abc":
    threading.Thread(target=lambda: [print(name, os.urandom(1)) for _ in range(9)]).start()
"""
        first, second = (
            self.run_script(0, script, seed=seed).split("seen")[1][:20] for seed in (1, 2)
        )
        self.assertNotEqual(first, second)

    def test_waits_take_their_time(self):
        self.same_as_linux("""
import subprocess
one, other = socket.socketpair()
poller = select.poll()
poller.register(one, select.POLLIN)
lasts(0.05, time.sleep, 0.05)
lasts(0.05, select.select, [one], [], [], 0.05)
lasts(0.05, poller.poll, 50)
lasts(0.05, select.epoll().poll, 0.05)
lasts(0.05, threading.Event().wait, 0.05)
lasts(0.05, signal.sigtimedwait, [signal.SIGUSR1], 0.05)
lasts(0.05, lambda: subprocess.call("sleep 0.05 | cat", shell=True))
lasts(0.05, lambda: threading.Timer(0.05, other.send, [b"x"]).start() or one.recv(1))
signal.signal(signal.SIGUSR1, lambda *_: None)
thread = blocked(signal.pause)
signal.pthread_kill(thread.ident, signal.SIGUSR1)
thread.join()
child = subprocess.Popen(["sleep", "99"])
child.kill()
show(child.wait)
end = time.monotonic() + 0.05
while time.monotonic() < end:
    pass
""")

    def test_a_blocking_write_larger_than_all_buffers_completes(self):
        self.same_as_linux("""
data = bytes(range(256)) * 8192
listener = socket.create_server(("127.0.0.1", 7002))
listener.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
sender = socket.create_connection(("127.0.0.1", 7002))
sender.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 65536)
receiver, address = listener.accept()
print(address == sender.getsockname())
for source, target in (receiver.fileno(), sender.fileno()), os.pipe():
    thread = blocked(os.write, target, data)
    print("blocked:", thread.is_alive())
    received = open(source, "rb", closefd=False).read(len(data))
    thread.join()
    print(received == data)
""")

    def test_a_node_reaches_neither_the_host_s_ports_nor_its_files(self):
        with socket.create_server(("127.0.0.1", 0)) as listener:
            self.run_script(
                0,
                f"""
assert socket.socket().connect_ex({listener.getsockname()!r}) != 0
assert not os.access({str(self.folder)!r}, os.W_OK)
assert os.listdir("/run") == ["data"]
assert [name for _, name in socket.if_nameindex()] == ["lo"]
""",
            )

    def test_a_failure_names_the_calls_that_are_not_modelled(self):
        script = PWRITE + """
libc.semget(0, 1, 0o600)
libc.syscall(999)
signal.setitimer(signal.ITIMER_PROF, 1)
fcntl.fcntl(os.pipe()[0], fcntl.F_SETOWN, os.getpid())
socket.socket().setsockopt(socket.SOL_SOCKET, socket.SO_RCVLOWAT, 9)
"""
        output = self.run_script(1, script, faults=POWER_CUT).split("rerun:")[0]
        self.assertEqual(
            set(re.findall("node 1 uses (.*), which is not modelled", output)),
            {
                "semget",
                "system call 999",
                "a timer of CPU time",
                "fcntl for SIGIO",
                "socket option 18 of level 1",
            },
        )

    def test_work_takes_little_time_and_a_busy_poll_much(self):
        self.supervised("""
file = os.open("log", os.O_RDWR | os.O_CREAT)
os.ftruncate(file, 5_000)
poller, begin = select.epoll(), time.monotonic()
for offset in range(5_000):
    os.read(file, 1), poller.poll(0)
for offset in range(5_000):
    os.pread(file, 1, offset), poller.poll(0)
for _ in range(10_000):
    os.read(file, 1)  # At its end.
for _ in range(100_000):
    time.time()
assert time.monotonic() - begin < 0.1
for polls in range(20_000):
    poller.poll(0)
assert time.monotonic() - begin > 1
# A thread that waits busily for the clock does not keep the others from running.
sleeper = threading.Thread(target=time.sleep, args=[0.01])
sleeper.start()
while sleeper.is_alive():
    time.time(), libc.time(None), libc.gettimeofday(ctypes.create_string_buffer(16), None)
""")

    def test_what_is_not_supported_is_named(self):
        for script, message in (
            ("socket.socket(socket.AF_INET6)", "exited with code 1; not supported: IPv6"),
            (
                "for a in open('a', 'w'), open('a'): fcntl.flock(a, fcntl.LOCK_EX)",
                "blocks in flock",
            ),
            ("while True: pass", "of node 1 has run for 5 CPU seconds without waiting"),
        ):
            with self.subTest(script):
                self.assertIn(message, self.run_script(3, script))


if __name__ == "__main__":
    testing.main()
