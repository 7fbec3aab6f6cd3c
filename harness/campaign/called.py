"""The names under which the user calls the commands, for help and advice."""

RAFTPROOF = "ci/raftproof"
CAMPAIGN = "ci/campaign"
