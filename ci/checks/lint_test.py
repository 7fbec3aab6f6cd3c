"""Each linter of ci/lint passes a good file and catches a bad one.

Runs ci/lint in a small repository of its own. It may install linters, so
ci/nightly calls it and ci/test does not. The last line is `N passed, N failed`.
"""

import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

from ci.linting import tools
from ci.linting.command import BATCHES_TO_PRECOMPILE

COPIED = ("ci/bazel/compiler.bzl",
          "ci/lint", "ci/setup", "ci/lib/env.sh", "ci/lib/run_module.sh",
          "ci/lib/apt.sh", "ci/lib/toolchain.sh",
          "ci/__init__.py", "ci/linting/__init__.py", "ci/linting/command.py",
          "ci/linting/linters.py", "ci/linting/sources.py",
          "ci/linting/precompiled.py", "ci/linting/tidy.py",
          "ci/linting/tools.py", "harness/support/children.py",
          "harness/support/command_line.py",
          ".clang-format", ".clang-tidy", ".gitignore", "ruff.toml")
GO = 'package main\n\nimport "fmt"\n\nfunc main() { fmt.Printf("%d", 1) }\n'
GOOD = {
    "raft/good.h": "#pragma once\n\nint Answer();\n",
    "raft/good.cc": '#include "raft/good.h"\n\nint Answer() { return 1; }\n',
    "tools/good.py": "def answer() -> int:\n    return 1\n",
    "tools/good_test.py": "def answer():\n    return 1\n",
    "tools/good": '#!/bin/sh\necho "$1"\n',
    "go/good/good.go": GO,
}
# Path: the only linter that must fail, and the text.
BAD = {
    "raft/format.cc": ("clang-format", "int  Answer() { return 1; }\n"),
    "raft/tidy_test.cc": ("clang-tidy", "int* Null() { return 0; }\n"),
    "raft/tidy.h": ("clang-tidy", "#pragma once\n\nint bad_name();\n"),
    "raft/include.cc": ("clang-tidy", '#include "raft/missing.h"\n'),
    "kit/bad.c": ("clang-tidy for C",
                  "int same(int x) {\n  if (x) {\n    return 1;\n  } else {\n"
                  "    return 1;\n  }\n}\n"),
    "tools/unused_test.py": ("ruff", "import os\n"),
    "tools/script": ("ruff", "#!/usr/bin/env python3\nimport os\n"),
    "tools/untyped.py": ("mypy", "def answer():\n    return 1\n"),
    "tools/mistyped.py": ("mypy", "def answer() -> str:\n    return 1\n"),
    "tools/unquoted.sh": ("shellcheck", "#!/bin/sh\necho $1\n"),
    "tools/unquoted": ("shellcheck", "#!/usr/bin/env bash\necho $1\n"),
    "go/format/format.go": ("gofmt", GO.replace("{ fmt", "{  fmt")),
    "go/vet/vet.go": ("go vet", GO.replace("%d", "%s")),
}


class LintTest(unittest.TestCase):

    def setUp(self):
        self.root = pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory()))
        for name in COPIED:
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(tools.ROOT / name, self.root / name)
        self.write({"ci/linting/exempt.txt":
                    "# Comment\nci/\nharness/\nold/listed.h\n"})
        (self.root / "out/bin").mkdir(parents=True)
        (self.root / "out/bin/ruff").symlink_to(tools.ruff())
        (tools.ROOT / "out/go_cache").mkdir(exist_ok=True)
        (self.root / "out/go_cache").symlink_to(tools.ROOT / "out/go_cache")
        self.path = f"{self.root}/out/bin:{os.environ['PATH']}"
        subprocess.run(("git", "init", "-q"), cwd=self.root, check=True)

    def write(self, files):
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)

    def lint(self, *arguments):
        return subprocess.run(
            ("ci/lint", *arguments), cwd=self.root, text=True,
            env={**os.environ, "PATH": self.path}, check=False,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def expect(self, done, code, last_line):
        self.assertEqual((done.returncode, done.stdout.splitlines()[-1]),
                         (code, last_line), done.stdout)

    def test_good_files_pass(self):
        self.write(GOOD)
        self.expect(self.lint(), 0, "10 passed, 0 failed")

    def test_each_linter_catches_its_bad_file(self):
        self.write({path: text for path, (_, text) in BAD.items()})
        done = self.lint()
        self.assertCountEqual(
            re.findall(r"^failed: (.*)$", done.stdout, re.MULTILINE),
            [f"{linter} {path}" for path, (linter, _) in BAD.items()],
            done.stdout)
        self.expect(done, 1, "10 passed, 13 failed")

    def test_findings_in_a_batch_are_those_of_the_files_alone(self):
        def local(name):
            return (f"namespace {{\nint One() {{ return 1; }}\n}}  // namespace\n"
                    f"int {name}() {{ return One(); }}\n")

        bad = {"a/null.cc": "int* Null() { return 0; }\n",
               "a/name.h": "#pragma once\n\nint bad_name();\n",
               "a/using_test.cc": "namespace n {\nclass C;\n}\nusing n::C;\n"}
        good = {"a/first.cc": local("First"), "a/second.cc": local("Second"),
                "a/good.h": "#pragma once\n\nint Good();\n"}
        # With so many folders, the system headers are precompiled.
        more = {f"{number}/good.cc": local("Good") for number in range(BATCHES_TO_PRECOMPILE)}
        copy = {"b/copy.cc": "#include <string>\n\n"
                             "int Size(std::string text) { return text.empty() ? 0 : 1; }\n"}
        for bad_files, good_files in (bad, good), (bad | copy, more):
            self.write(bad_files | good_files)
            done = self.lint()
            self.assertCountEqual(
                re.findall(r"^failed: (.*)$", done.stdout, re.MULTILINE),
                [f"clang-tidy {path}" for path in bad_files], done.stdout)

    def test_an_exempt_header_is_silent_even_when_included(self):
        self.write({"old/listed.h": "int  bad_name();\n",
                    "old/new.cc": '#include "old/listed.h"\n'})
        self.expect(self.lint(), 0, "2 passed, 0 failed")

    def test_paths_select_files(self):
        self.write({"a/x.sh": "#!/bin/sh\n", "ab/x.sh": "#!/bin/sh\necho $1\n"})
        self.expect(self.lint("a"), 0, "1 passed, 0 failed")
        self.expect(self.lint("a", "ab/x.sh"), 1, "1 passed, 1 failed")
        self.expect(self.lint("b"), 2, "ci/lint: b: no such file or folder")
        self.expect(self.lint("out"), 2, "ci/lint: out: outside the project, "
                                         "empty or ignored by git")

    def test_a_changed_include_is_linted_again(self):
        self.write({"old/listed.h": "using Result = int;\n",
                    "new.cc": '#include "old/listed.h"\n\n'
                              "Result Zero() { return 0; }\n"})
        self.expect(self.lint(), 0, "2 passed, 0 failed")
        self.write({"old/listed.h": "using Result = int*;\n"})
        self.expect(self.lint(), 1, "1 passed, 1 failed")
        self.expect(self.lint(), 1, "1 passed, 1 failed")

    def test_generated_headers_are_found(self):
        self.write({"raft/a.proto": 'syntax = "proto3";\n',
                    "raft/a.cc": '#include "raft/a.pb.h"\n'})
        self.expect(self.lint(), 0, "2 passed, 0 failed")

    def test_missing_ruff_and_conda_is_one_line(self):
        self.write({"ci/setup": "#!/bin/sh\n"})
        (self.root / "out/bin/ruff").unlink()
        for name in ("bash", "dirname", "git", "readlink"):
            (self.root / "out/bin" / name).symlink_to(shutil.which(name))
        (self.root / "out/bin/python3").symlink_to(sys.executable)
        self.path = f"{self.root}/out/bin"
        done = self.lint()
        self.assertEqual(done.returncode, 2)
        self.assertRegex(done.stdout, r"\Aci/lint: ruff is missing: "
                                      r".*micromamba.*\n\Z")


def main():
    try:
        tools.install()
    except tools.LintError as error:
        sys.exit(f"lint_test: {error}")
    result = unittest.main(exit=False).result
    failed = len(result.failures) + len(result.errors)
    print(f"{result.testsRun - failed} passed, {failed} failed")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    main()
