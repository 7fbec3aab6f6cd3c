"""Upgrades running clusters member by member from the last release.

    no option       builds that release from the git history, once
    --old DIR       takes its kv_server from a folder

Clients write all the time. While the versions are mixed, members join, take
snapshots, catch up from each other's snapshots, lead and crash. After each step
every member must have every acknowledged write. The clusters run in a private
network namespace. A failure keeps logs and data in out/upgrade/.

With a store of 120 MB from that release, an upgrade, a new URL, a force and a
restore may need 1.25 times the memory of an ordinary start.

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
RELEASE, COMMIT = list(releases.COMMITS.items())[-1]


def build_release() -> pathlib.Path:
    """Builds outside the workspace, where `//...` cannot find the sources."""
    server = CACHE / f"releases/{COMMIT}/kv_server"
    if server.exists():
        return server
    archive = subprocess.run(("git", "archive", COMMIT), cwd=ROOT,
                             capture_output=True, check=False)
    if archive.returncode != 0:
        raise building.Failed(f"the git history lacks commit {COMMIT}: "
                              "run `git fetch --unshallow`, or pass --old DIR")
    print(f"upgrade: building {COMMIT}", flush=True)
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
            raise building.Failed(f"commit {COMMIT} does not build")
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


def check_release(server: pathlib.Path) -> None:
    done = subprocess.run((server, "--version"), text=True, errors="replace",
                          stdin=subprocess.DEVNULL, capture_output=True, check=False)
    version = done.stdout.strip().removeprefix("kv_server ")
    if version != RELEASE:
        raise building.Failed(f"{server} has version {version!r}; --old needs {RELEASE}")


def main() -> None:
    parser = argparse.ArgumentParser(
        prog="ci/lib/run_module.sh ci.checks.compat.upgrade_command",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--old", type=server_in, metavar="DIR",
                        help=f"a folder with the kv_server of {RELEASE}")
    parser.add_argument("--new", type=server_in, metavar="DIR",
                        help="a folder with the kv_server to upgrade to")
    options = parser.parse_args()
    try:
        old = options.old or build_release()
        check_release(old)
        new = options.new or build_current()
    except (building.Failed, OSError, subprocess.CalledProcessError) as error:
        print(f"upgrade: {error}", file=sys.stderr)
        sys.exit(2)
    os.chdir(ROOT)
    os.execv(sys.executable, (sys.executable, "-m", "ci.checks.compat.upgrade",
                              ROOT / "out/upgrade", new, old))


if __name__ == "__main__":
    children.run_tool("upgrade", main)
