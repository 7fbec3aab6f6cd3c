"""Shows the mutation score: the mutants (injected bugs), and how fast each was found.

    raftproof bugs                      a table of all
    raftproof bugs votes_for_any_log    one mutant in detail
"""

import json
import pathlib
import shutil
import sys
import textwrap
from collections.abc import Iterator, Sequence
from typing import Any

from harness.mutation import scoreboard
from harness.mutation.planted_bugs import NEEDED, PlantedBug, planted_bugs
from harness.mutation.scoreboard import Entries
from harness.support import children, command_line
from harness.support.formatting import short

SECTIONS = {"scored": "Scored, with the fastest engine and its seconds/actions:",
            "equivalent": "Equivalent (no effect on safety or liveness), not scored:",
            "unreachable": "Real bugs out of the simulator's reach, not scored:"}
TITLES = {"effect": "effect", "source": "source", "invariant": "expected invariant", "run": "options for run",
          "unreachable": "out of the simulator's reach", "equivalent": "equivalent", "test": "test"}


def nearest_folder() -> pathlib.Path:
    """Raises ValueError."""
    for place in (pathlib.Path.cwd(), *pathlib.Path.cwd().parents):
        if (place / "corpus/bugs").is_dir():
            return place / "corpus/bugs"
    raise ValueError("no corpus/bugs in this directory or above; run in a checkout, or use --folder")


def read_mutants(folder: pathlib.Path, names: Sequence[str]) -> list[PlantedBug]:
    """Those that are named, or all. Raises ValueError or OSError."""
    if not (bugs := planted_bugs(folder, "")):
        raise ValueError(f"{folder}: {'no *.patch files' if folder.is_dir() else 'no such directory'}")
    for bug in bugs.values():
        if not all(map(bug.header.get, NEEDED)):
            raise ValueError(f"{bug.patch}: the header needs effect, source and invariant")
    if unknown := [name for name in names if name not in bugs]:
        raise ValueError(f"unknown mutant '{unknown[0]}'")
    return [bugs[name] for name in names or bugs]


def read_unplanted(path: pathlib.Path) -> list[dict[str, str]]:
    """The known bugs of the catalogue that have no mutant. Raises ValueError or OSError."""
    try:
        return [{key: row[key] for key in ("id", "effect", "reason", "test")}
                for row in (json.loads(path.read_text()) if path.exists() else ()) if "patch" not in row]
    except (ValueError, KeyError, TypeError):
        raise ValueError(f"{path}: not a list of bugs, each with a patch or with effect, reason and test") from None


def paragraph(text: str, indent: str = "  ") -> str:
    return textwrap.fill(text, shutil.get_terminal_size().columns, initial_indent=indent,
                         subsequent_indent=indent, break_long_words=False, break_on_hyphens=False)


def table(bugs: Sequence[PlantedBug], entries: Entries, unplanted: list[dict[str, str]]) -> Iterator[str]:
    width = max(len(bug.name) for bug in bugs)
    for category, title in SECTIONS.items():
        if not (section := [bug for bug in bugs if bug.category == category]):
            continue
        yield title
        for bug in section:
            seconds, engine = scoreboard.fastest(rows := scoreboard.rows_of(entries, bug.name))
            yield f"{bug.name:<{width}}  " + (f"{engine:<9} {seconds:.2f}/{short(rows[engine]['actions'])}" if engine
                                              else "not found" if rows else "not tested")
            if bug.equivalent:
                yield paragraph(bug.equivalent) + (f"\n  test: {bug.header['test']}" if "test" in bug.header else "")
        yield ""
    if unplanted:
        yield "Known bugs without a mutant:"
        yield from (f"{paragraph(row['effect'], '')}\n{paragraph(row['reason'])}\n  test: {row['test']}"
                    for row in unplanted)
        yield ""
    yield scoreboard.summary(scoreboard.score(bugs, entries))


def details(bug: PlantedBug, entries: Entries) -> str:
    return "\n  ".join([
        bug.name, *(f"{title}: {bug.header[key]}" for key, title in TITLES.items() if key in bug.header),
        *(scoreboard.described(*pair) for pair in scoreboard.rows_of(entries, bug.name).items())])


def facts(bug: PlantedBug, entries: Entries) -> dict[str, Any]:
    """Programs read a non-empty `equivalent` as "not scored", so it also covers unreachable mutants."""
    return {"name": bug.name, **{key: bug.header.get(key, "") for key in (*NEEDED, "run", "test")},
            "equivalent": bug.equivalent or "", "category": bug.category,
            "engines": scoreboard.rows_of(entries, bug.name)}


def main() -> None:
    parser = command_line.Parser("raftproof bugs", __doc__, epilog="Exit codes: 0 success, 2 bad usage or input.")
    parser.add_argument("name", nargs="*", help="mutants to show in detail (default: a table of all)")
    parser.add_argument("--folder", type=pathlib.Path, metavar="DIR",
                        help="the folder of the patches (default: corpus/bugs in this directory or above)")
    parser.add_argument("--json", action="store_true", help="print all data as one JSON object")
    options = parser.parse_intermixed_args()
    try:
        folder = options.folder or nearest_folder()
        bugs, board = read_mutants(folder, options.name), scoreboard.load(folder / scoreboard.FILE)
        unplanted = read_unplanted(folder / "catalogue.json")
    except (ValueError, OSError) as error:
        print(f"raftproof bugs: {error}", file=sys.stderr)
        sys.exit(2)
    if options.json:
        print(json.dumps({"seconds": board["seconds"], "score": scoreboard.score(bugs, board["bugs"]),
                          "bugs": [facts(bug, board["bugs"]) for bug in bugs], "unplanted": unplanted}))
    elif options.name:
        print(*(details(bug, board["bugs"]) for bug in bugs), sep="\n")
    else:
        print(*table(bugs, board["bugs"], unplanted), sep="\n")


if __name__ == "__main__":
    children.run_tool("raftproof bugs", main)
