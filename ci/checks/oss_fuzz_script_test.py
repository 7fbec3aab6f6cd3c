"""What ci/oss-fuzz/build.sh asks of a compiler that only writes it down: to
build all targets takes too long for each change."""

import pathlib
import re
import tempfile

from harness.support import oss_fuzz
from harness.support.case_filter import cases_in
from harness.support.oss_fuzz import ROOT

COMPILER = """#!/bin/sh
for last; do :; done
[ "$last" = - ] || echo "$@" >"$last"
"""
# By how the names of its headers begin: the package, and what is linked.
LIBRARIES = {
    "boost/asio/ssl": ("libssl-dev", "-lssl", "-lcrypto"),
    "boost/": ("libboost",),
    "CLI/": ("libcli11-dev",),
    "fmt/": ("libfmt-dev",),
    "google/protobuf/": ("libprotobuf-dev", "-lprotobuf"),
    "isa-l/": ("libisal-dev",),
    "nlohmann/": ("nlohmann-json3-dev",),
    "openssl/": ("libssl-dev", "-lssl", "-lcrypto"),
    "xxhash.h": ("libxxhash-dev", "-lxxhash"),
    "zlib.h": ("zlib1g-dev", "-lz"),
}
LIBC = ("arpa/", "linux/", "netinet/", "sys/", "dirent.h", "fcntl.h", "poll.h",
        "pthread.h", "strings.h", "unistd.h", "dlfcn.h", "execinfo.h", "link.h")


def build(folder, flags, target="quorum_fuzz"):
    """Returns what the linker was told."""
    for name, text in (("c++", COMPILER), ("protoc", "#!/bin/sh\n")):
        (folder / name).write_text(text)
        (folder / name).chmod(0o755)
    out = oss_fuzz.build(folder, flags, "-engine", [target],
                         CXX=str(folder / "c++"), PATH=f"{folder}:/usr/bin:/bin")
    return (out / target).read_text()


def headers():
    """Those of third parties that the sources of any target name."""
    listed = (ROOT / "ci/oss-fuzz/sources.txt").read_text()
    return {header for name in re.findall(r"\S+\.cc\b", listed)
            for header in re.findall(r"^#include <(.*\..*)>",
                                     (ROOT / name).read_text(), re.M)
            if not header.startswith(LIBC)}


def test_what_is_included_is_installed_and_linked_statically(folder):
    static = re.search("-Bstatic(.*)-Bdynamic", build(folder, ""))[1].split()
    for header in headers():
        rows = [row for name, row in LIBRARIES.items()
                if header.startswith(name)]
        assert rows, f"{header} belongs to no known library"
        for package, *linked in rows:
            assert set(linked) <= set(static), f"{header} needs {linked}"
            for place in ("ci/oss-fuzz", ".clusterfuzzlite"):
                assert package in (ROOT / place / "Dockerfile").read_text()


def test_nothing_stays_of_a_build_with_another_sanitizer(folder):
    build(folder, "-fsanitize=address")
    build(folder, "-fsanitize=undefined")
    objects = [path.read_text() for path in folder.rglob("*.o")]
    assert objects and all("=undefined" in told for told in objects), objects


def test_only_cluster_targets_take_no_coverage_from_the_harness(folder):
    for target, expected in (("node_fuzz", {"harness", "invariants"}),
                             ("node_messages_fuzz", set()), ("model_fuzz", set())):
        (folder / target).mkdir()
        build(folder / target, "-fsanitize=address,fuzzer-no-link", target)
        objects = folder / target / "work/objects"
        assert {path.relative_to(objects).parts[1]
                for path in objects.rglob("*.o")
                if "-fno-sanitize=" in path.read_text()} == expected
        assert (objects / "harness").exists() == (target == "model_fuzz")
        assert bool(list((folder / target).rglob("*.options"))) == bool(expected)


def main():
    tests = cases_in(globals())
    for test in tests:
        with tempfile.TemporaryDirectory() as folder:
            test(pathlib.Path(folder))
    print(f"{len(tests)} tests passed")


if __name__ == "__main__":
    main()
