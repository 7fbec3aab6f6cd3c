#!/usr/bin/env python3
"""Holds sources.txt, by which build.sh compiles, against what Bazel knows.

    sources.py [--rewrite] QUERIED...

QUERIED are files with the labels that a fuzz target is made of, as fuzz.bzl has
them made: NAME_sources. `bazel run //ci/oss-fuzz:rewrite` makes the list anew.
"""

import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
LIST = ROOT / "ci/oss-fuzz/sources.txt"
HEAD = """# What the fuzz targets are compiled of, for build.sh; see sources.py.
# main TARGET ITS_SOURCE DEFINES...
# for TARGETS..., and below it what all of these share
"""
SOURCE = re.compile(
    r"^//((?:raft|harness|invariants)[^:]*):(.*\.(?:cc|proto))$", re.M)
TARGET = re.compile(r"^fuzz_target\(\n(.*?)^\)", re.M | re.S)


def mains():
    """The source and the defines of each fuzz target, by name."""
    found = {}
    for file in sorted(ROOT.glob("[a-z]*/**/BUILD.bazel")):
        for block in TARGET.findall(file.read_text()):
            name, = re.findall(r'^    name = "(\w+)"', block, re.M)
            source, = re.findall(r'^    srcs = \["([^"]+)"\]', block, re.M)
            defines = re.findall(r'^    local_defines = \["([^"]+)"\]', block,
                                 re.M)
            found[name] = (f"{file.parent.relative_to(ROOT)}/{source}",
                           *(f"-D{define}" for define in defines))
    return found


def sources_in(queried):
    """The paths among the labels in a file."""
    return {f"{folder}/{name}"
            for folder, name in SOURCE.findall(queried.read_text())}


def listed(queried):
    """The text of the list."""
    targets, users = mains(), {}
    names = {path.name.removesuffix("_sources"): path for path in queried}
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
    for some, sources in sorted(groups.items()):
        lines += [f"for {some}", *(f"  {source}" for source in sources)]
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
