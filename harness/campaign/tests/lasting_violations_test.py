"""A violation counts until it is fixed, retired or acknowledged: through damage, in a CI
run of several campaigns, and in the stores of several programs."""

import datetime
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import tempfile
import time
import unittest
from unittest import mock

from harness.campaign import attempts, records, settings
from harness.campaign.store import Store
from harness.campaign.tests import fake_raftproof, old_stores, stored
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
        done = subprocess.run((*before, ROOT / "ci/campaign", "report", "--out=report", *words,
                               *(("--store", store) if store else ())), cwd=self.work, capture_output=True, check=False)
        view = json.loads((self.work / "report/report.json").read_text())
        self.assertEqual(done.returncode, {"green": 0, "red": 1, "unfit": 3}[view["verdict"]], done)
        return view

    def follow(self, text, code=0):
        """Runs the last command that the text names."""
        return self.call(code, *shlex.split(text.split("`")[-2])[2:])

    def test_a_trace_without_its_record_is_replayed(self):
        self.campaign(1, "bad")
        whole = self.store.rename(self.work / "whole")
        for program, code in ("rare", 1), ("good", 0):
            shutil.copytree(whole, self.store)
            (self.store / f"falls/{NAME}.json").unlink()
            self.assertEqual(self.report()["verdict"], "red")
            self.campaign(code, program)
            self.assertEqual(self.report()["verdict"], ("green", "red")[code])
            self.assertEqual((self.store / f"falls/{NAME}.json").exists(), bool(code))
            shutil.rmtree(self.store)

    def make_stale(self):
        self.campaign(1, "bad")
        stored.replace(Store(self.store), NAME, b"seed: 1\nstale\n")

    def test_one_campaign_retires_a_stale_trace_with_its_engine_and_settings(self):
        self.campaign(1, "bad", "--engines=calm", "--set", "nodes=2")
        stored.replace(Store(self.store), NAME, b"seed: 1\nstale\n")
        (self.work / "logs").write_text('#!/bin/sh\necho "$*" >>"$0.log"\nexec "${0%/*}/good" "$@"\n')
        (self.work / "logs").chmod(0o755)
        self.assertIn("retired, because the search did not find it", self.campaign(0, "logs"))
        self.assertRegex((self.work / "logs.log").read_text(), "--actions 10000 .*--strategy calm --set=nodes=2")
        self.assertEqual(self.report()["night"][0]["runs"], 8)
        self.assertNotIn("searching for", self.campaign(0, "good"))

    def test_the_search_for_a_stale_trace_can_find_its_violation(self):
        self.make_stale()
        self.write("seldom", bug="log_matching", every=20)
        self.assertIn("Failed: 1 known violation", self.campaign(1, "seldom", "--runs=1", "--seed=1"))

    def test_short_searches_are_not_summed_and_the_named_command_retires_a_trace(self):
        self.make_stale()
        (path,) = self.store.glob("falls/*.json")
        record = records.read(path)
        records.write(path, record | {"traces": {file: one | {"took": 10**9} for file, one in record["traces"].items()}})
        for _ in range(2):
            output = self.campaign(3, "good", "--for=3s")
        self.assertIn("is stale", self.report()["sentence"])
        self.follow(output)
        self.campaign(0, "good")

    def test_a_retired_trace_that_fails_still_fails_a_campaign(self):
        self.campaign(1, "bad")
        self.call(0, "trace", NAME, "--retire", "--store=store")
        self.assertIn("1 regression", self.campaign(1, "rare"))

    def test_stored_settings_run_no_command(self):
        self.assertEqual(settings.settings_in(["--set=--subject", "evil", "--subject=evil", "--out", "x", "--isolate"]),
                         ["--set=--subject", "--set=evil", "--isolate"])

    def test_an_acknowledgement_excuses_only_while_its_trace_fails(self):
        self.write("some", bug="log_matching", every=10**9)
        (self.work / "known").write_text("\ufeff# Why.\r\n\r\n")
        postpone = re.search("To postpone its fix: raftproof campaign (.*)", self.campaign(1, "bad", "--acknowledged=known"))
        self.call(0, *shlex.split(postpone[1]))
        self.assertIn("# Why.", (self.work / "known/README").read_text())
        self.assertIn("1 known violation not fixed", self.campaign(0, "some", "--acknowledged=known"))
        (self.work / f"known/{NAME}.textproto").write_text("seed: 1\n")
        self.assertIn(f"{NAME}.textproto excuses nothing", self.campaign(1, "some", "--acknowledged=known"))
        self.call(0, *shlex.split(postpone[1]))
        self.campaign(0, "some", "--acknowledged=known")
        self.campaign(0, "some", "--acknowledged=known", store="empty")
        self.assertIn("omit --until", self.call(2, *shlex.split(postpone[1]), "--until=2999-01-01"))

    def test_a_leftover_acknowledgement_must_go_before_it_can_excuse_a_regression(self):
        self.campaign(1, "bad")
        self.call(0, "trace", NAME, "--acknowledge=known", "--store=store", "--program=bad")
        output = self.campaign(3, "good", "--acknowledged=known")
        subprocess.run(re.search("Inconclusive: .*`(rm .*?)`", output)[1], shell=True, cwd=self.work, check=True)
        (self.work / "known/notes").touch()
        self.assertIn("unusable acknowledgement: notes", self.campaign(0, "good", "--acknowledged=known"))
        self.campaign(1, "bad", "--acknowledged=known")

    def test_a_file_of_names_is_refused_with_the_upgrade_step(self):
        (self.work / "list").write_text(f"# Why.\n{NAME}\n")
        self.assertIn("trace NAME --acknowledge list", self.campaign(2, "bad", "--acknowledged=list"))

    def test_a_flaky_violation_is_excused_until_its_date(self):
        self.campaign(1, "bad")
        today = datetime.datetime.now(datetime.UTC).date()
        for days, code in (1, 0), (-1, 1):
            self.call(0, "trace", NAME, "--acknowledge=known", "--store=store", "--program=good",
                      f"--until={today + datetime.timedelta(days)}")
            self.campaign(code, "rare", "--acknowledged=known")
        self.assertEqual(len(os.listdir(self.work / "known")), 1)

    def test_a_trace_outside_the_fault_model_excuses_nothing_inside_it(self):
        self.campaign(1, "bad", "--set", "reuse_ids=on")
        self.call(0, "trace", NAME, "--acknowledge=known", "--store=store", "--program=bad")
        self.campaign(0, "rare", "--set", "reuse_ids=on", "--acknowledged=known")
        self.campaign(1, "bad", "--acknowledged=known")

    def test_a_report_needs_a_campaign_that_has_replayed_each_trace(self):
        self.campaign(1, "bad", store="copied")
        self.campaign(0, "good")
        self.call(0, "merge", "copied", "--store=store")
        view = self.report("--program=good")
        self.assertEqual(view["verdict"], "unfit")
        self.assertIn("does not reproduce", self.follow(view["sentence"]))
        self.assertEqual(self.report()["verdict"], "green")

    def test_a_violation_outside_the_fault_model_fails_only_campaigns_that_go_there(self):
        self.campaign(1, "bad", "--set", "reuse_ids=on")
        left_out = f"1 stored violation left out: {NAME} (outside the fault model)"
        self.assertIn(left_out, self.campaign(0, "rare"))
        self.assertEqual(self.report()["sentence"], f"no new violations; {left_out}")
        self.campaign(1, "rare", "--set", "reuse_ids=on")

    def test_the_pass_of_another_build_clears_no_failure_of_its_ci_run(self):
        os.environ["GITHUB_RUN_ID"] = "7"
        for path in "debug", "release":
            self.campaign(1, "bad", "--seed=1", store=path)
            shutil.copy(self.work / "good", self.work / "bad" if path == "release" else self.work / "other")
            self.campaign(0, "bad" if path == "release" else "other", "--seed=1", store=path)
            self.assertEqual(self.report(store=path)["verdict"], "red")

    def test_shards_may_each_have_built_the_program(self):
        for run, verdict in ("", "unfit"), ("7", "green"):
            os.environ["GITHUB_RUN_ID"] = run
            for shard in 1, 2:
                self.write("job", workload="bank", every=shard)
                self.campaign(0, "job", "--seed=1", f"--shard={shard}/2")
            view = self.report()
            self.assertEqual(view["verdict"], verdict)
            self.assertEqual("1 had another program" in view["sentence"], not run)

    def test_a_campaign_reads_no_record_of_an_earlier_one(self):
        self.campaign(0, "good", "--seed=1")
        (path,) = self.store.glob("runs/*.json")
        path.write_text("{")
        self.campaign(0, "good", "--seed=1")
        sentence = self.report()["sentence"]
        self.call(0, *shlex.split(sentence.split("`")[1])[2:])
        self.campaign(0, "good")
        self.assertEqual(self.report()["verdict"], "green")

    def interrupt(self, *words):
        self.write("job", stays=True)
        process = subprocess.Popen((ROOT / "ci/campaign", *self.search("job", *words)), cwd=self.work,
                                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        while not list(self.store.glob("work/*/slot-*")):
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
            old_stores.downgrade(own)
            shutil.copytree(own, self.work / path, dirs_exist_ok=True)

    def test_the_first_campaign_adopts_its_violations_from_a_shared_store(self):
        self.write("a", bug="a_bug", every=1, workload="bank")
        self.write("orders", bug="orders_bug", every=1, workload="workload")
        self.shared_store("out/campaign", "a", "orders", "bad")
        self.assertEqual(len(self.report("--program=a", store=None)["falls"]), 3)
        self.write("a", bug="a_bug", every=10**9, workload="bank")
        self.assertIn("Failed: 1 known violation\n", self.campaign(1, "a", store=None))
        self.assertIn("Failed: 1 known violation\n", self.campaign(1, "orders", store=None))
        self.assertIn("No new violations\n", self.campaign(0, "good", store=None))
        self.assertEqual(self.report(store=None)["verdict"], "green")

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
        for version in 4, 2:
            if version == 2:
                old_stores.downgrade(self.store)
            self.assertEqual(self.report("--program=bad", before=READ_ONLY)["verdict"], "red")
            words = "trace", NAME, "--store=store", "--program=bad"
            self.assertIn("--out", self.call(0, *words, before=READ_ONLY))
            self.call(0, *words, f"--out=page{version}", before=READ_ONLY)
            self.assertTrue((self.work / f"page{version}/{NAME}.html").exists())
            self.assertIn("--out", self.call(2, "report", "--store=store", before=READ_ONLY))
        (self.store / f"falls/{NAME}.json").write_text("{")
        self.assertIn("damaged files", self.report(before=READ_ONLY)["sentence"])


if __name__ == "__main__":
    unittest.main()
