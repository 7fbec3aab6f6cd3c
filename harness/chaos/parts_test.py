#!/usr/bin/env python3
"""The parts of chaos, each without a cluster."""

import collections
import contextlib
import itertools
import json
import os
import pathlib
import socket
import tempfile
import threading
import time
import unittest
import xml.etree.ElementTree as xml

from harness.chaos import chaos, leftovers, messages
from harness.chaos.faults import FAULTS
from harness.chaos.history import History
from harness.chaos.page import write_page
from harness.chaos.ports import Ports
from harness.chaos.proxies import Proxies
from harness.chaos.report import (POWER_LOSSES_ENOUGH, untested, write_json,
                                  write_junit)
from harness.chaos.schedule import CALM, steps
from harness.chaos.trial import Result, faults_of, members_of
from harness.chaos.values import name_of, value_of

HEAD = b"GET /raft/stream HTTP/1.1\r\nX-Server-From: 2\r\n\r\n"


class ScheduleTest(unittest.TestCase):

    WEIGHTS = {name: fault.weight for name, fault in FAULTS.items()}

    def first(self, seed, count):
        return list(itertools.islice(steps(seed, self.WEIGHTS), count))

    def test_it_follows_from_its_seed(self):
        self.assertEqual(self.first(7, 50), self.first(7, 50))
        self.assertNotEqual(self.first(7, 50), self.first(8, 50))

    def test_every_fault_comes(self):
        seen = {step.fault for step in self.first(1, 1000)}
        self.assertEqual(seen, {CALM, *FAULTS})


class OptionsTest(unittest.TestCase):

    def test_faults_are_named_or_left_out(self):
        self.assertEqual(chaos.fault_names("kill,cut"), ["kill", "cut"])
        self.assertEqual(chaos.fault_names("-disk"),
                         [name for name in FAULTS if name != "disk"])
        with self.assertRaisesRegex(Exception, "unknown fault 'fire'"):
            chaos.fault_names("kill,fire")

    def test_a_subject_has_the_faults_that_it_survives(self):
        options = chaos.parse(["a", "b", "--subject", "mixed", "--faults",
                               "cut,replace"])
        self.assertEqual(options.faults, ["cut"])
        self.assertEqual(options.unsupported, ["replace"])

    def test_every_fourth_trial_has_leases_and_five_members(self):
        options = chaos.parse(["a", "b"])
        self.assertEqual([seed for seed in range(8)
                          if "lease" in faults_of(options, seed)], [2, 6])
        self.assertEqual([members_of(options, seed) for seed in (1, 2)], [3, 5])
        self.assertIn("--members 5", chaos.again(options, 2))

    def test_every_fourth_trial_has_tls_and_no_fault_that_reads_messages(self):
        options = chaos.parse(["a", "b"])
        self.assertEqual([seed for seed in range(8)
                          if "renew" in faults_of(options, seed)], [3, 7])
        self.assertEqual([seed for seed in range(8)
                          if "cut" not in faults_of(options, seed)], [3, 7])
        options = chaos.parse(["a", "b", "--faults", "renew,kill"])
        self.assertEqual(faults_of(options, 0), ["renew", "kill"])

    def test_a_short_list_of_faults_has_leases_in_every_trial(self):
        options = chaos.parse(["a", "b", "--faults", "lease,kill", "--members",
                               "3"])
        self.assertEqual(faults_of(options, 1), ["lease", "kill"])
        self.assertEqual(members_of(options, 1), 3)

    def test_a_trial_can_be_repeated_as_it_says(self):
        options = chaos.parse(["a", "b", "--for", "1h", "--trial", "5m",
                               "--faults", "kill", "--build", "tsan"])
        command = chaos.again(options, 5).split()
        self.assertEqual(command.pop(0), "ci/chaos")
        repeated = chaos.parse(["a", "b", *command])
        self.assertEqual(repeated.seed, 5)
        self.assertEqual(repeated.faults, ["kill"])
        self.assertEqual(repeated.round_seconds, 300)
        self.assertEqual(repeated.build, "tsan")


class ValuesTest(unittest.TestCase):

    def test_a_value_names_who_wrote_it(self):
        for name in ("1.1", "3.17", "12.400"):
            self.assertEqual(name_of(value_of(name)), name)
        for bad in (b"", b"1.1", b"1.1.y", value_of("1.3") + b"x", b"\xff"):
            with self.assertRaises(AssertionError):
                name_of(bad)


class MessagesTest(unittest.TestCase):

    def test_a_message_is_known_by_its_kind_and_its_ends(self):
        vote = messages.VOTE_ANSWER
        said = bytes.fromhex("0000000000000009 0806 1001 1802 20ac02")
        self.assertEqual(messages.message(vote, 2, 1, term=300), said[8:])
        self.assertEqual(messages.term_in(said, vote, 2, 1), 300)
        self.assertIsNone(messages.term_in(said[:-1], vote, 2, 1))
        self.assertIsNone(messages.term_in(said, vote, 1, 2))
        self.assertIsNone(messages.term_in(said, messages.SNAPSHOT, 2, 1))


class HistoryTest(unittest.TestCase):

    def test_who_never_had_an_answer_goes_on_under_another_name(self):
        history = History()
        for state in ("ok", "unknown", "ok", "ok"):
            history.record(1, 0, "w", history.begin(), state, argument="1.1")
        names = [one["p"] for one in history.operations]
        self.assertEqual(names[0], names[1])
        self.assertNotEqual(names[1], names[2])
        self.assertEqual(names[2], names[3])
        ends = [one["t1"] for one in history.operations]
        self.assertEqual([end is None for end in ends],
                         [False, True, False, False])


class PortsTest(unittest.TestCase):

    def test_a_port_is_kept_for_who_comes_back_to_it(self):
        ports = Ports()
        self.addCleanup(ports.close)
        address = "127.0.0.1", ports.take()
        for _ in range(2):  # create_server sets SO_REUSEADDR.
            socket.create_server(address).close()
        with socket.socket() as other, self.assertRaises(OSError):
            other.bind(address)


class ProxiesTest(unittest.TestCase):
    """Member 2 dials member 1, which says back what it hears, in capitals."""

    def setUp(self):
        self.proxies = Proxies()
        self.addCleanup(self.proxies.close)
        listener = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(listener.close)
        ports = Ports()
        self.addCleanup(ports.close)
        port = ports.take()
        self.proxies.add(1, port, listener.getsockname()[1])
        self.proxies.names["2"] = 2
        threading.Thread(target=self.serve, args=(listener,),
                         daemon=True).start()
        self.client = socket.create_connection(("127.0.0.1", port), timeout=10)
        self.addCleanup(self.client.close)
        self.client.sendall(HEAD)
        self.assertEqual(self.hear(len(HEAD)), HEAD.upper())

    @staticmethod
    def serve(listener):
        called, _ = listener.accept()
        with called, contextlib.suppress(ConnectionResetError):
            while said := called.recv(1000):
                called.sendall(said.upper())

    def hear(self, count):
        heard = b""
        while len(heard) < count:
            heard += self.client.recv(1000)
        return heard

    def echo_seconds(self):
        began = time.monotonic()
        self.client.sendall(b"abc")
        self.assertEqual(self.hear(3), b"ABC")
        return time.monotonic() - began

    def test_what_is_cut_comes_when_the_cut_is_over(self):
        for pair in ((2, 1), (1, 2)):
            self.proxies.links[pair].cut = True
            self.client.sendall(b"abc")
            self.client.settimeout(0.3)
            with self.assertRaises(TimeoutError):
                self.client.recv(1)
            self.client.settimeout(10)
            self.proxies.heal()
            self.assertEqual(self.hear(3), b"ABC")

    def test_a_slow_link_takes_its_time(self):
        self.proxies.links[2, 1].speed = 10
        self.assertGreaterEqual(self.echo_seconds(), 0.3)
        self.proxies.heal()
        self.assertLess(self.echo_seconds(), 5)

    def test_a_slow_close_is_silence_and_then_an_end(self):
        self.proxies.links[1, 2].lingers = True
        self.proxies.hang_up(1)
        self.client.settimeout(0.3)
        with self.assertRaises(TimeoutError):
            self.client.recv(1)
        self.client.settimeout(10)
        self.proxies.heal()
        self.assertEqual(self.client.recv(1), b"")

    def test_a_reset_is_an_error(self):
        self.proxies.reset(2)
        with self.assertRaises(ConnectionResetError):
            self.client.recv(1)


class LeftoversTest(unittest.TestCase):

    def test_a_hole_is_no_torn_record(self):
        with tempfile.TemporaryDirectory(
                dir=os.environ.get("TEST_TMPDIR")) as directory:
            file = pathlib.Path(directory, "x.broken")
            file.write_bytes(b"\0" * 112 + b"record")
            self.assertEqual(leftovers.kind(file, 400), "holes")
            file.write_bytes(b"rec" + b"\0" * 200)
            self.assertEqual(leftovers.kind(file, 400), "torn records")


class ReportTest(unittest.TestCase):

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(scratch.cleanup)
        self.file = pathlib.Path(scratch.name, "report")
        numbers = collections.Counter(
            {"kill -9": 3}), collections.Counter({("r", "ok"): 2})
        self.results = [
            Result(seed, seconds=10, fell=fell, faults=collections.Counter(),
                   kills=numbers[0], leftovers=collections.Counter(),
                   calls=numbers[1], events=[(1.0, "kill <1>")], answers=[2.0])
            for seed, fell in ((7, ""), (8, "two & two"))]

    def test_machines_read_what_fell(self):
        write_json(self.results, self.file)
        numbers = json.loads(self.file.read_text())
        self.assertEqual(numbers["kills"], {"kill -9": 6})
        self.assertEqual(numbers["fell"], [{"seed": 8, "what": "two & two"}])
        write_junit(self.results, self.file, lambda seed: f"again {seed}")
        suite = xml.parse(self.file).getroot()
        self.assertEqual(suite.get("failures"), "1")
        self.assertIn("again 8", suite.find(".//failure").text)

    def test_a_disk_that_forgets_too_little_is_named(self):
        self.assertEqual(untested(self.results), [])
        self.results[0].kills = collections.Counter(
            {"power losses": POWER_LOSSES_ENOUGH})
        self.results[0].leftovers = collections.Counter({"holes": 1})
        self.assertEqual(untested(self.results),
                         ["torn records", "missing names"])

    def test_the_page_needs_nothing_else(self):
        write_page(self.results, self.file, "one fell",
                   lambda seed: f"again {seed}")
        text = self.file.read_text()
        self.assertIn("two &amp; two", text)
        self.assertIn("kill &lt;1&gt;", text)
        self.assertNotIn("http", text)
        self.assertLess(text.index("Seed 8"), text.index("Seed 7"))
        self.assertEqual(text.count('class="mark"'), 2)

    def test_the_page_fails_if_the_disk_forgets_too_little(self):
        passed = self.results[:1]
        write_page(passed, self.file, "", str)
        self.assertNotIn("Failed", self.file.read_text())
        passed[0].kills = collections.Counter(
            {"power losses": POWER_LOSSES_ENOUGH})
        write_page(passed, self.file, "", str)
        self.assertIn('"verdict"><span class="badge red">Failed',
                      self.file.read_text())


if __name__ == "__main__":
    unittest.main()
