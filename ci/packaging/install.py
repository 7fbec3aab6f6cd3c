"""Installs the library for programs that are not built with Bazel.

    ci/install --prefix DIR [core | durable | cluster]...

Static libraries, headers, and files for pkg-config (raftproof-core) and CMake
(find_package(Raftproof COMPONENTS core)). Without names, all components; each
brings those before it. What a component needs of Debian, and a guide:
docs/library.md.
"""

import argparse
import pathlib
import subprocess
import sys

from ci.packaging import installed
from harness.support import children
from harness.support.paths import ROOT

CONFIG = "--config=install"


def refuse(why):
    print(f"ci/install: {why}", file=sys.stderr)
    sys.exit(2)


def parse():
    parser = argparse.ArgumentParser(
        prog="ci/install", description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--prefix", metavar="DIR", type=pathlib.Path,
                        required=True, help="for example /usr/local")
    parser.add_argument("components", nargs="*", metavar="COMPONENT",
                        help=" or ".join(installed.COMPONENTS))
    given = parser.parse_args()
    for name in given.components:
        if name not in installed.COMPONENTS:
            refuse(f"there is no component '{name}': it is one of "
                   f"{', '.join(installed.COMPONENTS)}")
    return given


def main():
    given = parse()
    names = installed.with_those_above(
        given.components or installed.COMPONENTS)
    prefix = given.prefix.absolute()
    try:
        # Before minutes of building.
        (prefix / "lib").mkdir(parents=True, exist_ok=True)
    except OSError as error:
        refuse(f"cannot write to {prefix}: {error.strerror}")
    subprocess.run([ROOT / "ci/setup"], check=True)
    print("ci/install: building, which takes some minutes the first time ...",
          flush=True)
    labels = [f"//raft/embed:{name}_archive" for name in names]
    if subprocess.run(["bazel", "build", CONFIG, *labels],
                      cwd=ROOT).returncode:
        refuse("it does not build")
    bin_folder = subprocess.run(["bazel", "info", CONFIG, "bazel-bin"], cwd=ROOT,
                                check=True, text=True, stdout=subprocess.PIPE,
                                stderr=subprocess.DEVNULL).stdout.strip()
    try:
        installed.install(ROOT, pathlib.Path(bin_folder, "raft/embed"), prefix,
                          names)
    except OSError as error:
        refuse(f"{error.filename}: {error.strerror}")
    print(f"Installed {', '.join(names)} in {prefix}. To use it from there:\n"
          f"    export PKG_CONFIG_PATH={prefix}/lib/pkgconfig\n"
          f"    c++ -std=c++23 mine.cc "
          f"$(pkg-config --cflags --libs raftproof-{names[-1]})\n"
          f"    cmake -DCMAKE_PREFIX_PATH={prefix} ...")


if __name__ == "__main__":
    children.run_tool("ci/install", main)
