"""Finds the commit with which something began to fall: replays its traces and
inputs on builds of earlier ones."""

import pathlib
import shutil
import subprocess

from harness.campaign.build import RAFTPROOF, SERVER_SIMULATION
from harness.campaign.engines import targets
from harness.campaign.engines.fuzzers import Fuzzer
from harness.campaign.program import Program, needs_servers
from harness.campaign.store import Refused
from harness.support.paths import CACHE, ROOT

TREE = CACHE / "bisect"


class Unbuilt(Exception):
    """A commit that cannot be asked."""


def first_bad(commits, falls_at):
    """The first of `commits`, oldest first, at which it falls, if all after it
    do; None if it does not fall at the last one. Those that cannot be asked are
    stepped over: then there may be several, and the last is returned."""
    if not commits or not falls_at(commits[-1]):
        return None
    good, bad = -1, len(commits) - 1
    while bad - good > 1:
        for at in sorted(range(good + 1, bad),
                         key=lambda at: abs(at - (good + bad) // 2)):
            try:
                fell = falls_at(commits[at])
                break
            except Unbuilt:
                continue
        else:
            break
        good, bad = (good, at) if fell else (at, bad)
    return commits[bad]


def git(*words, cwd=ROOT):
    return subprocess.run(("git", *words), cwd=cwd, text=True, check=True,
                          stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE).stdout.strip()


def commits_between(good, bad):
    """Those after `good` up to `bad`, on the main line, oldest first."""
    return git("rev-list", "--reverse", "--first-parent",
               f"{good}..{bad}").split()


class Tree:
    """A tree of its own, in which one commit after another is built; inside
    `with Tree() as tree:`."""

    def __enter__(self):
        shutil.rmtree(TREE, ignore_errors=True)
        git("worktree", "prune")
        git("worktree", "add", "--detach", "--force", str(TREE))
        return self

    def __exit__(self, *_):
        subprocess.run(("bazel", "shutdown"), cwd=TREE)
        git("worktree", "remove", "--force", str(TREE))

    def built(self, commit, label, *options):
        """A program as it was then. Raises Unbuilt."""
        git("checkout", "--detach", "--force", commit, cwd=TREE)
        done = subprocess.run(
            ("bazel", "build", "--noshow_progress", *options, label),
            cwd=TREE, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        if done.returncode:
            raise Unbuilt(f"{label} does not build at {commit[:12]}")
        return pathlib.Path(TREE, "bazel-bin", label[2:].replace(":", "/"))


def program_at(tree, commit, label):
    """The Program of this commit. Raises Unbuilt, also if it is too old."""
    try:
        return Program(tree.built(commit, label))
    except Refused as refused:
        raise Unbuilt(str(refused)) from None


def falls_at(tree, commit, record, path):
    """Whether a trace or an input of a fall falls with what is built of this
    commit. Raises Unbuilt."""
    if record["kind"] == "schedule":
        # As for tests, whose builds a cache may have.
        label = SERVER_SIMULATION if needs_servers(path) else RAFTPROOF
        program = program_at(tree, commit, label)
        return falls_with(program, path, record["signature"].split(":")[0])
    name = targets.replayer_of(record)
    label = targets.targets().get(targets.target_of(name))
    if not label:
        raise Unbuilt(f"the fuzz target {name} does not exist")
    binary = tree.built(commit, label, targets.config_of(name))
    return Fuzzer(name, binary, None, None).signature_under(path) == record[
        "signature"]


def falls_with(program, trace, invariant):
    """Whether it falls there."""
    report = program.replay(trace)
    if report is None:
        raise Unbuilt("that build cannot replay the trace")
    fell = report["violation"]
    if fell and fell["invariant"] == invariant:
        return True
    # What `git bisect run` is told by 125: the trace did not get to its end.
    if fell or report.get("differs_at"):
        raise Unbuilt("the replay diverges or violates another invariant")
    return False
