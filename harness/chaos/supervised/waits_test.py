#!/usr/bin/env python3
"""Compares the supervisor's clocks, timers, signals and futexes with those of Linux."""

from harness.chaos.supervised import testing
from harness.chaos.supervised.linux_case import LinuxCase

HELPERS = """
from signal import *
def longs(*values):
    return (ctypes.c_long * len(values))(*values)
def mask(number):
    return longs(1 << number - 1)
def after(clock, seconds):
    return divmod(time.clock_gettime_ns(clock) + round(seconds * 1e9), 10**9)
def futex(word, operation, value, fourth=0, other=0, last=0):
    return syscall(202, word, operation, value, fourth, other, last)
def timerfd(clock, flags, *setting):
    file = syscall(283, clock, 0)
    assert syscall(286, file, flags, longs(*setting), 0) == 0
    return file
signal(SIGUSR1, lambda *_: None)
"""


class WaitsTest(LinuxCase):
    def compare(self, script):
        self.same_as_linux(HELPERS + script)

    def test_each_wait_uses_its_own_clock(self):
        self.compare("""
REAL, MONOTONIC, word = 0, 1, longs(0)
print([time.clock_gettime(clock) > 1e9 for clock in range(8)], time.clock_gettime(11) > 1e9)
show(time.clock_gettime, 99)
used = time.process_time()
time.sleep(0.2)
print(0 <= time.process_time() - used < 0.1)
for clock, flag in (REAL, 256), (MONOTONIC, 0):
    lasts(0.05, lambda: futex(word, 9 | flag, 0, longs(*after(clock, 0.05)), 0, -1))
    lasts(0.05, lambda: syscall(230, clock, 1, longs(*after(clock, 0.05)), 0))
    lasts(0.05, lambda: os.read(timerfd(clock, 1, 0, 0, *after(clock, 0.05)), 8))
lasts(0, futex, word, 9 | 256, 0, longs(*after(MONOTONIC, 999)), 0, -1)
print(syscall(35, longs(0, 10**9), 0))
""")

    def test_a_monotonic_clock_starts_again_only_at_a_boot(self):
        commands = (1, "kill 2"), (1, "start"), (2, "kill 2"), (2, "lose 2 power"), (2, "start")
        show = "print(time.monotonic(), open('/proc/sys/kernel/random/boot_id').read().strip())\n"
        output = self.supervised(
            f"time.sleep(3)\n{show}", peer=f"{show}signal.pause()", commands=commands
        )
        times, boots = zip(*map(str.split, output.splitlines()))
        first, killed, rebooted, other = map(float, times)
        self.assertAlmostEqual(killed - first, 1, delta=0.1)
        self.assertLess(rebooted, 62)
        self.assertGreater(abs(other - first), 60)
        self.assertEqual((boots[0], len(set(boots))), (boots[1], 3))

    def test_a_jump_moves_only_what_waits_for_the_real_clock(self):
        script = HELPERS + """
begin, real = time.monotonic(), time.time()
def ends(name, wait):
    threading.Thread(target=lambda: print(name, wait(), round(time.monotonic() - begin))).start()
ends("absolute", lambda: syscall(230, 0, 1, longs(*after(0, 15)), 0))
ends("timerfd", lambda: len(os.read(timerfd(0, 1, 0, 0, *after(0, 16)), 8)))
ends("cancelled", lambda: syscall(0, timerfd(0, 3, 0, 0, *after(0, 99)), longs(0), 8))
ends("relative", lambda: syscall(230, 0, 0, longs(15, 0), 0))
time.sleep(20)
open("new", "w").close()
print(round(time.time() - real), round(os.stat("new").st_mtime - real))
"""
        self.assertEqual(
            self.supervised(script, commands=[(1, f"clock 1 {10 * 10**9}")]),
            "cancelled ECANCELED 1\nabsolute 0 5\ntimerfd 8 6\nrelative 0 15\n30 30\n",
        )

    def test_timerfd(self):
        self.compare("""
poller, file = select.epoll(), timerfd(1, 0, 0, 0, 0, 20_000_000)
poller.register(file, select.EPOLLIN)
os.close(file)
show(poller.poll, 0.05)
file = timerfd(1, 0, 0, 10_000_000, 0, 10_000_000)
copy = os.dup(file)
poller.register(copy, select.EPOLLIN | select.EPOLLET)
time.sleep(0.055)
show(os.read, copy, 4)
for least in 5, 1:
    print(len(poller.poll()), struct.unpack("Q", os.read(copy, 8))[0] >= least)
select.select([file], [], [])
print(syscall(286, copy, 0, longs(0, 0, 0, 0), 0), select.select([file], [], [], 0.02)[0])
os.set_blocking(file, False)
show(os.read, file, 8)
""")

    def test_alarms(self):
        self.compare("""
def expire(*_):
    setitimer(ITIMER_REAL, 0)
    raise OSError(errno.ETIME, "")
signal(SIGALRM, expire)
print(alarm(999), alarm(0) > 900, alarm(0), getitimer(ITIMER_REAL))
pthread_sigmask(SIG_BLOCK, [SIGALRM])
setitimer(ITIMER_REAL, 0.01, 0.01)
lasts(0, lambda: getitimer(ITIMER_REAL)[1])
print([sigwait([SIGALRM]) for _ in range(3)])
setitimer(ITIMER_REAL, 0)
sigtimedwait([SIGALRM], 0)
pthread_sigmask(SIG_UNBLOCK, [SIGALRM])
child = os.fork() or time.sleep(999)
for wait in lambda: time.sleep(999), lambda: os.read(os.pipe()[0], 1), os.wait:
    lasts(0.05, lambda: setitimer(ITIMER_REAL, 0.05, 1) and wait())
os.kill(child, SIGKILL)
if os.wait() and os.fork() == 0:
    signal(SIGALRM, SIG_DFL)
    setitimer(ITIMER_REAL, 0.05)
    os.execlp("sleep", "sleep", "999")
print(os.wait()[1])
""")

    def test_posix_timers(self):
        self.compare("""
pthread_sigmask(SIG_BLOCK, [SIGRTMIN])
timer = ctypes.c_int()
print(syscall(222, 1, longs(7, SIGRTMIN, *[0] * 6), ctypes.byref(timer)))
print(syscall(223, timer.value, 0, longs(0, 0, 0, 10_000_000), 0))
info = sigwaitinfo([SIGRTMIN])
print(info.si_code, info.si_status)
syscall(223, timer.value, 0, longs(0, 10_000_000, 0, 10_000_000), 0)
time.sleep(0.055)
print(sigwait([SIGRTMIN]), syscall(225, timer.value) >= 4)
print(syscall(226, timer.value), syscall(226, timer.value))
# glibc starts a thread for each expiration, and all its timers share a signal.
calls = [threading.Semaphore(0), threading.Semaphore(0)]
callback = ctypes.CFUNCTYPE(None, ctypes.c_long)(lambda index: calls[index].release())
timers, start = [longs(0), longs(0)], after(1, 0.01)
for index, timer in enumerate(timers):
    event = longs(index, 2 << 32, ctypes.cast(callback, ctypes.c_void_p).value, *[0] * 5)
    libc.timer_create(1, event, timer)
    libc.timer_settime(ctypes.c_long(timer[0]), 1, longs(0, 10_000_000, *start), None)
print([call.acquire() for call in calls * 3])
os._exit(0)
""")

    def test_signalfd(self):
        self.compare("""
pthread_sigmask(SIG_BLOCK, [SIGCHLD, SIGUSR2])
file = syscall(289, -1, mask(SIGCHLD), 8, 0)
poller = select.epoll()
poller.register(file, select.EPOLLIN)
for wait in list, poller.poll, lambda: select.select([file], [], []):
    child = os.fork() or time.sleep(0.01) or os._exit(5)
    wait()
    info = struct.unpack("32i", os.read(file, 128))
    print(info[0], info[2], info[3] == child, info[10], os.wait()[1], poller.poll(0))
os.kill(os.getpid(), SIGUSR2)
print(poller.poll(0), syscall(289, file, mask(SIGUSR2), 8, 0) == file, len(poller.poll()))
print(sigwait([SIGUSR2]), poller.poll(0))
""")

    def test_each_way_to_send_a_signal_wakes_its_thread(self):
        self.compare("""
info = longs(SIGUSR1, -1, *[0] * 14)
for send in (
    lambda tid: syscall(200, tid, SIGUSR1),
    lambda tid: syscall(234, os.getpid(), tid, SIGUSR1),
    lambda tid: syscall(297, os.getpid(), tid, SIGUSR1, info),
):
    thread = blocked(syscall, 34)
    send(thread.native_id)
    thread.join()
# The main thread gets the signals of the process.
for _ in range(3):
    blocked(time.sleep, 999)
for send in [lambda: os.kill(os.getpid(), SIGUSR1), lambda: syscall(129, os.getpid(), SIGUSR1, info)] * 3:
    threading.Thread(target=lambda: settle() or send()).start()
    show(syscall, 34)
pthread_sigmask(SIG_BLOCK, [SIGPIPE])
reader, writer = os.pipe()
os.close(reader)
show(os.write, writer, b"x")
show(sigwait, [SIGPIPE])
""")

    def test_sa_restart_repeats_a_call_without_a_timeout(self):
        self.compare("""
for interrupts in True, False:
    siginterrupt(SIGUSR1, interrupts)
    word, (reader, writer), (gate, opener) = longs(0), os.pipe(), os.pipe()
    child = os.fork() or os.read(gate, 1) and os._exit(0)
    for wait, end in (
        (lambda: futex(word, 0, 0), lambda: futex(word, 1, 1)),
        (lambda: futex(word, 0, 0, longs(999, 0)), list),
        (lambda: syscall(0, reader, word, 1), lambda: os.write(writer, b"x")),
        (lambda: syscall(61, child, 0, 0, 0) == child, lambda: os.write(opener, b"x")),
    ):
        thread = blocked(wait)
        pthread_kill(thread.ident, SIGUSR1)
        settle()
        end()
        thread.join()
""")

    def test_futex_operations(self):
        self.compare("""
word, other = longs(0), longs(0)
def wakes(*arguments):
    count = futex(*arguments)
    settle()
    print("count:", count)
def waiter(name, word, bits=-1):
    return blocked(lambda: futex(word, 9, 0, 0, 0, bits) or name)
waiter("first", word, 1), waiter("second", word, 2)
wakes(word, 10, 1, 0, 0, 2)
wakes(word, 10, 1, 0, 0, 0)
waiter("third", word), waiter("fourth", word)
wakes(word, 4, 1, 1, other, 5)
wakes(word, 4, 1, 1, other, 0)
wakes(other, 1, 9)
wakes(other, 5, 1, 1, word, 1 << 28 | 3 << 12)
print(word[0], futex(word, 0, 0))
file = syscall(319, b"shared", 0)  # memfd_create
os.ftruncate(file, 4096)
one, two = (ctypes.byref(ctypes.c_int.from_buffer(mmap.mmap(file, 4096))) for _ in range(2))
waiter("shared", one)
wakes(two, 1, 1)
""")


if __name__ == "__main__":
    testing.main()
