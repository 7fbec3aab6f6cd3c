"""Runs fuzz targets, each starting from its corpus.

    ci/fuzz                                   all targets, 1 minute each
    ci/fuzz schedule_fuzz --fast --for 10m
    ci/fuzz schedule_fuzz --profiled --for 8h
    ci/fuzz --speed                           only measure runs per second
    ci/fuzz --check-coverage                  check coverage instrumentation

Failing inputs are saved in out/fuzz/. The last line is `N passed, N failed`.
Ctrl-C or SIGTERM stops fuzzing and prints the results so far.

Exit codes: 0 no failure, 1 a target failed or did not build, 2 bad usage,
130 interrupted.
"""

import argparse
import math
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time

from harness.bench import profiles
from harness.campaign.engines import table
from harness.campaign.engines.engine import Budget
from harness.campaign.engines.fuzzers import INTERRUPTED, SEARCHED
from harness.campaign.seeds import fresh_start
from harness.campaign.signals import on_signals
from harness.campaign.slices import Slice
from harness.support import building, children, fuzz_coverage, units
from harness.support.paths import ROOT

SHOW_SECONDS = 10
FAST = ("--config=fuzz-fast",)
SANITIZED = ("--config=fuzz",)
CONFIGS = ("fuzz", "fuzz-fast", "fuzz-hunt", "fuzz-profiling", "fuzz-profiled")
CHECK_SECONDS = 60  # Ends a coverage check that makes no progress.
# What a profile is made of: so many runs of each target, or so many seconds.
PROFILE_RUNS = 20000
PROFILE_SECONDS = 60
LOOK_SECONDS = 0.05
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


def build(targets, config):
    """Returns the binaries of those that were built with these flags."""
    if not targets:
        return {}
    print(f"building {len(targets)} targets ({config[0][2:]}); the first build "
          "takes minutes ...", flush=True)
    if bazel("build", *config, "--keep_going", *targets).returncode:
        quiet = dict(stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        targets = [target for target in targets
                   if not bazel("build", *config, target, **quiet).returncode]
    folder = pathlib.Path(output_of("info", *config, "bazel-bin")[0])
    return {target: folder / target[2:].replace(":", "/")
            for target in targets}


def start(name, binary, seeds, seconds, folder, flags, variables=None):
    """Starts the target's engine on the inputs in `seeds`, if any. Returns the
    slice."""
    engine = table.libfuzzer(name, table.Context(
        binaries={name: pathlib.Path(binary)}, fuzz_flags=flags))
    engine.seeds = seeds
    engine.environment = {**engine.environment, **(variables or {})}
    first = fresh_start()
    return Slice(engine, Budget(seconds, [first, first + 1]), folder)


def run_fuzzer(name, binary, seeds, seconds, *flags):
    """Returns the exit code of libFuzzer, and all that it said."""
    with tempfile.TemporaryDirectory() as folder:
        ran = start(name, binary, seeds, seconds, pathlib.Path(folder, name),
                    flags).wait()
    return ran.code, ran.output + ran.errors


def start_on_corpus(target, binary, seconds, folder, *flags, **variables):
    """Starts the target on its stored corpus, with a folder below `folder`."""
    name = target.split(":")[1]
    KEPT.mkdir(parents=True, exist_ok=True)
    return start(name, binary, ROOT / "corpus/fuzz" / name.removesuffix("_fuzz"),
                 seconds, pathlib.Path(folder, name),
                 [f"-artifact_prefix={KEPT}/{name}-", *flags], variables)


def verdict(ended):
    """Returns whether the target of a slice lived, and what it said at the end.
    One that was interrupted lived until then."""
    ran = ended.result()
    said = ran.output + ran.errors
    lines = [line for line in said.splitlines() if not line.startswith("stat::")]
    for trace in ended.folder.glob("*.textproto"):
        kept = shutil.copy(trace, KEPT / f"{ended.engine.name}-{trace.name}")
        lines.append(f"the trace is kept as {kept}")
    if ended.asked and ran.code == -signal.SIGTERM:
        return True, "interrupted while it started"
    if ran.code in (0, INTERRUPTED):
        if fuzz_coverage.lacks_coverage(ran.code, said):
            return False, fuzz_coverage.NO_COVERAGE
        return True, lines[-1] if lines else ""
    return False, "\n".join(lines[-60:])


def profiled_for(targets):
    """Fuzzes them for a moment and counts their branches. Returns the flags
    that build for what was counted."""
    counting = build(targets, ("--config=fuzz-profiling",))
    with tempfile.TemporaryDirectory() as folder, \
            tempfile.TemporaryDirectory() as work:
        for target, binary in counting.items():
            print(f"profiling {target} ...", flush=True)
            running = start_on_corpus(
                target, binary, PROFILE_SECONDS, work, "-seed=1",
                f"-runs={PROFILE_RUNS}", **profiles.counting_into(folder))
            running.wait()
            lives, said = verdict(running)
            if not lives:
                sys.exit(f"ci/fuzz: {target} failed during profiling: {said}")
        try:
            flag = profiles.flag_for(pathlib.Path(folder))
        except building.Failed as failure:
            sys.exit(f"ci/fuzz: {failure}")
    return "--config=fuzz-profiled", flag


def coverage_grows(name, binary):
    """Returns whether coverage grows from an empty corpus, and the evidence."""
    return fuzz_coverage.check_growth(
        lambda *flags: run_fuzzer(name, binary, None, CHECK_SECONDS, *flags))


def check_coverage(targets, configs):
    """Checks each target in each configuration. Returns the failure count."""
    passed = 0
    for config in configs:
        built = build(targets, profiled_for(targets)
                      if config == "fuzz-profiled" else (f"--config={config}",))
        for target in targets:
            grows, evidence = (
                coverage_grows(target.split(":")[1], built[target])
                if target in built else (False, "build failed"))
            passed += grows
            print(f"{'' if grows else 'failed: '}{target} ({config}): "
                  f"{evidence}", flush=True)
    failed = len(configs) * len(targets) - passed
    print(f"{passed} passed, {failed} failed")
    return failed


def measure_speed(seconds, profiled):
    """Prints how many schedules and actions one core runs in a second."""
    name = "schedule_fuzz"
    target = f"//harness/fuzz:{name}"
    fast = profiled_for([target]) if profiled else FAST
    for config, what, *flags in (
            (fast, "coverage only"),
            (fast, "coverage only, no liveness phase", "--no-settle"),
            (SANITIZED, "with sanitizers")):
        binary = build([target], config).get(target)
        if not binary:
            sys.exit(f"ci/fuzz: cannot build {target} with {config[0]}")
        code, said = run_fuzzer(name, binary, None, seconds, *flags, "-seed=1")
        searched = SEARCHED.search(said)
        if code or not searched:
            sys.exit(f"ci/fuzz: {target} failed with {config[0]}:\n"
                     f"{said[-4000:]}")
        runs, actions, took = map(float, searched.groups())
        print(f"{what}: {runs / took:.0f} runs/s, {actions / took:.0f} actions/s",
              flush=True)


def fuzz_all(binaries, seconds, jobs):
    """Fuzzes all. Returns those that lived, those that died, and whether it was
    interrupted: then some are neither."""
    lived, died, signals = [], [], []
    waiting, running = list(binaries), {}
    began = shown = time.monotonic()
    with tempfile.TemporaryDirectory() as folder, on_signals(signals.append):
        while running or (waiting and not signals):
            while waiting and not signals and len(running) < jobs:
                target = waiting.pop(0)
                running[target] = start_on_corpus(target, binaries[target],
                                                  seconds, folder)
            time.sleep(LOOK_SECONDS)
            for target, piece in list(running.items()):
                if signals:
                    piece.stop()
                if not piece.over():
                    continue
                lives, said = verdict(running.pop(target))
                (lived if lives else died).append(target)
                print(f"{target}: passed: {said}" if lives else
                      f"failed: {target} crashed: {said}", flush=True)
            if sys.stderr.isatty() and time.monotonic() > shown + SHOW_SECONDS:
                shown = time.monotonic()
                print(f"  {shown - began:.0f} s, {len(waiting) + len(running)} "
                      "targets remaining", file=sys.stderr)
    return lived, died, bool(signals)


def main():
    parser = argparse.ArgumentParser(
        prog="ci/fuzz", description=__doc__,
        formatter_class=argparse.RawTextHelpFormatter)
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
    parser.add_argument("--all-configs", action="store_true",
                        help="with --check-coverage: check every fuzz "
                             "configuration")
    options = parser.parse_args()
    if options.all_configs and not options.check_coverage:
        parser.error("--all-configs needs --check-coverage")
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    subprocess.run([ROOT / "ci/setup", "--fuzz"], check=True)
    if options.speed:
        measure_speed(options.seconds, options.profiled)
        return
    targets = matching(options.target)
    if options.check_coverage:
        chosen = ("fuzz-profiled" if options.profiled else
                  "fuzz-fast" if options.fast else "fuzz")
        sys.exit(check_coverage(
            targets, CONFIGS if options.all_configs else [chosen]) > 0)
    config = (profiled_for(targets) if options.profiled else
              FAST if options.fast else SANITIZED)
    built = build(targets, config)
    seconds = options.seconds
    if options.share:
        seconds = math.ceil(options.share * options.jobs / max(len(built), 1))
    print(f"{len(built)} targets, {seconds:g} s each, "
          f"{options.jobs} at a time ...", flush=True)
    lived, died, interrupted = fuzz_all(built, seconds, options.jobs)
    for target in sorted(set(targets) - set(built)):
        print(f"failed: {target} did not build")
    failed = len(died) + len(targets) - len(built)
    if interrupted:
        print(f"interrupted: {len(built) - len(lived) - len(died)} targets "
              "were not run")
    print(f"{len(lived)} passed, {failed} failed")
    sys.exit(130 if interrupted else failed > 0)


if __name__ == "__main__":
    children.run_tool("ci/fuzz", main)
