"""Runs `--help` and `--help-all` of every command, which must not build.

    help_test.py RAFTPROOF KV_SERVER KV BANK BANK_TEST
"""

import functools
import json
import os
import pathlib
import re
import subprocess
import sys
import unittest

from ci.checks.manual.commands import Checker, invocations
from ci.packaging.completion import parse_help
from harness.campaign.__main__ import MODES
from harness.support.paths import ROOT

PROGRAMS = {path.name: path.absolute() for path in map(pathlib.Path, sys.argv[1:])}
COLUMNS = 80
OPTIONS_MAX = 12
# These only start another command of the list.
LAUNCHERS = (("ci/raftproof",), ("raftproof", "campaign"), ("raftproof", "chaos"))
# The help of a shell script has its options in its examples.
SCRIPT_OPTION = re.compile(r"^  ci/\w+ (--[\w-]+)", re.M)


@functools.cache
def output_of(program, *words):
    return subprocess.check_output(
        (PROGRAMS.get(program, ROOT / program), *words), text=True, timeout=60,
        env={**os.environ, "COLUMNS": str(COLUMNS)}, stdin=subprocess.DEVNULL)


def options_in(text):
    listed = parse_help(text)
    return (listed.flags | listed.with_value | set(SCRIPT_OPTION.findall(text))) - {"-h"}


def with_subcommands(*command):
    if command not in LAUNCHERS:
        yield command
        names = parse_help(output_of(*command, "--help")).subcommands
        names |= {"ci/campaign": set(MODES) - {"batch"},
                  "ci/interop": {"wal", "cluster", "bench"}}.get(" ".join(command), set())
        for name in sorted(names):
            yield from with_subcommands(*command, name)


def commands():
    scripts = [f"ci/{path.name}" for path in (ROOT / "ci").iterdir()
               if path.is_file() and not path.suffix and os.access(path, os.X_OK)]
    return [command for name in (*PROGRAMS, *scripts) for command in with_subcommands(name)]


class HelpTest(unittest.TestCase):

    def test_the_list_reaches_every_kind_of_command(self):
        self.assertLessEqual(
            {("ci/hunt",), ("raftproof", "wal", "cut"), ("bank", "run"), ("kv", "put")},
            set(commands()))

    def test_help_opens_with_a_purpose_and_valid_examples(self):
        checker = Checker(ROOT, PROGRAMS)
        for command in commands():
            with self.subTest(command):
                purpose, examples = output_of(*command, "--help").split("\n\n")[:2]
                self.assertRegex(purpose, r"(?i)\A(?!usage)\w\S* \S")
                self.assertRegex(examples, rf"\A +(ci/)?{' '.join(command)}\b")
                for line in re.findall(r"^ {2,4}(\S.*?)(?:  .*)?$", examples, re.M):
                    if command != ("ci/test",):  # Its options are Bazel's.
                        program, *words = next(invocations(line))
                        program = program if program != "ci/raftproof" else "raftproof"
                        self.assertEqual(list(checker.option_errors(program, words)), [])

    def test_help_is_short_and_help_all_has_the_rest(self):
        for command in commands():
            with self.subTest(command):
                short, whole = (output_of(*command, flag) for flag in ("--help", "--help-all"))
                self.assertLessEqual(len(options_in(short)), OPTIONS_MAX)
                self.assertLessEqual(options_in(short), options_in(whole))
                if options_in(whole) - options_in(short) - {"--help", "--help-all"}:
                    self.assertIn("--help-all", short)
                self.assertEqual(
                    [line for line in (short + whole).splitlines() if len(line) > COLUMNS], [])
                # An option without a description, and the notation of CLI11.
                self.assertNotRegex(whole, r"(?m)^  --\S+( [A-Z,/]+)?$(?!\n {10})")
                self.assertNotRegex(whole, r"UINT|[A-Z]:[A-Z{]|T in \[")
                if command[0] in ("raftproof", "bank"):
                    self.assertNotRegex(whole, "[{}]|Excludes")
                for name in re.findall(r"(?im)^usage: (\S+)", whole):
                    self.assertEqual(name.removeprefix("ci/"), command[0].removeprefix("ci/"))

    def test_help_all_lists_every_option_of_a_program(self):
        for program in "raftproof", "bank":
            facts = json.loads(output_of(program, "explain", "--json"))["program"]
            for name in "run", "explore", "replay", "minimize", "view", "explain":
                self.assertEqual(options_in(output_of(program, name, "--help-all")),
                                 set(facts["options"][name]))

    def test_a_state_machines_program_speaks_of_state_machines(self):
        for command in (*with_subcommands("bank"), ("bank_test",)):
            with self.subTest(command):
                self.assertNotRegex(output_of(*command, "--help-all"),
                                    r"subject|adapter|--checkpoint|recording|raftproof")
        for words in (), ("run",), ("explore",):
            self.assertIn("state machine", output_of("bank", *words, "--help").splitlines()[0])


unittest.main(argv=sys.argv[:1])
