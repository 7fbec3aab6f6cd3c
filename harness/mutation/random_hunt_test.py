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

from harness.campaign.campaign import Plan
from harness.mutation import mutant_tests, random_hunt, relink, switches
from harness.mutation.mutant_programs import LABEL
from harness.mutation.planted_bugs import PlantedBug
from harness.mutation.sampling import sample, stages, unit_tests
from harness.mutation.sampling.engine_search import EngineSearch
from harness.mutation.sampling.sifting import Failure, Sifted, sift
from harness.mutation.shared_build import SharedBuild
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
                             (["--seed", "1"], "needs --random"),
                             (["--no-tests"], "needs --random"),
                             (["--random", "3", "--same-as", __file__], "not a report"),
                             (["--random", "3", "--store"], "works only with")]:
            done = subprocess.run([ROOT / "ci/hunt", *words], text=True,
                                  capture_output=True, check=False)
            self.assertEqual(done.returncode, 2, words)
            self.assertIn(error, done.stderr)


class Sifting(unittest.TestCase):
    def sift(self, fails, replays=True):
        """`fails` takes a set of mutants."""
        def search(names, _):
            self.searches += 1
            return fails(set(names)) and Failure(
                "engine", "why", lambda some: replays and fails(set(some)))

        sifted, self.searches = Sifted(), 0
        sift(list("abcdefgh"), search, 60, sifted)
        return sifted

    def test_each_failure_is_blamed_on_one_mutant_and_the_others_search_on(self):
        self.assertEqual(set(self.sift(lambda on: bool(on & {"c", "h"})).detected), {"c", "h"})
        self.assertEqual(self.searches, 3)

    def test_a_failure_that_does_not_replay_is_searched_for_in_halves(self):
        self.assertEqual(set(self.sift(lambda on: "f" in on, replays=False).detected), {"f"})

    def test_a_failure_that_needs_two_mutants_detects_neither(self):
        for pair in "ab", "ah", "fg":
            sifted = self.sift(lambda on, pair=pair: set(pair) <= on or "d" in on)
            self.assertEqual(set(sifted.detected), {"d"})

    def test_a_failure_without_mutants_detects_none(self):
        sifted = self.sift(lambda _: True)
        self.assertEqual((sifted.detected, len(sifted.problems)), ({}, 1))


# Its model checker crashes with the mutant m1. Exit code 9 stands for a search without an end.
CRASHING_EXPLORER = """#!/bin/sh
case "$RAFTPROOF_MUTANTS $*" in
  *--help) echo "  --from-runs N" ;;
  *--version | *explain*) echo '{"strategies": [{"name": "random"}], "program": {}}' ;;
  *,m1,*) kill -ABRT $$ ;;
  *" --for "*) exit 3 ;;
  *) exit 9 ;;
esac
"""


class ModelChecker(unittest.TestCase):
    def test_a_crash_is_repeated_with_a_time_limit(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(mock.patch.dict(os.environ))
        program = folder / "raftproof"
        program.write_text(CRASHING_EXPLORER)
        program.chmod(0o755)
        failure, _ = EngineSearch(program, {}, folder).run(["m1", "m2"], ["explore"], Plan(60))
        self.assertEqual([failure.repeats(names) for names in (["m1"], ["m2"], [])], [True, False, False])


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
               R"("program":{"stop_signal":"SIGTERM","options":{}},)"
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
                            ("random_hunt.KEPT", self.root / "kept"),
                            ("engines.OUT", self.root / "out")]:
            self.enterContext(mock.patch(f"harness.mutation.{name}", value))
        sample.sites_of.cache_clear()
        self.relinker = relink.Relinker(relink.Plan(self.root, compiles, links),
                                        self.root / "work")

    def command(self, *words):
        command = relink.Command([tool("clang++"), *words], dict(os.environ))
        subprocess.run(command.words, cwd=self.root, check=True)
        return command

    def built(self, *changes):
        """Each change is a name, the old and the new text, and optionally a file."""
        def bug(name, old, new, file="lib/a.cc"):
            at, patch = LIBRARY.index(old), self.root / f"{name}.patch"
            patch.write_text(Mutant(file, at, at + len(old), new).patch(LIBRARY))
            return PlantedBug(name, patch, {})

        with mock.patch.object(relink, "build_and_plan", return_value=self.relinker.plan):
            return SharedBuild(LABEL, "opt", self.root / "work").with_mutants(
                [bug(*change) for change in changes])

    def test_a_patch_reaches_the_callers_in_its_unit(self):
        built = self.built(("switched", "==", "!="),
                           ("relinked", "bool Simulated(int n) { return n ==",
                            "int unused;\nbool Simulated(int n) { return n !="))
        # Other() returns 0 and the mutant accepts that, unless the original
        # Simulated is still inlined in Other.
        for one in built.values():
            self.assertEqual(one.complaint, "")
            self.assertEqual(subprocess.call([one.program], stdout=subprocess.DEVNULL), 0)
        self.assertEqual((self.root / "lib/a.cc").read_text(), LIBRARY)
        self.assertEqual(len(list(self.root.glob("mutants*/opt/raftproof/*/*"))), 2)

    def test_a_shared_build_runs_each_mutant_alone(self):
        fails, passes, broken, elsewhere = self.built(
            ("fails", "n == 1", "false"), ("passes", "n > 9", "n > 8"),
            ("broken", "n != 2", "m"), ("elsewhere", "9", "8", "lib/other.cc")).values()
        self.assertEqual([subprocess.call([one.program, "run"], stdout=subprocess.DEVNULL)
                          for one in (fails, passes, elsewhere)], [1, 0, 0])
        self.assertEqual([subprocess.call(f"{one.command} run", shell=True, stdout=subprocess.DEVNULL)
                          for one in (fails, passes)], [1, 0])
        self.assertEqual(broken.complaint, "broken.patch does not compile")
        self.assertEqual(elsewhere.program, self.relinker.program(LABEL))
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

    def at(self, line, old):
        return next(mutant for mutant in token_mutants.mutants_of("lib/a.cc", LIBRARY)
                    if mutant.line(LIBRARY) == line and LIBRARY[mutant.start:mutant.end] == old)

    def score(self, count, *mutants, always=(), floor=0):
        """Returns the exit code, the report and the output."""
        drawn = sample.Sample(mutants, count, [self.relinker])
        texts = switches.rewritten(drawn.switches, self.root)
        for old, new in always:
            texts["lib/a.cc"] = texts["lib/a.cc"].replace(old, new)
        changes = self.relinker.recompile(texts)
        programs = stages.Programs(
            self.relinker.link_with(LABEL, changes), {}, unit_tests.TestSearch(
                {TEST: self.relinker.link_with(TEST, changes)}, self.root / "bazel-bin"),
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
            sample.Sample([self.at(1, ">")], 1, [self.relinker])

    def test_the_compiler_wrapper_checks_the_syntax_of_cold_code(self):
        text, wrapper = (ROOT / "ci/bazel/compiler.sh").read_text(), self.root / "compiler.sh"
        for name, value in {"compiler": tool("clang++"), "favors_build_time": "1", "nm": "false",
                            "objcopy": "false", "local_templates_at": "-O0"}.items():
            text = text.replace(f"%{{{name}}}", value)
        wrapper.write_text(text)
        wrapper.chmod(0o755)
        unit = self.relinker.units["lib/a.cc"]
        unit.words[:1] = [str(wrapper), "-DRAFTPROOF_COLD"]
        drawn = sample.Sample([self.at(1, ">")], 1, [self.relinker])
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
