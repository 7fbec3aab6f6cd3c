"""Keeps programs with the mutants of corpus/bugs/, each behind a switch."""

import dataclasses
import hashlib
import json
import pathlib
import shlex
import shutil
from collections.abc import Iterable, Sequence
from typing import Any

from harness.campaign.build import SERVER_SIMULATION
from harness.mutation import switches
from harness.mutation.planted_bugs import PlantedBug
from harness.mutation.relink import Build
from harness.support.building import Failed
from harness.support.paths import ROOT
from harness.support.ran import call, ended

LABEL = "//harness:raftproof"
FOLDER = ROOT / "out/mutants"  # A subfolder for each current unmodified program.

Report = dict[str, Any]


def label_for(bug: PlantedBug) -> str:
    return str(SERVER_SIMULATION) if bug.needs_servers else LABEL


class NoReport(Exception):
    """The program crashed, hung or refused its input."""


@dataclasses.dataclass(frozen=True)
class Raftproof:
    path: pathlib.Path
    mutants: tuple[str, ...] = ()  # Those that are switched on.

    def report(self, *words: object, seconds: float = 600) -> Report:
        """Runs a subcommand with --json. Raises NoReport."""
        ran = call(self.path, *words, "--json", seconds=seconds,
                   environment=switches.environment(self.mutants))
        try:
            return dict(json.loads(ran.output.splitlines()[-1]))
        except (IndexError, ValueError):
            raise NoReport(f"`raftproof {words[0]}` {ended(ran)}") from None


class MutantPrograms:
    """Each mutant is either in `programs`, or with the reason in `broken`."""

    def __init__(self) -> None:
        self.programs: dict[str, Raftproof] = {}
        self.broken: dict[str, str] = {}

    def add(self, build: Build, bugs: Iterable[PlantedBug]) -> "MutantPrograms":
        """`build` has one target. Raises Failed for an error that no mutant explains."""
        switched = {}
        for bug in bugs:
            try:
                if switch := switches.switch_of(bug, ROOT):
                    switched[bug.name] = switch
                else:
                    self.programs[bug.name] = Raftproof(with_own_program(build, bug), (bug.name,))
            except Failed as error:
                self.broken[bug.name] = str(error)
        while switched:
            texts = switches.rewritten(switched, ROOT)
            try:
                # A switch changes no declaration, so the harness needs no new build.
                path = cached(build, texts, below="raft/")
            except Failed as error:
                if not (guilty := [name for name, switch in switched.items()
                                   if switches.has_error(name, switch, texts, str(error))]):
                    raise
                for name in guilty:
                    self.broken[name] = f"{name}.patch does not compile:\n{error}"
                    del switched[name]
            else:
                self.programs |= {name: Raftproof(path, (name,)) for name in switched}
                break
        return self


def raftproof_with(bugs: Sequence[PlantedBug]) -> MutantPrograms:
    """Each mutant in raftproof or in the server simulation, in the default build. Raises Failed."""
    mutants = MutantPrograms()
    for label in sorted(set(map(label_for, bugs))):
        mutants.add(Build([label]), (bug for bug in bugs if label_for(bug) == label))
    return mutants


def cached(build: Build, texts: dict[str, str], below: str = "") -> pathlib.Path:
    label, = build.labels
    folder = FOLDER / build.config / label.partition(":")[2]
    kept = folder / digest(build.program(label).read_bytes()) / digest(repr(sorted(texts.items())).encode())
    if not kept.parent.exists():
        shutil.rmtree(folder, ignore_errors=True)
        kept.parent.mkdir(parents=True)
    if not kept.exists():
        partial = kept.with_suffix(".partial")
        shutil.move(build.link(texts, [label], below)[label], partial)
        partial.replace(kept)
    return kept


def with_own_program(build: Build, bug: PlantedBug) -> pathlib.Path:
    """A mutant that changes a declaration gets a program, and a script as its switch."""
    mutant = cached(build, bug.patched(ROOT))
    on, off = (shlex.quote(str(path)) for path in (mutant, build.program(*build.labels)))
    script = mutant.with_name(bug.name)
    script.write_text(f'#!/bin/sh\ncase ${switches.VARIABLE} in *,{bug.name},*) exec {on} "$@" ;; esac\n'
                      f'exec {off} "$@"\n')
    script.chmod(0o755)
    return script


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()[:16]
