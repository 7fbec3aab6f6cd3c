"""Builds fuzz targets as OSS-Fuzz does, and runs each in a sandbox that has
only the build output, libc and the dynamic loader.

    oss_fuzz_test.py [--sanitizers A,B] [TARGET...]

Failing inputs are kept in out/failed-tests/oss-fuzz.
The last line is `N passed, N failed`.
"""

import argparse
import concurrent.futures
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import zipfile

from harness.campaign.engines.fuzzers import flags_of
from harness.campaign.engines.targets import runs_clusters
from harness.support import fuzz_coverage, oss_fuzz
from harness.support.paths import ROOT

# What glibc consists of.
LIBC = re.compile(r"(?:lib(?:c|m|dl|rt|pthread|resolv)\.so\.\d|ld-linux.*)")
# A target runs all its seeds, then mutates them until it reaches either limit.
RUNS = 2000
SECONDS = 20
GOALS = "__libfuzzer_extra_counters"  # The coverage goals that a run reached.
COUNTERS = {"coverage": "__llvm_prf_cnts"}  # Others: __sancov_cntrs.
KEPT = ROOT / "out/failed-tests/oss-fuzz"


class Wrong(Exception):
    """What a target lacks."""


def output_of(*words):
    return subprocess.run(list(map(str, words)), text=True, errors="replace",
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT)


def libraries(binary):
    """Where the libraries are that it needs. Raises Wrong if any is not
    libc's."""
    paths = re.findall(r"(/\S+) \(0x", output_of("ldd", binary).stdout)
    for path in paths:
        if not LIBC.fullmatch(pathlib.Path(path).name):
            raise Wrong(f"depends on the shared library {path}")
    return paths


def artifacts_of(binary: pathlib.Path) -> pathlib.Path:
    """Returns the folder in which libFuzzer writes the failing inputs."""
    folder = binary.with_name(f"{binary.name}_artifacts")
    folder.mkdir(exist_ok=True)
    return folder


def alone(out, binary, *words):
    """Runs it in a namespace that holds nothing else."""
    bound = [word for path in libraries(binary)
             for word in ("--ro-bind", path, path)]
    return output_of(
        "bwrap", "--unshare-all", "--die-with-parent", "--ro-bind", out, "/out",
        *bound, "--proc", "/proc", "--dev", "/dev", "--tmpfs", "/tmp",
        "--bind", artifacts_of(binary), "/artifacts",
        "--setenv", "UBSAN_OPTIONS", "silence_unsigned_overflow=1", "--",
        f"/out/{binary.name}", "--", "-artifact_prefix=/artifacts/", *words)


def companions(name):
    """What must stand beside a target, for campaigns here have it."""
    flags = flags_of(name)
    return [f"{name}.{ending}" for ending, is_there in (
        ("dict", any(flag.startswith("-dict=") for flag in flags)),
        ("options", any(not flag.startswith("-dict=") for flag in flags)))
            if is_there]


def check_files(out, name, sanitizer):
    """Raises Wrong."""
    sections = output_of("readelf", "-SW", out / name).stdout
    wanted = [COUNTERS.get(sanitizer, "__sancov_cntrs")]
    if runs_clusters(name):
        wanted.append(GOALS)
    for section in wanted:
        if section not in sections:
            raise Wrong(f"the binary has no section {section}")
    for file in companions(name):
        if not (out / file).is_file():
            raise Wrong(f"{file} is missing")


def check(out, name, sanitizer):
    """Raises Wrong."""
    check_files(out, name, sanitizer)
    binary = out / name
    seeds = out / f"{name}_seeds"
    with zipfile.ZipFile(out / f"{name}_seed_corpus.zip") as packed:
        packed.extractall(seeds)
    # libFuzzer does not count an empty one.
    count = sum(path.is_file() and path.stat().st_size > 0
                for path in seeds.rglob("*"))
    words = [f"-dict=/out/{path.name}" for path in out.glob(f"{name}.dict")]
    done = alone(out, binary, "-seed=1", f"-runs={RUNS}",
                 f"-max_total_time={SECONDS}", "-timeout=60", *words,
                 f"/out/{seeds.name}")
    if done.returncode:
        raise Wrong(fuzz_coverage.failure_report(done.returncode, done.stdout))
    for said in (f"{count} files found in /out/{seeds.name}",
                 *(["Dictionary: "] if words else [])):
        if said not in done.stdout:
            raise Wrong(f"expected '{said}' in:\n{done.stdout[:2000]}")
    if sanitizer not in COUNTERS:
        check_coverage(out, binary, words)


def check_coverage(out, binary, words):
    """Raises Wrong unless edge coverage grows from an empty corpus."""
    def run(*flags):
        done = alone(out, binary, "-max_total_time=60", *words, *flags)
        return done.returncode, done.stdout

    grows, evidence = fuzz_coverage.check_growth(run)
    if not grows:
        raise Wrong(evidence)


def passes(out: pathlib.Path, name: str, sanitizer: str) -> bool:
    """Checks one target, and prints the result."""
    try:
        check(out, name, sanitizer)
    except Wrong as wrong:
        print(f"{sanitizer}: {name}: {wrong}", flush=True)
        for path in artifacts_of(out / name).iterdir():
            KEPT.mkdir(parents=True, exist_ok=True)
            kept = shutil.copy(path, KEPT / f"{name}-{path.name}")
            print(f"{sanitizer}: {name}: the input is {kept}", flush=True)
        return False
    print(f"{sanitizer}: {name} runs", flush=True)
    return True


def check_all(sanitizer, targets, flags):
    """Returns how many passed and failed."""
    with tempfile.TemporaryDirectory() as folder:
        try:
            out = oss_fuzz.build_for(sanitizer, pathlib.Path(folder), targets, flags)
        except oss_fuzz.Unbuilt as unbuilt:
            print(f"{sanitizer}: build failed:\n{unbuilt}")
            return 0, 1
        names = [path.name.removesuffix("_seed_corpus.zip")
                 for path in sorted(out.glob("*_seed_corpus.zip"))]
        with concurrent.futures.ThreadPoolExecutor(
                len(os.sched_getaffinity(0))) as pool:
            passed = sum(pool.map(lambda name: passes(out, name, sanitizer),
                                  names))
    return passed, len(names) - passed


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--sanitizers", default=",".join(oss_fuzz.SANITIZERS),
                        help="comma-separated (default: %(default)s)")
    parser.add_argument("--flags", default="", help="further compiler flags")
    parser.add_argument("target", nargs="*", help="fuzz targets (default: all)")
    options = parser.parse_args()
    results = [check_all(sanitizer, options.target, options.flags)
               for sanitizer in options.sanitizers.split(",")]
    passed, failed = map(sum, zip(*results))
    print(f"{passed} passed, {failed} failed")
    sys.exit(failed > 0 or not passed)


if __name__ == "__main__":
    main()
