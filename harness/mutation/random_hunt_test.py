"""Tests the generator of random mutants, the builder and `ci/hunt --random`.

The builder works on a small project with a unity build, whose commands stand in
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

from harness.mutation import mutant_tests, random_hunt, relink, switches
from harness.mutation.mutant_programs import LABEL, MutantPrograms
from harness.mutation.planted_bugs import PlantedBug
from harness.mutation.sampling import sample, stages, unit_tests
from harness.support import token_mutants
from harness.support.building import Failed
from harness.support.paths import ROOT
from harness.support.token_mutants import Mutant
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

    def test_test_support_is_not_mutated(self):
        paths = random_hunt.sources_below(["raft"])
        self.assertEqual([path for path in paths if "test" in path or "behaviour" in path], [])
        self.assertNotIn("raft/wire/model.cc", paths)
        self.assertIn("raft/durable/forgetful/forgetful_disk.cc", paths)

    def test_a_file_in_a_subfolder_meets_the_tests_of_its_package(self):
        with mock.patch.object(relink, "bazel", return_value="") as bazel:
            unit_tests.tests_of("raft/cluster/node/loop/loop.cc")
        self.assertIn("//raft/cluster/node:all ", bazel.call_args.args[1])

    def test_bad_usage_is_refused(self):
        for words, error in [(["--random", "3", "docs"], "no source file"),
                             (["--random", "0"], "must be a number"),
                             (["--floor", "1"], "needs --random"),
                             (["--no-tests"], "needs --random"),
                             (["--random", "3", "--same-as", __file__], "not a report"),
                             (["--random", "3", "--store"], "does not work with --random")]:
            done = subprocess.run([ROOT / "ci/hunt", *words], text=True,
                                  capture_output=True, check=False)
            self.assertEqual(done.returncode, 2, words)
            self.assertIn(error, done.stderr)


LIBRARY = """\
int Limit(int n) { return n > 9 ? 9 : n; }
bool Simulated(int n) { return n == 1; }
bool Tested(int n) { return n != 2; }
bool Reaches(int n) { return n >= 0; }
bool Late(int seed) { return seed < 0; }
constexpr int Constant() { return 1 + 1; }
static_assert(Constant() > 0);
const bool kOutside = true;
"""
# It prints a violation as `raftproof run` does.
SIMULATOR = r"""
#include <stdio.h>
#include <string.h>
bool Simulated(int);
bool Reaches(int);
bool Late(int);
int Other();
int main(int count, char** words) {
  // Only a long search meets the second bug, and only after reaching its goal.
  bool is_long = count > 1 && strcmp(words[1], "replay") == 0;
  for (int i = 1; i + 1 < count; ++i) is_long |= strcmp(words[i], "--actions") == 0;
  const bool fails = !Simulated(Other()) || (count > 1 && !Simulated(1)) ||
                     (is_long && Reaches(0) && Late(0));
  // One object serves as the output of every subcommand.
  printf("%s", R"({"strategies":[{"name":"random"}],"violation":null,"runs":50,)"
               R"("program":{"stop_signal":"SIGTERM","options":{}},"settings":{"drive":"atomic"},)"
               R"("search":{"verdict":"passed","applied_actions":1,"ineffective":{},)"
               R"("histories":0,"undecided_histories":0},)"
               R"("actions":1,"committed":0,"could_reach":{},"runs_outside_fault_model":0,)");
  printf(R"("milestones":{"goal":%d},"violations":[)", 99 * Reaches(0));
  for (int i = 1; fails && i + 1 < count; ++i) {
    if (strcmp(words[i], "--out") != 0) continue;
    char path[4096];
    snprintf(path, sizeof path, "%s/found.textproto", words[i + 1]);
    fclose(fopen(path, "w"));
    printf("%s", R"({"seed":1,"signature":"progress: none","evidence":"",)"
                 R"("outside_fault_model":[],"times":1,"replays":true,)"
                 R"("trace":"found.textproto"})");
  }
  puts(R"(],"discovery":{"runs":0,"seeds":{},"settings":[]}})");
  return fails && words[1][0] == 'r';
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
                            ("sampling.sample.ROOT", self.root),
                            ("sampling.unit_tests.ROOT", self.root),
                            ("random_hunt.KEPT", self.root / "kept")]:
            self.enterContext(mock.patch(f"harness.mutation.{name}", value))
        sample.sites_of.cache_clear()
        self.enterContext(mock.patch.object(relink, "build_and_plan", return_value=relink.Plan(
            self.root, compiles, links, self.root / "bazel-bin")))
        self.build = relink.Build([LABEL, TEST])

    def command(self, *words):
        command = relink.Command([tool("clang++"), *words], dict(os.environ))
        subprocess.run(command.words, cwd=self.root, check=True)
        return command

    def bug(self, name, old, new, **header):
        at, patch = LIBRARY.index(old), self.root / f"{name}.patch"
        patch.write_text(Mutant("lib/a.cc", at, at + len(old), new).patch(LIBRARY))
        return PlantedBug(name, patch, header)

    def codes(self, mutants, *words):
        """Of each program, with its mutant switched on and off."""
        return [[subprocess.call([one.path, *words], env=switches.environment(names), stdout=subprocess.DEVNULL)
                 for names in (one.mutants, ())] for one in mutants.programs.values()]

    def test_a_patch_reaches_the_callers_in_its_unit(self):
        head = "bool Simulated(int n) { return n "
        mutants = MutantPrograms().add(relink.Build([LABEL], "opt"), [
            self.bug("switched", "==", "!="), self.bug("relinked", head + "==", f"int unused;\n{head}!=")])
        # Other() returns 0 and the mutant accepts that, unless the original
        # Simulated is still inlined in Other. With an argument, it calls Simulated(1) too.
        self.assertEqual((self.codes(mutants), self.codes(mutants, "run")), ([[0, 0]] * 2, [[1, 0]] * 2))
        self.assertEqual((self.root / "lib/a.cc").read_text(), LIBRARY)

    def test_switched_mutants_share_a_program_and_each_runs_alone(self):
        mutants = MutantPrograms().add(relink.Build([LABEL], "opt"), [
            self.bug("fails", "n == 1", "false"), self.bug("passes", "n > 9", "n > 8"),
            self.bug("broken", "n != 2", "m")])
        self.assertEqual(self.codes(mutants, "run"), [[1, 0], [0, 0]])
        self.assertRegex(mutants.broken["broken"], "(?s)^broken.patch does not compile.*undeclared identifier")
        self.assertEqual(len(list(self.root.glob("mutants*/opt/raftproof/*/*"))), 1)

    def test_a_named_test_must_fail_on_its_own_mutant_with_its_text(self):
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            code = mutant_tests.check([self.bug("caught", "!=", "==", test=TEST, reports="tested"),
                                       self.bug("survives", "> 9", "> 8", test=TEST, reports="tested"),
                                       self.bug("differs", "!=", "<=", test=TEST, reports="other")])
        self.assertEqual(code, 1)
        for part in ("on survives: it passes", "on differs: it does not report 'other'",
                     "1 passed, 2 failed"):
            self.assertIn(part, printed.getvalue())

    def at(self, line, old):
        return next(mutant for mutant in token_mutants.mutants_of("lib/a.cc", LIBRARY)
                    if mutant.line(LIBRARY) == line and LIBRARY[mutant.start:mutant.end] == old)

    def score(self, count, *mutants, always=(), floor=0):
        """Returns the exit code, the report and the output."""
        drawn = sample.Sample(mutants, count, [self.build])
        texts = switches.rewritten(drawn.switches, self.root)
        for old, new in always:
            texts["lib/a.cc"] = texts["lib/a.cc"].replace(old, new)
        linked = self.build.link(texts, [LABEL, TEST])
        programs = stages.Programs(
            linked[LABEL], {}, unit_tests.TestSearch(linked, self.root / "bazel-bin"),
            ["random"], dict.fromkeys(drawn.mutants, ["random", "mixed"]),
            dict.fromkeys(drawn.mutants, [TEST]))
        options = argparse.Namespace(seed=5, seconds=60, actions=1, json=self.root / "report.json",
                                     floor=floor)
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            code = random_hunt.score(options, drawn, programs, self.root / "work")
        return code, json.loads(options.json.read_text()), printed.getvalue()

    def test_each_mutant_gets_its_outcome(self):
        broken = Mutant("lib/a.cc", LIBRARY.index("?"), LIBRARY.index("?") + 1, "!")
        code, report, printed = self.score(
            5, broken, self.at(6, " + 1"), self.at(8, "true"), self.at(2, "=="), self.at(3, "!="),
            self.at(1, ">"), self.at(4, ">="), self.at(5, "<"), self.at(2, "=="))
        self.assertEqual((code, report["skipped"]), (0, 3))
        # In a group with the mutant of line 4, that of line 5 would survive.
        self.assertEqual(
            [(each["line"], each["outcome"], each["engine"]) for each in report["mutants"]],
            [(2, "campaign", "mixed"), (3, "test", ""), (1, "survived", ""), (4, "survived", ""),
             (5, "campaign", "random")])
        self.assertIn("Survivors:\nlib/a.cc:1: > -> >=: int Limit", printed)
        patch = pathlib.Path(report["mutants"][2]["detail"])
        random_hunt.forget_survivors(["lib/b.cc"])
        self.assertIn("+int Limit(int n) { return n >= 9", patch.read_text())
        random_hunt.forget_survivors(["lib/a.cc"])
        self.assertFalse(patch.exists())

    def test_a_score_below_the_floor_fails(self):
        for floor, code in (50, 0), (51, 1):
            result, _, printed = self.score(2, self.at(2, "=="), self.at(1, ">"), floor=floor)
            self.assertEqual((result, printed.count("detected 1 of 2 mutants")), (code, code))

    def test_a_unit_that_does_not_compile_is_an_error_and_skips_no_mutant(self):
        (self.root / "lib/b.cc").write_text("broken")
        with self.assertRaisesRegex(Failed, "b.cc"):
            sample.Sample([self.at(1, ">")], 1, [self.build])

    def test_the_compiler_wrapper_checks_the_syntax_of_code_with_local_templates(self):
        text, wrapper = (ROOT / "ci/bazel/compiler.sh").read_text(), self.root / "compiler.sh"
        for name, value in {"compiler": tool("clang++"), "nm": "false", "objcopy": "false"}.items():
            text = text.replace(f"%{{{name}}}", value)
        wrapper.write_text(text)
        wrapper.chmod(0o755)
        unit = self.build.units["lib/a.cc"]
        unit.words[:1] = [str(wrapper), "-DRAFTPROOF_KEEP_TEMPLATES_LOCAL"]
        drawn = sample.Sample([self.at(1, ">")], 1, [self.build])
        self.assertEqual((len(drawn.mutants), drawn.skipped), (1, 0))

    def test_an_earlier_report_selects_the_same_mutants_in_a_changed_file(self):
        self.score(3, self.at(5, "<"), self.at(3, "!="), self.at(1, ">"))
        text = "// A new line.\n" + LIBRARY.replace("n != 2", "n != 3")
        (self.root / "lib/a.cc").write_text(text)
        sample.sites_of.cache_clear()
        self.assertEqual([(mutant.line(text), mutant.change(text)) for mutant in
                          random_hunt.earlier_mutants(self.root / "report.json")],
                         [(6, "< -> <="), (2, "> -> >=")])

    def test_a_failure_without_the_mutant_fails_the_command(self):
        for change in ("n == 1", "n == 3"), ("seed < 0", "true"):
            code, report, printed = self.score(1, self.at(1, ">"), always=[change])
            self.assertEqual(code, 1)
            self.assertIn("also violated without the mutant", printed)
            self.assertNotIn("campaign", [each["outcome"] for each in report["mutants"]])


if __name__ == "__main__":
    unittest.main()
