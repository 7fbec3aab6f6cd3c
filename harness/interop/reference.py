"""Compares the library's behaviour with etcd/raft's on test scripts.

Each patch in corpus/reference/ reverts one of the differences listed in
docs/etcd-differences.md. By default this command builds a copy of the library
with all patches, and checks that every script's output matches byte for byte.

    no option          corpus/scripts and corpus/reference/scripts
    --etcd-raft DIR    also the test scripts of etcd/raft

The scripts of etcd/raft are not in this repository. To get them:

    git clone https://github.com/etcd-io/raft DIR
    git -C DIR checkout cdfbeed

The last line is `N passed, N failed`. Exit codes: 0 all passed, 1 a check
failed, 2 bad usage, an unreadable script or a failed build.
"""

import argparse
import json
import pathlib
import re
import subprocess
import sys

from harness.interop import etcd_scripts, series
from harness.mutation import hunt_tree
from harness.support import children
from harness.support.paths import ROOT

FOLDERS = ("corpus/scripts", "corpus/reference/scripts")
TARGET = "//harness/script:scripts"
PROGRAM = ("--config=hunt", "harness/script", "scripts")

ROOMS = ("behaviour", "confchange", "core", "log", "storage", "tracker")

unreadable = []  # What is wrong with scripts that are none.


def say(what):
    print(f"reference: {what} ...", file=sys.stderr, flush=True)


def refuse(why):
    print(f"reference: {why}", file=sys.stderr)
    sys.exit(2)


def scripts_of(paths):
    """Every script at or below the paths, as absolute paths, in order."""
    found = []
    for path in paths:
        path = path.resolve()
        below = sorted(path.rglob("*.txt")) if path.is_dir() else [path]
        if not below or not path.exists():
            refuse(f"{path}: expected a script or a directory with *.txt "
                   "scripts")
        found += below
    return list(dict.fromkeys(found))


def place(script, entered):
    """A script's name in corpus/reference/scripts.txt."""
    if script.is_relative_to(ROOT.resolve()):
        name = str(script.relative_to(ROOT.resolve()))
    else:
        name = str(script)
    return next((entry for entry in entered if entry.startswith("*/")
                 and str(script).endswith(entry[1:])), name)


def run(program, scripts):
    """Runs scripts; returns what is wrong with each that differs, by path."""
    done = subprocess.run([program, "script", "--json", *scripts], text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    try:
        report = json.loads(done.stdout)
    except ValueError:
        refuse(f"the script runner exited with code {done.returncode} and no "
               "report")
    if report["passed"] + report["failed"] != len(scripts):
        refuse(f"the script runner reported {report['passed']} passed and "
               f"{report['failed']} failed, but was given {len(scripts)} "
               "scripts")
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
        refuse(f"with {len(patches)} patches: {complaint}")
    return program


def build_library():
    say("building the unmodified library")
    done = subprocess.run(["bazel", "build", "--noshow_progress", TARGET],
                          cwd=ROOT, text=True, stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE)
    if done.returncode:
        refuse(f"cannot build the library:\n{done.stderr}")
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
        name = place(script, entered)
        rows = entered.get(name)
        if rows and script not in differing:
            yield script, (f"{name} is listed in {series.SCRIPTS} but does not "
                           "differ\n")
        elif script in differing and not rows:
            yield script, differing[script]
        else:
            yield script, None


def judge_causes(scripts):
    """Yields the same for scripts that are entered: each differs just before
    the patch of its last row, and not after it."""
    entered = series.entries(ROOT)
    names = {script: place(script, entered) for script in scripts}
    last = {script: max(entered[name]) for script, name in names.items()
            if name in entered}
    if not last:
        refuse(f"--causes: none of these scripts is listed in {series.SCRIPTS}")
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
                    yield script, (f"{names[script]} already passes before "
                                   f"{patch.row} is reverted\n")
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
        say("building and running the tests")
        done = hunt_tree.bazel(
            "test", "--keep_going", "--noshow_progress",
            f"--disk_cache={hunt_tree.CACHE / 'disk_cache'}",
            "//raft/example/guide:restart_test", *(f"//raft/{room}:all" for room in ROOMS))
        results = re.findall(r"^//(\S+) .*\b(PASSED|FAILED)\b", done.stdout,
                             re.MULTILINE)
        # 3: some tests fell; all else is no result.
        if done.returncode not in (0, 3) or not results:
            refuse(f"cannot run the tests:\n{done.stderr}{done.stdout}")
        logs = hunt_tree.TREE / "bazel-testlogs"
        fell = set()
        for label, result in results:
            if result == "FAILED":
                path = logs / label.replace(":", "/") / "test.log"
                fell |= fallen(label, path)
    for name in sorted(fell | named):
        if name not in named:
            yield name, (f"{name} fails with the patches, but "
                         f"{series.EVIDENCE} does not list it\n")
        elif name not in fell:
            yield name, (f"{name} passes with the patches, but "
                         f"{series.EVIDENCE} lists it as evidence\n")
        else:
            yield name, None


def parse_options():
    parser = argparse.ArgumentParser(
        prog="ci/lib/run_module.sh harness.interop.reference",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("path", nargs="*", type=pathlib.Path,
                        help="scripts or directories to run instead of those "
                             "in corpus/")
    parser.add_argument("--etcd-raft", type=pathlib.Path, metavar="DIR",
                        help="also run the scripts in this checkout of "
                             "etcd-io/raft, or in a directory with copies of "
                             "them under interaction/, confchange/ and quorum/")
    how = parser.add_mutually_exclusive_group()
    how.add_argument("--library", action="store_true",
                     help="use the unmodified library: exactly the scripts "
                          "listed in corpus/reference/scripts.txt must differ")
    how.add_argument("--causes", action="store_true",
                     help="check that each listed script differs until the "
                          "patch of its last difference is applied")
    how.add_argument("--tests", action="store_true",
                     help="run the library's tests with all patches: exactly "
                          "the tests listed as evidence must fail")
    options = parser.parse_args()
    if options.tests and (options.path or options.etcd_raft):
        parser.error("--tests runs no scripts: omit the paths and --etcd-raft")
    return options


def chosen_scripts(options):
    paths = options.path or [ROOT / folder for folder in FOLDERS]
    if options.etcd_raft:
        try:
            paths = [*paths, *etcd_scripts.folders(options.etcd_raft)]
        except ValueError as error:
            refuse(f"--etcd-raft: {error}")
    return scripts_of(paths)


def notes(options, scripts, failed):
    """Yields what the counts do not show."""
    if options.etcd_raft and failed:
        yield ("note: the scripts of etcd/raft must be those of commit "
               f"{etcd_scripts.COMMIT}; other versions print different output")
    if options.tests or options.path:
        return
    if not options.etcd_raft:
        yield ("not run: the test scripts of etcd/raft, which are not in this "
               "repository; pass a checkout with --etcd-raft DIR")
    if options.library or options.causes:
        entered = series.entries(ROOT)
        absent = entered.keys() - {place(script, entered) for script in scripts}
        for name in sorted(absent):
            yield f"not run: {name}, which {series.SCRIPTS} lists"


def main():
    options = parse_options()
    scripts = chosen_scripts(options)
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
    for note in notes(options, scripts, failed):
        print(note)
    print(f"{passed} passed, {failed} failed")
    sys.exit(2 if unreadable else 1 if failed else 0)


if __name__ == "__main__":
    children.run_tool("reference", main)
