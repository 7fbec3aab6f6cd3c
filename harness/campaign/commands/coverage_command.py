"""The mode `coverage`: what each engine reaches of the library's code."""

import argparse
import os
import pathlib
import subprocess
import sys
import tempfile
import time

from harness.campaign import build, called, coverage, program
from harness.campaign.commands.options import add_store, names
from harness.campaign.engines import targets
from harness.campaign.engines.strategies import strategies_of
from harness.campaign.store import Refused, Store
from harness.campaign.subject import claim
from harness.support import units
from harness.support.paths import ROOT

CONFIG = "--config=cover"
SECONDS = 10
DESCRIPTION = """Measures which functions, lines and branches of the library
each engine covers. Builds instrumented programs, runs each strategy for a short
time, and replays the corpus of each fuzz target. `pr` uses the result to choose
engines, and `report` lists the uncovered code."""
EXIT_CODES = """Exit codes: 0 success, 2 bad usage or a failed build, 3 an engine
wrote no coverage data."""


def profile(folder, command, binary):
    """Runs it. Returns what LLVM says of that, or None."""
    for old in folder.glob("*.raw"):
        old.unlink()
    subprocess.run(list(map(str, command)), stdin=subprocess.DEVNULL,
                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                   env=dict(os.environ, LLVM_PROFILE_FILE=f"{folder}/%p.raw"))
    raw = list(folder.glob("*.raw"))
    return coverage.export(binary, raw, folder) if raw else None


def inputs_of(store, name):
    folders = (store.path / "corpus" / name,
               ROOT / "corpus/fuzz" / name.removesuffix("_fuzz"))
    return [folder for folder in folders if folder.is_dir()]


def commands(store, raftproof, binaries, seconds, chosen):
    """Yields each engine with its binary and what it is to run."""
    for name in strategies_of(program.Program(raftproof)):
        if not chosen or name in chosen:
            yield name, raftproof, [
                raftproof, "run", "--strategy", name, "--for", f"{seconds}s",
                "--no-minimize", "--out", store.path / "work/covered"]
    for name, binary in binaries.items():
        yield name, binary, [binary, *inputs_of(store, name)]


def main(words, _):
    parser = argparse.ArgumentParser(
        prog=f"{called.CAMPAIGN} coverage", description=DESCRIPTION,
        epilog=EXIT_CODES)
    add_store(parser)
    parser.add_argument("--for", dest="seconds", type=units.seconds,
                        default=SECONDS, metavar="TIME",
                        help="how long each strategy runs (default: 10s)")
    parser.add_argument("--engines", type=names, default=[], metavar="A,B",
                        help="measure only these strategies and fuzz targets")
    options = parser.parse_args(words)
    try:
        build.require_checkout("this mode")
        store = Store(options.store)
        claim(store, None)
        labels = {name: label for name, label in targets.targets().items()
                  if not options.engines or name in options.engines}
        raftproof, *binaries = build.built(CONFIG, build.RAFTPROOF,
                                           *labels.values())
        runs = list(commands(store, raftproof, dict(zip(labels, binaries)),
                             options.seconds, options.engines))
        if not runs:
            raise Refused("--engines names no strategy or fuzz target")
    except (Refused, OSError) as refused:
        print(f"{called.CAMPAIGN} coverage: {refused}", file=sys.stderr)
        return 2
    found = coverage.Coverage()
    with tempfile.TemporaryDirectory() as folder:
        for name, binary, command in runs:
            data = profile(pathlib.Path(folder), command, binary)
            if data is None:
                print(f"{name}: wrote no coverage data", file=sys.stderr)
                return 3
            found.add(data, name)
    record = found.record(round(time.time(), 3), program.commit())
    store.join("coverage.json", coverage.join, record)
    covered, lines = map(sum, zip(*record["files"].values()))
    never = sum(not row["by"] for row in record["functions"].values())
    print(f"{covered} of {lines} lines covered ({covered / lines:.1%}); "
          f"{never} of {len(record['functions'])} functions were never called")
    return 0
