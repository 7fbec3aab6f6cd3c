"""Compares engines by the work that they need to find mutants, without the
mutants' special options.

    ci/compare                              the default campaign, for tuning
    ci/compare --held-out --engines campaign,libfuzzer,rapidcheck
    ci/compare --sample 100 --engines all --trials 1 --actions 2M

The baseline is the default campaign without its guided search. Each engine's
score is the geometric mean of its actions and CPU time per find, relative to
the baseline, with a 90% interval. Use --held-out only for final figures.
corpus/bugs/comparison.json lists the mutants. out/compare.html has charts.

Exit codes: 0 done, 1 a build failed or the unmodified code has a violation,
2 bad usage.
"""

import argparse
import itertools
import json
import math
import pathlib
import random
import secrets
import subprocess
import sys
import tempfile

from harness.campaign.commands.options import names, seed
from harness.campaign.engines.models import EXPLORE
from harness.campaign.engines.properties import RAPIDCHECK
from harness.mutation import switches, trials_report
from harness.mutation.comparison import build, costs
from harness.mutation.comparison.attribution import FailsWithoutMutants
from harness.mutation.comparison.search import BASELINE, Programs, Search
from harness.mutation.engines import CAMPAIGN, LIBFUZZER, engines_of
from harness.mutation.hunt_tree import Workshop
from harness.mutation.hunting import say
from harness.mutation.planted_bugs import planted_bugs
from harness.support import children, units
from harness.support.building import Failed
from harness.support.paths import ROOT

SETS = ROOT / "corpus/bugs/comparison.json"
TRIALS = ROOT / "corpus/bugs/trials.json"
OUT = ROOT / "out/compare"
VIOLATIONS_MAX = 5
ROW = "{:<16} {:>11}  {:<22} {:<22} {:>12}"

Results = dict[str, list[costs.Trial]]  # By engine.


def parser_of() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="ci/compare", description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    mutants = parser.add_mutually_exclusive_group()
    mutants.add_argument("--held-out", action="store_true",
                         help="use the mutants that are kept for final figures")
    mutants.add_argument("--mutants", type=names, metavar="A,B",
                         help="use these mutants")
    mutants.add_argument("--sample", type=units.count, metavar="N",
                         help="use N scored mutants that --seed draws")
    parser.add_argument("--bugs", type=int, metavar="N",
                        help="maximum number of mutants")
    parser.add_argument("--alone", action="store_true",
                        help="search for one mutant at a time, which takes longer")
    parser.add_argument("--engines", type=names, default=[CAMPAIGN], metavar="A,B",
                        help="engines beside the baseline, or `all` (default: "
                        "campaign)")
    parser.add_argument("--against", metavar="COMMIT",
                        help="the baseline is the default campaign with the "
                        "simulator of this commit")
    parser.add_argument("--trials", type=int, default=0, metavar="N",
                        help="seeds per engine (default: 16)")
    parser.add_argument("--seed", type=seed, default=secrets.randbelow(10**9),
                        metavar="N", help="the first seed (default: random)")
    parser.add_argument("--actions", type=units.count, default=6_000_000, metavar="N",
                        help="action limit per search (default: 6M)")
    parser.add_argument("--for", dest="seconds", type=units.seconds, default=3600,
                        metavar="TIME", help="time limit per search (default: 1h)")
    parser.add_argument("--store", action="store_true",
                        help="save the results in corpus/bugs/trials.json")
    return parser


def mutants_of(options: argparse.Namespace) -> list[str]:
    """Raises Failed."""
    if not options.sample:
        return list(options.mutants or json.loads(SETS.read_text())[
            "held_out" if options.held_out else "tuning"])
    scored = [name for name, bug in planted_bugs(ROOT).items()
              if not bug.equivalent and not bug.needs_servers
              and switches.switch_of(bug, ROOT)]
    if options.sample > len(scored):
        raise Failed(f"--sample: only {len(scored)} mutants can be compared")
    return random.Random(options.seed).sample(scored, options.sample)


def measure(options: argparse.Namespace, groups: list[list[str]],
            programs: dict[str, Programs], violations: list[str]) -> Results:
    """The engines take turns, so that the machine's load affects all alike.

    A search that finds a bug of the unmodified code is added to `violations`,
    and repeated with the next seed. Raises Failed.
    """
    def search(engine: str, group: list[str], trial: costs.Trial) -> None:
        while len(violations) < VIOLATIONS_MAX:
            out = OUT / str(len(violations))
            out.mkdir(parents=True, exist_ok=True)
            try:
                return Search(programs[engine], engine, group, next(seeds),
                              options.actions, options.seconds, out).run(trial)
            except FailsWithoutMutants as command:
                violations.append(f"the unmodified code has a violation: {command}")
                say(violations[-1])
        raise Failed("\n".join(violations))

    results: Results = {engine: [] for engine in programs}
    seeds = itertools.count(options.seed)
    for number in range(options.trials):
        for engine in programs:
            trial = costs.Trial()
            for group in groups:
                search(engine, group, trial)
            results[engine].append(trial)
            say(f"trial {number + 1} of {options.trials}: {engine} found "
                f"{len(trial.found)} of {len(trial.work)}")
    return results


def summary(results: Results) -> list[str]:
    baseline = results[BASELINE]
    lines = [ROW.format("Engine", "Found", "Actions", "CPU time", "Unattributed")]
    missed = []
    for engine, trials in results.items():
        ratios = ("1" if trials is baseline else str(costs.ratio(trials, baseline, unit))
                  for unit in costs.Work._fields)
        found = sum(len(trial.found) for trial in trials)
        lines.append(ROW.format(engine, f"{found}/{len(trials) * len(trials[0].work)}",
                                *ratios, sum(trial.unattributed for trial in trials)))
        if lost := [name for name in trials[0].work
                    if costs.finds(baseline, name) and not costs.finds(trials, name)]:
            missed.append(f"Found by the baseline and never by {engine}: "
                          f"{', '.join(lost)}")
    return lines + missed


def report(options: argparse.Namespace, results: Results) -> None:
    found = {name: {engine: [round(trial.work[name].actions)
                             if name in trial.found else math.inf for trial in trials]
                    for engine, trials in results.items()}
             for name in sorted(results[BASELINE][0].work)}
    trials_report.show(found)
    page = OUT.with_suffix(".html")
    page.write_text("\n".join(trials_report.page(found, options.actions)))
    print("", *summary(results), f"\nreport: {page}", sep="\n")
    if options.store:
        trials_report.store(TRIALS, found, options.actions)


def programs_of(parser: argparse.ArgumentParser, options: argparse.Namespace,
                mutants: dict[str, switches.Switch],
                folder: pathlib.Path) -> dict[str, Programs]:
    """By engine. Raises Failed."""
    every = options.engines == ["all"]
    older = options.against and build.older(options.against, list(mutants))
    current = build.current(mutants, [*LIBFUZZER] if every else options.engines, folder)
    known = [CAMPAIGN, *engines_of(current.raftproof.path), RAPIDCHECK, EXPLORE]
    engines = known if every else options.engines
    if wrong := set(engines) - set(known):
        parser.error(f"unknown engine {min(wrong)}; choose from {', '.join(known)}")
    return {BASELINE: older or current, **dict.fromkeys(engines, current)}


def main() -> None:
    parser = parser_of()
    options = parser.parse_args()
    if (options.bugs or 0) < 0 or options.trials < 0:
        parser.error("--bugs and --trials must not be negative")
    options.trials = options.trials or 16
    subprocess.run([ROOT / "ci/setup", "--fuzz"], check=True)
    try:
        mutants = build.switches_in(ROOT, mutants_of(options)[:options.bugs])
    except Failed as error:
        parser.error(str(error))
    if not mutants:
        print("No mutants are selected.")
        return
    groups = [[name] for name in mutants] if options.alone else switches.groups(mutants)
    say(f"--seed {options.seed}; building {len(mutants)} mutants (the first build "
        "takes minutes) ...")
    violations: list[str] = []
    try:
        with Workshop("compare"), tempfile.TemporaryDirectory() as folder:
            programs = programs_of(parser, options, mutants, pathlib.Path(folder))
            report(options, measure(options, groups, programs, violations))
    except Failed as error:
        sys.exit(f"ci/compare: {error}")
    if violations:
        sys.exit("ci/compare: " + "\n".join(violations))


if __name__ == "__main__":
    children.run_tool("ci/compare", main)
