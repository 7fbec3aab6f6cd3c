"""Calls a function on many inputs, in forked processes.

Threads would not do: a campaign handles signals, so it needs a main thread.
"""

import concurrent.futures
import ctypes
import itertools
import multiprocessing
import os
import signal
from collections.abc import Callable, Generator, Iterable
from typing import Any, TypeVar

from harness.campaign.signals import on_signals
from harness.support.building import Failed

Input = TypeVar("Input")
Output = TypeVar("Output")

PR_SET_PDEATHSIG = 1

_function: Callable[[Any], Any]  # Set in each worker.


def _start(make: Callable[[], Callable[[Any], Any]], parent: int) -> None:
    global _function
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    if parent != os.getppid():  # It was killed before that call.
        os._exit(1)
    for number in (signal.SIGINT, signal.SIGTERM):  # While the worker is idle.
        signal.signal(number, signal.SIG_DFL)
    _function = make()


def _call(value: Any) -> Any:
    signals = itertools.count()

    def interrupt_once(_: str) -> None:
        # The pool sends a signal too, which must not interrupt the cleanup.
        if next(signals) == 0:
            raise KeyboardInterrupt

    try:
        with on_signals(interrupt_once):
            return _function(value)
    except KeyboardInterrupt:
        os._exit(130)  # The pool would catch SystemExit and go on.


def results_of(make: Callable[[], Callable[[Input], Output]], inputs: Iterable[Input],
               jobs: int) -> Generator[Output, None, None]:
    """Yields the inputs' results in order.

    Each worker calls `make` once for its function. Closing the generator ends the
    workers. Raises what the function raises, and Failed if a worker is killed.
    """
    with concurrent.futures.ProcessPoolExecutor(
            jobs, multiprocessing.get_context("fork"), _start, (make, os.getpid())) as pool:
        try:
            for future in [pool.submit(_call, value) for value in inputs]:
                yield future.result()
        except concurrent.futures.BrokenExecutor as error:
            raise Failed("a worker process was killed") from error
        finally:
            for worker in multiprocessing.active_children():
                worker.terminate()
