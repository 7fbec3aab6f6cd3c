"""Builds the programs and libraries that ci/install and ci/package ship."""

import dataclasses
import pathlib
import subprocess
import sys
from collections.abc import Iterable

from ci.packaging import installed
from harness.support.paths import ROOT

PROGRAMS = {"raftproof": "//harness:raftproof",
            "raftproof_server": "//harness:raftproof_server",
            "kv_server": "//raft/example/kv_server:kv_server",
            "kv": "//raft/example/kv_server:kv",
            "raftproof_supervisor": "//harness:raftproof_supervisor"}


class PackagingError(Exception):
    """The message tells the user what failed."""


@dataclasses.dataclass(frozen=True)
class Products:
    programs: dict[str, pathlib.Path]  # By the names of PROGRAMS.
    archives: pathlib.Path             # The folder that libraries() returns.


def output_of(*command: str | pathlib.Path, cwd: pathlib.Path | None = None,
              env: dict[str, str] | None = None) -> str:
    """Returns the standard output. Raises PackagingError on failure."""
    try:
        done = subprocess.run(command, cwd=cwd, env=env, check=False, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True)
    except OSError as error:
        raise PackagingError(
            f"cannot run {command[0]}: {error.strerror}") from None
    if done.returncode:
        raise PackagingError(f"{' '.join(map(str, command))} failed: "
                             f"{done.stderr.strip()}")
    return done.stdout


def set_up(job: str) -> None:
    if subprocess.run((ROOT / "ci/setup", job), check=False).returncode:
        raise PackagingError(f"`ci/setup {job}` failed")


def bazel_build(config: str, labels: Iterable[str]) -> pathlib.Path:
    """Returns bazel-bin."""
    print(f"building with {config}; the first build takes minutes ...", file=sys.stderr)
    if subprocess.run(("bazel", "build", config, *labels), cwd=ROOT,
                      check=False).returncode:
        raise PackagingError("the build failed")
    return pathlib.Path(
        output_of("bazel", "info", config, "bazel-bin", cwd=ROOT).strip())


def libraries(names: Iterable[str]) -> pathlib.Path:
    """Returns the folder with the archives of these components."""
    labels = [f"//{installed.COMPONENTS[name].package}:{name}_archive"
              for name in names]
    return bazel_build("--config=install", labels) / "raft/embed"


def everything() -> Products:
    folder = bazel_build("--config=package", PROGRAMS.values())
    programs = {name: folder / label.removeprefix("//").replace(":", "/")
                for name, label in PROGRAMS.items()}
    return Products(programs, libraries(installed.COMPONENTS))
