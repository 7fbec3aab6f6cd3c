"""Reads the user's repository, and checks out its commits in a clone.

Nothing here writes to that repository.
"""

import os
import pathlib

from harness.campaign.store import Refused
from harness.support.ran import call

# Git sets these for a hook. They would direct every command to the user's repository.
INHERITED = ("GIT_DIR", "GIT_WORK_TREE", "GIT_IMPLICIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_PREFIX",
             "GIT_COMMON_DIR", "GIT_OBJECT_DIRECTORY", "GIT_ALTERNATE_OBJECT_DIRECTORIES",
             "GIT_QUARANTINE_PATH", "GIT_GRAFT_FILE", "GIT_SHALLOW_FILE", "GIT_CONFIG",
             "GIT_NO_REPLACE_OBJECTS", "GIT_REPLACE_REF_BASE", "GIT_INTERNAL_SUPER_PREFIX")
SUBMODULE = "160000 commit "


def run(folder: pathlib.Path, *words: object) -> str:
    """Returns the output of a command. Raises Refused."""
    for name in INHERITED:  # The user's build must not see them either.
        os.environ.pop(name, None)
    ran = call("git", "-C", folder, "-c", f"core.hooksPath={os.devnull}", "-c", "core.quotePath=false",
               *words, seconds=None)
    if ran.code:
        raise Refused(f"git {words[0]}: {' '.join(ran.errors.split()) or f'exit code {ran.code}'}")
    return str(ran.output.strip())


def with_history(folder: pathlib.Path) -> pathlib.Path:
    """The root of the repository that `folder` is in. Raises Refused."""
    if run(folder, "rev-parse", "--is-shallow-repository") == "true":
        raise Refused("this clone is shallow, so it lacks the history; run `git fetch --unshallow`, "
                      "or give actions/checkout `fetch-depth: 0`")
    return pathlib.Path(run(folder, "rev-parse", "--show-toplevel"))


def commit_of(repository: pathlib.Path, name: str) -> str:
    """Raises Refused."""
    try:
        return run(repository, "rev-parse", "--verify", "--end-of-options", f"{name}^{{commit}}")
    except Refused:
        raise Refused(f"{repository} has no commit '{name}'; fetch it first") from None


def commits_between(repository: pathlib.Path, good: str, bad: str) -> list[str]:
    """The main line up to `bad`, oldest first, from its last commit that `good` has. Raises Refused."""
    first, last = commit_of(repository, good), commit_of(repository, bad)
    if (base := run(repository, "merge-base", first, last)) != first:
        raise Refused(f"{good} is no ancestor of {bad}; give --bisect one, such as their merge base {base[:12]}")
    if not (later := run(repository, "rev-list", "--reverse", "--first-parent", f"{first}..{last}").split()):
        raise Refused(f"{bad} has no commits after {good}")
    return [commit_of(repository, f"{later[0]}^"), *later]


def check_out(source: pathlib.Path, clone: pathlib.Path, commit: str) -> None:
    """Gives `clone` the files of a commit, with the submodules that `source` has. Raises Refused."""
    if not (clone / ".git").exists():
        run(source, "clone", "--shared", "--no-checkout", "--origin=source", ".", clone)
        # A partial clone and Git LFS fetch files from the user's remotes.
        for entry in run(source, "config", "--local", "--null", "--list").split("\0"):
            if entry.startswith("remote."):
                run(clone, "config", "--add", *entry.split("\n", 1))
    run(clone, "checkout", "--detach", "--force", "--no-recurse-submodules", commit)
    for entry in run(clone, "ls-tree", "-r", "-z", commit).split("\0"):
        if entry.startswith(SUBMODULE):
            inner, path = entry.removeprefix(SUBMODULE).split("\t", 1)
            # Git keeps the repository of a submodule that a later commit has removed.
            kept = source / run(source, "rev-parse", "--git-path", f"modules/{path}")
            if (is_there := (source / path / ".git").exists()) or kept.is_dir():
                check_out(source / path if is_there else kept, clone / path, inner)
