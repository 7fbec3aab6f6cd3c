"""Unpacks the campaign store fixture, and summarizes what a store holds."""

import json
import pathlib
import shutil

from harness.compat.programs import Programs


def unpack(fixtures: pathlib.Path, folder: pathlib.Path) -> None:
    shutil.unpack_archive(fixtures / "campaign/store.tar.gz", folder)


def summary(programs: Programs, store: pathlib.Path) -> dict[str, object]:
    """The figures of `ci/campaign report` that come from each kind of file."""
    programs.expect(0, "ci/campaign", "report", "--store", store, "--program",
                    programs.path("raftproof"))
    report = json.loads((store / "report/report.json").read_text())
    return {
        "violations": {row["name"]: [row["times"], row["seed"], row["exhibit"]]
                       for row in report["falls"]},
        "campaigns": {row["campaign"]: [row["runs"], row["actions"]]
                      for row in report["campaigns"]},
        "features": {kind: row["features"]
                     for kind, row in report["discovery"].items()}}
