"""Precompiled system headers for clang-tidy, which otherwise mostly parses them."""

import ast
import pathlib
import re
import threading

from ci.linting.tools import ROOT, LintError, findings

# A file that includes one of these gets a precompiled header with it.
LIBRARIES = ("gtest/gtest.h", "CLI/CLI.hpp")


def common_headers() -> list[str]:
    """Those that the build precompiles."""
    text = (ROOT / "ci/bazel/compiler.bzl").read_text()
    listed, = re.findall(r"^_SOURCES = (\[.*?^\])", text, re.MULTILINE | re.DOTALL)
    return list(ast.literal_eval(listed))


class Precompiled:
    """Builds each header in `folder` when a file first needs it."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        self.locks = {library: threading.Lock() for library in ("", *LIBRARIES)}

    def flags_for(self, preprocessed: str) -> tuple[str, ...]:
        """Raises LintError."""
        library = next((name for name in LIBRARIES if f'/{name}"' in preprocessed), "")
        header = self.folder / f"{pathlib.Path(library).stem or 'common'}.h"
        output = header.with_suffix(".pch")
        with self.locks[library]:
            if not output.exists():
                header.write_text("".join(
                    f"#include <{name}>\n" for name in (library, *common_headers()) if name))
                if error := findings("clang++-22", "-std=c++23", "-fpch-instantiate-templates",
                                     "-xc++-header", header, "-o", output):
                    raise LintError(f"cannot precompile headers: {error.splitlines()[0]}")
        return "-include-pch", str(output)
