"""Checks that every code block has a class, and compares excerpts and
output."""

import pathlib
import re
from collections.abc import Iterator

from ci.checks.manual.pages import Block, Page

NOT_EXECUTABLE = ("text diagram", "text format", "mermaid")
INDENTED = re.compile(r"(?<=\n\n)(?: {4}|\t)\s*\S")
REASON = re.compile(r"<!-- not run: \S.* -->")
COMMAND = re.compile(r"\s*(?:\$ |ci/\w|(?:raftproof|kv_server|bazel) [a-z-])")
GAPS = ("...", "// ...", "# ...")
NUMBER = re.compile(r"\d+(?:[.,]\d+)*[kMG]?")


def code_lines(lines: list[str], is_cpp: bool) -> list[str]:
    """Drops indentation, empty lines and C++ comments."""
    if is_cpp:
        lines = [line if line.strip() in GAPS
                 else re.sub(r"(^|\s)//.*", "", line) for line in lines]
    return [line.strip() for line in lines if line.strip()]


def is_excerpt(block: Block, source: str) -> bool:
    is_cpp = block.info.startswith("cpp ")
    wanted = code_lines(block.lines, is_cpp)
    pattern = "".join(r"(?:.*\n)*?" if line in GAPS else re.escape(line) + "\n"
                      for line in wanted)
    text = "\n".join(code_lines(source.splitlines(), is_cpp)) + "\n"
    return (any(line not in GAPS for line in wanted) and
            re.search("^" + pattern, text, re.MULTILINE) is not None)


def missing_output(block: Block, output: str) -> str | None:
    """Returns the first line of `block` that `output` lacks, if any."""
    def masked(text: str) -> str:
        return " ".join(NUMBER.sub("0", text).split())

    remaining = map(masked, output.splitlines())
    for line in block.lines:
        if line.strip() in ("", "..."):
            continue
        pattern = ".*".join(re.escape(part.strip())
                            for part in masked(line).split("..."))
        if not any(re.fullmatch(pattern, actual) for actual in remaining):
            return line
    return None


def block_error(root: pathlib.Path, page: Page, index: int) -> str | None:
    block = page.blocks[index]
    if path := block.attribute("file"):
        if not (root / path).is_file():
            return f"{path} does not exist"
        if not is_excerpt(block, (root / path).read_text()):
            return f"the block is not an excerpt of {path}"
    elif name := block.attribute("save"):
        if not any(name in line for later in page.blocks[index:]
                   if later.info in ("sh", "sh slow") for line in later.lines):
            return f"no later command uses {name}"
    elif block.info == "text output":
        if index == 0 or page.blocks[index - 1].info not in ("sh", "sh slow"):
            return "output must follow a block that is run"
    elif block.info == "sh manual":
        if not REASON.fullmatch(block.previous_line.strip()):
            return "expected `<!-- not run: REASON -->` on the line before"
    elif block.info in NOT_EXECUTABLE:
        if any(COMMAND.match(line) for line in block.lines):
            return "commands belong in an `sh` block"
    elif not block.is_shell:
        return f"no test covers `{block.info}`; see docs/contributing/README.md"
    return None


def errors(root: pathlib.Path, page: Page) -> Iterator[str]:
    for match in INDENTED.finditer(page.prose):
        yield f"{page.place(match.start())}: use a fenced block"
    for index, block in enumerate(page.blocks):
        if error := block_error(root, page, index):
            yield f"{block.place}: {error}"
