"""A user's regression loop, with an installed copy and a repository of 8 commits.

    regression_loop_test.py RAFTPROOF ARCHIVE...
"""

import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

from ci.packaging import installed
from ci.refreshing import seeds
from harness.support.installation import EXECUTABLE, NO_CHECKOUT
from harness.support.paths import ROOT
from harness.support.toolchain import tool

RAFTPROOF, ARCHIVES = pathlib.Path(sys.argv[1]).resolve(), pathlib.Path(sys.argv[2]).absolute().parent
CHECK = """    if (sequence <= state_.sequences[client]) return "repeated";\n"""
REPLY = '        self.send(sender, "append_reply", ok=True'
BAD_COMMIT = 5
# It links once for each version of the source.
BUILD = """set -e
built=$CACHE/$(cksum <bank.cc | tr ' ' -)
if [ ! -e "$built" ]; then
  "$CXX" -std=c++23 -c bank.cc $(pkg-config --cflags raftproof-simulator) -o "$built.o"
  "$CXX" -std=c++23 "$CACHE/main.o" "$built.o" $(pkg-config --libs raftproof-simulator) -o "$built"
fi
mkdir -p out
ln -f "$built" out/bank
ln -f "$built" out/bank_test
"""
MAIN = """#include <string_view>
#include "harness/node_sim/simulation.h"
int main(int argc, char** argv) {
  const bool is_test = std::string_view(argv[0]).ends_with("_test");
  return (is_test ? harness::SimulationTestMain : harness::SimulationMain)(
      harness::SimulatedWorkload(), argc, argv);
}
"""
SEARCH = "--seed=1 --jobs=1 --for=9m --until-violation"


class RegressionLoopTest(unittest.TestCase):
    def setUp(self):
        self.scratch = pathlib.Path(self.enterContext(
            tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR")))).resolve()
        # The code is in a folder of the repository.
        self.folder = self.scratch / "my repository/service"
        self.folder.mkdir(parents=True)
        self.environment = os.environ | {
            NO_CHECKOUT: "1", EXECUTABLE: str(RAFTPROOF), "CAMPAIGN": str(ROOT / "ci/campaign"),
            "CXX": str(tool("clang++")), "CACHE": str(self.scratch), "TMPDIR": str(self.scratch),
            "PKG_CONFIG_PATH": str(self.scratch / "prefix/lib/pkgconfig"),
            **{f"GIT_{who}_{what}": "test" for who in ("AUTHOR", "COMMITTER") for what in ("NAME", "EMAIL")}}
        for name in [name for name in self.environment if name.startswith("TEST_")]:
            del self.environment[name]
        self.shell(0, "git init -q .. && printf 'out\\n__pycache__\\n' >.gitignore")

    def shell(self, code, command):
        done = subprocess.run(command, shell=True, cwd=self.folder, env=self.environment, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.assertEqual(done.returncode, code, f"{command}\n{done.stdout}")
        return done.stdout

    def commit_history(self, file, good, bad):
        """Returns the hash of the commit with the bug."""
        self.assertNotEqual(good, bad)
        for number in range(1, 9):
            (self.folder / file).write_text(good if number < BAD_COMMIT else bad)
            self.shell(0, f"echo {number} >notes && git add -A && git commit -q -m {number}")
        return self.shell(0, f"git rev-parse HEAD~{8 - BAD_COMMIT}").strip()

    def find_and_bisect(self, tested, search, build, commit):
        found = self.shell(1, f"$CAMPAIGN {tested} {search}")
        name = re.search(r"(?m)^New violation ([\w-]+)", found)[1]
        bisect = f"$CAMPAIGN trace {name} {tested} --bisect HEAD~7"
        self.assertIn("needs a checkout", self.shell(2, bisect))
        self.assertIn(f"first bad commit: {commit}\n", self.shell(0, f"{bisect} --build '{build}'"))
        self.assertIn("`false` fails at", self.shell(2, f"{bisect} --build false"))
        self.assertEqual(self.shell(0, "git status --short; git worktree list").count("\n"), 1)
        compare = f"$CAMPAIGN pr {tested} {search} --for=30s --build '{build}' --base"
        self.shell(1, f"{compare} HEAD~7")
        self.assertIn("also reproduces on the merge base", self.shell(0, f"{compare} HEAD~1"))

    def test_from_a_state_machines_bug_to_its_kept_trace(self):
        installed.install(ROOT, ARCHIVES, self.scratch / "prefix", ["simulator"])
        (self.scratch / "main.cc").write_text(MAIN)
        self.shell(0, 'cd "$CACHE" && "$CXX" -std=c++23 -c main.cc $(pkg-config --cflags raftproof-simulator)')
        (self.folder / "build.sh").write_text(BUILD)
        good = (ROOT / "harness/node_sim/example/bank.cc").read_text()
        commit = self.commit_history("bank.cc", good, good.replace(CHECK, ""))
        search = f"{SEARCH} --engines=node --runs=20"
        self.shell(0, "sh build.sh && cp out/bank out/broken")
        self.find_and_bisect("--program out/bank", search, "sh build.sh", commit)

        test = "sh build.sh && out/bank_test --runs 20 --traces traces"
        self.assertIn("traces: No such file", self.shell(2, test))
        self.shell(0, self.shell(1, f"mkdir traces && {test}").splitlines()[-1])
        (kept,) = (self.folder / "traces").iterdir()
        (self.folder / "bank.cc").write_text(good)
        self.assertIn(f"{kept.name}: passed", self.shell(0, test))
        self.assertIn("does not reproduce", self.shell(0, f"$CAMPAIGN --program out/bank {search}"))
        self.shell(1, f"$CAMPAIGN pr --program out/broken --base-program out/bank {search}")
        self.shell(0, "git checkout bank.cc")
        self.assertIn(f"{kept.name}: FAILED", self.shell(1, test))

    def test_a_subjects_bug_is_bisected_and_compared(self):
        shutil.copytree(ROOT / "harness/subject/kits/python", self.folder, dirs_exist_ok=True)
        bad = (self.folder / "tinyraft.py").read_text()
        good = bad.replace(REPLY, "        self.host.fsync()\n" + REPLY)
        commit = self.commit_history("tinyraft.py", good, bad)
        tested = "--subject 'python3 -B tinyraft_adapter.py'"
        search = f"{SEARCH} --strategy=random --seed={seeds.recorded('tinyraft-random')} --minimize-for=1s"
        self.find_and_bisect(tested, search, "true", commit)
        shutil.copytree(self.folder, self.scratch / "base")
        (self.scratch / "base/tinyraft.py").write_text(good)
        self.shell(1, f"$CAMPAIGN pr {tested} {search} "
                      """--base-subject 'python3 "$CACHE/base/tinyraft_adapter.py"'""")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
