"""Builds a Go package with goroutines into a subject for `raftproof run --subject`.

The package is either an adapter that calls threads.Main, or a Raft with the
interface of the MIT 6.5840 lab, which needs no adapter. None of its files
change. See threaded-go.md in the manual.
"""

import argparse
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
from typing import Any

from . import lab, overlay
from .overlay import GO_VERSION, BuildError

KIT = overlay.HERE.parent
HOW_TO_GET_GO = f"""\
With Go 1.21 or later, run this first:  export GOTOOLCHAIN=go{GO_VERSION}.3
Or install it, and pass --go go-{GO_VERSION}/bin/go:
  micromamba create -p ./go-{GO_VERSION} -c conda-forge go-nocgo={GO_VERSION}"""


class Go:
    """The go command, with the kit on its import path."""

    def __init__(self, program: str, package: pathlib.Path, scratch: pathlib.Path) -> None:
        self.program, self.package = program, package
        self.environment = {**os.environ, "CGO_ENABLED": "0"}
        # The user may select a version, but no go.mod may.
        if not os.environ.get("GOTOOLCHAIN", "").startswith("go"):
            self.environment["GOTOOLCHAIN"] = "local"
        version = self.run("version", folder=scratch)
        found = re.search(rf" go({re.escape(GO_VERSION)}(\.\d+)?) ", version)
        if not found:
            raise BuildError(f"the kit for threads supports only Go {GO_VERSION}, but {program} is "
                             f"'{version.strip()}'.\n{HOW_TO_GET_GO}")
        self.version = found[1]
        self.goroot = self.use_goroot(scratch)
        module = next((folder for folder in (package, *package.parents)
                       if (folder / "go.mod").is_file()), None)
        if module and os.environ.get("GO111MODULE") != "off":
            self.kit = KIT
            self.use_workspace({module, KIT}, scratch)
        else:
            self.kit = scratch / "gopath/src/raftproof/subject"
            self.use_gopath(scratch / "gopath")

    def use_goroot(self, scratch: pathlib.Path) -> pathlib.Path:
        """An overlay cannot replace files in the module cache, where GOTOOLCHAIN
        puts a Go. A link gives those files another path."""
        goroot, cache = map(pathlib.Path,
                            self.run("env", "GOROOT", "GOMODCACHE", folder=scratch).splitlines())
        if not cache.is_absolute() or not goroot.resolve().is_relative_to(cache.resolve()):
            return goroot
        link = scratch / "goroot"
        link.symlink_to(goroot)
        self.program = str(goroot / "bin/go")
        self.environment |= {"GOROOT": str(link), "GOTOOLCHAIN": "local"}
        return link

    def use_workspace(self, modules: set[pathlib.Path], scratch: pathlib.Path) -> None:
        lines = [f"go {self.version}", *(f"use {json.dumps(str(one))}" for one in sorted(modules))]
        (scratch / "go.work").write_text("\n".join(lines) + "\n", encoding="utf-8")
        self.environment |= {"GO111MODULE": "on", "GOWORK": str(scratch / "go.work")}

    def use_gopath(self, gopath: pathlib.Path) -> None:
        self.kit.parent.mkdir(parents=True)
        self.kit.symlink_to(KIT)
        folders = [str(gopath), os.environ.get("GOPATH", "")]
        # Labs before 2020 import "labrpc", and those of 2020 import "../labrpc".
        if self.package.parent.name == "src" and not any(
                '"../' in path.read_text(encoding="utf-8") for path in self.package.glob("*.go")):
            folders.append(str(self.package.parents[1]))
        self.environment |= {"GO111MODULE": "off", "GOPATH": ":".join(filter(None, folders))}

    def run(self, *arguments: object, folder: pathlib.Path | None = None) -> str:
        try:
            done = subprocess.run((self.program, *map(str, arguments)), text=True, check=False,
                                  cwd=folder or self.package, env=self.environment,
                                  stdout=subprocess.PIPE)
        except OSError as error:
            raise BuildError(f"cannot run {self.program}: {error.strerror}; "
                             f"the kit for threads needs Go {GO_VERSION}.\n{HOW_TO_GET_GO}") from None
        if done.returncode != 0:
            raise BuildError(f"`go {arguments[0]}` failed")
        return done.stdout

    def packages(self) -> list[dict[str, Any]]:
        """The dependencies outside the standard library, and then the package itself."""
        listed = self.run("list", "-deps", "-json=Dir,ImportPath,Name,GoFiles,Standard", ".")
        rows = json.loads("[" + listed.replace("}\n{", "},{") + "]")
        return [row for row in rows if not row.get("Standard")]


def files_of(*packages: dict[str, Any]) -> list[pathlib.Path]:
    return [pathlib.Path(one["Dir"], name) for one in packages for name in one.get("GoFiles", ())]


def build(options: argparse.Namespace, scratch: pathlib.Path) -> None:
    package = options.package.resolve()
    if not any(package.glob("*.go")):
        raise BuildError(f"{options.package} is no folder with Go files")
    go = Go(options.go, package, scratch)
    texts = overlay.edited_sources(go.goroot)
    texts[go.kit / "threads/runtime.go"] = (overlay.HERE / "bindings.go.txt").read_text("utf-8")
    *imported, own = go.packages()
    target = "."
    if own["Name"] != "main":
        texts |= lab.edited_sources(files_of(own), files_of(*imported))
        # This folder exists only in the overlay.
        target = "./raftproof_main"
        path = ".." if own["ImportPath"].startswith("_") else own["ImportPath"]
        texts[package / target / "main.go"] = lab.main_source(
            path, options.name or package.name, files_of(own))
    replace = {}
    for number, (original, text) in enumerate(texts.items()):
        replace[str(original)] = str(scratch / f"{number}.go")
        (scratch / f"{number}.go").write_text(text, encoding="utf-8")
    (scratch / "overlay.json").write_text(json.dumps({"Replace": replace}), encoding="utf-8")
    go.run("build", "-overlay", scratch / "overlay.json", "-o", options.output.absolute(),
           "-buildvcs=false", *(("-ldflags", options.ldflags) if options.ldflags else ()), target)


def main() -> int:
    parser = argparse.ArgumentParser(prog="build_subject", description=__doc__,
                                     epilog=f"It supports only Go {GO_VERSION}.")
    parser.add_argument("package", type=pathlib.Path, help="the package's folder")
    parser.add_argument("-o", "--output", type=pathlib.Path, required=True, metavar="FILE",
                        help="the program to write")
    parser.add_argument("--go", default="go", metavar="PROGRAM", help="default: go")
    parser.add_argument("--name", help="the name of a lab's Raft in reports; default: its folder")
    parser.add_argument("--ldflags", metavar="FLAGS", help="as for go build")
    options = parser.parse_args()
    if os.sep in options.go:
        options.go = os.path.abspath(options.go)
    try:
        with tempfile.TemporaryDirectory() as scratch:
            build(options, pathlib.Path(scratch))
    except BuildError as error:
        print(f"build_subject: {error}", file=sys.stderr)
        return 2
    return 0
