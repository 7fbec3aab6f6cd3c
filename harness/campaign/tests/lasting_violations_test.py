"""A violation counts until it is fixed or acknowledged: through damage, in a CI run of
several campaigns, and in the stores of several programs."""

import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import time
import unittest
from unittest import mock

from harness.campaign import attempts, records
from harness.campaign.store import Store
from harness.campaign.tests import fake_raftproof
from harness.support.installation import NO_CHECKOUT
from harness.support.paths import ROOT

NAME = "log_matching-06c596c5"
READ_ONLY = ("unshare", "--map-root-user", "--mount", "sh", "-c",
             'mount --bind store store && mount -o remount,ro,bind store && exec "$@"', "sh")


class LastingViolationsTest(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.store = self.work / "store"
        self.enterContext(mock.patch.dict(os.environ, dict.fromkeys(attempts.CI_VARIABLES, "")))
        # The default store is then in the current folder.
        os.environ[NO_CHECKOUT] = "1"
        self.write("good")
        self.write("bad", bug="log_matching", every=1)
        self.write("rare", bug="log_matching", every=10**9)
        (self.work / "list").write_text(f"{NAME}\n")

    def write(self, name, **options):
        fake_raftproof.write(self.work / name, **options)

    def call(self, code, *words, before=()):
        done = subprocess.run((*before, ROOT / "ci/campaign", *words), cwd=self.work, text=True,
                              capture_output=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def search(self, program, *words, store="store"):
        return ("--program", program, "--engines=node", "--jobs=1", "--runs=8", "--no-minimize",
                *(("--store", store) if store else ()), *words)

    def campaign(self, code, *words, **options):
        return self.call(code, *self.search(*words, **options))

    def report(self, *words, store="store", before=()):
        self.call(0, "report", "--out=report", *(("--store", store) if store else ()), *words, before=before)
        return json.loads((self.work / "report/report.json").read_text())

    def test_a_trace_without_its_record_is_replayed(self):
        self.campaign(1, "bad")
        shutil.copytree(self.store, self.work / "whole")
        for damage in pathlib.Path.unlink, lambda path: path.write_text(path.read_text()[:40]):
            for program, code in ("rare", 1), ("good", 0):
                shutil.rmtree(self.store)
                shutil.copytree(self.work / "whole", self.store)
                damage(self.store / f"falls/{NAME}.json")
                self.assertIn(f"has lost the record or the trace of {NAME}", self.report()["sentence"])
                self.campaign(code, program)
                self.assertEqual(self.report()["verdict"], ("green", "red")[code])
        self.assertIn("restored its record", self.campaign(1, "rare"))

    def test_a_lost_violation_is_inconclusive_until_it_is_restored_or_acknowledged(self):
        self.campaign(1, "bad")
        whole = self.store.rename(self.work / "whole")
        for lost in "falls", f"falls/{NAME}":
            shutil.copytree(whole, self.store)
            shutil.rmtree(self.store / lost)
            for _ in range(2):
                self.assertIn("merge COPY", self.campaign(3, "rare"))
                self.assertEqual(self.report()["verdict"], "unfit")
            self.campaign(0, "rare", "--acknowledged=list")
            self.assertEqual(self.report()["verdict"], "green")
            self.call(0, "merge", "whole", "--store=store")
            self.campaign(1, "rare")
            shutil.rmtree(self.store)

    def test_prune_keeps_the_last_evidence_of_a_lost_violation(self):
        self.campaign(1, "bad")
        shutil.rmtree(self.store / "falls")
        (path,) = self.store.glob("runs/*.json")
        records.write(path, dict(records.read(path), ended=1))
        self.assertIn("deleted 0 campaign records", self.call(0, "prune", "--store=store"))
        self.campaign(0, "rare", "--acknowledged=list")
        self.assertIn("deleted 1 campaign record", self.call(0, "prune", "--store=store"))

    def test_violations_without_their_campaign_fail_the_report(self):
        self.campaign(1, "bad", store="copied")
        shutil.rmtree(self.work / "copied/runs")
        self.campaign(0, "good")
        self.call(0, "merge", "copied", "--store=store")
        self.assertEqual(self.report()["verdict"], "red")

    def test_a_violation_outside_the_fault_model_fails_only_campaigns_that_go_there(self):
        self.campaign(1, "bad", "--set", "reuse_ids=on")
        self.campaign(0, "rare")
        self.assertEqual(self.report()["verdict"], "green")
        self.campaign(1, "rare", "--set", "reuse_ids=on")

    def interrupt(self, *words):
        self.write("job", stays=True)
        process = subprocess.Popen((ROOT / "ci/campaign", *self.search("job", *words)), cwd=self.work,
                                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        while not list(self.store.glob("work/*/slot-*/said")):
            time.sleep(0.02)
        process.send_signal(signal.SIGTERM)
        self.assertEqual(process.wait(), 3)
        self.write("job")

    def test_a_report_takes_the_worst_campaign_of_its_ci_run(self):
        os.environ["GITHUB_RUN_ID"] = "7"
        self.interrupt("--set", "nodes=3")
        self.campaign(0, "job", "--set", "nodes=5")
        self.assertRegex(self.report()["sentence"], r"^in campaign \S+, the campaign did not finish")
        self.campaign(0, "job", "--set", "nodes=3")
        self.assertEqual(self.report()["verdict"], "green")
        self.campaign(1, "bad", store="other")
        self.campaign(0, "job")
        self.call(0, "merge", "other", "--store=store")
        self.assertEqual(self.report()["verdict"], "red")
        os.environ["GITHUB_RUN_ID"] = ""
        self.assertEqual(len(self.report()["night"]), 5)

    def test_each_state_machine_has_a_store_of_its_own(self):
        self.write("a", bug="log_matching", every=1, workload="Bank")
        self.write("b", workload="Bank")
        for name in "orders", "billing":
            self.write(name, bug="log_matching", every=1, workload="workload")
        for program, store in ("a", "bank"), ("orders", "orders"), ("billing", "billing"):
            self.assertIn("1 new violation", self.campaign(1, program, store=None))
            self.assertEqual(len(Store(self.work / f"out/campaign-{store}").runs()), 1)
            self.assertEqual(self.report("--program", program, store=None)["verdict"], "red")
        self.assertIn("campaign-bank", self.call(2, "report"))
        self.assertIn("does not reproduce", self.campaign(0, "b", store=None))
        for program in "orders", "good":
            self.assertIn("has results of the state machine 'Bank'",
                          self.campaign(2, program, store="out/campaign-bank"))
        self.call(2, "merge", "out/campaign-orders", "--store=out/campaign-billing")

    def shared_store(self, path, *programs):
        """As release 0.8.0 wrote it."""
        for program in programs:
            own = self.work / f"own-{program}"
            self.campaign(1, program, store=own)
            for file in "state_machine", "library":
                (own / file).unlink(missing_ok=True)
            shutil.copytree(own, self.work / path, dirs_exist_ok=True)
        (self.work / path / "format").write_text("raftproof-campaigns 2\n")

    def test_the_first_campaign_adopts_its_violations_from_a_shared_store(self):
        self.write("a", bug="a_bug", every=1, workload="bank")
        self.write("orders", bug="orders_bug", every=1, workload="workload")
        self.shared_store("out/campaign", "a", "orders", "bad")
        self.assertEqual(len(self.report("--program=a", store=None)["falls"]), 3)
        self.write("a", bug="a_bug", every=10**9, workload="bank")
        self.assertIn("Failed: 1 known violation\n", self.campaign(1, "a", store=None))
        self.assertIn("Failed: 1 known violation\n", self.campaign(1, "orders", store=None))
        self.assertIn("No new violations\n", self.campaign(0, "good", store=None))

    def test_a_named_store_of_release_080_keeps_its_state_machine(self):
        self.write("a", bug="a_bug", every=1, workload="bank")
        self.write("b", bug="b_bug", every=1, workload="shop")
        self.shared_store("store", "a")
        self.campaign(2, "good")
        self.campaign(2, "b")
        self.shared_store("store", "b")
        self.assertIn("Failed: 1 known violation\n", self.campaign(1, "a"))
        self.assertIn("Failed: 1 known violation\n", self.campaign(1, "b", store="store/campaign-shop"))

    def test_report_and_trace_read_a_read_only_store(self):
        self.campaign(1, "bad")
        for version in 3, 2:
            (self.store / "format").write_text(f"raftproof-campaigns {version}\n")
            self.assertEqual(self.report("--program=bad", before=READ_ONLY)["verdict"], "red")
            words = "trace", NAME, "--store=store", "--program=bad"
            self.assertIn("--out", self.call(0, *words, before=READ_ONLY))
            self.call(0, *words, f"--out=page{version}", before=READ_ONLY)
            self.assertTrue((self.work / f"page{version}/{NAME}.html").exists())
            self.assertIn("--out", self.call(2, "report", "--store=store", before=READ_ONLY))
        (self.store / f"falls/{NAME}.json").write_text("{")
        self.assertEqual(self.report(before=READ_ONLY)["verdict"], "unfit")


if __name__ == "__main__":
    unittest.main()
