#!/usr/bin/env python3
"""The parts of chaos, each without a cluster."""

import contextlib
import io
import itertools
import os
import pathlib
import socket
import tempfile
import threading
import unittest

from harness.chaos import chaos, leftovers
from harness.chaos.faults import FAULTS
from harness.chaos.history import History
from harness.chaos.proxies import Proxies
from harness.chaos.schedule import CALM, steps
from harness.chaos.supervised import faults
from harness.chaos.values import name_of, value_of
from raft.example.kv_server.processes import Ports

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
        for text, chosen in (("kill,cut", ["kill", "cut"]),
                             ("-power", [name for name in FAULTS if name != "power"])):
            self.assertEqual(chaos.parse(["a", "b", f"--faults={text}"]).faults, chosen)

    def test_a_fault_that_the_subject_lacks_is_refused(self):
        for words in ["--faults=wipe"], ["--subject=mixed", "--faults=cut,power"]:
            with contextlib.redirect_stderr(io.StringIO()) as errors, self.assertRaises(SystemExit):
                chaos.parse(["a", "b", *words])
            self.assertIn("unknown fault", errors.getvalue())

    def test_each_fault_exists_under_the_supervisor(self):
        self.assertLessEqual(FAULTS.keys(), faults.FAULTS.keys())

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

    def test_what_is_cut_comes_when_the_cut_is_over(self):
        for pair in ((2, 1), (1, 2)):
            self.proxies.links[pair].cut = True
            self.client.sendall(b"abc")
            self.client.settimeout(0.3)
            with self.assertRaises(TimeoutError):
                self.client.recv(1)
            self.client.settimeout(10)
            self.proxies.links[pair].cut = False
            self.assertEqual(self.hear(3), b"ABC")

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


if __name__ == "__main__":
    unittest.main()
