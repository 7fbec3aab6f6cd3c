"""Builds mutants by compiling only their source files and linking again.

Bazel builds the unmodified programs once, and reports its compile and link
commands. `Build` repeats some of those commands outside Bazel, and leaves the
checkout unchanged.
"""

import dataclasses
import functools
import json
import pathlib
import re
import shutil
import subprocess
import tempfile
import weakref
from collections.abc import Iterable, Sequence
from typing import Any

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
    programs: pathlib.Path  # The configuration's bazel-bin.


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


def build_and_plan(labels: Sequence[str], config: str) -> Plan:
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
                [command for command in commands if "-c" not in command.words],
                pathlib.Path(bazel("info", *options, "bazel-bin").strip()))


@functools.cache
def files_read(source: str) -> frozenset[str]:
    """The file, and the files of the checkout that it includes, transitively."""
    text = (ROOT / source).read_text() if (ROOT / source).is_file() else ""
    return frozenset({source}).union(*map(files_read, INCLUDE.findall(text)))


class Build:
    """Targets in the Bazel configuration `config`, or in the default one.

    Its files last as long as the object. All methods raise Failed.
    """

    def __init__(self, labels: Iterable[str], config: str = "") -> None:
        self.labels, self.config = sorted(set(labels)), config
        self.plan = build_and_plan(self.labels, config)
        self.folder = pathlib.Path(tempfile.mkdtemp())
        weakref.finalize(self, shutil.rmtree, self.folder, ignore_errors=True)
        self._root = self.folder / "root"
        self._root.mkdir()
        # Bazel's next build removes the links to the toolchains that it does not use.
        (self._root / "external").symlink_to(self.plan.root / "../../external")
        for entry in self.plan.root.iterdir():
            if entry.name != "external":
                (self._root / entry.name).symlink_to(entry.resolve())
        self.units: dict[str, Command] = {}  # By each source file that it compiles.
        for command in self.plan.compiles:
            source = command.value_of("-c")
            members = (INCLUDED.findall((self._root / source).read_text())
                       if UNIT.search(source) else [source])
            self.units.update(dict.fromkeys(members, command))
        self._links = {label: self._link_command(label) for label in self.labels}

    def program(self, label: str) -> pathlib.Path:
        """The unmodified program. A test's may be shared with other tests."""
        return (self.plan.programs / path_of(label)).resolve()

    def has(self, label: str, source: str) -> bool:
        """Whether the linker gets this source file for that program."""
        return source in self.units and self.units[source].value_of("-o") in self._links[label].words

    def link(self, texts: dict[str, str], labels: Iterable[str], below: str = "") -> dict[str, pathlib.Path]:
        """Returns these programs with `texts` in place of their files, as `compile` does."""
        objects, folder = self.compile(texts, below), pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        linked: dict[pathlib.Path, pathlib.Path] = {}
        programs = {label: folder / path_of(label) for label in labels}
        for label, program in programs.items():
            program.parent.mkdir(parents=True, exist_ok=True)
            # A shared test program selects its cases by the path that it is run as.
            if (first := linked.setdefault(self.program(label), program)) != program:
                program.symlink_to(first)
            else:
                command = self._links[label]
                changes = objects | {command.value_of("-o"): [str(program)]}
                if below:
                    # Other objects have unchanged copies of inline functions, and the linker keeps the first.
                    front = [new for old in command.words for new in objects.get(old, ())]
                    changes |= {old: [] for old in objects}
                    changes[command.words[0]] = [command.words[0], *front]
                self._run(command, changes)
        return programs

    def compile(self, texts: dict[str, str], below: str = "",
                options: Sequence[str] = ()) -> dict[str, list[str]]:
        """Compiles each unit that has a file of `texts`, or that includes one from a source
        whose path starts with `below`. Returns the new object files by the old ones."""
        tree = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        for file, text in texts.items():
            (tree / file).parent.mkdir(parents=True, exist_ok=True)
            (tree / file).write_text(text)
        units = {unit.value_of("-o"): unit for source, unit in self.units.items()
                 if source in texts
                 or source.startswith(below) and files_read(source) & texts.keys()}

        def compile_unit(old: str) -> list[str]:
            command, new = units[old], tree / old
            compiler, source = command.words[0], command.value_of("-c")
            new.parent.mkdir(parents=True, exist_ok=True)
            self._run(command, {
                compiler: [compiler, "-w", *options, "-iquote", str(tree),
                           str(tree / source) if source in texts else source],
                source: [], old: [str(new)], command.value_of("-MF"): [str(new.with_suffix(".d"))]})
            return [str(new)]

        return dict(zip(units, map_in_threads(compile_unit, units)))

    def _link_command(self, label: str) -> Command:
        program = self.program(label)
        for command in self.plan.links:
            output = command.value_of("-o")
            if output.endswith("/" + program.name) and (self._root / output).resolve() == program:
                return command
        raise Failed(f"Bazel reported no link command for {label}")

    def _run(self, command: Command, changes: dict[str, list[str]]) -> None:
        words = [new for word in command.words for new in changes.get(word, [word])]
        done = children.run(words, cwd=self._root, env=command.environment,
                            text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if done.returncode:
            raise Failed(f"build failed:\n{done.stdout}")


def path_of(label: str) -> str:
    return label.removeprefix("//").replace(":", "/")
