"""Runs a Python subcommand for the `raftproof` program (launcher.cc).

    python3 launch.py RAFTPROOF COMMAND [ARGUMENT...]

This file imports nothing from the project and avoids recent syntax, so that an
old Python gets as far as the version check.
"""

import os
import pathlib
import sys

# In Bazel's runfiles this file is a symlink into the source tree.
ROOT = pathlib.Path(__file__).resolve().parents[3]
PYTHON_MIN = (3, 11)
MODULES = {"bugs": "harness.mutation.bugs", "campaign": "harness.campaign"}


class LaunchError(Exception):
    """The command cannot start. The message is one line for the user."""


def has_checkout() -> bool:
    """A dependency of another Bazel workspace is not the user's checkout."""
    workspace = os.environ.get("BUILD_WORKSPACE_DIRECTORY", ROOT)
    return ((ROOT / "ci/setup").is_file() and
            pathlib.Path(workspace).resolve() == ROOT)


def installed_command(executable: str, name: str,
                      arguments: "list[str]") -> "list[str]":
    # -B keeps bytecode out of the prefix. With -P, no file in the working
    # directory can replace a module.
    python = [sys.executable, "-B", "-P", "-m"]
    if name in MODULES:
        return [*python, MODULES[name], *arguments]
    server = pathlib.Path(executable).with_name("kv_server")
    if not server.is_file() and not {"-h", "--help", "--help-all"} & set(arguments):
        raise LaunchError(f"cannot find {server}; run this command from a "
                          "complete installation or from a checkout")
    return [*python, "harness.chaos.chaos", str(server), executable, *arguments]


def launch(executable: str, name: str, arguments: "list[str]") -> None:
    """Replaces this process. Raises LaunchError or OSError."""
    if sys.version_info < PYTHON_MIN:
        raise LaunchError(f"python3 is version {sys.version.split()[0]}; "
                          "install Python 3.11 or later")
    if os.pathsep in str(ROOT):
        raise LaunchError(f"Python cannot import from {ROOT}; move Raftproof "
                          "to a path without a colon")
    # `bazel run` starts programs in their runfiles.
    if "BUILD_WORKING_DIRECTORY" in os.environ:
        os.chdir(os.environ["BUILD_WORKING_DIRECTORY"])
    # harness/support/installation.py reads the RAFTPROOF_ variables.
    environment = {**os.environ, "RAFTPROOF_EXECUTABLE": executable}
    if has_checkout() and name != "bugs":  # It builds nothing.
        command = [str(ROOT / "ci" / name), *arguments]
    else:
        command = installed_command(executable, name, arguments)
        environment.update(RAFTPROOF_NO_CHECKOUT="1", PYTHONPATH=str(ROOT))
    os.execve(command[0], command, environment)


if __name__ == "__main__":
    try:
        launch(sys.argv[1], sys.argv[2], sys.argv[3:])
    except (LaunchError, OSError) as error:
        print(f"raftproof {sys.argv[2]}: {error}", file=sys.stderr)
        sys.exit(2)
