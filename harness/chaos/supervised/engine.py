"""The commands of `raftproof` that a campaign needs, for a described server.

Only harness/campaign/server.py starts this program. With --json, the last line
of the output is the command's report.
"""

import argparse
import dataclasses
import hashlib
import json
import pathlib
import shlex
import shutil
import signal
import sys
import tempfile
import time
from typing import Any

from harness.campaign.engines.trials import SERVER_PLACEHOLDER
from harness.chaos import flags
from harness.chaos.supervised import trace as traces
from harness.chaos.supervised.command import CHAOS
from harness.chaos.supervised.errors import CannotRun
from harness.chaos.supervised.outcome import Outcome
from harness.chaos.supervised.search import (
    NEARBY_MAX,
    Search,
    fails_alike,
    recorded,
)
from harness.chaos.supervised.trial import TIMELINE
from harness.support import children, units

Report = dict[str, Any] | None


def explain(search: Search, options: argparse.Namespace) -> Report:
    """The sum covers the description and the program of the first node."""
    server = search.server
    arguments, _ = server.resolve(server.call("command", 1, tuple(range(1, options.members + 1))))
    contents = b"".join(pathlib.Path(path).read_bytes() for path in (server.path, arguments[0]))
    return {"name": pathlib.Path(server.path).stem, "sum": hashlib.sha256(contents).hexdigest()[:16]}


def run(search: Search, options: argparse.Namespace) -> Report:
    """Ends at the first failure, after the current trial on SIGUSR1, and at once on SIGTERM."""
    finishing: list[int] = []
    results: list[dict[str, Any]] = []
    end = time.monotonic() + options.seconds
    try:
        signal.signal(signal.SIGUSR1, lambda number, _: finishing.append(number))
        children.interruptible()
        for seed in range(options.seed, options.seed + options.runs):
            trace = search.draw(seed)
            # Each core's seeds begin at a multiple of 2^32.
            outcome = search.run(trace, seed % 2**32 % options.repeat_every == 0)
            result = search.result(trace, outcome)
            result.command = f"{CHAOS} {SERVER_PLACEHOLDER} {shlex.join(search.words(seed))}"
            if outcome.failure:
                result.trace = str(options.out / "trace.json")
                traces.save(recorded(trace, outcome), pathlib.Path(result.trace))
            results.append(dataclasses.asdict(result))
            actions = sum(one["actions"] for one in results)
            if outcome.failure or outcome.no_verdict or finishing or 0 < options.actions <= actions:
                break
            if time.monotonic() >= end:
                break
    except KeyboardInterrupt:
        pass
    return {"trials": results}


def replay(search: Search, options: argparse.Namespace) -> Report:
    trace = traces.load(options.trace, search.server)
    if not options.json:
        outcome = search.run(trace, repeats=False)
        print(outcome.account() if outcome.failure else outcome.no_verdict or "The failure does not reproduce.")
        return None
    trace = dataclasses.replace(trace, signature=options.signature or trace.signature)
    findings: dict[str, dict[str, Any]] = {}

    def see(tried: traces.Trace, outcome: Outcome) -> None:
        if outcome.failure and outcome.signature not in findings:
            traces.save(recorded(tried, outcome), path := options.out / f"{tried.seed}.json")
            findings[outcome.signature] = {"signature": outcome.signature, "evidence": outcome.failure,
                                           "own_seed": tried is trace, "trace": str(path)}

    return dataclasses.asdict(search.replay(trace, options.other_seeds, see)) | {
        "findings": list(findings.values()), "seed": trace.seed, "outside_fault_model": False}


def minimize(search: Search, options: argparse.Namespace) -> Report:
    signal.signal(signal.SIGUSR1, signal.SIG_IGN)  # It has a time limit of its own.
    children.interruptible()
    trace = traces.load(options.trace, search.server)
    outcome = search.run_once(trace, search.folder, explains=False)
    if not fails_alike(trace, outcome):
        return None
    smallest, confirmed, _ = search.minimize(trace, outcome, options.minimize_for)
    if confirmed.signature != outcome.signature:
        return None
    traces.save(recorded(smallest, confirmed), options.out)
    (story := options.out.with_suffix(".txt")).write_text(confirmed.account())
    return {"story": str(story), "actions": len(smallest.faults) + len(smallest.operations)}


def view(search: Search, options: argparse.Namespace) -> Report:
    search.run_once(traces.load(options.trace, search.server), search.folder, explains=True)
    shutil.move(search.folder / TIMELINE, options.html)
    print(f"All operations and log lines: {options.html}")
    return None


COMMANDS = {command.__name__: command for command in (explain, run, replay, minimize, view)}


def main() -> int:
    parser = argparse.ArgumentParser(f"{CHAOS} --server", usage=argparse.SUPPRESS, allow_abbrev=False)
    parser.add_argument("command", choices=COMMANDS)
    parser.add_argument("trace", type=pathlib.Path, nargs="?")
    for name in "--server", "--kv-server", "--raftproof":
        parser.add_argument(name, required=True)
    for name in "--seed", "--runs", "--actions":
        parser.add_argument(name, type=int, default=0)
    parser.add_argument("--for", dest="seconds", type=float)
    parser.add_argument("--minimize-for", type=units.seconds)
    for name in "--out", "--html":
        parser.add_argument(name, type=pathlib.Path)
    parser.add_argument("--json", action="store_true")
    parser.add_argument("--signature")
    parser.add_argument("--other-seeds", type=int, default=NEARBY_MAX)
    flags.add_trial(parser)
    options = parser.parse_args()
    flags.check_trial(parser, options)
    try:
        with tempfile.TemporaryDirectory(dir=options.out if options.command == "run" else None) as scratch:
            report = COMMANDS[options.command](Search(options, pathlib.Path(scratch)), options)
    except (CannotRun, OSError) as error:
        print(error, file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        return 130
    if options.json and report:
        print(f"\n{json.dumps(report)}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
