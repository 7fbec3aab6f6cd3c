"""`ci/campaign batch --slurm` with raftproof, on a real Slurm of one node.

Needs root. Slurm runs in private namespaces and ends with the test.
"""

import argparse
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import unittest

from ci.checks.slurm import cluster
from ci.checks.slurm.fixture import Fixture, wait_for
from harness.campaign.build import built_program
from harness.campaign.store import Store
from harness.support.paths import ROOT

SHORT = ("--strategy", "pct", "--runs", "20")
ENDLESS = ("--strategy", "pct", "--for", "1h", "--jobs", "1")
VIOLATES = ("--set", "reuse_ids=1")


def slurm(*command):
    return subprocess.run(command, check=True, text=True,
                          stdout=subprocess.PIPE).stdout.strip()


def queued(*words):
    return slurm("squeue", "--noheader", *words)


class ClusterTest(Fixture):
    raftproof = None

    def setUp(self):
        super().setUp()
        self.use(self.raftproof)
        self.addCleanup(wait_for, lambda: not queued())
        self.addCleanup(slurm, "scancel", "--user=root")

    def kill(self, task):
        """Kills a task's campaign process, as the OOM killer would."""
        job = queued(f"--jobs={self.array}_{task}", "--format=%A")
        for line in slurm("scontrol", "listpids", job).splitlines()[1:]:
            pid = int(line.split()[0])
            try:
                command = pathlib.Path(f"/proc/{pid}/cmdline").read_bytes()
            except OSError:  # A slice has ended.
                continue
            if b"harness.campaign.slurm.task" in command:
                os.kill(pid, signal.SIGKILL)

    def requeue(self, task):
        job = f"{self.array}_{task}"
        slurm("scontrol", "requeue", job)
        wait_for(lambda: queued(f"--jobs={job}", "--format=%T") == "PENDING")
        # Slurm holds a requeued job back for two minutes. It kills a job that
        # restarts in the second in which its old credential was revoked.
        slurm("scontrol", "update", f"JobId={job}", "StartTime=now+2")

    def test_an_array_ends_with_one_store_and_one_report(self):
        comment = "$(touch expanded) b"
        process = self.submit(
            "--slurm", "2", "--jobs", "2", "--seed", "7", "--strategy", "pct",
            "--runs", "100", *VIOLATES, "--sbatch",
            f"--hold '--comment={comment}'")
        self.assertEqual(
            sorted(queued("--array", "--format=%c %k").splitlines()),
            [f"{cpus} {comment}" for cpus in (1, 2, 2)])
        wait_for(lambda: "2 pending (JobHeldUser)" in self.progress())
        slurm("scontrol", "release", f"{self.array},{self.merge}")
        result = self.result(process, 1, ["done", "done"])
        self.assertEqual(result["runs"], 200)
        self.assertNotIn("merging here", self.progress())
        self.assertIn("--shard=2/2",
                      (self.submission / "task-2.log").read_text())
        self.assertEqual({run["jobs"] for run
                          in Store(self.store).runs().values()}, {2})
        self.assert_no_seed_repeats()

    def test_cancelled_killed_and_requeued_tasks_lose_nothing(self):
        process = self.submit("--slurm", "3", "--no-minimize", *ENDLESS,
                              *VIOLATES, "--seed", "7")
        stored = self.stored(1)
        slurm("scancel", f"{self.array}_1")
        stored |= self.stored(2)
        self.kill(2)
        stored |= self.stored(3)
        self.requeue(3)
        stored |= self.stored(3, stored)
        wait_for(lambda: Store(self.submission / "task-3").falls())
        slurm("scancel", f"{self.array}_3")
        result = self.result(process, 1,
                             ["interrupted", "killed", "interrupted"])
        self.assertEqual([task["attempts"] for task in result["tasks"]],
                         [1, 1, 2])
        self.assertEqual({record["kind"] for record
                          in Store(self.store).falls().values()}, {"schedule"})
        self.assert_kept(stored)
        self.assert_no_seed_repeats()

    def test_an_interrupt_cancels_running_and_pending_tasks(self):
        process = self.submit("--slurm", "2", *ENDLESS, "--sbatch",
                              f"--cpus-per-task={cluster.CPUS}")
        stored = self.stored(1)
        process.send_signal(signal.SIGINT)
        self.result(process, 3, ["interrupted", "not started"])
        self.assertEqual(queued(), "")
        self.assert_kept(stored)

    def test_the_next_campaign_merges_one_that_lost_every_process(self):
        process = self.submit("--slurm", "1", "--seed", "7", *ENDLESS)
        stored = self.stored(1)
        process.kill()
        slurm("scancel", self.merge)
        self.refused("still uses", "--slurm", "1", *SHORT)
        self.kill(1)
        wait_for(lambda: not queued())
        process = self.submit("--slurm", "1", "--seed", "7", *SHORT)
        self.result(process, 0, ["done"])
        self.assert_kept(stored)
        self.assert_no_seed_repeats()

    def test_a_refused_submission_is_one_line(self):
        self.refused("invalid partition", "--slurm", "1", *SHORT, "--sbatch",
                     "--partition=none")
        self.refused("Invalid job array", "--slurm", "5000", *SHORT)
        self.assertEqual(queued(), "")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", type=pathlib.Path, metavar="FILE",
                        help="a build of raftproof to use as it is")
    parser.add_argument("tests", nargs="*", help="only these tests")
    options = parser.parse_args()
    if not cluster.is_isolated():
        if os.geteuid():
            sys.exit("the Slurm test needs root")
        if subprocess.run((ROOT / "ci/setup", "--slurm"),
                          check=False).returncode:
            sys.exit(1)
        cluster.isolate(f"--program={options.program or built_program()}")
    ClusterTest.raftproof = options.program.resolve()
    with tempfile.TemporaryDirectory() as folder, \
            cluster.running(pathlib.Path(folder)) as log:
        result = unittest.main(argv=[sys.argv[0], "-v", *options.tests],
                               exit=False).result
        if not result.wasSuccessful():
            print(f"Slurm's log:\n{log.read_text()}")
    failed = len({test.id() for test, _ in result.failures + result.errors})
    print(f"{result.testsRun - failed} passed, {failed} failed")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    main()
