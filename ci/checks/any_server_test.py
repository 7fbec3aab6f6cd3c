"""Tests `ci/chaos --server` on the shipped descriptions, and on known bugs.

It runs as `ci/nightly --only servers`.
"""

import json
import os
import pathlib
import random
import subprocess
import tempfile
import unittest

from ci.checks.released_adapters_test import unpack_debian_13
from ci.checks.toolchains import scratch
from harness.chaos.supervised import disk_faults_test
from harness.chaos.supervised.description import SHIPPED, shipped_names
from harness.support.paths import ROOT

MUTANTS = (
    "kv_reads_are_stale",
    "kv_acknowledges_unknown_writes",
    "kv_calls_what_may_happen_refused",
    "node_answers_before_it_syncs",
)
NO_DISK_FAULTS = "cut,oneway,delay,reset,stall,pause,kill"
# Installing these would start services.
UNPACKED = """go-dqlite libdqlite0 libraft2 postgresql-15 libzookeeper-java libslf4j-java
    libdropwizard-metrics-java libsnappy-java libcommons-io-java""".split()
SHORT = "--trial", "10s", "--clients", 2
OUT = ROOT / "out/servers"
LOST = "a read misses an acknowledged write"


def chaos(*arguments, path=""):
    return subprocess.run(
        [ROOT / "ci/chaos", *map(str, arguments)],
        env=os.environ | {"PATH": path + os.environ["PATH"]},
        check=False,
        text=True,
        stdout=subprocess.PIPE,
    )


class AnyServer(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        scratch.call(ROOT, "ci/setup", "--servers")
        folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        scratch.call(folder, "apt-get", "download", *UNPACKED)
        for package in folder.glob("*.deb"):
            scratch.call(folder, "dpkg-deb", "--extract", package, ".")
        os.environ["JAVA_LIBRARIES"] = f"{folder}/usr/share/java"
        scratch.install_from_conda(folder / "conda", "consul=1.7.3", "seaweedfs=4.18")
        cls.path = f"{folder}/conda/bin:{folder}/usr/bin:{folder}/usr/lib/postgresql/15/bin:"

    def expect(self, code, server, *arguments, path=""):
        out = OUT / pathlib.Path(server).stem
        done = chaos("--server", server, "--out", out, *arguments, path=path + self.path)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def test_correct_servers_pass_and_repeat_with_fresh_seeds(self):
        seed = random.randrange(10**6)
        for name, runs in ("kv_server", 30), ("kv_server_tls", 3), ("etcd", 10):
            with self.subTest(name):
                self.expect(0, name, "--seed", seed, "--runs", runs, "--repeat-every", 1)

    def test_other_servers_serve_and_repeat(self):
        for name in "dqlite", "postgres":
            with self.subTest(name):
                self.expect(0, name, "--seed", 1, "--runs", 10, "--repeat-every", 1, *SHORT)

    def test_short_trials_of_larger_servers_serve_and_repeat(self):
        trials = "--seed", 1, "--runs", 10, "--repeat-every", 1, "--trial", "4s", "--clients", 1
        self.expect(0, "seaweedfs", *trials)
        for name, error in (
            ("zookeeper", "No snapshot found, but there are log entries"),
            ("consul", "uuid string is wrong length"),
        ):
            with self.subTest(name):
                output = self.expect(1, name, *trials, "--no-minimize")
                self.assertIn("trials that ran twice with equal bytes: 10", output)
                timelines = (OUT / name).glob("*/timeline.txt")
                self.assertTrue(any(error in path.read_text() for path in timelines))

    def test_each_check_fails_on_erased_data_and_passes_without(self):
        for name in shipped_names():
            with self.subTest(name):
                trial = "--seed", 1, "--runs", 1, "--clients", 1, "--trial", "4s"
                output = self.expect(1, name, *trial, "--faults", "wipe", "--no-minimize")
                self.assertIn("the history is not linearizable", output)
                trace = json.loads((OUT / name / "1/trace.json").read_text())
                harmless = OUT / name / "no-faults.json"
                harmless.write_text(json.dumps(trace | {"faults": [], "journal_sha256": ""}))
                self.expect(0, name, "--replay", harmless)

    def test_a_search_finds_and_minimizes_the_mutant_of_each_fault_of_the_disk(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        correct = folder / "correct.py"
        correct.write_text(disk_faults_test.description("none"))
        for kind, (bug, message) in disk_faults_test.MUTANTS.items():
            with self.subTest(kind):
                mutant = folder / f"{bug}.py"
                mutant.write_text(disk_faults_test.description(bug))
                search = "--members", 1, "--faults", kind, "--seed", 1, "--runs", 10, *SHORT
                self.assertIn(message, self.expect(1, mutant, *search, "--until-fall"))
                self.expect(0, correct, *search)

    def test_pysyncobj_returns_a_wrong_count_without_power_cuts(self):
        # Another violation may come first.
        search = "--seed", 1, "--faults", NO_DISK_FAULTS, "--runs", 60, "--no-minimize"
        self.assertIn("CONFLICT increment", self.expect(1, "pysyncobj", *search))

    def test_nats_loses_writes_unless_it_always_syncs(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        path = f"{unpack_debian_13(folder, ('nats-server',))}/sbin:"
        replay = "--replay", ROOT / "corpus/servers/nats-lost-write.json"
        self.assertIn(LOST, self.expect(1, "nats", *replay, path=path))
        always = folder / "nats_always.py"
        always.write_text(
            (SHIPPED / "nats.py").read_text().replace('"."', '".", sync_interval: always')
        )
        self.expect(0, always, *replay, "--runs", 10, path=path)

    def test_a_campaign_finds_a_violation_and_confirms_its_fix(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        correct = (SHIPPED / "kv_server.py").read_text()
        stale = correct.replace('"GET", f"/-/kv/{key}"', '"GET", f"/-/kv/{key}?level=stale"')
        for text, code, result in (stale, 1, "CONFLICT"), (correct, 0, "does not reproduce"):
            (folder / "mine.py").write_text(text)
            done = subprocess.run(
                [ROOT / "ci/campaign", "--server", "mine.py", "--store", "store", "--faults", "cut"]
                + ["--seed", "1", "--runs", "4", "--for", "10m"],
                cwd=folder,
                check=False,
                text=True,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
            )
            self.assertEqual(done.returncode, code, done.stdout)
            self.assertIn(result, done.stdout)

    def test_mutants_of_kv_server_are_found(self):
        done = chaos("--bugs", ",".join(MUTANTS), "--for", "5m")
        print(done.stdout)
        self.assertEqual(done.returncode, 0)


if __name__ == "__main__":
    scratch.main()
