"""Checks that a packaged program loads only the libraries that we promise."""

import os
import pathlib
import re

from ci.packaging.build import PackagingError, output_of

RUNTIME = frozenset({"ld-linux-x86-64.so.2", "libc.so.6", "libm.so.6",
                     "libgcc_s.so.1", "libstdc++.so.6"})
OPENSSL = frozenset({"libssl.so.3", "libcrypto.so.3"})
ALLOWED = {"raftproof": RUNTIME, "kv_server": RUNTIME | OPENSSL,
           "kv": RUNTIME | OPENSSL, "raftproof_server": RUNTIME | OPENSSL,
           "raftproof_supervisor": RUNTIME}


def problems_of(name: str, program: pathlib.Path) -> list[str]:
    dynamic = output_of("readelf", "--dynamic", "--wide", program,
                        env={**os.environ, "LC_ALL": "C"})
    needed = re.findall(r"\(NEEDED\).*?\[(.*)\]", dynamic)
    if "libc.so.6" not in needed:
        return [f"{name} is not linked to glibc, or readelf did not list it"]
    folders = [folder
               for path in re.findall(r"\((?:RUN|R)PATH\).*?\[(.*)\]", dynamic)
               for folder in path.split(":")]
    return [*(f"{name} needs {library}" for library in needed
              if library not in ALLOWED[name]),
            *(f"{name} loads libraries from {folder}" for folder in folders
              if not folder.startswith("$ORIGIN"))]


def check(programs: dict[str, pathlib.Path]) -> None:
    """Raises PackagingError with every dependency that is not allowed."""
    problems = [problem for name, program in programs.items()
                for problem in problems_of(name, program)]
    if problems:
        raise PackagingError("the programs would not run on other machines: " +
                             "; ".join(problems))
