"""`ci/campaign batch --slurm` with stand-ins for Slurm and raftproof."""

import argparse
import os
import shlex
import shutil
import signal
import sys
import unittest

from ci.checks.slurm.fake import FakeSlurm
from ci.checks.slurm.fixture import Fixture, wait_for
from harness.campaign import records, trace_set
from harness.campaign.engines.engine import Budget, Engine, Outcome
from harness.campaign.program import commit
from harness.campaign.slices import Slice
from harness.campaign.slurm.task import limits_left
from harness.campaign.store import Store
from harness.campaign.tests import fake_fuzzer, fake_raftproof, forked

SHORT = ("--strategy", "calm", "--runs", "50")
ENDLESS = ("--strategy", "calm", "--for", "1h")


class SlurmTest(Fixture):

    def setUp(self):
        super().setUp()
        self.slurm = FakeSlurm(self.folder / "slurm")
        self.environment["PATH"] = f"{self.slurm.folder}:{os.environ['PATH']}"
        self.use(fake_raftproof.write(self.folder / "good"))

    def inject_bug(self):
        self.use(fake_raftproof.write(self.folder / "bad", bug="x", every=5))

    def task(self, number):
        process = self.slurm.start(self.array, number)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def run_merge(self):
        self.slurm.end(self.array)
        self.slurm.start(self.merge).wait()
        self.slurm.end(self.merge)

    def test_shards_become_one_store_and_a_violation_fails_each_time(self):
        self.inject_bug()
        for code in (1, 1):
            process = self.submit("--slurm", "2", "--seed", "7", "--out",
                                  "traces", *SHORT)
            for number in (1, 2):
                self.assertEqual(self.task(number).wait(), code)
            self.run_merge()
            result = self.result(process, code, ["done", "done"])
            self.assertEqual(result["runs"], 100)
            for violation in result["violations"]:
                self.assertEqual(shlex.split(violation["see"])[-1],
                                 str(self.store))
        self.assertEqual(len(Store(self.store).runs()), 4)
        self.assertEqual(len(list(self.folder.glob("traces/x-*"))), 1)
        self.assert_no_seed_repeats()

    def test_sbatch_gets_the_users_options_unchanged_after_the_defaults(self):
        self.submit("--slurm=3", "--jobs", "8", *ENDLESS, "--sbatch",
                    "--time=99", "--sbatch", "-pa '--comment=$(b); c'")
        users = ["--time=99", "-pa", "--comment=$(b); c"]
        array, merge = ([word for word in self.slurm.words(job)
                         if word.startswith("--") or word in users]
                        for job in (self.array, self.merge))
        self.assertEqual(array[-6:], ["--array=1-3", "--time=75",
                                      "--cpus-per-task=8", *users])
        self.assertEqual(merge[-5:], [*users, "--cpus-per-task=1",
                                      f"--dependency=afterany:{self.array}"])
        wait_for(lambda: "3 pending (Resources), 0 ended" in self.progress())

    def test_killed_and_requeued_tasks_lose_nothing_and_repeat_no_seed(self):
        self.inject_bug()
        process = self.submit("--slurm", "2", *ENDLESS)
        stored = {}
        for number, how in ((1, signal.SIGKILL), (2, signal.SIGKILL),
                            (2, signal.SIGTERM)):
            task = self.task(number)
            stored |= self.stored(number, stored)
            task.send_signal(how)
            task.wait()
        self.run_merge()
        result = self.result(process, 1, ["killed", "interrupted"])
        self.assertEqual([task["attempts"] for task in result["tasks"]], [1, 2])
        self.assert_kept(stored)
        self.assert_no_seed_repeats()
        store = Store(self.store)
        name, = (row["name"] for row in result["violations"])
        self.assertTrue(trace_set.shown(store, name).story)

    def test_a_completed_task_that_is_requeued_runs_nothing(self):
        process = self.submit("--slurm", "1", *SHORT)
        for _ in range(2):
            self.assertEqual(self.task(1).wait(), 0)
        self.run_merge()
        self.assertEqual(self.result(process, 0, ["done"])["runs"], 50)
        self.assertEqual(self.task(1).wait(), 2)

    def test_a_task_that_never_ran_fails_the_campaign(self):
        process = self.submit("--slurm", "2", *SHORT)
        self.task(1).wait()
        self.run_merge()
        self.result(process, 3, ["done", "not started"])

    def test_an_earlier_campaign_does_not_pass_for_one_that_never_ran(self):
        self.assertEqual(self.start("--seed", "7", *SHORT).wait(), 0)
        process = self.submit("--slurm", "1", "--seed", "7", *SHORT)
        process.send_signal(signal.SIGINT)
        wait_for(lambda: self.slurm.queue() == [f"{self.merge}_0"])
        self.run_merge()
        result = self.result(process, 3, ["not started"])
        self.assertEqual(result["sentence"], "no task started")

    def test_an_interrupt_cancels_the_tasks_and_waits_for_the_merge(self):
        process = self.submit("--slurm", "2", *SHORT)
        self.task(1).wait()
        process.send_signal(signal.SIGINT)
        wait_for(lambda: self.slurm.queue() == [f"{self.merge}_0"])
        self.run_merge()
        self.result(process, 3, ["done", "not started"])

    def test_a_second_interrupt_leaves_the_merge_job_in_the_queue(self):
        process = self.submit("--slurm", "1", *SHORT)
        process.send_signal(signal.SIGINT)
        wait_for(lambda: "cancelling" in self.progress())
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(), 130)
        self.assertEqual(self.slurm.queue(), [f"{self.merge}_0"])

    def test_jobs_outlive_the_terminal_and_the_next_campaign_merges_them(self):
        words = ("--slurm", "1", "--seed", "7", *SHORT)
        process = self.submit(*words)
        process.send_signal(signal.SIGHUP)
        self.assertEqual(process.wait(), 130)
        self.assertEqual(len(self.slurm.queue()), 2)
        self.refused("still uses", *words)
        self.task(1).wait()
        self.slurm.end(self.array)
        self.slurm.end(self.merge)
        process = self.submit(*words)
        self.task(1).wait()
        self.run_merge()
        self.result(process, 0, ["done"])
        self.assertEqual(len(Store(self.store).runs()), 2)
        self.assert_no_seed_repeats()

    def test_the_submitter_outwaits_the_controller_and_merges_if_it_must(self):
        process = self.submit("--slurm", "1", *SHORT)
        (self.slurm.folder / "down").touch()
        wait_for(lambda: "controller; retrying" in self.progress())
        self.task(1).wait()
        self.slurm.end(self.array)
        self.slurm.end(self.merge)
        (self.slurm.folder / "down").unlink()
        self.result(process, 0, ["done"])
        self.assertIn("merging here", self.progress())

    def test_tasks_run_copies_of_the_submitters_programs(self):
        self.use(fake_raftproof.write(self.folder / "explorer", explores=True))
        fuzzer = self.folder / "raft/wire/wire_fuzz"
        fuzzer.parent.mkdir(parents=True)
        fake_fuzzer.write(fuzzer)
        bazel = self.slurm.folder / "bazel"
        bazel.write_text(f'#!/bin/sh\n[ "$1" != info ] || echo {self.folder}\n')
        bazel.chmod(0o755)
        process = self.submit("--slurm", "1", "--for", "1h", "--engines",
                              "calm,explore,wire_fuzz")
        self.program.unlink()
        fuzzer.unlink()
        task = self.task(1)

        def engines():
            slices, = self.stored(1).values()
            return {line["engine"] for line in slices}

        wait_for(lambda: engines() >= {"calm", "wire_fuzz"})
        task.terminate()
        self.assertEqual(task.wait(), 3)
        self.run_merge()
        self.result(process, 3, ["interrupted"])
        run, = Store(self.store).runs().values()
        self.assertEqual(run["build"]["commit"], commit())

    def test_a_trace_that_a_killed_task_did_not_report_fails_the_next_campaign(self):
        self.inject_bug()
        process = self.submit("--slurm", "1", *SHORT)
        work = self.submission / "task-1/work/killed"
        records.write_whole(work / "journal", "")
        records.write_whole(work / "slot-0/x.textproto", "seed: 3\nbug: x\n")
        self.run_merge()
        self.result(process, 3, ["not started"])
        self.use(fake_raftproof.write(self.folder / "rare", bug="x", every=10**9))
        process = self.submit("--slurm", "1", *SHORT)
        self.task(1).wait()
        self.run_merge()
        result = self.result(process, 1, ["done"])
        self.assertEqual([row["signature"] for row in result["violations"]],
                         ["x: of # and #"])

    def test_bad_usage_is_one_line_and_creates_nothing(self):
        for count in ("0", "-1", "x", "1.5", "10000", ""):
            self.refused("from 1 to 9999", f"--slurm={count}")
        self.refused("needs --slurm", "--sbatch", "--mem=1G")
        for message, *words in (
                ("omit --shard", "--shard", "1/2"),
                ("backslash", "--store", "a\\b"),
                ("--name=value", "--sbatch", "-p long"),
                ("No closing quotation", "--sbatch", "--comment='a"),
                ("--arr cannot be used", "--sbatch", "--arr=1-5"),
                ("-W cannot be used", "--sbatch", "-W")):
            self.refused(message, "--slurm", "2", *words)
        for name in ("bash", "dirname", "readlink"):
            (self.folder / name).symlink_to(shutil.which(name))
        (self.folder / "python3").symlink_to(sys.executable)
        self.environment["PATH"] = str(self.folder)
        self.refused("needs sbatch, which is not on PATH", "--slurm", "2")
        self.assertFalse(self.store.exists())

    def test_a_refused_submission_leaves_no_job(self):
        words = ("--slurm", "2", *SHORT)
        self.refused("--wrong: unknown", *words, "--wrong")
        (self.slurm.folder / "refuse-1").touch()
        self.refused("sbatch failed: invalid partition; rejected", *words)
        self.assertFalse(list(self.store.glob("work/slurm/*/")))
        (self.slurm.folder / "refuse-1").rename(self.slurm.folder / "refuse-2")
        self.refused("job array 1 is cancelled", *words)
        self.assertEqual(self.slurm.queue(), [])

    def test_an_engine_that_slurm_terminates_first_has_not_crashed(self):
        class Terminated(Engine):
            def command(self, budget, folder):
                return ["sh", "-c", "kill -TERM $$"]

        running = Slice(Terminated(), Budget(1, [0, 1]), self.folder / "slot")
        running.process.wait()
        running.stop()
        self.assertEqual(running.outcome(), Outcome())

    def test_a_requeued_task_gets_what_is_left_of_each_limit(self):
        options = argparse.Namespace(seconds=100, runs=50, actions=0)
        attempt = {"began": 10, "ended": 40, "engines": {"a": {"runs": 10}}}
        self.assertEqual(limits_left(options, [attempt] * 2),
                         ["--for", "40.000s", "--runs", "30"])
        self.assertIsNone(limits_left(options, [attempt] * 4))


if __name__ == "__main__":
    forked.install()
    unittest.main()
