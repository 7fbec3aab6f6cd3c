"""Puts many mutants into one program, each behind a switch.

A function that mutants change gets one body for each of them, and its original
body last. The environment variable RAFTPROOF_MUTANTS selects the mutants when
a program starts. A patch that changes anything outside function bodies except
includes cannot be switched.
"""

import dataclasses
import math
import pathlib
import re
from collections.abc import Iterable

from harness.mutation.planted_bugs import PlantedBug
from harness.support.building import Failed
from harness.support.token_mutants import Mutant

VARIABLE = "RAFTPROOF_MUTANTS"
TOKEN = re.compile(r"""//[^\n]*|/\*.*?\*/|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\])*"|"""
                   r"""\d[\w']*|'(?:\\.|[^'\\])+'|\w+|\S""", re.DOTALL)
# A brace after one of these opens the body of a function.
BEFORE_BODY = {")", "const", "override", "noexcept", "final", "&"}
INCLUDE = re.compile(r"^#include .*\n", re.MULTILINE)
# Several files may be compiled as one unit.
SWITCH = """#ifndef MUTANT_{name}
#define MUTANT_{name}
#include <cstdlib>
#include <cstring>
inline const bool mutant_{name} =
    std::getenv("{variable}") && std::strstr(std::getenv("{variable}"), ",{name},");
#endif
"""

Function = tuple[str, int]  # A file, and the position of a body among its parts.


@dataclasses.dataclass
class Switch:
    """The changes of one mutant."""
    bodies: dict[Function, str] = dataclasses.field(default_factory=dict)
    includes: dict[str, list[str]] = dataclasses.field(default_factory=dict)


def environment(names: Iterable[str]) -> dict[str, str]:
    """Switches these mutants on, and all others off."""
    return {VARIABLE: f",{','.join(names)},"}


def split(source: str) -> list[str]:
    """Cuts C++ into parts. Those at odd positions are bodies of functions."""
    cuts, depth, before, in_class_head = [0], 0, "", False
    for found in TOKEN.finditer(source):
        token = found[0]
        if token.startswith(("//", "/*")):
            continue
        if depth:
            depth += (token == "{") - (token == "}")
            if not depth:
                cuts.append(found.end())
        elif token == "{" and before in BEFORE_BODY and not in_class_head:
            cuts.append(found.start())
            depth = 1
        if token in ("class", "struct", "{", ";", ")"):
            in_class_head = token in ("class", "struct")
        before = token
    return [source[begin:end] for begin, end in zip(cuts, [*cuts[1:], len(source)])]


def declarations(parts: list[str]) -> list[list[str]]:
    """The tokens outside function bodies, without includes and comments."""
    return [[found[0] for found in TOKEN.finditer(INCLUDE.sub("", part))
             if not found[0].startswith("//")] for part in parts[::2]]


def switch_of(bug: PlantedBug, root: pathlib.Path) -> Switch | None:
    """None if the mutant cannot be switched. Raises Failed."""
    switch = Switch()
    for file, text in bug.patched(root).items():
        old, new = split((root / file).read_text()), split(text)
        if declarations(old) != declarations(new):
            return None
        switch.includes[file] = [line for line in INCLUDE.findall(new[0])
                                 if line not in old[0]]
        switch.bodies |= {(file, at): new[at] for at in range(1, len(new), 2)
                          if new[at] != old[at]}
    return switch


def switch_of_token(mutant: Mutant, parts: list[str]) -> Switch | None:
    """`parts` are those of its file. None outside the bodies of functions."""
    begin = 0
    for at, part in enumerate(parts):
        if at % 2 and begin < mutant.start and mutant.end < begin + len(part):
            body = part[:mutant.start - begin] + mutant.new + part[mutant.end - begin:]
            return Switch({(mutant.path, at): body}, {mutant.path: []})
        begin += len(part)
    return None


def branch(name: str, body: str) -> str:
    return f"if (::mutant_{name}) [[unlikely]] {body}"


def rewritten(switches: dict[str, Switch], tree: pathlib.Path) -> dict[str, str]:
    """The new text of each file of `tree` that a switch changes."""
    texts = {}
    for file in {file for switch in switches.values() for file in switch.includes}:
        parts, head = split((tree / file).read_text()), ""
        for name, switch in sorted(switches.items()):
            if file not in switch.includes:
                continue
            head += SWITCH.format(name=name, variable=VARIABLE)
            head += "".join(switch.includes[file])
            for (changed, at), body in switch.bodies.items():
                if changed == file:
                    parts[at] = f"{{ {branch(name, body)} else {parts[at]} }}"
        texts[file] = head + "".join(parts)
    return texts


def switches_of(bugs: Iterable[PlantedBug], root: pathlib.Path) -> dict[str, Switch]:
    """Raises Failed for a mutant that cannot be switched."""
    found = {}
    for bug in bugs:
        if not (switch := switch_of(bug, root)):
            raise Failed(f"{bug.name} changes more than function bodies")
        found[bug.name] = switch
    return found


def has_error(name: str, switch: Switch, texts: dict[str, str], output: str) -> bool:
    """Whether the compiler's output on `texts` has an error in this mutant."""
    for (file, _), body in switch.bodies.items():
        first = 1 + texts[file].partition(branch(name, body))[0].count("\n")
        lines = re.findall(rf"{re.escape(file)}:(\d+):\d+: error", output)
        if any(first <= int(line) <= first + body.count("\n") for line in lines):
            return True
    return False


def groups(switches: dict[str, Switch], size_max: float = math.inf) -> list[list[str]]:
    """Divides the mutants so that no two of a group change the same function."""
    found: list[list[str]] = []
    for name, switch in switches.items():
        for group in found:
            if len(group) < size_max and not any(
                    switch.bodies.keys() & switches[other].bodies.keys() for other in group):
                group.append(name)
                break
        else:
            found.append([name])
    return found
