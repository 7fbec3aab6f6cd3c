"""Gives a search one build of a program, with each mutant behind a switch."""

import dataclasses
import pathlib
import shlex
import tempfile
import time
from collections.abc import Sequence

from harness.mutation import relink, switches
from harness.mutation.mutant_programs import MutantPrograms
from harness.mutation.planted_bugs import PlantedBug


@dataclasses.dataclass
class Built:
    """The programs of one mutant, or the reason why they do not build."""
    program: pathlib.Path | None = None
    fuzzer: pathlib.Path | None = None  # Only for libFuzzer's engines.
    seconds: float = 0
    complaint: str = ""
    command: str = ""  # For a shell. Unlike `program`, it works after the search too.


class SharedBuild:
    """Builds the target `label`. Raises Failed if the checkout does not build.

    `config` is a Bazel configuration, or empty. `folder` gets a script per mutant.
    """

    def __init__(self, label: str, config: str, folder: pathlib.Path) -> None:
        self._label, self._config = label, config
        self._folder = pathlib.Path(tempfile.mkdtemp(dir=folder))
        self.relinker = relink.Relinker(relink.build_and_plan([label], config), self._folder)
        self.plain = self.relinker.program(label)

    def with_mutants(self, bugs: Sequence[PlantedBug]) -> dict[str, Built]:
        """By name. A mutant of another program's files gets the unmodified program."""
        built = {bug.name: Built(self.plain) for bug in bugs}
        if not (linked := list(filter(self.relinker.is_affected_by, bugs))):
            return built
        began = time.monotonic()
        mutants = MutantPrograms(linked, self._label, self._config)
        seconds = (time.monotonic() - began) / len(linked)
        for name, program in mutants.programs.items():
            settings = shlex.join(map("=".join, switches.environment(program.mutants).items()))
            path = shlex.quote(str(program.path))
            script = self._folder / name
            script.write_text(f'#!/bin/sh\nexport {settings}\nexec {path} "$@"\n')
            script.chmod(0o755)
            built[name] = Built(script, seconds=seconds, command=f"{settings} {path}")
        return built | {name: Built(complaint=why) for name, why in mutants.broken.items()}
