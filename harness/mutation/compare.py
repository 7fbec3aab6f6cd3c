"""Compares the test engines, each with one core and the same time: how many
abstract states they reach in 3 I/O modes, and how many of the hardest mutants
they find.

    ci/compare --for 10s --bugs 12
    ci/compare --trials 10 --actions 40M --bugs 10 [--store]

With --trials, each strategy searches for each mutant several times, from
different seeds. The report has the median number of actions until detection,
its confidence interval, the significant differences between strategies, and an
estimate for 10 parallel shards. These trials use the mutants that the `mixed`
engine finds after 1M to 20M actions. The charts are in out/compare.html.
"""

import argparse
import pathlib
import subprocess
import sys

from harness.mutation import scoreboard, trials_report
from harness.mutation.engines import (LIBFUZZER, NODE, REPORT, Budget,
                                      engines_of, run_fuzzer)
from harness.mutation.hunt_tree import Workshop, build, build_each
from harness.mutation.hunting import Hunt, say
from harness.mutation.planted_bugs import planted_bugs
from harness.mutation.trials import worth_trying
from harness.support import children, units
from harness.support.paths import ROOT

BENCH = "//harness/bench:search_bench"
FUZZER = "//harness/fuzz:schedule_fuzz"
TRIALS = ROOT / "corpus/bugs/trials.json"
TRIALS_MIN = 6
TRIAL_SECONDS = 3600  # Actions bound them.
ROW = "  {:<22} {:>9} {:>11} {:>9} {:>9}"  # As search_bench prints them.


def built(config, target):
    """Builds the target. Returns its program."""
    if subprocess.run(("bazel", "build", config, "--noshow_progress", target),
                      cwd=ROOT).returncode:
        sys.exit(f"ci/compare: cannot build {target}")
    done = subprocess.run(("bazel", "info", config, "bazel-bin"), cwd=ROOT,
                          text=True, stdout=subprocess.PIPE,
                          stderr=subprocess.DEVNULL, check=True)
    return pathlib.Path(done.stdout.strip(), target[2:].replace(":", "/"))


def fuzz(fuzzer, engine, drive, seconds):
    """Prints a row of what libFuzzer sees, starting from nothing."""
    done = run_fuzzer(fuzzer, engine, 1, Budget(seconds),
                      ["--only-set", "--set=spares=1", f"--set=drive={drive}"])
    report = REPORT.search(done.errors)
    if done.code or not report:
        sys.exit(f"ci/compare: {engine}: {done.errors[-500:].strip()}")
    print(ROW.format(engine, *report.groups()[:4]), flush=True)


def compare_states(seconds):
    """Runs the bench, whose three setups differ in their drive, and adds rows
    to each of its tables."""
    bench, fuzzer = built("--config=opt", BENCH), built("--config=fuzz-fast",
                                                        FUZZER)
    print(f"measuring the strategies, about {25 * seconds} s "
          "...", file=sys.stderr)
    with subprocess.Popen((bench, str(seconds)), text=True,
                          stdout=subprocess.PIPE) as process:
        tables = []
        for line in process.stdout:
            if not line.startswith(" "):
                tables.append("")
            tables[-1] += line
    if process.returncode:
        sys.exit(f"ci/compare: {BENCH} exited with code {process.returncode}")
    *setups, target = tables
    for drive, table in enumerate(setups):
        print(table, end="", flush=True)
        for engine in LIBFUZZER:
            fuzz(fuzzer, engine, drive, seconds)
    print(target, end="", flush=True)


def entries():
    """The scoreboard's."""
    return scoreboard.load(ROOT / "corpus/bugs/scoreboard.json")["bugs"]


def hard_bugs(most):
    """Those that take the best engine of the scoreboard longest."""
    board = entries()

    def seconds(name):
        row = board.get(name) and scoreboard.best_row(board[name])
        return scoreboard.seconds_of(row, float("inf")) if row else 0

    names = [name for name, bug in planted_bugs(ROOT).items()
             if not bug.equivalent]
    return sorted(names, key=seconds, reverse=True)[:most]


def compare_by_trials(options):
    bugs = planted_bugs(ROOT)
    board = {name: row for name, row in entries().items() if name in bugs}
    hunt = Hunt(argparse.Namespace(
        seconds=TRIAL_SECONDS, actions=options.actions, seeds=options.trials,
        keep=False), [bugs[name] for name in worth_trying(board, options.bugs)],
        lambda bug, engine, row: say(f"{bug.name}, {engine}: found in "
                                     f"{row['found']} of {row['hunts']} "
                                     "trials"))
    with Workshop():
        hunt.plain = build()
        if hunt.plain.complaint:
            sys.exit(f"ci/compare: unmodified program: {hunt.plain.complaint}")
        chosen = [name for name in engines_of(hunt.plain.program)
                  if name not in (NODE, *LIBFUZZER)]
        for bug, built in build_each([(bug, False) for bug in hunt.bugs], say):
            hunt.bug(bug, built, chosen)
    found = {bug: {engine: trials_report.actions_of(hunts)
                   for engine, hunts in engines.items()}
             for bug, engines in hunt.trials.items()}
    trials_report.show(found)
    page = ROOT / "out/compare.html"
    page.write_text("\n".join(trials_report.page(found, options.actions)))
    print(f"\nreport: {page}")
    if options.store:
        trials_report.store(TRIALS, found, options.actions)


def main():
    parser = argparse.ArgumentParser(
        prog="ci/compare", description=__doc__,
        formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--for", dest="seconds", type=units.seconds,
                        default=10, metavar="TIME",
                        help="time per engine and I/O mode or mutant, like 30s "
                             "or 10m\n(default: 10s)")
    parser.add_argument("--bugs", type=int, default=12, metavar="N",
                        help="maximum number of mutants (default: 12)")
    parser.add_argument("--trials", type=int, default=0, metavar="N",
                        help="trials per mutant and strategy (at least 6)")
    parser.add_argument("--actions", type=units.count, default=40_000_000,
                        metavar="N",
                        help="action limit per trial (default: 40M)")
    parser.add_argument("--store", action="store_true",
                        help="with --trials: save results in "
                             "corpus/bugs/trials.json")
    options = parser.parse_args()
    if options.bugs < 0 or options.trials < 0:
        parser.error("--bugs and --trials must not be negative")
    if 0 < options.trials < TRIALS_MIN:
        parser.error(f"--trials must be at least {TRIALS_MIN} for a 95% "
                     "confidence interval")
    subprocess.run([ROOT / "ci/setup", "--fuzz"], check=True)
    if options.trials:
        compare_by_trials(options)
        return
    compare_states(options.seconds)
    if not options.bugs:
        return
    # Misses are part of the comparison, so its exit code says nothing here.
    subprocess.run([ROOT / "ci/hunt", "--engines", "all", "--for",
                    str(options.seconds), *hard_bugs(options.bugs)])


if __name__ == "__main__":
    children.run_tool("ci/compare", main)
