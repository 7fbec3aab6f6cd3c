"""Runs the checks that take too long for .ci/run.

    ci/nightly                          all parts
    ci/nightly --only weekly            the parts of a tier
    ci/nightly --only chaos --for 8h    one part, for longer
    ci/nightly --only stress,asan

CI runs the tier `nightly` every night, and `weekly` every week and before a
release. The list has each part's time limit in CI, with its builds. --for sets
the time of the parts that list how long they run.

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
from harness.support.command_line import Parser
from harness.support.paths import ROOT
from harness.support.units import seconds

MODULE = "ci/lib/run_module.sh"
COUNTED = re.compile(r"(\d+) passed, (\d+) failed")
STRESSED = "//raft/cluster/... //raft/example/kv_server/..."
# Where else there is more than one thread.
THREADED = ("//raft/base:payload_test", "//raft/durable/wal:log_test",
            "//harness/backends/server:socket_test",
            "//raft/durable/disk_storage:disk_halves_test",
            "//raft/example/guide:threads_test", "//harness/run:campaign_test",
            "//harness/explore:explore_test", "//harness/explore:memo_test",
            "//harness/explore:part_table_test",
            "//harness/explore:state_set_test", "//harness/lin:in_order_test")
STATISTICS = ("//harness/backends/server:failover_test", "//harness/campaign:guided_test",
              "//harness/campaign:verdict_property_test",
              "//harness:server_test", "//invariants/linearizability:shrink_test",
              "//harness/wal:recovery_property_test", "//harness/conformance:log_store_test",
              "//harness:raftproof_test", "//ci/refreshing:common_goals_test",
              "//harness/node_sim:real_sizes_test",
              *(f"//harness/subject/tests:{name}_test"
                for name in ("declared_faults", "liveness", "rules", "variations")))
# The readers of bytes from the network and the disk.
DECODERS = ("wire_fuzz", "wal_record_fuzz", "wal_segment_fuzz", "snapshot_file_fuzz")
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
    return MODULE, f"ci.checks.toolchains.{name}_test"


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
    failed = sum(row["times"] for row in numbers["falls"])
    return numbers["own_counts"].get("Trials", 0) - failed, failed or int(code != 0)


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
    """--profiled instruments the same files as --fast."""
    check = ("ci/fuzz", "--check-coverage")
    return each(check, (*check, "--fast"),
                (*check, "--profiled", "log_fuzz", "schedule_fuzz"))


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


def embedders(_: float) -> tuple[int, int]:
    """The tests use the default build of the libraries, which has the same units as
    the installed one. Installing one component checks the options of that build."""
    with tempfile.TemporaryDirectory() as prefix:
        return each(("ci/install", "--prefix", prefix, "core"),
                    ("ci/test", "//ci:embedder_tests"))


def package(_):
    """The checks need bubblewrap, which a plain ci/setup installs."""
    folder = "out/package"
    if call("ci/setup")[0] or call("ci/package", "--out", folder)[0]:
        return 0, 1
    return counted(MODULE, "ci.packaging.package_test", folder)


def subject_bugs(_):
    """The traces that .ci/run leaves out, and the bugs without the harness."""
    scripts = sorted(ROOT.glob("harness/subject/adapters/*/reproduce/run"))
    return each(("ci/subject_traces", *NIGHTLY_ONLY),
                *((script,) for script in scripts))


SHORT, LONG = 180, 360  # Minutes. GitHub ends a hosted job after 6 hours.


@dataclasses.dataclass(frozen=True)
class Part:
    run: typing.Callable  # With the seconds that it may take: passed, failed.
    help: str
    minutes: int = 0      # Without --for; 0 if the part ignores that.
    # For its job in CI.
    limit: int = SHORT
    packages: str = ""                # Debian's, beyond those of ci/setup.
    output: str = "out/failed-tests"  # A folder to keep as an artifact.


def timed(*command: str) -> typing.Callable:
    """The command ends with the option that takes the time."""
    return lambda length: counted(*command, f"{length:g}s")


def once(*command: str) -> typing.Callable:
    return lambda _: counted(*command)


TIERS = {"nightly": {
    "chaos": Part(lambda length: chaos(length, "--server", "kv_server"),
                  "chaos tests of kv_server under the supervisor", 60,
                  output="out/chaos"),
    "chaos-asan": Part(lambda length: chaos(length, "--build", "asan"),
                       "chaos tests with AddressSanitizer", 20, output="out/chaos"),
    "chaos-tsan": Part(lambda length: chaos(length, "--build", "tsan"),
                       "chaos tests with ThreadSanitizer", 20, output="out/chaos"),
    "chaos-mixed": Part(lambda length: chaos(length, "--subject", "mixed"),
                        "chaos tests with etcd's raftexample as members", 10,
                        output="out/chaos"),
    "servers": Part(once(MODULE, "ci.checks.any_server_test"),
                    "ci/chaos --server on each description, on mutants and on known bugs; "
                    "needs micromamba",
                    output="out/servers"),
    "stress": Part(stress, "repeat the node, transport and server tests under "
                           "ThreadSanitizer", 10),
    "canary": Part(once("ci/campaign", "canary"),
                   "check that a campaign finds a mutant"),
    "optimized": Part(lambda _: test("opt", "//harness/run:golden_test"),
                      "the build of campaigns gives the stored fingerprints"),
    "unit-bugs": Part(once("ci/hunt", "--tests"),
                      "each test that a mutant names fails on that mutant"),
    "patches": Part(once(MODULE, "ci.checks.mutant_builds_test"), "every mutant compiles"),
    "embedders": Part(embedders, "programs build with the installed libraries"),
    "decoders": Part(timed("ci/fuzz", *DECODERS, "--share"),
                     "fuzz the readers of messages, logs and snapshots", 2, output="out/fuzz"),
    "etcd": Part(lambda _: each(("ci/interop", "wal"), ("ci/interop", "cluster")),
                 "logs and clusters that are shared with etcd"),
    "linters": Part(once(MODULE, "ci.checks.lint_test"),
                    "each linter passes a good file and catches a bad one"),
    "subjects": Part(
        timed(MODULE, "ci.checks.subject_campaigns", "--for"),
        "campaigns with fresh seeds on every adapter of ci/subject; needs "
        "micromamba", 20, output="out/subject-campaigns"),
    "rules": Part(once(MODULE, "ci.checks.subject_rules"),
                  "searches find a breach of each of Raft's rules in a subject, "
                  "and accept its correct variations"),
    "threads": Part(once(MODULE, "ci.checks.threaded_go_test"),
                    "the kit for threaded Go; needs micromamba"),
    "properties": Part(
        timed("ci/campaign", "--engines", "properties,harness_properties", "--for"),
        "every RapidCheck property of the tests, with fresh seeds", 30, output="out/campaign"),
    "statistics": Part(lambda _: test("statistics", *STATISTICS),
                       "the tests' statistics over many seeds"),
    "verdicts": Part(lambda _: test("statistics", "//harness:entry_points_test",
                                    options=("--test_timeout=3600",)),
                     "every entry point on faulty state machines and subjects"),
    "asan": Part(lambda _: test("asan", "//..."), "all tests under "
                 "AddressSanitizer and UndefinedBehaviorSanitizer", limit=LONG),
    "tsan": Part(lambda _: test("tsan", *THREADED), "the threaded tests that "
                 "`stress` omits, under ThreadSanitizer"),
    "strict": Part(lambda _: test("strict", "//...", "//ci:embedder_tests"),
                   "the layering check, and all tests with each file compiled "
                   "alone", limit=LONG),
}, "weekly": {
    "fuzz-edges": Part(
        fuzz_edges, "edge coverage grows for every fuzz target with and without "
        "sanitizers, and for two with --profiled", limit=LONG),
    "fuzz-memory": Part(once(MODULE, "ci.checks.fuzz_sanitizers"),
                        "schedule_fuzz finds memory errors injected into the library"),
    "other-bugs": Part(subject_bugs, "hashicorp/raft's stored traces, and other "
                       "libraries' bugs without the harness; needs micromamba"),
    "adapters": Part(once(MODULE, "ci.checks.released_adapters_test"),
                     "the installed adapters on the libraries of Debian 12 and 13; "
                     "needs micromamba"),
    "life": Part(timed(MODULE, "harness.campaign.tests.campaign_life_test", "--for"), "kill and merge "
                 "campaigns while a bug is found, fixed and reintroduced", 10),
    "debug": Part(once("ci/checks/debug_test.py"), "gdb shows lines and variables"),
    "afl": Part(afl, "AFL++ on one target; needs afl++", 1, packages="afl++"),
    "oss-fuzz": Part(once(MODULE, "ci.checks.oss_fuzz_test"),
                     "build and run all fuzz targets as OSS-Fuzz does"),
    "gcc": Part(lambda _: test("gcc", "//..."), "all tests compiled by gcc",
                limit=LONG),
    "interop": Part(histories, "log compatibility with etcd (ci/interop)", 20),
    "upgrade": Part(once(MODULE, "ci.checks.compat.upgrade_command"), "a rolling upgrade from the last release",
                    output="out/upgrade"),
    "package": Part(package, "build the tarball and the .deb, and test them "
                    "without the checkout", output="out/package"),
    "huge-limits": Part(huge_limits, "records and snapshots of 2 GiB; needs 12 "
                                     "GiB of memory"),
    "store-size": Part(once(MODULE, "harness.bench.store_size_command"),
                       "stores of a million keys and of up to 5 GiB"),
    "slurm": Part(once(MODULE, "ci.checks.slurm.campaign_slurm_cluster_test"),
                  "campaigns on a private Slurm, with cancelled, requeued and "
                  "killed tasks; needs root"),
    "models": Part(lambda _: each((MODULE, "harness.mutation.explore", "--bugs"),
                                  (MODULE, "harness.mutation.explore", "--huge", "--for", "1h")),
                   "model checking finds each mutant that has a model, and "
                   "completes all other models in 8 GB"),
    "reference": Part(
        lambda _: each((MODULE, "harness.interop.reference",), (MODULE, "harness.interop.reference", "--tests")),
        "the library with its differences from etcd/raft reverted"),
    "toolchains": Part(
        lambda _: each(*map(toolchain_test, ("build_rules", "embedder", "cmake"))),
        "the build rules, embedding with Bazel and CMake, and the examples on "
        "aarch64"),
    "stores": Part(once(*toolchain_test("stores")),
                   "a state machine on LevelDB and on RocksDB, and its mutants"),
    "conda": Part(lambda _: each(*map(toolchain_test, ("conda", "modules"))),
                  "a campaign and the tests with conda-forge's toolchain, Bazel "
                  "modules and libc++; needs micromamba", limit=LONG),
    "bazel9": Part(once(*toolchain_test("bazel9")),
                   "Bazel 9 loads every target; needs micromamba"),
    "docs": Part(once(MODULE, "ci.checks.manual.slow_commands"),
                 "the manual's commands that build or run for long, in a fresh "
                 "copy of the checkout", limit=LONG),
    "control": Part(once(MODULE, "harness.mutation.subject_control", "--seed", str(int(time.time()))),
                    "this library and its mutants through the subject protocol"),
    "mutants": Part(
        # At least 3 standard errors below the shares in docs/benchmarks.md.
        lambda _: each(*(("ci/hunt", "--random", "100", "--floor", floor, path) for path, floor in (
            ("raft/core", "50"), ("raft/durable", "42"), ("raft/cluster/node", "35")))),
        "100 random mutants of each of 3 modules, from a fresh seed", limit=LONG,
        output="out/hunt/random"),
    "bugs": Part(once("ci/chaos", "--bugs", "all"), "chaos tests on mutants",
                 output="out/chaos-bugs"),
}}
PARTS = {name: part for tier in TIERS.values() for name, part in tier.items()}
# Names that select several parts.
GROUPS = {"sanitizers": ("asan", "tsan", "gcc"), **TIERS}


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
    parts = "".join(f"tier {tier}:" + "".join(
        help_row(name, part.limit,
                 part.help + f"; runs for {part.minutes}m" * bool(part.minutes))
        for name, part in members.items()) + "\n\n"
        for tier, members in TIERS.items())
    groups = "".join(
        help_row(name, sum(PARTS[part].limit for part in group), ", ".join(group))
        for name, group in GROUPS.items() if name not in TIERS)
    parser = Parser("ci/nightly", __doc__,
                    epilog=f"{parts}groups of parts:{groups}")
    parser.add_argument("--only", type=part_names, default=list(PARTS),
                        metavar="PART,PART",
                        help="run only these parts or tiers (default: all)")
    parser.add_argument("--list", action="store_true",
                        help="only print the parts as JSON, for a CI matrix")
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
    if options.list:
        print(json.dumps([{"name": name, **{
            key: getattr(PARTS[name], key) for key in ("limit", "packages", "output")}}
            for name in dict.fromkeys(options.only)]))
        return
    if not (ROOT / "bazel-out").exists():  # Otherwise all would be compiled again.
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
