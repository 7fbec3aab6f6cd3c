"""Installs what is missing, then builds and runs tests.

    ci/test                           all of them
    ci/test //raft/core:config_test   only these targets, or Bazel patterns
    ci/test raft/log                  the tests in a folder and below
    ci/test --changed                 those of the packages that you changed

--changed compares the working tree with its merge base. It adds the golden runs
and the regression traces, and lists the tests that it left out.

Other options go to `bazel test`, such as --config=asan and --test_filter=NAME.
The exit code is Bazel's: 0 passed, 1 the build failed, 2 bad usage, 3 a test
failed, 4 no test matches.
"""

import os
import pathlib
import subprocess
import sys

from ci.testing import changed
from harness.support import children
from harness.support.command_line import Parser
from harness.support.namespaces import why_forbidden
from harness.support.paths import ROOT


def takes_value(word: str) -> bool:
    """Whether Bazel reads the next word as the value of this one."""
    if not word.startswith("-") or word.startswith("-//") or "=" in word or word == "--":
        return False
    if not word.startswith("--"):
        return word in ("-c", "-j")
    listed = subprocess.run(("bazel", "help", "test", "--long"), cwd=ROOT, check=False,
                            capture_output=True, text=True).stdout
    # A switch is listed as --[no]NAME, or without a type.
    return f"\n  {word} " in listed


def pattern_of(word: str) -> str:
    for folder in (pathlib.Path(word).resolve(), (ROOT / word).resolve()):
        if folder.is_dir() and folder.is_relative_to(ROOT):
            package = changed.package_of(folder.relative_to(ROOT))
            if not any(folder.rglob("BUILD.bazel")):
                return f"//{package}:all"
            return "//" + "/".join((*folder.relative_to(ROOT).parts, "..."))
    return word


def split(words: list[str]) -> tuple[list[str], list[str]]:
    """Returns Bazel's options and the target patterns."""
    options, patterns = [], []
    for previous, word in zip(["", *words], words):
        is_option = word.startswith("-") and not word.startswith("-//")
        if is_option or takes_value(previous):
            options.append(word)
        else:
            patterns.append(pattern_of(word))
    return [option for option in options if option != "--"], patterns


def main() -> None:
    parser = Parser(
        "ci/test", __doc__, allow_abbrev=False,
        usage="ci/test [--changed [--base COMMIT]] [BAZEL OPTION...] [TARGET...]")
    parser.add_argument("--changed", action="store_true",
                        help="test only the changed packages, and any TARGET")
    parser.add_argument("--base", metavar="COMMIT",
                        help="compare with this (default: origin/main, or else main)")
    given, words = parser.parse_known_args()
    if given.base and not given.changed:
        parser.error("--base needs --changed")
    if code := subprocess.call(ROOT / "ci/setup"):
        sys.exit(code)
    if reason := why_forbidden():
        print("ci/test: the tests of `chaos --server` will be skipped, because this system "
              f"forbids user namespaces or ptrace: {reason}", file=sys.stderr, flush=True)
    options, patterns = split(words)
    os.chdir(ROOT)
    if not any(ROOT.glob("bazel-out/*/testlogs/*")):
        print("ci/test: the first build takes minutes, and all tests about half an hour "
              "on 2 cores", flush=True)
    if not given.changed:
        if all(pattern.startswith("-") for pattern in patterns):
            patterns.insert(0, "//...")
        os.execvp("bazel", ["bazel", "test", *options, "--", *patterns])
    try:
        patterns = changed.patterns_for(changed.files_since(given.base)) + patterns
        left_out = changed.left_out(patterns)
    except changed.Failed as error:
        print(f"ci/test: {error}", file=sys.stderr)
        sys.exit(error.code)
    code = subprocess.call(["bazel", "test", *options, "--", *patterns])
    print(left_out)
    sys.exit(code)


if __name__ == "__main__":
    children.run_tool("ci/test", main)
