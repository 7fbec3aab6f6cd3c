"""What a refresh has found, and the files that it will write."""

import dataclasses
import difflib
import pathlib
import subprocess

from harness.support.building import Failed
from harness.support.paths import ROOT

OUT = ROOT / "out/refresh"  # For the traces of violations.


def name_of(path: pathlib.Path) -> str:
    return str(path.relative_to(ROOT))


def text_of(path: pathlib.Path) -> str:
    return path.read_text() if path.exists() else ""


def committed(path: pathlib.Path) -> str | None:
    """The file in the last commit, or None if it is new. Raises Failed."""
    def git(*words: str) -> str:
        done = subprocess.run(("git", *words), cwd=ROOT, text=True, check=False,
                              capture_output=True)
        if done.returncode:
            raise Failed(f"cannot read the last commit: {done.stderr.strip()}")
        return done.stdout

    name = name_of(path)
    return git("show", f"HEAD:./{name}") if git("ls-tree", "HEAD", name) else None


def lines_changed(old: str, new: str) -> str:
    before, after = old.splitlines(), new.splitlines()
    same = sum(block.size for block in difflib.SequenceMatcher(
        None, before, after, autojunk=False).get_matching_blocks())
    total = max(len(before), len(after))
    return f"{total - same} of {total} lines"


@dataclasses.dataclass
class Changes:
    # Violations and lost goals. With any of these, no behaviour is recorded.
    failures: list[str] = dataclasses.field(default_factory=list)
    by_hand: list[str] = dataclasses.field(default_factory=list)
    # The new text of a file, and a summary of the difference.
    pending: dict[pathlib.Path, tuple[str, str]] = dataclasses.field(default_factory=dict)
    written: list[str] = dataclasses.field(default_factory=list)

    def propose(self, path: pathlib.Path, text: str, summary: str = "") -> None:
        if (old := text_of(path)) != text:
            self.pending[path] = text, summary or lines_changed(old, text)

    def needs_repair(self, path: pathlib.Path, why: str) -> None:
        self.by_hand.append(f"{name_of(path)}: {why}")

    def write(self) -> None:
        if self.failures:
            return
        for path, (text, summary) in self.pending.items():
            partial = path.with_name(path.name + ".partial")
            partial.write_text(text)
            partial.replace(path)
            self.written.append(f"{name_of(path)}: {summary}")
        self.pending.clear()
