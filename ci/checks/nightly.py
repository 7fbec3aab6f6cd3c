"""Runs the checks that take too long for .ci/run.

    ci/nightly                          all parts, for the times listed below
    ci/nightly --only chaos --for 8h    one part, for longer
    ci/nightly --only stress,fuzz

CI runs each part every night, or every week if the list says so.

Continues after a failure, and ends with each part's time and counts. The last
line is `N passed, N failed`. Exit codes: 0 all passed, 1 a check failed, 2 bad
usage, 130 interrupted.
"""

import argparse
import dataclasses
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import textwrap
import time
import typing

from ci.checks.subject_traces import NIGHTLY_ONLY
from harness.support import children
from harness.support.paths import ROOT
from harness.support.units import seconds

COUNTED = re.compile(r"(\d+) passed, (\d+) failed")
STRESSED = "//raft/cluster/... //raft/example/kv_server/..."
# Where else there is more than one thread.
THREADED = ("//raft/base:payload_test", "//raft/durable/wal:log_test",
            "//raft/durable/disk_storage:disk_halves_test",
            "//raft/example/guide:threads_test", "//harness/run:campaign_test",
            "//harness/explore:explore_test", "//harness/explore:memo_test",
            "//harness/explore:part_table_test",
            "//harness/explore:state_set_test", "//harness/lin:in_order_test")
# Of the tests in raft/cluster/node; by day they have far fewer.
ROUNDS = 3000
STOPS = 10000


def call(*command):
    """Shows what a command says. Returns its exit code and its last line."""
    print("$", *command, flush=True)
    last = ""
    with subprocess.Popen(command, cwd=ROOT, text=True, errors="replace",
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT) as process:
        for line in process.stdout:
            print(line, end="", flush=True)
            last = line.strip() or last
    return process.returncode, last


def counted(*command):
    """A command whose last line counts; else its exit code does."""
    code, last = call(*command)
    if match := COUNTED.fullmatch(last):
        return int(match[1]), int(match[2]) or int(code != 0)
    return (0, 1) if code else (1, 0)


def each(*commands):
    counts = [counted(*command) for command in commands]
    return sum(one[0] for one in counts), sum(one[1] for one in counts)


def toolchain_test(name):
    return "ci/run_module.sh", f"ci.checks.toolchains.{name}_test"


def test(config, *labels, options=()):
    """Runs tests under a configuration, and counts them."""
    subprocess.run([ROOT / "ci/setup"], check=True)
    with tempfile.TemporaryDirectory() as scratch:
        events = f"{scratch}/events"
        code, _ = call("bazel", "test", f"--config={config}", "--keep_going",
                       "--color=no", f"--build_event_json_file={events}",
                       *options, "--", *labels)
        tests = f"tests({' + '.join(labels)})"
        query = subprocess.run(
            ["bazel", "query", "--noshow_progress", "--keep_going",
             rf"{tests} except attr(tags, '\bmanual\b', {tests})"],
            cwd=ROOT, text=True, stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL).stdout
        done = subprocess.run(
            [sys.executable, ROOT / "ci/count_tests.py", events, str(code)],
            input=query, text=True, stdout=subprocess.PIPE).stdout
    print(done, end="", flush=True)
    match = COUNTED.fullmatch(done.splitlines()[-1])
    return int(match[1]), int(match[2])


def chaos(length, *options):
    """Each trial counts, and so does a run that fails though no trial has."""
    code, _ = call("ci/chaos", "--for", f"{length:g}s", *options)
    report = ROOT / "out/chaos/report.json"
    if code not in (0, 1, 3) or not report.exists():
        return 0, 1
    numbers = json.loads(report.read_text())
    failed = len(numbers["fell"]) + len(numbers["undecided"])
    return numbers["trials"] - failed, failed or int(code != 0)


def stress(length):
    """Again and again: threads never meet in the same way twice."""
    end = time.monotonic() + length
    passed = failed = 0
    while time.monotonic() < end and not failed:
        more, failed = test("tsan", *STRESSED.split(), options=(
            "--nocache_test_results", "--test_timeout=3600",
            f"--test_env=RAFT_NODE_ROUNDS={ROUNDS}",
            f"--test_env=RAFT_NODE_STOPS={STOPS}"))
        passed += more
    return passed, failed


def fuzz_edges(_: float) -> tuple[int, int]:
    """The other configurations instrument the same files as --fast."""
    check = ("ci/fuzz", "--check-coverage")
    return each(check, (*check, "--fast"), (*check, "--all-configs", "log_fuzz"))


def huge_limits(_):
    subprocess.run([ROOT / "ci/setup"], check=True)
    return counted("bazel", "test", "//harness/durable:huge_limits_test")


def histories(length):
    """About as many as fit in the time: a thousand take two minutes."""
    return counted("ci/interop", "wal", "--seed", str(int(time.time())),
                   "--histories", str(max(int(length * 8), 100)))


def afl(length):
    """Whether AFL++ takes our targets: new inputs of it join the store."""
    return counted("ci/campaign", "--engines", "wire_fuzz-afl", "--for",
                   f"{length:g}s")


def package(_):
    """The checks need bubblewrap, which a plain ci/setup installs."""
    folder = "out/package"
    if call("ci/setup")[0] or call("ci/package", "--out", folder)[0]:
        return 0, 1
    return counted("ci/run_module.sh", "ci.packaging.package_test", folder)


def subject_bugs(_):
    """The traces that .ci/run leaves out, and the bugs without the harness."""
    scripts = sorted(ROOT.glob("harness/subject/adapters/*/reproduce/run"))
    return each(("ci/subject_traces", *NIGHTLY_ONLY),
                *((script,) for script in scripts))


@dataclasses.dataclass(frozen=True)
class Part:
    run: typing.Callable  # With the seconds that it may take: passed, failed.
    minutes: int          # If nobody says how long.
    help: str
    # For its job in CI.
    weekly: bool = False            # Otherwise it runs every night.
    packages: tuple[str, ...] = ()  # Debian's, which ci/setup does not install.
    large: bool = False             # It may need more than 14 GB of disk.
    output: str = ""                # A folder to keep as an artifact.


# After a change, run `python3 -m ci.checks.nightly_workflows`.
PARTS = {
    "chaos": Part(chaos, 60, "chaos tests on real processes (ci/chaos)",
                  output="out/chaos"),
    "chaos-asan": Part(lambda length: chaos(length, "--build", "asan"), 20,
                       "chaos tests with AddressSanitizer", output="out/chaos"),
    "chaos-tsan": Part(lambda length: chaos(length, "--build", "tsan"), 20,
                       "chaos tests with ThreadSanitizer", output="out/chaos"),
    "chaos-mixed": Part(lambda length: chaos(length, "--subject", "mixed"), 10,
                        "chaos tests with etcd's raftexample as members",
                        output="out/chaos"),
    "stress": Part(stress, 10, "repeat the node, transport and server tests "
                               "under ThreadSanitizer"),
    "fuzz": Part(lambda length: counted("ci/fuzz", "--share", f"{length:g}s"),
                 60, "all fuzz targets (ci/fuzz)", output="out/fuzz"),
    "rapidcheck": Part(
        lambda length: counted("ci/campaign", "--engines", "rapidcheck", "--for",
                               f"{length:g}s"),
        10, "RapidCheck's schedules from fresh seeds", output="out/campaign"),
    "fuzz-edges": Part(
        fuzz_edges, 60,
        "edge coverage grows for every fuzz target with and without sanitizers, "
        "and for one in every fuzz configuration; ignores --for", large=True),
    "campaign": Part(
        lambda length: counted("ci/campaign", "--for", f"{length:g}s"), 60,
        "simulated clusters (ci/campaign)", weekly=True, output="out/campaign"),
    "canary": Part(lambda _: counted("ci/campaign", "canary"), 5,
                   "check that a campaign finds a mutant; ignores --for"),
    "subjects": Part(
        lambda length: counted("ci/run_module.sh",
                               "ci.checks.subject_campaigns", "--for",
                               f"{length:g}s"), 20,
        "campaigns with fresh seeds on every adapter of ci/subject; needs "
        "micromamba", output="out/subject-campaigns"),
    "other-bugs": Part(subject_bugs, 10, "hashicorp/raft's stored traces, and "
                       "other libraries' bugs without the harness; needs "
                       "micromamba; ignores --for"),
    "life": Part(
        lambda length: counted("ci/campaign_life_test.py", "--for",
                               f"{length:g}s"), 10,
        "kill and merge campaigns while a bug is found, fixed and "
        "reintroduced"),
    "coverage": Part(
        lambda length: counted("ci/campaign", "coverage"), 15,
        "code coverage of each engine; ignores --for", weekly=True),
    "afl": Part(afl, 1, "AFL++ on one target; needs afl++", packages=("afl++",)),
    "oss-fuzz": Part(
        lambda _: counted("ci/oss_fuzz_test.py"), 30, "build and run all fuzz "
                                                      "targets as OSS-Fuzz "
                                                      "does; ignores --for",
        large=True),
    "asan": Part(lambda _: test("asan", "//..."), 90,
                 "all tests under AddressSanitizer and "
                 "UndefinedBehaviorSanitizer; ignores --for", large=True),
    "tsan": Part(lambda _: test("tsan", *THREADED), 8,
                 "the threaded tests that `stress` omits, under "
                 "ThreadSanitizer; ignores --for"),
    "gcc": Part(lambda _: test("gcc", "//..."), 60,
                "all tests compiled by gcc; ignores --for", large=True),
    "interop": Part(histories, 20, "log compatibility with etcd (ci/interop)"),
    "upgrade": Part(lambda _: counted("ci/upgrade"), 10, "a rolling upgrade "
                    "from each release; ignores --for", output="out/upgrade"),
    "package": Part(package, 25, "build the tarball and the .deb, and test "
                    "them without the checkout; ignores --for"),
    "huge-limits": Part(huge_limits, 5, "records and snapshots of 2 GiB; needs "
                                        "12 GiB of memory; ignores --for",
                        weekly=True),
    "store-size": Part(lambda _: counted("ci/store_size"), 30, "stores of a "
                       "million keys and of up to 5 GiB; ignores --for",
                       weekly=True, large=True),
    "slurm": Part(lambda _: counted("ci/run_module.sh",
                                    "ci.slurm.campaign_slurm_cluster_test"), 9,
                  "campaigns on a private Slurm, with cancelled, requeued and "
                  "killed tasks; needs root"),
    "strict": Part(lambda _: test("strict", "//..."), 60,
                   "the mutant tests, the layering check, and all other tests "
                   "with each file compiled alone; ignores --for"),
    "models": Part(lambda _: each(("ci/explore", "--bugs"),
                                  ("ci/explore", "--huge", "--for", "1h")), 25,
                   "model checking finds each mutant that has a model, and "
                   "completes all other models in 8 GB; ignores --for"),
    "reference": Part(
        lambda _: each(("ci/reference",), ("ci/reference", "--tests")), 5,
        "the library with its differences from etcd/raft reverted; ignores "
        "--for"),
    "toolchains": Part(
        lambda _: each(*map(toolchain_test, ("build_rules", "embedder", "cmake"))),
        17, "the build rules, embedding with Bazel and CMake, and the examples "
        "on aarch64; ignores --for"),
    "conda": Part(lambda _: counted(*toolchain_test("conda")), 45,
                  "a campaign and the tests with conda-forge's toolchain, Bazel "
                  "modules and libc++; needs micromamba; ignores --for",
                  large=True),
    "docs": Part(
        lambda _: counted("ci/run_module.sh", "ci.checks.manual.slow_commands"),
        90, "the manual's commands that build or run for long, in a fresh copy "
        "of the checkout; ignores --for", weekly=True, large=True),
    "control": Part(
        lambda _: counted("ci/subject_control", "--seed", str(int(time.time()))),
        40, "this library and its mutants through the subject protocol; ignores "
        "--for"),
    "mutants": Part(
        lambda _: each(*(("ci/hunt", "--random", "100", path) for path in (
            "raft/core", "raft/durable", "raft/cluster/node"))), 130,
        "100 random mutants of each of 3 modules, from a fresh seed; ignores "
        "--for", output="out/hunt/random"),
    "bugs": Part(lambda _: counted("ci/chaos", "--bugs", "all"), 35,
                 "chaos tests on mutants; ignores --for", weekly=True,
                 output="out/chaos-bugs"),
}
# Names that select several parts. A group has no job of its own.
GROUPS = {"sanitizers": ("asan", "tsan", "gcc")}


def part_names(text):
    names = [part for name in text.split(",")
             for part in GROUPS.get(name, (name,))]
    for name in names:
        if name not in PARTS:
            raise argparse.ArgumentTypeError(
                f"unknown part '{name}'; choose from: "
                f"{' '.join([*PARTS, *GROUPS])}")
    return names


def help_row(name: str, minutes: int, text: str) -> str:
    return "\n" + textwrap.fill(text, 79, subsequent_indent=" " * 20,
                                initial_indent=f"  {name:12}{minutes:3}m  ")


def parse():
    parts = "".join(
        help_row(name, part.minutes, part.help + "; weekly" * part.weekly)
        for name, part in PARTS.items())
    groups = "".join(
        help_row(name, sum(PARTS[part].minutes for part in group),
                 ", ".join(group)) for name, group in GROUPS.items())
    parser = argparse.ArgumentParser(
        prog="ci/nightly", description=__doc__,
        epilog=f"parts:{parts}\n\ngroups of parts:{groups}",
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", type=part_names, default=list(PARTS),
                        metavar="PART,PART",
                        help="run only these parts (default: all)")
    parser.add_argument("--for", dest="seconds", type=seconds, metavar="TIME",
                        help="time per part, like 30s, 10m or 8h")
    parser.add_argument("--out", type=pathlib.Path, metavar="DIR",
                        help="write the summary to DIR/nightly.md; it is "
                             "always appended to $GITHUB_STEP_SUMMARY, if set")
    return parser.parse_args()


def report(lines, passed, failed, folder):
    """The parts' times and counts as Markdown."""
    text = "\n".join([f"## Nightly: {passed} passed, {failed} failed", "",
                      "```", *lines, "```", ""])
    if folder:
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "nightly.md").write_text(text)
    if summary := os.environ.get("GITHUB_STEP_SUMMARY"):
        with open(summary, "a") as file:
            file.write(text)


def main():
    options = parse()
    subprocess.run([ROOT / "ci/setup", "--werror"], check=True)
    passed = failed = 0
    lines = []
    for name in options.only:
        print(f"\n== {name}", flush=True)
        began = time.monotonic()
        part = PARTS[name]
        more, fell = part.run(options.seconds or part.minutes * 60)
        passed, failed = passed + more, failed + fell
        took = int(time.monotonic() - began)
        lines.append(f"{name:12}{took // 60:4}m{took % 60:02}s  "
                     f"{more} passed, {fell} failed")
    print("\n== all", *lines, sep="\n")
    report(lines, passed, failed, options.out)
    print(f"{passed} passed, {failed} failed")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    children.run_tool("ci/nightly", main)
