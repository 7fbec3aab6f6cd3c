"""Checks documented commands against the programs' help and the BUILD files."""

import dataclasses
import functools
import json
import os
import pathlib
import re
import shlex
import subprocess
from collections.abc import Iterator

from ci.checks.manual.pages import Block, Page

PROGRAMS = ("raftproof", "kv_server", "kv")
WITH_SUBCOMMANDS = (("raftproof",), ("raftproof", "wal"), ("kv",), ("bank",),
                    ("ci/campaign",), ("ci/cluster",), ("ci/interop",))
# The left side has the options of the right side.
ALIASES = ((["ci/raftproof"], ["raftproof"]),
           (["raftproof", "campaign"], ["ci/campaign"]),
           (["ci/cluster", "kv"], ["kv"]),
           (["ci/test"], ["bazel", "test"]))
WORD = re.compile(r"[a-z][a-z-]*")
OPTION = re.compile(r"--[a-z][\w-]*")
SEPARATOR = re.compile(r"\s(?:\|\|?|&&)\s|;\s|\$\(")
EXIT = re.compile(r"\s# exit (\d+)")


@dataclasses.dataclass
class Command:
    """One line of a shell block, with its continuation lines."""

    place: str  # Of the block.
    text: str

    @property
    def exit_code(self) -> int:
        match = EXIT.search(self.text)
        return int(match[1]) if match else 0


def commands_of(block: Block) -> list[Command]:
    lines = "\n".join(block.lines).replace("\\\n", " ").splitlines()
    return [Command(block.place, line) for line in lines
            if line.strip() and not line.lstrip().startswith("#")]


def invocations(line: str) -> Iterator[list[str]]:
    """Yields the words of each simple command, without variable settings."""
    for part in SEPARATOR.split(line.split(" # ")[0]):
        try:
            words = shlex.split(part)
        except ValueError:  # The separator was inside quotes.
            words = part.split()
        while words and re.match(r"\w+=|sudo$", words[0]):
            words.pop(0)
        if words:
            yield [word.rstrip(")") for word in words]


def declares(build: str, target: str) -> bool:
    """raft_simulation adds two targets to the one that it names."""
    simulations = re.findall(r'raft_simulation\(\s*name = "(\w+)"', build)
    return mentions(build, target) or re.sub("_(test|fuzz)$", "", target) in simulations


def mentions(text: str, word: str) -> bool:
    return re.search(rf"(?<![\w-]){re.escape(word)}(?![\w-])", text) is not None


@functools.cache
def help_of(*words: str) -> str:
    """Returns the help, or "" if the program refuses the words."""
    done = subprocess.run(
        (*words, "--help-all"), text=True, check=False, stdin=subprocess.DEVNULL,
        capture_output=True, env={**os.environ, "COLUMNS": "200"})
    return done.stdout if done.returncode == 0 else ""


@functools.cache
def settings_of(raftproof: pathlib.Path) -> set[str]:
    """Returns the names that --set takes."""
    terms = json.loads(subprocess.check_output((raftproof, "explain", "--json")))
    names = {row["name"] for row in terms["settings"] + terms["bounds"]}
    # The server simulation lists its own settings when it refuses one.
    refusal = subprocess.run(
        (raftproof, "run", "--set", "drive=server", "--set", "unknown=1"),
        capture_output=True, text=True, check=False).stderr
    return names | set(re.findall(r"\w+", refusal.split(" has ")[1].splitlines()[0]))


@dataclasses.dataclass
class Checker:
    root: pathlib.Path
    programs: dict[str, pathlib.Path]  # By the names in PROGRAMS.

    def help(self, program: str, *subcommands: str) -> str:
        path = self.programs.get(program, self.root / program)
        return help_of(str(path), *subcommands)

    def page_errors(self, page: Page) -> Iterator[str]:
        # A code span with a leading space is literal data, not a command.
        lines = [(place, text) for place, text in page.inline_code()
                 if not text.startswith(" ")]
        lines += [(command.place, command.text) for block in page.blocks
                  if block.is_shell for command in commands_of(block)]
        for place, line in lines:
            for error in self.errors(line):
                yield f"{place}: {line}: {error}"

    def errors(self, line: str) -> Iterator[str]:
        for words in invocations(line):
            for alias, meaning in ALIASES:
                if words[:len(alias)] == alias:
                    words = meaning + words[len(alias):]
            if words[0] == "bazel" or words[0].startswith("//"):
                yield from self.bazel_errors(words)
            elif words[0] in PROGRAMS or re.fullmatch(r"ci/\w+", words[0]):
                yield from self.option_errors(words[0], words[1:])

    def option_errors(self, program: str, words: list[str]) -> Iterator[str]:
        if program not in self.programs and not (self.root / program).exists():
            yield f"there is no {program}"
            return
        if not words:
            return
        command, text = [program], self.help(program)
        while (tuple(command) in WITH_SUBCOMMANDS and words and
               WORD.fullmatch(words[0])):
            name, *words = words
            # The subcommands of ci/cluster have no help of their own.
            own = text if program == "ci/cluster" else self.help(*command, name)
            if not own or not mentions(text, name):
                yield f"{' '.join(command)} has no subcommand {name}"
                return
            command.append(name)
            text = text + own if program == "kv" else own
        if command in (["ci/campaign"], ["ci/campaign", "batch"],
                       ["ci/campaign", "pr"]):
            text += self.help("raftproof", "run")
        for previous, word in zip([""] + words, words):
            if previous == "--sbatch":
                continue
            if option := OPTION.match(word):
                name = option[0]
            elif previous == "--only" and word[:1].islower():
                name = word
            else:
                if previous == "--set" and word[:1].islower():
                    yield from self.setting_errors(word.split("=")[0])
                continue
            if not name.startswith("--help") and not mentions(text, name):
                yield f"the help of {' '.join(command)} lacks {name}"

    def setting_errors(self, name: str) -> Iterator[str]:
        if name not in settings_of(self.programs["raftproof"]):
            yield f"there is no setting {name}"

    def bazel_errors(self, words: list[str]) -> Iterator[str]:
        for word in words:
            if config := re.fullmatch(r"--config=([\w-]+)", word):
                if f":{config[1]} " not in (self.root / ".bazelrc").read_text():
                    yield f".bazelrc has no configuration {config[1]}"
            elif label := re.fullmatch(r"//([\w/.]*\w):([\w.]+)", word):
                build = self.root / label[1] / "BUILD.bazel"
                if not build.is_file() or not (
                        label[2] == "all" or
                        build.with_name(label[2]).is_file() or
                        label[2].endswith("_test") and
                        any(build.parent.rglob(label[2] + ".*")) or
                        declares(build.read_text(), label[2])):
                    yield f"there is no target {word}"
