"""The releases whose interfaces and data every later version keeps."""

import pathlib

from harness.support.paths import ROOT

# Oldest first.
COMMITS = {"0.3.0": "1a9e680", "0.4.0": "b54f26a5"}
FIXTURES: dict[str, pathlib.Path] = {
    release: ROOT / "corpus/compat" / release for release in COMMITS}
# What ci/install installs, lowest first. Release 0.3.0 lacks the last.
COMPONENTS = ("core", "durable", "cluster", "simulator")


def up_to(release: str) -> list[str]:
    """The release and those before it, oldest first."""
    names = list(COMMITS)
    return names[:names.index(release) + 1]


def has_ids(release: str) -> bool:
    """Whether its servers have identities, backups and all conditions."""
    return "0.4.0" in up_to(release)
