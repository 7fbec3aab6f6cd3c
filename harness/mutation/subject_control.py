"""Tests the subject protocol with this project's own library as the subject.

First, a campaign on the adapter `raftproof` must find no violation. Then each
safety mutant of corpus/bugs/ is linked into the adapter, and campaigns must
detect enough of them through the protocol alone. A detection counts only if it
is not a liveness violation and the unmodified adapter passes the same actions.

The last line is `N passed, N failed`. Exit codes: 0 both checks passed, 1 one
failed, 2 bad usage or a failed build.
"""

import argparse
import json
import pathlib
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from typing import Any

from harness.mutation.mutant_programs import LABEL
from harness.mutation.planted_bugs import PlantedBug, planted_bugs
from harness.mutation.shared_build import Built, SharedBuild
from harness.support import children, units
from harness.support.building import Failed
from harness.support.paths import ROOT
from harness.support.stored_traces import stripped

ADAPTER = "//harness/subject/adapters/raftproof:adapter"
# A mutant is a safety mutant if its patch expects one of these.
SAFETY = {
    "acknowledged_writes_survive", "applied_contiguous", "commit_never_retreats",
    "commits_own_term", "commits_what_it_was_told", "committed_never_differs",
    "elected_by_its_log", "election_safety", "leader_append_only",
    "leader_completeness", "linearizability", "log_matching",
    "logs_grow_in_a_term", "match_is_acknowledged", "match_is_durable",
    "match_never_retreats", "no_impossible", "no_panic", "one_vote_per_term",
    "persists_before_sending", "reads_are_fresh", "state_machine_safety",
    "state_machines_agree", "term_never_retreats",
}


class Harness:
    def __init__(self, program: pathlib.Path, seed: int) -> None:
        self.program = program
        self.seed = seed

    def call(self, adapter: pathlib.Path, *words: object) -> dict[str, Any]:
        done = children.run(
            [self.program, *map(str, words), "--json", "--subject",
             shlex.quote(str(adapter))], text=True, stdout=subprocess.PIPE)
        if done.returncode not in (0, 1):
            raise Failed(f"raftproof {words[0]} exited with {done.returncode}")
        report: dict[str, Any] = json.loads(done.stdout)
        return report

    def search(self, adapter: pathlib.Path, actions: int, out: pathlib.Path,
               *options: str) -> dict[str, Any]:
        return self.call(adapter, "run", "--until-violation", "--no-minimize",
                         "--seed", self.seed, "--actions", actions, "--out", out,
                         *options)


def control(harness: Harness, adapter: pathlib.Path, actions: int) -> bool:
    report = harness.search(adapter, actions, ROOT / "out/subject_control")
    for violation in report["violations"]:
        print(f"the unmodified library violates {violation['invariant']}: "
              f"{violation['trace']}")
    print(f"control: {report['actions']} actions, "
          f"{len(report['violations'])} violations", flush=True)
    return not report["violations"] and report["actions"] >= actions


def safety_mutants(adapter: SharedBuild) -> list[PlantedBug]:
    """Those that change only source files of the adapter."""
    return [bug for bug in planted_bugs(ROOT).values()
            if bug.header["invariant"] in SAFETY and not bug.equivalent
            and all(adapter.relinker.is_linked(source, ADAPTER)
                    for source in bug.files())]


def detect(harness: Harness, adapter: SharedBuild, name: str, built: Built,
           actions: int) -> bool:
    if not built.program:
        raise Failed(f"{name}: {built.complaint}")
    out = adapter.relinker.folder / "out" / name
    report = harness.search(built.program, actions, out, "--jobs", "1",
                            "--ignore", "progress")
    if not report["violations"]:
        print(f"{name}: missed in {report['actions']} actions", flush=True)
        return False
    found = report["violations"][0]
    trace = out / "actions.textproto"
    trace.write_text(stripped(pathlib.Path(found["trace"]).read_text()))
    if harness.call(adapter.plain, "replay", trace)["violation"]:
        raise Failed(f"{found['invariant']} is also violated without the mutant "
                     f"{name}, with seed {found['seed']}")
    print(f"{name}: {found['invariant']} after {found['actions']} actions",
          flush=True)
    return True


def parse(arguments: Sequence[str] | None = None) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="ci/lib/run_module.sh harness.mutation.subject_control",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seed", type=int, default=1, metavar="S",
                        help="first seed of each campaign (default: 1)")
    parser.add_argument("--actions", type=units.count, default=20_000_000,
                        metavar="N", help="for the control (default: 20M)")
    parser.add_argument("--mutant-actions", type=units.count, default=300_000,
                        metavar="N", help="for each mutant (default: 300k)")
    parser.add_argument("--at-least", type=units.count, default=30, metavar="N",
                        help="mutants that must be detected (default: 30)")
    return parser.parse_args(arguments)


def check(options: argparse.Namespace, folder: pathlib.Path) -> list[bool]:
    harness = Harness(SharedBuild(LABEL, "", folder).plain, options.seed)
    adapter = SharedBuild(ADAPTER, "", folder)
    silent = control(harness, adapter.plain, options.actions)
    bugs = adapter.with_mutants(safety_mutants(adapter))
    found = sum(detect(harness, adapter, name, built, options.mutant_actions)
                for name, built in bugs.items())
    print(f"mutants: {found} of {len(bugs)} detected, {options.at_least} required")
    return [silent, found >= options.at_least]


def main() -> None:
    options = parse()
    subprocess.run([ROOT / "ci/setup", "--campaign"], check=True)
    try:
        with tempfile.TemporaryDirectory() as folder:
            passed = check(options, pathlib.Path(folder))
    except Failed as error:
        print(f"subject_control: {error}", file=sys.stderr)
        sys.exit(2)
    print(f"{sum(passed)} passed, {passed.count(False)} failed")
    sys.exit(0 if all(passed) else 1)


if __name__ == "__main__":
    children.run_tool("subject_control", main)
