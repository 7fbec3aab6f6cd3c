"""Runs ci/subject in a scratch checkout, with a made-up adapter."""

import pathlib
import shutil
import subprocess
import tempfile
import unittest

from harness.support.paths import ROOT

RECIPE = """
setup=--subject=echo
inputs=("$root/source")
build() {
  echo "building"
  cat >/dev/null
  echo build >>"$root/log"
  sleep 0.2
  cp "$root/source" "$1/adapter"
  chmod +x "$1/adapter"
}
command=("$out/adapter")
"""
SETUP = '#!/bin/sh\necho installing\necho "$1" >>"${0%/*}/../log"\n'


class SubjectScriptTest(unittest.TestCase):
    def setUp(self):
        scratch = self.enterContext(tempfile.TemporaryDirectory())
        self.root = pathlib.Path(scratch, "a checkout")
        adapter = self.root / "harness/subject/adapters/echo"
        adapter.mkdir(parents=True)
        (adapter / "recipe.sh").write_text(RECIPE)
        (self.root / "ci/lib").mkdir(parents=True)
        for name in "ci/subject", "ci/lib/env.sh":
            shutil.copy(ROOT / name, self.root / name)
        (self.root / "ci/setup").write_text(SETUP)
        (self.root / "ci/setup").chmod(0o755)
        self.write_source("one")

    def write_source(self, version):
        (self.root / "source").write_text(
            f'#!/bin/sh\necho {version} "$@" "$(cat)"\n')

    def start(self, *words):
        return subprocess.Popen(
            (self.root / "ci/subject", *words), text=True,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            stderr=subprocess.PIPE)

    def finish(self, process, code=0):
        output, errors = process.communicate("request")
        self.assertEqual(process.returncode, code, errors)
        return errors if code else output

    def log(self):
        return (self.root / "log").read_text().split()

    def test_concurrent_starts_build_once_and_keep_the_streams_clean(self):
        for process in [self.start("echo", "word") for _ in range(8)]:
            self.assertEqual(self.finish(process), "one word request\n")
        self.assertEqual(self.log(), ["--subject=echo", "build"])

    def test_only_a_changed_input_causes_another_build(self):
        self.assertEqual(self.finish(self.start("--build", "echo")), "")
        self.finish(self.start("echo"))
        self.assertEqual(self.log().count("build"), 1)
        self.write_source("second")
        self.assertEqual(self.finish(self.start("echo")), "second request\n")
        self.assertEqual(len(list(self.root.glob("out/subjects/*/build.*"))), 1)

    def test_a_failed_build_never_runs_the_old_adapter(self):
        self.finish(self.start("echo"))
        (self.root / "source").unlink()
        for _ in range(2):
            self.assertIn("cannot build the adapter 'echo'",
                          self.finish(self.start("echo"), code=2))

    def test_an_unknown_name_lists_the_adapters(self):
        for name in "nothing", "../adapters/echo":
            self.assertIn("the adapters are: echo",
                          self.finish(self.start(name), code=2))


if __name__ == "__main__":
    unittest.main()
