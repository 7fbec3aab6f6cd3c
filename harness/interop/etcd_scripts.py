"""Finds the data-driven test scripts of etcd-io/raft."""

import pathlib

COMMIT = "cdfbeed"  # The version whose output the library matches.
IN_CHECKOUT = ("testdata", "confchange/testdata", "quorum/testdata")
IN_COPY = ("interaction", "confchange", "quorum")


def without_scripts(directory: pathlib.Path,
                    names: tuple[str, ...]) -> list[str]:
    return [name for name in names if not any((directory / name).glob("*.txt"))]


def folders(directory: pathlib.Path) -> list[pathlib.Path]:
    """Returns the folders to search for scripts.

    `directory` is a checkout, or holds nothing but copies of scripts. Raises
    ValueError if any of the three kinds of script is missing.
    """
    if not directory.is_dir():
        raise ValueError(f"{directory} is not a directory")
    missing = without_scripts(directory, IN_CHECKOUT)
    if not missing:
        return [directory / name for name in IN_CHECKOUT]
    if not without_scripts(directory, IN_COPY):
        return [directory]
    listed = ", ".join(f"{name}/" for name in missing)
    raise ValueError(f"{directory} is not a checkout of etcd-io/raft: "
                     f"no *.txt scripts in {listed}")
