"""Runs an unpacked package as on a machine without the checkout, for tests."""

import pathlib
import subprocess
import sys
from collections.abc import Mapping

from harness.support.paths import ROOT

Word = str | pathlib.Path
TIMEOUT_SECONDS = 600


class Sandbox:
    """The checkout is empty, the network is private, and only `scratch` is
    writable. PATH is the folder `path`, which starts with only python3."""

    def __init__(self, scratch: pathlib.Path) -> None:
        self.scratch = scratch
        self.path = scratch / "path"
        self.path.mkdir()
        (self.path / "python3").symlink_to(sys.executable)

    def command(self, *words: Word, cwd: pathlib.Path,
                env: Mapping[str, Word] | None = None) -> list[Word]:
        variables: dict[str, Word] = {"PATH": self.path, "HOME": self.scratch,
                                      "TMPDIR": self.scratch, **(env or {})}
        return ["bwrap", "--die-with-parent", "--unshare-net", "--unshare-pid",
                "--ro-bind", "/", "/", "--dev", "/dev", "--proc", "/proc",
                "--tmpfs", ROOT, "--bind", self.scratch, self.scratch,
                "--chdir", cwd, "--clearenv",
                *(word for name, value in variables.items()
                  for word in ("--setenv", name, str(value))), *words]

    def run(self, *words: Word, cwd: pathlib.Path,
            env: Mapping[str, Word] | None = None
            ) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            self.command(*words, cwd=cwd, env=env), text=True, check=False,
            stdin=subprocess.DEVNULL, capture_output=True,
            timeout=TIMEOUT_SECONDS)
