"""Selects random mutants that can be switched and that compile."""

import collections
import functools
import itertools
from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from harness.mutation import switches
from harness.mutation.relink import Build
from harness.mutation.sifting import narrowed
from harness.mutation.threads import map_in_threads
from harness.support import token_mutants
from harness.support.building import Failed
from harness.support.paths import ROOT
from harness.support.token_mutants import Mutant

Record = dict[str, Any]


@functools.cache
def sites_of(path: str) -> dict[Mutant, Record]:
    """Describes each mutant of a file so that it can be found after other lines have
    changed. `repeat` counts the earlier ones with the same code and change."""
    text = (ROOT / path).read_text() if (ROOT / path).is_file() else ""
    lines, found = text.split("\n"), {}
    seen: collections.Counter[tuple[str, str]] = collections.Counter()
    for mutant in sorted(token_mutants.mutants_of(path, text)):
        line, change = mutant.line(text), mutant.change(text)
        code = lines[line - 1].strip()
        found[mutant] = {"path": path, "line": line, "change": change, "code": code,
                         "repeat": seen[code, change]}
        seen[code, change] += 1
    return found


def same_as(rows: Iterable[Record]) -> Iterator[Mutant]:
    """The mutants of an earlier report whose lines still exist."""
    for row in rows:
        for mutant, site in sites_of(row["path"]).items():
            if all(site[key] == row[key] for key in ("change", "code", "repeat")):
                yield mutant


class Sample:
    """`builds` have the commands that compile the candidates' files."""

    def __init__(self, candidates: Iterable[Mutant], count: int,
                 builds: Sequence[Build]) -> None:
        self.mutants: dict[str, Mutant] = {}  # By the names of their switches.
        self.switches: dict[str, switches.Switch] = {}
        self.skipped = 0
        self._builds = builds
        parts = functools.cache(lambda path: switches.split((ROOT / path).read_text()))
        numbered = enumerate(candidates)
        while more := list(itertools.islice(numbered, count - len(self.mutants))):
            batch = {f"m{number}": switch for number, mutant in more
                     if (switch := switches.switch_of_token(mutant, parts(mutant.path)))}
            self.switches |= self._compiling(batch)
            self.mutants |= {f"m{number}": mutant for number, mutant in more
                             if f"m{number}" in self.switches}
            self.skipped = more[-1][0] + 1 - len(self.mutants)

    def _compiling(self, batch: dict[str, switches.Switch]) -> dict[str, switches.Switch]:
        units: dict[tuple[Build, str], dict[str, switches.Switch]] = {}
        for name, switch in batch.items():
            path, = switch.includes
            build = next(one for one in self._builds if path in one.units)
            units.setdefault((build, build.units[path].value_of("-o")), {})[name] = switch
        kept = set().union(*map_in_threads(lambda key: compiling(key[0], units[key]), units))
        return {name: switch for name, switch in batch.items() if name in kept}


def compiling(build: Build, unit: dict[str, switches.Switch]) -> set[str]:
    """The mutants of one translation unit that compile. Raises Failed if the unit itself does not."""
    def check(texts: dict[str, str]) -> None:
        build.compile(texts, options=("-fsyntax-only", "-ferror-limit=0"))

    def errors(names: Iterable[str]) -> str:
        try:
            check(switches.rewritten({name: unit[name] for name in names}, ROOT))
        except Failed as error:
            return str(error)
        return ""

    left = list(unit)
    while left and (output := errors(left)):
        texts = switches.rewritten({name: unit[name] for name in left}, ROOT)
        guilty = [name for name in left if switches.has_error(name, unit[name], texts, output)]
        if not guilty:
            check({file: (ROOT / file).read_text() for file in texts})
            # A switch in a constexpr function causes its error elsewhere.
            guilty = narrowed(left, lambda names: bool(errors(names)))
        left = [name for name in left if name not in guilty]
    return set(left)
