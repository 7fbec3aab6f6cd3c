#!/usr/bin/env python3
"""The command line of chaos tests."""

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
from harness.chaos.page import write_reports
from harness.chaos.report import UNTESTED, untested, verdict
from harness.chaos.supervised import flags as server_flags
from harness.chaos.supervised import search
from harness.chaos.trial import SUBJECTS, Trial, members_of
from harness.support import children, installation
from harness.support.command_line import Parser
from harness.support.units import seconds

CHAOS = installation.command("chaos")
RAFTPROOF = installation.command("raftproof")
DESCRIPTION = f"""Injects process, network and disk faults into clusters of real
servers, and checks every response that their clients receive.

    {CHAOS} --for 10m
    {CHAOS} --faults kill,cut --seed 7
    {CHAOS} --server etcd --runs 20

A seed determines the faults of a trial of kv_server. With --server, it determines
the whole trial of any Linux server, and a failure is minimized and repeats
exactly. See docs/chaos-testing.md."""
EXIT_CODES = """Exit codes: 0 no violation, 1 a violation, 2 bad usage or the test
could not run, 3 linearizability undecided or no verdict, 130 interrupted."""
BUGS = f"""`{CHAOS} --bugs NAME,NAME` checks that these mutants are found. It has
its own --help."""
SUBJECT_FAULTS = {"etcd": etcd.FAULTS, "mixed": mixed.FAULTS}
SUBJECT_NAMES = {"mixed": "kv_server and etcd's raftexample in one cluster"}


def fault_names(text, known=FAULTS, default=FAULTS):
    """`kill,cut` are these, `-disk` all but that."""
    names = [name for name in text.split(",") if name]
    for name in names:
        if name.lstrip("-") not in known:
            raise argparse.ArgumentTypeError(
                f"unknown fault '{name}'; choose from: {' '.join(known)}")
    left_out = {name[1:] for name in names if name.startswith("-")}
    chosen = [name for name in names if not name.startswith("-")]
    return [name for name in chosen or default if name not in left_out]


def parse(arguments=None):
    faults = "".join(f"\n  {name:10}{fault.help}"
                     for name, fault in FAULTS.items())
    parser = Parser(
        CHAOS, DESCRIPTION, epilog=EXIT_CODES,
        common="--for --seed --faults --members --until-fall --out --build "
               "--server --runs --replay",
        details=f"faults:{faults}\n\n{server_flags.EPILOG}\n\n"
                + BUGS * installation.HAS_CHECKOUT)
    parser.add_argument("kv_server", help=argparse.SUPPRESS)
    parser.add_argument("raftproof", help=argparse.SUPPRESS)
    parser.add_argument("--build", metavar="NAME",
                        help="build kv_server with asan, tsan or opt"
                        if installation.HAS_CHECKOUT else argparse.SUPPRESS)
    parser.add_argument("--for", dest="seconds", type=seconds, metavar="TIME",
                        help="total time, like 30s, 10m or 2h (default: 1m)")
    parser.add_argument("--seed", type=int, metavar="N",
                        help="seed of the first trial; the next uses N + 1 "
                             "(default: random)")
    parser.add_argument("--trial", dest="round_seconds", type=seconds,
                        metavar="TIME",
                        help="duration of each trial (default: 1m, or with "
                             "--server 20 election timeouts)")
    parser.add_argument("--faults", default="", metavar="LIST",
                        help="faults to inject, like kill,cut; --faults=-disk "
                             "means all except disk (default: all)")
    parser.add_argument("--pace", type=float, default=1, metavar="N",
                        help="inject and heal faults N times as fast (default: "
                             "1)")
    parser.add_argument("--subject", choices=SUBJECTS, default="kv_server",
                        metavar="NAME",
                        help="the system under test: kv_server (default); "
                        "etcd, as a control; or mixed, where every second "
                        "member is etcd's raftexample")
    parser.add_argument("--members", type=int, metavar="N",
                        help="cluster size (default: 3, or 5 in a trial with "
                             "the lease fault)")
    parser.add_argument("--clients", type=int, default=5, metavar="N",
                        help="number of concurrent clients (default: 5)")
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
    server_flags.add(parser)
    if not installation.HAS_CHECKOUT:  # In a checkout, ci/chaos handles it.
        parser.add_argument("--bugs", help=argparse.SUPPRESS)
    options = parser.parse_args(arguments)
    if not installation.HAS_CHECKOUT:
        for name, given in (("--bugs", options.bugs is not None),
                            ("--build", options.build is not None),
                            ("--subject mixed", options.subject == "mixed")):
            if given:
                parser.exit(
                    2, f"{CHAOS}: {installation.needs_checkout(name)}\n")
    options.members_given = options.members is not None
    if not options.members_given:
        options.members = 3
    if options.members < 1 or options.clients < 1:
        parser.error("--members and --clients must be at least 1")
    if not options.pace > 0:
        parser.error("--pace must be greater than 0")
    if options.seed is None:
        options.seed = random.SystemRandom().randrange(10**6)
    server_flags.check(parser, options)
    if options.server is not None:
        return options
    try:
        options.faults = fault_names(options.faults)
    except argparse.ArgumentTypeError as error:
        parser.error(f"argument --faults: {error}")
    options.seconds = options.seconds or 60
    options.round_seconds = min(options.round_seconds or 60, options.seconds)
    if options.record and options.subject != "kv_server":
        parser.error("--record works only with --subject kv_server")
    if options.subject == "etcd":
        options.kv_server = shutil.which("etcd")
        if not options.kv_server:
            parser.error("--subject etcd needs etcd on PATH (the Debian "
                         "package etcd-server)")
    known = SUBJECT_FAULTS.get(options.subject, FAULTS)
    options.unsupported = [name for name in options.faults if name not in known]
    options.faults = [name for name in options.faults if name in known]
    if "renew" in options.faults and not shutil.which("openssl"):
        parser.error("the fault renew needs openssl on PATH: install it, or "
                     "pass --faults=-renew")
    if not options.faults:
        parser.error("--faults selects none of the faults that "
                     f"{options.subject} supports: "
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


def tell(options, result):
    if not result.fell and not result.undecided:
        return
    print(f"failed: seed {result.seed}: "
          f"{result.fell or 'linearizability is undecided'}")
    kept = options.out / str(result.seed)
    print(f"  logs, data and history: {kept}/")
    if options.record:
        print(f"  view the recordings: {RAFTPROOF} view {kept}/*.recording "
              f"--html {kept}/members.html")
    print(f"  rerun: {again(options, result.seed)}", flush=True)


def run(options):
    """Runs all trials. Returns the exit code."""
    results = []
    options.out.mkdir(parents=True, exist_ok=True)
    if options.unsupported:
        print(f"not injected, because --subject {options.subject} does not "
              f"support them: {' '.join(options.unsupported)}")
    try:
        for result in trials(options):
            results.append(result)
            tell(options, result)
            write_reports(results, options.out, lambda seed: again(options, seed),
                          SUBJECT_NAMES.get(options.subject, options.subject))
            line = verdict(results)
            if result.fell and options.until_fall:
                break
    except KeyboardInterrupt:
        print("interrupted")
        if results:
            print(line)
        return 130
    print(f"report: {options.out / 'report.html'}")
    for kind in untested(results):
        print(f"failed: {UNTESTED.format(kind)}")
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
    if options.server is not None:
        return search.run(options)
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
