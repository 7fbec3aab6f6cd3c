"""Runs the manual's quick commands, and checks the options of all commands.

    commands_test.py RAFTPROOF KV_SERVER KV [UNITTEST ARGUMENT...]
"""

import os
import pathlib
import re
import shutil
import sys
import tempfile
import unittest
from unittest import mock

from ci.checks.manual import commands, pages, slow_commands
from ci.checks.manual.session import Session, copy_checkout
from harness.support.paths import ROOT

PROGRAMS = {}
# The scripts in ci/ are the real ones. They find the programs built already.
BAZEL = """#!/bin/sh
case $1 in
  info) echo "$BUILT" ;;
  build) ;;
  *) echo "bazel $1 belongs in a block of the class 'sh slow'" >&2; exit 2 ;;
esac
"""
FOLDERS = {"raftproof": "harness", "kv_server": "raft/example/kv_server",
           "kv": "raft/example/kv_server"}


def write_program(path, text):
    path.write_text(text)
    path.chmod(0o755)


def page_of(text):
    return pages.parse("page.md", text)


class OptionsTest(unittest.TestCase):

    def setUp(self):
        self.checker = commands.Checker(ROOT, PROGRAMS)

    def test_the_manual_uses_existing_commands_and_options(self):
        errors = [error for page in pages.manual(ROOT)
                  for error in self.checker.page_errors(page)]
        self.assertFalse(errors, "\n" + "\n".join(errors))

    def test_the_server_page_has_exactly_the_flags_of_the_server(self):
        text = (ROOT / "docs/kv-server.md").read_text()
        table = text.split("## Server flags")[1].split("\n## ")[0]
        first_cells = " ".join(re.findall(r"^\| (.*?) \|", table, re.MULTILINE))
        self.assertEqual(
            {"--help", "--help-all", *commands.OPTION.findall(first_cells)},
            set(commands.OPTION.findall(self.checker.help("kv_server"))))

    def test_mistakes_are_found(self):
        for line, error in (
            ("ci/raftproof walk", "no subcommand walk"),
            ("raftproof wal verify DIR --after 3", "lacks --after"),
            ("raftproof run --set node=3", "no setting node"),
            ("A=1 ci/campaign report --for 1m", "lacks --for"),
            ("true && ci/cluster kv get a --old", "lacks --old"),
            ("ci/nightly --only nothing-here", "lacks nothing-here"),
            ("ci/nothing", "no ci/nothing"),
            ("ci/test --config=none", "no configuration none"),
            ("bazel run //harness:none", "no target //harness:none"),
        ):
            with self.subTest(line):
                [found] = self.checker.errors(line)
                self.assertIn(error, found)


class RunTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        scratch = pathlib.Path(
            tempfile.mkdtemp(dir=os.environ.get("TEST_TMPDIR")))
        cls.addClassCleanup(shutil.rmtree, scratch)
        checkout, built = scratch / "raftproof", scratch / "built"
        copy_checkout(ROOT, checkout)
        write_program(checkout / "ci/setup", "#!/bin/sh\n")
        for name, program in PROGRAMS.items():
            (built / FOLDERS[name]).mkdir(parents=True, exist_ok=True)
            shutil.copy(program, built / FOLDERS[name])
        for name in ("raftproof_server", "campaign_raftproof"):
            shutil.copy(PROGRAMS["raftproof"].with_name(name), built / "harness")
        (built / "harness/campaign_raftproof_server").symlink_to("raftproof_server")
        write_program(built / "bazel", BAZEL)
        path = [built, *(built / folder for folder in FOLDERS.values()),
                os.environ["PATH"]]
        cls.session = Session(
            checkout, scratch / "logs",
            {"BUILT": str(built), "PATH": ":".join(map(str, path)),
             "HOME": str(scratch), "PYTHONPATH": ""},
            info="sh", durations={"--for": "1s"}, isolated=True)

    def errors(self, page):
        shutil.rmtree(self.session.checkout / "out", ignore_errors=True)
        return list(self.session.errors(page))

    def test_the_quick_commands_of_every_page_work(self):
        for page in pages.manual(ROOT):
            with self.subTest(page.path):
                errors = self.errors(page)
                self.assertFalse(errors, "\n" + "\n".join(errors))

    def test_a_page_is_one_shell_with_its_saved_files(self):
        self.assertEqual(self.errors(page_of(
            "```text save=out/in\nit's $x\n```\n"
            "```sh\nname=out/in\nfalse  # exit 1\n```\n"
            "```sh\ncat \\\n  $name\necho --for 8h\n```\n"
            "```text output\nit's $x\n--for 1s\n```")), [])

    def test_failures_are_found(self):
        for text, error in (
            ("```sh\nfalse | true\n```", "exit code 1"),
            ("```sh\ntrue  # exit 1\n```", "exit code 0"),
            ("```sh\nexit\n```", "did not finish"),
            ("```sh\necho a\n```\n```text output\nb\n```", "lacks 'b'"),
        ):
            with self.subTest(text):
                [found] = self.errors(page_of(text))
                self.assertIn(error, found)


class SlowCommandsTest(unittest.TestCase):

    def test_it_counts_failed_pages_and_stops_bazel(self):
        with tempfile.TemporaryDirectory() as name:
            scratch = pathlib.Path(name)
            write_program(scratch / "bazel",
                          f'#!/bin/sh\necho "$@" >>{scratch}/calls\n')
            selected = [page_of("```sh\nfalse\n```\n"
                                "```sh slow\nbazel run --for 8h\n```"),
                        page_of("```sh slow\nfalse\n```")]
            with mock.patch.dict(os.environ,
                                 PATH=f"{scratch}:{os.environ['PATH']}"):
                self.assertEqual(slow_commands.run(selected, scratch), 1)
            self.assertEqual((scratch / "calls").read_text(),
                             "run --for 30s\nshutdown\n")


if __name__ == "__main__":
    for name in commands.PROGRAMS:
        PROGRAMS[name] = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main()
