"""The names under which the user calls the commands, for help and advice."""

from harness.support import installation

RAFTPROOF = installation.command("raftproof")
CAMPAIGN = installation.command("campaign")
