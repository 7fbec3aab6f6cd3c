"""Tests the effects of ci/bazel/ on a scratch copy of the checkout."""

import os
import shutil

from ci.checks.toolchains import scratch
from ci.checks.toolchains.scratch import call, write
from harness.support.paths import ROOT

BUILD = """\
load("//ci/bazel:test_units.bzl", "cc_test")
load("//ci/bazel:units.bzl", "cc_library", "compile_as_units")

cc_library(name = "low", hdrs = ["low.h"])
cc_library(name = "middle", hdrs = ["middle.h"], deps = [":low"])
cc_library(name = "proper", srcs = ["proper.cc"], deps = [":middle"])
cc_library(name = "skips", srcs = ["skips.cc"], deps = [":middle"])
cc_library(name = "warns", srcs = ["warns.cc"], tags = ["no-unit"])
cc_test(name = "good_test", srcs = ["good_test.cc"], deps = ["@googletest//:gtest_main"])
cc_test(name = "bad_test", srcs = ["bad_test.cc"], deps = ["@googletest//:gtest_main"])
compile_as_units()
"""

LOADS = """\
load("@rules_cc//cc:defs.bzl", "cc_binary")
load("//ci/bazel:optimization.bzl", "COMMAND", "DEFAULT_O0", "FUZZ_INLINED", "OPT_O0", "OPT_O1", "TEST")
"""

TEST = """\
#include <gtest/gtest.h>
namespace {{
int Local() {{ return {value}; }}
TEST(Sample, {name}) {{ EXPECT_EQ(Local(), 1); }}
}}  // namespace
"""

FILES = {
    "BUILD.bazel": BUILD,
    "low.h": "#pragma once\ninline constexpr int kCode = 0;\n",
    "middle.h": '#include "sample/low.h"\n',
    "proper.cc": '#include <xxhash.h>\n#include "sample/middle.h"\n',
    "skips.cc": '#include "sample/low.h"\n',
    "warns.cc": "void Warns() { int unused; }\n",
    "good_test.cc": TEST.format(name="Good", value=1),
    "bad_test.cc": TEST.format(name="Bad", value=2),
}


class BuildRulesTest(scratch.ScratchTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        call(ROOT, "ci/setup", "--fuzz")
        shutil.copy(ROOT / ".bazelrc.toolchain", cls.checkout)
        cls.expunge_afterwards(cls.checkout, ["bazel"])

    def setUp(self):
        write(self.checkout / "sample", FILES)

    def bazel(self, *words, before=(), succeeds=True):
        return call(self.checkout, *before, "bazel", *words, "--disk_cache=",
                    succeeds=succeeds)

    def test_another_path_rebuilds_nothing(self):
        self.bazel("build", "//sample:unit")
        base = self.bazel("info", "output_base").splitlines()[-1]
        outputs = (f"{base}/external/clang/BUILD",
                   self.checkout / "bazel-bin/sample/libunit.a")
        written = [os.stat(path).st_mtime_ns for path in outputs]
        path = f"PATH={self.scratch}/bin:{os.environ['PATH']}"
        self.bazel("build", "//sample:unit", before=("env", path))
        self.assertEqual([os.stat(path).st_mtime_ns for path in outputs], written)

    def test_strict_rejects_a_header_of_an_indirect_dependency(self):
        self.bazel("build", "--config=strict", "--copt=-DRAFTPROOF_REQUIRE_PCH", "//sample:proper")
        output = self.bazel("build", "--config=strict", "//sample:skips",
                            succeeds=False)
        self.assertIn("does not depend on a module exporting 'sample/low.h'", output)

    def test_every_toolchain_has_precompiled_headers_that_fit(self):
        programs = {"raft/sample": {"a": "FUZZ_INLINED", "a_test": "TEST"},
                    "harness/world/sample": {"a": "OPT_O1", "b": "DEFAULT_O0 + OPT_O0", "a_command": "COMMAND"}}
        for package, copts in programs.items():
            write(self.checkout / package, {f"{name}.cc": "int main() {}\n" for name in copts} | {
                "BUILD.bazel": LOADS + "".join(
                    f'cc_binary(name = "{name}", srcs = ["{name}.cc"], copts = {copts[name]})\n' for name in copts)})
        both = ("//raft/sample:a", "//harness/world/sample:a", "//harness/world/sample:b")
        commands = (*both, "//harness/world/sample:a_command")
        tests = (*commands, "//raft/sample:a_test")
        for config, labels in {
                "werror": tests, "asan": tests, "strict": tests, "tsan": tests, "opt": commands,
                "hunt": commands, "install": both, "fuzz": both, "fuzz-cluster": both,
                "fuzz-fast": both, "fuzz-cluster-fast": both}.items():
            with self.subTest(config):
                self.bazel("build", f"--config={config}", "--copt=-DRAFTPROOF_REQUIRE_PCH",
                           *["--linkopt=-fsanitize=fuzzer-no-link"] * config.endswith("-fast"),
                           *labels)

    def test_a_precompiled_header_follows_bazelrc(self):
        options = (self.checkout / ".bazelrc").read_text()
        self.addCleanup(write, self.checkout, {".bazelrc": options})
        build = ("build", "--copt=-DRAFTPROOF_REQUIRE_PCH", "//sample:unit")
        self.bazel(*build)
        self.bazel(*build, "--copt=-funsigned-char", succeeds=False)
        write(self.checkout, {".bazelrc": options + "build --copt=-funsigned-char\n"})
        self.bazel(*build)

    def test_warnings_are_errors_only_on_request(self):
        self.assertIn("unused variable", self.bazel("build", "//sample:warns"))
        self.bazel("build", "--config=werror", "//sample:warns", succeeds=False)

    def test_each_test_of_a_shared_program_runs_its_own_cases(self):
        output = self.bazel("test", "--test_output=all", "//sample:good_test")
        self.assertIn("OK ] Sample.Good", output)
        self.assertNotIn("] Sample.Bad", output)
        output = self.bazel("test", "//sample:bad_test", succeeds=False)
        self.assertIn("FAILED  ] Sample.Bad", output)
        self.assertIn("sample/bad_test.cc:4", output)

    def test_a_case_that_no_test_would_run_is_an_error(self):
        write(self.checkout, {"sample/bad_test.cc": TEST.format(name="Good", value=2)})
        output = self.bazel("test", "//sample:good_test", succeeds=False)
        self.assertIn("Sample.Good is defined in two files", output)


if __name__ == "__main__":
    scratch.main()
