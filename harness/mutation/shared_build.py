"""Gives a hunt of many mutants one build, with each mutant behind a switch."""

import pathlib
import shlex
import time
from collections.abc import Sequence

from harness.mutation import relink, switches
from harness.mutation.hunt_tree import Built
from harness.mutation.mutant_programs import LABEL, MutantPrograms, label_for
from harness.mutation.planted_bugs import PlantedBug

MUTANTS_MIN = 20  # Fewer are built sooner one by one.


class SharedBuild:
    """Takes the place of a Relinker. Raises Failed if the checkout does not build.

    `config` is a Bazel configuration, or empty. `folder` gets a script per mutant.
    """

    def __init__(self, bugs: Sequence[PlantedBug], config: str,
                 folder: pathlib.Path) -> None:
        self._folder = folder
        self._plain: dict[str, pathlib.Path] = {}
        linked = []
        for label in sorted({LABEL, *map(label_for, bugs)}):
            relinker = relink.Relinker(relink.build_and_plan([label], config), folder)
            self._plain[label] = relinker.program(label)
            linked += [bug for bug in bugs
                       if label_for(bug) == label and relinker.is_affected_by(bug)]
        began = time.monotonic()
        self._mutants = MutantPrograms(linked, config=config)
        self._seconds_each = (time.monotonic() - began) / len(bugs)

    def program(self, label: str) -> pathlib.Path:
        """The unmodified program."""
        return self._plain[label]

    def build(self, label: str, bug: PlantedBug) -> Built:
        if bug.name in self._mutants.broken:
            return Built(complaint=self._mutants.broken[bug.name])
        if not (program := self._mutants.programs.get(bug.name)):
            return Built(self.program(label))
        settings = map("=".join, switches.environment(program.mutants).items())
        script = self._folder / bug.name
        script.write_text(f"#!/bin/sh\nexport {shlex.join(settings)}\n"
                          f'exec {shlex.quote(str(program.path))} "$@"\n')
        script.chmod(0o755)
        return Built(script, seconds=self._seconds_each)
