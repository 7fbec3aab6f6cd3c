"""Runs ci/refresh and `ci/hunt --traces` in a copy with a small corpus.

refresh_test.py RAFTPROOF RAFTPROOF_WITH_VOTES_FOR_ANY_LOG

Bazel is a stand-in that provides these programs.
"""

import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

from ci.refreshing.versions import values_in
from harness.support.paths import ROOT

LIBRARY, MUTANT = (pathlib.Path(path).resolve() for path in sys.argv[1:3])
TRACE, PATCH = "corpus/traces/votes_for_any_log.textproto", "corpus/bugs/votes_for_any_log.patch"
MODEL, OTHER_MODEL = (f"corpus/models/small/{name}.model" for name in ("elect", "read"))
VERSIONS, RECORD = "harness/trace/versions.cc", "corpus/compat/replays.txt"
SEEDS = "corpus/seeds.txt"
COPIED = ("ci/**/*", "harness/**/*.py", "harness/campaign/**/*", "raft/core/election.cc",
          "invariants/keys/*", ".gitignore", "corpus/scripts/quorum/*",
          "corpus/compat/0.3.0/traces/drive_0.min.*", TRACE, PATCH, MODEL, OTHER_MODEL, VERSIONS)
SCRIPTS = {
    "ci/setup": "",
    "out/bazel": """case "$*" in
  info*bazel-bin) echo "$PWD/bazel-bin" ;;
  info*) pwd ;;
  aquery*) echo '{"actions": [{"arguments": ["out/link", "-o", "bazel-bin/harness/raftproof"]}]}'
esac""",
    "out/link": '/bin/cp out/switched "$2"',
    "out/switched": f'[ "$RAFTPROOF_MUTANTS" = ,votes_for_any_log, ] && exec "{MUTANT}" "$@"\n'
                    f'exec "{LIBRARY}" "$@"',
    "bazel-bin/harness/raftproof": f'exec "{LIBRARY}" "$@"',
    "bazel-bin/harness/run/rewrite_golden": 'echo core >"$BUILD_WORKSPACE_DIRECTORY/corpus/golden.txt"',
    "bazel-bin/harness/node_sim/print_golden": "echo node",
    "bazel-bin/invariants/print_manual": "echo page",
    "bazel-bin/invariants/print_goals": "echo page",
    "bazel-bin/harness/print_settings": "echo page",
    "bazel-bin/harness/action/print_faults": "echo page",
    "bazel-bin/harness/scenario/tests/scenarios_test": "",
}


class RefreshTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.root = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        for file in (file for pattern in COPIED for file in ROOT.glob(pattern) if file.is_file()):
            shutil.copy(file, cls.write(file.relative_to(ROOT), ""))
        for name, script in SCRIPTS.items():
            cls.write(name, f"#!/bin/sh\n{script}\n").chmod(0o755)
        cls.write("corpus/reference/library/a.txt", "log-level none\n----\nok\n")
        cls.write("ci/checks/message_table.py", 'TABLE = "invariants/keys/message_keys.inc"')
        # The real measurement takes minutes; common_goals_test checks it.
        goals = "ci/refreshing/common_goals.py"
        cls.write(goals, (ROOT / goals).read_text() + 'RUNS = {"core": 2, "node": 1}\n')
        for name in (RECORD, SEEDS, "docs/fuzz-targets.md", "docs/invariants.md",
                     "docs/faults.md", "docs/goals.md", "docs/settings.md",
                     "corpus/compat/0.4.0/traces/none",
                     "corpus/compat/0.5.0/traces/none", "corpus/compat/0.6.0/traces/none",
                     "corpus/compat/0.7.0/traces/none", "corpus/compat/0.8.0/traces/none",
                     "corpus/compat/0.9.0/traces/none"):
            cls.write(name, "")
        cls.call("git", "init")
        cls.commit()
        cls.call("ci/refresh")
        cls.commit()

    @classmethod
    def write(cls, name, text):
        (cls.root / name).parent.mkdir(parents=True, exist_ok=True)
        (cls.root / name).write_text(text)
        return cls.root / name

    @classmethod
    def call(cls, *command, code=0):
        done = subprocess.run(command, cwd=cls.root, check=False, text=True, capture_output=True,
                              env=os.environ | {"PATH": f"{cls.root}/out:{os.environ['PATH']}"})
        assert done.returncode == code, done.stdout + done.stderr
        return done.stdout

    @classmethod
    def commit(cls):
        cls.call("git", "add", "--all")
        cls.call("git", "add", "--force", "bazel-bin")
        cls.call("git", "-c", "user.name=x", "-c", "user.email=x@x", "commit", "-m", "x")

    def setUp(self):
        self.call("git", "reset", "--hard")
        self.versions = values_in(self.read(VERSIONS))

    def read(self, name):
        return (self.root / name).read_text()

    def edit(self, name, pattern, replacement):
        self.write(name, re.sub(pattern, replacement, self.read(name)))

    def refresh(self, *options, code=0):
        """Returns the output, and the files that the command changed."""
        self.call("git", "add", "--all")
        output = self.call("ci/refresh", *options, code=code)
        return output, set(self.call("git", "diff", "--name-only").split())

    def raised(self):
        return {name for name, _ in values_in(self.read(VERSIONS)).items() - self.versions.items()}

    def test_a_change_of_the_node_raises_its_versions_once(self):
        self.edit("bazel-bin/harness/node_sim/print_golden", "node", "other")
        self.assertEqual(self.refresh()[1], {"corpus/golden_node.txt", VERSIONS})
        self.assertEqual(self.raised(), {"kFingerprintVersion", "kOldestComparableNodeVersion"})
        self.assertEqual(self.refresh()[1], set())

    def test_other_seeds_alone_keep_older_traces_comparable(self):
        self.edit("bazel-bin/harness/run/rewrite_golden", "core", "other")
        self.refresh("--seeds-only")
        self.assertEqual(self.raised(), {"kFingerprintVersion"})

    def test_only_the_count_that_differs_is_rewritten(self):
        count = re.search(r"states=\d+\n", self.read(MODEL))[0]
        self.edit(MODEL, count, "states=7\n")
        output, changed = self.refresh()
        self.assertEqual((changed, self.raised()), ({MODEL, VERSIONS}, {"kCountSemantics"}))
        self.assertIn(count, self.read(MODEL))
        self.assertIn(f"{MODEL}: 7 -> ", output)

    def test_a_stale_trace_is_found_again_on_its_mutant_or_named(self):
        self.edit(TRACE, " term: ", r"\g<0>90")
        self.edit(TRACE, r"\A", "# A comment.\n")
        self.edit(TRACE, "milestones {[^}]*}\n", "")
        self.write("corpus/traces/no_mutant.textproto", self.read(TRACE))
        self.assertIn(f"failed: {TRACE}", self.call("ci/hunt", "--traces", code=1))
        output, changed = self.refresh(code=3)
        self.assertEqual(changed, {TRACE})
        self.assertIn("no_mutant.textproto: ", output)
        self.assertIn("# A comment.\n", self.read(TRACE))
        self.assertIn("1 passed, 0 failed", self.call("ci/hunt", "--traces"))

    def test_a_stale_seed_is_replaced_or_named(self):
        search = "--engines swarm --set reuse_ids=1 --runs 1"
        self.write(SEEDS, f"# A comment.\nstale 9999 {search}\nwrong 1 --engines none\n")
        output, changed = self.refresh(code=3)
        self.assertEqual(changed, {SEEDS})
        self.assertIn(f"{SEEDS}: wrong: ", output)
        seed = re.fullmatch(rf"# A comment.\nstale (\d+) {search}\nwrong 1 .*\n", self.read(SEEDS))[1]
        self.call("ci/campaign", *search.split(), "--seed", seed, "--jobs=1", "--no-minimize",
                  "--program", LIBRARY, code=1)

    def test_a_patch_that_does_not_apply_is_named(self):
        self.edit("raft/core/election.cc", "can_vote", "may_vote")
        self.assertIn(f"{PATCH}: it does not apply", self.refresh(code=3)[0])
        self.assertIn("does not apply", self.call("ci/hunt", "--traces", code=1))

    def test_a_violation_or_a_lost_goal_records_nothing(self):
        for *change, reason in (
                ("bazel-bin/harness/raftproof", "exec .* ", f'exec "{MUTANT}" ', TRACE),
                ("bazel-bin/harness/node_sim/print_golden", "echo node", "exit 1", "golden_node"),
                (OTHER_MODEL, "reads=1", "reads=0", "lost goals: read")):
            with self.subTest(reason):
                self.setUp()
                self.edit("bazel-bin/harness/run/rewrite_golden", "core", "other")
                self.edit(*change)
                output, changed = self.refresh(code=1)
                self.assertEqual(changed, set())
                self.assertIn(reason, output)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
