"""Which engines a command line selects, and what is built for them."""

import contextlib
import io
import pathlib
import subprocess
import tempfile
import unittest
from unittest import mock

from harness.campaign import batch_mode, build
from harness.campaign.commands import batch, pr_command
from harness.campaign.engines import targets
from harness.campaign.tests import fake_raftproof

SHORT = {"mixed", "node", "explore", "rapidcheck"}
FUZZERS = set(targets.targets())


class ChooseTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.program = fake_raftproof.write(self.folder / "raftproof", explores=True)
        self.no_fuzzers, self.store = None, "store"

    def engines(self, *words, main=batch_mode.main):
        """Stops before the search. `printed` has a line for each build."""
        def built(_, *labels):
            print("built", *labels, file=self.printed)
            return [self.program] * len(labels)

        chosen, self.printed = [], io.StringIO()

        def campaign(store, plan, engines, *_):
            chosen.extend(engines)
            raise OSError("enough")

        with (mock.patch.multiple(build, built=built, why_no_fuzzers=lambda: self.no_fuzzers),
              mock.patch.object(targets, "built_already", return_value={"wire_fuzz": self.program}),
              mock.patch.object(pr_command.git, "run", return_value=""),
              mock.patch.object(batch, "Campaign", campaign), contextlib.redirect_stderr(self.printed)):
            main(["--store", str(self.folder / self.store), *words], "")
        self.assertIn("enough", self.printed.getvalue())
        self.chosen = {engine.name: engine for engine in chosen}
        return set(self.chosen)

    def models(self):
        return {model.parent.name for model in self.chosen["explore"].models}

    def test_the_default_campaign_builds_one_program_and_takes_small_models(self):
        self.assertEqual(self.engines(), SHORT)
        self.assertEqual(self.printed.getvalue().splitlines()[:-1], [f"built {build.FOR_CAMPAIGNS}"])
        self.assertEqual(self.models(), {"small"})

    def test_the_default_campaign_has_the_servers_if_their_program_exists(self):
        fake_raftproof.write(self.folder / "raftproof_server")
        for words in ["--for=1s"], [f"--program={self.program}"], ["--until-violation"]:
            self.assertEqual(self.engines(*words), SHORT | {"server"})
        self.assertEqual(self.engines("--set=drive=async"), SHORT - {"node"})

    def test_the_guided_search_of_the_node_replaces_the_plain_one(self):
        self.assertEqual(self.engines("--set=drive=node"), SHORT - {"mixed"})
        fake_raftproof.write(self.program, explores=True, workload="bank")
        fake_raftproof.write(self.folder / "raftproof_server")
        self.store = "bank"
        for words in [], ["--engines=all"]:
            self.assertEqual(self.engines(*words), SHORT - {"mixed"})

    def test_only_the_default_campaign_limits_the_slow_engines(self):
        for word, limited in (("--for=9m", {"explore", "rapidcheck"}), ("--for=10m", set()),
                              ("--engines=explore,rapidcheck", set())):
            self.engines(word)
            self.assertEqual({name for name, engine in self.chosen.items() if engine.runs_max}, limited)

    def test_a_long_campaign_announces_and_builds_everything(self):
        self.assertEqual(self.engines("--for=10m"), SHORT | {"server", "properties"} | FUZZERS)
        self.assertIn("That takes minutes", self.printed.getvalue().splitlines()[0])
        self.assertEqual(self.models(), {"small", "large"})

    def test_other_long_campaigns_build_no_fuzz_target(self):
        for words, main, more in (
                ([f"--program={self.program}"], batch_mode.main, {"wire_fuzz"}),
                (["--set=nodes=3"], batch_mode.main, set()), ([], pr_command.main, {"wire_fuzz"})):
            self.assertEqual(self.engines("--for=10m", *words, main=main), SHORT | {"server"} | more)
            self.assertNotRegex(self.printed.getvalue(), "minutes|_fuzz")

    def test_all_is_everything_that_can_run(self):
        self.assertEqual(self.engines("--engines=all,log_fuzz-fast"),
                         SHORT | {"server", "properties", "log_fuzz-fast"} | FUZZERS)
        self.assertEqual(self.engines("--engines=all", "--set=drive=server"), {"server"})
        self.assertEqual(self.engines("--engines=all", "--set=drive=async") - FUZZERS - {"properties"},
                         SHORT - {"node"})

    def test_a_toolchain_without_libfuzzer_is_an_omission(self):
        self.no_fuzzers = "the toolchain has no libFuzzer"
        for option in "--for=10m", "--engines=all":
            self.assertEqual(self.engines(option), SHORT | {"server", "properties"})
            self.assertIn(f"not running the fuzz targets: {self.no_fuzzers}", self.printed.getvalue())

    def test_libfuzzer_is_found_by_linking_a_target(self):
        run = subprocess.run
        with mock.patch.object(subprocess, "run", lambda words, **more: run(
                ("true",) if "--fuzz" in words else words, **more)):
            self.assertIsNone(build.why_no_fuzzers())
            with mock.patch.object(build, "tool", return_value="false"):
                self.assertEqual(build.why_no_fuzzers(), "the toolchain has no libFuzzer")

    def test_an_engine_that_would_ignore_an_option_is_left_out(self):
        self.assertEqual(self.engines("--no-settle"), SHORT - {"explore", "rapidcheck"})
        self.assertIn("not running the engine rapidcheck: it does not take --no-settle",
                      self.printed.getvalue())
        self.assertEqual(self.engines("--until-violation", "--nodes", "3", "--ignore=progress"), SHORT)


if __name__ == "__main__":
    unittest.main()
