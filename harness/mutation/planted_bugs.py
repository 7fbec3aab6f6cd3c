"""The planted bugs: corpus/bugs/<name>.patch, each with a header.

    # effect: what goes wrong, in one line
    # source: where such a bug was seen, or the rule that it breaks
    # invariant: the one expected to fall
    # run: options of `raftproof run` that find it (this line may be left out)
    # engine: `server` if only the server simulation finds it
    # equivalent: why nobody can tell the difference; only if nobody can
    # unreachable: why the simulator cannot trigger it, although it is a bug
    # test: the label of a C++ test or fuzz target that fails on the mutant
    # filter: the test's cases to run, as for --gtest_filter
    # reports: a part of the test's output on the mutant
    # chaos: what `ci/chaos --bugs` says of it, or a piece of that; all of it is
        in chaos.json, with the time that it took. ` | ` separates alternatives
    # faults: the only ones that it is hunted with there; `-cut`: all but that
    # server: the description for `ci/chaos --server`; without it, in real time
"""

import dataclasses
import pathlib
import re
import shlex
import shutil
import subprocess
import tempfile

from harness.support.building import Failed

NEEDED = ("effect", "source", "invariant")
OPTIONAL = ("run", "engine", "equivalent", "unreachable", "test", "filter", "reports",
            "chaos", "faults", "server")
# raftproof itself has none of this code.
SERVER_CODE = ("raft/cluster/http/", "raft/example/kv_server/server/",
               "raft/example/kv_server/service/")
HEADER = re.compile(r"#\s*([a-z]+):\s*(.*?)\s*$")


@dataclasses.dataclass
class PlantedBug:
    name: str
    patch: pathlib.Path
    header: dict

    def wrong(self):
        """Yields what its header lacks."""
        for key in NEEDED:
            if not self.header.get(key):
                yield f"{self.patch.name}: missing header `# {key}: ...`"
        for key, value in self.header.items():
            if key not in NEEDED + OPTIONAL:
                yield f"{self.patch.name}: unknown header `# {key}: ...`"
            elif key in OPTIONAL and not value:
                yield f"{self.patch.name}: empty header `# {key}: ...`"
            elif key == "engine" and value != "server":
                yield f"{self.patch.name}: `# engine:` must be `server`"

    def untested(self, root):
        """Yields what is wrong with the test that it names, if it does."""
        keys = self.header.keys() & {"test", "filter", "reports"}
        if keys and not keys >= {"test", "reports"}:
            yield f"{self.patch.name}: a test needs `# test:` and `# reports:`"
        if not (label := self.header.get("test")):
            return
        package, _, name = label.removeprefix("//").partition(":")
        if not any((root / package).rglob(f"{name}.cc")):
            yield f"{self.patch.name}: unknown test {label}"

    def explains(self, failure: str) -> bool:
        """Whether a chaos failure fits `# chaos:`. Without the line, all do."""
        return any(text in failure
                   for text in self.header.get("chaos", "").split(" | "))

    @property
    def equivalent(self):
        """Why the mutant is not scored: it is equivalent or unreachable."""
        return self.header.get("equivalent") or self.header.get("unreachable")

    @property
    def category(self):
        """`equivalent`, `unreachable` or `scored`."""
        return next((key for key in ("equivalent", "unreachable")
                     if self.header.get(key)), "scored")

    @property
    def needs_servers(self) -> bool:
        """Whether the server simulation is the program to search with."""
        return self.header.get("engine") == "server" or any(
            file.startswith(SERVER_CODE) for file in self.files())

    def files(self) -> list[str]:
        return re.findall(r"^\+\+\+ b/(\S+)", self.patch.read_text(), re.MULTILINE)

    def patched(self, root: pathlib.Path) -> dict[str, str]:
        """The new text of each file that it changes. Raises Failed."""
        with tempfile.TemporaryDirectory() as name:
            tree = pathlib.Path(name)
            for file in self.files():
                if (root / file).exists():
                    (tree / file).parent.mkdir(parents=True, exist_ok=True)
                    shutil.copyfile(root / file, tree / file)
            if error := self.apply(tree):
                raise Failed(f"{self.patch.name} does not apply:\n{error}")
            return {file: (tree / file).read_text() for file in self.files()}

    def run_options(self):
        return shlex.split(self.header.get("run", ""))

    def apply(self, tree, *options):
        """Patches `tree`. Returns what `patch` complains of, if anything."""
        done = subprocess.run(
            ["patch", "--strip=1", "--fuzz=0", "--forward", "--batch",
             "--no-backup-if-mismatch", *options, f"--input={self.patch}"],
            cwd=tree, text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return done.stdout.strip() if done.returncode else None


def read_header(text):
    header = {}
    for line in text.splitlines():
        if line.startswith(("diff ", "--- ")):
            break
        if match := HEADER.match(line):
            header[match[1]] = match[2]
    return header


def planted_bugs(root, folder="corpus/bugs"):
    """All of them, by name."""
    patches = sorted((root / folder).glob("*.patch"))
    return {
        patch.stem: PlantedBug(patch.stem, patch.resolve(),
                               read_header(patch.read_text()))
        for patch in patches
    }
