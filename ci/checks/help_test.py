"""Every tool in ci/ says what it is for, without building anything."""

import functools
import os
import re
import subprocess
import unittest

from harness.support.paths import ROOT

TOOLS = ROOT / "ci"
COLUMNS = 80
# What builds first: it passes on what a program says.
BUILDS = {"raftproof"}
MODES = ("pr", "coverage", "canary", "prune", "merge", "report", "trace")


def tools():
    return sorted(path.name for path in TOOLS.iterdir()
                  if path.is_file() and not path.suffix
                  and os.access(path, os.X_OK) and path.name not in BUILDS)


@functools.cache
def help_of(*words):
    return subprocess.run(
        (TOOLS / words[0], *words[1:], "--help"), text=True, timeout=60,
        env={**os.environ, "COLUMNS": str(COLUMNS)},
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


class HelpTest(unittest.TestCase):

    def calls(self):
        yield from ((name,) for name in tools())
        yield from (("campaign", mode) for mode in MODES)

    def test_it_fits_a_terminal_and_names_the_tool_as_one_calls_it(self):
        self.assertIn("hunt", tools())
        for words in self.calls():
            with self.subTest(words=words):
                said = help_of(*words)
                self.assertEqual(said.returncode, 0, said.stdout)
                self.assertIn(f"ci/{words[0]}", said.stdout)
                usage = re.search(r"^usage: (\S+)", said.stdout, re.M)
                self.assertTrue(not usage or usage[1] == f"ci/{words[0]}")
                long = [line for line in said.stdout.splitlines()
                        if len(line) > COLUMNS]
                self.assertEqual(long, [])

    def test_it_explains_every_option(self):
        for words in self.calls():
            with self.subTest(words=words):
                lines = help_of(*words).stdout.splitlines() + [""]
                bare = [line for line, below in zip(lines, lines[1:])
                        if re.fullmatch(r"  --?\w\S*( [A-Z,/]+)?", line)
                        and not below.startswith(" " * 10)]
                self.assertEqual(bare, [])


unittest.main()
