"""Names the patches and scripts that a change has outdated."""

import shutil
import tempfile

from ci.refreshing.changes import Changes
from harness.interop import series
from harness.mutation.mutant_programs import Raftproof
from harness.mutation.planted_bugs import PlantedBug
from harness.support.paths import ROOT

PATCHES = ("corpus/bugs", "harness/canary", "harness/conformance/sqlite/mutants")
SCRIPTS = ("corpus/scripts", "corpus/reference/library")


def check_patches(changes: Changes) -> set[str]:
    """Returns the names of the mutants whose patches do not apply."""
    broken = [patch for folder in PATCHES for patch in sorted(ROOT.glob(f"{folder}/*.patch"))
              if PlantedBug(patch.stem, patch, {}).apply(ROOT, "--dry-run")]
    for patch in broken:
        changes.needs_repair(patch, "it does not apply")
    with tempfile.TemporaryDirectory() as scratch:
        shutil.copytree(ROOT / "raft", f"{scratch}/raft")
        for reverting in series.patches(ROOT):
            if reverting.apply(scratch):
                changes.needs_repair(reverting.path, "it does not apply after those before it")
    return {patch.stem for patch in broken}


def check_scripts(changes: Changes, library: Raftproof) -> None:
    """Their outputs are also those of etcd/raft, so a difference needs a decision."""
    for failure in library.report("script", *(ROOT / folder for folder in SCRIPTS))["failures"]:
        changes.needs_repair(ROOT / failure["file"],
                             "its output differs; see `ci/raftproof script --help`")
