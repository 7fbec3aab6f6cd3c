"""Bazel 7 with modules and toolchain resolution, as Bazel 8 and 9 work.

Bazel comes from conda-forge, and the modules from the stand-in registry. It
needs micromamba, mamba or conda, and Debian's packages for the other module.
"""

import os
import re

from ci.checks.toolchains import embedding, registry, scratch
from ci.checks.toolchains.scratch import call
from harness.support.paths import ROOT

PROTOBUF_BUILD = """\
load("@rules_cc//cc:defs.bzl", "cc_library")
load("@rules_shell//shell:sh_binary.bzl", "sh_binary")

package(default_visibility = ["//visibility:public"])

sh_binary(name = "protoc", srcs = ["protoc_binary"])

cc_library(name = "protobuf", hdrs = glob(["include/**"]), includes = ["include"], linkopts = %r)
"""
SUM_BUILD = embedding.LOAD + """
genrule(
    name = "schema",
    srcs = ["sum.proto"],
    outs = ["sum.pb.cc", "sum.pb.h"],
    cmd = "$(location @protobuf//:protoc) --cpp_out=$(GENDIR) $<",
    tools = ["@protobuf//:protoc"],
)

raft_simulation(name = "sum", srcs = ["sum.cc", ":schema"], deps = ["@protobuf"])
"""
USES_PROTOBUF = """\
bazel_dep(name = "protobuf", version = "1")
local_path_override(module_name = "protobuf", path = "%s")
"""


def use_modules(test):
    """Selects conda-forge in the test's checkout. Returns Bazel's options for modules."""
    call(test.checkout, "ci/setup", "--conda")
    test.conda = (test.checkout / "out/conda").resolve()
    bazel = test.conda / "bin/bazel"
    test.expunge_afterwards(test.checkout, [bazel])
    call(test.checkout, bazel, "query",
         " + ".join(f"@{name}//...:*" for name in registry.FORWARDED))
    installed, outputs = (test.checkout / call(test.checkout, bazel, "info", key).splitlines()[-1]
                          for key in ("install_base", "output_base"))
    registry.write_registry(test.scratch / "registry", test.checkout / "MODULE.bazel",
                            installed, outputs / "external")
    call(test.checkout, bazel, "clean", "--expunge")
    return ("common --enable_bzlmod --lockfile_mode=off --repository_disable_download "
            f"--registry=file://{test.scratch}/registry\n"
            "build --incompatible_enable_cc_toolchain_resolution\n")


class RootModuleTest(scratch.ScratchTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        scratch.write(cls.checkout, {".bazelrc.user": use_modules(cls)})

    def bazel(self, *words):
        return call(self.checkout, self.conda / "bin/bazel", *words)

    def test_every_target_is_analyzed(self):
        self.bazel("build", "--nobuild", "//...")

    def test_each_configuration_has_its_compiler(self):
        self.bazel("test", "//raft/quorum/...")
        for options, name in ((), "clang"), (["--config=gcc"], "gcc"), (["--config=opt"], "clang_opt"):
            actions = self.bazel("aquery", *options, "mnemonic(CppCompile, //raft/quorum:unit)")
            self.assertRegex(actions, rf"exec external/\S+~{name}/tools/compiler.sh")

    def test_tests(self):
        call(self.checkout, "ci/test", "raft/core", "harness/node_sim")

    def test_fuzzer(self):
        call(self.checkout, "ci/fuzz", "schedule_fuzz", "--for", "20s")

    def test_server_campaign(self):
        call(self.checkout, "ci/campaign", "--engines", "server", "--for", "20s")


class OtherModuleTest(embedding.EmbeddingTest):
    """It has the system's compiler and libraries, and conda-forge's protobuf."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        call(ROOT, "ci/setup", "--build")
        scratch.write(cls.scratch, {"modules.bazelrc": use_modules(cls)})
        cls.module = (scratch.example("MODULE", PATH=cls.checkout) +
                      USES_PROTOBUF % cls.write_protobuf())
        cls.embed((cls.conda / "bin/bazel", f"--bazelrc={cls.scratch}/modules.bazelrc"), {
            "MODULE.bazel": cls.module,
            "WORKSPACE.bzlmod": "",  # Turns off Bazel 7's default downloads.
            "sum/BUILD.bazel": SUM_BUILD,
            "sum/sum.cc": scratch.example("sum.cc"),
            "sum/sum.proto": 'syntax = "proto3";\nmessage Number { int32 value = 1; }\n'})

    @classmethod
    def write_protobuf(cls):
        folder = cls.scratch / "protobuf"
        listed = call(cls.scratch, cls.conda / "bin/pkg-config", "--libs-only-l", "protobuf")
        libraries = [f"{cls.conda}/lib/lib{word[2:]}.so" for word in listed.split()]
        scratch.write(folder, {
            "MODULE.bazel": 'module(name = "protobuf")\n' + "".join(
                re.findall("bazel_dep.*\n", (ROOT / "MODULE.bazel").read_text())),
            "BUILD.bazel": PROTOBUF_BUILD % [*filter(os.path.exists, libraries),
                                             f"-Wl,-rpath,{cls.conda}/lib"],
            "include/.keep": ""})
        for name in "absl", "google", "utf8_range.h", "utf8_validity.h":
            (folder / "include" / name).symlink_to(cls.conda / "include" / name)
        (folder / "protoc_binary").symlink_to(cls.conda / "bin/protoc")
        return folder

    def test_our_toolchains_are_not_used(self):
        actions = self.build("aquery", "mnemonic(CppCompile, deps(//:three_nodes))")
        self.assertRegex(actions, r"exec \S+/clang(-19)? ")
        self.assertNotIn("compiler.sh", actions)

    def test_raftproof_is_analyzed(self):
        self.build("build", "--nobuild", "@raftproof//harness:raftproof")

    def test_two_protobufs_end_in_the_remedy(self):
        for words in ("run", "//sum", "--", "run"), ("test", "--test_output=errors", "//sum:sum_test"):
            output = self.build(*words, succeeds=False)
            for line in scratch.example("protobuf").splitlines():
                self.assertIn(line, output)

    def test_with_its_own_protobuf_a_failure_replays(self):
        scratch.write(self.embedder, {"MODULE.bazel": self.module + scratch.example("protobuf")})
        self.addCleanup(scratch.write, self.embedder, {"MODULE.bazel": self.module})
        self.build("build", "//sum")
        program = self.embedder / "bazel-bin/sum/sum"
        found = call(self.scratch, program, "run", "--until-violation", succeeds=False)
        trace = re.search(r"\S+\.textproto", found)[0]
        self.assertIn("replicas_match_reference",
                      call(self.scratch, program, "replay", trace, succeeds=False))
        self.assertIn("replicas_match_reference",
                      self.build("test", "--test_output=errors", "//sum:sum_test", succeeds=False))


if __name__ == "__main__":
    scratch.main()
