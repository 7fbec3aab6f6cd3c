#!/usr/bin/env python3
"""Starts clusters of real processes, does to them what happens to machines and
networks, and checks what their clients were told.

Trial after trial: each has a seed, a cluster of its own, and a schedule of
faults that follows from the seed. At its end all faults are over; then somebody
must lead, each member must take a write, all answers must fit into one order,
no acknowledged write may be missing, and all members must have the same state.
Last, an entry that cannot be applied must stop them. What falls is kept in
OUT/SEED/; reports of all trials are OUT/report.html, .json and .xml.

Exit codes: 0 nothing wrong, 1 something fell, 2 bad usage or it could not run,
3 undecided, 130 interrupted.
"""

import argparse
import os
import pathlib
import random
import shutil
import sys
import time
import traceback

from harness.chaos import etcd, mixed
from harness.chaos.faults import FAULTS
from harness.chaos.page import write_page
from harness.chaos.report import summary, untested, write_json, write_junit
from harness.chaos.trial import SUBJECTS, Trial, members_of
from harness.support import children, installation
from harness.support.units import seconds

CHAOS = installation.command("chaos")
RAFTPROOF = installation.command("raftproof")
SUBJECT_FAULTS = {"etcd": etcd.FAULTS, "mixed": mixed.FAULTS}


def fault_names(text):
    """`kill,cut` are these, `-disk` all but that."""
    names = [name for name in text.split(",") if name]
    for name in names:
        if name.lstrip("-") not in FAULTS:
            raise argparse.ArgumentTypeError(
                f"no fault is called '{name}': {' '.join(FAULTS)}")
    left_out = {name[1:] for name in names if name.startswith("-")}
    chosen = [name for name in names if not name.startswith("-")]
    return [name for name in chosen or FAULTS if name not in left_out]


def parse(arguments=None):
    faults = "".join(f"\n  {name:10}{fault.help}"
                     for name, fault in FAULTS.items())
    parser = argparse.ArgumentParser(
        prog=CHAOS, description=__doc__, epilog=f"faults:{faults}",
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("kv_server", help=argparse.SUPPRESS)
    parser.add_argument("raftproof", help=argparse.SUPPRESS)
    parser.add_argument("--build", help=argparse.SUPPRESS)  # Of kv_server.
    parser.add_argument("--for", dest="seconds", type=seconds, default=60,
                        metavar="TIME", help="like 30s, 10m or 2h (1m)")
    parser.add_argument("--seed", type=int, metavar="N",
                        help="of the first trial; the next one has N + 1")
    parser.add_argument("--trial", dest="round_seconds", type=seconds,
                        default=60, metavar="TIME",
                        help="how long each cluster is under fire (1m)")
    parser.add_argument("--faults", type=fault_names, default=list(FAULTS),
                        metavar="LIST",
                        help="kill,cut: these only; --faults=-disk: all others")
    parser.add_argument("--pace", type=float, default=1, metavar="N",
                        help="faults come N times as fast, and pass as soon")
    parser.add_argument("--subject", choices=SUBJECTS, default="kv_server",
                        metavar="NAME",
                        help="the system under test: kv_server (default); "
                        "etcd, as a control; or mixed, where every second "
                        "member is etcd's raftexample")
    parser.add_argument("--members", type=int, metavar="N",
                        help="of each cluster (3, or 5 in a trial with the "
                        "lease fault)")
    parser.add_argument("--clients", type=int, default=5, metavar="N",
                        help="that write and read (5)")
    parser.add_argument("--until-fall", action="store_true",
                        help="end with the first trial that falls")
    parser.add_argument("--record", action="store_true",
                        help="keep what each member did, for a page of what "
                        "falls")
    parser.add_argument("--out", type=pathlib.Path, metavar="DIRECTORY",
                        help="for what falls, and the report (out/chaos)",
                        default=pathlib.Path(
                            os.environ.get("TEST_TMPDIR", "out"), "chaos"))
    options = parser.parse_args(arguments)
    options.members_given = options.members is not None
    if not options.members_given:
        options.members = 3
    if options.members < 1 or options.clients < 1:
        parser.error("--members and --clients begin at 1")
    if not options.pace > 0:
        parser.error("--pace is above 0")
    if options.seed is None:
        options.seed = random.SystemRandom().randrange(10**6)
    options.round_seconds = min(options.round_seconds, options.seconds)
    if options.record and options.subject != "kv_server":
        parser.error("--record: only kv_server can")
    if options.subject == "etcd":
        options.kv_server = shutil.which("etcd")
        if not options.kv_server:
            parser.error("--subject etcd needs etcd on PATH (the Debian "
                         "package etcd-server)")
    known = SUBJECT_FAULTS.get(options.subject, FAULTS)
    options.faults = [name for name in options.faults if name in known]
    if not options.faults:
        parser.error(f"--faults: none is left of those for {options.subject}: "
                     f"{' '.join(known)}")
    return options


def again(options, seed):
    """The command that repeats a trial."""
    chosen = ("" if options.faults == list(FAULTS) else
              f" --faults {','.join(options.faults)}")
    if options.pace != 1:
        chosen += f" --pace {options.pace:g}"
    if options.subject != "kv_server":
        chosen += f" --subject {options.subject}"
    if options.build:
        chosen += f" --build {options.build}"
    length = f"{options.round_seconds:g}s"
    return (f"{CHAOS} --seed {seed} --for {length} --trial {length} --members "
            f"{members_of(options, seed)} --clients {options.clients}{chosen}")


def verdict(results):
    numbers = summary(results)
    kills = ", ".join(f"{count} {name}"
                      for name, count in numbers["kills"].items()) or "no kills"
    fell, undecided = len(numbers["fell"]), len(numbers["undecided"])
    how = (f"{fell} of {len(results)} trials fell" if fell else
           f"{undecided} of {len(results)} trials are undecided" if undecided
           else f"{len(results)} trials, nothing fell")
    return f"{how}: {numbers['seconds']:.0f} s, {kills}"


def tell(options, result):
    if not result.fell and not result.undecided:
        return
    print(f"failed: seed {result.seed}: "
          f"{result.fell or 'the history is undecided'}")
    kept = options.out / str(result.seed)
    print(f"  logs, data and history: {kept}/")
    if options.record:
        print(f"  what each member did: {RAFTPROOF} view {kept}/*.recording "
              f"--html {kept}/members.html")
    print(f"  again: {again(options, result.seed)}", flush=True)


def write_reports(options, results):
    line = verdict(results)

    def repeat(seed):
        return again(options, seed)
    write_json(results, options.out / "report.json")
    write_junit(results, options.out / "report.xml", repeat)
    write_page(results, options.out / "report.html", line, repeat)
    return line


def run(options):
    """Runs all trials. Returns the exit code."""
    results = []
    options.out.mkdir(parents=True, exist_ok=True)
    try:
        for result in trials(options):
            results.append(result)
            tell(options, result)
            line = write_reports(options, results)
            if result.fell and options.until_fall:
                break
    except KeyboardInterrupt:
        print("interrupted")
        if results:
            print(line)
        return 130
    print(f"report: {options.out / 'report.html'}")
    for kind in untested(results):
        print(f"no power loss has left {kind}: what is not synced is not lost "
              "as it should be")
    print(line)
    return (1 if any(result.fell for result in results) or untested(results)
            else 3 if any(result.undecided for result in results) else 0)


def trials(options):
    end = time.monotonic() + options.seconds
    seed = options.seed
    while seed == options.seed or time.monotonic() < end:
        print(f"seed {seed}", flush=True)
        yield Trial(options, seed, lambda line: print(line, flush=True)).run()
        seed += 1


def main():
    options = parse()
    if options.subject == "mixed":
        mixed.isolate()
    return run(options)


if __name__ == "__main__":
    children.interruptible()
    try:
        sys.exit(main())
    except Exception:  # What fell was chaos itself, not the cluster.
        traceback.print_exc()
        sys.exit(2)
