"""Bazel's --test_filter for Python tests, in GoogleTest's syntax."""

import fnmatch
import os
import sys
import unittest
from collections.abc import Callable, Iterable, Mapping
from typing import Any

Case = Callable[..., Any]

# Whether to run enough seeds for a statistic (--config=statistics).
STATISTICS = "RAFTPROOF_STATISTICS" in os.environ


def is_selected(name: str) -> bool:
    """A pattern may match all of `Class.method`, or either part."""
    def matches(patterns: str) -> bool:
        return any(fnmatch.fnmatchcase(part, pattern) for pattern in patterns.split(":")
                   for part in (name, *name.split(".")))

    included, _, excluded = os.environ.get("TESTBRIDGE_TEST_ONLY", "").partition("-")
    return matches(included or "*") and not matches(excluded)


def selected(cases: Iterable[Case]) -> list[Case]:
    return [case for case in cases if is_selected(case.__name__)]


def cases_in(names: Mapping[str, Any]) -> list[Case]:
    """The selected functions of a module's globals whose names start with `test_`."""
    return [case for name, case in names.items()
            if name.startswith("test_") and is_selected(name)]


def apply_to_unittest() -> None:
    every = unittest.defaultTestLoader.getTestCaseNames
    vars(unittest.defaultTestLoader)["getTestCaseNames"] = lambda suite: [
        name for name in every(suite) if is_selected(f"{suite.__name__}.{name}")]
    # A filter leaves most files without a case. From 3.12, Python fails those.
    vars(sys.modules["unittest.main"])["_NO_TESTS_EXITCODE"] = 0
