"""Builds programs of ours, and those of others that they are held against."""

import os
import pathlib
import subprocess

from harness.support.paths import ROOT
from harness.support.toolchain import tool

GO = {**os.environ, "GOPATH": "/usr/share/gocode", "GO111MODULE": "off",
      "GOFLAGS": "", "GOCACHE": str(ROOT / "out/go_cache")}


class Failed(Exception):
    """Says what does not build, and what the compiler said."""


def run(what, command, environment=None):
    done = subprocess.run(command, cwd=ROOT, env=environment, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode:
        raise Failed(f"cannot build {what}:\n{done.stdout}")


def build(*labels, config=()):
    """Returns the programs."""
    run(" ".join(labels),
        ("bazel", "build", "--noshow_progress", *config, *labels))
    folder = subprocess.run(("bazel", "info", *config, "bazel-bin"), cwd=ROOT,
                            text=True, stdout=subprocess.PIPE,
                            stderr=subprocess.DEVNULL).stdout.strip()
    return [pathlib.Path(folder) / label[2:].replace(":", "/")
            for label in labels]


def build_go(program, package):
    """Returns `program`; `package` is a file of ours, or etcd's."""
    program.parent.mkdir(parents=True, exist_ok=True)
    run(package, ("go", "build", "-o", program, package), GO)
    return program


def build_c(program, source, library):
    """Returns `program`. The library is linked statically, as ours is."""
    program.parent.mkdir(parents=True, exist_ok=True)
    run(source, (tool("clang"), "-std=c23", "-O2", "-Wall", "-Wextra", "-Werror",
                 "-o", program, source, f"-l:lib{library}.a"))
    return program
