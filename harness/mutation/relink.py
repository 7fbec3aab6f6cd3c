"""Builds a mutant by compiling only its source files and linking again.

Bazel builds the unmodified programs once, and reports its compile and link
commands. Each mutant then repeats some of those commands outside Bazel, and
leaves the checkout unchanged.
"""

import dataclasses
import functools
import json
import pathlib
import re
import subprocess
import tempfile
from collections.abc import Sequence
from typing import Any

from harness.mutation.planted_bugs import PlantedBug
from harness.mutation.threads import map_in_threads
from harness.support import children
from harness.support.building import Failed
from harness.support.paths import ROOT

UNIT = re.compile(r"/part\d+_\w+\.cc$")  # As ci/bazel/units.bzl names them.
INCLUDED = re.compile(r'^#include "(.+\.cc)"$', re.MULTILINE)
INCLUDE = re.compile(r'^#include "(.+)"', re.MULTILINE)


@dataclasses.dataclass
class Command:
    words: list[str]
    environment: dict[str, str]

    def value_of(self, option: str) -> str:
        return self.words[self.words.index(option) + 1]


@dataclasses.dataclass
class Plan:
    """The commands of a finished build. Their paths start at `root`."""
    root: pathlib.Path
    compiles: list[Command]
    links: list[Command]
    # Bazel points this link at the configuration that it has built last.
    programs: pathlib.Path = dataclasses.field(default_factory=lambda: (ROOT / "bazel-bin").resolve())


def bazel(*words: str) -> str:
    done = children.run(("bazel", words[0], "--noshow_progress", *words[1:]),
                        cwd=ROOT, text=True, stdout=subprocess.PIPE,
                        stderr=subprocess.PIPE)
    if done.returncode:
        raise Failed(f"bazel {words[0]} failed:\n{done.stderr}")
    return str(done.stdout)


def command_of(action: dict[str, Any]) -> Command:
    # Some versions of Bazel list a parameter file's arguments in both places.
    expanded = "-o" in action["arguments"]
    files = {"@" + file["execPath"]: [] if expanded else file["arguments"]
             for file in action.get("paramFiles", [])}
    return Command(
        [word for argument in action["arguments"]
         for word in files.get(argument, [argument])],
        {pair["key"]: pair["value"]
         for pair in action.get("environmentVariables", [])})


def build_and_plan(labels: Sequence[str], config: str = "") -> Plan:
    """Builds the targets in the Bazel configuration `config`, or the default one."""
    options = [f"--config={config}"] if config else []
    bazel("build", *options, *labels)
    actions = json.loads(bazel(
        "aquery", *options, "--output=jsonproto", "--include_param_files",
        "--noinclude_artifacts",
        f"mnemonic('CppCompile|CppLink', deps({' + '.join(labels)}))"))["actions"]
    commands = [command for command in map(command_of, actions)
                if "-o" in command.words]
    return Plan(pathlib.Path(bazel("info", "execution_root").strip()),
                [command for command in commands if "-c" in command.words],
                [command for command in commands if "-c" not in command.words])


@functools.cache
def files_read(source: str) -> frozenset[str]:
    """The file, and the files of the checkout that it includes, transitively."""
    text = (ROOT / source).read_text() if (ROOT / source).is_file() else ""
    return frozenset({source}).union(*map(files_read, INCLUDE.findall(text)))


class Relinker:
    """Keeps its files in `folder`, which must exist and be absolute."""

    def __init__(self, plan: Plan, folder: pathlib.Path) -> None:
        self.plan = plan
        self.folder = folder
        self.units: dict[str, Command] = {}  # By each source file that it compiles.
        for command in plan.compiles:
            source = command.value_of("-c")
            members = (INCLUDED.findall((plan.root / source).read_text())
                       if UNIT.search(source) else [source])
            self.units.update(dict.fromkeys(members, command))

    def program(self, label: str) -> pathlib.Path:
        """The unmodified program. A test's may be shared with other tests."""
        package, _, name = label.removeprefix("//").partition(":")
        return (self.plan.programs / package / name).resolve()

    def link_command(self, label: str) -> Command:
        program = self.program(label)
        for command in self.plan.links:
            output = command.value_of("-o")
            if (output.endswith("/" + program.name)
                    and (self.plan.root / output).resolve() == program):
                return command
        raise Failed(f"Bazel reported no link command for {label}")

    def is_linked(self, source: str, label: str) -> bool:
        return (source in self.units and self.units[source].value_of("-o")
                in self.link_command(label).words)

    def is_affected_by(self, bug: PlantedBug) -> bool:
        """False if the mutant changes only source files that are not compiled."""
        return any(not file.endswith(".cc") or file in self.units for file in bug.files())

    def run(self, command: Command, changes: dict[str, list[str]]) -> None:
        words = [new for word in command.words
                 for new in changes.get(word, [word])]
        done = children.run(words, cwd=self.plan.root, env=command.environment,
                            text=True, stdout=subprocess.PIPE,
                            stderr=subprocess.STDOUT)
        if done.returncode:
            raise Failed(f"build failed:\n{done.stdout}")

    def compile_to(self, command: Command, output: pathlib.Path, *first: str) -> None:
        """`first` is the source, with options that precede the command's own."""
        output.parent.mkdir(parents=True, exist_ok=True)
        self.run(command, {
            command.words[0]: [command.words[0], "-w", *first],
            command.value_of("-c"): [],
            command.value_of("-o"): [str(output)],
            command.value_of("-MF"): [str(output.with_suffix(".d"))]})

    def link_with(self, label: str, changes: dict[str, list[str]]) -> pathlib.Path:
        command = self.link_command(label)
        program = self.folder / "programs" / command.value_of("-o")
        program.parent.mkdir(parents=True, exist_ok=True)
        program.unlink(missing_ok=True)
        self.run(command, changes | {command.value_of("-o"): [str(program)]})
        return program

    def rebuild(self, label: str, texts: dict[str, str], below: str = "") -> pathlib.Path:
        """Links a program with `texts` in place of their files, headers too."""
        return self.link_with(label, self.recompile(texts, below))

    def recompile(self, texts: dict[str, str], below: str = "",
                  options: Sequence[str] = ()) -> dict[str, list[str]]:
        """Returns the changes for link_with.

        It compiles each unit again that has such a file, or that includes one
        from a source whose path starts with `below`.
        """
        tree = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        for file, text in texts.items():
            (tree / file).parent.mkdir(parents=True, exist_ok=True)
            (tree / file).write_text(text)
        units = {unit.value_of("-o"): unit for source, unit in self.units.items()
                 if source in texts
                 or source.startswith(below) and files_read(source) & texts.keys()}

        def compile_unit(output: str) -> list[str]:
            source = units[output].value_of("-c")
            self.compile_to(units[output], tree / output, *options, "-iquote", str(tree),
                            str(tree / source) if source in texts else source)
            return [str(tree / output)]

        return dict(zip(units, map_in_threads(compile_unit, units)))
