"""Runs of strategies that were the first to see something join the inputs of
the fuzzers of schedules: all engines choose lists of actions, so what one has
reached is where another goes on."""

import collections
import contextlib
import pathlib
import shlex
import subprocess
import tempfile

from harness.campaign import records
from harness.campaign.engines.strategies import NODE_DRIVES, drive_of

MOST = 20  # Runs of one campaign.
TARGET = "schedule_fuzz"
LEFT = "work/firsts"


def first_runs(known, before):
    """The runs that saw what was not known before; first those that saw most of
    it."""
    count = collections.Counter(lowest[0] for feature, lowest in known.items()
                                if feature not in before and
                                # The fuzzers' format cannot encode its runs.
                                drive_of(lowest[0].split()) not in NODE_DRIVES)
    # Equally good ones in the order of their seeds.
    return sorted(count, key=lambda run: (-count[run], run))[:MOST]


def postpone(store, runs, campaign):
    """Leaves them to the next campaign here: this one has to end, or was
    killed."""
    # If the disk is full, it has more to say than this.
    with contextlib.suppress(OSError):
        records.write(store.path / LEFT / campaign, {"runs": list(runs)[:MOST]})


def postponed(store):
    """Takes those that earlier campaigns had no time for."""
    runs = []
    for path in records.files_in(store.path / LEFT):
        runs += (store.read(path) or {"runs": []})["runs"]
        path.unlink(missing_ok=True)
    return runs


def keep(store, program, runs):
    """Stores the beginnings of such runs: bytes cannot say each."""
    with tempfile.TemporaryDirectory() as folder:
        inputs = pathlib.Path(folder, "inputs")
        inputs.mkdir()
        for run in runs:
            seed, _, options = run.partition(" ")
            words = shlex.split(options)
            # These options come from the store, which must not name a command.
            if any(word.startswith("--subject") for word in words):
                continue
            program.run("run", "--runs", "1", "--seed", int(seed), "--inputs",
                        inputs, "--out", folder, "--no-minimize",
                        *words, stdin=subprocess.DEVNULL,
                        stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        found = [path.read_bytes() for path in inputs.iterdir()]
    for data in found:
        store.add_input(TARGET, data)
