#!/usr/bin/env python3
"""Holds sources.txt, by which build.sh compiles, against what Bazel knows.

    sources.py [--rewrite] QUERIED...

QUERIED are files with the labels that a fuzz target is made of, as fuzz.bzl has
them made: NAME_sources, and NAME_units with the rules of its unity build.
`bazel run //ci/oss-fuzz:rewrite` makes the list anew.
"""

import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
LIST = ROOT / "ci/oss-fuzz/sources.txt"
HEAD = """# What the fuzz targets are compiled of, for build.sh; see sources.py.
# main TARGET ITS_SOURCE DEFINES...
# clusters TARGETS..., which run whole clusters
# for TARGETS..., and below it what all of these share
# A source after `+` is compiled in one unit with the source above it.
"""
SOURCE = re.compile(
    r"^//((?:raft|harness|invariants)[^:]*):(.*\.(?:cc|proto))$", re.M)
TARGET = re.compile(r"^fuzz_target\(\n(.*?)^\)", re.M | re.S)
UNIT = re.compile(r"^_unit_source\(\n(.*?)^\)", re.M | re.S)
# These files need sources that Bazel generates. No fuzz target calls them, so
# the linker leaves them out as long as they are in no unit.
UNLINKED = ("harness/lin/report/history_page.cc",)


def rules():
    """The folder, name and text of each `fuzz_target`."""
    for file in sorted(path for folder in ("harness", "invariants", "raft")
                       for path in (ROOT / folder).rglob("BUILD.bazel")):
        for block in TARGET.findall(file.read_text()):
            name, = re.findall(r'^    name = "(\w+)"', block, re.M)
            yield file.parent.relative_to(ROOT), name, block


def mains():
    """The source and the defines of each fuzz target, by name."""
    found = {}
    for folder, name, block in rules():
        source, = re.findall(r'^    srcs = \["([^"]+)"\]', block, re.M)
        defines = re.findall(r'^    local_defines = \["([^"]+)"\]', block, re.M)
        found[name] = (f"{folder}/{source}", *(f"-D{define}" for define in defines))
    return found


def sources_in(queried):
    """The paths among the labels in a file."""
    return {f"{folder}/{name}"
            for folder, name in SOURCE.findall(queried.read_text())}


def units_in(queried: list[pathlib.Path]) -> dict[str, str]:
    """The unit in which Bazel compiles each source, if it is in one."""
    units = {}
    for path in queried:
        for rule in UNIT.findall(path.read_text()):
            (package, unit), = re.findall(r'^  out = "@*//(.*):(.*)"', rule, re.M)
            sources, = re.findall(r"^  sources = (.*)", rule, re.M)
            for name in re.findall(r'"([^"]+)"', sources):
                units[f"{package}/{name}"] = f"{package}/{unit}"
    for source in UNLINKED:
        del units[source]
    return units


def lines_of(sources: list[str], units: dict[str, str]) -> list[str]:
    """Lists the sources, with those of one unit together."""
    together: dict[str, list[str]] = {}
    # Local names can clash unless a unit keeps Bazel's order.
    position = {source: number for number, source in enumerate(units)}
    for source in sorted(sources, key=lambda source: position.get(source, -1)):
        together.setdefault(units.get(source, source), []).append(source)
    return ["  " + "\n  + ".join(unit) for unit in sorted(together.values())]


def listed(queried):
    """The text of the list."""
    targets, users = mains(), {}
    names = {path.name.removesuffix("_sources"): path for path in queried
             if path.name.endswith("_sources")}
    units = units_in([path for path in queried if path.name.endswith("_units")])
    if wrong := names.keys() ^ targets.keys():
        sys.exit("ci/oss-fuzz/BUILD.bazel: must list exactly the fuzz "
                 f"targets; missing or extra: {' '.join(sorted(wrong))}")
    for name, path in names.items():
        for source in sources_in(path) - {targets[name][0]}:
            users.setdefault(source, set()).add(name)
    groups = {}
    for source, some in sorted(users.items()):
        groups.setdefault(" ".join(sorted(some)), []).append(source)
    lines = [" ".join(["main", name, *words])
             for name, words in sorted(targets.items())]
    lines.append(" ".join(["clusters", *sorted(
        name for _, name, block in rules() if re.search(r'kind = "\w+_cluster"', block))]))
    for some, sources in sorted(groups.items()):
        lines += [f"for {some}", *lines_of(sources, units)]
    return HEAD + "\n".join(lines) + "\n"


def main():
    words = sys.argv[1:]
    rewrite = "--rewrite" in words
    text = listed([pathlib.Path(word) for word in words if word[0] != "-"])
    if rewrite:
        LIST.write_text(text)
    elif not LIST.exists() or LIST.read_text() != text:
        sys.exit("ci/oss-fuzz/sources.txt does not match the BUILD files; run: "
                 "bazel run //ci/oss-fuzz:rewrite")
    print(f"{text.count(chr(10) + '  ')} sources")


if __name__ == "__main__":
    main()
