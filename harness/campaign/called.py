"""The names under which the user calls the commands, for help and advice."""

import pathlib
import re
import shlex

from harness.support import installation
from harness.support.paths import ROOT

RAFTPROOF = installation.command("raftproof")
CAMPAIGN = installation.command("campaign")
CHAOS = installation.command("chaos")


def anywhere(command: str) -> str:
    """Makes a command for the checkout's root work in any folder."""
    if not installation.HAS_CHECKOUT:
        return command
    return re.sub(r"^ci/\w+|(?<= explore )corpus/models/\S+",
                  lambda found: shlex.quote(str(ROOT / found[0])), command)


def from_here(command: str) -> str:
    """The same for the current folder."""
    return command if pathlib.Path.cwd() == ROOT else anywhere(command)
