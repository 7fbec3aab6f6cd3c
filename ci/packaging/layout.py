"""Writes a complete installation. The tarball and the .deb hold the same tree.

No file names the prefix, so the tree can be moved. docs/install.md lists it.
"""

import pathlib
import re
import shutil
from collections.abc import Iterator

from ci.packaging import completion, installed
from ci.packaging.build import Products
from harness.campaign.program import commit
from harness.support.installation import COMMIT_FILE
from harness.support.paths import ROOT

SHARE = "share/raftproof"
DOCS = "share/doc/raftproof"
COMPLETIONS = "share/bash-completion/completions"
WITHOUT_COMPLETION = {"raftproof_supervisor"}  # Only `raftproof chaos` starts it.
# These files keep their paths below SHARE.
RUNTIME = (
    "harness/__init__.py", "harness/flags/launcher/launch.py",
    "harness/campaign/**/*", "harness/chaos/**/*", "harness/support/**/*",
    "harness/mutation/*.py",
    "raft/example/kv_server/processes.py",
    "corpus/models/small/*", "corpus/models/large/*", "corpus/models/node/*",
    # The SARIF report quotes the invariants.
    "invariants/*.cc", "invariants/*/*.cc")
NOT_RUNTIME = re.compile(r"(^|/)(tests|testdata|__pycache__)/|_test\.\w+$|"
                         r"BUILD\.bazel$|/supervised/(testing|linux_case)\.py$")
KITS = ROOT / "harness/subject/kits"  # Installed as SHARE/kits.
ADAPTERS = ROOT / "harness/subject/adapters"  # These are installed in SHARE/adapters.
RELEASED = ("etcd/*.go", "hashicorp/*.go", "libraft/*.c", "libraft/*.inc", "pysyncobj/*.py")
# These keep their paths below SHARE/examples, as their #include lines expect.
EXAMPLES = ("raft/example/CMakeLists.txt", "raft/example/*.cc", "raft/example/kv/*",
            "raft/example/sqlite/*", "harness/conformance/sqlite/*",
            "harness/node_sim/example/*.cc", "harness/node_sim/example/*.h",
            "harness/node_sim/example/CMakeLists.txt",
            "harness/node_sim/example/traces/*", "harness/node_sim/*_main.cc")
MANUAL = ("README.md", "CHANGELOG.md", "LICENSE", "docs/**/*")
IMAGE = re.compile(r"!\[[^\]]*\]\((?!\w+:)([^)\s]+)\)")
# The programs contain code of these libraries. The patterns match the license
# texts in Debian's packages.
DEBIAN_DOCS = pathlib.Path("/usr/share/doc")
THIRD_PARTY = {"boost": "libboost[0-9]*-dev", "cli11": "libcli11-dev",
               "fmt": "libfmt-dev", "nlohmann-json": "nlohmann-json3-dev",
               "protobuf": "libprotobuf-dev", "xxhash": "libxxhash-dev",
               "rapidcheck": "librapidcheck-dev", "rapidjson": "rapidjson-dev",
               "zlib": "zlib1g-dev"}


def copy(source: pathlib.Path, target: pathlib.Path, mode: int = 0o644) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    target.unlink(missing_ok=True)  # A running program cannot be overwritten.
    shutil.copyfile(source, target)
    target.chmod(mode)


def sources(patterns: tuple[str, ...]) -> Iterator[pathlib.Path]:
    """Yields paths relative to the checkout."""
    for pattern in patterns:
        files = sorted(path for path in ROOT.glob(pattern) if path.is_file())
        if not files:
            raise FileNotFoundError(0, "no such file", str(ROOT / pattern))
        yield from (path.relative_to(ROOT) for path in files)


def install_runtime(share: pathlib.Path) -> None:
    # A campaign would still explore the models of an earlier version.
    if (share / COMMIT_FILE).exists():
        shutil.rmtree(share)
    installed.write(share / COMMIT_FILE, commit() + "\n")
    for path in sources(RUNTIME):
        if not NOT_RUNTIME.search(path.as_posix()):
            copy(ROOT / path, share / path)
    for path in sources((f"{KITS.relative_to(ROOT)}/*/**/*",)):
        if not NOT_RUNTIME.search(path.as_posix()):
            copy(ROOT / path, share / (ROOT / path).relative_to(KITS.parent),
                 0o755 if path.name == "build_subject" else 0o644)
    for path in sources(tuple(f"{ADAPTERS.relative_to(ROOT)}/{one}" for one in RELEASED)):
        copy(ROOT / path, share / (ROOT / path).relative_to(ADAPTERS.parent))


def install_examples(folder: pathlib.Path) -> None:
    for path in sources(EXAMPLES):
        if not NOT_RUNTIME.search(path.as_posix()) and not path.match("*_fuzz.cc"):
            copy(ROOT / path, folder / path)


def install_manual(docs: pathlib.Path) -> None:
    for path in sources(MANUAL):
        copy(ROOT / path, docs / path)
        if path.suffix == ".md":
            for link in IMAGE.findall((ROOT / path).read_text()):
                image = (ROOT / path.parent / link).resolve()
                copy(image, docs / image.relative_to(ROOT))
    copy(ROOT / "LICENSE", docs / "copyright")  # Debian's name for it.


def third_party_licenses() -> dict[str, pathlib.Path | None]:
    """A license text is None if this machine does not have it."""
    return {name: max(DEBIAN_DOCS.glob(f"{package}/copyright"), default=None)
            for name, package in THIRD_PARTY.items()}


def missing_licenses() -> list[str]:
    return [name for name, path in third_party_licenses().items() if not path]


def install(products: Products, prefix: pathlib.Path) -> None:
    """Raises OSError or PackagingError."""
    installed.install(ROOT, products.archives, prefix)
    install_runtime(prefix / SHARE)
    install_examples(prefix / SHARE / "examples")
    install_manual(prefix / DOCS)
    for name, text in third_party_licenses().items():
        if text:
            copy(text, prefix / DOCS / "third-party" / f"{name}.txt")
    for name, program in products.programs.items():
        copy(program, prefix / "bin" / name, 0o755)
    for name in products.programs.keys() - WITHOUT_COMPLETION:
        installed.write(prefix / COMPLETIONS / name,
                        completion.bash_script(prefix / "bin" / name))
