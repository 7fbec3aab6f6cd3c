"""The engine `rapidcheck` with a fixed seed: it passes, and finds two mutants.

rapidcheck_test.py RAFTPROOF x 3: unmodified, with a mutant of the
core, and with one of the node
"""

import contextlib
import io
import json
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

from harness.campaign import __main__ as command
from harness.campaign.program import Program
from harness.campaign.store import Store
from harness.campaign.tests import stored
from harness.support.stored_traces import facts, is_of_the_node

SOUND, CORE_MUTANT, NODE_MUTANT = (pathlib.Path(path).absolute() for path in sys.argv[1:4])


class RapidCheckTest(unittest.TestCase):
    def campaign(self, program, *words):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        words = ["ci/campaign", "--engines", "rapidcheck", "--program", str(program),
                 "--store", folder, "--for", "9m", "--seed", "1", "--jobs", "1", "--json",
                 "--no-minimize", *words]
        with (mock.patch.object(sys, "argv", words),
              contextlib.redirect_stdout(io.StringIO()) as output):
            code = command.main()
        return code, json.loads(output.getvalue()), Store(folder)

    def test_the_library_keeps_its_invariants(self):
        code, run, _ = self.campaign(SOUND, "--runs", "200")
        self.assertEqual(code, 0)
        self.assertEqual(run["engines"]["rapidcheck"]["runs"], 200)
        self.assertGreater(run["engines"]["rapidcheck"]["actions"], 300_000)

    def test_a_safety_violation_without_jitter_fails_the_next_campaign_too(self):
        for search in ("--engines=explore",), ("--engines=random", "--set=jitter=off"):
            code, _, store = self.campaign(CORE_MUTANT, *search, "--until-violation")
            self.assertEqual(code, 1)
            code, run, _ = self.campaign(CORE_MUTANT, "--engines=random", "--runs=1", "--steps=1",
                                         "--store", str(store.path))
            self.assertEqual((code, run["violations_left_out"]), (1, {}))

    def test_a_failure_is_shrunk_to_a_stored_trace(self):
        for program, *words in (CORE_MUTANT, "--set=drive=atomic"), (NODE_MUTANT,):
            code, _, store = self.campaign(program, *words, "--until-violation")
            self.assertEqual(code, 1)
            (name, record), = stored.violations(store).items()
            trace, = stored.files(store, name)
            recorded = facts(program, trace)
            self.assertEqual(is_of_the_node(recorded), program is NODE_MUTANT)
            self.assertEqual(Program(program).replay(trace)["violation"]["signature"],
                             record["signature"])
            self.assertIsNone(Program(SOUND).replay(trace)["violation"])

            arguments = record["first"]["command"].split()[1:]
            said = subprocess.run((program, *arguments), cwd=store.path, text=True,
                                  capture_output=True, check=False).stderr
            steps = sum(map(int, re.findall(r"^\w+:\d+:\d+:(\d+)$", said, re.MULTILINE)))
            self.assertLess(steps, int(re.search(r"shrunk from (\d+)", said)[1]))
            self.assertLessEqual(recorded["actions"], steps + 1)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
