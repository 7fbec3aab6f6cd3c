"""Builds the programs of a comparison in a copy of the project."""

import pathlib
import shutil
import subprocess
from collections.abc import Sequence

from harness.campaign.engines import table, targets
from harness.campaign.program import Program
from harness.mutation import hunt_tree, switches
from harness.mutation.comparison.search import FUZZERS, Programs
from harness.mutation.engines import LIBFUZZER
from harness.mutation.planted_bugs import planted_bugs
from harness.support.building import Failed
from harness.support.paths import ROOT


def switches_in(root: pathlib.Path, names: Sequence[str]) -> dict[str, switches.Switch]:
    """Raises Failed."""
    bugs, found = planted_bugs(root), {}
    for name in names:
        if name not in bugs:
            raise Failed(f"unknown mutant '{name}'; `ci/raftproof bugs` lists them")
        if not (switch := switches.switch_of(bugs[name], root)):
            raise Failed(f"{name} changes more than function bodies; use ci/hunt for it")
        found[name] = switch
    return found


def built(config: str, label: str, prefix: str = "compared") -> pathlib.Path:
    folder, _, target = label.removeprefix("//").partition(":")
    program, complaint = hunt_tree.build_one((config, folder, target),
                                             f"{prefix}_{target}")
    if complaint:
        raise Failed(complaint)
    return pathlib.Path(program)


def current(mutants: dict[str, switches.Switch], engines: Sequence[str]) -> Programs:
    """Of the checkout. Needs an open hunt_tree.Workshop. Raises Failed."""
    hunt_tree.restore()
    switches.install(mutants, hunt_tree.TREE)
    binaries: dict[str, pathlib.Path] = {}
    if LIBFUZZER.keys() & engines:
        rows = table.fuzz_rows()
        binaries |= {name: built(targets.config_of(name + targets.FAST), rows[name].label)
                     for name in FUZZERS}
    return Programs(Program(built("--config=opt", "//harness:raftproof")), binaries)


def older(commit: str, names: Sequence[str]) -> Programs:
    """The same of a commit, with its own patches."""
    archive = subprocess.run(("git", "archive", "--end-of-options", commit), cwd=ROOT,
                             capture_output=True, check=False)
    if archive.returncode:
        raise Failed(f"--against {commit}: {archive.stderr.decode().strip()}")
    hunt_tree.restore()
    for folder in ("raft", "harness", "invariants", "ci", "corpus"):
        shutil.rmtree(hunt_tree.TREE / folder)
    subprocess.run(("tar", "-x", "--touch"), input=archive.stdout, cwd=hunt_tree.TREE,
                   check=True)
    switches.install(switches_in(hunt_tree.TREE, names), hunt_tree.TREE)
    return Programs(Program(built("--config=opt", "//harness:raftproof", "older")), {},
                    is_older=True)
