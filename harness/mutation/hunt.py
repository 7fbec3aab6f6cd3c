"""Plants each bug of corpus/bugs/ in a copy of the project and hunts for it.

Prints a row per bug and engine (`mixed` draws a strategy per run, as a campaign
does; see harness/mutation/engines.py), then totals; fails when no engine found
a bug that can be told from the library. A miss says after how many runs,
actions and seconds (`>`). A program that dies (a signal, an exception that
nobody caught, a hang) is a find of its own kind, `died`, unless it dies without
the bug, too. A bug that does not build is said at once, with its first errors.

What is found is kept in out/hunt/BUG/ENGINE-SEED.*: the trace, the minimized
one with its story (of the first find of an engine), and a log with the command,
the seed and what the program said. out/hunt/BUG/build.log: why it did not
build.

Options of `raftproof run` that a bug needs stand in its patch: `# run: ...`;
with --no-options it is hunted as any campaign would. A bug that has a
trace of its name in corpus/traces/ must fall under that, too.

    ci/hunt votes_for_any_log --engines all
    ci/hunt --all      every bug, three seeds, the two engines that were best
                       at it on the stored scoreboard; 40 minutes at most
    ci/hunt --full     every bug, three seeds, every engine
    ci/hunt --full --new --seeds 5 --actions 20M --store
                       the bugs that have no row on the scoreboard yet: rows are
                       added, the others stay
"""

import argparse
import json
import subprocess
import sys
import time

from harness.mutation import engines, scoreboard
from harness.mutation.engines import LIBFUZZER, MIXED
from harness.mutation.hunt_tree import Workshop, build, build_each
from harness.mutation.hunting import Hunt, say
from harness.mutation.planted_bugs import planted_bugs
from harness.support import children, units
from harness.support.paths import ROOT

BOARD = ROOT / "corpus/bugs/scoreboard.json"
ALL_SECONDS = 35 * 60  # The rest of 40 minutes is for the first build.
USUAL = (MIXED, "bytes")  # Where the scoreboard names fewer than two.
SECONDS = 60
SECONDS_WITH_ACTIONS = 3600  # A minute on a busy machine is not a minute.
SEEDS_OF_ALL = 3
ROW = "{:<52} {:<15} {:>5} {:<26} {:>8} {:>11} {:>8} {:>10}"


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
    lengths = (f"{number(row['trace'])}>{number(row['minimized'])}"
               if row["trace"] else "")
    cells = ROW.format(bug.name, engine, f"{row['found']}/{row['hunts']}",
                       row["invariant"] or "", effort(row, "runs"),
                       effort(row, "actions"), effort(row, "seconds"), lengths)
    print(cells.rstrip(), flush=True)


def show_totals(lines, builds):
    for engine, line in lines.items():
        share = line["within_60_s"] / max(line["bugs"], 1)
        text = (f"{engine}: {line['within_60_s']} of {line['bugs']} bugs within"
                f" 60 s ({share:.0%}), {line['within_10_s']} within 10 s")
        if line["sandtable_bugs"]:
            text += (f"; {line['sandtable_found']} of "
                     f"{line['sandtable_bugs']} that SandTable found (EuroSys "
                     f"2024), in {line['sandtable_seconds']} s")
        print(text)
    if builds:
        print(f"a bug's build takes {sorted(builds)[len(builds) // 2]:.1f} s "
              f"(median; at most {max(builds):.1f} s)")


def hunt_all(hunt, listed):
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
    named = "the best two of each" if options.all else " ".join(options.engines)
    say(f"{len(hunt.bugs)} bugs; engines: {named}")
    section = False
    bugs = [(bug, bool(LIBFUZZER.keys() & set(chosen[bug.name])))
            for bug in hunt.bugs]
    for i, (bug, built) in enumerate(build_each(bugs, say)):
        if bug.equivalent and not section:
            section = True
            print("equivalent to the library, so not counted:")
        say(f"[{i + 1}/{len(hunt.bugs)}] {bug.name} "
            f"(built in {built.seconds:.1f} s)")
        hunt.bug(bug, built, chosen[bug.name])
        if bug.equivalent:
            print(f"  {bug.equivalent}", flush=True)
        if options.store:  # Now: an interruption must not lose it.
            entries = (scoreboard.as_campaigns(hunt.entries)
                       if options.no_options else hunt.entries)
            scoreboard.store(BOARD, entries, options.seconds,
                             planted_bugs(ROOT))


def chosen_bugs(names, only_new):
    bugs = planted_bugs(ROOT)
    for name in names:
        if name not in bugs:
            refuse(f"no {name} in corpus/bugs; see ci/raftproof bugs")
    if not bugs:
        refuse("no patches in corpus/bugs")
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
        # What patches a header takes minutes to build.
        header = bug.touches(".h")
        return bug.equivalent is not None, header, late, bug.name

    names = names or list(bugs)
    if only_new:
        names = scoreboard.unhunted(board, names)
        if not names:
            refuse("--new: every bug has a row on the scoreboard")
    return sorted((bugs[name] for name in names), key=order)


def parse_options():
    parser = argparse.ArgumentParser(
        prog="ci/hunt", description=__doc__,
        formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("name", nargs="*", help="of a bug (default: all)")
    parser.add_argument("--engines", default=MIXED, metavar="A,B",
                        help="names with commas between, or `all` (mixed)")
    parser.add_argument("--for", dest="seconds", type=units.seconds,
                        metavar="TIME",
                        help="at most, for each bug, engine and seed, like "
                             "30s, 10m (60s;\nwith --actions: 1h)")
    parser.add_argument("--actions", type=units.count, metavar="N",
                        help="at most, for each bug, engine and seed, like "
                             "500k, 20M, 20e6\n(no limit); libFuzzer makes as "
                             "many runs as surely have no more")
    parser.add_argument("--seeds", type=int, metavar="N",
                        help="hunts from so many first seeds (1; with --all "
                             "and --full: 3)")
    parser.add_argument("--all", action="store_true",
                        help="every bug, with the engines that were best at it")
    parser.add_argument("--full", action="store_true",
                        help="every bug, with every engine")
    parser.add_argument("--new", action="store_true",
                        help="of the bugs those that have no row on the "
                             "scoreboard yet")
    parser.add_argument("--no-options", action="store_true",
                        help="leave out what the patches say after `# run:`;\n"
                             "the scoreboard has that as `campaign`")
    parser.add_argument("--json", metavar="FILE",
                        help="write the results there, too")
    parser.add_argument("--store", action="store_true",
                        help="put the rows into corpus/bugs/scoreboard.json; "
                             "what was not\nhunted stays there as it is")
    parser.add_argument("--keep", action="store_true",
                        help="minimize what is found into corpus/traces/")
    options = parser.parse_args()
    if options.no_options and (options.full or options.all or
                               options.engines != MIXED):
        parser.error("--no-options is for the engine `mixed`")
    if (options.all or options.full) and options.engines != MIXED:
        parser.error("--all and --full choose the engines: no --engines")
    every = options.all or options.full
    if options.seeds is None:
        options.seeds = SEEDS_OF_ALL if every else 1
    if options.seeds < 1:
        parser.error("--seeds must be more than 0")
    if options.seconds is None:
        options.seconds = SECONDS_WITH_ACTIONS if options.actions else SECONDS
    if options.full:
        options.engines = "all"
    return options


def choose_engines(options, listed):
    if options.engines == "all":
        options.engines = listed
        return
    options.engines = options.engines.split(",")
    for engine in options.engines:
        if engine not in listed:
            refuse(f"no engine {engine}: {' '.join(listed)}")


def finish(hunt):
    """Shows totals, stores what is to be stored. Returns the exit code."""
    options, entries = hunt.options, hunt.entries
    done = [bug for bug in hunt.bugs if bug.name in entries]
    lines = scoreboard.totals(done, entries)
    builds = [entry["build_seconds"] for entry in entries.values()
              if entry["build_seconds"] is not None]
    show_totals(lines, builds)
    if options.json:
        with open(options.json, "w") as file:
            json.dump({"bugs": entries, "totals": lines, "wrong": hunt.wrong},
                      file, indent=1)
    for what in hunt.wrong:
        print(what)
    return 1 if hunt.wrong else 0


def main():
    options = parse_options()
    bugs = chosen_bugs(options.name, options.new)
    if options.no_options:
        for bug in bugs:
            bug.header.pop("run", None)
    hunt = Hunt(options, bugs, show_row)
    subprocess.run([ROOT / "ci/setup", "--fuzz"], check=True)
    with Workshop():
        say("building without a bug: minutes the first time, seconds later ...")
        hunt.plain = build()
        if hunt.plain.complaint:
            sys.exit(f"ci/hunt: without a bug {hunt.plain.complaint}")
        listed = engines.engines_of(hunt.plain.program)
        choose_engines(options, listed)
        if options.all:
            hunt.end = time.monotonic() + ALL_SECONDS
        print(ROW.format("bug", "engine", "found", "invariant", "runs",
                         "actions", "seconds", "trace"))
        try:
            hunt_all(hunt, listed)
        except KeyboardInterrupt:
            hunt.wrong.append("interrupted")
        sys.exit(finish(hunt))


if __name__ == "__main__":
    children.run_tool("ci/hunt", main)
