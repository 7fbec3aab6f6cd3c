"""Scratch copies of the checkout and embedding workspaces, for build tests."""

import pathlib
import shutil
import subprocess
import tempfile
import unittest
from collections.abc import Sequence

from ci.checks.manual.session import copy_checkout
from ci.linting.tools import CONDA_TOOLS
from harness.support.paths import ROOT


def write(folder: pathlib.Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def example(name: str, **values: object) -> str:
    """A file that docs/install.md shows, with its placeholders filled in."""
    text = (ROOT / f"ci/checks/toolchains/embedder/{name}.example").read_text()
    for placeholder, value in values.items():
        text = text.replace(f'"{placeholder}"', f'"{value}"')
    return text


def write_embedder(folder: pathlib.Path, files: dict[str, str]) -> None:
    """Writes a workspace that builds three_nodes against @raftproof."""
    source = (ROOT / "raft/example/three_nodes.cc").read_text()
    write(folder, {"BUILD.bazel": example("BUILD"), "three_nodes.cc": source, **files})


def call(folder: pathlib.Path, *command: str | pathlib.Path,
         succeeds: bool = True) -> str:
    """Runs a command and returns its output. Asserts how it ends."""
    done = subprocess.run(command, cwd=folder, check=False, text=True,
                          errors="replace", stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if (done.returncode == 0) != succeeds:
        raise AssertionError(f"{' '.join(map(str, command))} ended with "
                             f"{done.returncode}:\n{done.stdout[-6000:]}")
    return done.stdout


def install_from_conda(prefix: pathlib.Path, *packages: str) -> None:
    conda = next(filter(shutil.which, CONDA_TOOLS), CONDA_TOOLS[0])
    call(prefix.parent, conda, "create", "--yes", "--prefix", prefix,
         "--override-channels", "--channel", "conda-forge", *packages)


def install_bazel9(prefix: pathlib.Path) -> tuple[str | pathlib.Path, ...]:
    """Installs conda-forge's Bazel 9, and returns its command."""
    install_from_conda(prefix, "bazel=9.0.0")
    return "env", f"JAVA_HOME={prefix}/lib/jvm", prefix / "bin/bazel"


class ScratchTest(unittest.TestCase):
    """Gives the tests of a class one copy of the checkout."""

    scratch: pathlib.Path
    checkout: pathlib.Path

    @classmethod
    def setUpClass(cls) -> None:
        folder = cls.enterClassContext(tempfile.TemporaryDirectory())
        cls.scratch = pathlib.Path(folder).resolve()
        cls.checkout = cls.scratch / "checkout"
        copy_checkout(ROOT, cls.checkout)

    @classmethod
    def commit(cls) -> str:
        """Commits the copy's changes, and returns the commit's hash."""
        git = ("git", "-c", "user.name=test", "-c", "user.email=test@localhost")
        for words in (("add", "--all"), ("commit", "--allow-empty", "-m", "Test")):
            call(cls.checkout, *git, *words)
        return call(cls.checkout, "git", "rev-parse", "HEAD").strip()

    @classmethod
    def expunge_afterwards(cls, folder: pathlib.Path,
                           bazel: Sequence[str | pathlib.Path]) -> None:
        """Removes a workspace's outputs and server when the class ends."""
        cls.addClassCleanup(subprocess.run, (*bazel, "clean", "--expunge"),
                            cwd=folder, check=False, capture_output=True, text=True)


def main() -> None:
    """Runs the tests of __main__. The last line is `N passed, N failed`."""
    result = unittest.main(exit=False, verbosity=2).result
    problems = result.failures + result.errors
    for test, _ in problems:
        print(f"failed: {test.id()}")
    print(f"{max(result.testsRun - len(problems), 0)} passed, {len(problems)} failed")
    raise SystemExit(1 if problems else 0)
