"""Checks the sources against the module layers in ci/bazel/floors.bzl.

Fails if a module includes one that it may not depend on, a protobuf or sealed
header is included outside its modules, an #include path is not relative to the
project root, files include each other in a cycle, or a header lacks #pragma
once. A self-test checks that each of these errors is detected.
"""

import graphlib
import pathlib
import re
import sys
import tempfile

from ci.checks.root_argument import root_argument

HOUSES = ("raft", "invariants", "harness")
INCLUDE = re.compile(r'^\s*#\s*include\s*"([^"]+)"', re.MULTILINE)


def load_floors(root):
    floors = {"fail": sys.exit}
    exec((root / "ci/bazel/floors.bzl").read_text(), floors)
    return floors


def room_of(path, rooms):
    """The room of a file: the longest row that is its folder or its stem."""
    stem = re.sub(r"(_test|_bench|_fuzz)?\.[a-z.]+$", "", path)
    parts = stem.split("/")
    for length in range(len(parts), 0, -1):
        room = "/".join(parts[:length])
        if room in rooms:
            return room
    return None


def check_include(path, room, header, floors):
    """Yields what is wrong with `#include "header"` in the file `path`."""
    rooms = floors["ROOMS"]
    if header.split("/")[0] not in HOUSES:
        yield f'"{header}" is not relative to the project root'
        return
    if header.endswith(".pb.h"):
        if room not in floors["PROTOBUF_ROOMS"]:
            yield f"{room} may not use protobuf ({header})"
        return
    used = room_of(header, rooms)
    if used is None:
        yield f"{header} is in no module of ci/bazel/floors.bzl"
    elif used != room and used not in rooms[room]:
        yield f"{room} may not use {used} ({header})"
    may_name = floors["SEALED"].get(header)
    if may_name is None or re.search(r"_(test|bench)\.cc$", path):
        return
    if not path.startswith(tuple(may_name)):
        yield f"{header} may be included only in {', '.join(may_name)}"


def check_file(path, text, floors):
    room = room_of(path, floors["ROOMS"])
    if room is None:
        yield "in no module of ci/bazel/floors.bzl: add it to ROOMS"
        return
    for header in INCLUDE.findall(text):
        yield from check_include(path, room, header, floors)
    if path.endswith(".h") and not re.search(r"^#pragma once$", text, re.M):
        yield "#pragma once is missing"


def component_of(path: str, floors: dict) -> str:
    """A header and its source, which may be in a subfolder, are one component."""
    if not path.startswith("raft/cluster/node/"):
        return path.rpartition(".")[0]
    return f"{room_of(path, floors['ROOMS'])}/{pathlib.PurePath(path).stem}"


def check_cycles(texts: dict[str, str], floors: dict) -> list[str]:
    """Bazel sees no cycle inside a library, and most folders are one."""
    uses: dict[str, set[str]] = {}
    for path, text in texts.items():
        name = component_of(path, floors)
        used = {component_of(header, floors) for header in INCLUDE.findall(text)}
        uses.setdefault(name, set()).update(
            other for other in used - {name}
            if other.rpartition("/")[2] not in floors["MUTUAL"].get(name, []))
    wrong: list[str] = []
    while True:
        try:
            graphlib.TopologicalSorter(uses).prepare()
            return wrong
        except graphlib.CycleError as error:
            cycle = error.args[1][::-1]
            wrong.append(f"{min(cycle)}.cc: include cycle: {' -> '.join(cycle)}")
            uses[cycle[0]].remove(cycle[1])


def check_tree(root, floors):
    """Returns the number of files below `root` and what is wrong in them."""
    texts, wrong = {}, []
    for house in HOUSES:
        for source in sorted((root / house).rglob("*")):
            if source.suffix not in (".h", ".cc"):
                continue
            path = source.relative_to(root).as_posix()
            texts[path] = source.read_text()
            for what in check_file(path, texts[path], floors):
                wrong.append(f"{path}: {what}")
    return len(texts), wrong + check_cycles(texts, floors)


def check_table(floors):
    """The table itself: every room stands below all that use it."""
    above = set()
    for room, used in floors["ROOMS"].items():
        for name in used:
            if name not in above:
                yield f"floors.bzl: {room} uses {name}, which is not below it"
            if (name.startswith("harness/backends/")
                    and room not in floors["BACKEND_USERS"]):
                yield f"floors.bzl: {room} may not name the backend {name}"
        above.add(room)


# A file, its text, and what must be found in it ("" means nothing).
PLANTED = [
    ("raft/quorum/majority.cc", '#include "raft/types.h"\n', ""),
    ("raft/types.h", '#pragma once\n#include "raft/base/check.h"\n', ""),
    ("raft/raw_node_test.cc", '#include "raft/raw_node.h"\n', ""),
    ("raft/raw_node.cc", '#include <gtest/gtest.h>\n', ""),
    ("raft/wire/codec.cc", '#include "raft/wire/raft.pb.h"\n', ""),
    ("harness/world/replica.cc", '#include "raft/raw_node.h"\n', ""),
    ("harness/run/run_bench.cc", '#include "raft/raw_node.h"\n', ""),
    ("harness/raftproof.cc", '#include "harness/run/run.h"\n', ""),
    ("raft/quorum/joint.cc", '#include "raft/tracker/progress.h"\n',
     "raft/quorum may not use raft/tracker"),
    ("raft/base/check.h", '#pragma once\n#include "raft/types.h"\n',
     "raft/base may not use raft/types"),
    ("raft/core/raft.cc", '#include "invariants/view.h"\n',
     "raft/core may not use invariants"),
    ("raft/driver.cc", '  #  include "harness/world/world.h"\n',
     "raft/driver may not use harness/world"),
    ("invariants/all_test.cc", '#include "raft/raw_node.h"\n',
     "invariants may not use raft/raw_node"),
    ("harness/world/world.h", '#pragma once\n#include "harness/run/run.h"\n',
     "harness/world may not use harness/run"),
    ("harness/run/run.cc", '#include "raft/raw_node.h"\n',
     "raft/raw_node.h may be included only in"),
    ("raft/log/raft_log.cc", '#include "raft/wire/raft.pb.h"\n',
     "raft/log may not use protobuf"),
    ("raft/core/near.cc", '#include "raft.h"\n',
     "not relative to the project root"),
    ("harness/view/a.cc", '#include "harness/view/b.h"\n', "include cycle"),
    ("harness/view/b.cc", '#include "harness/view/a.h"\n', ""),
    ("harness/explore/parts.cc", '#include "harness/backends/subject/guest.h"\n',
     "harness/explore may not use harness/backends/subject"),
    ("harness/backends/node/host.cc", '#include "harness/backends/subject/guest.h"\n',
     "harness/backends/node may not use harness/backends/subject"),
    ("raft/attic/old.cc", "", "in no module"),
    ("raft/core/raft.h", "class Raft;\n", "#pragma once is missing"),
]


def check_planted(floors):
    """Yields every planted fault that check_tree misses or makes up."""
    with tempfile.TemporaryDirectory() as directory:
        root = pathlib.Path(directory)
        for path, text, _ in PLANTED:
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_text(text)
        _, found = check_tree(root, floors)
    for path, _, expected in PLANTED:
        here = [what for what in found if what.startswith(path + ":")]
        if expected and not any(expected in what for what in here):
            yield f"self-test: {path}: missed error: {expected}"
        if len(here) > bool(expected):
            yield f"self-test: unexpected errors: {here}"


def main():
    root = root_argument(__doc__)
    floors = load_floors(root)
    files, wrong = check_tree(root, floors)
    wrong = [*check_table(floors), *check_planted(floors), *wrong]
    for what in wrong:
        print(what, file=sys.stderr)
    print(f"{files} files in {len(floors['ROOMS'])} modules, {len(wrong)} "
          "errors")
    sys.exit(1 if wrong else 0)


if __name__ == "__main__":
    main()
