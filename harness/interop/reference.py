"""Runs scripts on the library as the reference is: byte for byte.

Copies the project, applies the patches of corpus/reference/, which take the
rows of docs/etcd-differences.md back, builds that, and runs the scripts named, or
all that there are (../shared/conformance, corpus/scripts and
corpus/reference/scripts).

With --library it runs them on the library as it is: a script differs exactly
if it stands in corpus/reference/scripts.txt, with the rows that are the cause.
With --causes it shows that these are the cause: such a script differs while
the patch of its last row is not applied, and no longer once it is. With --tests
it runs the library's own tests with all patches: those that fall are exactly
those that the rows name.

Exit code 0: all as it should be; 1: a script is not; 2: it cannot be told.
"""

import argparse
import json
import pathlib
import re
import subprocess
import sys

from harness.interop import series
from harness.mutation import hunt_tree
from harness.support import children
from harness.support.paths import ROOT

SHARED = ROOT.parent / "shared"
FOLDERS = (SHARED / "conformance", ROOT / "corpus/scripts",
           ROOT / "corpus/reference/scripts")
TARGET = "//harness/script:scripts"
PROGRAM = ("--config=hunt", "harness/script", "scripts")

ROOMS = ("behaviour", "confchange", "core", "log", "storage", "tracker")

unreadable = []  # What is wrong with scripts that are none.


def say(what):
    print(f"ci/reference: {what} ...", file=sys.stderr, flush=True)


def refuse(why):
    print(f"ci/reference: {why}", file=sys.stderr)
    sys.exit(2)


def scripts_of(paths):
    """Every script at or below the paths, as absolute paths, in order."""
    found = []
    for path in paths:
        path = path.resolve()
        below = sorted(path.rglob("*.txt")) if path.is_dir() else [path]
        if not below or not path.exists():
            refuse(f"{path}: expected a script or a folder with *.txt")
        found += below
    return list(dict.fromkeys(found))


def place(script):
    """A script's name in corpus/reference/scripts.txt."""
    for folder, prefix in ((ROOT, ""), (SHARED, "shared/")):
        if script.is_relative_to(folder.resolve()):
            return prefix + str(script.relative_to(folder.resolve()))
    return str(script)


def run(program, scripts):
    """Runs scripts; returns what is wrong with each that differs, by path."""
    done = subprocess.run([program, "script", "--json", *scripts], text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    try:
        report = json.loads(done.stdout)
    except ValueError:
        refuse(f"the scripts ended without a report ({done.returncode})")
    if report["passed"] + report["failed"] != len(scripts):
        refuse(f"of {len(scripts)} scripts only {report['passed']} passed and "
               f"{report['failed']} failed")
    for failure in report["failures"]:
        if "error" in failure:
            unreadable.append(failure["error"])
    return {pathlib.Path(failure["file"]):
            failure.get("difference") or failure["error"] + "\n"
            for failure in report["failures"]}


def prepare(patches):
    """Makes the copy the project with these patches."""
    hunt_tree.restore()
    if complaint := series.apply_all(patches, hunt_tree.TREE):
        refuse(complaint)


def build_series(patches):
    """Builds the program of the copy with these patches, and returns it."""
    prepare(patches)
    say(f"building with {len(patches)} patches")
    program, complaint = hunt_tree.build_one(PROGRAM, "reference_scripts")
    if complaint:
        refuse(f"with {len(patches)} patches {complaint}")
    return program


def build_library():
    say("building the library as it is")
    done = subprocess.run(["bazel", "build", "--noshow_progress", TARGET],
                          cwd=ROOT, text=True, stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE)
    if done.returncode:
        refuse(f"the library does not build:\n{done.stderr}")
    return ROOT / "bazel-bin/harness/script/scripts"


def judge_reference(scripts):
    """Yields (script, what is wrong, or None) with all patches."""
    with hunt_tree.Workshop("reference"):
        differing = run(build_series(series.patches(ROOT)), scripts)
    for script in scripts:
        yield script, differing.get(script)


def judge_library(scripts):
    """The same without any: what is entered must differ."""
    entered = series.entries(ROOT)
    differing = run(build_library(), scripts)
    for script in scripts:
        rows = entered.get(place(script))
        if rows and script not in differing:
            yield script, (f"{place(script)} is in {series.SCRIPTS} and does "
                           "not differ\n")
        elif script in differing and not rows:
            yield script, differing[script]
        else:
            yield script, None


def judge_causes(scripts):
    """Yields the same for scripts that are entered: each differs just before
    the patch of its last row, and not after it."""
    entered = series.entries(ROOT)
    last = {script: max(entered[place(script)]) for script in scripts
            if place(script) in entered}
    patches = series.patches(ROOT)
    with hunt_tree.Workshop("reference"):
        for i, patch in enumerate(patches):
            here = [s for s, row in last.items() if row == patch.row]
            if not here:
                continue
            before = run(build_series(patches[:i]), here)
            after = run(build_series(patches[:i + 1]), here)
            for script in here:
                if script not in before:
                    yield script, (f"{place(script)} does not differ without "
                                   f"{patch.row}\n")
                else:
                    yield script, after.get(script)


def fallen(label, log):
    """The tests that fell in a binary; it is one by itself if it is a fuzzer,
    or died before it had run them all."""
    text = log.read_text()
    if "listed below:" not in text:
        return {label.split(":")[-1]}
    names = re.findall(r"^\[  FAILED  \] ([\w/]+\.\w+)", text, re.MULTILINE)
    return {name.split("/")[-1] for name in names}


def judge_tests():
    """Yields (test, what is wrong, or None): which fall with all patches."""
    named = {name for row in series.rows(ROOT) for name in row.shown_by
             if pathlib.Path(name).suffix not in (".txt", ".textproto",
                                                  ".patch")}
    with hunt_tree.Workshop("reference"):
        prepare(series.patches(ROOT))
        say("building the tests, and running them")
        done = hunt_tree.bazel(
            "test", "--keep_going", "--noshow_progress",
            f"--disk_cache={hunt_tree.CACHE / 'disk_cache'}",
            *(f"//raft/{room}:all" for room in ROOMS))
        results = re.findall(r"^//(\S+) .*\b(PASSED|FAILED)\b", done.stdout,
                             re.MULTILINE)
        # 3: some tests fell; all else is no result.
        if done.returncode not in (0, 3) or not results:
            refuse(f"the tests cannot be run:\n{done.stderr}{done.stdout}")
        logs = hunt_tree.TREE / "bazel-testlogs"
        fell = set()
        for label, result in results:
            if result == "FAILED":
                path = logs / label.replace(":", "/") / "test.log"
                fell |= fallen(label, path)
    for name in sorted(fell | named):
        if name not in named:
            yield name, f"{name} falls, and no row of {series.TABLE} names it\n"
        elif name not in fell:
            yield name, f"{name}, which a row names, does not fall\n"
        else:
            yield name, None


def parse_options():
    parser = argparse.ArgumentParser(
        prog="ci/reference", description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("path", nargs="*", type=pathlib.Path,
                        help="a script, or a folder of them (default: all)")
    how = parser.add_mutually_exclusive_group()
    how.add_argument("--library", action="store_true",
                     help="without patches; only what is entered may differ")
    how.add_argument("--causes", action="store_true",
                     help="whether the entered rows are the cause")
    how.add_argument("--tests", action="store_true",
                     help="which of the library's tests fall with all patches")
    options = parser.parse_args()
    if options.tests and options.path:
        parser.error("--tests runs all that there are: no scripts")
    return options


def main():
    options = parse_options()
    paths = options.path or [path for path in FOLDERS if path.exists()]
    scripts = scripts_of(paths)
    subprocess.run([ROOT / "ci/setup", "--build"], check=True)
    if options.library:
        judged = judge_library(scripts)
    elif options.causes:
        judged = judge_causes(scripts)
    elif options.tests:
        judged = judge_tests()
    else:
        judged = judge_reference(scripts)
    passed = failed = 0
    try:
        for _, wrong in judged:
            if wrong is None:
                passed += 1
                continue
            failed += 1
            print(wrong, end="", flush=True)
    except ValueError as error:
        refuse(error)
    print(f"{passed} passed, {failed} failed")
    sys.exit(2 if unreadable else 1 if failed else 0)


if __name__ == "__main__":
    children.run_tool("ci/reference", main)
