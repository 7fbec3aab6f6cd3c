"""Loads the project with conda-forge's Bazel 9. It needs a conda client.

Bazel 9 has no C++ rules of its own, and no package has a rules_cc for it. The
stand-ins here only declare the rules' attributes, so nothing is compiled.
"""

import re
import shutil

from ci.checks.toolchains import registry, scratch
from ci.checks.toolchains.scratch import call

ATTRIBUTES = """
_ATTRIBUTES = (
    {name: attr.label_list(allow_files = True)
     for name in ("srcs", "hdrs", "textual_hdrs", "deps", "data")} |
    {name: attr.string_list()
     for name in ("copts", "defines", "includes", "linkopts", "local_defines")} |
    {name: attr.bool() for name in ("alwayslink", "linkshared", "linkstatic")} |
    {name: attr.string() for name in ("include_prefix", "strip_include_prefix")} |
    {"env": attr.string_dict()}
)
"""
BY_NAME = "def %s(name, **_):\n    native.filegroup(name = name)\n"


def rules(*names):
    return ATTRIBUTES + "".join(
        f"{name} = rule(lambda ctx: [], attrs = _ATTRIBUTES, "
        f"test = {name.endswith('_test')}, executable = {name != 'cc_library'})\n"
        for name in names)


RULE_SETS = {
    "rules_cc/cc/BUILD": "",
    "rules_cc/cc/defs.bzl": rules("cc_binary", "cc_library", "cc_test") + BY_NAME %
    "cc_toolchain" + BY_NAME % "cc_toolchain_suite",
    "rules_cc/cc/private/toolchain/BUILD": "",
    "rules_cc/cc/private/toolchain/unix_cc_toolchain_config.bzl": BY_NAME % "cc_toolchain_config",
    "rules_cc/cc/find_cc_toolchain.bzl": "find_cc_toolchain = None\n",
    "rules_cc/cc/common/BUILD": "",
    "rules_cc/cc/common/cc_common.bzl": "cc_common = None\n",
    "rules_cc/cc/common/cc_info.bzl": "CcInfo = provider()\n",
    "rules_java/BUILD": "",
    "rules_python/BUILD": "",
    "rules_shell/shell/BUILD": "",
    "rules_shell/shell/sh_binary.bzl": rules("sh_binary"),
    "rules_shell/shell/sh_test.bzl": rules("sh_test"),
}


class Bazel9Test(scratch.ScratchTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        call(cls.checkout, "ci/setup")
        cls.bazel = scratch.install_bazel9(cls.scratch / "conda")
        (installed,) = cls.scratch.glob("conda/share/bazel/install/*/")
        scratch.write(cls.scratch / "rule_sets", RULE_SETS)
        registry.write_registry(cls.scratch / "registry", cls.checkout / "MODULE.bazel",
                                installed, cls.scratch / "rule_sets")

    def options(self):
        return (f"--registry=file://{self.scratch}/registry", "--lockfile_mode=off",
                "--repository_disable_download")

    def load(self, folder, query, succeeds=True):
        return call(folder, *self.bazel, "query", "--noimplicit_deps", *self.options(), query,
                    succeeds=succeeds)

    def test_every_target_loads_with_its_dependencies(self):
        # deps() would also load the tools of Bazel, which need the real rule sets.
        used = (f"labels({name}, //...)" for name in ("srcs", "hdrs", "deps", "data"))
        labels = self.load(self.checkout, " + ".join(used)).split()
        self.assertIn("//harness:raftproof", labels)
        self.assertIn("@fmt//:fmt", labels)

    def test_the_toolchains_load(self):
        output = self.load(self.checkout, "deps(@raftproof_toolchains//:cc, 1)")
        self.assertRegex(output, r"\+clang_fuzz_cluster//:cc")

    def test_bazel_accepts_every_configuration(self):
        names = set(re.findall(r"(?m)^\w+:(\S+)", (self.checkout / ".bazelrc").read_text()))
        for name in names:
            # An unknown option ends it before it looks for the target.
            output = call(self.checkout, *self.bazel, "test", f"--config={name}",
                          *self.options(), "//:", succeeds=False)
            self.assertIn("empty target name", output)

    def test_another_module_loads_the_library(self):
        embedder = self.scratch / "embedder"
        scratch.write_embedder(
            embedder, {"MODULE.bazel": scratch.example("MODULE", PATH=self.checkout)})
        self.assertIn("@raftproof//raft:raw_node.cc",
                      self.load(embedder, "deps(//:three_nodes)"))

    def test_a_rule_without_its_load_statement_fails(self):
        scratch.write(self.checkout, {"old/BUILD": 'cc_library(name = "old")\n'})
        self.addCleanup(shutil.rmtree, self.checkout / "old")
        self.assertIn("cc_library", self.load(self.checkout, "//old", succeeds=False))


if __name__ == "__main__":
    scratch.main()
