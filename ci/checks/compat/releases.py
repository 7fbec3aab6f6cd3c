"""The releases whose stored data every later version opens."""

import pathlib

from harness.support.paths import ROOT

# Oldest first.
COMMITS = {"0.3.0": "1a9e680", "0.4.0": "b54f26a5", "0.5.0": "d7af7e53",
           "0.6.0": "094eb435", "0.7.0": "8329a8fa", "0.8.0": "49df33a5",
           "0.9.0": "c09df6ca"}
FIXTURES: dict[str, pathlib.Path] = {
    release: ROOT / "corpus/compat" / release for release in COMMITS}


def up_to(release: str) -> list[str]:
    """The release and those before it, oldest first."""
    names = list(COMMITS)
    return names[:names.index(release) + 1]


def has_ids(release: str) -> bool:
    """Whether its servers have identities, backups and all conditions."""
    return "0.4.0" in up_to(release)


def has_term_bounds(release: str) -> bool:
    """Whether its servers store a term bound, and can be repaired."""
    return "0.6.0" in up_to(release)


def has_session_positions(release: str) -> bool:
    """Whether its servers store `Client-Since`."""
    return "0.9.0" in up_to(release)
