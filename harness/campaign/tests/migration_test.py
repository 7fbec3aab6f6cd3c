"""Violations that release 0.3.0 stored stay known under their stable keys."""

import contextlib
import itertools
import json
import os
import pathlib
import re
import shutil
import tempfile
import unittest
from unittest import mock

from harness.campaign import falls, migration, records, runs
from harness.campaign.commands import trace_command
from harness.campaign.engines import fuzzers
from harness.campaign.keys import forms_030, messages, messages_030
from harness.campaign.keys.signatures_030 import upgraded
from harness.campaign.merge import merge
from harness.campaign.report import overview, sarif
from harness.campaign.store import Store
from harness.support.paths import ROOT

FIXTURE = ROOT / "corpus/compat/0.3.0/campaign/store.tar.gz"
EXAMPLES = pathlib.Path(__file__).with_name("signatures_030.txt")
MEMBERS = "membership_agrees: node # has at index # voters {} outgoing [] " + (
    "learners []: it goes by another membership"
)


def examples():
    """Pairs of a signature of 0.3.0 and the signature that replaces it."""
    lines = EXAMPLES.read_text().splitlines()
    return [line.split("\t")[::-1] for line in lines if line[0] != "#"]


def files_of(store):
    return {
        str(path.relative_to(store)): path.read_bytes()
        for path in store.glob("falls/**/[!.]*")
        if path.is_file()
    }


class Signatures(unittest.TestCase):
    def test_every_example_maps_to_its_key_and_stays_there(self):
        for old, new in examples():
            self.assertEqual(upgraded(old), new)
            self.assertEqual(upgraded(new), new)

    def test_every_form_has_an_example(self):
        found = {re.sub(r"Msg\w+", "@", new) for _, new in examples()}
        for invariant, forms in forms_030.FORMS.items():
            for key in forms.values():
                self.assertIn(f"{invariant}: {key}", found)

    def test_every_message_of_the_library_maps_to_its_key(self):
        for key, message in messages_030.MESSAGES.items():
            if "_fuzz-" in key:
                continue
            text = re.sub(r"\{[^}]*\}|\d+", "#", message)
            for old in (f"node #: {text}", f"{text}, thrown to the view"):
                new = re.sub(r"Msg\w*\+", "", upgraded(f"no_panic: {old}"))
                self.assertEqual(new, f"no_panic: {key.partition('/')[0]}")

    def test_a_fuzzer_crash_without_a_stack_keeps_its_identity(self):
        reworded = {"log_fuzz-6": "entry {} has the wrong term"}
        with mock.patch.object(messages, "current_table", lambda: reworded):
            now = fuzzers.signature_of(
                "log_fuzz", "log_fuzz: entry 7 has the wrong term\n"
            )
        self.assertEqual(now, "log_fuzz: deadly < log_fuzz-6")
        self.assertEqual(
            upgraded("log_fuzz: deadly < an entry has another term"), now
        )

    def test_signatures_without_a_message_stay(self):
        for signature in (
            "wire_fuzz: heap-use-after-free < raft::wire::Decode < raft::Read",
            "wire_fuzz: timeout",
            "died: SIGABRT: ",
        ):
            self.assertEqual(upgraded(signature), signature)


class Stores(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory())
        )
        self.enterContext(mock.patch.object(os, "fsync"))

    def unpacked(self, name):
        shutil.unpack_archive(FIXTURE, self.folder / name)
        return self.folder / name

    def add_old(self, store, voters, time, times, passed_at=None):
        """Writes a reported violation as 0.3.0 did."""
        record = falls.fall(
            MEMBERS.format(voters), kind="schedule", inside_atlas=True
        )
        name = falls.name_of(record["signature"])
        build = {"sum": f"build{time}", "commit": "c"}
        record["sightings"]["night"] = falls.sighting(
            time, "swarm", 1, build, f"replay falls/{name}/x", voters, times
        )
        record["told"]["night"] = time
        if passed_at:
            fixed = {"sum": "fixed", "commit": "c2"}
            record = falls.replayed(record, fixed, passed_at, False)
        records.write(store / f"falls/{name}.json", record)
        data = voters.encode()
        path = store / f"falls/{name}/00000001-{records.digest(data)}"
        records.write_whole(path, data)

    def test_the_store_of_030_stays_known_and_loses_nothing(self):
        path = self.unpacked("store")
        old = {p.stem: records.read(p) for p in path.glob("falls/*.json")}
        kept = {
            n: data for n, data in files_of(path).items() if ".json" not in n
        }
        store = Store(path)
        self.assertEqual(
            [record["signature"] for record in store.falls().values()],
            [
                "acknowledged_writes_survive: missing_on_leader",
                "match_is_durable: not_durable",
                "no_impossible: MsgHeartbeat+possibility-12+possibility-19",
            ],
        )
        for old_name, before in old.items():
            name, record = trace_command.find(store, old_name)
            self.assertEqual(falls.state(record), falls.KNOWN)
            for fact in (falls.times, falls.first, falls.last, falls.sample):
                self.assertEqual(fact(record), fact(before))
            kept = {n.replace(old_name, name): data for n, data in kept.items()}
            row = overview.row_of_fall(store, name, record, [])
            prints = sarif.result_of(row)["partialFingerprints"]
            self.assertEqual(prints["signature/v1"], old_name)
        now = {
            n: data for n, data in files_of(path).items() if ".json" not in n
        }
        self.assertEqual(now, kept)
        self.assertEqual(len(list(path.glob("falls/*"))), 6)

    def test_merging_a_store_of_030_gives_the_same_and_leaves_it_alone(self):
        other, ours = self.unpacked("other"), Store(self.unpacked("ours"))
        before, migrated = files_of(other), files_of(ours.path)
        for store in (ours, Store(self.folder / "empty")):
            for _ in range(2):
                merge(store, other)
                self.assertEqual(files_of(store.path), migrated)
        self.assertEqual(files_of(other), before)
        self.assertEqual((other / "format").read_text().split()[1], "1")

    def test_campaigns_get_every_key_of_today(self):
        begin = {"is": "begin", "began": 0, "offered": [], "ci_run": ""}
        today = runs.fold([begin | {"until_violation": False}])
        merged = Store(self.folder / "merged")
        merge(merged, self.unpacked("other"))
        for store in Store(self.unpacked("store")), merged:
            (run,) = store.runs().values()
            self.assertLessEqual(today.keys(), run.keys())
            self.assertLessEqual({*runs.COUNTS}, run["engines"]["swarm"].keys())
            self.assertTrue(run["searched"])
            self.assertEqual(run["backends"]["simulator"]["could"], run["could"])

    def test_a_store_is_migrated_once(self):
        path = self.unpacked("store")
        with mock.patch.object(migration, "migrate", wraps=migration.migrate) as migrate:
            Store(path)
            Store(path)
        migrate.assert_called_once()

    def test_signatures_that_share_a_key_keep_their_counts_and_traces(self):
        for name in ("store", "other"):
            path = self.unpacked(name)
            for count in range(1, 7):
                self.add_old(path, str(["#"] * count), time=count, times=10)
        store = Store(self.folder / "store")
        name, record = trace_command.find(store, "membership_agrees")
        self.assertEqual(len(store.exhibits(name)), 6)
        self.assertIn(f"falls/{name}/", falls.sample(record)["command"])
        merge(store, self.folder / "other")
        self.assertEqual(store.falls()[name], record)
        self.assertEqual(falls.times_in(record, "night"), 60)

    def test_a_violation_is_fixed_only_if_all_its_signatures_were(self):
        for passed_at, state in ((None, falls.KNOWN), (6, falls.FIXED)):
            path = self.unpacked(state)
            self.add_old(path, "[#]", time=1, times=1, passed_at=5)
            self.add_old(path, "[#, #]", 2 if passed_at else 9, 1, passed_at)
            _, record = trace_command.find(Store(path), "membership_agrees")
            self.assertEqual(falls.state(record), state)

    def test_a_damaged_record_of_the_new_name_is_set_aside(self):
        path = self.unpacked("store")
        name = falls.name_of("match_is_durable: not_durable")
        (path / f"falls/{name}.json").write_text(json.dumps({"cut": 1}))
        store = Store(path, say=lambda _: None)
        self.assertEqual(falls.times(store.falls()[name]), 3)
        self.assertEqual(len(list(path.glob("damaged/*"))), 1)

    def test_the_next_start_finishes_a_migration_that_was_killed(self):
        def prepared(name):
            path = self.unpacked(name)
            self.add_old(path, "[#]", time=1, times=1, passed_at=5)
            self.add_old(path, "[#, #]", time=2, times=2)
            return path

        expected = files_of(Store(prepared("whole")).path)
        for steps in itertools.count():
            path = prepared(f"killed{steps}")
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
