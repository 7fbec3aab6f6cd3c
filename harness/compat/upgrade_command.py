"""Upgrades running clusters member by member from release 0.3.0.

    ci/upgrade              builds 0.3.0 from the git history, once
    ci/upgrade --old DIR    takes the kv_server of 0.3.0 from a folder

Clients write all the time. While the versions are mixed, members join, take
snapshots, catch up from each other's snapshots, lead and crash. After each step
every member must have every acknowledged write. The clusters run in a private
network namespace. A failure keeps logs and data in out/upgrade/.

The last line is `N passed, N failed`. The exit code is 1 if a step failed, and
2 if a version of kv_server is not available.
"""

import argparse
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

from harness.support import building, children
from harness.support.paths import CACHE, ROOT

RELEASE_COMMIT = "1a9e680"
SERVER = "//raft/example/kv_server:kv_server"


def build_release() -> pathlib.Path:
    """Builds outside the workspace, where `//...` cannot find the sources."""
    server = CACHE / f"releases/{RELEASE_COMMIT}/kv_server"
    if server.exists():
        return server
    archive = subprocess.run(("git", "archive", RELEASE_COMMIT), cwd=ROOT,
                             capture_output=True, check=False)
    if archive.returncode != 0:
        raise building.Failed(f"the git history lacks commit {RELEASE_COMMIT}: "
                              "run `git fetch --unshallow`, or pass --old DIR")
    print(f"ci/upgrade: building {RELEASE_COMMIT}", flush=True)
    subprocess.run([ROOT / "ci/setup", "--build"], check=True)
    server.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=server.parent) as scratch:
        tree = pathlib.Path(scratch, "tree")
        tree.mkdir()
        subprocess.run(("tar", "-x"), input=archive.stdout, cwd=tree, check=True)
        built = children.run(
            ("bazel", "--batch", f"--output_base={scratch}/output", "build",
             "--noshow_progress", SERVER), cwd=tree)
        if built.returncode != 0:
            raise building.Failed(f"commit {RELEASE_COMMIT} does not build")
        shutil.move(tree / "bazel-bin/raft/example/kv_server/kv_server", server)
    return server


def build_current() -> pathlib.Path:
    subprocess.run([ROOT / "ci/setup", "--build"], check=True)
    return building.build(SERVER)[0]


def server_in(folder: str) -> pathlib.Path:
    server = pathlib.Path(folder, "kv_server").absolute()
    if not (server.is_file() and os.access(server, os.X_OK)):
        raise argparse.ArgumentTypeError(f"{server} is not a program")
    return server


def main() -> None:
    parser = argparse.ArgumentParser(
        prog="ci/upgrade", description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--old", type=server_in, metavar="DIR",
                        help="a folder with the kv_server of 0.3.0")
    parser.add_argument("--new", type=server_in, metavar="DIR",
                        help="a folder with the kv_server to upgrade to")
    options = parser.parse_args()
    try:
        old = options.old or build_release()
        new = options.new or build_current()
    except (building.Failed, subprocess.CalledProcessError) as error:
        print(f"ci/upgrade: {error}", file=sys.stderr)
        sys.exit(2)
    os.chdir(ROOT)
    os.execv(sys.executable, (sys.executable, "-m", "harness.compat.upgrade",
                              old, new, ROOT / "out/upgrade"))


if __name__ == "__main__":
    children.run_tool("ci/upgrade", main)
