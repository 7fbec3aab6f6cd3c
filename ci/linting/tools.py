"""Finds and installs the programs that ci/lint runs."""

import os
import pathlib
import shutil
import subprocess

from harness.support import children

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
WORK = ROOT / "out/lint"
RUFF_PREFIX = WORK / "ruff"
CONDA_TOOLS = ("micromamba", "mamba", "conda")


class LintError(Exception):
    """Linting cannot start. The message is one line for the user."""


def run(*command: str | pathlib.Path, env: dict[str, str] | None = None
        ) -> subprocess.CompletedProcess[str]:
    """Runs a command in the root folder. `stdout` includes standard error."""
    return children.run(command, cwd=ROOT, env=env, text=True,
                        errors="replace", stdin=subprocess.DEVNULL,
                        stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def findings(*command: str | pathlib.Path, **env: str) -> str | None:
    """Returns the output of a command if it fails."""
    done = run(*command, env={**os.environ, **env})
    return done.stdout.rstrip() if done.returncode != 0 else None


def ruff() -> str | None:
    """The ruff on PATH, or else the one that install() put below out/."""
    return shutil.which("ruff") or shutil.which(f"{RUFF_PREFIX}/bin/ruff")


def install_ruff() -> None:
    conda = next(filter(shutil.which, CONDA_TOOLS), None)
    if conda is None:
        raise LintError("ruff is missing: put ruff on PATH, or install "
                        "micromamba, mamba or conda, and ci/lint installs "
                        "ruff from conda-forge")
    print("ci/lint: installing ruff from conda-forge", flush=True)
    # An interrupted installation leaves a folder that conda refuses.
    shutil.rmtree(RUFF_PREFIX, ignore_errors=True)
    done = run(conda, "create", "--yes", "--quiet", "--prefix", RUFF_PREFIX,
               "--override-channels", "--channel", "conda-forge", "ruff")
    if done.returncode != 0 or ruff() is None:
        reason = done.stdout.strip().rpartition("\n")[2]
        raise LintError(f"{conda} could not install ruff: {reason}")


def install() -> None:
    """Installs the missing linters."""
    if children.run((ROOT / "ci/setup", "--lint")).returncode != 0:
        raise LintError("`ci/setup --lint` failed")
    WORK.mkdir(parents=True, exist_ok=True)
    if ruff() is None:
        install_ruff()
