"""Finds the compilers and LLVM tools that the build uses (ci/bazel/tools.bzl)."""

import shutil

from harness.support.paths import ROOT


def tool(name: str) -> str:
    """Returns the command for a tool such as clang++, g++ or llvm-cov.

    The checkout's conda-forge environment comes first, then Debian 12's
    versioned name, then the plain name.
    """
    in_conda = ROOT / "out/conda/bin" / name
    if in_conda.exists():
        return str(in_conda.parent.resolve() / name)
    versioned = f"{name}-{12 if name in ('gcc', 'g++') else 19}"
    return versioned if shutil.which(versioned) else name
