"""Builds programs outside of Bazel with what ci/install installs.

    install_test.py ARCHIVE...      where the archives of the components are
"""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

from ci.packaging import installed, layout
from harness.support.paths import ROOT
from harness.support.toolchain import tool

ARCHIVES = None

CMAKE_LISTS = """\
cmake_minimum_required(VERSION 3.25)
project(Mine CXX)
find_package(Raftproof {version} REQUIRED COMPONENTS {component})
add_executable(mine {source})
target_link_libraries(mine Raftproof::{component})
"""


def run(*command, **options):
    done = subprocess.run([str(word) for word in command], text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          **options)
    return done.returncode, done.stdout


class InstallTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        scratch = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        cls.addClassCleanup(scratch.cleanup)
        cls.scratch = pathlib.Path(scratch.name)
        cls.prefix = cls.scratch / "prefix"
        installed.install(ROOT, ARCHIVES, cls.prefix)
        cls.environment = {
            **os.environ, "PKG_CONFIG_PATH": str(cls.prefix / "lib/pkgconfig")}

    def succeeds(self, *command, **options):
        code, output = run(*command, **options)
        self.assertEqual(code, 0, output)
        return output

    def with_pkg_config(self, compiler, component, source, *more):
        """The program of `source`, built with one component."""
        flags = self.succeeds("pkg-config", "--cflags", "--libs",
                              f"raftproof-{component}", env=self.environment)
        program = self.scratch / pathlib.Path(source).stem
        self.succeeds(compiler, "-std=c++23", "-o", program, ROOT / source,
                      *flags.split(), *more)
        return program

    def with_cmake(self, compiler, component, source, version=""):
        folder = self.scratch / f"cmake-{component}"
        folder.mkdir()
        (folder / "CMakeLists.txt").write_text(CMAKE_LISTS.format(
            version=version, component=component, source=ROOT / source))
        self.succeeds("cmake", "-S", folder, "-B", folder / "out",
                      f"-DCMAKE_CXX_COMPILER={compiler}",
                      f"-DCMAKE_PREFIX_PATH={self.prefix}")
        self.succeeds("cmake", "--build", folder / "out")
        return folder / "out/mine"

    def test_the_core_is_enough_for_three_nodes(self):
        program = self.with_pkg_config(tool("clang++"), "core",
                                       "raft/example/three_nodes.cc")
        self.assertIn("all three stores agree", self.succeeds(program))
        needed = self.succeeds("ldd", program)
        for library in ("isal", "ssl", "boost", "protobuf"):
            self.assertNotIn(library, needed)

    def test_cmake_and_gcc_build_the_same(self):
        program = self.with_cmake(tool("g++"), "core", "raft/example/three_nodes.cc",
                                  installed.version_of(ROOT))
        self.assertIn("all three stores agree", self.succeeds(program))

    def test_a_log_on_a_disk(self):
        program = self.with_cmake(tool("clang++"), "durable",
                                  "raft/example/start_counter.cc")
        for times in (1, 2):
            self.assertEqual(self.succeeds(program, self.scratch / "data"),
                             f"started {times} times\n")

    def test_a_node_with_threads(self):
        program = self.with_pkg_config(
            tool("clang++"), "cluster", "raft/example/guide/threads_test.cc",
            "-lgtest", "-lgtest_main")
        self.assertIn("PASSED", self.succeeds(program))

    def test_a_program_with_its_own_asio(self):
        source = self.scratch / "own_asio.cc"
        source.write_text((ROOT / "ci/packaging/own_asio.cc.example").read_text())
        self.succeeds(self.with_pkg_config(tool("clang++"), "cluster", source,
                                           "-fsanitize=address"))

    def test_another_boost_is_refused_only_with_asio(self):
        installed.write(self.scratch / "other/boost/version.hpp",
                        '#define BOOST_VERSION 107400\n#define BOOST_LIB_VERSION "1_74"\n')
        flags = self.succeeds("pkg-config", "--cflags", "raftproof-cluster",
                              env=self.environment).split()
        for compiler in tool("clang++"), tool("g++"):
            command = (compiler, "-std=c++23", f"-I{self.scratch}/other", *flags,
                       "-fsyntax-only", "-xc++", "-")
            self.succeeds(*command, input="#include <boost/none.hpp>")
            self.assertIn("Asio of Boost 1_74, but Raftproof", run(
                *command, input="#include <boost/asio/execution_context.hpp>")[1])

    def test_a_state_machine_under_the_simulator(self):
        source = self.scratch / "bank.cc"
        source.write_text("".join(
            (ROOT / "harness/node_sim" / name).read_text()
            for name in ("example/bank.cc", "program_main.cc")))
        program = self.with_pkg_config(tool("clang++"), "simulator", source)
        self.assertIn("no violation", self.succeeds(
            program, "run", "--runs", "3", "--out", self.scratch / "out"))

    def test_the_cmake_project_of_a_state_machine(self):
        examples = self.prefix / layout.SHARE / "examples"
        layout.install_examples(examples)
        project = shutil.copytree(examples / "harness/node_sim/example",
                                  self.scratch / "project")
        self.succeeds("cmake", "-S", project, "-B", project / "build",
                      f"-DCMAKE_CXX_COMPILER={tool('clang++')}",
                      f"-DCMAKE_PREFIX_PATH={self.prefix}")
        self.succeeds("cmake", "--build", project / "build")
        self.assertIn("applies_retries_twice.textproto: passed", self.succeeds(
            "ctest", "--verbose", cwd=project / "build"))
        self.assertIn("no violation", self.succeeds(
            project / "build/bank", "run", "--runs", "3", cwd=project))

    def test_scenarios(self):
        program = self.with_pkg_config(
            tool("clang++"), "scenario", "harness/scenario/tests/regressions_test.cc",
            "-lgtest", "-lgtest_main")
        self.assertIn("PASSED", self.succeeds(program))

    def test_a_state_machine_under_rapidcheck(self):
        source = self.scratch / "checked_bank.cc"
        source.write_text("".join(
            (ROOT / "harness/node_sim" / name).read_text()
            for name in ("example/bank.cc", "rapidcheck_main.cc")))
        for build in (self.with_pkg_config, self.with_cmake):
            program = build(tool("clang++"), "rapidcheck", source)
            self.assertIn("no violation", self.succeeds(
                program, "rapidcheck", "--runs", "3", "--out", self.scratch / "out"))

    def test_a_copy_of_the_examples_builds_and_passes(self):
        copy = self.scratch / "examples"
        layout.install_examples(copy)
        self.succeeds("cmake", "-S", "raft/example", "-B", "out",
                      f"-DCMAKE_CXX_COMPILER={tool('g++')}",
                      f"-DCMAKE_PREFIX_PATH={self.prefix}", cwd=copy)
        self.succeeds("cmake", "--build", "out", cwd=copy)
        self.assertIn("0 tests failed out of 6", self.succeeds(
            "ctest", "--output-on-failure", cwd=copy / "out"))

    def test_every_example_of_the_harness_compiles_outside_the_checkout(self):
        copy = self.scratch / "harness_examples"
        layout.install_examples(copy)
        flags = self.succeeds("pkg-config", "--cflags", "raftproof-scenario",
                              env=self.environment).split()
        sources = sorted(copy.glob("harness/**/*.cc"))
        self.assertGreater(len(sources), 5)
        for source in sources:
            command = tool("clang++"), "-std=c++23", f"-I{copy}", *flags, source
            with self.subTest(source.name):
                if source.name != "lsm_simulation.cc":
                    self.succeeds(*command, "-fsyntax-only", cwd=copy)
                    continue
                # Only `ci/setup --stores` installs its store's headers.
                needed = self.succeeds(*command, "-DWITH_LEVELDB", "-M", "-MG").split()[1:]
                self.assertEqual([name for name in needed
                                  if not name.startswith(("/", "\\", "leveldb/"))], [])

    def test_what_is_not_there_is_named(self):
        only_core = self.scratch / "only_core"
        self.assertEqual(
            installed.install(ROOT, ARCHIVES, only_core, ["core"]), ["core"])
        folder = self.scratch / "cmake-missing"
        folder.mkdir()
        (folder / "CMakeLists.txt").write_text(CMAKE_LISTS.format(
            version="", component="cluster", source="none.cc"))
        code, output = run("cmake", "-S", folder, "-B", folder / "out",
                           f"-DCMAKE_PREFIX_PATH={only_core}")
        self.assertNotEqual(code, 0)
        self.assertIn("component cluster is not installed", output)

    def test_wrong_calls(self):
        for arguments, says in (
                ([], "--prefix"),
                (["--prefix", self.scratch, "kernel"],
                 "unknown component 'kernel'"),
                (["--prefix", "/dev/null/x"], "cannot write to /dev/null/x")):
            code, output = run(ROOT / "ci/install", *arguments)
            self.assertEqual(code, 2, output)
            self.assertIn(says, output)


if __name__ == "__main__":
    ARCHIVES = pathlib.Path(sys.argv[1]).resolve().parent
    unittest.main(argv=sys.argv[:1], verbosity=2)
