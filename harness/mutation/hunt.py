"""Mutation testing: checks that the test engines find injected bugs.

Builds the mutants in corpus/bugs/ into one program, each behind a switch, and
searches for a violation. Prints one row per mutant and engine, then the
mutation score. The default engine, `mixed`, is a plain `raftproof run`: it
picks a strategy for each run, and runs the threaded node for one seed in 16.
With --no-options, each mutant meets the default campaign: its engines and
their shares. Mutants of the transport and the server, and those with the line
`# engine: server`, always meet the engine `server` instead.

    ci/hunt votes_for_any_log --engines all
    ci/hunt --all      all mutants, 3 seeds, each mutant's 2 best engines on the
                       stored scoreboard; the searches share 35 minutes but get
                       at least 2 s each, and the build takes extra time
    ci/hunt --full     all mutants, 3 seeds, all engines
    ci/hunt --full --new --seeds 5 --actions 20M --store
                       add the mutants that the scoreboard lacks
    ci/hunt --traces   no search: each regression trace must fail on its mutant
    ci/hunt --tests    no search: the canaries, and the tests that patches name
    ci/hunt --random 100 --seed 7 raft/log
                       100 random one-token mutants of the files in raft/log

With --random, all mutants share one build, and meet all engines. Each has a
brief trial alone. The survivors then search in groups, each for --for (30s) or
--actions, and last meet the unit tests of their module. Survivors are listed
and saved as patches in out/hunt/random/. Some are equivalent to the original,
so they affect the exit code only through --floor.

Runs, actions and seconds are medians until the first violation; `>N` means not
found within N. The trace column shows the length before and after minimization.
A crash or hang counts as a detection, shown as `died`, unless it also happens
without the mutant.

Some mutants need special options of `raftproof run`, listed in the `# run:`
line of their patch. If corpus/traces/ has a trace with a mutant's name, that
trace must also fail on the mutant. Mutants that are equivalent, or out of the
simulator's reach, are not scored.

Traces, explanations and logs are saved as out/hunt/MUTANT/ENGINE-SEED.*, and
build errors as out/hunt/MUTANT/build.log.

Exit codes: 0 all scored mutants were found, 1 a mutant was missed or another
check failed, 2 bad usage.
"""

import argparse
import json
import pathlib
import subprocess
import sys
import tempfile
import time

from harness.campaign.build import SERVER_SIMULATION
from harness.campaign.engines import targets
from harness.campaign.engines.table import Unknown
from harness.mutation import (engines, mutant_tests, random_hunt,
                              regression_traces, scoreboard)
from harness.mutation.engines import CAMPAIGN, LIBFUZZER, MIXED, SERVER
from harness.mutation.hunting import Hunt, say
from harness.mutation.mutant_programs import LABEL
from harness.mutation.planted_bugs import planted_bugs
from harness.mutation.shared_build import Built, SharedBuild
from harness.support import children, locks, token_mutants, units
from harness.support.building import Failed
from harness.support.paths import ROOT

BOARD = ROOT / "corpus/bugs/scoreboard.json"
ALL_SECONDS = 35 * 60  # Counted from the end of the builds.
USUAL = (MIXED, "bytes")  # Where the scoreboard names fewer than two.
SECONDS = 60
SECONDS_WITH_ACTIONS = 3600  # A minute on a busy machine is not a minute.
SEEDS_OF_ALL = 3
ROW = "{:<52} {:<15} {:>5} {:<30} {:>8} {:>11} {:>8} {:>10}"


def refuse(why):
    say(f"ci/hunt: {why}")
    sys.exit(2)


def number(value):
    return "-" if value is None else str(value)


def effort(row, what):
    """What the median find took, or more than the shortest miss took."""
    if row[what] is None and row[f"missed_{what}"] is not None:
        return f">{row[f'missed_{what}']}"
    return number(row[what])


def show_row(bug, engine, row):
    lengths = (f"{number(row['trace'])}->{number(row['minimized'])}"
               if row["trace"] else "")
    cells = ROW.format(bug.name, engine, f"{row['found']}/{row['hunts']}",
                       row["invariant"] or "", effort(row, "runs"),
                       effort(row, "actions"), effort(row, "seconds"), lengths)
    print(cells.rstrip(), flush=True)


def show_totals(lines, builds):
    for engine, line in lines.items():
        share = line["within_60_s"] / max(line["bugs"], 1)
        text = (f"{engine}: found {line['within_60_s']} of {line['bugs']} "
                f"mutants within 60 s ({share:.0%}), {line['within_10_s']} "
                f"within 10 s; {line['need_options']} of the {line['bugs']} "
                "were tested with special options")
        if line["sandtable_bugs"]:
            text += (f"; found {line['sandtable_found']} of the "
                     f"{line['sandtable_bugs']} bugs reported by SandTable "
                     f"(EuroSys 2024) in {line['sandtable_seconds']} s")
        print(text)
    if builds:
        median = sorted(builds)[len(builds) // 2]
        print(f"Build time per mutant: median {median:.1f} s, maximum "
              f"{max(builds):.1f} s.")


def show_unscored(bugs):
    kinds = [bug.category for bug in bugs if bug.equivalent]
    if kinds:
        print(f"Not scored: {kinds.count('equivalent')} equivalent, "
              f"{kinds.count('unreachable')} out of the simulator's reach.")


def build_all(hunt, chosen, simulator, folder):
    """Returns each mutant's Built, and the unmodified one that it is compared
    with. Raises Failed."""
    builds = {}
    for needs_servers in {bug.needs_servers for bug in hunt.bugs}:
        shared = (SharedBuild(SERVER_SIMULATION, config_of(hunt.options), folder)
                  if needs_servers else simulator)
        bugs = [bug for bug in hunt.bugs if bug.needs_servers == needs_servers]
        builds |= {name: (built, Built(shared.plain))
                   for name, built in shared.with_mutants(bugs).items()}
    if fuzzed := [bug for bug in hunt.bugs if LIBFUZZER.keys() & chosen[bug.name]]:
        fuzzers = SharedBuild(targets.targets()[engines.SCHEDULES],
                              engines.fuzzer_config(), folder)
        for name, fuzzer in fuzzers.with_mutants(fuzzed).items():
            built, _ = builds[name]
            built.fuzzer = fuzzer.program
            built.seconds += fuzzer.seconds
            built.complaint = built.complaint or fuzzer.complaint
    return builds


def hunt_all(hunt, listed, simulator, folder):
    """Hunts; what is equivalent comes last, in a section of its own."""
    options = hunt.options
    stored = scoreboard.load(BOARD)
    chosen = {bug.name: options.engines for bug in hunt.bugs}
    if options.all:
        for bug in hunt.bugs:
            best = scoreboard.best_engines(stored["bugs"].get(bug.name, {}),
                                           stored["seconds"])
            known = [engine for engine in best if engine in listed]
            rest = [engine for engine in USUAL if engine not in known]
            chosen[bug.name] = [*known, *rest][:len(USUAL)]
    chosen |= {bug.name: [SERVER] for bug in hunt.bugs if bug.needs_servers}
    named = "best 2 per mutant" if options.all else " ".join(options.engines)
    say(f"mutants: {len(hunt.bugs)}; engines: {named}")
    builds = build_all(hunt, chosen, simulator, folder)
    if options.all:
        hunt.end = time.monotonic() + ALL_SECONDS
    print(ROW.format("mutant", "engine", "found", "invariant", "runs",
                     "actions", "seconds", "trace"))
    section = False
    for i, bug in enumerate(hunt.bugs):
        built, hunt.plain = builds[bug.name]
        if bug.equivalent and not section:
            section = True
            print("Equivalent or out of the simulator's reach, so not scored:")
        say(f"[{i + 1}/{len(hunt.bugs)}] {bug.name}")
        hunt.bug(bug, built, chosen[bug.name])
        if bug.equivalent:
            print(f"  {bug.category}: {bug.equivalent}", flush=True)
        if options.store:  # Now: an interruption must not lose it.
            scoreboard.store(BOARD, hunt.entries, options.seconds,
                             planted_bugs(ROOT))


def chosen_bugs(names, only_new):
    bugs = planted_bugs(ROOT)
    for name in names:
        if name not in bugs:
            refuse(f"unknown mutant '{name}'; `ci/raftproof bugs` lists them")
    if not bugs:
        refuse("corpus/bugs contains no mutants")
    # Those that were found fast come first: what they leave of a limited time
    # is for the others.
    board = scoreboard.load(BOARD)
    stored = board["bugs"]

    def order(bug):
        entry = stored.get(bug.name)
        late = float("inf")
        if entry and entry["engines"]:
            row = scoreboard.best_row(entry)
            late = scoreboard.seconds_of(row, late)
        return bug.equivalent is not None, late, bug.name

    names = names or list(bugs)
    if only_new:
        names = scoreboard.unhunted(board, names)
        if not names:
            refuse("--new: every mutant is already on the scoreboard")
    return sorted((bugs[name] for name in names), key=order)


def parse_options():
    parser = argparse.ArgumentParser(
        prog="ci/hunt", description=__doc__,
        formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("name", nargs="*",
                        help="mutants to test (default: all); with --random, "
                             "files\nor folders of raft/ (default: raft/core)")
    parser.add_argument("--random", type=units.count, metavar="N",
                        help="generate and test N random mutants")
    parser.add_argument("--seed", type=int, metavar="S",
                        help="selects the random mutants (default: the time)")
    parser.add_argument("--same-as", metavar="FILE",
                        help="with --random: take the mutants from an earlier "
                             "--json,\nas far as their lines still exist")
    parser.add_argument("--floor", type=int, default=0, metavar="PERCENT",
                        help="with --random: fail if the engines detect a\n"
                             "smaller share of the mutants")
    parser.add_argument("--no-tests", action="store_true",
                        help="with --random: run only the engines")
    parser.add_argument("--relink", action="store_true",
                        help="use the default build, not the optimized one")
    parser.add_argument("--traces", action="store_true",
                        help="only replay the regression traces on their mutants")
    parser.add_argument("--tests", action="store_true",
                        help="only run the mutants' tests and canaries")
    parser.add_argument("--engines", default=MIXED, metavar="A,B",
                        help="comma-separated engines, or `all` (default: "
                             "mixed,\nand with --random all)")
    parser.add_argument("--for", dest="seconds", type=units.seconds,
                        metavar="TIME",
                        help="time limit per mutant, engine and seed, like 30s "
                             "or\n10m (default: 60s, or 1h with --actions)")
    parser.add_argument("--actions", type=units.count, metavar="N",
                        help="action limit per mutant, engine and seed, like "
                             "500k or\n20M (default: none)")
    parser.add_argument("--seeds", type=int, metavar="N",
                        help="trials per mutant and engine, each from its own "
                             "seed\n(default: 1, or 3 with --all or --full)")
    parser.add_argument("--all", action="store_true",
                        help="test each mutant with its 2 best engines")
    parser.add_argument("--full", action="store_true",
                        help="test each mutant with every engine")
    parser.add_argument("--new", action="store_true",
                        help="test only mutants that are not on the scoreboard")
    parser.add_argument("--no-options", action="store_true",
                        help="run the default campaign, without the mutants' "
                             "special\noptions; the results are those of the "
                             "engine `campaign`")
    parser.add_argument("--json", metavar="FILE",
                        help="also write the results to FILE as JSON")
    parser.add_argument("--store", action="store_true",
                        help="update the tested rows of "
                             "corpus/bugs/scoreboard.json")
    parser.add_argument("--keep", action="store_true",
                        help="save minimized traces as regression tests")
    options = parser.parse_intermixed_args()
    for mode in ("traces", "tests"):
        if getattr(options, mode) and any(value != parser.get_default(key)
                                          for key, value in vars(options).items()
                                          if key not in ("name", mode)):
            parser.error(f"--{mode} takes only the names of mutants")
    for name in ("seed", "same_as", "no_tests"):
        if options.random is None and getattr(options, name) is not parser.get_default(name):
            parser.error(f"--{name.replace('_', '-')} needs --random")
    if options.random and (options.all or options.full or options.new or
                           options.store or options.keep or options.seeds):
        parser.error("--random works only with --seed, --same-as, --engines, "
                     "--no-tests, --floor, --actions, --for and --json")
    if options.same_as and (options.name or options.seed is not None):
        parser.error("--same-as selects the mutants; omit the paths and --seed")
    if options.seed is None:
        options.seed = int(time.time())
    if options.no_options and (options.full or options.all or
                               options.engines != MIXED):
        parser.error("--no-options selects the engines of a default campaign")
    if (options.all or options.full) and options.engines != MIXED:
        parser.error("--engines cannot be combined with --all or --full")
    every = options.all or options.full
    if options.seeds is None:
        options.seeds = SEEDS_OF_ALL if every else 1
    if options.seeds < 1:
        parser.error("--seeds must be at least 1")
    if options.seconds is None:
        options.seconds = (SECONDS_WITH_ACTIONS if options.actions else
                           random_hunt.SECONDS if options.random else SECONDS)
    if options.full:
        options.engines = "all"
    return options


def choose_engines(options, listed):
    if options.no_options:
        options.engines = [CAMPAIGN]
        return
    if options.engines == "all":
        options.engines = listed
        return
    options.engines = options.engines.split(",")
    for engine in options.engines:
        if engine not in listed and options.engines != [SERVER]:
            refuse(f"unknown engine '{engine}'; choose from: "
                   f"{' '.join(listed)}; or {SERVER} alone")


def finish(hunt):
    """Shows totals, stores what is to be stored. Returns the exit code."""
    options, entries = hunt.options, hunt.entries
    done = [bug for bug in hunt.bugs if bug.name in entries]
    lines = scoreboard.totals(done, entries)
    builds = [entry["build_seconds"] for entry in entries.values()
              if entry["build_seconds"] is not None]
    show_totals(lines, builds)
    show_unscored(done)
    if options.json:
        with open(options.json, "w") as file:
            json.dump({"bugs": entries, "totals": lines, "wrong": hunt.wrong},
                      file, indent=1)
    for what in hunt.wrong:
        print(what)
    return 1 if hunt.wrong else 0


def hunt_at_random(options):
    try:
        candidates = (
            random_hunt.earlier_mutants(options.same_as) if options.same_as else
            token_mutants.shuffled(ROOT, random_hunt.sources_below(
                options.name or random_hunt.DEFAULT_PATHS), options.seed))
        if not candidates:
            raise ValueError("there is no line to mutate")
    except ValueError as error:
        refuse(error)
    subprocess.run([ROOT / "ci/setup"], check=True)
    with locks.exclusive("hunt"):
        try:
            return random_hunt.run(options, candidates)
        except Unknown as error:
            refuse(error)
        except Failed as error:
            sys.exit(f"ci/hunt: {error}")


def config_of(options):
    return "" if options.relink else "opt"


def main():
    options = parse_options()
    if options.random:
        sys.exit(hunt_at_random(options))
    bugs = chosen_bugs(options.name, options.new)
    if options.traces or options.tests:
        subprocess.run([ROOT / "ci/setup", "--build"], check=True)
        try:
            sys.exit(mutant_tests.check(bugs) if options.tests else
                     regression_traces.check_on_mutants(bugs))
        except Failed as error:
            sys.exit(f"ci/hunt: {error}")
    if options.no_options:
        for bug in bugs:
            bug.header.pop("run", None)
    if options.engines == SERVER:
        for bug in bugs:
            bug.header["engine"] = SERVER
    hunt = Hunt(options, bugs, show_row)
    subprocess.run([ROOT / "ci/setup", "--fuzz"], check=True)
    with locks.exclusive("hunt"), tempfile.TemporaryDirectory() as name:
        say("building the unmodified program (the first build takes minutes) "
            "...")
        try:
            folder = pathlib.Path(name)
            simulator = SharedBuild(LABEL, config_of(options), folder)
            listed = engines.engines_of(simulator.plain)
            choose_engines(options, listed)
            hunt_all(hunt, listed, simulator, folder)
        except Failed as error:
            sys.exit(f"ci/hunt: {error}")
        except KeyboardInterrupt:
            hunt.wrong.append("interrupted")
        sys.exit(finish(hunt))


if __name__ == "__main__":
    children.run_tool("ci/hunt", main)
