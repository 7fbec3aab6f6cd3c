"""What reference.py and ci/checks/deviations_test.py make of what is as it
should be, and of what is not: a small tree stands for the project, and a small
script for the program that runs scripts."""

import contextlib
import io
import pathlib
import sys
import tempfile
import unittest
from unittest import mock

from ci.checks import deviations_test
from harness.interop import reference, series

# Differs in scripts whose name says so.
PROGRAM = """#!/usr/bin/env python3
import json, sys
files = sys.argv[3:]
failures = [{"file": file, "difference": "differs\\n"} for file in files
            if "odd" in file]
print(json.dumps({"passed": len(files) - len(failures),
                  "failed": len(failures), "failures": failures}))
"""
ROW = """### R01: a title

**etcd/raft.** Does a.

**Scenario.** Causes b.

**Raftproof.** Does c (`raft/core/x.cc`).
"""
EVIDENCE = """### R01: a title

**Evidence.** `odd.txt`
"""
PATCH = """# row: R01
# reference: says a
--- a/raft/core/x.cc
+++ b/raft/core/x.cc
@@ -1 +1 @@
-c
+a
"""
CHECKOUT = ("testdata/a.txt", "confchange/testdata/b.txt",
            "quorum/testdata/c.txt")


class ReferenceTest(unittest.TestCase):

    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.root = pathlib.Path(scratch.name).resolve()
        self.write("raft/core/x.cc", "c\n")
        self.write(series.TABLE, ROW)
        self.write(series.EVIDENCE, EVIDENCE)
        self.write("corpus/reference/01_says_a.patch", PATCH)
        self.write("corpus/reference/scripts/odd.txt", "")
        self.write(series.SCRIPTS, "corpus/reference/scripts/odd.txt R01\n")
        self.write("program", PROGRAM).chmod(0o755)

    def write(self, path, text):
        file = self.root / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        return file

    def wrong_table(self):
        rows = series.rows(self.root)
        return [*deviations_test.wrong_rows(self.root, rows),
                *deviations_test.wrong_patches(self.root, rows),
                *deviations_test.wrong_bugs(self.root, rows),
                *deviations_test.wrong_scripts(self.root, rows)]

    def judged(self, *scripts):
        paths = [self.write(script, "") for script in scripts]
        with mock.patch.object(reference, "ROOT", self.root), \
             mock.patch.object(reference, "build_library",
                               lambda: self.root / "program"):
            return [wrong for _, wrong in reference.judge_library(paths)]

    def test_a_table_with_its_patch_and_its_script_is_right(self):
        self.assertEqual(self.wrong_table(), [])

    def test_a_row_needs_its_patch_and_a_patch_its_row(self):
        self.write("corpus/reference/02_more.patch",
                   "# row: R02\n# reference: more\n")
        self.assertIn(f"the patch of R02 has no section in {series.TABLE}",
                      self.wrong_table())
        (self.root / "corpus/reference/01_says_a.patch").unlink()
        self.assertIn("R01 has no patch in corpus/reference",
                      self.wrong_table())

    def test_a_patch_that_does_not_apply_is_found(self):
        self.write("raft/core/x.cc", "d\n")
        self.assertIn("01_says_a.patch does not apply",
                      "".join(self.wrong_table()))

    def test_a_planted_bug_that_is_the_references_has_a_row(self):
        bug = self.write("corpus/bugs/says_a.patch",
                         "# source: read; in etcd/raft\n")
        self.assertEqual(self.wrong_table(),
                         [f"{series.EVIDENCE}: no difference lists says_a.patch"])
        self.write(series.EVIDENCE,
                   EVIDENCE.replace("`odd.txt`", f"`odd.txt` `{bug.name}`"))
        self.assertEqual(self.wrong_table(), [])

    def test_what_shows_a_row_must_be_there(self):
        for name in ("no.txt", "no.textproto", "no.patch", "No.Test"):
            self.write(series.EVIDENCE, EVIDENCE.replace("odd.txt", name))
            self.assertIn(f"{series.EVIDENCE}: R01: {name} does not exist",
                          self.wrong_table())

    def test_a_section_needs_all_paragraphs_and_a_unique_id(self):
        self.write(series.TABLE, ROW.replace("**Scenario.** ", ""))
        with self.assertRaisesRegex(ValueError, "R01: a title: expected"):
            series.rows(self.root)
        self.write(series.TABLE, ROW.replace("Causes b.", ""))
        self.assertEqual(self.wrong_table(),
                         [f"{series.TABLE}: R01 has nothing under Scenario"])
        self.write(series.TABLE, ROW + ROW.replace("a title", "another"))
        with self.assertRaisesRegex(ValueError, "this heading in both"):
            series.rows(self.root)
        self.write(series.EVIDENCE,
                   EVIDENCE + EVIDENCE.replace("a title", "another"))
        self.assertEqual(self.wrong_table(),
                         [f"{series.TABLE}: expected R02, found R01"])

    def test_a_script_must_be_entered_under_its_row(self):
        self.write(series.SCRIPTS, "")
        self.assertEqual(len(self.wrong_table()), 1)

    def test_an_entry_has_a_script_and_rows(self):
        for line in ("a.txt", "a.txt R1", "a.txt R01\na.txt R01"):
            self.write(series.SCRIPTS, line)
            with self.assertRaisesRegex(ValueError, f"{series.SCRIPTS}:"):
                series.entries(self.root)

    def test_what_is_entered_differs_and_nothing_else_does(self):
        self.assertEqual(self.judged("corpus/reference/scripts/odd.txt",
                                     "corpus/scripts/even.txt"), [None, None])
        self.assertEqual(self.judged("corpus/scripts/odd_too.txt"),
                         ["differs\n"])
        self.write(series.SCRIPTS, "corpus/scripts/even.txt R01\n")
        [wrong] = self.judged("corpus/scripts/even.txt")
        self.assertIn("does not differ", wrong)

    def command(self, *arguments):
        """Returns the exit code, output lines and errors of reference.py."""
        self.write("ci/setup", "#!/bin/sh\n").chmod(0o755)
        self.write("corpus/scripts/even.txt", "")
        with mock.patch.object(reference, "ROOT", self.root), \
             mock.patch.object(reference, "build_library",
                               lambda: self.root / "program"), \
             mock.patch.object(sys, "argv", ["x", *map(str, arguments)]), \
             contextlib.redirect_stdout(io.StringIO()) as output, \
             contextlib.redirect_stderr(io.StringIO()) as errors, \
             self.assertRaises(SystemExit) as ended:
            reference.main()
        return (ended.exception.code, output.getvalue().splitlines(),
                errors.getvalue())

    def etcd_raft(self, *files):
        """Returns a directory outside the project with these files."""
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        for name in files:
            self.write(pathlib.Path(scratch.name, name), "")
        return pathlib.Path(scratch.name)

    def test_it_reports_that_etcds_scripts_were_not_run(self):
        code, lines, _ = self.command("--library")
        self.assertEqual((code, lines[1:]), (0, ["2 passed, 0 failed"]))
        self.assertRegex(lines[0], "^not run: .*etcd/raft.*--etcd-raft DIR")

    def test_it_runs_only_the_scripts_of_a_checkout(self):
        checkout = self.etcd_raft(*CHECKOUT, "vendor/odd_modules.txt")
        self.assertEqual(self.command("--library", "--etcd-raft", checkout)[:2],
                         (0, ["5 passed, 0 failed"]))

    def test_a_failure_with_a_checkout_names_the_expected_commit(self):
        checkout = self.etcd_raft(*CHECKOUT, "quorum/testdata/odd.txt")
        code, lines, _ = self.command("--library", "--etcd-raft", checkout)
        self.assertEqual((code, lines[-1]), (1, "5 passed, 1 failed"))
        self.assertIn("cdfbeed", lines[-2])

    def test_a_listed_external_script_must_differ_or_is_reported(self):
        self.write(series.SCRIPTS, "corpus/reference/scripts/odd.txt R01\n"
                   "*/more/odd.txt R01\n")
        self.assertEqual(self.wrong_table(), [])
        copies = self.etcd_raft("interaction/a.txt", "confchange/b.txt",
                                "quorum/c.txt", "more/odd.txt")
        self.assertEqual(self.command("--library", "--etcd-raft", copies)[:2],
                         (0, ["6 passed, 0 failed"]))
        self.assertIn(f"not run: */more/odd.txt, which {series.SCRIPTS} lists",
                      self.command("--library")[1])

    def test_a_wrong_checkout_is_an_error(self):
        for directory, expected in (
                (self.root / "absent", "absent is not a directory"),
                (self.root / "program", "program is not a directory"),
                (self.etcd_raft(), "no *.txt scripts in testdata/, "),
                (self.etcd_raft(*CHECKOUT[:2], "quorum/testdata/README"),
                 "no *.txt scripts in quorum/testdata/\n")):
            code, lines, errors = self.command("--etcd-raft", directory)
            self.assertEqual((code, lines), (2, []))
            self.assertIn(expected, errors)

    def test_options_that_would_check_nothing_are_errors(self):
        for arguments in (("--tests", "--etcd-raft", self.etcd_raft(*CHECKOUT)),
                          ("--causes", self.root / "corpus/scripts")):
            self.assertEqual(self.command(*arguments)[:2], (2, []))

    def test_the_tests_that_fell_are_told_from_a_log(self):
        log = self.write("test.log", "[  FAILED  ] 2 tests, listed below:\n"
                         "[  FAILED  ] Both/A.B/Sync, where x\n"
                         "[  FAILED  ] C.D\n")
        self.assertEqual(reference.fallen("raft/x:x_test", log), {"A.B", "C.D"})
        log.write_text("[  FAILED  ] C.D\nAborted\n")
        self.assertEqual(reference.fallen("raft/x:x_test", log), {"x_test"})


if __name__ == "__main__":
    unittest.main()
