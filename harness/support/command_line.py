"""The `--help` and `--help-all` of every command that is written in Python."""

import argparse
import shutil
import textwrap
from typing import Any

HELP_FLAGS = frozenset(("-h", "--help", "--help-all"))


class Parser(argparse.ArgumentParser):
    """A parser whose help opens with `description`: a paragraph on what the
    command is for, and then indented examples that start with `prog`.

    `--help` lists the options that `common` names, like "--for --jobs": at most
    12, and all by default. `--help-all` adds the others, and `details`. A
    paragraph is filled to the terminal unless it has an indented line.
    """

    def __init__(self, prog: str, description: str | None, common: str = "",
                 details: str = "", **settings: Any) -> None:
        super().__init__(prog=prog, description=description, add_help=False,
                         **settings)
        self.common, self.details = common.split(), details
        self.helps = [
            self.add_argument("-h", "--help", action=_Help, nargs=0, const=False,
                              default=argparse.SUPPRESS,
                              help="list the common options"),
            self.add_argument("--help-all", action=_Help, nargs=0, const=True,
                              default=argparse.SUPPRESS, help="list all options")]

    def format_usage(self) -> str:
        formatter = argparse.HelpFormatter(f"{self.prog} [OPTION...]")
        formatter.add_usage(self.usage, [
            action for action in self._actions
            if action.required or not action.option_strings], [])
        return formatter.format_help()

    def format_help(self, everything: bool = False) -> str:
        listed = [action for action in self._actions
                  if action not in self.helps and action.help != argparse.SUPPRESS]
        common = [action for action in listed
                  if not self.common or not action.option_strings
                  or set(action.option_strings) & set(self.common)]
        shown = listed + self.helps if everything else common
        formatter = argparse.HelpFormatter(self.prog)
        for title, is_option in ("arguments", False), ("options", True):
            formatter.start_section(title)
            formatter.add_arguments([action for action in shown
                                     if bool(action.option_strings) == is_option])
            formatter.end_section()
        parts = [_filled(_with_indented_examples(self.description or "")),
                 self.format_usage(),
                 formatter.format_help(), _filled(self.epilog)]
        if everything:
            parts.insert(-1, _filled(self.details))
        elif common != listed or self.details:
            parts.append("--help-all has the rest.")
        return "\n\n".join(part.rstrip() for part in parts if part) + "\n"


class _Help(argparse.Action):
    def __call__(self, parser: Any, *_: Any, **__: Any) -> None:
        print(parser.format_help(everything=self.const), end="")
        parser.exit()


def _with_indented_examples(description: str) -> str:
    """Since 3.13, Python strips the indentation that a docstring's lines share."""
    paragraphs = description.strip("\n").split("\n\n")
    paragraphs[1:2] = [textwrap.indent(textwrap.dedent(examples), "    ")
                       for examples in paragraphs[1:2]]
    return "\n\n".join(paragraphs)


def _filled(text: str | None) -> str:
    width = min(shutil.get_terminal_size().columns, 100)
    return "\n\n".join(
        paragraph if "\n " in "\n" + paragraph
        else textwrap.fill(paragraph, width, break_on_hyphens=False)
        for paragraph in (text or "").strip("\n").split("\n\n"))
