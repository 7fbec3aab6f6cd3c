"""Builds and tests a copy of the checkout with conda-forge's toolchain.

That covers Bazel 7 with WORKSPACE, current compilers and libraries, and libc++.
It needs micromamba, mamba or conda.
"""

from ci.checks.toolchains import scratch
from ci.checks.toolchains.scratch import call


class CondaTest(scratch.ScratchTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        call(cls.checkout, "ci/setup", "--conda")
        cls.tools = (cls.checkout / "out/conda/bin").resolve()
        cls.bazel = cls.tools / "bazel"
        cls.expunge_afterwards(cls.checkout, [cls.bazel])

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


if __name__ == "__main__":
    scratch.main()
