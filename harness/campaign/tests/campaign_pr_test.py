"""A change gets the engines that reach it, by the coverage that was stored."""

import argparse
import contextlib
import errno
import os
import pathlib
import signal
import subprocess
import tempfile
from unittest import mock

from harness.campaign import bisect, coverage
from harness.campaign.findings import Findings
from harness.campaign.commands import (batch, coverage_command, options,
                                       pr_command)
from harness.campaign.engines import choose, engine, targets
from harness.campaign.program import Program
from harness.campaign.report import overview
from harness.campaign.store import Store
from harness.campaign.tests import fake_fuzzer, fake_raftproof, stored
from harness.support.case_filter import cases_in
from harness.support.toolchain import tool

SOURCE = """int Used(int x) {
  return x > 1 ? 2 : 3;
}
int Never() {
  return 1;
}
int main() { return Used(1) - 3; }
"""
DIFF = """diff --git a/raft/a.cc b/raft/a.cc
--- a/raft/a.cc
+++ b/raft/a.cc
@@ -2 +2,0 @@ int Used(int x) {
-  Gone();
@@ -40,2 +41,3 @@
+++ b/raft/b.cc
@@ -1 +1 @@
"""
DEATH = "wire_fuzz: heap-use-after-free < raft::wire::Decode"


def counted(folder, source=SOURCE):
    """The record of a program that LLVM's tools have counted."""
    (folder / "raft").mkdir()
    (folder / "raft/a.cc").write_text(source)
    subprocess.run((tool("clang++"), "-fprofile-instr-generate",
                    "-fcoverage-mapping", "raft/a.cc", "-o", "a"), cwd=folder,
                   check=True)
    subprocess.run((folder / "a",), check=True, cwd=folder)
    data = coverage.export(folder / "a", [folder / "default.profraw"], folder)
    found = coverage.Coverage()
    found.add(data, "calm")
    return found.record(1, "c1")


def test_lines_functions_and_branches_are_counted(folder):
    record = counted(folder)
    assert record["files"] == {"raft/a.cc": [4, 7]}, record
    assert record["history"] == [[1, 4, 7]], record
    assert {row["name"]: row["by"] for row in record["functions"].values()
            } == {"Used(int)": ["calm"], "Never()": [], "main": ["calm"]}
    assert list(record["branches"].values()) == ["never true"], record
    assert coverage.reached_by(record, [("raft/a.cc", 2, 2)]) == (
        {"calm"}, ["Used(int)"])
    assert coverage.reached_by(record, [("raft/a.cc", 5, 5)]) == (
        set(), ["Never()"])


def test_a_line_is_covered_if_its_condition_ran(folder):
    record = counted(folder, """int main(int count, char**) {
  if (count > 1) return 1;
  if (count == 1) return 0;
  count = 2;
  return count;
}
""")
    assert record["files"] == {"raft/a.cc": [4, 6]}, record


def test_mutation_sites_count_by_folder_with_the_server_and_without_test_support(_):
    path = "raft/example/kv_server/service/service.cc"
    assert coverage.path_of(f"/b/{path}") == path
    assert not coverage.path_of("raft/cluster/http/peer/test_node.cc")
    assert not coverage.path_of("bazel-out/k8-fastbuild/bin/raft/wire/raft.pb.cc")
    assert not coverage.path_of("bazel-out/k8-fastbuild/bin/raft/wire/raft.pb.h")
    text = (coverage.ROOT / path).read_text()
    lines = [mutant.line(text) for mutant in coverage.token_mutants.mutants_of(path, text)]
    found = coverage.Coverage()
    unlinked = found.sites()
    found.lines[path] = {lines[0]}, set(lines) - {max(lines)}
    assert {"raft", "raft/durable", "raft/cluster/node", "raft/cluster/http"} <= unlinked.keys()
    assert found.sites() == unlinked | {"raft/example/kv_server": [
        lines.count(lines[0]), unlinked["raft/example/kv_server"][1] - lines.count(max(lines))]}


def test_the_coverage_of_an_engine_that_failed_is_refused(folder):
    counted(folder)
    for code, is_kept in ((0, True), (1, True), (2, False)):
        program = mock.Mock(environment={}, cwd=None)
        program.command.return_value = ["sh", "-c", f"../a; exit {code}"]
        data = coverage_command.profile(folder, program, folder / "a", 1)
        assert bool(data) == is_kept, code


def test_asking_an_instrumented_program_leaves_no_profile(folder):
    counted(folder)
    (folder / "default.profraw").unlink()

    def ask(*_):
        subprocess.run((folder / "a",), check=True, cwd=folder)
        return []

    with mock.patch.dict(os.environ), mock.patch.object(coverage_command, "engines_of", side_effect=ask) as asked:
        assert coverage_command.main(["--store", str(folder / "store")], "") == 2
    assert asked.called and not list(folder.glob("*.profraw"))


def test_a_diff_says_which_lines_changed(_):
    assert pr_command.changed_lines(DIFF) == [
        ("raft/a.cc", 2, 2), ("raft/a.cc", 41, 43), ("raft/b.cc", 1, 1)]


class Tree(bisect.OurTree):
    """Stands for one in which the merge base is built."""

    def __init__(self, programs):
        self.programs = programs

    def built(self, commit, label, *options):
        if label not in self.programs:
            raise bisect.Unbuilt(commit)
        return self.programs[label]


def test_what_falls_on_the_merge_base_too_does_not_count(folder):
    """Schedules, and inputs of a fuzz target with the build that saw them."""
    store, names = Store(folder / "store"), {}
    for name, signature, engine_name, data in (
            ("old", "log_matching: of # and #", "calm", b"seed: 1\nbug: log_matching\n"),
            ("other key", "log_matching: #", "calm", b"seed: 1\nbug: log_matching\n"),
            ("fresh", "other: #", "calm", b"seed: 1\nbug: other\n"),
            ("crash", DEATH, "wire_fuzz", b"DIE"),
            ("mended", "wire_fuzz: leak", "wire_fuzz", b"DIE"),
            ("unbuilt", "log_fuzz: deadly", "log_fuzz-afl", b"DIE"),
            ("nothing", "calm: ended with 9", "calm", None)):
        kind = "input" if "_fuzz" in signature else "schedule"
        names[name] = stored.add(store, signature, data, kind=kind, engine=engine_name)
    tree = Tree({
        "//harness:raftproof": fake_raftproof.write(folder / "old",
                                                    bug="log_matching"),
        "//raft/wire:wire_fuzz": fake_fuzzer.write(folder / "wire", bad=True)})
    said, findings = [], Findings(store, {}, print)
    findings.failing = set(names.values())
    pr_command.excuse_those_of_the_base(tree, "c1", names.values(), findings, said.append)
    assert [name for name in names if names[name] not in findings.failing] == ["old", "crash"], said
    assert (f"{names['unbuilt']} counts as new because it cannot be checked on the merge "
            "base: c1") in said


def test_the_report_agrees_that_what_is_old_does_not_count(folder):
    program = fake_raftproof.write(folder / "bad", bug="log_matching", every=5)
    parser = options.parser_of_campaigns("")
    parser.set_defaults(seconds=60)
    for judge, code, verdict in ((lambda seen, _: seen.findings.failing.clear() or [], 0, "green"), (None, 1, "red")):
        store = folder / verdict
        words = ["--program", program, "--store", store, "--runs", "99"]
        with contextlib.redirect_stdout(None):
            assert batch.campaign(parser, list(map(str, words)), "pr",
                                  choose.choose, judge) == code
        assert overview.overview(Store(store))["verdict"] == verdict


def test_engines_that_reach_the_change_come_first(folder):
    """With or without sanitizers: coverage knows a target by its name."""
    store = Store(folder / "store")
    store.join("coverage.json", coverage.join, {
        "time": 1, "history": [], "functions": {
            "raft/a.cc:1": {"name": "A", "end": 9,
                            "by": ["calm", "wire_fuzz"]}}})
    engines = [engine.Engine() for _ in range(5)]
    for one, name in zip(engines, ("mixed", "server", "wire_fuzz-fast",
                                   "log_fuzz", "node")):
        one.name = name
        one.target = "_fuzz" in name and targets.target_of(name) or None
    asked = argparse.Namespace(base="main", engines=["all"], strategy=None, base_program=None, build=None)
    with mock.patch.multiple(pr_command, git=mock.Mock(run=lambda *_: DIFF),
                             merge_base=lambda *_: "main"), mock.patch.object(
                                 pr_command.choose, "choose",
                                 lambda *_: engines):
        pr_command.pick(store, Program(fake_raftproof.write(folder / "good")), asked, (), lambda _: None)
    weights = {one.name: one.weight for one in engines}
    assert round(sum(weights.values())) == 100 and weights["node"] > 25, weights
    assert round(weights["mixed"] + weights["wire_fuzz-fast"]) == 65, weights


def test_a_disk_that_is_full_at_the_end_is_said_and_nothing_is_built(folder):
    words = ["--program", str(fake_raftproof.write(folder / "good")), "--store",
             str(folder / "store"), "--runs", "1", "--for", "1m"]
    full, judge = OSError(errno.ENOSPC, "full"), mock.Mock()
    for where, code in (("finish.shorten_each", 3), ("commands.batch.recover", 2)):
        with mock.patch(f"harness.campaign.{where}", side_effect=full):
            assert batch.campaign(options.parser_of_campaigns(""), words, "pr",
                                  choose.choose, judge) == code
    assert not judge.called


def test_a_campaign_under_nohup_does_not_hear_a_hangup(_):
    old = signal.signal(signal.SIGHUP, signal.SIG_IGN)
    heard = []
    with batch.on_signals(heard.append):
        signal.raise_signal(signal.SIGHUP)
        signal.raise_signal(signal.SIGTERM)
    signal.signal(signal.SIGHUP, old)
    assert heard == ["SIGTERM"]


def main():
    tests = cases_in(globals())
    for test in tests:
        with tempfile.TemporaryDirectory() as folder:
            test(pathlib.Path(folder))
    print(f"{len(tests)} claims hold")


if __name__ == "__main__":
    main()
