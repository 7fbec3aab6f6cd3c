"""Calls a function that runs programs on many inputs, with a thread per core."""

import concurrent.futures
import os
from collections.abc import Callable, Iterable
from typing import TypeVar

from harness.support import children

Input = TypeVar("Input")
Output = TypeVar("Output")


def map_in_threads(function: Callable[[Input], Output], inputs: Iterable[Input]) -> list[Output]:
    """Returns the results in order. An interrupt ends the programs of children.run.

    Only the main thread sees a signal. The others would go on with their programs.
    """
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        try:
            return list(pool.map(function, inputs))
        except KeyboardInterrupt:
            children.end_all()
            raise
