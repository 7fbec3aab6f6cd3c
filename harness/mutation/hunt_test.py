"""What ci/hunt makes of programs that find, miss, die, hang and refuse: small
scripts stand for raftproof, and answer by their seed."""

import contextlib
import fcntl
import io
import pathlib
import re
import subprocess
import tempfile
import types
from unittest import mock

from harness.mutation import engines, hunt, hunting, scoreboard
from harness.mutation.engines import Budget
from harness.mutation.planted_bugs import PlantedBug
from harness.mutation.shared_build import Built
from harness.support import locks, ran
from harness.support.case_filter import cases_in
from harness.support.paths import ROOT
from harness.support.ran import call, ended

# The start of every program.
PRELUDE = r"""#!/usr/bin/env python3
import json, os, sys
words = sys.argv[1:]
if words in (["--version"], ["explain", "--json"]):
    print(json.dumps({"strategies": [{"name": "swarm"}, {"name": "pct"}],
                      "program": {"stop_signal": "SIGTERM", "options": {"replay": ["--facts"]}}}))
    sys.exit(0)
"""
# Takes --seed and --out as `raftproof run` does, and falls at seed 3; `replay`
# shows the fall by a trace with the word "real" in it, or always.
FINDER = r"""
if words[0] == "replay":
    assert "--json" in words
    fails = {always} or {falls_at!r} and "real" in open(words[-1]).read()
    print(json.dumps(
        {{"violation": {{"invariant": "log_matching"}} if fails else None}}))
    sys.exit(0)
if words[0] == "minimize":
    short = words[words.index("--out") + 1]
    open(short, "w").write("real\nactions 1\n")
    open(short.replace(".textproto", ".story.txt"), "w").write("It fell.")
    print(json.dumps({{"actions": 1}}))
    sys.exit(0)
if "--seed" not in words:  # A check of the options.
    sys.exit(0)
print(*words, file=open(sys.argv[0] + ".log", "a"))
seed = int(words[words.index("--seed") + 1])
if "--guide" in words:
    open(words[words.index("--guide") + 1], "w").write("{{}}")
report = dict(runs=4, actions=900, violations=[], committed=0, milestones={{}},
              could_reach={{}}, runs_outside_fault_model=0,
              search=dict(verdict="passed", applied_actions=900, ineffective={{}},
                          histories=0, undecided_histories=0),
              discovery=dict(runs=0, seeds={{}}, settings=[]))
if seed == {falls_at!r} or {falls_at!r} in words:
    out = words[words.index("--out") + 1]
    open(out + "/log_matching-3.textproto", "w").write(
        "real\nactions 1\nactions 2\n")
    report["violations"] = [dict(
        signature="log_matching: differs", seed=seed, outside_fault_model=[], times=1,
        evidence="", replays=True, trace="log_matching-3.textproto")]
print("said on the way", file=sys.stderr)
print(json.dumps(report))
"""
DIES = PRELUDE + """
print("7 runs  21000 actions  9/s", file=sys.stderr)
print("terminate called: no such entry", file=sys.stderr, flush=True)
os.abort()
"""
REFUSES = PRELUDE + """
print("raftproof run: --set: no such thing", file=sys.stderr)
sys.exit(2)
"""
# Like raftproof, it refuses a --guide in a missing folder.
CHECKS_GUIDE = PRELUDE + """
if "--guide" in words and not os.path.isdir(
        os.path.dirname(words[words.index("--guide") + 1])):
    sys.exit(2)
if "fatal" in words:
    os.abort()
"""
STUBBORN = """#!/bin/sh
trap '' TERM
while :; do sleep 0.05; done
"""


class Fake:
    """A folder with programs, and a hunt with the seeds 1, 1000000001 ..."""

    def __init__(self, folder, seeds=1):
        self.folder = pathlib.Path(folder)
        engines.OUT = self.folder / "cache"
        hunting.TRACES = self.folder / "traces"
        self.bug = types.SimpleNamespace(
            name="bad", equivalent=None, run_options=lambda: [],
            header={"invariant": "log_matching", "source": "nobody"})
        options = types.SimpleNamespace(seeds=seeds, seconds=5, actions=None,
                                        keep=False)
        self.rows = {}
        self.hunt = hunting.Hunt(options, [self.bug], self.show,
                                 self.folder / "kept")
        self.hunt.plain = self.built("plain", self.finder(falls_at=0))

    def show(self, bug, engine, row):
        self.rows[engine] = row

    @staticmethod
    def finder(falls_at, always=False):
        return PRELUDE + FINDER.format(falls_at=falls_at, always=always)

    def built(self, name, script):
        program = self.folder / name
        program.write_text(script)
        program.chmod(0o755)
        return Built(program=program, seconds=1, command=f"SWITCH={name} raftproof")

    def run(self, script, engine=engines.MIXED):
        """Hunts with one engine. Returns its row, and what was said."""
        with contextlib.redirect_stderr(io.StringIO()) as said:
            self.hunt.bug(self.bug, self.built("bad", script), [engine])
        return self.rows.get(engine), said.getvalue()

    def kept(self):
        return {str(file.relative_to(self.folder / "kept"))
                for file in (self.folder / "kept").rglob("*")
                if file.is_file()}


def with_fake(test):
    def run():
        with tempfile.TemporaryDirectory() as folder:
            test(Fake(folder))
    return run


@with_fake
def test_a_miss_says_its_runs_and_actions(fake):
    row, said = fake.run(fake.finder(falls_at=-1))
    assert (row["found"], row["actions"]) == (0, None), row
    assert (row["missed_runs"], row["missed_actions"]) == (4, 900), row
    assert fake.hunt.wrong == ["bad: not found"], fake.hunt.wrong
    assert fake.kept() == set()


@with_fake
def test_an_unscored_mutant_is_searched_only_if_it_changes_the_program(fake):
    fake.bug.equivalent, fake.bug.category = "It is elsewhere.", "unreachable"
    row, said = fake.run(fake.finder(falls_at=0))
    assert row is None and "leaves the program unchanged" in said, said
    assert not fake.hunt.wrong, fake.hunt.wrong
    fake.run(fake.finder(falls_at=1))
    assert fake.hunt.wrong == [
        "bad: marked unreachable, but detected by log_matching"], fake.hunt.wrong


@with_fake
def test_a_scored_mutant_that_changes_nothing_is_an_error_and_no_miss(fake):
    row, _ = fake.run(fake.finder(falls_at=0))
    assert row is None, row
    assert "leaves the program unchanged" in fake.hunt.wrong[0], fake.hunt.wrong


@with_fake
def test_what_is_found_is_kept_with_its_seed_and_log(fake):
    row, said = fake.run(fake.finder(falls_at=1))
    assert (row["found"], row["actions"], row["minimized"]) == (1, 900, 1), row
    assert not fake.hunt.wrong, fake.hunt.wrong
    assert fake.kept() == {f"bad/mixed-1.{ending}" for ending in (
        "textproto", "min.textproto", "min.story.txt", "log")}, fake.kept()
    log = (fake.folder / "kept/bad/mixed-1.log").read_text()
    assert "--seed 1" in log and "said on the way" in log, log
    assert "log_matching violated, seed 1" in log, log


@with_fake
def test_what_falls_without_the_bug_too_is_no_find(fake):
    fake.hunt.plain = fake.built("plain", fake.finder(0, always=True))
    row, said = fake.run(fake.finder(falls_at=1))
    assert (row["found"], row["missed_actions"]) == (0, 1800), row
    assert "violated without the mutant" in fake.hunt.wrong[0], fake.hunt.wrong


@with_fake
def test_a_program_that_dies_is_a_find_of_its_own_kind(fake):
    row, said = fake.run(DIES)
    assert (row["found"], row["invariant"]) == (1, scoreboard.DIED), row
    assert (row["runs"], row["actions"]) == (7, 21000), row
    assert "killed by SIGABRT" in said and "no such entry" in said, said
    log = (fake.folder / "kept/bad/mixed-1.log").read_text()
    assert "SIGABRT" in log and "no such entry" in log, log
    assert "with this mutant: SWITCH=bad raftproof" in log, log
    assert "with this mutant: SWITCH=bad raftproof" in said, said
    assert not fake.hunt.wrong, fake.hunt.wrong


@with_fake
def test_a_program_that_dies_without_the_bug_too_is_wrong(fake):
    fake.hunt.plain = fake.built("plain", DIES + "# Differs from the mutant.\n")
    row, said = fake.run(DIES)
    assert row["found"] == 0, row
    assert "crashes without the mutant" in fake.hunt.wrong[0], fake.hunt.wrong


@with_fake
def test_a_guided_crash_is_repeated_after_its_folder_is_gone(fake):
    def problem(script, errors=""):
        gone = fake.folder / "gone"
        crashed = ran.Ran(["bad", "run", "--out", str(gone), "--guide",
                           f"{gone}/guide.json"], errors=errors)
        fake.hunt.plain = fake.built("plain", script)
        return fake.hunt.dies_without(engines.Hunted(None, crashed))

    engines.OUT.mkdir()
    report = "raftproof: the run hangs\n  reproduce it: bad run --seed 5 --vary "
    assert problem(CHECKS_GUIDE) is None
    assert problem(CHECKS_GUIDE, report + "harmless") is None
    assert "also crashes" in problem(CHECKS_GUIDE, report + "fatal")
    assert "cannot repeat a crash" in problem(REFUSES)


@with_fake
def test_a_refusal_is_no_death(fake):
    row, said = fake.run(REFUSES)
    assert row["found"] == 0 and row["missed_actions"] is None, row
    assert "no such thing" in fake.hunt.wrong[0], fake.hunt.wrong


@with_fake
def test_a_build_that_fails_is_said_with_its_first_error(fake):
    with contextlib.redirect_stderr(io.StringIO()) as said:
        fake.hunt.bug(fake.bug, Built(
            complaint="build failed:\nx.cc:3:1: error: no ;\nmore"), [])
    assert "bad: build failed: (full log: " in said.getvalue()
    assert "x.cc:3:1: error: no ;" in said.getvalue(), said.getvalue()
    assert fake.kept() == {"bad/build.log"}, fake.kept()
    assert len(fake.hunt.wrong) == 1, fake.hunt.wrong


@with_fake
def test_a_program_that_does_not_end_is_killed(fake):
    ran.POLITE_SECONDS = 0.2
    done = call(fake.built("stubborn", STUBBORN).program, seconds=0.2)
    assert done.hung and "was killed after" in ended(done), ended(done)


@with_fake
def test_long_work_is_watched(fake):
    ran.WATCH_SECONDS = 0.1
    lines = []
    call(fake.built("slow", "#!/bin/sh\necho first\necho at work >&2\n"
                    "sleep 1\n").program, seconds=5, watch=lines.append)
    assert lines and lines[-1] == "at work", lines


def test_the_score_separates_equivalent_from_unreachable_mutants():
    bugs = [PlantedBug("x", None, {key: "why"})
            for key in ("run", "equivalent", "unreachable", "unreachable")]
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        hunt.show_unscored(bugs)
    assert printed.getvalue() == (
        "Not scored: 1 equivalent, 2 out of the simulator's reach.\n")


@with_fake
def test_the_engines_include_the_programs_strategies(fake):
    assert engines.engines_of(fake.hunt.plain.program) == [
        "mixed", "swarm", "pct", "node", "guided", "libfuzzer", "libfuzzer_plain"]


@with_fake
def test_no_options_starts_what_a_default_campaign_starts(fake):
    def started():
        log = fake.folder / "bad.log"
        lines = log.read_text().splitlines()
        log.unlink()
        return {re.sub(r"--(seed|for|actions|runs|out|guide) \S+", "", line)
                for line in lines if "--discovery" in line}

    with mock.patch("sys.argv", ["ci/hunt", "--no-options"]):
        options = hunt.parse_options()
    hunt.choose_engines(options, [])
    fake.hunt.options.seconds, fake.hunt.options.actions = 500, 18000
    row, _ = fake.run(fake.finder(falls_at=-1), *options.engines)
    assert (row["found"], row["missed_actions"]) == (0, 18000), row
    hunted = started()
    subprocess.run(
        (ROOT / "ci/campaign", "--program", fake.folder / "bad", "--store",
         fake.folder / "store", "--actions", "18000", "--for", "500s",
         "--until-violation"), check=True, capture_output=True)
    assert hunted == started() and len(hunted) == 4, hunted


@with_fake
def test_the_default_campaign_finds_what_one_of_its_engines_finds(fake):
    fake.hunt.options.seconds = 500
    for word, later in (("drive=node", False), ("pct", True)):
        row, _ = fake.run(fake.finder(falls_at=word), engines.CAMPAIGN)
        assert (row["invariant"], row["minimized"]) == ("log_matching", 1), row
        assert (row["actions"] > 900) == later, row
        assert word in (fake.folder / "kept/bad/campaign-1.log").read_text()
    row, _ = fake.run(DIES, engines.CAMPAIGN)
    assert row["invariant"] == scoreboard.DIED and not fake.hunt.wrong, row


@with_fake
def test_the_node_is_left_out_where_a_mutant_needs_another_drive(fake):
    fake.bug.run_options = lambda: ["--set", "drive=4"]
    row, said = fake.run(fake.finder(falls_at=1), engines.NODE)
    assert row is None and "not running the engine node: drive=4" in said, said


def test_a_budget_is_of_both_seconds_and_actions():
    rest = Budget(60, 1000).without(scoreboard.Miss(1, 3, 400, 10))
    assert (rest.seconds, rest.actions, rest.left()) == (50, 600, True)
    assert not rest.without(scoreboard.Miss(1, 3, 700, 10)).left()
    assert Budget(60).without(scoreboard.Miss(1, 3, 700, 10)).left()


def test_each_mutant_is_built_into_the_programs_of_its_engines():
    class Shared:
        def __init__(self, label, config, _):
            self.plain = f"{label} {config}"

        def with_mutants(self, bugs):
            return {bug.name: Built(f"{self.plain} {bug.name}") for bug in bugs}

    chosen = {"a": ["mixed"], "b": ["pct", "libfuzzer"], "c": ["server"]}
    search = types.SimpleNamespace(
        options=types.SimpleNamespace(relink=False),
        bugs=[types.SimpleNamespace(name=name, needs_servers=name == "c")
              for name in chosen])
    with mock.patch.object(hunt, "SharedBuild", Shared):
        builds = hunt.build_all(search, chosen, Shared("core", "opt", None), None)
    server = "//harness:raftproof_server opt"
    assert builds == {
        "a": (Built("core opt a"), Built("core opt")),
        "b": (Built("core opt b", "//harness/fuzz:schedule_fuzz fuzz-cluster-fast b"),
              Built("core opt")),
        "c": (Built(f"{server} c"), Built(server))}, builds


def test_who_waits_for_another_hunt_says_so():
    class EndsTheOther(io.StringIO):
        def flush(self):
            other.close()

    with tempfile.TemporaryDirectory() as folder:
        cache = pathlib.Path(folder)
        other = open(cache / "hunt.lock", "w")
        fcntl.flock(other, fcntl.LOCK_EX)
        with mock.patch.object(locks, "CACHE", cache), \
                contextlib.redirect_stderr(EndsTheOther()) as said, \
                locks.exclusive("hunt"):
            assert other.closed
        assert said.getvalue().startswith("waiting for another"), said


def main():
    tests = cases_in(globals())
    for test in tests:
        test()
    print(f"{len(tests)} tests passed")


if __name__ == "__main__":
    main()
