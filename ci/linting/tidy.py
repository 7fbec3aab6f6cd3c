"""Runs clang-tidy on one file, or on all files of a folder at once.

Most of clang-tidy's time goes into the system headers, which the files of a
folder share. A batch can only clear a file: a file with a finding in its batch
is checked again alone, and that result counts.
"""

import bisect
import hashlib
import os
import pathlib
import re

from ci.linting.precompiled import Precompiled
from ci.linting.tools import ROOT, WORK, findings, run

GENERATED = WORK / "generated"
PASSED = WORK / "clang-tidy-passed"
BATCHES = WORK / "batches"
TIDY = ("clang-tidy-22", "--quiet", "--warnings-as-errors=*",
        "--config-file=.clang-tidy")
# The static analyzer is off because it takes four times as long as the rest.
CHECKS = "--checks=-clang-analyzer-*"
# Checks that object to ordinary C.
NOT_FOR_C = ("-readability-identifier-naming,-modernize-*,"
             "-bugprone-casting-through-void,-bugprone-reserved-identifier")
C_KIT = "harness/subject/kits/c"
DIAGNOSTIC = re.compile(r"^(\S+?):(\d+):\d+: (?:fatal )?error: ", re.MULTILINE)
ENTRY_POINT = re.compile(r"\bint (main|LLVMFuzzerTestOneInput)\(")
COMPILE_ERROR = "[clang-diagnostic-error]"


def check(path: str, headers: tuple[str, ...] = (),
          precompiled: Precompiled | None = None) -> str | None:
    """Returns the findings in `path` and `headers`. Other headers are silent.

    Skips a file that passed with the same text, includes and rules.
    """
    flags = ("-xc++-header" if path.endswith(".h") else "-xc++", "-std=c++23",
             "-iquote", ".", "-iquote", str(GENERATED), "-ferror-limit=0")
    expanded = run("clang++-19", "-E", "-dD", *flags, path)
    if expanded.returncode != 0:
        return findings("clang++-19", "-fsyntax-only", *flags,
                        path) or "the preprocessor failed"
    inputs = (TIDY, CHECKS, run(TIDY[0], "--version").stdout, expanded.stdout,
              [(ROOT / name).read_bytes()
               for name in (".clang-tidy", path, *headers)])
    marker = PASSED / hashlib.sha256(repr(inputs).encode()).hexdigest()
    if marker.exists():
        return None
    names = "|".join(map(re.escape, headers))
    shown = f"(^|/)({names})$" if headers else "^$"
    found = findings(*TIDY, CHECKS, f"--header-filter={shown}", path, "--",
                     *flags,
                     *(precompiled.flags_for(expanded.stdout) if precompiled else ()))
    if found is None:
        PASSED.mkdir(exist_ok=True)
        marker.touch()
    return found


def check_c(path: str) -> str | None:
    return findings(*TIDY, f"{CHECKS},{NOT_FOR_C}", "--header-filter=^$", path,
                    "--", "-xc", "-std=gnu23", "-iquote", C_KIT)


def text_in_batch(path: str) -> str:
    if path.endswith(".h"):
        return f'#include "{path}"\n'
    # Some checks look only at the main file, so sources are not included.
    text = (ROOT / path).read_text(errors="replace").rstrip("\n") + "\n"
    if not path.endswith("_test.cc"):
        return text
    # As in the shared test programs, so that local names do not clash.
    return re.sub(r"^namespace \{$", f"namespace {pathlib.Path(path).stem} {{",
                  text, flags=re.MULTILINE)


def check_batch(paths: list[str], precompiled: Precompiled | None) -> tuple[str, set[str]]:
    """Returns the findings, and the files that they are in."""
    texts = [text_in_batch(path) for path in paths]
    first_lines = [1]
    for text in texts:
        first_lines.append(first_lines[-1] + text.count("\n"))
    BATCHES.mkdir(exist_ok=True)
    batch = BATCHES / f"{hashlib.sha256(repr(paths).encode()).hexdigest()}.cc"
    batch.write_text("".join(texts))
    found = check(str(batch),
                  tuple(path for path in paths if path.endswith(".h")), precompiled)
    if found is None:
        return "", set()
    named = {paths[bisect.bisect(first_lines, int(line)) - 1]
             if ROOT / file == batch else os.path.relpath(ROOT / file, ROOT)
             for file, line in DIAGNOSTIC.findall(found)}
    # A failure elsewhere, such as a crash, leaves every file in doubt.
    return found, named if named and named <= set(paths) else set(paths)


def cleared(paths: list[str], precompiled: Precompiled | None) -> set[str]:
    """Returns the files that have no finding when checked together."""
    while len(paths) > (0 if precompiled else 1):
        found, suspects = check_batch(paths, precompiled)
        paths = [path for path in paths if path not in suspects]
        # After a compile error, clang-tidy may have missed code.
        if not suspects or (COMPILE_ERROR not in found and
                            "warnings-as-errors]" in found):
            return set(paths)
    return set()


def batches(paths: list[str]) -> list[list[str]]:
    """Groups files by folder, with headers first and tests last."""
    folders: dict[str, list[str]] = {}
    for path in sorted(paths, key=lambda path: (
            not path.endswith(".h"), path.endswith("_test.cc"), path)):
        # Two entry points would clash, and cost a second pass.
        alone = ENTRY_POINT.search((ROOT / path).read_text(errors="replace"))
        folders.setdefault(path if alone else os.path.dirname(path),
                           []).append(path)
    return sorted(folders.values(), key=len, reverse=True)
