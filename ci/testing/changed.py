"""Selects the tests for `ci/test --changed`."""

import collections
import os
import pathlib
import subprocess
import textwrap

from ci.bazel.python.checkout_files import kind_of
from harness.support.paths import ROOT

# The golden runs of the core and of the node, and the regression traces.
ALWAYS = ("//harness/run:golden_test", "//ci/refreshing:generated_test",
          "//harness/mutation:traces_test")
PAGE_TESTS = ("//ci/checks/manual:all", "//ci/checks:claims_test",
              "//ci/checks:documents_test")


class Failed(Exception):
    def __init__(self, message: str, code: int) -> None:
        super().__init__(message)
        self.code = code


def output_of(*command: str, code: int = 2) -> str:
    done = subprocess.run(command, cwd=ROOT, check=False, capture_output=True)
    if done.returncode:
        raise Failed(f"`{' '.join(command[:2])}` failed: {os.fsdecode(done.stderr).strip()}", code)
    return os.fsdecode(done.stdout)


def merge_base(base: str | None) -> str:
    names = [base] if base else ["origin/main", "main"]
    for name in names:
        try:
            return output_of("git", "merge-base", "--end-of-options", name, "HEAD").strip()
        except Failed:
            continue
    raise Failed(f"git finds no merge base with {' or '.join(names)}; name a commit with --base", 2)


def files_since(base: str | None) -> list[str]:
    """Includes deleted, uncommitted and untracked files. Raises Failed."""
    commit = merge_base(base)
    files = (output_of("git", "diff", "-z", "--name-only", "--no-renames", commit, "--") +
             output_of("git", "ls-files", "-z", "--others", "--exclude-standard")).split("\0")[:-1]
    print(f"ci/test: changed files since {commit[:8]}: {len(files)}", flush=True)
    return files


def package_of(path: pathlib.PurePath) -> str:
    return next("/".join(folder.parts) for folder in (path, *path.parents)
                if (ROOT / folder / "BUILD.bazel").is_file())


def patterns_for(files: list[str]) -> list[str]:
    packages = {package_of(pathlib.PurePath(file)) for file in files if kind_of(file) != "pages"}
    # Some modules keep their tests in a package of their own.
    packages |= {package_of(pathlib.PurePath(package, "tests")) for package in packages}
    return [*(f"//{package}:all" for package in sorted(packages)), *ALWAYS,
            *(PAGE_TESTS if "pages" in map(kind_of, files) else ())]


def left_out(patterns: list[str]) -> str:
    """Describes the tests that only a plain ci/test runs. Raises Failed."""
    chosen = "".join(f' - "{pattern[1:]}"' if pattern.startswith("-") else f' + "{pattern}"'
                     for pattern in patterns)
    labels = output_of(
        "bazel", "query", "--noshow_progress",
        rf"tests(//...) - attr(tags, '\bmanual\b', //...) - tests(set(){chosen})", code=1).split()
    counts = collections.Counter(label.partition(":")[0] for label in labels)
    packages = ", ".join(f"{package}({count})" for package, count in sorted(counts.items()))
    return (f"ci/test: left out {len(labels)} tests, which a plain ci/test runs:\n" +
            textwrap.fill(packages, 80, initial_indent="  ", subsequent_indent="  ",
                          break_on_hyphens=False))
