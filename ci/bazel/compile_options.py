"""Prints the compiler's options that a .bazelrc gives to one source file, as JSON.

    compile_options.py BAZELRC CONFIG FILE [COPT...]

compiler.bzl precompiles headers with them. CONFIG may be empty. FILE is a path
from the workspace's root, and its folder is its package. The rest are the `copts`
of its target.
"""

import json
import pathlib
import re
import sys
from collections.abc import Iterator

MARKER = "-DRAFTPROOF_"  # compiler.sh removes these.


def expand(lines: list[str], section: str) -> Iterator[tuple[str, str]]:
    """Yields the name and the value of each option, with --config replaced."""
    own = [words[1:] for words in map(str.split, lines) if words[:1] == [section]]
    if not own:
        sys.exit(f".bazelrc has no line for {section}")
    for word in (word for words in own for word in words):
        name, _, value = word.partition("=")
        if name == "--config":
            yield from expand(lines, f"build:{value}")
        else:
            yield name, value


def selects(patterns: str, file: str) -> bool:
    """Bazel tries a --per_file_copt on the target's label and on the file's path."""
    package, _, name = file.rpartition("/")
    included = [one for one in patterns.split(",") if not one.startswith("-")]
    excluded = [one[1:] for one in patterns.split(",") if one.startswith("-")]
    return any(any(re.search(one, text) for one in included)
               and not any(re.search(one, text) for one in excluded)
               for text in (f"//{package}:{name.partition('.')[0]}", file))


def options_of(bazelrc: str, config: str, file: str, *copts: str) -> dict[str, object]:
    lines = bazelrc.splitlines()
    given = list(expand(lines, "build"))
    if config:
        given += expand(lines, f"build:{config}")
    last = dict(given)
    optimized = last.get("--compilation_mode") == "opt"
    options = ["-fPIC"] if "--force_pic" in last or not optimized else []
    for kind in ("--copt", "--cxxopt"):
        options += (value for name, value in given if name == kind)
    options += copts
    for name, value in given:
        patterns, _, more = value.partition("@")
        if name == "--per_file_copt" and selects(patterns, file):
            options += more.split(",")
    return {"optimized": optimized,
            "options": [one for one in options if not one.startswith(MARKER)]}


if __name__ == "__main__":
    print(json.dumps(options_of(pathlib.Path(sys.argv[1]).read_text(), *sys.argv[2:])))
