"""Tests the subject protocol with this project's own library as the subject.

First, a campaign on the adapter `raftproof` must find no violation. Then each
safety mutant of corpus/bugs/ is linked into the adapter, and campaigns must
detect enough of them through the protocol alone. A detection counts only if it
is not a liveness violation and the unmodified adapter passes the same actions.

The last line is `N passed, N failed`. Exit codes: 0 both checks passed, 1 one
failed, 2 bad usage or a failed build.
"""

import argparse
import pathlib
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Sequence

from harness.campaign.campaign import Plan
from harness.campaign.engines.strategies import MIXED
from harness.campaign.store import Refused
from harness.campaign.subject import SubjectProgram
from harness.mutation.contenders import engines_of
from harness.mutation.mutant_programs import LABEL, MutantPrograms
from harness.mutation.planted_bugs import planted_bugs
from harness.mutation.relink import Build
from harness.mutation.search import CampaignSearch
from harness.mutation.sifting import Sieve, sift
from harness.support import building, children, units
from harness.support.building import Failed
from harness.support.paths import ROOT

DAY = 86400  # Only actions limit a search.
OUT = ROOT / "out/subject_control"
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
    """Raises Failed or Refused."""
    def search(adapter: pathlib.Path, names: list[str], actions: int, *words: str) -> Sieve:
        program = SubjectProgram(raftproof, argparse.Namespace(subject=shlex.quote(str(adapter)), reply_timeout=None))
        engines = engines_of(MIXED, program, [*program.subject_options(), *words])
        return sift(names, CampaignSearch(program, engines, folder), Plan(DAY, start=options.seed, actions=actions))

    (raftproof,), build = building.build(LABEL), Build([ADAPTER])
    control = search(build.program(ADAPTER), [], options.actions)
    print(*(failure.problem(OUT) for failure in control.unmodified),
          f"control: {control.work.actions} actions, {len(control.unmodified)} violations", sep="\n", flush=True)
    mutants, found = MutantPrograms().add(build, (
        bug for bug in planted_bugs(ROOT).values() if bug.header["invariant"] in SAFETY and not bug.equivalent
        and all(build.has(ADAPTER, source) for source in bug.files()))), 0
    for name, why in mutants.broken.items():
        raise Failed(f"{name}: {why}")
    for name, mutant in mutants.programs.items():
        sieve = search(mutant.path, [name], options.mutant_actions, "--ignore", "progress")
        for failure in sieve.unmodified:
            raise Failed(f"{name}: {failure.problem(OUT)}")
        found += name in sieve.found
        print(f"{name}: {sieve.found[name].detail if sieve.found else 'missed'} after {sieve.work.actions} actions",
              flush=True)
    print(f"mutants: {found} of {len(mutants.programs)} detected, {options.at_least} required")
    return [not control.unmodified and control.work.actions >= options.actions, found >= options.at_least]


def main() -> None:
    options = parse()
    subprocess.run([ROOT / "ci/setup", "--campaign"], check=True)
    try:
        with tempfile.TemporaryDirectory() as folder:
            passed = check(options, pathlib.Path(folder))
    except (Failed, Refused) as error:
        print(f"subject_control: {error}", file=sys.stderr)
        sys.exit(2)
    print(f"{sum(passed)} passed, {passed.count(False)} failed")
    sys.exit(0 if all(passed) else 1)


if __name__ == "__main__":
    children.run_tool("subject_control", main)
