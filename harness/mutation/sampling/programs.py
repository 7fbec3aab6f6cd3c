"""The programs of all engines and tests, each built once with all mutants."""

import dataclasses
import pathlib
import tempfile
from collections.abc import Iterable

from harness.mutation import relink


class Build:
    """The programs of one Bazel configuration. Raises Failed if they do not build."""

    def __init__(self, labels: Iterable[str], config: str, folder: pathlib.Path) -> None:
        self.labels = sorted(set(labels))
        plan, own = relink.build_and_plan(self.labels, config), pathlib.Path(tempfile.mkdtemp(dir=folder))
        # Bazel's next build removes the links to the toolchains that it does not use.
        for entry in (*plan.root.iterdir(), *(plan.root / "external").iterdir()):
            if (link := own / "root" / entry.relative_to(plan.root)).name != "external":
                link.parent.mkdir(parents=True, exist_ok=True)
                link.symlink_to(entry.resolve())
        self.relinker = relink.Relinker(dataclasses.replace(plan, root=own / "root"), own)
        self.linked = {label: set(self.relinker.link_command(label).words) for label in self.labels}

    def has(self, label: str, source: str) -> bool:
        """Whether the linker gets this source file for that program."""
        unit = self.relinker.units.get(source)
        return unit is not None and unit.value_of("-o") in self.linked[label]

    def switched(self, texts: dict[str, str], labels: Iterable[str]) -> dict[str, pathlib.Path]:
        """Links these programs with `texts` in place of their files."""
        changes = self.relinker.recompile(texts)
        programs: dict[pathlib.Path, pathlib.Path] = {}  # Tests may share one.
        found = {}
        for label in labels:
            if (original := self.relinker.program(label)) not in programs:
                programs[original] = self.relinker.link_with(label, changes)
            found[label] = programs[original]
        return found
