"""A copy of the project for builds of the patched library of
harness/interop/reference.py.

The copy, its builds and the built programs are kept below
$XDG_CACHE_HOME/raftproof (~/.cache/raftproof), so that only what a patch
touches is compiled.
"""

import shutil
import subprocess

from harness.support import children, locks
from harness.support.paths import CACHE, ROOT

TREE = CACHE / "reference"  # Of the workshop that is open.
PROGRAMS = CACHE / "programs"
SOURCES = ("WORKSPACE", "BUILD.bazel", ".bazelrc", ".bazelrc.toolchain",
           ".bazeliskrc", "MODULE.bazel", "WORKSPACE.bzlmod", "raft",
           "harness", "invariants", "ci", "corpus/BUILD.bazel", "corpus/fuzz")


def files_below(root):
    """Every source file, as a path from `root`."""
    for source in SOURCES:
        path = root / source
        found = path.rglob("*") if path.is_dir() else [path]
        for file in found:
            if file.is_file() and "__pycache__" not in file.parts:
                yield file.relative_to(root)


def restore():
    """Makes the copy equal to the project; touches only what differs."""
    wanted = set(files_below(ROOT))
    for file in set(files_below(TREE)) - wanted:
        (TREE / file).unlink()
    for file in wanted:
        copy, original = TREE / file, ROOT / file
        if copy.exists() and copy.read_bytes() == original.read_bytes():
            continue
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(original, copy)


def bazel(*arguments):
    return children.run(("bazel", *arguments), cwd=TREE, text=True,
                        stdout=subprocess.PIPE, stderr=subprocess.PIPE)


def build_one(what, name):
    """Returns the program, under a name of its own, and what it lacks."""
    config, folder, target = what
    # Without a configuration it is built as for tests, and what these have built
    # is found where the user keeps it.
    options = ([config, f"--disk_cache={CACHE / 'disk_cache'}"] if config
               else [])
    done = bazel("build", *options, "--noshow_progress", f"//{folder}:{target}")
    if done.returncode:
        return None, f"build failed:\n{done.stderr}"
    # The next build replaces it while this one still hunts.
    program = PROGRAMS / name
    program.unlink(missing_ok=True)
    shutil.copy2(TREE / "bazel-bin" / folder / target, program)
    return program, ""


class Workshop:
    """Nobody else builds in the copy inside `with Workshop(name):`. What is changed
    in other ways has a copy of its own, so that neither is built anew."""

    def __init__(self, name):
        self.name = name

    def __enter__(self):
        global TREE
        TREE = CACHE / self.name
        TREE.mkdir(parents=True, exist_ok=True)
        PROGRAMS.mkdir(parents=True, exist_ok=True)
        self.lock = locks.exclusive(self.name)
        self.lock.__enter__()

    def __exit__(self, *_):
        subprocess.run(("bazel", "shutdown"), cwd=TREE, check=False,
                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.lock.__exit__(None, None, None)
