"""The stores of earlier releases are converted whole, and once."""

import contextlib
import itertools
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest
from unittest import mock

from harness.campaign import falls, migration, records, runs, seeds
from harness.campaign.engines import fuzzers, message_keys
from harness.campaign.merge import merge
from harness.campaign.report import overview, sarif
from harness.campaign.store import Store
from harness.campaign.tests import fake_raftproof, old_stores, stored
from harness.support.paths import ROOT

FIXTURES = sorted(ROOT.glob("corpus/compat/*/*/store.tar.gz"))
TODAY = "log_matching: of # and #"  # The signature that the fake program reports.


def files_of(store, pattern="[fms]*/**/[!.]*"):
    return {str(path.relative_to(store)): path.read_bytes() for path in store.glob(pattern) if path.is_file()}


class MigrationTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.store = self.folder / "store"
        self.enterContext(mock.patch.object(os, "fsync"))

    def unpacked(self, name, fixture=FIXTURES[0]):
        shutil.rmtree(self.folder / name, ignore_errors=True)
        shutil.unpack_archive(fixture, self.folder / name)
        return self.folder / name

    def call(self, code, *words, **options):
        program = fake_raftproof.write(self.folder / "program", every=10**9, **options)
        done = subprocess.run((ROOT / "ci/campaign", *words, "--store", self.store, "--program", program),
                              text=True, capture_output=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def test_every_trace_and_count_of_each_release_stays(self):
        self.assertGreaterEqual(len(FIXTURES), 8)
        for fixture in FIXTURES:
            path = self.unpacked("store", fixture)
            old = {one.stem: records.read(one) for one in path.glob("falls/*.json")}
            traces = files_of(path, "falls/*/*")
            view = overview.overview(Store(path))
            self.assertEqual(files_of(path, "falls/*/*"), traces)
            self.assertEqual({row["name"]: row["times"] for row in view["falls"]}, {
                name: sum(row["times"] for row in one["sightings"].values()) for name, one in old.items()})

    def test_a_merge_gives_the_same_and_leaves_the_old_store_alone(self):
        for fixture in FIXTURES:
            other, ours = self.unpacked("other", fixture), Store(self.unpacked("ours", fixture))
            before, migrated = files_of(other, "**/*"), files_of(ours.path)
            shutil.rmtree(self.store, ignore_errors=True)
            for store in ours, Store(self.store), ours:
                merge(store, other)
                self.assertEqual(files_of(store.path), migrated)
            self.assertEqual(files_of(other, "**/*"), before)

    def test_report_and_trace_write_nothing(self):
        before = files_of(self.unpacked("store"), "**/*")
        self.call(1, "report", "--out", self.folder / "report")
        with mock.patch.object(fake_raftproof, "PROGRAM", fake_raftproof.PROGRAM.replace('"seed: "', '"format: "')):
            self.call(0, "trace", "match_is", "--out", self.folder / "report")
        self.assertEqual(files_of(self.store, "**/*"), before)

    def test_campaigns_get_every_key_of_today_and_their_seeds_stay_taken(self):
        today = runs.fold([{"is": "begin", "began": 0, "offered": [], "ci_run": "", "states": {}, "failing": []}])
        for fixture in FIXTURES:
            for run in (store := Store(self.unpacked("store", fixture))).runs().values():
                self.assertLessEqual(today.keys(), run.keys())
                first = seeds.take_block(store, run["start"], run["shard"][0])
                self.assertTrue(all(end <= first for _, end in run["seeds"]), fixture)

    def test_a_store_is_migrated_once(self):
        path = self.unpacked("store")
        with mock.patch.object(migration, "migrate", wraps=migration.migrate) as migrate:
            Store(path)
            Store(path)
        migrate.assert_called_once()

    def test_old_traces_get_their_signature_from_a_replay_and_stay_known(self):
        for number, signature in enumerate(("log_matching: node # differs", "log_matching: node # has another term")):
            old_stores.add(self.store, old_stores.record(signature, times=10), b"seed: %d\nbug: log_matching\n" % number)
        self.assertIn("Failed: 1 known violation", self.call(1, "--runs=1", bug="log_matching"))
        (row,) = overview.overview(Store(self.store))["falls"]
        self.assertEqual((row["signature"], row["times"]), (TODAY, 20))
        old_name = falls.name_of("log_matching: node # differs")
        self.assertEqual(sarif.result_of(row)["partialFingerprints"]["signature/v1"], old_name)
        self.assertIn(row["name"], self.call(0, "trace", old_name, bug="log_matching"))

    def test_the_traces_of_a_fixed_violation_are_marked(self):
        old_stores.add(self.store, old_stores.record("fixed: a", passed_at=2), b"1")
        old_stores.add(self.store, old_stores.record("returned: a", time=3, passed_at=2), b"1")
        old_stores.add(self.store, old_stores.record("returned: a", time=3, passed_at=2), b"2", ending="-era1.textproto")
        old_stores.add(self.store, old_stores.record("fixed: a (2)", time=5), b"2")
        store = Store(self.store)
        self.assertEqual({one["signature"]: {trace.path.read_bytes(): trace.is_marked for trace in stored.traces(store, name)}
                          for name, one in stored.violations(store).items()},
                         dict.fromkeys(("fixed: a", "returned: a"), {b"1": True, b"2": False}))

    def test_a_propertys_command_and_unsorted_files_become_traces(self):
        old_stores.add(self.store, old_stores.record("A.B: //a:b", kind="property", command="bazel test //a:b"))
        records.write_whole(self.store / "unsorted/wire_fuzz" / records.digest("input"), "input")
        records.write_whole(self.store / "unsorted/schedules" / records.digest("trace"), "trace")
        store = Store(self.store)
        self.assertEqual({(one["kind"], path.suffix, path.read_text()) for name, one in stored.violations(store).items()
                          for path in stored.files(store, name)},
                         {("property", ".seed", "bazel test //a:b\n"), ("input", "", "input"),
                          ("schedule", ".textproto", "trace")})

    def test_a_record_does_not_grow_with_the_campaigns_that_saw_it(self):
        old = old_stores.record("x: a")
        for night in range(1000):
            old["sightings"] |= old_stores.record("x: a", f"night {night}", night)["sightings"]
        old_stores.add(self.store, old, b"1")
        (path,) = Store(self.store).path.glob("falls/*.json")
        self.assertLess(path.stat().st_size, 1000)

    def test_a_fuzzer_crash_without_a_stack_keeps_its_key_when_its_message_is_reworded(self):
        with mock.patch.object(message_keys, "current_table", lambda: {"log_fuzz-6": "entry {} has the wrong term"}):
            self.assertEqual(fuzzers.signature_of("log_fuzz", "log_fuzz: entry 7 has the wrong term\n"),
                             "log_fuzz: deadly < log_fuzz-6")

    def test_the_next_start_finishes_a_migration_that_was_killed(self):
        def prepared(name):
            path = self.unpacked(name)
            old_stores.add(path, old_stores.record("x: a", passed_at=5), b"1")
            old_stores.add(path, old_stores.record("x: a (2)", time=6, times=2), b"2")
            records.write_whole(path / "unsorted/wire_fuzz" / records.digest("input"), "input")
            return path

        expected = files_of(Store(prepared("whole")).path)
        for steps in itertools.count():
            path = prepared("killed")
            killed = killed_after(steps, lambda path=path: Store(path))
            self.assertEqual(files_of(Store(path).path), expected, steps)
            if not killed:
                break
        self.assertGreater(steps, 25)


class Killed(BaseException):
    pass


def killed_after(steps, work):
    """Stops `work` before a change of a directory. Returns whether it did."""
    counter = itertools.count()

    def counted(function):
        def call(*arguments, **options):
            if next(counter) >= steps:
                raise Killed
            return function(*arguments, **options)

        return call

    with contextlib.ExitStack() as stack:
        for name in ("replace", "unlink", "rmdir", "mkdir"):
            patch = mock.patch.object(os, name, counted(getattr(os, name)))
            stack.enter_context(patch)
        try:
            work()
        except Killed:
            return True
    return False


if __name__ == "__main__":
    unittest.main()
