"""Loads a server description. docs/any-server.md defines its names."""

import inspect
import os
import pathlib
import re
import runpy
import shlex
import shutil
import traceback
from collections.abc import Callable
from typing import Any

from harness.chaos.supervised.errors import CannotRun
from harness.chaos.supervised.faults import FAULTS, Kind

SHIPPED = pathlib.Path(__file__).parents[1] / "servers"
SYSTEM_PATH = "/usr/local/bin:/usr/bin:/bin:/usr/local/sbin:/usr/sbin:/sbin"
ASSIGNMENT = re.compile(r"([A-Za-z_]\w*)=(.*)", re.ASCII | re.DOTALL)
# For each function: whether it is a coroutine, and its parameters.
FUNCTIONS = {
    "command": (False, ("node", "nodes")),
    "setup": (False, ("nodes",)),
    "prepare": (True, ("client", "nodes")),
    "write": (True, ("client", "node", "key", "value")),
    "read": (True, ("client", "node", "key")),
    "increment": (True, ("client", "node")),
    "check_replicas": (True, ("client", "nodes")),
}
ACTION = True, ("client", "node", "nodes")


def shipped_names() -> list[str]:
    return sorted(path.stem for path in SHIPPED.glob("*.py"))


class Description:
    """Raises CannotRun if the file is invalid."""

    def __init__(self, name: str, programs: dict[str, str]):
        """`programs` has the paths of programs that PATH does not decide."""
        self.programs = programs
        self.path = str(SHIPPED / f"{name}.py") if name in shipped_names() else name
        if not os.path.isfile(self.path):
            raise CannotRun(
                f"--server takes a Python file or one of {', '.join(shipped_names())}; "
                f"there is no file '{name}'"
            )
        try:
            names = runpy.run_path(self.path)
        except (Exception, SystemExit) as error:
            raise CannotRun(self.locate(error)) from None
        self.functions: dict[str, Callable[..., Any]] = {
            name: names[name] for name in FUNCTIONS if name in names
        }
        self.timeout: float = names.get("ELECTION_TIMEOUT", 0)
        self.stale_reads = bool(names.get("STALE_READS"))
        self.update = "increment" if "increment" in names else "write"
        self.excluded = names.get("EXCLUDED_FAULTS", ())
        self.actions = self.by_name(names.get("ACTIONS", ()))
        self.kinds = FAULTS | {name: Kind("", "", brief=1) for name in self.actions}
        self.validate()

    def by_name(self, actions: object) -> dict[str, Callable[..., Any]]:
        if not isinstance(actions, list | tuple) or not all(map(inspect.isfunction, actions)):
            raise CannotRun(f"{self.path}: ACTIONS must be a list of functions")
        named = {action.__name__: action for action in actions}
        if len(named) < len(actions) or named.keys() & FAULTS.keys():
            raise CannotRun(
                f"{self.path}: each action needs a name of its own, and none of {', '.join(FAULTS)}"
            )
        return named

    def default_faults(self) -> list[str]:
        kinds = self.kinds.items()
        return [name for name, kind in kinds if kind.default and name not in self.excluded]

    def validate(self) -> None:
        if not isinstance(self.timeout, int | float) or not 0.05 <= self.timeout <= 60:
            raise CannotRun(
                f"{self.path}: set ELECTION_TIMEOUT to the server's, in seconds from 0.05 to 60"
            )
        if not isinstance(self.excluded, list | tuple | set) or not all(
            isinstance(name, str) and name in self.kinds for name in self.excluded
        ):
            raise CannotRun(
                f"{self.path}: EXCLUDED_FAULTS must be a list of {', '.join(self.kinds)}"
            )
        operations = self.functions.keys() & {"write", "read", "increment"}
        if "command" not in self.functions or operations not in (
            {"write", "read"},
            {"increment"},
        ):
            raise CannotRun(f"{self.path}: define command, and either write and read, or increment")
        for name, function, (is_coroutine, parameters) in (
            *((name, function, FUNCTIONS[name]) for name, function in self.functions.items()),
            *((name, function, ACTION) for name, function in self.actions.items()),
        ):
            try:
                inspect.signature(function).bind(*parameters)
                fits = inspect.iscoroutinefunction(function) == is_coroutine
            except (TypeError, ValueError):
                fits = False
            if not fits:
                raise CannotRun(
                    f"{self.path}: expected `{'async ' * is_coroutine}def "
                    f"{name}({', '.join(parameters)})`"
                )

    def locate(self, error: BaseException) -> str:
        """Describes an exception, with its line in the description."""
        lines = [
            f":{frame.lineno}"
            for frame in traceback.extract_tb(error.__traceback__)
            if frame.filename == self.path
        ]
        return f"{self.path}{''.join(lines[-1:])}: {type(error).__name__}: {error}"

    def call(self, name: str, *arguments: object) -> Any:
        try:
            return self.functions[name](*arguments)
        except Exception as error:
            raise CannotRun(self.locate(error)) from None

    def resolve(self, command: object) -> tuple[list[str], list[str]]:
        """Returns a command's arguments and its whole environment."""
        try:
            words = shlex.split(command) if isinstance(command, str) else command
        except ValueError as error:
            raise CannotRun(f"{self.path}: {error} in {command!r}") from None
        words = list(map(str, words)) if isinstance(words, list | tuple) else []
        variables = {}
        while words and (assignment := ASSIGNMENT.fullmatch(words[0])):
            variables[assignment[1]] = assignment[2]
            del words[0]
        if not words:
            raise CannotRun(f"{self.path}: {command!r} is not a command")
        program = self.programs.get(words[0]) or shutil.which(
            words[0], path=f"{os.environ.get('PATH', '')}:{SYSTEM_PATH}"
        )
        if not program:
            raise CannotRun(
                f"{self.path}: cannot find the program '{words[0]}'; install it, or give its path"
            )
        program = os.path.abspath(program)
        defaults = {
            "PATH": f"{os.path.dirname(program)}:{SYSTEM_PATH}",
            "HOME": ".",
            "TMPDIR": ".",
            "PYTHONUNBUFFERED": "1",
        }
        environment = [f"{name}={value}" for name, value in (defaults | variables).items()]
        return [program, *words[1:]], environment
