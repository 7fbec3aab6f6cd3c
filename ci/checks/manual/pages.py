"""Splits a Markdown page into prose and fenced code blocks."""

import dataclasses
import pathlib
import re

INLINE_CODE = re.compile(r"`([^`]+)`")


@dataclasses.dataclass
class Block:
    """A fenced block. docs/contributing/README.md lists the info strings."""

    place: str  # "path:line" of the opening fence.
    info: str
    previous_line: str
    lines: list[str] = dataclasses.field(default_factory=list)

    @property
    def is_shell(self) -> bool:
        return self.info in ("sh", "sh slow", "sh manual")

    def attribute(self, name: str) -> str | None:
        """Returns VALUE if the info string is `LANGUAGE name=VALUE`."""
        match = re.fullmatch(rf"\S+ {name}=(\S+)", self.info)
        return match[1] if match else None


@dataclasses.dataclass
class Page:
    path: str  # Relative to the checkout.
    prose: str  # With an empty line for each line of a block.
    blocks: list[Block]

    def place(self, offset: int) -> str:
        """Returns "path:line" for an offset in `prose`."""
        line = self.prose.count("\n", 0, offset) + 1
        return f"{self.path}:{line}"

    def inline_code(self) -> list[tuple[str, str]]:
        """Returns the place and the text of each code span."""
        return [(self.place(match.start()), match[1].replace("\n", " "))
                for match in INLINE_CODE.finditer(self.prose)]


def parse(path: str, text: str) -> Page:
    """Raises ValueError if a fence is not closed."""
    prose, blocks, inside, previous = [], [], False, ""
    for number, line in enumerate(text.splitlines(), 1):
        is_fence = line.lstrip().startswith(("```", "~~~"))
        prose.append("" if inside or is_fence else line)
        if is_fence:
            if not inside:
                info = line.lstrip()[3:].strip()
                blocks.append(Block(f"{path}:{number}", info, previous))
            inside = not inside
        elif inside:
            blocks[-1].lines.append(line)
        previous = line
    if inside:
        raise ValueError(f"{blocks[-1].place}: the fence is not closed")
    return Page(path, "\n".join(prose), blocks)


def manual(root: pathlib.Path) -> list[Page]:
    """Returns the README, the changelog and the pages in docs/."""
    paths = [root / "README.md", root / "CHANGELOG.md",
             *sorted((root / "docs").rglob("*.md"))]
    return [parse(str(path.relative_to(root)), path.read_text())
            for path in paths]
