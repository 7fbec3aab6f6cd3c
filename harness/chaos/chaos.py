#!/usr/bin/env python3
"""The command line of chaos tests."""

import argparse
import os
import pathlib
import random
import sys
import tempfile
import time
import traceback

from harness.campaign import called
from harness.chaos import flags, mixed
from harness.chaos.faults import FAULTS
from harness.chaos.report import Report, folder_of_replay
from harness.chaos.supervised import command, faults
from harness.chaos.supervised.description import shipped_names
from harness.chaos.supervised.errors import CannotRun
from harness.chaos.trial import SUBJECTS, Trial
from harness.support import children, installation, units
from harness.support.command_line import Parser

CHAOS = installation.command("chaos")
RAFTPROOF = installation.command("raftproof")
DESCRIPTION = f"""Injects process, network and disk faults into clusters of real
servers, and checks every response that their clients receive.

    {CHAOS} --server kv_server --for 10m
    {CHAOS} --server etcd --runs 20
    {CHAOS} --faults kill,cut --seed 7

With --server, a seed determines the whole trial of a Linux server, and a failure
is minimized and repeats exactly. Without it, kv_server runs in real time, with
fewer faults. See docs/chaos-testing.md."""
EXIT_CODES = """Exit codes: 0 no violation, 1 a violation, 2 bad usage or the test
could not run, 3 inconclusive, 130 interrupted."""
BUGS = f"""`{CHAOS} --bugs NAME,NAME` checks that these mutants are found. It has
its own --help."""
SUBJECT_NAMES = {"mixed": "kv_server and etcd's raftexample in one cluster"}
NEED_A_SERVER = ("runs", "repeat_every", "replay", "minimize_for",
                 "no_minimize", "stop_at")


def add_server_flags(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--server", metavar="FILE",
                        help="a Python file that describes the server, or one "
                             f"of: {', '.join(shipped_names())}")
    parser.add_argument("--runs", type=units.count, metavar="N",
                        help="with --server: stop after N trials, not 1m; with "
                             "--replay, after N nearby trials, not 100")
    parser.add_argument("--replay", type=pathlib.Path, metavar="FILE",
                        help="with --server: run a failing trace")
    parser.add_argument("--minimize-for", type=units.seconds, metavar="TIME",
                        help="with --server: the time for minimizing a failure "
                             "(default: 2m, and none for --replay)")
    parser.add_argument("--no-minimize", action="store_true",
                        help="with --server: do not minimize failures")
    parser.add_argument("--stop-at", type=units.seconds, metavar="TIME",
                        help="with --replay: stop at this time of the timeline, "
                             "and leave the processes to a debugger")


def make_parser() -> argparse.ArgumentParser:
    listed = "".join(f"\n  {name:13}{kind.help}"
                     for name, kind in faults.FAULTS.items())
    parser = Parser(
        CHAOS, DESCRIPTION, epilog=EXIT_CODES,
        common="--for --seed --faults --members --until-fall --out --build "
               "--server --runs --replay",
        details=f"faults:{listed}\n\nA description may add its operator's "
                "actions. Without --server, the faults are\n"
                f"{', '.join(FAULTS)}.\n\n" + BUGS * installation.HAS_CHECKOUT)
    parser.add_argument("kv_server", help=argparse.SUPPRESS)
    parser.add_argument("raftproof", help=argparse.SUPPRESS)
    parser.add_argument("--build", metavar="NAME",
                        help="build kv_server with asan, tsan or opt"
                        if installation.HAS_CHECKOUT else argparse.SUPPRESS)
    parser.add_argument("--for", dest="seconds", type=units.seconds,
                        metavar="TIME",
                        help="total time, like 30s, 10m or 2h (default: 1m)")
    parser.add_argument("--seed", type=int, metavar="N",
                        help="seed of the first trial; the next uses N + 1 "
                             "(default: random)")
    flags.add_trial(parser)
    parser.add_argument("--subject", choices=SUBJECTS, default="kv_server",
                        metavar="NAME",
                        help="the system under test: kv_server (default), or "
                        "mixed, where every second member is etcd's raftexample")
    parser.add_argument("--until-fall", action="store_true",
                        help="stop at the first violation")
    parser.add_argument("--record", action="store_true",
                        help="record each member's events, for viewing a "
                             "failing trial")
    parser.add_argument("--out", type=pathlib.Path, metavar="DIRECTORY",
                        help="directory for reports and failing trials "
                             "(default: out/chaos)",
                        default=pathlib.Path(
                            os.environ.get("TEST_TMPDIR", "out"), "chaos"))
    add_server_flags(parser)
    if not installation.HAS_CHECKOUT:  # In a checkout, ci/chaos handles it.
        parser.add_argument("--bugs", help=argparse.SUPPRESS)
    return parser


def check_real_time(parser: argparse.ArgumentParser,
                    options: argparse.Namespace) -> None:
    options.seconds = options.seconds or 60
    options.round_seconds = min(options.round_seconds or 60, options.seconds)
    if options.record and options.subject != "kv_server":
        parser.error("--record works only with --subject kv_server")
    known = mixed.FAULTS if options.subject == "mixed" else FAULTS
    try:
        options.faults = faults.select(options.faults, known, known)
    except CannotRun as error:
        parser.error(f"{error}. `--server kv_server` has more faults")


def parse(arguments=None):
    parser = make_parser()
    options = parser.parse_args(arguments)
    if not installation.HAS_CHECKOUT:
        for name, given in (("--bugs", options.bugs is not None),
                            ("--build", options.build is not None),
                            ("--subject mixed", options.subject == "mixed")):
            if given:
                parser.exit(
                    2, f"{CHAOS}: {installation.needs_checkout(name)}\n")
    for name in NEED_A_SERVER if options.server is None else ():
        if getattr(options, name):
            parser.error(f"--{name.replace('_', '-')} needs --server")
    if options.stop_at and not options.replay:
        parser.error("--stop-at needs --replay")
    if options.minimize_for and options.no_minimize:
        parser.error("--minimize-for contradicts --no-minimize")
    flags.check_trial(parser, options)
    if options.seed is None:
        options.seed = random.SystemRandom().randrange(10**6)
    if options.server is None:
        check_real_time(parser, options)
    elif (options.record or options.subject != "kv_server"
          or options.build in ("asan", "tsan")):
        parser.error("--server works without --record, --subject and "
                     "sanitizers")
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
            f"{options.members} --clients {options.clients}{chosen}")


def tell(options, result):
    print(f"failed: seed {result.seed}: {result.failure}" if result.failure else
          f"no verdict: seed {result.seed}: linearizability is undecided")
    kept = options.out / str(result.seed)
    print(f"  logs, data and history: {kept}/")
    if options.record:
        print(f"  view the recordings: {RAFTPROOF} view {kept}/*.recording "
              f"--html {kept}/members.html")
    print(f"  rerun: {again(options, result.seed)}", flush=True)


def run_in_real_time(options: argparse.Namespace, report: Report) -> None:
    end = time.monotonic() + options.seconds
    seed = options.seed
    while seed == options.seed or time.monotonic() < end:
        print(f"seed {seed}", flush=True)
        trial = Trial(options, seed, lambda line: print(line, flush=True))
        result = trial.run()
        report.add(result)
        if result.failure or result.undecided:
            tell(options, result)
        if result.failure:
            report.show(result.signature, trial.account(),
                        called.anywhere(again(options, seed)) + " --out replayed",
                        trial.directory / "history.html")
            if options.until_fall:
                return
        seed += 1


def run(options: argparse.Namespace) -> int:
    """Returns the exit code. Raises CannotRun."""
    options.out.mkdir(parents=True, exist_ok=True)
    subject = options.server or SUBJECT_NAMES.get(options.subject,
                                                  options.subject)
    with tempfile.TemporaryDirectory(prefix="running-",
                                     dir=options.out) as name:
        scratch = pathlib.Path(name)
        out = folder_of_replay(options.out) if options.replay else options.out
        report = Report(out, scratch, subject, options.seed, sys.argv[3:])
        try:
            if options.server is None:
                run_in_real_time(options, report)
            else:
                command.run(options, scratch, report)
        except KeyboardInterrupt:
            print("interrupted")
            return report.finish(interrupted=True) if report.trials else 130
        return report.finish(interrupted=False)


def main():
    options = parse()
    if options.subject == "mixed":
        mixed.isolate()
    try:
        return run(options)
    except (CannotRun, OSError) as error:
        print(f"{CHAOS}: {error}", file=sys.stderr)
        return 2


if __name__ == "__main__":
    children.interruptible()
    try:
        sys.exit(main())
    except Exception:  # What fell was chaos itself, not the cluster.
        traceback.print_exc()
        sys.exit(2)
