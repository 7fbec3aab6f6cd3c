"""Updates invariants/keys/message_keys.inc from the sources.

Run it after adding, rewording or removing a panic or an error message:

    python3 -m ci.checks.message_table

A message keeps its key if it moves to another file, or if it is reworded in
place. The command prints each change. It writes nothing if it cannot tell
which message replaced which; then edit those rows of the table by hand.

If you split a message into several literals, give the further ones the keys
KEY/2, KEY/3 and so on. They count as KEY, so violations keep their signatures.
"""

import argparse
import pathlib
import re
import sys
from collections.abc import Iterator

from ci.checks.layers_test import HOUSES, INCLUDE
from harness.campaign.engines import message_keys
from harness.support.paths import ROOT

TABLE = "invariants/keys/message_keys.inc"
HEADER = """\
// The permanent key of each message that a violation can quote; see
// message_key.h. To update this file, run: python3 -m ci.checks.message_table
// clang-format off
"""
RETIRED = "Retired keys, which are never reused"
# The errors of these files can reach a violation. Of other files that fuzz
# targets link, which include the simulator, only the panics can.
ERRORS = re.compile(
    r"raft/(base/error|wire/|confchange/|storage/|log/|core/|example/kv/"
    r"|durable/(wal|snapshots|disk_storage|file_system)/)"
    r"|harness/world/(?!setup|replica_view|driven_member|disk/disk_usage"
    r"|bounded_sessions|violation_filter)|.*_fuzz\.cc"
)
TOKEN = re.compile(
    r"""//[^\n]*|/\*.*?\*/|^\#include[^\n]*|R"\(.*?\)"
    |(?<![0-9a-fA-F])'(?:\\.|[^'\\])+'
    |(?P<literal>(?:"(?:\\.|[^"\\\n])*"\s*)+)|(?P<call>\w*)\s*\(|(?P<end>\))""",
    re.DOTALL | re.MULTILINE | re.VERBOSE,
)
# No fuzz target links these, although it includes a header of their package.
UNLINKED = re.compile(r"_(bench|command|main|test)\.\w+$|/(print_|tests/|trial_|view/sample|quorum/describe"
                      r"|http/peer/|http/web/(client|connection|routes|server))")
PANICS = {"RAFT_CHECK", "PanicWith"}
NOT_QUOTED = re.compile(r"LOG|^Log|^(Info|Debug|Warn|Warning)$|static_assert")

Form = tuple[str, ...]  # The fixed parts of a message.
Row = tuple[str, str]  # A key, and a literal without its quotes.
Table = dict[str, list[Row]]  # By source file.


class Ambiguous(Exception):
    """Messages of one file were both reworded and added or removed."""


def literals_in(source: str) -> Iterator[tuple[str, list[str]]]:
    """Yields each string literal with the calls that enclose it."""
    calls: list[str] = []
    for token in TOKEN.finditer(source):
        if token["literal"]:
            pieces = re.findall(r'"((?:\\.|[^"\\])*)"', token["literal"])
            yield "".join(pieces), calls
        elif token["call"] is not None:
            calls.append(token["call"])
        elif token["end"] and calls:
            calls.pop()


def form_of(literal: str) -> Form:
    """Messages of the same form cannot be told apart, and share a key."""
    return message_keys.parts_of(message_keys.unescaped(literal))


def messages_in(path: str, source: str) -> Iterator[str]:
    for literal, calls in literals_in(source):
        if any(map(NOT_QUOTED.search, calls)) or " " not in literal:
            continue
        # Protocol data, and the line in which a fuzz target prints a message.
        if "\\" in message_keys.unescaped(literal) or "_fuzz: " in literal:
            continue
        words = len(re.findall(r"[A-Za-z]{2,}|I/O", " ".join(form_of(literal))))
        if PANICS.intersection(calls):
            if words > 0:
                yield literal
        elif ERRORS.match(path) and words > 1:
            yield literal


def source_files(root: pathlib.Path) -> list[str]:
    """The fuzz targets, and the library sources of each package that they include,
    transitively. A file that they do not reach any more keeps its keys."""
    files = [path for house in HOUSES for path in (root / house).rglob("*") if path.suffix in (".cc", ".h")]
    package_of = {path: next((folder for folder in path.parents if (folder / "BUILD.bazel").exists()), root)
                  for path in files}
    queue = [path for path in files if path.name.endswith("_fuzz.cc")]
    reached = set()
    for path in queue:
        for header in INCLUDE.findall(path.read_text()):
            if (package := package_of.get(root / header)) not in reached:
                reached.add(package)
                queue += (one for one in files if package_of[one] == package and not UNLINKED.search(str(one)))
    paths = {path.relative_to(root).as_posix() for path in queue}
    if (root / TABLE).exists():
        paths.update(re.findall(r"^// (\S+\.(?:cc|h))$", (root / TABLE).read_text(), re.MULTILINE))
    return sorted(p for p in paths if (root / p).exists() and "/test_" not in p)


def scan(root: pathlib.Path) -> dict[str, list[str]]:
    """The messages by file. A file lists each form once."""
    found: dict[str, list[str]] = {}
    for path in source_files(root):
        seen = set()
        for literal in messages_in(path, (root / path).read_text()):
            if form_of(literal) not in seen:
                seen.add(form_of(literal))
                found.setdefault(path, []).append(literal)
    return found


def parse(text: str) -> Table:
    table: Table = {}
    rows: list[Row] = []
    for line in text.removeprefix(HEADER).splitlines():
        if line.startswith("// "):
            rows = table.setdefault(line[3:], [])
        elif found := message_keys.ROW.fullmatch(line):
            rows.append((found[1], found[2]))
        elif line:  # Skipping it would give its message another key.
            sys.exit(f'{TABLE}: expected {{"KEY", "TEXT"}}, not: {line}')
    return table


def render(table: Table) -> str:
    return HEADER + "".join(
        f"\n// {path}\n"
        + "".join(f'{{"{k}", "{text}"}},\n' for k, text in rows)
        for path, rows in table.items()
        if rows
    )


def changed_runs(
    literals: list[str], unchanged: set[Form]
) -> dict[Form, list[str]]:
    """Groups the changed messages by the unchanged one that precedes them."""
    runs: dict[Form, list[str]] = {}
    anchor: Form = ()
    for literal in literals:
        if form_of(literal) in unchanged:
            anchor = form_of(literal)
        else:
            runs.setdefault(anchor, []).append(literal)
    return runs


def rewordings(path: str, old: list[str], new: list[str]) -> dict[str, str]:
    """Maps each reworded message to its previous text. Raises Ambiguous."""
    unchanged = set(map(form_of, old)) & set(map(form_of, new))
    before, after = changed_runs(old, unchanged), changed_runs(new, unchanged)
    if not before or not after:
        return {}
    counts = [{a: len(run) for a, run in r.items()} for r in (before, after)]
    if counts[0] != counts[1]:
        lines = [f"  - {text}" for run in before.values() for text in run]
        lines += [f"  + {text}" for run in after.values() for text in run]
        raise Ambiguous("\n".join((f"{path}: cannot pair these:", *lines)))
    return {
        text: previous
        for anchor, run in after.items()
        for text, previous in zip(run, before[anchor])
    }


def next_key(prefix: str, used: set[str], first: int) -> str:
    found = [re.match(rf"{prefix}(\d+)", key) for key in used]
    numbers = [int(number[1]) + 1 for number in found if number]
    return f"{prefix}{max(numbers, default=first)}"


def places_of(texts: dict[str, list[str]]) -> set[tuple[str, Form]]:
    return {(path, form_of(text)) for path in texts for text in texts[path]}


def updated(old: Table, found: dict[str, list[str]]) -> Table:
    """Raises Ambiguous."""
    listed = {path: [text for _, text in old[path] if text] for path in old}
    keys = {
        (p, form_of(text)): key for p in old for key, text in old[p] if text
    }
    used = {key for rows in old.values() for key, _ in rows}
    by_form = {form: key.partition("/")[0] for (_, form), key in keys.items()}
    # Messages that moved or were copied between files are not paired.
    before, after = places_of(listed), places_of(found)
    arrived = {place for place in after - before if place[1] in by_form}
    left = {p for p in before - after if p[1] in {form for _, form in arrived}}
    vacated = [(form, keys[path, form]) for path, form in sorted(left)]
    table: Table = {}
    problems = []
    for path, literals in found.items():
        try:
            previous = rewordings(
                path,
                [
                    t
                    for t in listed.get(path, [])
                    if (path, form_of(t)) not in left
                ],
                [t for t in literals if (path, form_of(t)) not in arrived],
            )
        except Ambiguous as problem:
            problems.append(str(problem))
            continue
        for text in literals:
            form = form_of(previous.get(text, text))
            key = keys.get((path, form))
            if not key and (key := dict(vacated).get(form)):
                vacated.remove((form, key))
            if not key and form in by_form:
                key = next_key(f"{by_form[form]}/", used, first=2)
            key = key or next_key(f"{pathlib.Path(path).stem}-", used, first=1)
            used.add(key)
            by_form.setdefault(form_of(text), key.partition("/")[0])
            table.setdefault(path, []).append((key, text))
    if problems:
        raise Ambiguous("\n".join(problems))
    active = {key for rows in table.values() for key, _ in rows}
    return table | {RETIRED: [(key, "") for key in sorted(used - active)]}


def main() -> int:
    argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    ).parse_args()
    old = parse((ROOT / TABLE).read_text())
    try:
        new = updated(old, scan(ROOT))
    except Ambiguous as problem:
        print(
            f"{problem}\nIn {TABLE}, put the new text of each reworded message "
            "into its row, and empty the text of each removed one. Then run "
            "this command again.",
            file=sys.stderr,
        )
        return 1
    before = dict(row for rows in old.values() for row in rows)
    for key, text in (row for rows in new.values() for row in rows):
        if before.get(key) != text:
            print(f"{key}: {before.get(key, '(new)')} => {text or '(retired)'}")
    (ROOT / TABLE).write_text(render(new))
    return 0


if __name__ == "__main__":
    sys.exit(main())
