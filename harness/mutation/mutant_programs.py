"""Builds raftproof for many mutants at once, from a build of the checkout."""

import dataclasses
import hashlib
import json
import pathlib
import shutil
import tempfile
from collections.abc import Iterable
from typing import Any

from harness.campaign.build import SERVER_SIMULATION
from harness.mutation import relink, switches
from harness.mutation.planted_bugs import PlantedBug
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
    """Each mutant is either in `programs`, or with the reason in `broken`.

    `target` replaces raftproof, and `config` the default Bazel configuration.
    Raises Failed if the unmodified program does not build.
    """

    def __init__(self, bugs: Iterable[PlantedBug], target: str = "",
                 config: str = "") -> None:
        self.programs: dict[str, Raftproof] = {}
        self.broken: dict[str, str] = {}
        by_label: dict[str, list[PlantedBug]] = {}
        for bug in bugs:
            by_label.setdefault(target or label_for(bug), []).append(bug)
        for label, group in by_label.items():
            self._add(label, group, config)

    def _add(self, label: str, bugs: list[PlantedBug], config: str) -> None:
        self._label, folder = label, FOLDER / config / label.partition(":")[2]
        with tempfile.TemporaryDirectory() as scratch:
            self._relinker = relink.Relinker(relink.build_and_plan([label], config),
                                             pathlib.Path(scratch))
            self._cache = folder / digest(self._relinker.program(label).read_bytes())
            if not self._cache.exists():
                shutil.rmtree(folder, ignore_errors=True)
                self._cache.mkdir(parents=True)
            switched = {}
            for bug in bugs:
                try:
                    if switch := switches.switch_of(bug, ROOT):
                        switched[bug.name] = switch
                    else:
                        self.programs[bug.name] = Raftproof(self._build(bug.patched(ROOT)))
                except Failed as error:
                    self.broken[bug.name] = str(error)
            self._add_switched(switched)

    def _build(self, texts: dict[str, str], below: str = "") -> pathlib.Path:
        kept = self._cache / digest(repr(sorted(texts.items())).encode())
        if not kept.exists():
            partial = kept.with_suffix(".partial")
            shutil.move(self._relinker.rebuild(self._label, texts, below), partial)
            partial.replace(kept)
        return kept

    def _add_switched(self, switched: dict[str, switches.Switch]) -> None:
        if not switched:
            return
        texts = switches.rewritten(switched, ROOT)
        try:
            # A switch changes no declaration, so the harness needs no new build.
            path = self._build(texts, below="raft/")
        except Failed as error:
            guilty = [name for name, switch in switched.items()
                      if switches.has_error(name, switch, texts, str(error))]
            if not guilty:
                raise
            for name in guilty:
                self.broken[name] = f"{name}.patch does not compile"
                del switched[name]
            self._add_switched(switched)
        else:
            self.programs |= {name: Raftproof(path, (name,)) for name in switched}


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()[:16]
