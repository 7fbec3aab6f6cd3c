"""Finds the RapidCheck properties in the project's tests."""

import functools
import pathlib
import re
from collections.abc import Iterator
from typing import NamedTuple

from harness.campaign.store import Refused
from harness.support.paths import ROOT

LIBRARY, HARNESS = "properties", "harness_properties"  # The engines.
# The log's conformance suite tests the library.
LIBRARY_FOLDERS = ("raft", "harness/conformance")
TEST = re.compile(r"^(RC_GTEST_\w*PROP|(?:TYPED_)?TEST(?:_[FP])?)\(\s*(\w+),\s*(\w+)(.*?)^\}",
                  re.MULTILINE | re.DOTALL)
USE = re.compile(r"\bRC_GTEST_\w*PROP\(|\brc::check\(")


class Property(NamedTuple):
    label: str
    name: str  # As a filter of GoogleTest.


def properties_in(file: pathlib.Path) -> Iterator[Property]:
    """Raises Refused if a property would be left out, or could not fail."""
    text, shown = file.read_text(), file.relative_to(ROOT)
    if not USE.search(text):
        return
    if USE.search(TEST.sub("", text)):
        raise Refused(f"{shown}: a property is outside of any test")
    if re.search(r"^\s*rc::check\(", text, re.MULTILINE):
        raise Refused(f"{shown}: the result of rc::check is ignored")
    for test in TEST.finditer(text):
        if USE.search(test[0]):
            package = next(one for one in shown.parents if (ROOT / one / "BUILD.bazel").exists())
            macro, suite, name, _ = test.groups()
            is_plain = macro in ("RC_GTEST_PROP", "TEST", "TEST_F")
            yield Property(f"//{package}:{file.stem}",
                           f"{suite}.{name}" if is_plain else f"*{suite}*.{name}*")


@functools.cache
def of_engine(engine: str) -> list[Property]:
    """Raises Refused."""
    files = [file for folder in ("raft", "invariants", "harness")
             for file in sorted((ROOT / folder).rglob("*.cc"))]
    return [found for file in files
            if any(file.is_relative_to(ROOT / folder) for folder in LIBRARY_FOLDERS) == (engine == LIBRARY)
            for found in properties_in(file)]


def labels_of(engine: str) -> list[str]:
    """Raises Refused."""
    return sorted({one.label for one in of_engine(engine)})
