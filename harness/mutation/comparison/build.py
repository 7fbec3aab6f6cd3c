"""Builds the programs of a comparison."""

import pathlib
import shutil
import subprocess
from collections.abc import Sequence

from harness.campaign.engines import targets
from harness.campaign.program import Program
from harness.mutation import hunt_tree, switches
from harness.mutation.comparison.search import FUZZERS, Programs
from harness.mutation.engines import LIBFUZZER, fuzzer_config
from harness.mutation.mutant_programs import LABEL
from harness.mutation.planted_bugs import planted_bugs
from harness.mutation.sampling.programs import Build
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


def current(mutants: dict[str, switches.Switch], engines: Sequence[str],
            folder: pathlib.Path) -> Programs:
    """Those of the checkout, which are kept in `folder`. Raises Failed."""
    def switched(config: str, labels: Sequence[str]) -> dict[str, pathlib.Path]:
        return Build(labels, config, folder).switched(switches.rewritten(mutants, ROOT), labels)

    binaries: dict[str, pathlib.Path] = {}
    if LIBFUZZER.keys() & engines:
        labels = {name: targets.targets()[name] for name in FUZZERS}
        programs = switched(fuzzer_config(), list(labels.values()))
        binaries = {name: programs[label] for name, label in labels.items()}
    return Programs(Program(switched("opt", [LABEL])[LABEL]), binaries)


def older(commit: str, names: Sequence[str]) -> Programs:
    """Those of a commit, with its own patches. Needs an open hunt_tree.Workshop."""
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
    program, complaint = hunt_tree.build_one(("--config=opt", "harness", "raftproof"), "older_raftproof")
    if complaint:
        raise Failed(complaint)
    return Programs(Program(program), {}, is_older=True)
