"""What every workspace or module that embeds Raftproof with Bazel can expect."""

import json
import pathlib
import re
from collections.abc import Sequence

from ci.checks.toolchains import scratch
from ci.checks.toolchains.scratch import call
from harness.support.paths import ROOT

LOAD = 'load("@raftproof//harness/node_sim:simulation.bzl", "raft_simulation")\n'
EXAMPLES = ROOT / "harness/node_sim/example"


def manual_bazelrc() -> str:
    """The .bazelrc that docs/install.md asks for."""
    line, = re.findall("`(build --repo_env=CC.*?)`", (ROOT / "docs/install.md").read_text())
    return f"{line}\n"


class EmbeddingTest(scratch.ScratchTest):
    """A subclass calls `embed` in its setUpClass."""

    embedder: pathlib.Path
    bazel: Sequence[str | pathlib.Path]

    @classmethod
    def embed(cls, bazel: Sequence[str | pathlib.Path], files: dict[str, str]) -> None:
        cls.embedder = cls.scratch / "embedder"
        scratch.write_embedder(cls.embedder, files | {
            ".bazelrc": manual_bazelrc(),
            "bank/bank.cc": (EXAMPLES / "bank.cc").read_text(),
            "bank/exits.cc": (EXAMPLES / "unsafe_counter.cc").read_text().replace(
                "void Misbehave() {", "void Misbehave() { std::_Exit(0);"),
            "bank/BUILD.bazel": LOAD + "".join(
                f'raft_simulation(name = "{name}", srcs = ["{name}.cc"], runs = 20)\n'
                for name in ("bank", "exits"))})
        # ci/setup may have found Boost or the tools in another place. The file
        # is empty on a plain Debian 12.
        own = [line for line in (ROOT / ".bazelrc.toolchain").read_text().splitlines()
               if "_env=" in line]
        scratch.write(cls.scratch, {"machine.bazelrc": "\n".join(own)})
        cls.bazel = (*bazel, f"--bazelrc={cls.scratch}/machine.bazelrc")
        cls.expunge_afterwards(cls.embedder, cls.bazel)

    def build(self, *words: str, succeeds: bool = True) -> str:
        return call(self.embedder, *self.bazel, *words, succeeds=succeeds)

    def levels(self, *options: str) -> dict[str, str]:
        """The optimization level of each file that the bank's test compiles."""
        output = self.build("aquery", "--output=jsonproto", "--noinclude_artifacts", *options,
                            "mnemonic(CppCompile, deps(//bank:bank_test))")
        graph, _ = json.JSONDecoder().raw_decode(output, output.index('{\n  "'))
        return {words[words.index("-c") + 1]:
                ["-O0", *(word for word in words if word.startswith("-O"))][-1]
                for words in (action["arguments"] for action in graph["actions"])
                if not any("bazel_tools/src/" in word for word in words)}

    def test_three_nodes_builds_and_runs(self) -> None:
        self.assertIn("stores agree", self.build("run", "//:three_nodes"))

    def test_a_state_machine_is_simulated(self) -> None:
        self.build("test", "//bank:bank_test")
        self.assertIn("no violation", self.build("run", "//bank", "--", "run", "--runs=5"))

    def test_a_test_that_exits_with_0_fails(self) -> None:
        self.assertIn("exited prematurely", self.build(
            "test", "--test_output=errors", "//bank:exits_test", succeeds=False))

    def test_our_sources_are_few_and_optimized(self) -> None:
        levels = self.levels()
        self.assertLess(len(levels), 100)
        self.assertEqual(levels.pop("bank/bank.cc"), "-O0")
        self.assertEqual({level for file, level in levels.items() if "/ci/bazel/" not in file},
                         {"-O1"})

    def test_other_modes_keep_their_level(self) -> None:
        self.assertEqual(set(self.levels("-c", "dbg").values()), {"-O0"})
        self.assertEqual(set(self.levels("-c", "opt").values()), {"-O2"})
        self.assertGreater(len(self.levels("--define=units=0")), 300)
