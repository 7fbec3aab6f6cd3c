#!/usr/bin/env python3
"""Runs three sqlite_node processes. The argument is the program."""

import contextlib
import socket
import sqlite3
import subprocess
import sys
import tempfile
import time
import unittest


class SqliteNodeTest(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        self.addresses = []
        for _ in range(3):
            # A bound socket that does not listen reserves the port.
            reserved = self.enterContext(socket.socket())
            reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            reserved.bind(("127.0.0.1", 0))
            self.addresses.append(f"127.0.0.1:{reserved.getsockname()[1]}")

    def start(self, member):
        node = self.enterContext(subprocess.Popen(
            [sys.argv[1], str(member), f"{self.folder}/{member}", *self.addresses],
            text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT))
        self.addCleanup(node.kill)
        return node

    def request(self, node, line):
        print(line, file=node.stdin, flush=True)
        return node.stdout.readline().strip()

    def until_applied(self, node, lines):
        """Returns the words of the first request that succeeds, and its sum."""
        for line in lines:
            response = self.request(node, line)
            if not response.startswith(("refused", "unknown")):
                return line.split(), response
        self.fail(response)

    def test_a_sum_survives_kills_and_reaches_a_late_member(self):
        nodes = [self.start(1), self.start(2)]
        (_, key, _), total = self.until_applied(
            nodes[0], (f"add key{attempt} -7" for attempt in range(9)))
        self.assertEqual(total, "-7")
        for _ in range(250):  # Compacts the log, so member 3 needs a snapshot.
            self.until_applied(nodes[1], ["add other 1"] * 9)
        for node in nodes:
            node.kill()
            node.wait()
        nodes = [self.start(member) for member in (1, 2, 3)]
        for node in nodes:
            self.assertEqual(self.until_applied(node, [f"get {key}"] * 9)[1], "-7")
        for node in nodes:
            self.assertEqual((node.communicate()[0], node.returncode), ("", 0))
        with contextlib.closing(sqlite3.connect(f"{self.folder}/2/state.db")) as db:
            self.assertIn((key.encode(), -7), db.execute("select * from sums").fetchall())

    def test_it_waits_for_the_lock_of_another_program(self):
        del self.addresses[1:]
        node = self.start(1)
        self.until_applied(node, ["add a 1"] * 9)
        with contextlib.closing(sqlite3.connect(f"{self.folder}/1/log.db")) as tool:
            tool.execute("begin immediate")
            print("add b 2", file=node.stdin, flush=True)
            time.sleep(0.3)
        self.assertEqual(node.stdout.readline(), "2\n")

    def test_bad_input_is_refused(self):
        node = self.start(1)
        for line in "", "get", "put a 1", "add a", "add a 1x", "add a 9999999999":
            self.assertIn("refused: expected", self.request(node, line))
        for member, message in (1, "lock"), (4, "from 1 to 3"):
            other = self.start(member)
            self.assertIn(message, other.communicate()[0])
            self.assertEqual(other.returncode, 2)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
