"""Lets a command finish after the reader of its output has left, as `head` does."""

import io
import os
import sys
from typing import Any


class Output(io.FileIO):
    """Discards what it cannot deliver."""

    def write(self, data: Any, /) -> int:
        try:
            return super().write(data)
        except BrokenPipeError:
            with open(os.devnull, "wb") as nowhere:  # Also for child processes.
                os.dup2(nowhere.fileno(), self.fileno())
            return super().write(data)


def outlast_readers() -> None:
    """To be called once, at the start of a command. Its exit code stays its own."""
    for name in "stdout", "stderr":
        if old := getattr(sys, name):
            setattr(sys, name, io.TextIOWrapper(
                io.BufferedWriter(Output(old.fileno(), "w", closefd=False)), old.encoding, old.errors,
                line_buffering=old.line_buffering or old.write_through))
