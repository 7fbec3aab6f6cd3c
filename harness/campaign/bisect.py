"""Finds the commit with which something began to fall: replays its traces and
inputs on builds of earlier ones."""

import argparse
import contextlib
import os
import pathlib
import shlex
import shutil
import subprocess
import tempfile

from harness.campaign.build import RAFTPROOF, SERVER_SIMULATION, built_program
from harness.campaign.engines import targets
from harness.campaign.engines.fuzzers import Fuzzer
from harness.campaign.program import Program
from harness.campaign.store import Refused
from harness.campaign.subject import SubjectProgram, printable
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


def repository_of(options):
    """The user's with --build, or else our checkout."""
    return pathlib.Path(git("rev-parse", "--show-toplevel", cwd=".")) if options.build else ROOT


def commits_between(good, bad, repository=ROOT):
    """Those after `good` up to `bad`, on the main line, oldest first."""
    return git("rev-list", "--reverse", "--first-parent",
               f"{good}..{bad}", cwd=repository).split()


class Tree:
    """A work tree of its own, in which one commit after another is built; inside
    `with`. A subclass has `program`, which returns the Program of a commit."""

    def __init__(self, repository, path):
        self.repository, self.path = repository, path

    def __enter__(self):
        shutil.rmtree(self.path, ignore_errors=True)
        git("worktree", "prune", cwd=self.repository)
        git("worktree", "add", "--detach", "--force", str(self.path), cwd=self.repository)
        return self

    def __exit__(self, *_):
        git("worktree", "remove", "--force", str(self.path), cwd=self.repository)

    def build(self, commit, command, folder="."):
        """Raises Unbuilt."""
        git("checkout", "--detach", "--force", commit, cwd=self.path)
        if not (self.path / folder).is_dir():
            raise Unbuilt(f"{commit[:12]} has no folder {folder}")
        done = subprocess.run(command, shell=True, cwd=self.path / folder, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
        if done.returncode:
            why = "".join(f": {line}" for line in done.stdout.strip().splitlines()[-1:])
            raise Unbuilt(printable(f"`{command}` fails at {commit[:12]}{why[:200]}"))


class OurTree(Tree):
    def __init__(self):
        super().__init__(ROOT, TREE)

    def __exit__(self, *_):
        subprocess.run(("bazel", "shutdown"), cwd=TREE)
        super().__exit__()

    def built(self, commit, label, *options):
        """A program as it was then. Raises Unbuilt."""
        self.build(commit, shlex.join(("bazel", "build", "--noshow_progress", *options, label)))
        return pathlib.Path(TREE, "bazel-bin", label[2:].replace(":", "/"))

    def program(self, commit, label):
        return Program(self.built(commit, label))


class UsersTree(Tree):
    """Runs --build, and then --program or --subject, in its copy of the current folder."""

    def __init__(self, options):
        self.options, self.scratch = options, tempfile.TemporaryDirectory()
        super().__init__(repository_of(options), pathlib.Path(self.scratch.name, "tree"))
        self.folder = pathlib.Path.cwd().relative_to(self.repository)

    def program(self, commit, _):
        options = self.options
        self.build(commit, options.build, self.folder)
        if options.subject is not None:
            return subject_as(options, f"cd {shlex.quote(str(self.path / self.folder))} || exit\n"
                                       + options.subject)
        path = pathlib.Path(os.path.abspath(options.program))
        return Program(self.path / path.relative_to(self.repository)
                       if path.is_relative_to(self.repository) else path)


class GivenBase(contextlib.nullcontext):
    """Stands for a tree, with the program of --base-program or --base-subject."""

    def __init__(self, options):
        super().__init__(self)
        self.base = (Program(options.base_program) if options.subject is None
                     else subject_as(options, options.base_subject))

    def program(self, *_):
        return self.base


def subject_as(options, command):
    return SubjectProgram(options.program or built_program(),
                          argparse.Namespace(**vars(options) | {"subject": command}))


def tree_for(options):
    return UsersTree(options) if options.build else OurTree()


def program_at(tree, commit, label):
    """The Program of this commit. Raises Unbuilt, also if it is too old."""
    try:
        return tree.program(commit, label)
    except (Refused, OSError) as refused:
        raise Unbuilt(str(refused)) from None


def falls_at(tree, commit, record, path, current):
    """Whether a trace or an input of a fall falls with what is built of this
    commit. `current` is the Program that reads a trace. Raises Unbuilt."""
    if record["kind"] == "schedule":
        # As for tests, whose builds a cache may have.
        label = SERVER_SIMULATION if current.needs_servers(path) else RAFTPROOF
        program = program_at(tree, commit, label)
        return falls_with(program, path, record["signature"].split(":")[0])
    if not hasattr(tree, "built"):
        raise Unbuilt("a fuzz target is built only in a checkout")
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
