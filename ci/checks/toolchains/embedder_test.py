"""An embedder's WORKSPACE takes the project from a git URL, as the docs show."""

from ci.checks.toolchains import scratch
from ci.checks.toolchains.scratch import call
from harness.support.paths import ROOT
from harness.support.toolchain import tool


class EmbedderTest(scratch.ScratchTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        call(ROOT, "ci/setup", "--build")
        commit = cls.commit()
        cls.embedder = cls.scratch / "embedder"
        scratch.write_embedder(cls.embedder, {
            "WORKSPACE": scratch.example("WORKSPACE", URL=f"file://{cls.checkout}",
                                         COMMIT=commit),
            ".bazelrc": (ROOT / ".bazelrc.toolchain").read_text() +
            f"build --repo_env=CC={tool('clang')} --cxxopt=-std=c++23 --nosandbox_debug\n",
        })
        # The checkout that this test runs from is hidden.
        cls.bazel = ("bwrap", "--dev-bind", "/", "/", "--tmpfs", ROOT,
                     call(ROOT, "sh", "-c", "realpath $(command -v bazel)").strip(),
                     "--batch")
        cls.expunge_afterwards(cls.embedder, cls.bazel)

    def test_three_nodes_builds_and_runs(self):
        self.assertIn("stores agree", call(self.embedder, *self.bazel, "run", "//:three_nodes"))

    def test_the_schema_keeps_its_label(self):
        call(self.embedder, *self.bazel, "build", "@raftproof//raft/wire:raft_proto",
             "@raftproof//raft/wire:raft_cc_proto")

    def test_a_state_machine_is_simulated(self):
        scratch.write(self.embedder / "bank", {
            "bank.cc": (ROOT / "harness/node_sim/example/bank.cc").read_text(),
            "BUILD.bazel":
                'load("@raftproof//harness/node_sim:simulation.bzl", "raft_simulation")\n'
                'raft_simulation(name = "bank", srcs = ["bank.cc"], runs = 20)\n'})
        call(self.embedder, *self.bazel, "test", "--define=units=1", "//bank:bank_test")
        self.assertIn("no violation", call(
            self.embedder, *self.bazel, "run", "--define=units=1", "//bank", "--",
            "run", "--runs=5"))
        # Unlike lld, gold depends on the order of the libraries.
        call(self.embedder, *self.bazel, "build", "--define=units=1", "--linkopt=-fuse-ld=gold",
             "//bank", "//bank:bank_test")

    def test_raftproof_builds_and_finds_a_violation(self):
        output = call(self.embedder, *self.bazel, "run", "--define=units=1",
                      "@raftproof//harness:raftproof", "--", "run", "--seed=1",
                      "--set", "reuse_ids=1", "--until-violation", succeeds=False)
        self.assertIn("outside the fault model", output)


if __name__ == "__main__":
    scratch.main()
