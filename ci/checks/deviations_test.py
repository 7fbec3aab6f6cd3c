"""Checks docs/etcd-differences.md and its evidence against corpus/reference/.

Every difference has a patch and every patch has a difference. The patches apply
in order, and the listed evidence exists. Every script that differs from
etcd/raft is evidence for a difference that causes this. Every mutant that
reproduces the behaviour of etcd/raft is evidence for a difference.
"""

import itertools
import re
import shutil
import sys
import tempfile
import pathlib

from ci.checks.root_argument import root_argument
from harness.interop import series
from harness.mutation.planted_bugs import planted_bugs

TEST = re.compile(r"^\s*(?:TEST|TEST_F|TEST_P|RC_GTEST_PROP)\(\s*(\w+),\s*(\w+)",
                  re.MULTILINE)
SCRIPTS = "corpus/reference/scripts"
IN_ETCD = "in etcd/raft"  # In the `# source:` line of a mutant.


def tests(root):
    """The names of all tests of the library, and of its fuzzers."""
    return {f"{suite}.{name}"
            for path in (root / "raft").rglob("*_test.cc")
            for suite, name in TEST.findall(path.read_text())} | {
                path.stem for path in (root / "raft").rglob("*_fuzz.cc")}


def exists(root, name, known_tests):
    """Whether there is what a row names as showing it."""
    folder = {".textproto": "corpus/traces", ".txt": SCRIPTS,
              ".patch": "corpus/bugs"}.get(pathlib.Path(name).suffix)
    return (root / folder / name).is_file() if folder else name in known_tests


def wrong_rows(root, rows):
    known_tests = tests(root)
    for row, number in itertools.zip_longest(rows, range(1, len(rows) + 1)):
        if row.id != f"R{number:02}":
            yield f"{series.TABLE}: expected R{number:02}, found {row.id}"
        for column, cell in row.cells.items():
            if not cell and column in series.COLUMNS:
                yield f"{series.TABLE}: {row.id} has nothing under {column}"
        if not row.shown_by:
            yield f"{series.EVIDENCE}: {row.id} has no evidence"
        for name in row.shown_by:
            if not exists(root, name, known_tests):
                yield f"{series.EVIDENCE}: {row.id}: {name} does not exist"
        for path in re.findall(r"`([^`]+\.(?:cc|h))`", row.cells["Raftproof"]):
            if not (root / path).is_file():
                yield f"{series.TABLE}: {row.id}: {path} does not exist"


def wrong_patches(root, rows):
    """Yields what is wrong with the patches, or between them and the rows."""
    patches = series.patches(root)
    for patch in patches:
        yield from patch.wrong()
    with_patch = {patch.row for patch in patches}
    for row in rows:
        if row.id not in with_patch:
            yield f"{row.id} has no patch in corpus/reference"
    for row in sorted(with_patch - {row.id for row in rows}):
        yield f"the patch of {row} has no section in {series.TABLE}"
    with tempfile.TemporaryDirectory() as scratch:
        shutil.copytree(root / "raft", f"{scratch}/raft")
        if complaint := series.apply_all(patches, scratch):
            yield complaint


def wrong_bugs(root, rows):
    """Yields the planted bugs that are the reference's ways, of no row."""
    named = {name for row in rows for name in row.shown_by}
    for bug in planted_bugs(root).values():
        source = bug.header.get("source", "")
        if IN_ETCD in source and bug.patch.name not in named:
            yield f"{series.EVIDENCE}: no difference lists {bug.patch.name}"


def wrong_scripts(root, rows):
    entries = series.entries(root)
    ids = {row.id for row in rows}
    for script, causes in entries.items():
        for row in set(causes) - ids:
            yield f"{series.SCRIPTS}: {script}: unknown difference {row}"
        if not script.startswith("*/") and not (root / script).is_file():
            yield f"{series.SCRIPTS}: {script} does not exist"
    shown = {name: row.id for row in rows for name in row.shown_by}
    for path in sorted((root / SCRIPTS).glob("*.txt")):
        causes = entries.get(f"{SCRIPTS}/{path.name}", [])
        if shown.get(path.name) not in causes:
            yield (f"{path.name} must be evidence for a difference that "
                   f"{series.SCRIPTS} lists for it")


def main():
    root = root_argument(__doc__)
    try:
        rows = series.rows(root)
        wrong = [*wrong_rows(root, rows), *wrong_patches(root, rows),
                 *wrong_bugs(root, rows), *wrong_scripts(root, rows)]
    except ValueError as error:
        rows, wrong = [], [str(error)]
    if not rows:
        wrong.append(f"{series.TABLE}: no differences found")
    if not any(IN_ETCD in bug.header.get("source", "")
               for bug in planted_bugs(root).values()):
        wrong.append(f"no mutant has '{IN_ETCD}' in its source: update IN_ETCD")
    for what in wrong:
        print(what, file=sys.stderr)
    print(f"{len(rows)} differences, {len(wrong)} errors")
    sys.exit(1 if wrong else 0)


if __name__ == "__main__":
    main()
