"""Compares engines by the work that they need to find mutants, without the mutants' special options.

    ci/compare                              the default campaign, for tuning
    ci/compare --held-out --engines campaign,libfuzzer,rapidcheck
    ci/compare --sample 100 --engines all --trials 1 --actions 2M

The baseline is the default campaign with an unguided node. Each engine's score is the geometric
mean of its actions and CPU time per find, relative to the baseline, with a 90% interval.
corpus/bugs/comparison.json lists the mutants.
"""

import argparse
import json
import pathlib
import random
import secrets
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping

from harness.campaign.campaign import Plan
from harness.campaign.commands.options import at_least_one, names, seed
from harness.campaign.engines.engine import Engine
from harness.campaign.engines.properties import RapidCheck
from harness.campaign.engines.table import Unknown
from harness.campaign.program import Program
from harness.campaign.store import Store
from harness.mutation import contenders, costs, switches
from harness.mutation.bugs import read_mutants
from harness.mutation.contenders import BASELINE, CAMPAIGN, LIBFUZZER
from harness.mutation.mutant_programs import LABEL
from harness.mutation.relink import Build
from harness.mutation.search import CampaignSearch, Engines, say
from harness.mutation.sifting import Sieve, sift
from harness.support import children, command_line, units
from harness.support.building import Failed
from harness.support.formatting import short
from harness.support.paths import ROOT

SETS = ROOT / "corpus/bugs/comparison.json"
OUT = ROOT / "out/compare"
ROW = "{:<16} {:>11}  {:<22} {:<22} {:>6}"
EXIT_CODES = "Exit codes: 0 done, 1 a build failed or the unmodified code has a violation, 2 bad usage."

Results = dict[str, list[costs.Trial]]  # By engine.


def parser_of() -> argparse.ArgumentParser:
    parser = command_line.Parser("ci/compare", __doc__, epilog=EXIT_CODES)
    mutants, add = parser.add_mutually_exclusive_group(), parser.add_argument
    mutants.add_argument("--held-out", action="store_true", help="use the mutants that are kept for final figures")
    mutants.add_argument("--mutants", type=names, metavar="A,B", help="use these mutants")
    mutants.add_argument("--sample", type=units.count, metavar="N", help="use N scored mutants that --seed draws")
    add("--alone", action="store_true", help="search for one mutant at a time, which takes longer")
    add("--engines", type=names, default=[CAMPAIGN], metavar="A,B",
        help="engines beside the baseline, or `all` (default: campaign)")
    add("--trials", type=at_least_one, default=16, metavar="N", help="seeds per engine (default: 16)")
    add("--seed", type=seed, default=secrets.randbelow(10**9), metavar="N", help="the first seed (default: random)")
    add("--actions", type=units.count, default=6_000_000, metavar="N", help="action limit per search (default: 6M)")
    add("--for", dest="seconds", type=units.seconds, default=3600, metavar="TIME",
        help="time limit per search (default: 1h)")
    return parser


def mutants_of(options: argparse.Namespace) -> dict[str, switches.Switch]:
    """Raises Failed or ValueError."""
    chosen = options.mutants or json.loads(SETS.read_text())["held_out" if options.held_out else "tuning"]
    bugs = read_mutants(SETS.parent, [] if options.sample else chosen)
    if options.sample:
        bugs = [bug for bug in bugs if not bug.equivalent and not bug.needs_servers and switches.switch_of(bug, ROOT)]
        if options.sample > len(bugs):
            raise Failed(f"--sample: only {len(bugs)} mutants can be compared")
        bugs = random.Random(options.seed).sample(bugs, options.sample)
    return switches.switches_of(bugs, ROOT)


def unminimized(engines: Engines) -> Engines:
    """RapidCheck alone would otherwise pay for shrinking its failures."""
    def make(store: Store) -> list[Engine]:
        for engine in (made := engines(store)):
            if isinstance(engine, RapidCheck):
                engine.options = [*engine.options, "--no-minimize"]
        return made

    return make


def measure(options: argparse.Namespace, groups: list[list[str]], engines: list[str], program: Program,
            fuzzers: Mapping[str, pathlib.Path]) -> tuple[Results, list[str]]:
    """Also returns the violations of the unmodified code. The engines take turns with the
    same seeds and limits, so that the machine's load affects all alike."""
    results: Results = {engine: [] for engine in engines}
    makers = {engine: unminimized(contenders.engines_of(engine, program, fuzzers=fuzzers)) for engine in engines}
    problems: list[str] = []
    for number in range(options.trials):
        for engine, trials in results.items():
            trials.append(trial := Sieve())
            for group in groups:
                with tempfile.TemporaryDirectory() as folder:
                    sieve = sift(group, CampaignSearch(program, makers[engine], pathlib.Path(folder)),
                                 Plan(options.seconds, start=options.seed + number, actions=options.actions))
                    problems += [failure.problem(OUT) for failure in sieve.unmodified]
                trial.found |= sieve.found
                trial.cost |= sieve.cost
                trial.splits += sieve.splits
            say(f"trial {number + 1} of {options.trials}: {engine} found {len(trial.found)} of {len(trial.cost)}")
    return results, problems


def report(results: Results) -> Iterator[str]:
    baseline = results[BASELINE]
    mutants = sorted(baseline[0].cost)
    yield "Finds, and actions per find:"
    for name in mutants:
        yield f"{name}: " + ", ".join(
            f"{engine} {finds}" + f" ({short(costs.cost(trials, name, 'actions'))})" * bool(finds)
            for engine, trials in results.items() for finds in [costs.finds(trials, name)])
    yield "\n" + ROW.format("Engine", "Found", "Actions", "CPU time", "Splits")
    for engine, trials in results.items():
        ratios = ("1" if trials is baseline else str(costs.ratio(trials, baseline, unit))
                  for unit in ("actions", "seconds"))
        yield ROW.format(engine, f"{sum(len(trial.found) for trial in trials)}/{len(trials) * len(mutants)}",
                         *ratios, sum(trial.splits for trial in trials))
    for engine, trials in results.items():
        if lost := [name for name in mutants if costs.finds(baseline, name) and not costs.finds(trials, name)]:
            yield f"Found by the baseline and never by {engine}: {', '.join(lost)}"


def compare(options: argparse.Namespace, mutants: dict[str, switches.Switch]) -> list[str]:
    """Prints the report, and returns the violations of the unmodified code. Raises Failed or Unknown."""
    say(f"--seed {options.seed}; building {len(mutants)} mutants (the first build takes minutes) ...")
    texts, simulator = switches.rewritten(mutants, ROOT), Build([LABEL], "opt")
    engines = [BASELINE, *contenders.selected(Program(simulator.program(LABEL)), options.engines)]
    fuzzers = {}
    if LIBFUZZER.keys() & engines:
        labels = contenders.fuzz_labels()
        fuzz_build = Build(labels.values(), contenders.FUZZ_CONFIG)
        fuzzers = dict(zip(labels, fuzz_build.link(texts, labels.values()).values()))
    groups = [[name] for name in mutants] if options.alone else switches.groups(mutants)
    results, problems = measure(options, groups, engines, Program(simulator.link(texts, [LABEL])[LABEL]), fuzzers)
    print(*report(results), sep="\n")
    return problems


def main() -> None:
    parser = parser_of()
    options = parser.parse_args()
    try:
        mutants = mutants_of(options)
    except (Failed, ValueError) as error:
        parser.error(str(error))
    subprocess.run([ROOT / "ci/setup", "--fuzz"], check=True)
    try:
        if problems := compare(options, mutants):
            raise Failed("\n".join(problems))
    except Unknown as error:
        parser.error(str(error))
    except Failed as error:
        sys.exit(f"ci/compare: {error}")


if __name__ == "__main__":
    children.run_tool("ci/compare", main)
