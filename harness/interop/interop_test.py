"""What ci/interop calls a failure, and what a difference that is known."""

import pathlib
import random
import struct
import tempfile
import types
import unittest

from harness.interop import log_damage, wire_differences, wire_frames
from harness.interop.interop_logs import (OLD_SUFFIX, UNRECORDED, Log, Tally,
                                          compare)
from harness.interop.log_histories import History


def log_with(steps):
    """A log whose history went through `steps`, names of its methods."""
    history = History(random.Random(1))
    for step in steps:
        getattr(history, step)()
    return Log(history, "folder", 0, 1000, 1, 1)


class CompareTest(unittest.TestCase):

    def setUp(self):
        self.tally = Tally()

    def compare(self, log, ours, etcds):
        return compare(log, ours, etcds, self.tally)

    def test_equal_views_are_good(self):
        log = log_with(["append"] * 3)
        seen = log.history.view().lines()
        self.assertEqual(self.compare(log, seen, seen), "")
        self.assertFalse(self.tally.differences)

    def test_a_lost_entry_is_a_failure_whoever_lost_it(self):
        log = log_with(["append"] * 3)
        seen = log.history.view().lines()
        self.assertIn("Raftproof reads", self.compare(log, seen[:-1], seen))
        self.assertIn("etcd reads", self.compare(log, seen, seen[:-1]))

    def test_an_old_log_behind_a_snapshot_is_known_of_etcd_only(self):
        log = log_with(["append"] * 3)
        history = log.history
        # A snapshot that ends within the log, which has another term there.
        history.snapshot = history.newest = (history.last - 1, 9)
        history.log = {}
        seen = log.history.view().lines()
        brought = log.history.view_of_etcd().lines()
        self.assertNotEqual(seen, brought)
        self.assertEqual(self.compare(log, seen, brought), "")
        self.assertEqual(self.tally.differences[OLD_SUFFIX], 1)
        self.assertIn("Raftproof reads", self.compare(log, brought, brought))

    def test_a_snapshot_without_a_record_is_known_of_etcd_only(self):
        log = log_with(["append"] * 3)
        log.history.newest = (1, 1)
        seen = log.history.view().lines()
        taken = log.history.view_of_etcd().lines()
        taken.insert(1, "unrecorded")
        self.assertEqual(self.compare(log, seen, taken), "")
        self.assertEqual(self.tally.differences[UNRECORDED], 1)
        self.assertIn("Raftproof reads", self.compare(log, taken, taken))

    def test_an_old_log_behind_an_unrecorded_snapshot_may_be_unread(self):
        log = log_with(["append"] * 3)
        history = log.history
        history.newest = (1, 1)
        history.written.append((history.last + 1, (1, 0)))
        seen = history.view().lines()
        brought = history.view_of_etcd().lines()
        brought.insert(1, "unrecorded")
        self.assertEqual(self.compare(log, seen, brought), "")
        self.assertEqual(self.tally.differences[OLD_SUFFIX], 1)
        self.assertEqual(self.compare(log, seen, brought[:-1]), "")
        self.assertEqual(self.tally.differences[OLD_SUFFIX], 1)
        self.assertIn("etcd reads", self.compare(log, seen, brought[:-2]))


class DamageTest(unittest.TestCase):

    def damage(self, seed):
        """Damages a log of one file with 50 frames of 16 bytes."""
        with tempfile.TemporaryDirectory() as folder:
            path = pathlib.Path(folder) / "0.wal"
            path.write_bytes((struct.pack("<Q", 8) + b"\x01" * 8) * 50)
            return log_damage.Damage(random.Random(seed), pathlib.Path(folder))

    def test_only_the_end_of_all_may_go_unnoticed(self):
        before = (("1", "9"), "intact")
        seen = set()
        for seed in range(300):
            damage = self.damage(seed)
            if not damage.changed:
                continue
            hidden = damage.to > 49 * 16
            seen.add(hidden)
            wrong = log_damage.judge(before, damage, ("1", "8"), "intact")
            self.assertEqual(wrong == "", hidden, damage.text)
            self.assertEqual(
                log_damage.judge(before, damage, ("1", "8"), "damaged"), "")
        self.assertEqual(seen, {True, False})

    def test_a_log_may_lose_what_a_snapshot_covers(self):
        before = (("1", "9", "8"), "intact")
        with tempfile.TemporaryDirectory() as folder:
            for name in ("0-0.wal", "1-5.wal"):
                frames = (struct.pack("<Q", 8) + b"\x01" * 8) * 50
                (pathlib.Path(folder) / name).write_bytes(frames)
            for seed in range(1000):
                damage = log_damage.Damage(random.Random(seed),
                                           pathlib.Path(folder))
                if damage.beginning:
                    break
                for path in damage.segments:
                    path.write_bytes(frames)
        self.assertTrue(damage.beginning)

        def judge(said, newest):
            return log_damage.judge(before, damage, said, "intact", newest)

        self.assertEqual(judge(("5", "9", "8"), 4), "")
        self.assertEqual(judge(("5", "9", "8"), 7), "")
        self.assertNotEqual(judge(("5", "9", "8"), 3), "")
        self.assertNotEqual(judge(("5", "8", "8"), 7), "")
        damage.beginning = False  # A gap, which ends at 5.
        self.assertEqual(judge(("5", "9", "8"), 5), "")
        self.assertNotEqual(judge(("5", "9", "8"), 4), "")


def recorded(asked, answered):
    """A connection from 1 to 2 whose bytes came one by one."""
    connection = types.SimpleNamespace(source=1, target=2)
    connection.asked = [(place, b"%c" % byte)
                        for place, byte in enumerate(asked)]
    connection.answered = [(place, b"%c" % byte)
                           for place, byte in enumerate(answered)]
    return connection


class WireTest(unittest.TestCase):

    def frames(self, path, body):
        chunks = b"".join(b"1\r\n%c\r\n" % byte for byte in body)
        frames, heads = wire_frames.read([recorded(
            b"GET /raft/stream/" + path + b"/1 HTTP/1.1\r\n"
            b"X-Raft-To: 2\r\n\r\n",
            b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + chunks)])
        self.assertIn(("GET /raft/stream/" + path.decode() + " HTTP/1.1",
                       "x-raft-to"), heads)
        return frames

    def test_frames_are_read_out_of_streams_wherever_they_are_cut(self):
        heartbeat = bytes((8, 8, 16, 1, 24, 2, 32, 5, 64, 0xac, 2))
        frames = self.frames(b"message", struct.pack(">Q", 11) + heartbeat)
        self.assertEqual([(frame.source, frame.target, frame.kind, frame.fields)
                          for frame in frames],
                         [(2, 1, "Heartbeat",
                           {"to": 1, "from": 2, "term": 5, "commit": 300})])
        entries = (b"\1" + struct.pack(">QQ", 1, 2) + b"xx"
                   + struct.pack(">Q", 7))
        frames = self.frames(b"msgapp", b"\0" + entries + entries[:9])
        self.assertEqual([(frame.kind, frame.fields) for frame in frames],
                         [("beat", {}), ("entries", {"entries": 1,
                                                     "commit": 7})])

    def test_each_byte_has_the_time_of_its_piece(self):
        stream = wire_frames.Bytes([(10, b"ab"), (20, b""), (30, b"c"),
                                    (40, b"de")])
        self.assertEqual([(stream.take(1), stream.time()) for _ in range(5)],
                         [(b"a", 10), (b"b", 10), (b"c", 30), (b"d", 40),
                          (b"e", 40)])

    def test_what_differs_needs_its_row_and_a_row_what_differs(self):
        table = wire_differences.DIFFERENCES
        self.addCleanup(setattr, wire_differences, "DIFFERENCES", table)
        row = (wire_differences.OURS, "a.", "it is better")
        wire_differences.DIFFERENCES = (row,)
        compare_ = wire_differences.compare
        self.assertEqual(compare_({"x"}, {"x", "a1", "a2"}), ([], {row: 2}))
        self.assertEqual(compare_({"x"}, {"a1"})[0], ["only raftexample: x"])
        self.assertEqual(compare_({"a1"}, set())[0],
                         ["only raftexample: a1",
                          "known difference not seen: only kv_server: a."])


unittest.main()
