"""Runs ci/test with Bazel in a small repository that has our rules for Python tests."""

import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from ci.checks.toolchains.scratch import call, write
from ci.testing import changed
from harness.support.paths import ROOT

COPIED = ("ci/test", "ci/lib/run_module.sh", "ci/lib/env.sh", "ci/testing/*.py", "ci/bazel/*.bzl",
          "ci/bazel/python/*.*", "harness/support/*.py", "*/__init__.py", ".gitignore",
          ".bazelrc.toolchain")
LOAD = 'load("//ci/bazel:python.bzl", "checkout_test")\n'
CASES = """import unittest
from harness.support.paths import ROOT
from one import module
class Sample(unittest.TestCase):
    def test_module(self): self.assertTrue(module.WORKS)
    def test_file(self): (ROOT / "%s").read_text()
unittest.main(verbosity=2)
"""
FIRST, SECOND, PAGES = "//one:first_test", "//two:second_test", "//ci/checks/manual:pages_test"
LABELS = {FIRST, SECOND, PAGES, *changed.ALWAYS, *changed.PAGE_TESTS[1:]}


def sample_files():
    options = re.findall(r"(?m)^(?:startup |build --workspace_status|try-import ).*\n",
                         (ROOT / ".bazelrc").read_text())
    files = {
        ".bazelrc": "".join(options),
        "WORKSPACE": 'load("//ci/bazel:rule_sets.bzl", "rule_sets")\nrule_sets()\n',
        "BUILD.bazel": "", "ci/bazel/BUILD.bazel": "", "ci/setup": "#!/bin/sh\n",
        "ci/BUILD.bazel": 'exports_files(["lib/run_module.sh"])',
        "harness/support/BUILD.bazel": 'exports_files(["case_filter.py"])',
        "one/module.py": "WORKS = True\n", "one/below/code.cc": "", "docs/page.md": ""}
    for label in sorted(LABELS):
        package, name = label[2:].split(":")
        reads, file = (["pages"], "docs/page.md") if label == PAGES else ([], "WORKSPACE")
        files[f"{package}/{name}.py"] = CASES % file
        files[f"{package}/BUILD.bazel"] = files.get(f"{package}/BUILD.bazel", LOAD) + (
            f"checkout_test(name = {name!r}, size = 'small', reads = {reads})\n")
    return files


class CommandTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        scratch = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())).resolve()
        cls.root = scratch / "checkout"
        for name in ("PYTHONPATH", "TESTBRIDGE_TEST_ONLY"):
            os.environ.pop(name, None)
        os.environ.update(HOME=str(scratch), TEST_TMPDIR=str(scratch))
        for file in (file for pattern in COPIED for file in ROOT.glob(pattern)):
            (cls.root / file.relative_to(ROOT)).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(file, cls.root / file.relative_to(ROOT))
        write(cls.root, sample_files())
        (cls.root / "ci/setup").chmod(0o755)
        call(cls.root, "git", "init", "--initial-branch=main")
        cls.commit()
        cls.addClassCleanup(call, cls.root, "bazel", "clean", "--expunge")

    @classmethod
    def commit(cls):
        call(cls.root, "git", "add", "--all")
        call(cls.root, "git", "-c", "user.name=test", "-c", "user.email=test@invalid",
             "commit", "--message=Change")

    def setUp(self):
        call(self.root, "git", "checkout", "--force", "-B", "change", "main")
        call(self.root, "git", "clean", "--force")

    def run_tests(self, *words, code=0):
        """Returns the reported tests, and sets `ran` to those that were not cached."""
        done = subprocess.run(("ci/test", *words), cwd=self.root, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.output = done.stdout
        self.assertEqual(done.returncode, code, self.output)
        self.ran = set(re.findall(r"(?m)^(//\S+) +(?:PASSED|FAILED)", self.output))
        return self.ran | set(re.findall(r"(?m)^(//\S+) +\(cached\)", self.output))

    def test_only_an_edit_of_what_a_test_reads_runs_it_again(self):
        self.assertEqual(self.run_tests(), LABELS)
        for file, expected in (("one/below/code.cc", set()), ("docs/page.md", {PAGES}),
                               ("docs/new.md", {PAGES})):
            write(self.root, {file: "edited"})
            self.run_tests()
            self.assertEqual(self.ran, expected, file)
        # Within a second, Python notices an edit only by the size of the file.
        write(self.root, {"one/module.py": "WORKS = False\n"})
        self.run_tests(SECOND, code=3)

    def test_reading_an_undeclared_file_fails(self):
        write(self.root, {"one/first_test.py": CASES % "one/below/code.cc"})
        self.run_tests(FIRST, "--test_output=errors", code=3)
        self.assertIn('reads one/below/code.cc: add "cpp"', self.output)

    def test_targets_and_options_mix(self):
        self.assertEqual(self.run_tests("--keep_going", "one/below", "--test_output", "all"),
                         {FIRST})
        self.assertEqual(self.run_tests("two/", FIRST), {FIRST, SECOND})
        self.run_tests("//one:missing_test", code=1)

    def test_a_filter_selects_cases(self):
        for pattern, expected in (("Sample.*module", ["test_module"]), ("Other.*", []),
                                  ("Sample-test_module", ["test_file"])):
            self.run_tests(FIRST, f"--test_filter={pattern}", "--test_output=all")
            self.assertEqual(re.findall(r"(?m)^(\w+) \(.* ok$", self.output), expected)

    def test_changed_takes_committed_and_untracked_files(self):
        (self.root / "one/below/code.cc").unlink()
        self.commit()
        self.assertEqual(self.run_tests("--changed"), {FIRST, *changed.ALWAYS})
        self.assertRegex(self.output, r"left out 4 tests.*\n.*//two\(1\)")
        write(self.root, {"two/new file.h": "", "docs/page.md": "edited"})
        self.assertEqual(self.run_tests("--changed", "--base", "HEAD"), LABELS - {FIRST})
        self.run_tests("--changed", "--base=nowhere", code=2)
        self.assertIn("no merge base with nowhere", self.output)

    def test_the_fixed_tests_of_changed_exist(self):
        for label in (*changed.ALWAYS, *changed.PAGE_TESTS[1:]):
            package, name = label[2:].split(":")
            self.assertIn(f'name = "{name}"', (ROOT / package / "BUILD.bazel").read_text())


if __name__ == "__main__":
    unittest.main()
