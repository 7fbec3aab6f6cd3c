"""Compares raft/CMakeLists.txt with Bazel, without compiling the library.

    cmake_test.py SOURCES      the output of //raft/embed:sources

ci/checks/toolchains/cmake_test.py builds and runs programs with it.
"""

import json
import pathlib
import re
import sys
import tempfile
import unittest

from ci.checks.toolchains.scratch import call, write
from ci.packaging import installed
from harness.support.paths import ROOT
from harness.support.toolchain import tool

NO_OPENSSL = "-DCMAKE_DISABLE_FIND_PACKAGE_OpenSSL=ON"
INCLUDE = re.compile(r'^#include "(.*)"', re.M)
HEADERS_MAX = 145


def texts(prefix):
    return {str(path.relative_to(prefix)): path.read_text()
            for path in prefix.rglob("*")
            if path.is_file() and path.suffix != ".a"}


class CMakeTest(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def configure(self, source, *options, succeeds=True):
        return " ".join(call(
            self.work, "cmake", "-S", source, "-B", "out",
            f"-DCMAKE_CXX_COMPILER={tool('g++')}", *options,
            succeeds=succeeds).split())

    def test_it_compiles_what_bazel_compiles(self):
        self.configure(ROOT / "raft", "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON")
        commands = json.loads((self.work / "out/compile_commands.json").read_text())
        labels = re.findall(r"^@*//(raft.*):(.*\.cc)$", SOURCES.read_text(), re.M)
        self.assertCountEqual(
            [row["file"] for row in commands if row["file"].endswith(".cc")],
            [str(ROOT / package / name) for package, name in labels])

    def test_it_installs_what_ci_install_installs(self):
        self.configure(ROOT / "raft")
        call(self.work, "cmake", "--install", "out", "--component", "headers",
             "--prefix", self.work / "cmake")
        installed.install(ROOT, SOURCES.parent, self.work / "bazel", ["cluster"])
        ours, theirs = texts(self.work / "cmake"), texts(self.work / "bazel")
        self.assertCountEqual(ours, theirs)
        for name, text in ours.items():
            self.assertEqual(text, theirs[name], name)

    def test_installed_headers_include_only_installed_headers(self):
        for name in installed.COMPONENTS:
            installed.install(ROOT, SOURCES.parent, self.work / name, [name])
            headers = texts(self.work / name / "include/raftproof")
            included = INCLUDE.findall("".join(headers.values()))
            with self.subTest(name):
                self.assertEqual(set(included) - set(headers), set())

    def test_only_the_headers_for_users_and_their_includes_are_installed(self):
        write(self.work, {"include/raftproof/raft/of_an_earlier_version.h": ""})
        installed.install(ROOT, SOURCES.parent, self.work)
        headers = texts(self.work / "include/raftproof")
        listed = (ROOT / installed.PUBLIC_HEADERS).read_text()
        self.assertEqual(set(headers), installed.headers_in(listed))
        self.assertLessEqual(len(headers), HEADERS_MAX)
        needed = list(installed.headers_in(listed.partition("# Only because")[0]))
        for header in needed:
            needed += set(INCLUDE.findall(headers[header])) - set(needed)
        self.assertEqual(set(headers), set(needed))

    def test_each_header_that_the_manual_names_is_public(self):
        manual = "".join(page.read_text() for page in ROOT.glob("docs/*.md"))
        named = set(re.findall(r"\b(?:raft|harness|invariants)/[\w/]+\.h\b", manual))
        self.assertIn("raft/cluster/node/node.h", named)
        public = installed.headers_in((ROOT / installed.PUBLIC_HEADERS).read_text())
        self.assertEqual([name for name in named - public if "/example/" not in name], [])

    def test_only_the_same_minor_version_is_compatible(self):
        installed.install(ROOT, SOURCES.parent, self.work / "prefix", ["core"])
        major, minor, _ = map(int, installed.version_of(ROOT).split("."))
        for wanted in minor - 1, minor + 1, minor:
            write(self.work, {"CMakeLists.txt": f"""
                cmake_minimum_required(VERSION 3.25)
                project(Mine CXX)
                find_package(Raftproof {major}.{wanted} REQUIRED COMPONENTS core)"""})
            self.configure(".", f"-DCMAKE_PREFIX_PATH={self.work}/prefix", succeeds=wanted == minor)

    def test_only_a_linked_component_needs_its_dependencies(self):
        write(self.work, {"main.cc": "", "CMakeLists.txt": f"""
            cmake_minimum_required(VERSION 3.25)
            project(Mine CXX)
            add_subdirectory("{ROOT}/raft" raft)
            add_executable(mine main.cc)
            target_link_libraries(mine Raftproof::${{PART}})"""})
        self.configure(".", NO_OPENSSL, "-DPART=durable")
        self.assertIn("Raftproof::cluster needs OpenSSL",
                      self.configure(".", "-DPART=cluster", succeeds=False))

    def test_a_parent_gives_its_boost_and_exports_its_library(self):
        write(self.work, {
            "own/boost/url.hpp": "", "own/boost/version.hpp": "#define BOOST_VERSION 109900\n",
            "mine.cc": "", "CMakeLists.txt": f"""
            cmake_minimum_required(VERSION 3.25)
            project(Mine CXX)
            set(Boost_INCLUDE_DIRS "{self.work}/own")
            add_subdirectory("{ROOT}/raft" raft)
            add_library(mine mine.cc)
            target_link_libraries(mine Raftproof::cluster)
            install(TARGETS mine EXPORT Mine COMPONENT archives)
            install(EXPORT Mine DESTINATION . COMPONENT package)"""})
        self.configure(".", "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON")
        commands = {pathlib.Path(row["file"]).name: row["command"] for row
                    in json.loads((self.work / "out/compile_commands.json").read_text())}
        self.assertIn(f"{self.work}/own", commands["asio.cc"])
        self.assertNotIn("BOOST_ASIO", commands["mine.cc"])
        call(self.work, "cmake", "--install", "out", "--component", "package", "--prefix", "to")
        self.assertIn("Raftproof::cluster", (self.work / "to/Mine.cmake").read_text())

    def test_only_an_installed_component_needs_its_dependencies(self):
        self.assertIn("Raftproof::cluster needs OpenSSL",
                      self.configure(ROOT / "raft", NO_OPENSSL, succeeds=False))
        self.configure(ROOT / "raft", "-DRAFTPROOF_INSTALL=durable")
        self.assertIn("not 'all'", self.configure(
            ROOT / "raft", "-DRAFTPROOF_INSTALL=all", succeeds=False))


if __name__ == "__main__":
    SOURCES = pathlib.Path(sys.argv[1]).resolve()
    unittest.main(argv=sys.argv[:1], verbosity=2)
