"""Profiles for profile-guided optimization. None is stored with the project:
each is good for one version and one workload only."""

import hashlib

from harness.support import building
from harness.support.toolchain import tool

OUT = building.ROOT / "out/profile"


def counting_into(folder):
    """The variable with which programs that count leave that in `folder`."""
    return {"LLVM_PROFILE_FILE": f"{folder}/%p.profraw"}


def flag_for(folder):
    """The flag of Bazel that builds for what was counted into `folder`."""
    merged = folder / "merged"
    building.run("the profile", (tool("llvm-profdata"), "merge", "-o", merged,
                                 *sorted(folder.glob("*.profraw"))))
    counts = merged.read_bytes()
    # Named after its contents: Bazel goes by the name alone.
    profile = OUT / f"{hashlib.sha256(counts).hexdigest()}.profdata"
    OUT.mkdir(parents=True, exist_ok=True)
    profile.write_bytes(counts)
    return f"--copt=-fprofile-use={profile}"
