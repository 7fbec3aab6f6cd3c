"""Sets up and builds what a campaign needs; the time that takes is not its."""

import functools
import os
import pathlib
import subprocess
import sys
import tempfile

from harness.campaign.store import Refused
from harness.support.installation import (
    HAS_CHECKOUT, executable, needs_checkout)
from harness.support.paths import ROOT
from harness.support.toolchain import tool

RAFTPROOF = "//harness:raftproof"
SERVER_SIMULATION = "//harness:raftproof_server"
# It lacks the subcommands that no campaign calls, and so builds sooner.
FOR_CAMPAIGNS = "//harness:campaign_raftproof"


def require_checkout(what):
    """Raises Refused in an installed copy."""
    if not HAS_CHECKOUT:
        raise Refused(needs_checkout(what))


def built(config, *targets):
    """Builds the targets. Returns their programs. `config` is an option for Bazel,
    or empty. Raises Refused."""
    require_checkout(f"building {' '.join(targets)}")
    job = ("--fuzz" if config not in ("", "--config=opt") else
           "--campaign" if all(one.endswith("raftproof") for one in targets)
           else "--build")
    if subprocess.run((ROOT / "ci/setup", job)).returncode:
        raise Refused("ci/setup could not install the build dependencies")
    paths = programs(config, *targets)
    if not all(path.exists() for path in paths):
        print(f"building {f'with {config}' if config else 'the tests'}; the first build takes minutes ...",
              file=sys.stderr, flush=True)
    # How far it is, and what is wrong, but not what it is about to do.
    quiet = ("--ui_event_filters=-info", "--show_result=0",
             "--noshow_loading_progress")
    if subprocess.run(("bazel", "build", *config.split(), *quiet, *targets),
                      cwd=ROOT).returncode:
        raise Refused(f"the build of {' '.join(targets)} failed")
    return paths


def programs(config, *targets):
    """Where they are, built or not."""
    done = subprocess.run(("bazel", "info", *config.split(), "bazel-bin"), cwd=ROOT,
                          text=True, stdout=subprocess.PIPE,
                          stderr=subprocess.DEVNULL)
    folder = pathlib.Path(done.stdout.strip())
    return [folder / target[2:].replace(":", "/") for target in targets]


def why_no_fuzzers() -> str | None:
    """Installs libFuzzer if possible, and links a target to see whether it works."""
    if subprocess.run((ROOT / "ci/setup", "--fuzz"), check=False).returncode:
        return "`ci/setup --fuzz` could not install libFuzzer"
    with tempfile.TemporaryDirectory() as folder:
        linked = subprocess.run(
            (tool("clang++"), "-fsanitize=fuzzer,address,undefined", "-x", "c++", "-", "-o", "target"),
            input=b'extern "C" int LLVMFuzzerTestOneInput() { return 0; }',
            cwd=folder, capture_output=True, check=False)
    return "the toolchain has no libFuzzer" if linked.returncode else None


def built_program():
    return executable() or built("--config=opt", FOR_CAMPAIGNS)[0]


def server_program(program: pathlib.Path) -> pathlib.Path:
    return program.with_name(program.name + "_server")


@functools.cache
def server_simulation(program: pathlib.Path) -> pathlib.Path:
    """The program that `program` starts for drive=server, which may be missing.
    That of the checkout's own build is brought up to date. Raises Refused."""
    # A test would wait for the Bazel that runs it.
    if (HAS_CHECKOUT and "TEST_TMPDIR" not in os.environ
            and program.is_relative_to((ROOT / "bazel-out").resolve())
            and program in (path.resolve() for path in
                            programs("--config=opt", RAFTPROOF, FOR_CAMPAIGNS))):
        built("--config=opt", f"//harness:{program.name}_server")
    return server_program(program)
