"""Generates one-token mutants of C++ source files."""

import dataclasses
import difflib
import pathlib
import random
import re
from collections.abc import Iterator, Sequence

LITERAL_OR_COMMENT = re.compile(
    r'//[^\n]*|/\*.*?\*/|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"'
    r"|(?<!\w)'(?:\\.|[^'\\\n])+'|^[ \t]*#[^\n]*", re.DOTALL | re.MULTILINE)
# A change inside these calls does not affect what a correct program does.
DIAGNOSTIC = re.compile(r"\b(?:RAFT_CHECK|static_assert|Log)\(")
# clang-format puts spaces around binary operators, and none in templates or
# before the && of a reference.
SWAPS = [
    (re.compile(rf"(?<= ){re.escape(old)}(?=\s)"), new)
    for old, new in [("<", "<="), ("<=", "<"), (">", ">="), (">=", ">"),
                     ("==", "!="), ("!=", "=="), ("&&", "||"), ("||", "&&")]
] + [
    (re.compile(r" [-+] 1\b(?![.'])"), ""),
    (re.compile(r"\btrue\b"), "false"),
    (re.compile(r"\bfalse\b"), "true"),
    (re.compile(r"(?<=\bstd::)min\b"), "max"),
    (re.compile(r"(?<=\bstd::)max\b"), "min"),
    (re.compile(r"(?<=[ (])!(?=[\w(])"), ""),
]
# A call, an assignment or an increment on a line of its own; no declaration.
STATEMENT = re.compile(
    r"^ +(?:\+\+|--|\*)?[\w:.\[\]>-]+(?:\(.*\)| [-+|&]?= .*)?;[ \t]*\n",
    re.MULTILINE)


@dataclasses.dataclass(frozen=True, order=True)
class Mutant:
    """Replaces the characters [start, end) of a file."""
    path: str
    start: int
    end: int
    new: str

    def mutated(self, text: str) -> str:
        return text[:self.start] + self.new + text[self.end:]

    def line(self, text: str) -> int:
        return text.count("\n", 0, self.start) + 1

    def change(self, text: str) -> str:
        old = text[self.start:self.end]
        if old.endswith("\n"):
            return "statement dropped"
        return f"{old} -> {self.new}" if self.new else f"{old.strip()} dropped"

    def patch(self, text: str) -> str:
        """In the format of corpus/bugs/, but without the `invariant` line."""
        diff = difflib.unified_diff(
            text.splitlines(keepends=True),
            self.mutated(text).splitlines(keepends=True),
            f"a/{self.path}", f"b/{self.path}")
        return (f"# effect: {self.path}:{self.line(text)}: {self.change(text)}\n"
                f"# source: random mutation\n{''.join(diff)}")


def blank(text: str) -> str:
    return re.sub(r"[^\n]", " ", text)


def code_of(text: str) -> str:
    """Replaces all that must not be mutated with spaces."""
    code = LITERAL_OR_COMMENT.sub(lambda match: blank(match[0]), text)
    while call := DIAGNOSTIC.search(code):
        end, depth = call.end(), 1
        while depth and end < len(code):
            depth += {"(": 1, ")": -1}.get(code[end], 0)
            end += 1
        code = code[:call.start()] + blank(code[call.start():end]) + code[end:]
    return code


def mutants_of(path: str, text: str) -> Iterator[Mutant]:
    code = code_of(text)
    for pattern, new in SWAPS:
        for match in pattern.finditer(code):
            yield Mutant(path, match.start(), match.end(), new)
    for match in STATEMENT.finditer(code):
        # Otherwise the line continues a statement.
        if code[:match.start()].rstrip().endswith((";", "{", "}", ":")):
            yield Mutant(path, match.start(), match.end(), "")


def shuffled(root: pathlib.Path, paths: Sequence[str], seed: int) -> list[Mutant]:
    """All mutants of the files, in an order that depends only on the seed."""
    mutants = sorted(mutant for path in paths
                     for mutant in mutants_of(path, (root / path).read_text()))
    random.Random(seed).shuffle(mutants)
    return mutants
