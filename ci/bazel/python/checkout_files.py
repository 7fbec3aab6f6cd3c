#!/usr/bin/env python3
"""Prints a digest of each kind of file in the checkout, as Bazel's workspace status.

A glob ends at a package's boundary, so tests depend on these digests instead
(ci/bazel/python.bzl).
"""

import os

KINDS = ("cpp", "pages", "rest")
ROOT = os.path.normpath(os.path.join(os.path.realpath(__file__), "../../../.."))
GENERATED = ("out/", "report/", "bazel-", ".git/")


def kind_of(path: str) -> str:
    """`path` is relative to the checkout."""
    # Every campaign reads the sources of the invariants, for its reports.
    if path.endswith((".cc", ".h", ".inc")) and not path.startswith("invariants/"):
        return "cpp"
    return "pages" if path.endswith(".md") or path.startswith("docs/") else "rest"


def files_in(root: str) -> "list[tuple[str, str]]":
    """Each file's path, and a letter that depends on whether git tracks it."""
    if os.path.exists(f"{root}/.git"):
        import subprocess  # Every Python process of a test imports this module.
        listed = subprocess.run(
            "git ls-files -z -t --cached --others --exclude-standard", shell=True,
            cwd=root, check=False, capture_output=True)
        # Without git, or in another user's repository, the walk finds a superset.
        if not listed.returncode:
            return [(line[2:], line[0]) for line in os.fsdecode(listed.stdout).split("\0")[:-1]]
    found = []
    for folder, below, names in os.walk(root):
        prefix = f"{folder}/"[len(root) + 1:]
        below[:] = [name for name in below if name != "__pycache__"
                    and not f"{prefix}{name}/".startswith(GENERATED)]
        found += [(prefix + name, "?") for name in names]
    return found


def main() -> None:
    import hashlib
    digests = {kind: hashlib.sha256() for kind in KINDS}
    for path, status in sorted(files_in(ROOT)):
        if os.path.isfile(full := f"{ROOT}/{path}") and os.access(full, os.R_OK):
            with open(full, "rb") as file:
                data = file.read()
            header = ascii((path, status, os.access(full, os.X_OK), len(data)))
            digests[kind_of(path)].update(header.encode() + data)
    for kind, digest in digests.items():
        print(f"STABLE_CHECKOUT_{kind.upper()} {digest.hexdigest()}")


if __name__ == "__main__":
    main()
