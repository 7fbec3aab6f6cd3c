"""Selects the files to lint and detects their languages."""

import pathlib
import re

from ci.linting.tools import ROOT, LintError, run

EXEMPT = ROOT / "ci/linting/exempt.txt"
SUFFIXES = {".cc": "c++", ".h": "c++", ".c": "c", ".py": "python",
            ".sh": "shell", ".go": "go"}
SHEBANGS = {"python": re.compile(rb"#!.*\bpython"),
            "shell": re.compile(rb"#!.*\b(ba|da)?sh\b")}


def language(path: str) -> str | None:
    """By suffix, or by `#!` line if there is none. None for other files."""
    file = ROOT / path
    if file.suffix == ".h" and file.with_suffix(".c").exists():
        return "c"
    if file.suffix:
        return SUFFIXES.get(file.suffix)
    with file.open("rb") as stream:
        line = stream.readline(200)
    return next((name for name, shebang in SHEBANGS.items()
                 if shebang.match(line)), None)


def tree() -> list[str]:
    """The files that git does not ignore, relative to the root."""
    done = run("git", "ls-files", "-z", "--cached", "--others",
               "--exclude-standard")
    if done.returncode != 0:
        reason = done.stdout.partition("\n")[0]
        raise LintError(f"git cannot list the files: {reason}")
    return sorted({path for path in done.stdout.split("\0")
                   if (ROOT / path).is_file()})


def below(path: pathlib.Path, files: list[str]) -> list[str]:
    """The files that a command-line argument names."""
    if not path.exists():
        raise LintError(f"{path}: no such file or folder")
    target = path.resolve()
    found = [file for file in files if (ROOT / file).is_relative_to(target)]
    if not found:
        raise LintError(f"{path}: outside the project, empty or ignored by git")
    return found


def select(paths: list[pathlib.Path]) -> tuple[list[str], int]:
    """Returns the source files to lint and the number of exempt ones."""
    files = tree()
    if paths:
        files = sorted({file for path in paths for file in below(path, files)})
    files = [file for file in files if language(file)]
    exempt = {line for line in EXEMPT.read_text().splitlines()
              if line and not line.startswith("#")}
    folders = tuple(line for line in exempt if line.endswith("/"))
    linted = [file for file in files
              if file not in exempt and not file.startswith(folders)]
    return linted, len(files) - len(linted)
