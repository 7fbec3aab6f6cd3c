"""Lets commands that share files take turns."""

import contextlib
import fcntl
import sys
from collections.abc import Iterator

from harness.support.paths import CACHE


@contextlib.contextmanager
def exclusive(name: str) -> Iterator[None]:
    """Waits until no other command of this user holds the lock `name`."""
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / f"{name}.lock", "w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print(f"waiting for another ci/{name} to end ...", file=sys.stderr, flush=True)
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield
