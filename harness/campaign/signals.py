"""The signals that ask a campaign to end, and those of its ended slices."""

import contextlib
import os
import select
import signal
from collections.abc import Callable, Iterator


@contextlib.contextmanager
def on_signals(told):
    """Inside, `told` is called with the name of each."""
    numbers = [signal.SIGINT, signal.SIGTERM]
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # Not under nohup.
        numbers.append(signal.SIGHUP)
    old = {number: signal.signal(number, lambda number, _: told(
        signal.Signals(number).name)) for number in numbers}
    try:
        yield
    finally:
        for number, handler in old.items():
            signal.signal(number, handler)


def interrupt(name):
    raise KeyboardInterrupt(name)


@contextlib.contextmanager
def cut_short(told):
    """A signal leaves what is inside at once; `told` is called with its name."""
    try:
        with on_signals(interrupt):
            yield
    except KeyboardInterrupt as name:
        told(str(name))


@contextlib.contextmanager
def waiting_for_children() -> Iterator[Callable[[float], None]]:
    """Yields a `sleep` that returns as soon as a child has ended or a handled
    signal has come, also if that happened since its last return."""
    read, write = os.pipe2(os.O_NONBLOCK | os.O_CLOEXEC)

    def wait(seconds: float) -> None:
        if select.select([read], [], [], seconds)[0]:
            os.read(read, 4096)

    handler = signal.signal(signal.SIGCHLD, lambda *_: None)
    old = signal.set_wakeup_fd(write, warn_on_full_buffer=False)
    try:
        yield wait
    finally:
        signal.set_wakeup_fd(old)
        signal.signal(signal.SIGCHLD, handler)
        os.close(read)
        os.close(write)
