"""Follows an injected bug through real campaigns: it is found, fixed, and
reintroduced. Meanwhile campaigns are killed and resumed, and the store of
another shard is merged.

    campaign_life_test.py [--for 10m]

campaign_test.py runs the same steps in seconds, with a stand-in for raftproof.
"""

import argparse
import json
import pathlib
import re
import subprocess
import tempfile
import time

from harness.campaign.build import RAFTPROOF, built
from harness.campaign.commands.canary_command import FALLS, PLANTED
from harness.support import units
from harness.support.paths import ROOT

CAMPAIGN = ROOT / "ci/campaign"
SECONDS = 600
PARTS = 7  # Campaigns, of which each has as much time.


class Life:
    """Of the bug that `planted` has and `plain` has not, and that makes the
    invariant `falls` fall. Steps must be taken in order."""

    def __init__(self, folder, planted, plain, falls, seconds):
        self.folder, self.falls = folder, falls
        self.planted, self.plain = planted, plain
        self.seconds = seconds / PARTS

    def start(self, store, program, *words, seconds=None):
        return subprocess.Popen(
            (CAMPAIGN, "--store", self.folder / store,
             "--program", program, "--for", f"{seconds or self.seconds:g}s",
             *words),
            text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def campaign(self, code, said, *words):
        """One that must end with this code, and say this."""
        process = self.start(*words)
        text, _ = process.communicate()
        assert process.returncode == code and said in text, text

    def journals(self):
        """Of campaigns that have noted something that they did."""
        return {path for path in self.folder.glob("*/work/*/journal")
                if b'"is":"slice"' in path.read_bytes()}

    def kill(self, *words):
        """One that would go on for long."""
        before = self.journals()
        process = self.start(*words, seconds=100 * self.seconds)
        time.sleep(self.seconds / 2)
        while self.journals() <= before:
            assert process.poll() is None, process.communicate()[0]
            time.sleep(0.05)
        process.kill()
        process.communicate()

    def call(self, *words):
        done = subprocess.run(
            (CAMPAIGN, *words, "--store", self.folder / "here"),
            text=True, stdout=subprocess.PIPE)
        assert done.returncode in (0, 1), done.stdout
        return done.stdout

    def state(self):
        """Of the bug, as the report has it, where all is there once."""
        self.call("report", "--program", self.planted)
        report = json.loads((self.folder / "here/report/report.json")
                            .read_text())
        assert not report["same_seeds"], report["same_seeds"]
        signatures = [row["signature"] for row in report["falls"]]
        assert len(set(signatures)) == len(signatures), signatures
        return [row["state"] for row in report["falls"]
                if row["signature"].startswith(f"{self.falls}:")][0]

    def found(self):
        """By campaigns of which two are killed, and by another machine."""
        first = "here", self.planted, "--seed", "7", "--shard", "1/2"
        for _ in range(2):
            self.kill(*first)
        self.campaign(1, "recovered the results of killed campaign", *first)
        self.campaign(1, "new: ", "there", self.planted, "--seed", "7",
                      "--shard", "2/2")
        assert "ran the same seeds" not in self.call(
            "merge", str(self.folder / "there"))
        assert self.state() == "new"

    def mended(self):
        """A find late in a campaign takes four such campaigns to retire, or a command."""
        process = self.start("here", self.plain)
        text, _ = process.communicate()
        names = re.findall(r"trace (\S+) --retire", text)
        assert process.returncode == (3 if names else 0), text
        assert re.search("does not reproduce|retired, because", text), text
        for name in names:
            self.call("trace", name, "--retire")
        self.campaign(0, "No new violations", "here", self.plain)
        assert self.state() == "fixed"

    def back(self):
        self.campaign(1, "regression", "here", self.planted)
        assert self.state() == "returned"


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--for", dest="seconds", type=units.seconds,
                        default=SECONDS, metavar="TIME",
                        help="total time (default: 10m)")
    options = parser.parse_args()
    programs = built("--config=opt", PLANTED, RAFTPROOF)
    with tempfile.TemporaryDirectory() as folder:
        life = Life(pathlib.Path(folder), *programs, FALLS, options.seconds)
        for step in (life.found, life.mended, life.back):
            step()
            print(f"{step.__name__}: passed", flush=True)


if __name__ == "__main__":
    main()
