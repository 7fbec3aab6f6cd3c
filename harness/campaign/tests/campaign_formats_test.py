"""The SARIF and JUnit reports have what GitHub and Jenkins require."""

import json
import pathlib
import re
import tempfile
import unittest
from xml.etree import ElementTree

from harness.campaign import falls
from harness.campaign.report import junit, overview, sarif
from harness.campaign.store import Store
from harness.campaign.tests import stored
from harness.campaign.tests.campaign_report_test import any_run, view_of
from harness.support.paths import ROOT


class FormatsTest(unittest.TestCase):

    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)

    def sarif(self, name, *signatures):
        view = view_of(self.folder / name, signatures)
        run, = json.loads(sarif.sarif(view))["runs"]
        return run

    def test_a_fingerprint_tells_violations_on_one_line_apart_and_stays(self):
        def hashes(run):
            return [row["partialFingerprints"]["primaryLocationLineHash"]
                    for row in run["results"]]

        both = self.sarif("both", "log_matching: a", "log_matching: b")
        first, second = both["results"]
        self.assertEqual(first["locations"], second["locations"])
        self.assertEqual(len(set(hashes(both))), 2)
        alone, = hashes(self.sarif("alone", "log_matching: b"))
        self.assertIn(alone, hashes(both))
        # Another value would close every alert and open it again.
        self.assertEqual(alone, "3a0692f10280819b:1")

    def test_every_result_has_a_described_rule_and_a_whole_region(self):
        run = self.sarif("rules", "log_matching: a", "linearizability: a",
                         "wire_fuzz: leak", "died: SIGSEGV", "other: a")
        rules = {rule["id"]: rule for rule in run["tool"]["driver"]["rules"]}
        self.assertEqual(len(rules), 5)
        for result in run["results"]:
            for key in ("shortDescription", "fullDescription", "help"):
                text = rules[result["ruleId"]][key]["text"]
                self.assertTrue(0 < len(text) <= 1024, text)
            location, = result["locations"]
            region = location["physicalLocation"]["region"]
            self.assertEqual(set(region), {"startLine", "startColumn",
                                           "endLine", "endColumn"})
            self.assertGreater(region["endColumn"], region["startColumn"])
        for rule, text in (("log_matching", "earlier entries are identical (Raft"),
                           ("linearizability", "invariant linearizability"),
                           ("wire_fuzz", "fuzz target wire_fuzz"),
                           ("died", "crashed")):
            self.assertIn(text, rules[rule]["fullDescription"]["text"])

    def test_every_invariant_is_described_by_its_claim(self):
        names = re.findall(r'\{"(\w+)",',
                           (ROOT / "invariants/all.cc").read_text())
        self.assertGreater(len(names), 40)
        for name in names:
            self.assertRegex(sarif.descriptions_of(name)[1], r"requires: \S")

    def test_junit_fails_new_skips_known_and_passes_fixed_violations(self):
        view_of(self.folder, ["new: a", "known: a"], could={}, shard=[1, 2], failing=[falls.name_of("new: a")])
        store = Store(self.folder)
        store.add_run(any_run("second shard", shard=[2, 2], could={}))
        stored.add(store, "fixed: a", b"trace", marked=True)
        suite = ElementTree.fromstring(junit.junit(overview.overview(store)))
        self.assertEqual(suite.attrib, {
            "name": "campaign", "tests": "4", "failures": "1", "errors": "0",
            "skipped": "1", "time": "120"})
        self.assertEqual(
            {case.get("name"): [child.tag for child in case] for case in suite},
            {falls.name_of("new: a"): ["failure"],
             falls.name_of("known: a"): ["skipped"],
             falls.name_of("fixed: a"): [], "the campaign is conclusive": []})
        self.assertEqual(sum(float(case.get("time")) for case in suite), 120)
        self.assertEqual(list(suite.find("*/skipped").attrib), ["message"])

    def test_junit_counts_a_campaign_that_did_not_run_as_an_error(self):
        view = overview.overview(Store(self.folder))
        suite = ElementTree.fromstring(junit.junit(view))
        self.assertEqual([suite.get(key) for key in ("errors", "time")],
                         ["1", "0"])
        self.assertIn("no campaign", suite.find("*/error").get("message"))


if __name__ == "__main__":
    unittest.main()
