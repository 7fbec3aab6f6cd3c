"""The engines `properties` and `harness_properties`, with a real test and fake ones.

unit_properties_test.py RAFTPROOF MEMBERSHIP_TEST
"""

import contextlib
import io
import json
import pathlib
import shlex
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

from harness.campaign import __main__ as command
from harness.campaign import build
from harness.campaign.engines import declared_properties
from harness.campaign.engines.declared_properties import (
    HARNESS,
    LIBRARY,
    Property,
)
from harness.campaign.store import Refused
from harness.campaign.tests import stored

RAFTPROOF, REAL = (pathlib.Path(path).absolute() for path in sys.argv[1:3])
LABEL = "//harness/property:membership_test"
PASSES = "echo '[  PASSED  ] 1 test.'"
# It fails only with more than the default number of cases.
RARE = f"""case $RC_PARAMS in
  *max_success=100) {PASSES} ;;
  *) echo "Falsifiable with $RC_PARAMS"; exit 1
esac"""


class UnitPropertiesTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.properties = [one for one in declared_properties.of_engine(HARNESS) if one.label == LABEL]

    def script(self, text):
        (path := self.folder / "test").write_text(f"#!/bin/sh\n{text}\n")
        path.chmod(0o755)
        return path

    def campaign(self, program, *words):
        words = ["ci/campaign", "--engines", LIBRARY, "--program", str(RAFTPROOF), "--jobs", "1",
                 "--store", str(self.folder / "store"), "--json", *words]
        with (mock.patch.object(sys, "argv", words),
              mock.patch.object(build, "built", lambda _, *labels: [program] * len(labels)),
              mock.patch.object(declared_properties, "of_engine", lambda _: self.properties),
              contextlib.redirect_stdout(io.StringIO()) as output):
            code = command.main()
        return code, json.loads(output.getvalue())

    def violation(self):
        record, = stored.violations(self.folder / "store").values()
        return record

    def test_real_properties_pass(self):
        code, run = self.campaign(REAL, "--for=2s")
        self.assertEqual(code, 0)
        self.assertGreaterEqual(run["engines"][LIBRARY]["runs"], 100)

    def test_no_seed_is_used_twice(self):
        seeds = self.folder / "seeds"
        for _ in range(2):
            self.campaign(self.script(f'echo "${{RC_PARAMS% *}}" >>{seeds}; {PASSES}'), "--for=1s")
        used = seeds.read_text().split()
        self.assertGreaterEqual(len(used), 2)
        self.assertEqual(len(set(used)), len(used))

    def test_a_failure_has_the_command_that_repeats_it_until_it_is_fixed(self):
        self.properties = [Property(LABEL, "*A*.B*")]
        code, _ = self.campaign(self.script(RARE), "--for=9m", "--until-violation")
        self.assertEqual(code, 1)
        sample = self.violation()["first"]
        words = shlex.split(sample["command"])
        self.assertEqual(words[:4], ["bazel", "test", LABEL, "--test_filter=*A*.B*"])
        self.assertEqual(sample["evidence"], f"Falsifiable with {words[-1].partition('RC_PARAMS=')[2]}\n")
        self.assertEqual(self.campaign(self.script(PASSES), "--for=1s")[0], 0)
        code, run = self.campaign(self.script(RARE), "--for=9m", "--until-violation")
        self.assertEqual((code, list(run["states"].values())), (1, ["returned"]))

    def test_a_deleted_property_is_retired_only_by_hand(self):
        self.properties = [Property(LABEL, "A.B")]
        self.campaign(self.script(RARE), "--for=9m", "--until-violation")
        self.properties = [Property(LABEL, "A.C")]
        code, run = self.campaign(self.script(PASSES), "--for=1s")
        self.assertEqual(code, 3)
        subprocess.run(run["sentence"].split("`")[1], shell=True, check=True)
        self.assertEqual(self.campaign(self.script(PASSES), "--for=1s")[0], 0)

    def test_a_property_that_does_not_run_is_a_failure(self):
        self.properties = [Property(LABEL, "Not.There")]
        self.assertEqual(self.campaign(REAL, "--for=9m", "--until-violation")[0], 1)
        self.assertIn("no such test", self.violation()["first"]["evidence"])

    def test_a_property_that_hangs_is_a_failure(self):
        code, _ = self.campaign(self.script("exec sleep 600"), "--for=9m", "--until-violation", "--", "-timeout=1")
        self.assertEqual(code, 1)
        self.assertIn("has not ended", self.violation()["first"]["evidence"])

    def test_a_property_that_would_be_missed_or_cannot_fail_is_refused(self):
        for source, reason in (("TEST(A, B) {\n  rc::check(f);\n}\n", "is ignored"),
                               ("bool F() { return rc::check(f); }\n", "outside")):
            (file := self.folder / "a_test.cc").write_text(source)
            with mock.patch.object(declared_properties, "ROOT", self.folder), self.assertRaisesRegex(Refused, reason):
                list(declared_properties.properties_in(file))

    def test_the_two_engines_have_all_properties(self):
        library, harness = map(declared_properties.labels_of, (LIBRARY, HARNESS))
        self.assertLessEqual({"//raft/durable:crc32c_test", "//harness/conformance:log_store_test"}, set(library))
        self.assertIn(LABEL, harness)
        self.assertFalse(set(library) & set(harness))
        self.assertGreater(sum(len(declared_properties.of_engine(one)) for one in (LIBRARY, HARNESS)), 100)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
