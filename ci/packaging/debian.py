"""Makes the Debian package. This needs no root."""

import hashlib
import math
import os
import pathlib
import tempfile

from ci.packaging.build import output_of

CONTROL = """\
Package: raftproof
Version: {version}
Architecture: amd64
Maintainer: Raftproof maintainers
Installed-Size: {kibibytes}
Depends: {libraries}, python3 (>= 3.11)
Suggests: bash-completion, libfmt-dev, libxxhash-dev, libisal-dev, \
libssl-dev, libboost1.81-dev
Section: devel
Priority: optional
Description: Raft library for C++23 with a deterministic simulator
 The package contains the simulator, model checker and linearizability checker
 (raftproof), a replicated key-value store (kv_server, kv), and the static
 libraries and headers. Linking the libraries needs the suggested -dev packages.
"""


def library_dependencies(programs: list[pathlib.Path]) -> str:
    """Returns the packages, with versions, of the symbols that are used."""
    with tempfile.TemporaryDirectory() as folder:
        # dpkg-shlibdeps runs only in a source package.
        control = pathlib.Path(folder, "debian/control")
        control.parent.mkdir()
        control.write_text("Source: raftproof\n\nPackage: raftproof\n"
                           "Architecture: any\n")
        output = output_of("dpkg-shlibdeps", "-O", *programs,
                           cwd=pathlib.Path(folder))
    return output.strip().removeprefix("shlibs:Depends=")


def write_deb(root: pathlib.Path, version: str, timestamp: int, level: int,
              target: pathlib.Path) -> None:
    """`root` holds usr/, and gets a DEBIAN/ folder. `level` is that of xz."""
    files = sorted(path for path in root.rglob("*") if path.is_file())
    control = CONTROL.format(
        version=version,
        kibibytes=sum(math.ceil(path.stat().st_size / 1024) for path in files),
        libraries=library_dependencies(sorted(root.glob("usr/bin/*"))))
    sums = "".join(f"{hashlib.md5(path.read_bytes()).hexdigest()}  "
                   f"{path.relative_to(root)}\n" for path in files)
    folder = root / "DEBIAN"
    folder.mkdir()
    folder.chmod(0o755)
    for name, text in ("control", control), ("md5sums", sums):
        (folder / name).write_text(text)
        (folder / name).chmod(0o644)
    output_of("dpkg-deb", "--root-owner-group", "-Zxz", f"-z{level}", "--build",
              root, target,
              env={**os.environ, "SOURCE_DATE_EPOCH": str(timestamp)})
