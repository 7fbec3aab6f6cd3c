"""The deviations from the reference: the table, and the patches that take its
rows back.

corpus/reference/NN_name.patch takes back the row RNN of docs/etcd-differences.md;
each applies onto the ones before. Its header:

    # row: RNN
    # reference: what the reference does, in one line
"""

import dataclasses
import pathlib
import re
import subprocess

from harness.mutation.planted_bugs import read_header

TABLE = "docs/etcd-differences.md"
EVIDENCE = "corpus/reference/evidence.txt"
SCRIPTS = "corpus/reference/scripts.txt"
NAME = re.compile(r"(\d\d)_[a-z0-9_]+")
COLUMNS = ("etcd/raft", "Scenario", "Raftproof")
SECTION = re.compile(r"^### (R\d.*?)\n(.*?)(?=^#|\Z)", re.MULTILINE | re.DOTALL)
LABEL = re.compile(r"^\*\*(.+?)\.\*\*", re.MULTILINE)


@dataclasses.dataclass
class Row:
    id: str
    cells: dict  # By the names of COLUMNS, and "Evidence".

    @property
    def shown_by(self):
        """The names of traces, scripts, tests and planted bugs."""
        return re.findall(r"`([^`]+)`", self.cells["Evidence"])


@dataclasses.dataclass
class Patch:
    path: pathlib.Path
    header: dict

    @property
    def row(self):
        return self.header.get("row")

    def wrong(self):
        """Yields what is wrong with its name and its header."""
        name = NAME.fullmatch(self.path.stem)
        if not name:
            yield f"{self.path.name}: expected a name like 01_what.patch"
        elif self.row != f"R{name[1]}":
            yield f"{self.path.name}: expected a line `# row: R{name[1]}`"
        if not self.header.get("reference"):
            yield f"{self.path.name}: missing header `# reference: ...`"
        for key in self.header.keys() - {"row", "reference"}:
            yield f"{self.path.name}: unknown header `# {key}: ...`"

    def apply(self, tree):
        """Patches `tree`. Returns what `patch` complains of, if anything."""
        done = subprocess.run(
            ["patch", "--strip=1", "--fuzz=0", "--forward", "--batch",
             "--no-backup-if-mismatch", f"--input={self.path}"],
            cwd=tree, text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return done.stdout.strip() if done.returncode else None


def patches(root):
    """All of the series, in order."""
    return [Patch(path.resolve(), read_header(path.read_text()))
            for path in sorted((root / "corpus/reference").glob("*.patch"))]


def apply_all(series, tree):
    """Applies patches in order. Returns a complaint of the first that does not
    apply, or None."""
    for patch in series:
        if complaint := patch.apply(tree):
            return f"{patch.path.name} does not apply:\n{complaint}"
    return None


def sections(root: pathlib.Path, page: str,
             labels: tuple[str, ...]) -> dict[str, dict[str, str]]:
    """Returns the paragraphs of each section `### RNN: title`, by heading."""
    found = {}
    for heading, body in SECTION.findall((root / page).read_text()):
        _, *parts = map(str.strip, LABEL.split(body))
        if not re.match(r"R\d\d: \S", heading) or tuple(parts[::2]) != labels:
            raise ValueError(f"{page}: {heading}: expected `RNN: title` and "
                             f"the paragraphs {', '.join(labels)}")
        if heading in found:
            raise ValueError(f"{page}: {heading}: duplicate section")
        found[heading] = dict(zip(labels, parts[1::2]))
    return found


def rows(root):
    """A row for each difference, with its evidence, sorted by id."""
    differences = sections(root, TABLE, COLUMNS)
    evidence = sections(root, EVIDENCE, ("Evidence",))
    if unpaired := differences.keys() ^ evidence.keys():
        raise ValueError(f"{min(unpaired)}: expected this heading in both "
                         f"{TABLE} and {EVIDENCE}")
    return [Row(heading[:3], differences[heading] | evidence[heading])
            for heading in sorted(differences)]


def entries(root):
    """Which rows make a script differ, by the script's path in the project.
    `*/PATH` is a script outside the project whose path ends with PATH."""
    found = {}
    path = root / SCRIPTS
    for number, line in enumerate(path.read_text().splitlines(), 1):
        words = line.split("#")[0].split()
        if not words:
            continue
        if len(words) < 2 or not all(re.fullmatch(r"R\d\d", w)
                                     for w in words[1:]):
            raise ValueError(f"{SCRIPTS}:{number}: expected a script and "
                             f"difference IDs like R01, got '{line}'")
        if words[0] in found:
            raise ValueError(f"{SCRIPTS}:{number}: duplicate entry {words[0]}")
        found[words[0]] = words[1:]
    return found
