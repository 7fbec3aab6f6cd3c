"""Unpacks a campaign store fixture, and summarizes what a store holds."""

import json
import pathlib
import shutil
import typing

from ci.checks.compat.programs import Programs


def unpack(fixture: pathlib.Path, folder: pathlib.Path) -> None:
    shutil.unpack_archive(fixture / "store.tar.gz", folder)


def report(programs: Programs, store: pathlib.Path) -> dict[str, typing.Any]:
    done = programs.run("ci/campaign", "report", "--store", store, "--program", programs.path("raftproof"))
    assert done.returncode in (0, 1, 3) and "Traceback" not in done.stderr, done.stderr
    return json.loads((store / "report/report.json").read_text())


def summary(programs: Programs, store: pathlib.Path) -> dict[str, object]:
    """The figures of `ci/campaign report` that come from each kind of file."""
    found = report(programs, store)
    return {
        "violations": {row["name"]: [row["times"], row["seed"], row["exhibit"]]
                       for row in found["falls"]},
        "campaigns": {row["campaign"]: [row["runs"], row["actions"]]
                      for row in found["campaigns"]},
        "features": {kind: row["features"]
                     for kind, row in found["discovery"].items()}}


def stored_summary(fixture: pathlib.Path) -> dict[str, typing.Any]:
    """The same, as the fixture's release reported it. Up to 0.8.0, the features
    included pairs of goals and settings."""
    stored = json.loads((fixture / "summary.json").read_text())
    return {**stored, "features": {"shapes": stored["features"]["shapes"]}}
