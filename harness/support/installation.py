"""What differs between a checkout and an installed copy of Raftproof.

An installed copy has this code in PREFIX/share/raftproof. It cannot build, and
it writes nothing below PREFIX.
"""

import os
import pathlib
import re

from harness.support.paths import ROOT

# harness/flags/launcher/launch.py sets both variables.
EXECUTABLE = "RAFTPROOF_EXECUTABLE"
NO_CHECKOUT = "RAFTPROOF_NO_CHECKOUT"
# In an installed copy, this file names the commit that was built.
COMMIT_FILE = "COMMIT"

HAS_CHECKOUT = (ROOT / "ci/setup").is_file() and NO_CHECKOUT not in os.environ
DEFAULT_STORE = (ROOT / "out/campaign" if HAS_CHECKOUT else
                 pathlib.Path("out/campaign").resolve())


def command(name: str) -> str:
    """Returns what the user types for `raftproof`, `campaign` or `chaos`."""
    if HAS_CHECKOUT:
        return f"ci/{name}"
    return name if name == "raftproof" else f"raftproof {name}"


def with_local_commands(text: str) -> str:
    """Replaces a checkout's command names in help or in a stored command."""
    return re.sub(r"(?<![\w/])ci/(raftproof|campaign|chaos)(?![\w/.-])",
                  lambda found: command(found[1]), text)


def executable() -> pathlib.Path | None:
    """Returns the `raftproof` that started this process, if one did."""
    path = os.environ.get(EXECUTABLE)
    return pathlib.Path(path) if path else None


def installed_commit() -> str:
    """Returns an empty string if the commit is unknown."""
    file = ROOT / COMMIT_FILE
    return file.read_text().strip() if file.is_file() else ""


def needs_checkout(what: str) -> str:
    """Returns the error for a feature that an installed copy lacks."""
    return (f"{what} needs a checkout of Raftproof's source code; clone the "
            "repository and run the command there with ci/raftproof")
