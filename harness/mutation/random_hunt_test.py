"""Tests the generator of random mutants, the relinker and `ci/hunt --random`.

The relinker works on a small project with a unity build, whose commands stand in
for those that Bazel reports.
"""

import argparse
import contextlib
import io
import json
import os
import pathlib
import subprocess
import tempfile
import unittest
from unittest import mock

from harness.mutation import mutant_tests, random_hunt, relink, token_mutants
from harness.mutation.planted_bugs import PlantedBug
from harness.mutation.shared_build import SharedBuild
from harness.mutation.token_mutants import Mutant
from harness.support.paths import ROOT
from harness.support.toolchain import tool


def mutated(text):
    return {mutant.mutated(text) for mutant in token_mutants.mutants_of("f", text)}


class TokenMutants(unittest.TestCase):
    def test_each_mutant_changes_one_token(self):
        self.assertEqual(mutated("if (a < b + 1 && !c) return true;"), {
            "if (a <= b + 1 && !c) return true;", "if (a < b && !c) return true;",
            "if (a < b + 1 || !c) return true;", "if (a < b + 1 && c) return true;",
            "if (a < b + 1 && !c) return false;"})

    def test_only_whole_statements_are_dropped(self):
        kept = "{\n  int a = F(1,\n    G(2));\n  int b;\n  return a;\n"
        for statement in ("a += 2;", "++a;", "p->Run(a);", "s.t = F();"):
            self.assertEqual(mutated(f"{kept}  {statement}\n}}\n"), {kept + "}\n"})

    def test_text_types_and_diagnostics_stay(self):
        self.assertEqual(mutated(
            '#if a < b\n// a < b\n/* true */ const char* s = "a == \\" b + 1";\n'
            "std::vector<int> F(T&& t, int n = m + 10) {\n"
            '  RAFT_CHECK(F(a) < b,\n    ") {}", a + 1);\n  Log(a == b);\n}\n'),
            set())

    def test_the_seed_alone_decides_the_order(self):
        paths = random_hunt.sources_below(["raft/core"])
        first = token_mutants.shuffled(ROOT, paths, 1)
        self.assertGreater(len(first), 500)
        self.assertEqual(first, token_mutants.shuffled(ROOT, paths[::-1], 1))
        self.assertNotEqual(first, token_mutants.shuffled(ROOT, paths, 2))
        self.assertFalse([path for path in paths if path.endswith("_test.cc")])

    def test_a_file_in_a_subfolder_meets_the_tests_of_its_package(self):
        with mock.patch.object(relink, "bazel", return_value="") as bazel:
            random_hunt.tests_of("raft/cluster/node/loop/loop.cc")
        self.assertIn("//raft/cluster/node:all ", bazel.call_args.args[1])

    def test_bad_usage_is_refused(self):
        for words, error in [(["--random", "3", "docs"], "no source file"),
                             (["--random", "0"], "must be a number"),
                             (["--seed", "1"], "needs --random"),
                             (["--random", "3", "--store"], "works only with")]:
            done = subprocess.run([ROOT / "ci/hunt", *words], text=True,
                                  capture_output=True, check=False)
            self.assertEqual(done.returncode, 2, words)
            self.assertIn(error, done.stderr)


LIBRARY = """\
int Limit(int n) { return n > 9 ? 9 : n; }
bool Simulated(int n) { return n == 1; }
bool Tested(int n) { return n != 2; }
"""
# It prints a violation as `raftproof run` does.
SIMULATOR = r"""
#include <stdio.h>
#include <string.h>
bool Simulated(int);
int Other();
int main(int count, char** words) {
  const bool fails = !Simulated(Other());
  // One object serves as the output of every subcommand.
  printf("%s", R"({"strategies":[{"name":"random"}],"violation":null,"runs":1,)"
               R"("actions":1,"committed":0,"undecided_histories":0,)"
               R"("milestones":{},"could_reach":{},"violations":[)");
  for (int i = 1; fails && i + 1 < count; ++i) {
    if (strcmp(words[i], "--out") != 0) continue;
    char path[4096];
    snprintf(path, sizeof path, "%s/found.textproto", words[i + 1]);
    fclose(fopen(path, "w"));
    printf("%s", R"({"seed":1,"signature":"progress: none","evidence":"",)"
                 R"("inside_atlas":true,"times":1,"replays":true,)"
                 R"("trace":"found.textproto"})");
  }
  puts(R"(],"discovery":{"runs":0,"seeds":{},"settings":[]}})");
  return fails && strcmp(words[1], "run") == 0;
}
"""
FILES = {
    "lib/BUILD.bazel": "",
    "lib/a.cc": LIBRARY,
    "lib/b.cc": "bool Simulated(int);\nint Other() { return Simulated(1); }\n",
    "lib/part0_own_unit.cc": '#include "lib/a.cc"\n#include "lib/b.cc"\n',
    "main.cc": SIMULATOR,
    "test.cc": "#include <cstdio>\nbool Tested(int);\n"
               'int main() { puts("tested"); return Tested(2); }\n',
    "lib/a_test.cc": "",
}
TEST = "//lib:a_test"


class SmallProject(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory())).resolve()
        for folder in ("lib", "work", "bazel-bin/harness",
                       "bazel-bin/lib/a_test.runfiles/main/lib/a_test"):
            (self.root / folder).mkdir(parents=True)
        for name, text in FILES.items():
            (self.root / name).write_text(text)
        compiles = [self.command("-O1", "-I.", "-MD", "-MF", f"{name}.d", "-c",
                                 f"{name}.cc", "-o", f"{name}.o")
                    for name in ("lib/part0_own_unit", "main", "test")]
        links = [self.command("-o", f"bazel-bin/{program}", f"{main}.o",
                              "lib/part0_own_unit.o")
                 for program, main in [("harness/raftproof", "main"),
                                       ("lib/a_test", "test")]]
        for name, value in [("relink.ROOT", self.root),
                            ("mutant_programs.ROOT", self.root),
                            ("mutant_programs.FOLDER", self.root / "mutants' cache"),
                            ("mutant_tests.ROOT", self.root),
                            ("random_hunt.ROOT", self.root),
                            ("random_hunt.KEPT", self.root / "kept"),
                            ("engines.OUT", self.root / "out")]:
            self.enterContext(mock.patch(f"harness.mutation.{name}", value))
        self.relinker = relink.Relinker(relink.Plan(self.root, compiles, links),
                                        self.root / "work")

    def command(self, *words):
        command = relink.Command([tool("clang++"), *words], dict(os.environ))
        subprocess.run(command.words, cwd=self.root, check=True)
        return command

    def test_a_patch_reaches_the_callers_in_its_unit(self):
        at = LIBRARY.index("==")
        patch = self.root / "bug.patch"
        patch.write_text(Mutant("lib/a.cc", at, at + 2, "!=").patch(LIBRARY))
        built = self.relinker.build(random_hunt.PROGRAM,
                                    PlantedBug("bug", patch, {}))
        self.assertEqual(built.complaint, "")
        # Other() returns 0 and the mutant accepts that, unless the original
        # Simulated is still inlined in Other.
        self.assertEqual(subprocess.call([built.program],
                                         stdout=subprocess.DEVNULL), 0)
        self.assertEqual((self.root / "lib/a.cc").read_text(), LIBRARY)

    def test_a_patch_outside_the_program_leaves_it_unchanged(self):
        patch = self.root / "bug.patch"
        patch.write_text(Mutant("lib/other.cc", 0, 3, "long").patch(LIBRARY))
        built = self.relinker.build(random_hunt.PROGRAM,
                                    PlantedBug("bug", patch, {}))
        self.assertEqual(built.program, self.relinker.program(random_hunt.PROGRAM))

    def test_a_shared_build_runs_each_mutant_alone(self):
        def bug(name, old, new, file="lib/a.cc"):
            at, patch = LIBRARY.index(old), self.root / f"{name}.patch"
            patch.write_text(Mutant(file, at, at + len(old), new).patch(LIBRARY))
            return PlantedBug(name, patch, {})

        bugs = [bug("fails", "n == 1", "false"), bug("passes", "n > 9", "n > 8"),
                bug("broken", "n != 2", "m"), bug("elsewhere", "9", "8", "lib/other.cc")]
        with mock.patch.object(relink, "build_and_plan", return_value=self.relinker.plan):
            shared = SharedBuild(bugs, "opt", self.root / "work")
        fails, passes, broken, elsewhere = (
            shared.build(random_hunt.PROGRAM, one) for one in bugs)
        self.assertEqual([subprocess.call([one.program, "run"], stdout=subprocess.DEVNULL)
                          for one in (fails, passes, elsewhere)], [1, 0, 0])
        self.assertEqual(broken.complaint, "broken.patch does not compile")
        self.assertEqual(elsewhere.program, shared.program(random_hunt.PROGRAM))
        self.assertEqual(len(list(self.root.glob("mutants*/opt/raftproof/*/*"))), 1)

    def test_a_named_test_must_fail_on_its_own_mutant_with_its_text(self):
        def bug(name, old, new, reports):
            at, patch = LIBRARY.index(old), self.root / f"{name}.patch"
            patch.write_text(Mutant("lib/a.cc", at, at + len(old), new).patch(LIBRARY))
            return PlantedBug(name, patch, {"test": TEST, "reports": reports})

        with (mock.patch.object(relink, "build_and_plan", return_value=self.relinker.plan),
              contextlib.redirect_stdout(io.StringIO()) as printed):
            code = mutant_tests.check([bug("caught", "!=", "==", "tested"),
                                       bug("survives", "> 9", "> 8", "tested"),
                                       bug("differs", "!=", "<=", "other")])
        self.assertEqual(code, 1)
        for part in ("on survives: it passes", "on differs: it does not report 'other'",
                     "1 passed, 2 failed"):
            self.assertIn(part, printed.getvalue())

    def test_each_mutant_gets_its_outcome(self):
        def change(old, new):
            at = LIBRARY.index(old)
            return Mutant("lib/a.cc", at, at + len(old), new)

        report = self.root / "report.json"
        options = argparse.Namespace(random=3, seed=5, seconds=60, actions=1,
                                     json=report)
        hunt = random_hunt.RandomHunt(options, self.relinker, {"lib": [TEST]})
        printed = io.StringIO()
        with contextlib.redirect_stdout(printed):
            code = random_hunt.score(options, hunt, [
                change("?", "!"), change("n > 9", "9 < n"), change("== 1", "== 3"),
                change("!=", "=="), change("> 9", "> 20"), change("== 1", "== 4")])
        result = json.loads(report.read_text())
        self.assertEqual((code, result["skipped"]), (0, 2))
        self.assertEqual(
            [(each["line"], each["outcome"]) for each in result["mutants"]],
            [(2, "campaign"), (3, "test"), (1, "survived")])
        self.assertIn("Survivors:\nlib/a.cc:1: > 9 -> > 20: int Limit",
                      printed.getvalue())
        patch = pathlib.Path(result["mutants"][2]["detail"])
        random_hunt.forget_survivors(["lib/b.cc"])
        self.assertIn("+int Limit(int n) { return n > 20", patch.read_text())
        random_hunt.forget_survivors(["lib/a.cc"])
        self.assertFalse(patch.exists())

    def test_a_failure_without_the_mutant_fails_the_command(self):
        at = LIBRARY.index("==")
        options = argparse.Namespace(random=1, seed=5, seconds=60, actions=1,
                                     json=None)
        hunt = random_hunt.RandomHunt(options, self.relinker, {"lib": [TEST]})
        printed = io.StringIO()
        with (contextlib.redirect_stdout(printed),
              mock.patch("harness.mutation.hunting.replay")):
            code = random_hunt.score(
                options, hunt, [Mutant("lib/a.cc", at, at + 4, "== 3")])
        self.assertEqual(code, 1)
        self.assertIn("also violated without the mutant", printed.getvalue())


if __name__ == "__main__":
    unittest.main()
