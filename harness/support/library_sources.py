"""The library's source files, without tests and their support."""

import ast
import functools
import pathlib
import re

from harness.support.paths import ROOT

OF_TESTS = re.compile(r"/(behaviour|testing|tests)/|/test_\w+\.\w+$|_(test|fuzz)\.cc$")


@functools.cache
def only_for_tests() -> frozenset[str]:
    """The files that a rule with `testonly` names."""
    found = set()
    for build in (ROOT / "raft").rglob("BUILD.bazel"):
        for rule in ast.walk(ast.parse(build.read_text())):
            if isinstance(rule, ast.Call) and any(word.arg == "testonly" for word in rule.keywords):
                found |= {f"{build.parent.relative_to(ROOT)}/{name.value}" for name in ast.walk(rule)
                          if isinstance(name, ast.Constant)}
    return frozenset(found)


def is_test_support(path: str) -> bool:
    return bool(OF_TESTS.search(path)) or path in only_for_tests()


def below(folder: pathlib.Path) -> list[str]:
    """The .cc files of the library in this absolute folder, or this file."""
    paths = (file.relative_to(ROOT).as_posix() for file in (ROOT / "raft").rglob("*.cc")
             if file.is_relative_to(folder))
    return sorted(path for path in paths if not is_test_support(path))
