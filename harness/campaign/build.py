"""Sets up and builds what a campaign needs; the time that takes is not its."""

import pathlib
import subprocess

from harness.campaign.store import Refused
from harness.support.installation import (
    HAS_CHECKOUT, executable, needs_checkout)
from harness.support.paths import ROOT

RAFTPROOF = "//harness:raftproof"


def require_checkout(what):
    """Raises Refused in an installed copy."""
    if not HAS_CHECKOUT:
        raise Refused(needs_checkout(what))


def built(config, *targets):
    """Builds the targets. Returns their programs. Raises Refused."""
    require_checkout(f"building {' '.join(targets)}")
    job = ("--fuzz" if config != "--config=opt" else
           "--campaign" if all(one.endswith("raftproof") for one in targets)
           else "--build")
    if subprocess.run((ROOT / "ci/setup", job)).returncode:
        raise Refused("ci/setup could not install the build dependencies")
    # How far it is, and what is wrong, but not what it is about to do.
    quiet = ("--ui_event_filters=-info", "--show_result=0",
             "--noshow_loading_progress")
    if subprocess.run(("bazel", "build", config, *quiet, *targets),
                      cwd=ROOT).returncode:
        raise Refused(f"the build of {' '.join(targets)} failed")
    return programs(config, *targets)


def programs(config, *targets):
    """Where they are, built or not."""
    done = subprocess.run(("bazel", "info", config, "bazel-bin"), cwd=ROOT,
                          text=True, stdout=subprocess.PIPE,
                          stderr=subprocess.DEVNULL)
    folder = pathlib.Path(done.stdout.strip())
    return [folder / target[2:].replace(":", "/") for target in targets]


def built_program():
    return executable() or built("--config=opt", RAFTPROOF)[0]
