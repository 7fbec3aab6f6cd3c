"""Programs that end with whoever runs them.

Ctrl-C reaches the thread that waits in `subprocess.run`, no other; and SIGTERM
ends Python without a word to its children. Here both are KeyboardInterrupt in
the main thread, and `end_all` asks what other threads still run to end.
"""

import signal
import subprocess
import sys
import threading

from harness.support import pipes

POLITE_SECONDS = 10

_lock = threading.Lock()
_running = set()
_ending = False


def interruptible():
    """To be called once, at the start of a command."""
    def interrupt(*_):
        raise KeyboardInterrupt
    signal.signal(signal.SIGTERM, interrupt)


def run_tool(name, main):
    """Runs a command. Whoever interrupts it hears that in a line."""
    interruptible()
    pipes.outlast_readers()
    try:
        main()
    except KeyboardInterrupt:
        print(f"{name}: interrupted", file=sys.stderr)
        sys.exit(130)


def start(command, **options):
    """As subprocess.Popen, until `forget`. Once all was ended, nothing begins
    any more: KeyboardInterrupt."""
    with _lock:
        if _ending:
            raise KeyboardInterrupt
        process = subprocess.Popen(command, **options)
        _running.add(process)
    return process


def forget(process):
    with _lock:
        _running.discard(process)


def run(command, **options):
    """As subprocess.run with these options, in the foreground."""
    process = start(command, **options)
    try:
        output, errors = process.communicate()
    finally:
        if process.poll() is None:  # Interrupted here.
            end(process)
        forget(process)
    return subprocess.CompletedProcess(command, process.returncode, output,
                                       errors)


def end(process):
    process.send_signal(signal.SIGINT)  # Most finish their report then.
    try:
        process.wait(POLITE_SECONDS)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()


def end_all():
    """Whoever waits for one in another thread is told as if it ended by
    itself."""
    global _ending
    with _lock:
        _ending = True
        running = list(_running)
    for process in running:
        end(process)
