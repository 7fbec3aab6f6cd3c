"""Which of the library's functions, lines and branches each engine reaches.

A record of the whole; of two measurements the later one counts:

    files       covered lines and all lines, by path
    functions   by `path:line`: the name, the last line, and who reached it
    branches    by `path:line:column`: which way nobody went
    sites       by folder: the mutation sites on executed lines, and all of them
    history     of all measurements: time, covered lines, all lines
"""

import json
import re
import subprocess

from harness.support import library_sources, token_mutants, toolchain
from harness.support.paths import ROOT

OURS = re.compile(r"(?:^|/)(raft/(?!example/(?!kv/|kv_server/))\S+(?<!\.pb)\.(?:cc|h))$")
FOLDER = re.compile(r"raft(?:/cluster|/example)?(?:/\w+(?=/))?")
COUNT, FILE, KIND = 4, 5, 7  # Places in a region; code has kind 0.
GAP = 3  # The kind of the space between statements.


def tool(name, *words, **options):
    program = toolchain.tool(f"llvm-{name}")
    return subprocess.run((program, *map(str, words)), text=True,
                          stdout=subprocess.PIPE, check=True, **options).stdout


def export(binary, raw_profiles, folder):
    """What LLVM says of a binary's runs."""
    profile = folder / "profile"
    tool("profdata", "merge", "--sparse", "-o", profile, *raw_profiles)
    return json.loads(tool("cov", "export", binary, "--skip-expansions",
                           f"--instr-profile={profile}"))["data"][0]


def path_of(name):
    found = OURS.search(name)
    return found[1] if found and not library_sources.is_test_support(found[1]) else None


def functions_of(data, engine):
    """Instances of a template are one function."""
    found = {}
    for function in data["functions"]:
        path = path_of(function["filenames"][0])
        if path is None:
            continue
        regions = [region for region in function["regions"]
                   if region[FILE] == 0 and region[KIND] == 0]
        first, last = regions[0][0], max(region[2] for region in regions)
        row = found.setdefault(f"{path}:{first}", {
            "name": function["name"], "end": last, "by": []})
        if function["count"] and not row["by"]:
            row["by"] = [engine]
    return found


def branches_of(data):
    """Which ways were gone, by place: 1 true, 2 false."""
    ways = {}
    for file in data["files"]:
        path = path_of(file["filename"])
        for branch in file["branches"] if path else ():
            place = f"{path}:{branch[0]}:{branch[1]}"
            ways[place] = (ways.get(place, 0) | bool(branch[4]) |
                           2 * bool(branch[5]))
    return ways


def lines_of(data):
    """The covered lines of each file, and all of them."""
    found = {}
    for function in data["functions"]:
        path = path_of(function["filenames"][0])
        if path is None:
            continue
        covered, lines = found.setdefault(path, (set(), set()))
        # Inner regions come after those that they are in.
        counts = {}
        for region in function["regions"]:
            if region[FILE] != 0 or region[KIND] not in (0, GAP):
                continue
            if region[KIND] == 0:  # Other code on its first line may have run.
                counts[region[0]] = max(counts.get(region[0], 0), region[COUNT])
            counts.update(dict.fromkeys(range(region[0] + 1, region[2] + 1),
                                        region[COUNT]))
        lines.update(counts)
        covered.update(line for line, count in counts.items() if count)
    return found


class Coverage:
    """Adds up what engines reach."""

    def __init__(self):
        self.functions, self.ways, self.lines = {}, {}, {}

    def add(self, data, engine):
        for place, row in functions_of(data, engine).items():
            old = self.functions.setdefault(place, row)
            old["by"] = sorted({*old["by"], *row["by"]})
        for place, ways in branches_of(data).items():
            self.ways[place] = self.ways.get(place, 0) | ways
        for path, (covered, lines) in lines_of(data).items():
            old = self.lines.setdefault(path, (set(), set()))
            old[0].update(covered)
            old[1].update(lines)

    def sites(self) -> dict[str, list[int]]:
        """A site outside functions has no line to execute. In a file that no engine
        links, every site counts."""
        found: dict[str, list[int]] = {}
        for path in filter(path_of, library_sources.below(ROOT / "raft")):
            text = (ROOT / path).read_text()
            covered, lines = self.lines.get(path, ((), None))
            for line in (mutant.line(text) for mutant in token_mutants.mutants_of(path, text)):
                if lines is None or line in lines:
                    row = found.setdefault(FOLDER.search(path)[0], [0, 0])
                    row[0] += line in covered
                    row[1] += 1
        return dict(sorted(found.items()))

    def record(self, time, commit):
        names = tool("cxxfilt", input="\n".join(
            row["name"] for row in self.functions.values())).splitlines()
        for row, name in zip(self.functions.values(), names):
            row["name"] = name
        files = {path: [len(covered), len(lines)] for path,
                 (covered, lines) in sorted(self.lines.items())}
        return {"time": time, "commit": commit, "functions": self.functions,
                "sites": self.sites(), "files": files, "history": [
                    [time, *map(sum, zip(*files.values()))]],
                "branches": {place: ("neither way", "never false",
                                     "never true")[ways]
                             for place, ways in sorted(self.ways.items())
                             if ways != 3}}


def join(a, b):
    """The later one, with the history of both."""
    later = max(a, b, key=lambda record: (record["time"], json.dumps(record)))
    history = {json.dumps(row): row for row in a["history"] + b["history"]}
    return dict(later, history=sorted(history.values()))


def reached_by(record, changed):
    """The engines that reach functions with changed lines, and those functions.
    `changed` are (path, first line, last line)."""
    engines, touched = set(), []
    for place, row in record["functions"].items():
        path, line = place.rsplit(":", 1)
        if any(path == file and int(line) <= last and first <= row["end"]
               for file, first, last in changed):
            touched.append(row["name"])
            engines.update(row["by"])
    return engines, touched
