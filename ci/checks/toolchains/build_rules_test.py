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
cc_library(name = "common", hdrs = ["common.h"], precompiled = "common.h", deps = [":low"])
cc_test(name = "user_test", srcs = ["user_test.cc"], deps = [":common"])
cc_test(name = "good_test", srcs = ["good_test.cc"], deps = ["@googletest//:gtest_main"])
cc_test(name = "bad_test", srcs = ["bad_test.cc"], deps = ["@googletest//:gtest_main"])
compile_as_units()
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
    "common.h": '#pragma once\n#include "sample/low.h"\n',
    "user_test.cc": '#include "sample/common.h"\nint main() { return kCode; }\n',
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
        programs = {"raft/sample": ("a", "a_test"), "harness/world/sample": ("a", "a_command")}
        for package, names in programs.items():
            write(self.checkout / package, {f"{name}.cc": "int main() {}\n" for name in names} | {
                "BUILD.bazel": 'load("@rules_cc//cc:defs.bzl", "cc_binary")\n' + "".join(
                    f'cc_binary(name = "{name}", srcs = ["{name}.cc"])\n' for name in names)})
        both = ("//raft/sample:a", "//harness/world/sample:a")
        commands = (*both, "//harness/world/sample:a_command")
        tests = (*commands, "//raft/sample:a_test")
        for config, labels in {
                "werror": tests, "asan": tests, "strict": tests, "tsan": tests, "opt": commands,
                "hunt": both, "install": both, "fuzz": both, "fuzz-cluster": both,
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

    def test_a_precompiled_header_is_used_and_follows_its_includes(self):
        self.bazel("test", "--copt=-DRAFTPROOF_REQUIRE_PCH", "//sample:user_test")
        read = (self.checkout / "bazel-bin/sample/_objs/user_test/user_test.pic.d").read_text()
        self.assertLess(read.index("sample/low.h"), read.index("sample/user_test.cc"))
        write(self.checkout, {"sample/low.h": FILES["low.h"].replace("0", "1")})
        self.assertIn("1 test FAILED", self.bazel("test", "//sample:user_test", succeeds=False))

    def test_a_precompiled_header_hides_no_missing_include_and_no_warning(self):
        write(self.checkout, {"sample/user_test.cc": "int main() { return kCode; }\n"})
        self.assertIn("undeclared identifier",
                      self.bazel("build", "//sample:user_test", succeeds=False))
        write(self.checkout / "sample", FILES | {"common.h": "inline void F(int unused) {}\n"})
        self.assertIn("[-Werror,-Wunused-parameter]",
                      self.bazel("build", "--config=werror", "//sample:user_test", succeeds=False))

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
