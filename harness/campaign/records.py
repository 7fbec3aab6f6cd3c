"""Files that outlive a kill: each is written whole or not at all, and carries a
sum by which damage shows."""

import contextlib
import errno
import fcntl
import hashlib
import json
import os
import pathlib


class Damaged(Exception):
    """A file that is not as it was written."""


def text_of(record):
    return json.dumps(record, sort_keys=True, separators=(",", ":"))


def digest(data):
    """Sixteen digits that name what `data` is."""
    data = data if isinstance(data, bytes) else data.encode()
    return hashlib.sha256(data).hexdigest()[:16]


def write_whole(path, data, synced=True):
    """Replaces the file; who reads it meanwhile gets the old one or the new.
    What is not `synced` may be damaged if the power fails within a minute."""
    path = pathlib.Path(path)
    path.parent.mkdir(parents=True, exist_ok=True)
    fresh = path.with_name(f".{path.name}.{os.getpid()}.new")
    try:
        with open(fresh, "wb") as file:
            file.write(data if isinstance(data, bytes) else data.encode())
            file.flush()
            if synced:
                os.fsync(file.fileno())
        os.replace(fresh, path)
    except OSError:
        with contextlib.suppress(OSError):
            fresh.unlink()
        raise


def files_in(folder):
    """The files there, in order, without what a kill left half written."""
    return sorted(path for path in pathlib.Path(folder).glob("*")
                  if path.is_file() and not path.name.startswith("."))


def line_of(record):
    return text_of(dict(record, sum=digest(text_of(record)))) + "\n"


def parse(line):
    """The record of a line that line_of made. Raises Damaged."""
    try:
        record = json.loads(line)
        said = record.pop("sum")
    except (ValueError, KeyError, AttributeError, TypeError, RecursionError):
        raise Damaged("not a valid record")
    if said != digest(text_of(record)):
        raise Damaged("checksum mismatch")
    return record


def write(path, record):
    write_whole(path, line_of(record))


def read(path):
    """Raises Damaged, or FileNotFoundError."""
    try:
        return parse(pathlib.Path(path).read_bytes())
    except OSError as error:
        if error.errno in (errno.EIO, errno.EISDIR):
            raise Damaged(error.strerror)
        raise


class Journal:
    """Records that are appended one by one, each safe when `add` returns."""

    def __init__(self, path):
        # Unbuffered: what a full disk does not take must not come back later.
        self.file = open(path, "ab", buffering=0)

    def add(self, record):
        line = line_of(record).encode()
        if self.file.write(line) != len(line):
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))
        os.fsync(self.file.fileno())

    def close(self):
        self.file.close()


def read_journal(path):
    """Its whole records, and how many lines were cut or damaged: a kill leaves
    one at most."""
    whole, damaged = [], 0
    for line in pathlib.Path(path).read_bytes().splitlines():
        try:
            whole.append(parse(line))
        except Damaged:
            damaged += 1
    return whole, damaged


@contextlib.contextmanager
def locked(path):
    """Nobody else on this machine is inside with the same path."""
    with open(path, "a") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield
