"""Builds the release packages for x86-64 Linux.

    ci/package --out DIR

Writes raftproof-VERSION-linux-x86_64.tar.xz and raftproof_VERSION_amd64.deb.
Both contain the files that ci/install installs (docs/install.md). Run this on
Debian 12.

Exit codes: 0 success; 2 invalid usage, a failed build, or a program that needs
a shared library other than libc, libstdc++ and OpenSSL 3.
"""

import lzma
import os
import pathlib
import platform
import shutil
import tarfile
import tempfile
import time

from ci.packaging import build, debian, elf, installed, layout
from ci.packaging.build import PackagingError, Products
from harness.support import children
from harness.support.command_line import Parser
from harness.support.paths import ROOT

TOOLS = ("dpkg-deb", "dpkg-shlibdeps", "readelf")
XZ_LEVEL = 6


def normalize_modes(root: pathlib.Path) -> None:
    """Makes the packages independent of the umask."""
    for path in (root, *root.rglob("*")):
        path.chmod(0o755 if path.is_dir() or path.stat().st_mode & 0o100
                   else 0o644)


def write_tarball(tree: pathlib.Path, name: str, timestamp: int, level: int,
                  target: pathlib.Path) -> None:
    def owned_by_root(member: tarfile.TarInfo) -> tarfile.TarInfo:
        member.uid = member.gid = 0
        member.uname = member.gname = "root"
        member.mtime = timestamp
        return member

    with (lzma.open(target, "wb", preset=level) as stream,
          tarfile.open(fileobj=stream, mode="w") as tarball):
        tarball.add(tree, name, filter=owned_by_root)


def write_packages(products: Products, out: pathlib.Path,
                   level: int = XZ_LEVEL) -> list[pathlib.Path]:
    """Returns the tarball and the .deb. A failure leaves neither in `out`."""
    version, timestamp = installed.version_of(ROOT), int(time.time())
    name = f"raftproof-{version}-linux-x86_64"
    with tempfile.TemporaryDirectory(dir=out.resolve()) as folder:
        root = pathlib.Path(folder, "root")
        tarball = pathlib.Path(folder, f"{name}.tar.xz")
        deb = pathlib.Path(folder, f"raftproof_{version}_amd64.deb")
        layout.install(products, root / "usr")
        normalize_modes(root)
        write_tarball(root / "usr", name, timestamp, level, tarball)
        debian.write_deb(root, version, timestamp, level, deb)
        return [path.replace(out / path.name) for path in (tarball, deb)]


def check_machine() -> None:
    """Fails before the build, which takes minutes."""
    if platform.machine() != "x86_64":
        raise PackagingError(f"this machine is {platform.machine()}; packages "
                             "are built on x86_64")
    if missing := [tool for tool in TOOLS if not shutil.which(tool)]:
        raise PackagingError(f"not on PATH: {', '.join(missing)}; build the "
                             "packages on Debian 12")
    if missing := layout.missing_licenses():
        raise PackagingError(f"{layout.DEBIAN_DOCS} has no license text for "
                             f"{', '.join(missing)}")


def package(out: pathlib.Path) -> list[pathlib.Path]:
    try:
        out.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise PackagingError(
            f"cannot write to {out}: {error.strerror}") from None
    if not os.access(out, os.W_OK):
        raise PackagingError(f"cannot write to {out}: Permission denied")
    build.set_up("--package")
    check_machine()
    print("ci/package: building; the first build takes several minutes",
          flush=True)
    products = build.everything()
    elf.check(products.programs)
    return write_packages(products, out)


def main() -> None:
    parser = Parser("ci/package", __doc__)
    parser.add_argument("--out", metavar="DIR", type=pathlib.Path,
                        required=True, help="the folder for the packages")
    try:
        print(*package(parser.parse_args().out), sep="\n")
    except (PackagingError, OSError) as error:
        parser.exit(2, f"ci/package: {error}\n")


if __name__ == "__main__":
    children.run_tool("ci/package", main)
