"""Generates bash completion from the `--help` of the installed programs."""

import dataclasses
import pathlib
import re
import string

from ci.packaging.build import PackagingError, output_of
from harness.campaign.__main__ import MODES

# These match the help of both CLI11 and argparse.
OPTION = re.compile(r"^ {2,10}(--?\w[\w-]*(?:, *--?\w[\w-]*)*)"
                    r"( (?!Excludes:|Needs:)[A-Z{\[])?", re.MULTILINE)
SUBCOMMANDS = re.compile(r"^(?:sub)?commands[a-z ]*:\n((?: .*\n)+)",
                         re.MULTILINE | re.IGNORECASE)
SUBCOMMAND = re.compile(r"^  ([a-z][a-z0-9-]*)", re.MULTILINE)
# These commands pass unknown options to `raftproof run`.
PASS_TO_RUN = ("raftproof campaign", "raftproof campaign batch",
               "raftproof campaign pr")

SCRIPT = string.Template("""\
# Bash completion for $name, generated from its --help.

# Sets the caller's subcommands, flags and with_value for the command $$1.
_${name}_lookup() {
  subcommands='' flags='' with_value=''
  case $$1 in
$cases
  esac
}

_${name}_complete() {
  local command=$name current=$${COMP_WORDS[COMP_CWORD]}
  local word subcommands flags with_value wants_value=''
  _${name}_lookup "$$command"
  for word in "$${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    if [[ $$word == = ]]; then  # Bash splits NAME=VALUE into three words.
      wants_value=1
    elif [[ $$wants_value ]]; then
      wants_value=''
    elif [[ " $$with_value " == *" $$word "* ]]; then
      wants_value=1
    elif [[ " $$subcommands " == *" $$word "* ]]; then
      command+=" $$word"
      _${name}_lookup "$$command"
    fi
  done
  # With an empty reply, bash completes file names.
  COMPREPLY=()
  [[ $$wants_value ]] && return 0
  local candidates=$$subcommands
  [[ $$current == -* ]] && candidates="$$flags $$with_value"
  mapfile -t COMPREPLY < <(compgen -W "$$candidates" -- "$$current")
}

complete -o default -F _${name}_complete $name
""")


@dataclasses.dataclass
class Command:
    subcommands: set[str] = dataclasses.field(default_factory=set)
    flags: set[str] = dataclasses.field(default_factory=set)
    with_value: set[str] = dataclasses.field(default_factory=set)


def parse_help(text: str) -> Command:
    command = Command()
    for names, value in OPTION.findall(text):
        options = command.with_value if value else command.flags
        options.update(re.split(r", *", names))
    for section in SUBCOMMANDS.findall(text):
        command.subcommands.update(SUBCOMMAND.findall(section))
    return command


def commands_of(program: pathlib.Path, *words: str) -> dict[str, Command]:
    """Returns this command and all below it, by their full names."""
    name = " ".join((program.name, *words))
    command = parse_help(output_of(program, *words, "--help-all"))
    if "--help" not in command.flags:
        raise PackagingError(f"found no options in `{name} --help-all`")
    if name == "raftproof campaign":
        command.subcommands = set(MODES)
    commands = {name: command}
    for subcommand in sorted(command.subcommands):
        commands |= commands_of(program, *words, subcommand)
    return commands


def bash_script(program: pathlib.Path) -> str:
    """Raises PackagingError if the program's help cannot be read."""
    commands = commands_of(program)
    if program.name == "raftproof":
        commands["raftproof help"].subcommands = (
            commands["raftproof"].subcommands)
        for name in PASS_TO_RUN:
            commands[name].flags |= commands["raftproof run"].flags
            commands[name].with_value |= commands["raftproof run"].with_value
    cases = []
    for name, command in commands.items():
        cases.append(f"    '{name}')")
        cases += [f"      {variable}='{' '.join(sorted(words))}'"
                  for variable, words in vars(command).items() if words]
        cases.append("      ;;")
    return SCRIPT.substitute(name=program.name, cases="\n".join(cases))
