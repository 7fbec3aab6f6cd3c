"""The folder of --acknowledged: failing traces that excuse their signatures.

A file has the name of its violation. A flaky one's name also has the date until
which it holds, as in no_panic-1a2b3c4d.until-2027-03-01.textproto.
"""

import argparse
import dataclasses
import datetime
import pathlib
import re
import tempfile
from collections.abc import Iterator
from typing import Any

from harness.campaign import called, records
from harness.campaign.replays import Result, replay
from harness.campaign.store import Refused
from harness.campaign.trace_set import Trace

FILE = re.compile(r"(?P<name>[\w-]+-[0-9a-f]{8})(?:\.until-(?P<until>\d{4}-\d\d-\d\d))?(?:\.\w+)?")
FLAKY_DAYS = 30
REPEATS = 3  # A trace that fails in so many replays is not flaky.


@dataclasses.dataclass
class Acknowledgement:
    path: pathlib.Path
    name: str  # Empty if the file has no violation's name.
    until: str  # A date, or empty.


def today() -> datetime.date:
    return datetime.datetime.now(datetime.UTC).date()


def folder_of(text: str) -> pathlib.Path:
    """A type for argparse. Git keeps no empty folder, so it may be missing. Releases up
    to 0.9.0 took a file of names; one without any is an empty folder."""
    path = pathlib.Path(text)
    try:
        lines = path.read_text("utf-8-sig", "replace").splitlines() if path.is_file() else []
    except OSError as error:
        raise argparse.ArgumentTypeError(f"cannot read {text}: {error.strerror}") from None
    if any(line.strip() and not line.strip().startswith("#") for line in lines):
        raise argparse.ArgumentTypeError(
            f"{text} lists names, but an acknowledgement is a failing trace in a folder. Delete the file, and "
            f"for each violation that remains run `{called.CAMPAIGN} trace NAME --acknowledge {text}`")
    return path.absolute()


def read(folder: pathlib.Path) -> Iterator[Acknowledgement]:
    for path in records.files_in(folder):
        if found := FILE.fullmatch(path.name):
            yield Acknowledgement(path, found["name"], found["until"] or "")
        elif not path.name.startswith("README"):
            yield Acknowledgement(path, "", "")


def failing_trace(tool: Any, traces: list[Trace], scratch: pathlib.Path) -> tuple[pathlib.Path | None, bool]:
    """A file that fails with the signature, if there is one, and whether it does so every time."""
    for trace in traces:
        signature = trace.record["signature"]
        for violation in replay(tool, trace.path, signature, scratch).findings:
            if violation.signature == signature:
                return violation.exhibit, all(
                    replay(tool, violation.exhibit, signature, scratch / "again", other_seeds=False).result is Result.SAME
                    for _ in range(REPEATS))
    return None, False


def write(folder: pathlib.Path, tool: Any, traces: list[Trace], until: datetime.date | None) -> pathlib.Path:
    """Acknowledges the violation of these traces, in place of an earlier file. Raises Refused."""
    name, was_flaky = traces[0].name, any(one.origin["flaky"] and not one.is_marked for one in traces)
    with tempfile.TemporaryDirectory() as scratch:
        pathlib.Path(scratch, "again").mkdir()
        path, is_steady = failing_trace(tool, traces, pathlib.Path(scratch))
        if until and is_steady and not was_flaky:
            raise Refused(f"{name} is not flaky, so its trace decides how long it is excused; omit --until")
        if not (path or was_flaky or until):
            raise Refused(f"no trace of {name} fails on this program; if it is flaky, add --until DATE")
        if was_flaky or not is_steady:
            until = until or today() + datetime.timedelta(FLAKY_DAYS)
        path = path or traces[0].path
        data, suffix = (path.read_bytes(), path.suffix or ".input") if path else (b"", "")
    if folder.is_file():
        comments = folder.read_bytes()
        folder.unlink()
        records.write_whole(folder / "README", comments)
    file = folder / (name + f".until-{until}" * bool(until) + suffix)
    records.write_whole(file, data)
    for earlier in read(folder):
        if earlier.name == name and earlier.path != file:
            earlier.path.unlink()
    return file
