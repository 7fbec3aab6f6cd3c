"""What campaigns say the morning after: estimates that hold, and a report in
each form that its readers take, whatever is in the evidence."""

import argparse
import json
import math
import os
import pathlib
import random
import shutil
import subprocess
import tempfile
from unittest import mock
from xml.etree import ElementTree

from harness.campaign import (bisect, coverage, falls, migration, promote,
                              sightings, trace_set)
from harness.campaign.commands import opening, report_command
from harness.campaign.program import Program
from harness.campaign.report import (estimate, junit, markdown, overview, page,
                                     sarif, tree, unseen)
from harness.campaign.trace_set import story_of
from harness.campaign.store import Refused, Store
from harness.campaign.tests import fake_fuzzer, fake_raftproof, forked, stored
from harness.support.case_filter import cases_in
from harness.support.paths import ROOT

CAMPAIGN = ROOT / "ci/campaign"
NASTY = "</pre><script>document.title='broken'</script> | \x01 \\ \n& more"
BUILD = {"sum": "abc", "commit": "c1", "version": "raftproof 0 of c1"}
RUN = sightings.run_of(16)
COVERAGE = {
    "time": 1e9, "commit": "c1", "history": [[1e9, 5, 9], [2e9, 6, 9]],
    "files": {"raft/core/a.cc": [5, 6], "raft/core/b.cc": [1, 3]},
    "functions": {"raft/core/a.cc:1": {"name": "A()", "end": 5, "by": ["pct"]},
                  "raft/core/b.cc:7": {"name": NASTY, "end": 9, "by": []}},
    "branches": {"raft/core/a.cc:2:3": "never true"}}


def any_run(name, **more):
    engine = dict(slices=2, seconds=9.5, runs=1000, actions=10**6, new=7,
                  falls=1, died=0)
    return migration.upgraded_run({
            "campaign": name, "began": 1e9, "ended": 1e9 + 60, "how": "done",
            "start": 2**62, "shard": [1, 1], "machine": NASTY, "jobs": 2,
            "cores": 4, "options": ["--for", "1m"], "committed": 3, "undecided": 0,
            "mode": "batch", "build": BUILD, "looked": 100, "slices": 2,
            "engines": {"pct": engine}, "milestones": {"elected": 5},
            "could": {"elected": [10**6, 10**5], "cut": [10**6, 10**5]},
            "fell": [], "seeds": [[1, 99]], "curve": [[1, 5, 1, 3, 0, 0, 0],
                                       [2, 9, 1, 4, 1, 0, 2]],
            **more})


def view_of(folder, signatures=(), **more):
    store = Store(folder, lambda _: None)
    names = [falls.name_of(signature) for signature in signatures]
    store.add_run(any_run("night", **{"failing": names, "states": dict.fromkeys(names, falls.NEW), **more}))
    store.add_seen({"a": [RUN], "b": [RUN, sightings.run_of(32)],
                    "meeting|MsgApp|StateLeader|voter": [RUN]})
    store.join("coverage.json", coverage.join, COVERAGE)
    for signature in signatures:
        stored.add(store, signature, b"\nactions {", NASTY, evidence=NASTY, inside=False)
    return overview.overview(store)


def with_folder(test):
    def run():
        with tempfile.TemporaryDirectory() as folder:
            test(pathlib.Path(folder))
    return run


@with_folder
def test_the_verdict_says_what_matters_most(folder):
    red = view_of(folder / "red", ["log_matching: #"])
    assert (red["verdict"], red["sentence"]) == (
        "red", "1 new violation, outside the fault model; 1 required coverage "
        "goal not reached: cut")
    unfit = view_of(folder / "unfit")
    assert (unfit["verdict"], unfit["never"]) == ("unfit", ["cut"])
    # Also on the merge base of a pull request.
    old = view_of(folder / "old", ["log_matching: #"], could={}, failing=[])
    assert old["verdict"] == "green", old["falls"]
    assert '"level": "note"' in sarif.sarif(old)
    green = view_of(folder / "green", could={})
    assert green["verdict"] == "green", green


@with_folder
def test_a_fuzz_input_gets_a_command_for_the_folder_of_the_report(folder):
    store = Store(folder / "store", lambda _: None)
    store.add_run(any_run("night"))
    stored.add(store, "wire_fuzz: crash", b"x", kind="input", engine="wire_fuzz")
    (folder / "report").mkdir()
    row, = report_command.write_report(store, folder / "report", None, print)["falls"]
    assert row["replay"].endswith(f':wire_fuzz -- "$PWD"/{row["file"]}'), row["replay"]
    assert (folder / "report" / row["file"]).read_bytes() == b"x"


@with_folder
def test_the_verdict_hides_nothing_that_was_not_done(folder):
    assert overview.overview(Store(folder / "empty"))["verdict"] == "unfit"
    part = view_of(folder / "part", ["x: #"], could={}, how="interrupted",
                   shard=[2, 4], failing=[])
    assert (part["verdict"], part["sentence"]) == (
        "unfit", "only 1 of 4 shards are in the store (missing: 1, 3-4); run them, and add their "
        "stores with `ci/campaign merge`; shard 2: the campaign did not finish (interrupted); 1 known violation not fixed, which can "
        "hide other bugs with the same signature"), part
    dead = view_of(folder / "dead", could={}, engines={
        "pct": dict(any_run("")["engines"]["pct"], died=1)})
    assert 'message="an engine failed: pct"' in junit.junit(dead)


@with_folder
def test_at_least_half_of_the_histories_must_be_decided(folder):
    engines = {"pct": dict(any_run("")["engines"]["pct"], histories=10)}
    for undecided, verdict in (5, "green"), (6, "unfit"):
        view = view_of(folder / verdict, could={}, engines=engines, undecided=undecided)
        assert view["verdict"] == verdict, view["sentence"]


@with_folder
def test_known_violations_must_end_a_clear_minority_of_the_runs(folder):
    name = falls.name_of("x: #")
    for number, (verdict, *backends) in enumerate((
            ("green", (5, 20)), ("unfit", (6, 20)), ("green", (40, 100)), ("unfit", (41, 100)),
            ("green", (4900, 10_000)), ("green", (1, 4)), ("green", (0, 0)),
            ("green", (0, 1000), (19, 19)), ("unfit", (0, 1000), (11, 20)))):
        view = view_of(folder / str(number), ["x: #"], could={}, failing=[], clusters={
            backend: {"runs": made, "ended": {name: ended}}
            for backend, (ended, made) in zip(("core", "node"), backends)})
        assert view["verdict"] == verdict, (backends, view["sentence"])


@with_folder
def test_a_report_takes_the_worst_of_its_shards(folder):
    view_of(folder, ["x: #"], shard=[1, 2], could={})
    store = Store(folder)
    store.add_run(any_run("other", shard=[2, 2], began=1e9 + 1, could={}, build=dict(BUILD, sum="def")))
    trace_set.mark(store, name := falls.name_of("x: #"), stored.traces(store, name)[0].file)
    assert overview.overview(store)["verdict"] == "red"
    shutil.rmtree(folder / "falls")
    row, = overview.overview(store)["falls"]
    assert (row["name"], row["red"]) == (name, True), row


@with_folder
def test_each_form_has_the_replay_and_what_is_no_bug(folder):
    view = view_of(folder, ["x: #"])
    for form in (page.page, markdown.markdown, junit.junit, sarif.sarif):
        said = form(view)
        assert f"{ROOT}/ci/raftproof replay {falls.name_of('x: #')}.textproto" in said
        assert "outside the fault model" in said, form


@with_folder
def test_runs_that_fell_say_nothing_of_other_bugs(folder):
    left = view_of(folder, clusters={"core": {"runs": 1000, "ended": {"x": 1, "y": 1}}})["residual"]
    assert left["runs"] == 998, left
    assert math.isclose(dict(left["missed"])[1000], 0.999**998), left


@with_folder
def test_what_pruned_campaigns_saw_alone_raises_no_chance(folder):
    for name, seeds, chance in (("kept", [16, 17], 0.01), ("not", [0, 16], 0)):
        found = view_of(folder / name, seeds=[seeds])["discovery"]["shapes"]
        assert (found["once"], found["chance"]) == (1, chance), found


@with_folder
def test_the_small_chances_of_long_campaigns_can_be_read(folder):
    view = view_of(folder, looked=10**6)
    for form in (page.page, markdown.markdown):
        assert "1 in 1,000,000 (95% confidence interval: 1 in " in form(view)


@with_folder
def test_only_simulated_runs_say_how_rare_a_bug_must_be(folder):
    """Not the inputs of fuzz targets, which are no clusters."""
    engine = any_run("")["engines"]["pct"]
    inputs = dict(engine, runs=10**9, actions=0)
    both = view_of(folder / "both", engines={"pct": engine, "x_fuzz": inputs})
    assert both["residual"]["runs"] == 1000, both["residual"]
    assert "in fewer than 1 in 334 runs" in markdown.markdown(both)
    alone = view_of(folder / "alone", engines={"x_fuzz": inputs})
    assert "No simulated run completed" in page.page(alone)


@with_folder
def test_each_form_takes_any_evidence(folder):
    view = view_of(folder, ["log_matching: #", f"other: {NASTY}"])
    cases = ElementTree.fromstring(junit.junit(view))
    assert (cases.get("tests"), cases.get("failures")) == ("5", "3")
    results = json.loads(sarif.sarif(view))["runs"][0]["results"]
    assert [row["level"] for row in results] == ["error"] * 2
    place = results[0]["locations"][0]["physicalLocation"]
    assert place["artifactLocation"]["uri"] == "invariants/replication/log_matching.cc"
    assert len(results[1]["locations"]) == 1
    text = markdown.markdown(view)
    assert text.count("\n### New violation") == 2 and "<script>" not in text, text
    html = page.page(view)
    assert "<script" not in html and html.count("<summary>new") == 0
    assert html.count('badge new">') == 2
    assert view["discovery"]["shapes"]["features"] == 2  # Not the pair of an older store.
    for said in ("never true", "67%",
                 "Chance of new coverage",
                 "ends at 6 (Actions since the first measurement: 1.0M)",
                 "ends at 6 (Time since the first measurement: 277777h46m)"):
        assert said in html, said


def test_code_that_nobody_reaches_has_the_engine_that_comes_nearest():
    reached = {**COVERAGE, "functions": {
        **COVERAGE["functions"],
        "raft/core/b.cc:1": {"name": "B()", "end": 5, "by": ["wire_fuzz"]}}}
    lists = unseen.unseen(reached)
    assert [row["nearest"] for row in lists["branches"]] == ["pct"], lists
    assert [row["nearest"] for row in lists["functions"]] == ["wire_fuzz"], lists


def test_coverage_is_a_tree_with_the_least_covered_first():
    root = tree.tree_of({"raft/core/a.cc": [5, 6], "raft/core/b.cc": [1, 3],
                         "raft/driver.cc": [9, 9]})
    folder, = root["parts"]
    assert (folder["name"], folder["covered"], folder["lines"]) == (
        "raft", 15, 18), folder
    assert [part["name"] for part in folder["parts"]] == ["core", "driver.cc"]
    assert [part["name"] for part in folder["parts"][0]["parts"]] == [
        "b.cc", "a.cc"]


def test_the_chance_of_something_new_is_what_happens():
    """Runs draw from species of known chances; the interval must hold what the
    next runs see, nearly always."""
    draw, held = random.Random(3), 0
    chances = [0.5 / (i + 1) ** 1.5 for i in range(400)]
    for _ in range(100):
        seen = {}
        for seed in range(200):
            for species, chance in enumerate(chances):
                if draw.random() < chance:
                    seen.setdefault(species, []).append(seed)
        found = estimate.discovery({key: seeds[:3] for key, seeds
                                    in seen.items()}, 200)
        truth = 1 - math.prod(1 - chance for species, chance
                              in enumerate(chances) if species not in seen)
        held += found["low"] <= truth <= found["high"]
    assert held >= 85, held


def test_a_bug_that_would_have_fallen_by_now():
    assert abs(estimate.residual(1000) - 0.002991) < 1e-5
    assert estimate.residual(0) == 1 and estimate.interval(0, 0) == (0, 1)
    assert not any(estimate.interval(0, runs)[0] for runs in range(999))


def test_bisecting_finds_the_first_commit_that_falls():
    commits = list("abcdefghij")
    for first in range(10):
        asked = []

        def falls_at(commit):
            asked.append(commit)
            if commit == "d" and first != 3:
                raise bisect.Unbuilt(commit)
            return commits.index(commit) >= first
        found = bisect.first_bad(commits, falls_at)
        # Next to one that does not build either may be the first.
        assert found == commits[first] or (found, first) == ("e", 3), found
        assert len(asked) <= 7, asked
    assert bisect.first_bad(commits, lambda _: False) is None


def test_bisecting_blames_no_commit_that_may_be_innocent():
    def blame(answers):
        def falls_at(commit):
            if answers[int(commit)] == "?":
                raise bisect.Unbuilt(commit)
            return answers[int(commit)] == "x"
        return bisect.blame(list("0123"), falls_at)

    assert blame(".xxx") == "first bad commit: 1"
    assert blame(".??x") == "first bad commit: 3 or 2 or 1"
    assert blame("?xxx") == "first bad commit: 1"
    assert blame("xxxx").startswith("the violation already reproduces at 0")
    assert blame("....") == "the violation does not reproduce at 3"


@with_folder
def test_bisecting_steps_over_a_stale_replay_and_another_violation(folder):
    def falls_at(bug, signature, text=""):
        store = Store(folder / f"{signature}{text}")
        name = stored.add(store, signature, f"seed: 3\nbug: x\n{text}".encode())
        tree = mock.Mock(program=lambda *_: Program(fake_raftproof.write(folder / "program", bug=bug)))
        try:
            return bisect.falls_at(tree, "c1", stored.traces(store, name))
        except bisect.Unbuilt:
            return None

    assert falls_at("x", "x: of # and #") is True and falls_at("", "x: of # and #") is False
    assert falls_at("x", "x: another key") is None and falls_at("", "x: of # and #", "stale") is None


@with_folder
def test_a_program_of_an_earlier_release_is_refused(folder):
    earlier = Program(fake_raftproof.write(folder / "earlier", is_current=False))
    options = argparse.Namespace(subject=None, store=folder / "store", program=earlier.path)
    try:
        opening.open_for_campaign(options, print)
    except Refused as refused:
        assert "rebuild it with this release" in str(refused), refused
        return
    raise AssertionError("it was accepted")


@with_folder
def test_only_what_is_mended_becomes_a_test(folder):
    trace = folder / "trace.textproto"
    trace.write_text("format: 1\nseed: 3\nbug: x\nfingerprints: [1]\n" +
                     "actions { verb: TICK }\n" * 3)
    bad = Program(fake_raftproof.write(folder / "bad", bug="x"))
    good = Program(fake_raftproof.write(folder / "good"))
    for program, why in ((bad, "still reproduces"), (good, None),
                         (good, "name.textproto already exists")):
        try:
            kept = promote.promote_trace(program, trace, "name", folder)
            assert why is None and "fingerprints" not in kept.read_text()
        except promote.Unfit as unfit:
            assert why and why in str(unfit), unfit


@with_folder
def test_commands_write_files_and_name_a_fall_by_its_beginning(folder):
    view_of(folder / "store", ["log_matching: #"])
    program = fake_raftproof.write(folder / "good")

    def ask(*words):
        done = subprocess.run(
            (CAMPAIGN, *words, "--store", folder / "store"),
            text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            env=dict(os.environ, GITHUB_STEP_SUMMARY=str(folder / "summary")))
        return done.returncode, done.stdout

    code, said = ask("report", "--program", program)
    assert code == 1 and said.splitlines()[-1].startswith("Failed: 1 new violation"), said
    names = {path.name for path in (folder / "store/report").iterdir()}
    fall = falls.name_of("log_matching: #")
    assert names == {f"{fall}.html", f"{fall}.textproto"} | {
        f"report.{ending}" for ending in (
            "html", "md", "xml", "sarif", "json")}, names
    html = (folder / "store/report/report.html").read_text()
    assert f'href="{fall}.html"' in html and f'"{fall}.textproto"' in html
    (folder / f"store/report/{fall}.html").unlink()
    assert (folder / "summary").read_text().startswith("## Failed: ")
    store = Store(folder / "store")
    code, said = ask("trace", "log_", "--program", program)
    assert code == 0 and "log_matching: </pre>" in said, said
    assert said.startswith("New violation") and "outside the fault model" in said, said
    assert (folder / f"store/report/{fall}.html").exists()
    stored.replace(store, fall, b"seed: 1" + b"\nactions {" * 9)
    ask("trace", "log_", "--program", program, "--minimize")
    assert stored.files(store, fall)[0].read_text().count("actions {") == 2
    code, said = ask("trace", "nothing")
    assert code == 2 and "matches 'nothing'; choose from log_" in said


@with_folder
def test_an_input_is_replayed_made_short_and_promoted_when_it_is_mended(folder):
    store = Store(folder / "store")
    name = stored.add(store, "wire_fuzz: heap-use-after-free < raft::wire::Decode", b"to DIE of",
                      kind="input", engine="wire_fuzz")
    bad, good = (fake_fuzzer.write(folder / f"{bad}", bad)
                 for bad in (True, False))

    def ask(*words):
        done = subprocess.run(
            (CAMPAIGN, "trace", "wire", "--store", store.path,
             *words), text=True, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT)
        return done.returncode, done.stdout

    code, said = ask("--program", bad)
    assert code == 0 and "AddressSanitizer" in said, said
    code, said = ask("--program", good)
    assert code == 0 and "does not reproduce" in said, said
    code, said = ask("--program", bad, "--minimize")
    assert code == 0 and stored.files(store, name)[0].read_bytes() == b"DIE", said
    assert "44 49 45" in story_of(stored.files(store, name)[0]).read_text()
    code, said = ask("--program", good, "--acknowledge", folder / "known")
    assert code == 2 and "no trace of" in said and not (folder / "known").exists(), said
    code, said = ask("--program", bad, "--acknowledge", folder / "known")
    assert code == 0 and (folder / f"known/{name}.input").read_bytes() == b"DIE", said
    code, said = ask("--program", bad, "--promote")
    assert code == 2 and "still reproduces" in said, said
    for path in stored.files(store, name):
        path.unlink()
    code, said = ask("--minimize")
    assert code == 2 and "has no trace or input to replay" in said, said


def main():
    os.environ.pop("GITHUB_STEP_SUMMARY", None)
    tests = cases_in(globals())
    for test in tests:
        test()
    print(f"{len(tests)} claims hold")


if __name__ == "__main__":
    forked.install()
    main()
