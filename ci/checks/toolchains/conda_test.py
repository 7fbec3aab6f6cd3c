"""Builds and tests a copy of the checkout with conda-forge's toolchain.

That covers Bazel 7 with WORKSPACE and with modules, current compilers and
libraries, and libc++. It needs micromamba, mamba or conda.
"""

import pathlib

from ci.checks.toolchains import registry, scratch
from ci.checks.toolchains.scratch import call


class CondaTest(scratch.ScratchTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        call(cls.checkout, "ci/setup", "--conda")
        cls.tools = (cls.checkout / "out/conda/bin").resolve()
        cls.bazel = cls.tools / "bazel"
        cls.expunge_afterwards(cls.checkout, [cls.bazel])

    def info(self, key):
        return pathlib.Path(call(self.checkout, self.bazel, "info", key).splitlines()[-1])

    def module_options(self):
        """The options that use the stand-in registry, and download nothing."""
        folder = self.scratch / "registry"
        if not folder.exists():
            call(self.checkout, self.bazel, "query",
                 " + ".join(f"@{name}//...:*" for name in registry.FORWARDED))
            registry.write_registry(folder, self.checkout / "MODULE.bazel",
                                    self.info("install_base"),
                                    self.info("output_base") / "external")
        return ("--enable_bzlmod", "--incompatible_enable_cc_toolchain_resolution",
                f"--registry=file://{folder}", "--lockfile_mode=off",
                "--repository_disable_download", f"--repo_env=CC={self.tools}/clang",
                f"--repo_env=RAFTPROOF_TOOLS={self.tools}")

    def test_campaign(self):
        call(self.checkout, "ci/campaign", "--for", "10s")
        libraries = call(self.checkout, "ldd", "bazel-bin/harness/campaign_raftproof")
        self.assertIn(f"{self.tools.parent}/", libraries)

    def test_all_tests(self):
        call(self.checkout, "ci/test", "--keep_going", "--repository_disable_download")

    def test_libcxx(self):
        call(self.checkout, self.bazel, "build", "--config=libc++", "//raft/embed:cluster")
        for example in ("three_nodes", "durable_nodes"):
            call(self.checkout, self.bazel, "build", "--config=libc++",
                 f"//raft/example:{example}")
            libraries = call(self.checkout, "ldd", f"bazel-bin/raft/example/{example}")
            self.assertIn("libc++.so", libraries)
        call(self.checkout, self.bazel, "test", "--config=libc++",
             "//raft/example:three_nodes_test", "//raft/example:durable_nodes_test")

    def test_root_module(self):
        options = self.module_options()
        # The queries of ci/oss-fuzz would download Bazel's coverage tools.
        call(self.checkout, self.bazel, "build", "--nobuild", *options,
             "--", "//...", "-//ci/oss-fuzz/...")
        call(self.checkout, self.bazel, "build", *options, "//raft/wire:raft_cc_proto")
        call(self.checkout, self.bazel, "test", *options, "//raft/quorum/...")

    def test_embedding_module(self):
        embedder = self.scratch / "embedder"
        scratch.write_embedder(embedder, {
            "MODULE.bazel": scratch.example("MODULE", PATH=self.checkout),
            "WORKSPACE.bzlmod": "",  # Turns off Bazel 7's default downloads.
        })
        self.expunge_afterwards(embedder, [self.bazel])
        options = (*self.module_options(), "--cxxopt=-std=c++23")
        call(embedder, self.bazel, "build", "--nobuild", *options,
             "@raftproof//harness:raftproof")
        self.assertIn("stores agree", call(embedder, self.bazel, "run", *options, "//:three_nodes"))


if __name__ == "__main__":
    scratch.main()
