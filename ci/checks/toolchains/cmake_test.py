"""Builds the library with CMake alone: from a git URL, and for aarch64."""

import os
import shutil

from ci.checks.toolchains import scratch
from ci.checks.toolchains.scratch import call
from harness.support.paths import ROOT
from harness.support.toolchain import tool

ARM_PACKAGES = ("libfmt-dev", "libfmt9", "libisal-dev", "libisal2", "libssl-dev",
                "libssl3", "libxxhash-dev", "libxxhash0")
ARM_TOOLCHAIN = """\
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_CXX_COMPILER aarch64-linux-gnu-g++-12)
set(CMAKE_PREFIX_PATH {usr})
set(CMAKE_CXX_FLAGS_INIT "-isystem {usr}/include/aarch64-linux-gnu")
set(CMAKE_EXE_LINKER_FLAGS_INIT -L{usr}/lib/aarch64-linux-gnu)
set(CMAKE_CROSSCOMPILING_EMULATOR qemu-aarch64 -L /usr/aarch64-linux-gnu
    -E LD_LIBRARY_PATH={usr}/lib/aarch64-linux-gnu)
"""


def build(source, *options):
    """Builds in source/out, without optimization."""
    call(source, "cmake", "-B", "out", "-DCMAKE_BUILD_TYPE=None", *options)
    call(source, "cmake", "--build", "out", f"-j{len(os.sched_getaffinity(0))}")


class CMakeTest(scratch.ScratchTest):
    def test_fetch_content_builds_only_the_linked_components(self):
        call(ROOT, "ci/setup")
        embedder = self.scratch / "embedder"
        scratch.write(embedder, {"CMakeLists.txt": scratch.example(
            "CMakeLists", URL=f"file://{self.checkout}", COMMIT=self.commit()) + """
            add_executable(one_node EXCLUDE_FROM_ALL one_node.cc)
            target_link_libraries(one_node Raftproof::cluster)"""})
        for name in "three_nodes.cc", "one_node.cc":
            shutil.copy(ROOT / "raft/example" / name, embedder)
        build(embedder, f"-DCMAKE_CXX_COMPILER={tool('clang++')}")
        self.assertIn("stores agree", call(embedder, "out/three_nodes"))
        self.assertEqual([path.name for path in embedder.rglob("libraftproof*.a")],
                         ["libraftproof-core.a"])
        call(embedder, "cmake", "--build", "out", "--target", "one_node")
        self.assertEqual(call(embedder, "out/one_node"), "1\n")

    def unpack_arm_libraries(self):
        """Uses package lists of its own, so the system gains no architecture."""
        folder = self.scratch / "arm"
        (folder / "lists/partial").mkdir(parents=True)
        apt = ("apt-get", "-oAPT::Architecture=arm64", "-oAPT::Architectures=arm64",
               f"-oDir::State::Lists={folder}/lists", f"-oDir::Cache={folder}",
               "-oDir::State::status=/dev/null")
        call(folder, *apt, "update")
        call(folder, *apt, "download", *ARM_PACKAGES)
        for package in folder.glob("*.deb"):
            call(folder, "dpkg-deb", "--extract", package, ".")
        boost = ROOT / "out/boost/usr/include/boost"
        (folder / "usr/include/boost").symlink_to(
            boost if boost.exists() else "/usr/include/boost")
        return folder / "usr"

    def test_the_examples_pass_on_aarch64(self):
        call(ROOT, "ci/setup", "--aarch64")
        usr = self.unpack_arm_libraries()
        toolchain = self.scratch / "aarch64.cmake"
        toolchain.write_text(ARM_TOOLCHAIN.format(usr=usr))
        library = self.scratch / "source/raft"
        shutil.copytree(self.checkout / "raft", library)
        build(library, "--toolchain", toolchain)
        call(library, "cmake", "--install", "out", "--prefix", usr)
        build(library / "example", "--toolchain", toolchain)
        self.assertIn("0 tests failed out of 4",
                      call(library / "example/out", "ctest", "--output-on-failure"))


if __name__ == "__main__":
    scratch.main()
