"""The signals that ask a campaign to end."""

import contextlib
import signal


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
