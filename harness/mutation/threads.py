"""Calls a function that runs programs on many inputs, with a thread per core."""

import concurrent.futures
import os
from collections.abc import Callable, Iterable
from typing import TypeVar

from harness.support import children

Input = TypeVar("Input")
Output = TypeVar("Output")


def _result_of(future: concurrent.futures.Future[Output]) -> Output:
    # A signal that the kernel delivers to another thread does not end this wait.
    while concurrent.futures.wait([future], timeout=0.2).not_done:
        pass
    return future.result()


def map_in_threads(function: Callable[[Input], Output], inputs: Iterable[Input]) -> list[Output]:
    """Returns the results in order. An interrupt ends the programs of children.run.

    Only the main thread sees a signal. The others would go on with their programs.
    """
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        try:
            futures = [pool.submit(function, value) for value in inputs]
            return [_result_of(future) for future in futures]
        except KeyboardInterrupt:
            children.end_all()
            raise
        finally:
            pool.shutdown(cancel_futures=True)
