"""What ci/install lays down in a prefix, for programs that are not built with
Bazel: static libraries, headers, and what pkg-config and CMake ask for.

A component is an archive with the code of one library of raft/embed and a list
of its headers (ci/bazel/embed.bzl), and stands on the components before it.
Only the headers in PUBLIC_HEADERS are installed.
"""

import pathlib
import re
import shutil
import subprocess
import typing

from harness.support.toolchain import tool
from harness.support.version import version_of

PUBLIC_HEADERS = "raft/embed/public_headers.txt"
ASIO_CHECK = "include/raftproof/raft/cluster/http/net/asio_version_check.h"


class Component(typing.NamedTuple):
    above: typing.Optional[str]   # The component that it stands on.
    packages: typing.Tuple[str, ...]  # What pkg-config calls what it needs.
    libraries: typing.Tuple[str, ...]  # The same for CMake.
    finds: typing.Tuple[str, ...] = ()  # What CMake is to look for first.
    package: str = "raft/embed"  # Of its Bazel target.
    flags: str = ""  # For the linker, of a library without a pkg-config file.


COMPONENTS = {
    "core": Component(None, ("fmt", "libxxhash"), ("fmt::fmt", "xxhash"),
                      finds=("fmt",)),
    "durable": Component("core", ("libisal",), ("isal",)),
    "cluster": Component(
        "durable", ("openssl",),
        ("OpenSSL::SSL", "OpenSSL::Crypto", "Threads::Threads"),
        finds=("OpenSSL", "Threads")),
    "simulator": Component(
        "cluster", ("protobuf",), ("protobuf::libprotobuf",),
        finds=("Protobuf",), package="harness/node_sim"),
    "conformance": Component("simulator", (), (), package="harness/conformance"),
    "scenario": Component("simulator", (), (), package="harness/scenario"),
    "rapidcheck": Component("simulator", (), ("rapidcheck",), flags=" -lrapidcheck",
                            package="harness/node_sim/rapidcheck"),
}


def filled(root: pathlib.Path, template: str, **values: str) -> str:
    """Fills in a template as raft/CMakeLists.txt does."""
    text = (root / f"raft/cmake/{template}.in").read_text()
    return re.sub(r"@(\w+)@", lambda found: values[found[1]], text)


def headers_in(text: str) -> set[str]:
    """The paths in the text of PUBLIC_HEADERS, or in a part of it."""
    return set(re.findall(r"(?m)^[^#\s]+$", text))


def boost_version():
    return int(subprocess.run(
        (tool("clang++"), "-E", "-P", "-xc++", "-"), check=True, text=True,
        input="#include <boost/version.hpp>\nBOOST_VERSION", capture_output=True).stdout)


def with_those_above(names):
    """The components of these names and those that they stand on, lowest first."""
    wanted = set(names)
    for name in reversed(COMPONENTS):
        if name in wanted and COMPONENTS[name].above:
            wanted.add(COMPONENTS[name].above)
    return [name for name in COMPONENTS if name in wanted]


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def install_component(root, name, archive, headers, prefix, version):
    component = COMPONENTS[name]
    library = prefix / f"lib/libraftproof-{name}.a"
    library.parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(archive, library)
    public = headers_in((root / PUBLIC_HEADERS).read_text())
    for header in public.intersection(headers.read_text().split()):
        to = prefix / "include/raftproof" / header
        to.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(root / header, to)
    above = [component.above] if component.above else []
    requires = [f"raftproof-{one} = {version}" for one in above]
    flags = ["-I${prefix}/include/raftproof"]
    defines = options = ""
    if name == "cluster":
        defines = f"RAFTPROOF_BOOST_VERSION={boost_version()}"
        options = "-include${_raftproof_prefix}/" + ASIO_CHECK
        flags += [f"-D{defines}", "-include${prefix}/" + ASIO_CHECK]
    write(prefix / f"lib/pkgconfig/raftproof-{name}.pc", filled(
        root, "component.pc", name=name, version=version, flags=" ".join(flags),
        requires=", ".join([*requires, *component.packages]),
        threads=" -pthread" if "Threads" in component.finds else component.flags))
    before = [f'include("${{CMAKE_CURRENT_LIST_DIR}}/Raftproof-{one}.cmake")'
              for one in above]
    before += [f"find_dependency({one})" for one in component.finds]
    libraries = [f"Raftproof::{one}" for one in above]
    write(prefix / f"lib/cmake/Raftproof/Raftproof-{name}.cmake",
          filled(
              root, "component.cmake", name=name, before="\n".join(before),
              defines=defines, options=options,
              libraries=";".join([*libraries, *component.libraries])))


def remove_stale_headers(root: pathlib.Path, folder: pathlib.Path) -> None:
    """A header of an earlier version would not match the new libraries."""
    public = headers_in((root / PUBLIC_HEADERS).read_text())
    for header in folder.rglob("*.h"):
        if header.relative_to(folder).as_posix() not in public:
            header.unlink()


def install(root, archives, prefix, names=tuple(COMPONENTS)):
    """Installs these components and what they stand on.

    `archives` is the folder of lib*_archive.a and *_archive.headers of
    raft/embed, in bazel-bin. Returns the names of what was installed.
    """
    version = version_of(root)
    names = with_those_above(names)
    remove_stale_headers(root, prefix / "include/raftproof")
    for name in names:
        built = archives.parents[1] / COMPONENTS[name].package
        install_component(root, name, built / f"lib{name}_archive.a",
                          built / f"{name}_archive.headers", prefix, version)
    folder = prefix / "lib/cmake/Raftproof"
    write(folder / "RaftproofConfig.cmake", filled(root, "config.cmake"))
    major, minor, _ = version.split(".")
    write(folder / "RaftproofConfigVersion.cmake",
          filled(root, "version.cmake", version=version, major=major, minor=minor))
    return names
