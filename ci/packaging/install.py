"""Builds Raftproof and installs it into a folder.

    ci/install --prefix DIR [core | durable | cluster]...

Without a component, installs everything that ci/package ships: raftproof,
kv_server, kv, the libraries, the manual and bash completion.

With components, installs only those static libraries and the ones they depend
on, with headers and files for pkg-config and CMake. See docs/install.md.

Exit codes: 0 success; 2 invalid usage, a failed build or a write error.
"""

import pathlib
import shlex
import sys

from ci.packaging import build, installed, layout
from harness.support import children
from harness.support.command_line import Parser
from harness.support.paths import ROOT


def refuse(why):
    print(f"ci/install: {why}", file=sys.stderr)
    sys.exit(2)


def parse():
    parser = Parser("ci/install", __doc__)
    parser.add_argument("--prefix", metavar="DIR", type=pathlib.Path,
                        required=True, help="the folder, such as /usr/local")
    parser.add_argument("components", nargs="*", metavar="COMPONENT",
                        help=" or ".join(installed.COMPONENTS))
    given = parser.parse_args()
    for name in given.components:
        if name not in installed.COMPONENTS:
            refuse(f"unknown component '{name}'; choose from: "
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
    try:
        build.set_up("--build")
        print("ci/install: building; the first build takes several minutes",
              flush=True)
        if given.components:
            installed.install(ROOT, build.libraries(names), prefix, names)
        else:
            layout.install(build.everything(), prefix)
    except build.PackagingError as error:
        refuse(error)
    except OSError as error:
        refuse(f"{error.filename or prefix}: {error.strerror or error}")
    folder = shlex.quote(str(prefix))
    if not given.components:
        if missing := layout.missing_licenses():
            print(f"No license text was found for: {', '.join(missing)}. Add "
                  "them before you distribute the programs.")
        print(f"Installed {', '.join(build.PROGRAMS)}. To use them:\n"
              f"    export PATH={folder}/bin:$PATH")
    print(f"Installed the libraries {', '.join(names)} in {prefix}. To use "
          "them:\n"
          f"    export PKG_CONFIG_PATH={folder}/lib/pkgconfig\n"
          f"    c++ -std=c++23 mine.cc "
          f"$(pkg-config --cflags --libs raftproof-{names[-1]})\n"
          f"    cmake -DCMAKE_PREFIX_PATH={folder} ...")


if __name__ == "__main__":
    children.run_tool("ci/install", main)
