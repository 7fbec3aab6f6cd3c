"""An embedder's WORKSPACE takes the project from a git URL, as the docs show."""

from ci.checks.toolchains import embedding, scratch
from ci.checks.toolchains.scratch import call
from harness.support.paths import ROOT


class EmbedderTest(embedding.EmbeddingTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        call(ROOT, "ci/setup", "--build")
        workspace = scratch.example("WORKSPACE", URL=f"file://{cls.checkout}",
                                    COMMIT=cls.commit())
        # The checkout that this test runs from is hidden.
        cls.embed(("bwrap", "--dev-bind", "/", "/", "--tmpfs", ROOT,
                   call(ROOT, "sh", "-c", "realpath $(command -v bazel)").strip(), "--batch"),
                  {"WORKSPACE": workspace})

    def test_the_schema_keeps_its_label(self):
        self.build("build", "@raftproof//raft/wire:raft_proto",
                   "@raftproof//raft/wire:raft_cc_proto")

    def test_gold_links_a_simulation(self):
        # Unlike lld, gold depends on the order of the libraries.
        self.build("build", "--linkopt=-fuse-ld=gold", "//bank", "//bank:bank_test")

    def test_raftproof_builds_and_finds_a_violation(self):
        output = self.build("run", "@raftproof//harness:raftproof", "--", "run", "--seed=1",
                            "--set", "reuse_ids=1", "--until-violation", succeeds=False)
        self.assertIn("outside the fault model", output)


if __name__ == "__main__":
    scratch.main()
