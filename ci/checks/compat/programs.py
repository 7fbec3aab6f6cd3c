"""The programs and the checkout of one version of Raftproof."""

import dataclasses
import os
import pathlib
import subprocess

from harness.support.paths import ROOT

TIMEOUT_SECONDS = 240

Word = str | int | pathlib.Path
Result = subprocess.CompletedProcess[str]


@dataclasses.dataclass(frozen=True)
class Programs:
    """`folder` holds the binaries; `checkout` holds ci/."""

    folder: pathlib.Path
    checkout: pathlib.Path = ROOT

    def path(self, name: str) -> pathlib.Path:
        return (self.checkout if name.startswith("ci/") else self.folder) / name

    def run(self, name: str, *arguments: Word,
            cwd: pathlib.Path | None = None) -> Result:
        """Runs a binary such as `kv`, or a command such as `ci/campaign`."""
        return subprocess.run(
            (self.path(name), *map(str, arguments)), cwd=cwd, text=True,
            errors="replace", stdin=subprocess.DEVNULL, capture_output=True,
            env={**os.environ, "COLUMNS": "80"}, timeout=TIMEOUT_SECONDS,
            check=False)

    def expect(self, code: int, name: str, *arguments: Word,
               cwd: pathlib.Path | None = None) -> Result:
        """As run(), but raises AssertionError on another exit code."""
        done = self.run(name, *arguments, cwd=cwd)
        if done.returncode != code:
            raise AssertionError(
                f"{name} {' '.join(map(str, arguments))}: exit code "
                f"{done.returncode}, expected {code}\n"
                f"{done.stdout[-1000:]}{done.stderr[-1000:]}")
        return done


def under_test() -> Programs:
    """The binaries that run_test.sh has linked into one folder."""
    return Programs(pathlib.Path(os.environ["RAFTPROOF_PROGRAMS"]))
