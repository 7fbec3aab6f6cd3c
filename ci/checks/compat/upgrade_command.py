"""Upgrades running clusters member by member from each release since 0.6.0.

    no option       builds the releases from the git history, once
    --from 0.7.0    starts from only this release
    --old DIR       takes the kv_server of a release from a folder

Clients write all the time. While the versions are mixed, members join, take
snapshots, catch up from each other's snapshots, lead and crash. After each step
every member must have every acknowledged write. The clusters run in a private
network namespace. A failure keeps logs and data in out/upgrade/.

With a store of 120 MB from the newest of the releases, an upgrade, a new URL, a
force and a restore may need 1.25 times the memory of an ordinary start.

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

from ci.checks.compat import releases
from harness.support import building, children
from harness.support.paths import CACHE, ROOT

SERVER = "//raft/example/kv_server:kv_server"
# Earlier releases need a stop of all members.
COMMITS = {release: commit for release, commit in releases.COMMITS.items()
           if "0.6.0" in releases.up_to(release)}


def build_release(release: str) -> pathlib.Path:
    """Builds outside the workspace, where `//...` cannot find the sources."""
    commit = COMMITS[release]
    server = CACHE / f"releases/{commit}/kv_server"
    if server.exists():
        return server
    archive = subprocess.run(("git", "archive", commit), cwd=ROOT,
                             capture_output=True, check=False)
    if archive.returncode != 0:
        raise building.Failed(f"the git history lacks commit {commit}: "
                              "run `git fetch --unshallow`, or pass --old DIR")
    print(f"upgrade: building {commit}", flush=True)
    subprocess.run([ROOT / "ci/setup", "--build"], check=True)
    server.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=server.parent) as scratch:
        tree = pathlib.Path(scratch, "tree")
        tree.mkdir()
        subprocess.run(("tar", "-x"), input=archive.stdout, cwd=tree, check=True)
        built = children.run(
            ("bazel", "--batch", f"--output_base={scratch}/output", "build",
             "--noshow_progress", "--action_env=CPLUS_INCLUDE_PATH", SERVER), cwd=tree)
        if built.returncode != 0:
            raise building.Failed(f"commit {commit} does not build")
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


def release_of(server: pathlib.Path) -> str:
    """Raises building.Failed unless the server is that of a release."""
    done = subprocess.run((server, "--version"), text=True, errors="replace",
                          stdin=subprocess.DEVNULL, capture_output=True, check=False)
    version = done.stdout.strip().removeprefix("kv_server ")
    if version not in COMMITS:
        raise building.Failed(f"{server} has version {version!r}; --old needs one "
                              f"of {', '.join(COMMITS)}")
    return version


def main() -> None:
    parser = argparse.ArgumentParser(
        prog="ci/lib/run_module.sh ci.checks.compat.upgrade_command",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    start = parser.add_mutually_exclusive_group()
    start.add_argument("--from", dest="release", choices=COMMITS,
                       help="the release to start from (default: each)")
    start.add_argument("--old", type=server_in, metavar="DIR",
                       help="a folder with the kv_server of a release")
    parser.add_argument("--new", type=server_in, metavar="DIR",
                        help="a folder with the kv_server to upgrade to")
    options = parser.parse_args()
    try:
        if options.old:
            old = {release_of(options.old): options.old}
        else:
            old = {release: build_release(release) for release in COMMITS
                   if options.release in (None, release)}
        new = options.new or build_current()
    except (building.Failed, OSError, subprocess.CalledProcessError) as error:
        print(f"upgrade: {error}", file=sys.stderr)
        sys.exit(2)
    os.chdir(ROOT)
    os.execv(sys.executable, (sys.executable, "-m", "ci.checks.compat.upgrade",
                              ROOT / "out/upgrade", new,
                              *(f"{name}={path}" for name, path in old.items())))


if __name__ == "__main__":
    children.run_tool("upgrade", main)
