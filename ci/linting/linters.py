"""The linters. Each takes a path and returns its findings, or None."""

import contextlib
import dataclasses
import os
import re
import threading
from collections.abc import Callable

from ci.linting import sources, tidy, tools
from ci.linting.tidy import GENERATED
from ci.linting.tools import ROOT, WORK, LintError, findings, run

GO_KIT = "harness/subject/kits/go"
GO_MAIN = re.compile(r"^func main\(", re.MULTILINE)

_mypy_cache_lock = threading.Lock()


def clang_format(path: str) -> str | None:
    return findings("clang-format-19", "--dry-run", "--Werror", path)


def ruff(path: str) -> str | None:
    return findings(str(tools.ruff()), "check", "--no-cache",
                    "--output-format=concise", path)


def mypy(path: str) -> str | None:
    # Scripts in different folders may share a module name, so each file gets
    # a run of its own.
    with _mypy_cache_lock:
        return findings("mypy", "--disallow-untyped-defs",
                        "--follow-imports=silent", "--scripts-are-modules",
                        f"--cache-dir={WORK / 'mypy'}", path)


def shellcheck(path: str) -> str | None:
    return findings("shellcheck", "--external-sources", "--format=gcc", path)


def gofmt(path: str) -> str | None:
    # The exit code is 0 even if there is a difference.
    done = run("gofmt", "-d", path)
    return done.stdout.rstrip() if done.returncode or done.stdout else None


def go_vet(path: str) -> str | None:
    """Vets the file's package, or the file alone in a folder of programs."""
    package = sorted((ROOT / path).parent.glob("*.go"))
    if sum(bool(GO_MAIN.search(file.read_text())) for file in package) > 1:
        package = [ROOT / path]
    # Adapters import the Go kit by its module path.
    kit = WORK / "gopath/src/raftproof/subject"
    kit.parent.mkdir(parents=True, exist_ok=True)
    with contextlib.suppress(FileExistsError):
        kit.symlink_to(os.path.relpath(ROOT / GO_KIT, kit.parent))
    return findings("go", "vet", *package, GO111MODULE="off",
                    GOPATH=f"{WORK / 'gopath'}:/usr/share/gocode",
                    GOCACHE=str(ROOT / "out/go_cache"))


LINTERS: dict[str, dict[str, Callable[[str], str | None]]] = {
    "c++": {"clang-format": clang_format, "clang-tidy": tidy.check},
    "c": {"clang-format": clang_format, "clang-tidy for C": tidy.check_c},
    "python": {"ruff": ruff, "mypy": mypy},
    "shell": {"shellcheck": shellcheck},
    "go": {"gofmt": gofmt, "go vet": go_vet},
}


@dataclasses.dataclass(frozen=True)
class Check:
    """One linter on one file."""

    linter: str
    path: str
    function: Callable[[str], str | None]

    def run(self) -> str | None:
        return self.function(self.path)


def generate_headers() -> None:
    """Runs protoc directly, so that linting needs no Bazel build."""
    GENERATED.mkdir(exist_ok=True)
    for path in sources.tree():
        if path.endswith(".proto"):
            if error := findings("protoc", f"--cpp_out={GENERATED}", path):
                raise LintError(f"protoc failed: {error.splitlines()[0]}")


def checks_for(files: list[str]) -> list[Check]:
    """Also generates the headers that the checks need."""
    checks = [Check(name, path, function) for path in files
              for name, function in LINTERS[str(sources.language(path))].items()
              if not (name == "mypy" and path.endswith("_test.py"))]
    if any(check.linter == "clang-tidy" for check in checks):
        generate_headers()
    return checks
