"""Runs fuzz targets, each starting from its corpus and the campaign store.

    ci/fuzz                                   all targets, 1 minute each
    ci/fuzz schedule_fuzz --fast --for 10m
    ci/fuzz schedule_fuzz --profiled --for 8h
    ci/fuzz --speed                           only measure runs per second
    ci/fuzz --check-coverage                  check coverage instrumentation

New inputs are kept in the store, and failing ones in out/fuzz/. Each target
ends with its edges before and after. The last line is `N passed, N failed`.
Ctrl-C or SIGTERM stops fuzzing and prints the results so far.

Exit codes: 0 no failure, 1 a target failed or did not build, 2 bad usage,
3 a target made no new run, 130 interrupted.
"""

import collections
import math
import os
import pathlib
import subprocess
import sys
import tempfile

from harness.bench import profiles
from harness.campaign import owner, records
from harness.campaign.commands.options import add_store
from harness.campaign.engines import table
from harness.campaign.engines.engine import Budget
from harness.campaign.engines.libfuzzer_log import SEARCHED
from harness.campaign.engines.targets import FAST, by_config
from harness.campaign.recover import recover
from harness.campaign.seeds import fresh_start
from harness.campaign.slices import Slice
from harness.campaign.store import Refused, Store
from harness.fuzz.session import Session, Verdict
from harness.support import building, children, fuzz_coverage, units
from harness.support.command_line import Parser
from harness.support.paths import ROOT

PROFILED = "-profiled"
CHECK_SECONDS = 60  # Ends a coverage check that makes no progress.
# What a profile is made of: so many runs of each target, or so many seconds.
PROFILE_RUNS = 20000
PROFILE_SECONDS = 60
KEPT = ROOT / "out/fuzz"


def bazel(*arguments, **options):
    return children.run(("bazel", *arguments), cwd=ROOT, **options)


def output_of(*arguments):
    done = bazel(*arguments, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                 text=True)
    if done.returncode:
        sys.exit(f"ci/fuzz: bazel {arguments[0]} failed:\n{done.stderr}")
    return done.stdout.split()


def all_targets():
    rows = table.fuzz_rows()
    return sorted(rows[name].label for name in table.members(rows, table.FUZZ))


def matching(names):
    targets = all_targets()
    if not names:
        return targets
    chosen = [t for t in targets if t in names or t.split(":")[1] in names]
    if len(chosen) < len(set(names)):
        short = [target.split(":")[1] for target in targets]
        wrong = [n for n in names if n not in targets and n not in short]
        print(f"ci/fuzz: unknown target {' '.join(wrong)}; choose from: "
              f"{' '.join(short)}", file=sys.stderr)
        sys.exit(2)
    return chosen


def build(labels, variant, *flags, suffix=""):
    """Returns the binaries of those that were built. `variant` is "" or FAST.
    Further flags need a `suffix`, which gives them their own output directory."""
    by_engine, built = {name_of(label) + variant: label for label in labels}, {}
    for config, engines in by_config(by_engine).items():
        own = [f"--platform_suffix=-{config.partition('=')[2]}{suffix}"] * bool(suffix)
        built |= build_in([by_engine[name] for name in engines], (config, *own, *flags))
    return built


def build_in(targets, config):
    print(f"building {len(targets)} targets ({config[0][2:]}); the first build "
          "takes minutes ...", flush=True)
    if bazel("build", *config, "--keep_going", *targets).returncode:
        quiet = dict(stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        targets = [target for target in targets
                   if not bazel("build", *config, target, **quiet).returncode]
    folder = pathlib.Path(output_of("info", *config, "bazel-bin")[0])
    return {target: folder / target[2:].replace(":", "/")
            for target in targets}


def name_of(label):
    return label.split(":")[1]


def run_fuzzer(name, binary, seconds, *flags, from_corpus=False, **variables):
    """Runs it without a store. Returns its exit code and its output."""
    engine = table.libfuzzer(name, table.Context(
        binaries={name: pathlib.Path(binary)}, fuzz_flags=flags))
    if not from_corpus:
        engine.seeds = None
    engine.environment = {**engine.environment, **variables}
    first = fresh_start()
    with tempfile.TemporaryDirectory() as folder:
        ran = Slice(engine, Budget(seconds, [first, first + 1]),
                    pathlib.Path(folder, name)).wait()
    return ran.code, ran.output + ran.errors


def profile_flag(targets):
    """Fuzzes them for a moment and counts their branches. Returns the flag
    that builds for what was counted."""
    KEPT.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as folder:
        for target, binary in build(
                targets, FAST, "--copt=-fprofile-generate",
                "--linkopt=-fprofile-generate", suffix="-profiling").items():
            print(f"profiling {target} ...", flush=True)
            code, said = run_fuzzer(
                name_of(target), binary, PROFILE_SECONDS, "-seed=1",
                f"-runs={PROFILE_RUNS}",
                f"-artifact_prefix={KEPT}/{name_of(target)}-", from_corpus=True,
                **profiles.counting_into(folder))
            if code:
                sys.exit(f"ci/fuzz: {target} failed during profiling: "
                         f"{said[-4000:]}")
        try:
            return profiles.flag_for(pathlib.Path(folder))
        except building.Failed as failure:
            sys.exit(f"ci/fuzz: {failure}")


def build_variant(targets, variant):
    if variant != PROFILED:
        return build(targets, variant)
    return build(targets, FAST, profile_flag(targets), "--copt=-Wno-backend-plugin",
                 suffix=PROFILED)


def coverage_grows(name, binary):
    """Returns whether coverage grows from an empty corpus, and the evidence."""
    return fuzz_coverage.check_growth(
        lambda *flags: run_fuzzer(name, binary, CHECK_SECONDS, *flags))


def check_coverage(targets, variant):
    """Returns the number of targets whose coverage does not grow."""
    built, passed = build_variant(targets, variant), 0
    for target in targets:
        grows, evidence = (coverage_grows(name_of(target), built[target])
                           if target in built else (False, "build failed"))
        passed += grows
        print(f"{'' if grows else 'failed: '}{target} (fuzz{variant}): {evidence}", flush=True)
    print(f"{passed} passed, {len(targets) - passed} failed")
    return len(targets) - passed


def measure_speed(seconds, profiled):
    """Prints how many schedules and actions one core runs in a second."""
    name = "schedule_fuzz"
    target = f"//harness/fuzz:{name}"
    fast = build_variant([target], PROFILED if profiled else FAST)
    for built, what, *flags in (
            (fast, "coverage only"),
            (fast, "coverage only, no liveness phase", "--no-settle"),
            (build([target], ""), "with sanitizers")):
        if not built:
            sys.exit(f"ci/fuzz: cannot build {target} ({what})")
        code, said = run_fuzzer(name, built[target], seconds, *flags, "-seed=1")
        searched = SEARCHED.search(said)
        if code or not searched:
            sys.exit(f"ci/fuzz: {target} failed ({what}):\n{said[-4000:]}")
        runs, actions, took = map(float, searched.groups())
        print(f"{what}: {runs / took:.0f} runs/s, {actions / took:.0f} actions/s",
              flush=True)


def open_store(path):
    """Also takes in the inputs of a ci/fuzz that was killed."""
    try:
        store = Store(path)
        owner.claim(store, None)
        with records.locked(store.path / "work/begins"):
            recover(store)
    except (Refused, OSError) as refused:
        print(f"ci/fuzz: {refused}", file=sys.stderr)
        sys.exit(2)
    return store


def fuzz_all(targets, variant, options):
    """Returns the exit code."""
    store = open_store(options.store)
    built = build_variant(targets, variant)
    seconds = options.seconds
    if options.share:
        seconds = math.ceil(options.share * options.jobs / max(len(built), 1))
    print(f"{len(built)} targets, {seconds:g} s each, {options.jobs} at a time; "
          f"new inputs go to {store.path} ...", flush=True)
    session = Session(store, KEPT, seconds)
    session.run(built, options.jobs)
    for target in sorted(set(targets) - set(built)):
        print(f"failed: {target} did not build")
    counts = collections.Counter(session.verdicts.values())
    failed = counts[Verdict.FAILED] + len(targets) - len(built)
    if session.signals:
        print(f"interrupted: {len(built) - counts.total()} targets were not run")
    print(f"{counts[Verdict.PASSED]} passed, {failed} failed")
    return (130 if session.signals else 1 if failed else
            3 if counts[Verdict.INCOMPLETE] else 0)


def main():
    parser = Parser("ci/fuzz", __doc__)
    parser.add_argument("target", nargs="*",
                        help="fuzz targets, like wire_fuzz (default: all)")
    time = parser.add_mutually_exclusive_group()
    time.add_argument("--for", dest="seconds", type=units.seconds,
                      default=60, metavar="TIME",
                      help="time per target, like 30s, 10m or 2h (default: "
                           "60s)")
    time.add_argument("--share", type=units.seconds, metavar="TIME",
                      help="total time, divided among the targets")
    parser.add_argument("--jobs", type=int, default=os.cpu_count(),
                        metavar="N",
                        help="targets to run in parallel (default: one per "
                             "core)")
    add_store(parser)
    parser.add_argument("--fast", action="store_true",
                        help="build without sanitizers, for more runs per "
                             "second")
    parser.add_argument("--profiled", action="store_true",
                        help="like --fast, with profile-guided optimization: "
                             "builds\nminutes longer and runs about a sixth "
                             "faster")
    parser.add_argument("--speed", action="store_true",
                        help="measure the speed of schedule_fuzz: with "
                             "coverage only,\nwithout the liveness phase, and "
                             "with sanitizers")
    parser.add_argument("--check-coverage", action="store_true",
                        help="check that edge coverage grows from an empty\n"
                             "corpus, instead of fuzzing")
    options = parser.parse_args()
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    subprocess.run([ROOT / "ci/setup", "--fuzz"], check=True)
    if options.speed:
        measure_speed(options.seconds, options.profiled)
        return
    targets = matching(options.target)
    variant = PROFILED if options.profiled else FAST if options.fast else ""
    if options.check_coverage:
        sys.exit(check_coverage(targets, variant) > 0)
    sys.exit(fuzz_all(targets, variant, options))


if __name__ == "__main__":
    children.run_tool("ci/fuzz", main)
