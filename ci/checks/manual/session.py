"""Runs the commands of a page in a scratch copy of the checkout."""

import dataclasses
import os
import pathlib
import re
import shlex
import shutil
import subprocess
from collections.abc import Iterator

from ci.checks.manual import blocks
from ci.checks.manual.commands import commands_of
from ci.checks.manual.pages import Page

# Fixed ports are free here, and no process outlives the shell.
ISOLATION = ("unshare", "--map-root-user", "--net", "--pid", "--fork",
             "--kill-child", "--mount-proc")
START_LOOPBACK = ("python3 -c 'from harness.support import loopback; "
                  "loopback.bring_up_loopback()' || exit")


def copy_checkout(root: pathlib.Path, copy: pathlib.Path) -> None:
    """Clones `root`, with the uncommitted changes of its tracked files."""
    subprocess.run(("git", "clone", "--quiet", "--no-checkout", root, copy),
                   check=True)
    names = subprocess.run(("git", "ls-files", "-z"), cwd=root, text=True,
                           check=True, stdout=subprocess.PIPE).stdout
    for name in filter(None, names.split("\0")):
        (copy / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(root / name, copy / name, follow_symlinks=False)
    subprocess.run(("git", "reset", "--quiet"), cwd=copy, check=True)


@dataclasses.dataclass
class Session:
    checkout: pathlib.Path  # The working directory of the commands.
    logs: pathlib.Path
    environment: dict[str, str]
    info: str  # The class of blocks to run.
    durations: dict[str, str]  # Replace the values of these options.
    isolated: bool

    def log(self, block: int, command: int) -> pathlib.Path:
        return self.logs / f"{block}-{command}"

    def script(self, page: Page) -> str:
        """Returns a bash script that stops at an unexpected exit code."""
        lines = [START_LOOPBACK] if self.isolated else []
        for index, block in enumerate(page.blocks):
            if name := block.attribute("save"):
                content = shlex.quote("\n".join(block.lines))
                lines.append(f"printf '%s\\n' {content} >{shlex.quote(name)}")
            if block.info != self.info:
                continue
            for number, command in enumerate(commands_of(block)):
                log = shlex.quote(str(self.log(index, number)))
                text = command.text
                for option, duration in self.durations.items():
                    text = re.sub(rf"{option}[ =]\S+", f"{option} {duration}", text)
                lines += [f"{{ {text}\n}} >{log} 2>&1",
                          f"echo $? >{log}.exit",
                          f"[[ $(<{log}.exit) == {command.exit_code} ]] || exit"]
        return "\n".join(lines) + "\n"

    def errors(self, page: Page) -> Iterator[str]:
        """Runs the page in one shell, and yields its failures."""
        if all(block.info != self.info for block in page.blocks):
            return
        shutil.rmtree(self.logs, ignore_errors=True)
        self.logs.mkdir()
        (self.checkout / "out").mkdir(exist_ok=True)
        (self.logs / "script").write_text(self.script(page))
        shell = subprocess.run(
            (*(ISOLATION if self.isolated else ()), "bash", "-o", "pipefail",
             str(self.logs / "script")),
            cwd=self.checkout, env={**os.environ, **self.environment},
            text=True, check=False, stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        for index, block in enumerate(page.blocks):
            if block.info != self.info:
                continue
            output = ""
            for number, command in enumerate(commands_of(block)):
                log = self.log(index, number)
                where = f"{command.place}: {command.text}"
                if not log.with_suffix(".exit").exists():
                    yield f"{where}: did not finish\n{shell.stdout}"
                    return
                output += log.read_text(errors="replace")
                code = int(log.with_suffix(".exit").read_text())
                if code != command.exit_code:
                    yield f"{where}: exit code {code}\n{output[-3000:]}"
                    return
            for sample in page.blocks[index + 1:index + 2]:
                if sample.info == "text output" and (
                        line := blocks.missing_output(sample, output)):
                    yield (f"{sample.place}: the output lacks '{line}':\n"
                           f"{output[-3000:]}")
