"""Bazel 9 with the public registry: the library's tests, and another module.

Unlike every part of ci/nightly, it downloads modules.
.github/workflows/bazel9.yml runs it.
"""

from ci.checks.toolchains import embedding, scratch
from ci.checks.toolchains.scratch import call
from harness.support.paths import ROOT


class PublicRegistryTest(embedding.EmbeddingTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        call(ROOT, "ci/setup")
        cls.bazel9 = scratch.install_bazel9(cls.scratch / "conda")
        cls.embed(cls.bazel9, {"MODULE.bazel": scratch.example("MODULE", PATH=cls.checkout)})

    def test_the_library(self):
        self.expunge_afterwards(self.checkout, self.bazel9)
        call(self.checkout, *self.bazel9, "test", "--keep_going", "//raft/...")


if __name__ == "__main__":
    scratch.main()
