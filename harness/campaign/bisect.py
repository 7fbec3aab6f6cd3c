"""Builds earlier commits in a clone, replays a violation's traces there, and finds
the commit with which it began."""

import argparse
import contextlib
import itertools
import os
import pathlib
import re
import shlex
import shutil
import tempfile

from harness.campaign import git
from harness.campaign.build import RAFTPROOF, SERVER_SIMULATION, built_program
from harness.campaign.engines import targets
from harness.campaign.engines.fuzzers import Fuzzer
from harness.campaign.engines.unit_properties import UnitProperties
from harness.campaign.program import Program
from harness.campaign.replays import Result, replay
from harness.campaign.store import Refused
from harness.campaign.subject import SubjectProgram, printable
from harness.support import locks
from harness.support.paths import CACHE, ROOT
from harness.support.ran import call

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


def blame(commits, falls_at):
    """Where it began, in words. The first of `commits` is said to be good,
    which is tried before the one after it is blamed."""
    unknown = {}

    def ask(commit):
        if commit not in unknown:
            try:
                fell = falls_at(commit)
                print(f"{commit[:12]} {'fails' if fell else 'passes'}", flush=True)
                return fell
            except Unbuilt as why:
                print(f"{commit[:12]} skipped: {why}", flush=True)
                unknown[commit] = why
        raise unknown[commit]

    found = first_bad(commits, ask)
    if found is None:
        return f"the violation does not reproduce at {commits[-1]}"
    if found == commits[0]:
        return (f"the violation already reproduces at {found}; give --bisect "
                "an earlier commit")
    before = itertools.takewhile(lambda commit: commit in unknown,
                                 reversed(commits[1:commits.index(found)]))
    return f"first bad commit: {' or '.join((found, *before))}"


class Tree(contextlib.ExitStack):
    """A clone in which one commit after another is built; inside `with`. A
    subclass has `program`, which returns the Program of a commit."""

    def __init__(self, folder):
        super().__init__()
        self.repository = git.with_history(folder)
        self.path = self.last = None

    def build(self, commit, command, folder="."):
        """Raises Unbuilt or Refused."""
        if self.last == (commit, command):
            return
        self.last = None
        self.check_out(commit)
        if not (self.path / folder).is_dir():
            raise Unbuilt(f"{commit[:12]} has no folder {folder}")
        ran = call("sh", "-c", f"exec 2>&1\n{command}", cwd=self.path / folder, seconds=None)
        if ran.code:
            why = "".join(f": {line}" for line in ran.output.strip().splitlines()[-1:])
            raise Unbuilt(printable(f"`{command}` fails at {commit[:12]}{why[:200]}"))
        self.last = commit, command

    def check_out(self, commit):
        git.check_out(self.repository, self.path, commit)


class OurTree(Tree):
    """It is always in one place, for which Bazel keeps its results."""

    def __enter__(self):
        self.enter_context(locks.exclusive("campaign"))
        self.path = TREE
        shutil.rmtree(TREE, ignore_errors=True)
        self.callback(shutil.rmtree, TREE, ignore_errors=True)
        self.callback(lambda: TREE.is_dir() and call("bazel", "shutdown", cwd=TREE, seconds=None))
        return self

    def built(self, commit, label, *options):
        """A program as it was then. Raises Unbuilt or Refused."""
        self.build(commit, shlex.join(("bazel", "build", "--noshow_progress", *options, label)))
        return pathlib.Path(TREE, "bazel-bin", label[2:].replace(":", "/"))

    def program(self, commit, label):
        return Program(self.built(commit, label))


class UsersTree(Tree):
    """Runs --build, and then --program or --subject, in its copy of the current
    folder. Raises Refused if either would use the original instead."""

    def __init__(self, options):
        super().__init__(pathlib.Path.cwd())
        self.options, self.folder = options, pathlib.Path.cwd().relative_to(self.repository)
        for option, command in ("--build", options.build), ("--subject", options.subject or ""):
            if self.is_named_in(command):
                raise Refused(f"{option} names {self.repository}, but it must run in a clone of that; "
                              "name your files by relative paths")
        if options.subject is None:
            self.original = pathlib.Path(os.path.abspath(options.program))
            # A link below the repository, such as bazel-bin, leads elsewhere in each clone.
            inside = [one for one in self.original.parents if one.resolve().is_relative_to(self.repository)]
            if not inside:
                raise Refused(f"--program {options.program} is outside {self.repository}, so --build "
                              "cannot write it in a clone; build into a folder of the repository")
            self.relative = inside[-1].resolve().relative_to(self.repository) / self.original.relative_to(inside[-1])

    def is_named_in(self, command):
        """$PWD is the clone when the command runs."""
        text = os.path.expandvars(re.sub(r"\$\{?PWD\b\}?", ".", command))
        paths = (pathlib.Path(os.path.expanduser(word)) for word in re.split(r"""[\s'"=:;]""", text))
        return re.search(rf"{re.escape(str(self.repository))}(?![\w.-])", text) or any(
            path.is_absolute() and pathlib.Path(os.path.realpath(path)).is_relative_to(self.repository) for path in paths)

    def __enter__(self):
        self.path = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()), self.repository.name)
        return self

    def own_program(self):
        """Raises Unbuilt if a link leads to the program of the change."""
        if (path := self.path / self.relative).resolve() == self.original.resolve():
            raise Unbuilt(f"{self.relative} is the same file in the clone and in the repository")
        return path

    def check_out(self, commit):
        if self.options.subject is None:  # That of another commit must not pass for this one's.
            self.own_program().unlink(missing_ok=True)
        super().check_out(commit)

    def program(self, commit, _):
        options = self.options
        self.build(commit, options.build, self.folder)
        if options.subject is not None:
            return subject_as(options, f"cd {shlex.quote(str(self.path / self.folder))} || exit\n"
                                       + options.subject)
        if not self.own_program().is_file():
            raise Unbuilt(f"--build did not write {self.relative} in the clone, at {commit[:12]}")
        return Program(self.own_program())


class GivenBase(contextlib.nullcontext):
    """Stands for a tree, with the program of --base-program or --base-subject."""

    def __init__(self, options):
        super().__init__(self)
        self.base = (Program(options.base_program) if options.subject is None
                     else subject_as(options, options.base_subject))
        self.base.require_this_release()
        if (options.base_subject == options.subject if options.subject is not None
                else options.program and self.base.path == options.program.resolve()):
            raise Refused("the base is the change itself; name the earlier version")

    def program(self, *_):
        return self.base


def subject_as(options, command):
    return SubjectProgram(options.program or built_program(),
                          argparse.Namespace(**vars(options) | {"subject": command}))


def tree_for(options):
    """Raises Refused."""
    return UsersTree(options) if options.build else OurTree(ROOT)


def tool_at(tree, commit, trace):
    """What replays the trace with the code of this commit. Raises Unbuilt, also if that is too old."""
    engine, kind = trace.origin["engine"], trace.record["kind"]
    try:
        if kind not in ("input", "property"):
            # As for tests, whose builds a cache may have.
            if engine == "server" and isinstance(tree, OurTree):
                tree.built(commit, SERVER_SIMULATION)
            program = tree.program(commit, RAFTPROOF)
            program.require_this_release()
            return program
        if not isinstance(tree, OurTree):
            raise Unbuilt("a fuzz target or a property is built only in a checkout")
        if kind == "property":
            label = trace.record["signature"].partition(": ")[2]
            return UnitProperties(engine, {label: tree.built(commit, label)})
        if not (label := targets.targets().get(targets.target_of(engine))):
            raise Unbuilt(f"the fuzz target {engine} does not exist")
        name = targets.replayer_of(engine)
        return Fuzzer(name, tree.built(commit, label, targets.config_of(name)), None, None)
    except (Refused, OSError) as refused:
        raise Unbuilt(str(refused)) from None


def falls_at(tree, commit, traces):
    """Whether any of a violation's traces fails there with its signature. What else they
    meet is no finding. Raises Unbuilt if none fails or passes."""
    results = []
    with tempfile.TemporaryDirectory() as folder:
        for trace in traces:
            results.append(replay(tool_at(tree, commit, trace), trace.path, trace.record["signature"],
                                  pathlib.Path(folder)))
            if results[-1].result is Result.SAME:
                return True
    if not any(one.result is Result.PASS for one in results):
        raise Unbuilt(f"its replay is stale: {results[0].why}")
    return False
