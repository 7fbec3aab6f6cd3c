"""Tests ci/package and ci/install on programs that are already built.

    packager_test.py RAFTPROOF KV_SERVER KV ARCHIVE...
"""

import contextlib
import io
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

from ci.packaging import build, elf, install, installed, package, package_test
from harness.support.paths import ROOT
from harness.support.toolchain import tool

PRODUCTS = None


def run_main(command, products, *arguments):
    """Runs a command without building. Returns its exit code and output."""
    output = io.StringIO()
    with (mock.patch.object(build, "set_up"),
          mock.patch.object(build, "everything", return_value=products),
          mock.patch.object(build, "libraries", return_value=products.archives),
          mock.patch.object(sys, "argv", ["", *map(str, arguments)]),
          contextlib.redirect_stdout(output),
          contextlib.redirect_stderr(output)):
        try:
            command.main()
        except SystemExit as stop:
            return stop.code, output.getvalue()
    return 0, output.getvalue()


class PackagerTest(package_test.PackageTest):

    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        cls.addClassCleanup(folder.cleanup)
        cls.packages = pathlib.Path(folder.name)
        # Symbols are a third of an unoptimized program, and slow to compress.
        stripped = {name: cls.packages / name for name in PRODUCTS.programs}
        for name, path in stripped.items():
            subprocess.run(("strip", "-o", path, PRODUCTS.programs[name]), check=True)
        # The packager only copies the archives, so their first 100 kB suffice.
        for name, component in installed.COMPONENTS.items():
            built, short = (root / component.package
                            for root in (PRODUCTS.archives.parents[1], cls.packages))
            short.mkdir(parents=True, exist_ok=True)
            for file in f"lib{name}_archive.a", f"{name}_archive.headers":
                (short / file).write_bytes((built / file).read_bytes()[:100_000])
        cls.products = build.Products(stripped, cls.packages / "raft/embed")
        umask = os.umask(0o077)  # It must not reach the packages.
        package.write_packages(cls.products, cls.packages, level=0)
        os.umask(0o022)
        cls.addClassCleanup(os.umask, umask)
        super().setUpClass()

    def test_ci_install_installs_the_content_of_the_tarball(self):
        share = self.work / "share/raftproof"
        share.mkdir(parents=True)
        for name in "COMMIT", "of_an_earlier_version.py":
            (share / name).touch()
        code, output = run_main(install, self.products, "--prefix", self.work)
        self.assertEqual(code, 0, output)
        self.assertEqual(package_test.contents(self.work), self.unpacked)

    def test_ci_install_with_a_component_installs_only_libraries(self):
        code, output = run_main(install, PRODUCTS, "--prefix", self.work,
                                "durable")
        self.assertEqual(code, 0, output)
        self.assertEqual(sorted(os.listdir(self.work)), ["include", "lib"])
        self.assertEqual(
            sorted(path.name for path in self.work.glob("lib/*.a")),
            ["libraftproof-core.a", "libraftproof-durable.a"])

    def test_ci_package_refuses_a_program_with_another_library(self):
        # Only the server and the client may need OpenSSL.
        wrong = build.Products({"raftproof": PRODUCTS.programs["kv"]},
                               PRODUCTS.archives)
        code, output = run_main(package, wrong, "--out", self.work)
        self.assertEqual(code, 2, output)
        self.assertIn("raftproof needs libssl.so.3", output)
        self.assertEqual(os.listdir(self.work), [])

    def test_the_library_check_reads_the_dynamic_section(self):
        def problems(name, *flags):
            program = self.work / "program"
            subprocess.run((tool("clang++"), "-xc++", "-", "-o", program,
                            "-Wl,--no-as-needed", *flags),
                           input="int main() {}", text=True, check=True)
            return elf.problems_of(name, program)

        self.assertEqual(problems("raftproof"), [])
        self.assertEqual(problems("kv", "-lssl", "-lcrypto"), [])
        self.assertEqual(problems("kv", "-lz", "-Wl,-rpath,/opt/lib"), [
            "kv needs libz.so.1", "kv loads libraries from /opt/lib"])

    def test_ci_package_refuses_bad_arguments(self):
        for arguments, message in (
                ([], "--out"),
                (["--out", "/dev/null/x"], "cannot write to /dev/null/x")):
            done = subprocess.run((ROOT / "ci/package", *arguments), text=True,
                                  capture_output=True, check=False)
            self.assertEqual(done.returncode, 2, done.stderr)
            self.assertIn(message, done.stderr)


class BuiltProgramTest(unittest.TestCase):
    """The subcommands also work from Bazel's output, as under `bazel run`."""

    def setUp(self):
        folder = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(folder.cleanup)
        self.work = pathlib.Path(folder.name)

    def output(self, code, workspace, *words):
        done = subprocess.run(
            (PRODUCTS.programs["raftproof"], *words), cwd="/", text=True,
            env={**os.environ, "BUILD_WORKSPACE_DIRECTORY": str(workspace),
                 "BUILD_WORKING_DIRECTORY": str(self.work)},
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def test_a_checkout_has_every_mode(self):
        self.assertIn("ci/campaign report", self.output(
            0, ROOT, "campaign", *package_test.SMALL, "--runs", "1", "--store",
            "store"))
        self.assertTrue((self.work / "store/format").exists())
        self.assertIn("ci/chaos: --build",
                      self.output(2, ROOT, "chaos", "--build", "unknown"))

    def test_another_workspace_has_the_modes_of_an_installation(self):
        self.assertIn("raftproof campaign report", self.output(
            0, self.work, "campaign", *package_test.SMALL, "--runs", "1"))
        self.assertTrue((self.work / "out/campaign/format").exists())
        self.assertIn("needs a checkout",
                      self.output(2, self.work, "campaign", "coverage"))


if __name__ == "__main__":
    paths = [pathlib.Path(word).resolve() for word in sys.argv[1:7]]
    PRODUCTS = build.Products(dict(zip(build.PROGRAMS, paths)), paths[5].parent)
    unittest.main(argv=sys.argv[:1], verbosity=2)
