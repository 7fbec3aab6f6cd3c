"""The flags, routes, JSON keys and exit codes of each release still work."""

import json
import pathlib
import subprocess
import tempfile
import unittest

from harness.campaign.tests import forked
from harness.compat import facts, namespace, probes
from harness.compat.programs import under_test
from harness.compat.releases import COMPONENTS, FIXTURES


class InterfaceTest(unittest.TestCase):
    maxDiff = None

    def test_every_recorded_fact_holds(self):
        with tempfile.TemporaryDirectory() as scratch:
            programs = under_test()
            found = probes.probe(programs, FIXTURES, pathlib.Path(scratch))
        for release, folder in FIXTURES.items():
            with self.subTest(release):
                recorded = json.loads((folder / "interface.json").read_text())
                probes.add_unlisted(programs, recorded, found)
                self.assertEqual(facts.missing(recorded, found), [])

    def test_only_an_option_that_works_may_be_unlisted(self):
        gone = ["flag --nothing", "flag --no-value VALUE", "name nothing"]
        recorded = {f"{program} run --help": ["flag --inputs VALUE", "name nodes", *gone]
                    for program in ("raftproof", "bank")}
        found = {probe: set() for probe in recorded}
        probes.add_unlisted(under_test(), recorded, found)
        self.assertEqual(facts.missing(recorded, found),
                         [f"{probe}: {fact}" for probe in recorded for fact in gone])

    def test_every_installed_header_is_still_installed(self):
        """A header may move to a lower component, which is always installed."""
        recorded = [line for folder in FIXTURES.values()
                    for line in (folder / "headers.txt").read_text().splitlines()]
        headers, installed = [], set()
        for component in COMPONENTS:
            headers += under_test().path(
                f"{component}_archive.headers").read_text().split()
            installed |= {f"{component} {header}" for header in headers}
        self.assertGreater(len(recorded), 100)
        self.assertEqual(set(recorded) - installed, set())


class ComparisonTest(unittest.TestCase):

    def missing(self, before, after, code=0):
        def of(text, code):
            done = subprocess.CompletedProcess((), code, text)
            return facts.of_result(done) | facts.of_help(done, "kv")
        return facts.missing({"kv": sorted(of(before, 0))},
                             {"kv": of(after, code)})

    def test_additions_are_allowed(self):
        self.assertEqual(
            self.missing('{"a": 1, "b": null}\n  --id N',
                         '{"a": 2, "b": "", "c": 1}\n  --id N\n  --new'), [])

    def test_each_kind_of_change_is_reported(self):
        for before, after, fact in (
                ('{"a": [{"b": 1}]}', '{"a": [{"c": 1}]}', "key .a[].b number"),
                ('{"a": 1}', '{"a": "1"}', "key .a number"),
                ('{"a": null}', "{}", "key .a"),
                ("  --id N", "  --member N", "flag --id VALUE"),
                ("  --join", "  --join URL", "flag --join"),
                ("Usage: kv", "Usage: other", "has its own usage line")):
            self.assertEqual(self.missing(before, after), [f"kv: {fact}"])
        self.assertEqual(self.missing("", "", code=1), ["kv: exit 0"])
        self.assertEqual(facts.missing({"gone": ["exit 0"]}, {}),
                         ["gone: exit 0"])


if __name__ == "__main__":
    forked.install()
    namespace.enter()
    unittest.main()
