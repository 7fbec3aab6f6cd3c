"""Fuzz targets in campaigns, with a program that stands for libFuzzer: their
inputs are kept, and their deaths known by how and where."""

import json
import os
import pathlib
import tempfile
from unittest import mock

from harness.campaign import falls, finish, records, summary, trace_set, verdict
from harness.campaign.campaign import Campaign, Plan
from harness.campaign.commands import prune_command
from harness.campaign.engines import fuzzers, targets
from harness.campaign.engines.engine import Budget
from harness.campaign.engines.libfuzzer_log import Figures
from harness.campaign.engines.models import Explorer
from harness.campaign.examination import Examination
from harness.campaign.inputs import Inputs
from harness.campaign.merge import merge
from harness.campaign.program import Program
from harness.campaign.progress import Progress
from harness.campaign.recover import recover
from harness.campaign.report.markdown import markdown
from harness.campaign.report.overview import overview
from harness.campaign.trace_set import story_of
from harness.campaign.store import Store
from harness.campaign.tests import fake_fuzzer, fake_raftproof, stored
from harness.support.case_filter import cases_in
from harness.support.ran import Ran

STOPPED = fake_raftproof.SEARCH | {"verdict": "inconclusive", "ended_by_itself": False}
STACK = """wire.cc:7:9: runtime error: index 12 out of bounds for type 'int [3]'
    #0 0x55 in raft::wire::Decode(std::string_view) /x/raft/wire/codec.cc:7:9
    #1 0x56 in raft::wire::(anonymous namespace)::Read(int) raft/wire/read.cc:1
    #2 0x57 in std::sort(int) /usr/include/c++/12/algorithm:5:1
    #3 0x58 in LLVMFuzzerTestOneInput raft/wire/wire_fuzz.cc:4:1
"""


def with_store(test):
    def run():
        with tempfile.TemporaryDirectory() as folder:
            folder = pathlib.Path(folder)
            program = Program(fake_raftproof.write(folder / "raftproof"))
            test(folder, Store(folder / "store", lambda _: None), program)
    return run


def fuzz(folder, store, program, bad, flags=("-max_len=9",)):
    """Returns the engine, and the record of a campaign with it: of one slice,
    or until something falls."""
    fuzzer = fuzzers.Fuzzer("wire_fuzz", fake_fuzzer.write(
        folder / f"target-{bad}", bad), store, program, flags)
    campaign = Campaign(store, Plan(
        90, runs=90, until_violation=bad), [fuzzer], program.build,
                        Progress(open(os.devnull, "w")))
    campaign.run()
    return fuzzer, campaign.close()


def replayed(store, program, fuzzer):
    """The verdict of a campaign that only replays the store."""
    recover(store)
    campaign = Campaign(store, Plan(90, replayers=[fuzzer.name]), [fuzzer], program.build, mock.Mock())
    examination = Examination(campaign, program)
    examination.begin()
    examination.replay_stored()
    return verdict.of_campaign(store, campaign.close())


def report(**fields):
    return Ran([], json.dumps({"search": STOPPED, **fields}), code=3)


@with_store
def test_new_inputs_incubate_and_then_join_the_corpus(folder, store, program):
    fuzzer, run = fuzz(folder, store, program, bad=False)
    assert run["engines"]["wire_fuzz"]["runs"] >= 90, run
    inputs = Inputs(store, fuzzer, lambda _: None)
    new = len(list(inputs.folder("incubating").iterdir()))
    assert new >= 2 and inputs.hatch() == new
    assert len(list(inputs.folder("corpus").iterdir())) == new
    rows = store.measured()["wire_fuzz"].values()
    assert [row[1:] for row in rows] == [[1, 0]] * new, rows
    before, after = inputs.cover()
    assert before == new and 0 < after <= new
    assert len(list(inputs.folder("corpus").iterdir())) == after
    rows = store.measured()["wire_fuzz"].values()
    assert [row[1:] for row in rows] == [[1, 3]] * after, rows
    assert inputs.spare(1) == 0 and inputs.spare(0) == after
    assert not store.measured()


@with_store
def test_schedules_that_waver_are_set_aside_and_odd_inputs_are_named(
        folder, store, program):
    said, fuzzer = [], fuzzers.Fuzzer("schedule_fuzz", fake_fuzzer.write(
        folder / "target"), store, program)
    inputs = Inputs(store, fuzzer, said.append)
    for name, data in (("fine", b"1"), ("huge", b"2" * 2**21),
                       ("slow", b"SLOW"), ("wavers", b"WAVERS")):
        (inputs.folder("incubating") / name).write_bytes(data)
    assert inputs.hatch() == 4
    assert [path.name for path in records.files_in(
        inputs.folder("quarantine"))] == ["wavers"]
    assert [line.split("schedule_fuzz/")[1] for line in said] == [
        "huge: slow or large input: 1 ms, 2097152 bytes",
        "slow: slow or large input: 2000 ms, 4 bytes"], said


@with_store
def test_what_a_kill_has_cut_is_no_input(folder, store, program):
    fuzzer, _ = fuzz(folder, store, program, bad=False)
    inputs = Inputs(store, fuzzer, lambda _: None)
    for place in ("incubating", "corpus"):
        (inputs.folder(place) / ".x.7.new").write_bytes(b"y")
    new = inputs.hatch()
    before, after = inputs.cover()
    assert before == new >= 2 and 0 < after
    assert len(records.files_in(inputs.folder("corpus"))) == after


@with_store
def test_inputs_and_crashes_of_a_killed_campaign_are_kept(
        folder, store, program):
    """Of libFuzzer's and of AFL++'s slices."""
    slot = store.path / "work/killed/slot-0"
    afl = slot / "afl-wire_fuzz/default"
    (slot.parent).mkdir()
    (slot.parent / "journal").touch()
    for path, data in ((slot / "new-wire_fuzz/a", b"1"),
                       (afl / "queue/id:1,src:0", b"2"),
                       (afl / "queue/id:0,orig:x", b"no"),
                       (slot / "fell-wire_fuzz-crash-1", b"DIE"),
                       (afl / "crashes/id:0,sig:06", b"DIE now"),
                       (afl / "crashes/README.txt", b"no"),
                       (slot / "fell-log_fuzz-crash-1", b"DIE later"),
                       (slot / "fell-wire_fuzz-crash-2", b"silent")):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(data)
    fuzzer = fuzzers.Fuzzer("wire_fuzz", fake_fuzzer.write(
        folder / "target", bad=True), store, program)
    judged = replayed(store, program, fuzzer)
    (name, state), = judged.failing.items()
    assert state == "new" and stored.violations(store)[name]["first"]["engine"] == "wire_fuzz"
    assert list(judged.left_out.values()) == ["no engine log_fuzz"], judged

    def data_in(folder):
        return [path.read_bytes() for path in records.files_in(folder)]

    assert data_in(store.path / "incubating/wire_fuzz") in (
        [b"1", b"2"], [b"2", b"1"])
    assert [(one.path.read_bytes(), one.is_marked) for one in stored.traces(
        store, falls.name_of("unidentified: wire_fuzz"))] == [(b"silent", True)]
    assert data_in(store.path / "falls" / name) == [b"DIE", b"DIE now"]


@with_store
def test_an_input_that_falls_is_quarantined(folder, store, program):
    fuzzer, _ = fuzz(folder, store, program, bad=True)
    inputs = Inputs(store, fuzzer, lambda _: None)
    (inputs.folder("incubating") / "x").write_bytes(b"to DIE")
    inputs.hatch()
    assert [path.name for path in inputs.folder("quarantine").iterdir()] == [
        "x"]


@with_store
def test_a_violation_is_stored_as_its_trace_or_else_as_its_input(folder, store, _):
    program = Program(fake_raftproof.write(folder / "bad", bug="x"))
    fuzzer = fuzzers.Fuzzer("schedule_fuzz", fake_fuzzer.write(folder / "target", True), store, program)
    crash, trace = folder / "fell-schedule_fuzz-crash-1", folder / "x-fuzz.textproto"
    for left in crash, trace:
        left.write_text("seed: 1\nbug: x\n")
        fell = fuzzer.fell(crash, "")
        assert (fell.kind, fell.exhibit) == ("schedule", left), fell


@with_store
def test_a_death_is_known_by_target_kind_and_place(folder, store, program):
    fuzzer, run = fuzz(folder, store, program, bad=True)
    (name, fall), = stored.violations(store).items()
    assert fall["signature"] == (
        "wire_fuzz: heap-use-after-free < raft::wire::Decode"), fall
    assert run["fell"] == [name]
    assert [path.read_bytes() for path in stored.files(store, name)] == [b"DIE"]
    mended, _ = fuzz(folder, store, program, bad=False)
    for target, states in ((fuzzer, ["known"]), (mended, []), (fuzzer, ["returned"])):
        assert list(replayed(store, program, target).failing.values()) == states


@with_store
def test_a_fuzzer_without_coverage_is_a_dead_engine(folder, store, program):
    binary = fake_fuzzer.write(folder / "target")
    binary.write_text(binary.read_text().replace("cov: 5 ", ""))
    fuzzer = fuzzers.Fuzzer("wire_fuzz", binary, store, program)
    with open(os.devnull, "w") as nowhere:
        campaign = Campaign(store, Plan(90, runs=90), [fuzzer], program.build,
                            Progress(nowhere))
        campaign.run()
        run = campaign.close()
    assert run["engines"]["wire_fuzz"]["died"], run
    failure, = campaign.failed.values()
    assert failure.startswith(
        "engine wire_fuzz failed: libFuzzer reports no edge coverage"), failure


@with_store
def test_reports_count_replays_apart_and_show_edges(folder, store, program):
    _, run = fuzz(folder, store, program, bad=False)
    assert "90 runs, after 9 replays" in "".join(summary.done(run))
    assert "| 90 | 0 | 2 | 9 | 5 |" in markdown(overview(store))
    assert overview(store)["incomplete_fuzz_targets"] == []


@with_store
def test_a_target_without_a_new_run_is_incomplete(folder, store, program):
    binary = fake_fuzzer.write(folder / "target")
    binary.write_text(binary.read_text().replace("#9 INITED", "#99 INITED"))
    campaign = Campaign(
        store, Plan(90), [fuzzers.Fuzzer("wire_fuzz", binary, store, program)],
        program.build, mock.Mock(slice=lambda running, *_: running.stop("done")))
    campaign.run()
    assert list(summary.left_out(campaign.close(), False)) == [
        "Incomplete fuzz targets (no new run): wire_fuzz"]
    assert overview(store)["incomplete_fuzz_targets"] == ["wire_fuzz"]


@with_store
def test_slices_replay_different_samples_of_a_large_store(folder, store, program):
    for i in range(1000):
        records.write_whole(store.path / f"corpus/wire_fuzz/{i}", "x", synced=False)
    fuzzer, samples = fuzzers.Fuzzer("wire_fuzz", program.path, store, program), []
    fuzzer.stored.seconds_of = lambda paths: len(paths) / 500
    for seed in (1, 2):
        (folder / str(seed)).mkdir()
        samples.append(set(os.listdir(
            fuzzer.command(Budget(2, [seed, seed + 1]), folder / str(seed))[-2])))
    assert samples[0] != samples[1] and list(map(len, samples)) == [150, 150]


@with_store
def test_only_the_first_slice_of_a_slow_target_replays_all_seeds(folder, store, program):
    for runs, expected in (0, [100, 20]), (9000, [100, 100]):
        fuzzer, replayed = fuzzers.Fuzzer("wire_fuzz", program.path, store, program), []
        fuzzer.seeds = folder / "seeds"
        for i in range(100):
            records.write_whole(fuzzer.seeds / str(i), "x", synced=False)
        for seed in (1, 2):
            budget, work = Budget(2, [seed, seed + 1]), folder / f"{runs}-{seed}"
            work.mkdir()
            inputs = [word for word in fuzzer.command(budget, work) if os.path.isdir(word)]
            replayed.append(sum(len(os.listdir(path)) for path in inputs))
            fuzzer.keep_inputs(budget, work, Figures(replays=replayed[-1], runs=runs))
        assert replayed == expected, replayed


def test_stacks_name_our_functions_only():
    assert fuzzers.signature_of("wire_fuzz", STACK) == (
        "wire_fuzz: index # out of bounds for type 'int [#]' < "
        "raft::wire::Decode < raft::wire::Read")
    hung = "==3== ERROR: libFuzzer: timeout after 30 seconds\n"
    assert fuzzers.signature_of("x", hung) == "x: timeout"


def test_without_a_stack_the_check_that_ended_it_names_a_death():
    """Builds without sanitizers have none, and AFL++'s do not even say that a
    signal came."""
    panic = ("terminate called after throwing an instance of 'raft::Panic'\n"
             "  what():  no entry 7 of 12: it ends before\n")
    deadly = "==3== ERROR: libFuzzer: deadly signal\n"
    for errors, signature in (
            (panic + deadly, "deadly < no entry # of #"),
            (panic, "deadly < no entry # of #"),
            ("log_fuzz: an entry has another term\n" + deadly,
             "deadly < log_fuzz-6"),
            (deadly, "deadly")):
        assert fuzzers.signature_of("log_fuzz", errors) == (
            f"log_fuzz: {signature}"), errors


@with_store
def test_all_builds_of_a_target_share_its_inputs(folder, store, program):
    binary = fake_fuzzer.write(folder / "target")
    (store.path / "corpus/http_fuzz").mkdir()
    plain, fast = (fuzzers.Fuzzer(name, binary, store, program)
                   for name in ("http_fuzz", "http_fuzz-fast"))
    (store.path / "corpus/http_fuzz/input").write_text("x")
    for fuzzer in (plain, fast):
        (folder / fuzzer.name).mkdir()
        sample = fuzzer.command(Budget(1, [1, 2]), folder / fuzzer.name)[-2]
        assert os.listdir(sample) == ["input"]
    assert fast.flags == plain.flags != []


@with_store
def test_only_a_build_that_saw_a_fall_says_that_it_is_mended(
        folder, store, program):
    fuzz(folder, store, program, bad=True)
    name, = stored.violations(store)
    other = fuzzers.Fuzzer("wire_fuzz-fast", fake_fuzzer.write(
        folder / "fast"), store, program)
    assert f"{name} (no engine wire_fuzz)" in replayed(store, program, other).sentence
    assert stored.label(store, name) == "known"


def test_targets_get_their_dictionary_and_their_options():
    assert fuzzers.flags_of("schedule_async_fuzz") == [
        "-use_counters=0", "-mutate_depth=1", "-entropic=0", "-reduce_inputs=0",
        "-max_len=4824"] == fuzzers.flags_of("node_fuzz")
    words, = fuzzers.flags_of("http_fuzz")
    assert words.startswith("-dict=") and words.endswith("/http.dict"), words
    assert fuzzers.flags_of("wire_fuzz") == []


def test_a_target_states_whether_it_runs_clusters():
    assert [name for name in targets.targets() if targets.runs_clusters(name)] == [
        "schedule_fuzz", "schedule_async_fuzz", "schedule_membership_fuzz",
        "schedule_snapshot_fuzz", "node_fuzz"]
    assert targets.config_of("node_messages_fuzz") == "--config=fuzz"
    assert targets.config_of("node_fuzz-fast") == "--config=fuzz-cluster-fast"
    assert fuzzers.flags_of("node_messages_fuzz") == []


def test_a_long_report_keeps_its_cause():
    def frames(name):
        return "".join(f"    #{i} 0x1 in raft::{name}{i}({'int, ' * 99}) /b/raft/a.cc:{i}\n"
                       for i in range(99))

    search = "INFO: Seed: 1\n" + "#9\tNEW    cov: 5 ft: 9\nits own output\n" * 999
    end = "Shadow bytes around the buggy address:\n" + "  0x1: fa fa\n" * 999
    for cause, summary in (
            ("==1==ERROR: AddressSanitizer: heap-use-after-free on 0x1", "SUMMARY: AddressSanitizer: x"),
            ("raft/a.cc:1:2: runtime error: shift by 70", "SUMMARY: UndefinedBehaviorSanitizer: x"),
            (f"  what():  sizes differ: {'x' * 9999}\n==1== ERROR: libFuzzer: deadly signal",
             "SUMMARY: libFuzzer: deadly signal")):
        kept = fuzzers.cause_in(f"{search}{cause}\n{frames('Top')}freed here:\n{frames('Old')}{summary}\n{end}")
        assert cause[:40] in kept[:60] and "raft::Top0" in kept and kept.endswith(summary), kept
        assert fuzzers.frames_of(kept) == ["raft::Top0", "raft::Top1", "raft::Top2"]
        assert "raft::Old0" in kept
        assert len(kept) < 15_000 and kept.count("\n") < 45


def test_every_fuzz_target_of_the_project_is_listed():
    labels = targets.targets()
    assert labels["wire_fuzz"] == "//raft/wire:wire_fuzz" and len(labels) > 20
    seeds = {path.name for path in (targets.ROOT / "corpus/fuzz").iterdir()}
    assert seeds == {name.removesuffix("_fuzz") for name in labels}, labels


@with_store
def test_a_fall_that_comes_back_by_another_way_is_red_and_can_be_shown(
        folder, store, program):
    """Its old inputs are shorter, and stay silent."""
    signature = "wire_fuzz: heap-use-after-free < raft::wire::Decode"
    other = Store(folder / "other")
    for each in (store, other):
        for data in (b"1", b"2", b"3", b"4"):
            name = stored.add(each, signature, data, "told", kind="input", engine="wire_fuzz")
    fuzzer = fuzzers.Fuzzer("wire_fuzz", fake_fuzzer.write(folder / "target", True), store, program)
    assert not replayed(store, program, fuzzer).failing and stored.label(store, name) == "fixed"
    fuzz(folder, store, program, bad=True)
    finish.shorten(store, fuzzer, trace_set.shown(store, name))
    merge(store, other.path)
    merge(other, store.path)
    for each in (store, other):
        shown = stored.files(each, name)[0]
        assert shown.read_bytes() == b"DIE" and story_of(shown).exists()


@with_store
def test_a_slow_input_is_no_fall(folder, store, program):
    fuzz(folder, store, program, bad=False, flags=["-report_slow_units=1"])
    assert not stored.violations(store)
    assert (store.path / "incubating/wire_fuzz" /
            records.digest("SLOW")).exists()


def test_addresses_do_not_tell_deaths_apart():
    assert {fuzzers.kind_of(f"runtime error: load of misaligned address {at}")
            for at in ("0x7ffa01", "0x55b3cd")} == {
                "load of misaligned address #"}


@with_store
def test_an_input_is_replayed_with_the_limits_that_it_broke(_, store, program):
    fuzzer = fuzzers.Fuzzer("wire_fuzz", program.path, store, program,
                            ["-runs=99", "-timeout=1", "-rss_limit_mb=9"])
    assert fuzzer.replay("x").command[1:] == [
        "-timeout=30", "-timeout=1", "-rss_limit_mb=9", "x"]


@with_store
def test_an_old_input_that_falls_now_leaves_the_corpus(folder, store, program):
    name = f"wire_fuzz/{records.digest('DIE')}"
    records.write_whole(store.path / "corpus" / name, "DIE")
    fuzz(folder, store, program, bad=True)
    assert list(store.path.glob(f"*/{name}")) == [
        store.path / "quarantine" / name]


@with_store
def test_what_falls_while_it_incubates_is_told(folder, store, program):
    fuzzer = fuzzers.Fuzzer("wire_fuzz", fake_fuzzer.write(
        folder / "target", bad=True), store, program)
    records.write_whole(store.path / "incubating/wire_fuzz/x", "DIE")
    Inputs(store, fuzzer, lambda _: None).hatch()
    assert list(replayed(store, program, fuzzer).failing.values()) == ["new"]


@with_store
def test_pruning_outlives_damage_and_leaves_no_rows(folder, store, program):
    fuzzer = fuzzers.Fuzzer("wire_fuzz", fake_fuzzer.write(folder / "target"),
                            store, program)
    inputs = Inputs(store, fuzzer, lambda _: None)
    for named, data in (("a1", "a1"), ("a2", "a2"), ("cut", "c")):
        (inputs.folder("corpus") / records.digest(named)).write_text(data)
    assert inputs.cover() == (2, 1)
    assert len(store.read(store.path / "inputs.json")) == 1


@with_store
def test_inputs_of_a_target_that_is_gone_are_left_alone(_, store, program):
    (store.path / "corpus/gone_fuzz").mkdir()
    assert prune_command.main(["--store", str(store.path), "--program",
                               str(program.path)], "") == 0


@with_store
def test_exploring_goes_on_and_counts_nothing_twice(folder, store, program):
    stale = store.path / "work/explored/of-another-build"
    stale.mkdir(parents=True)
    os.utime(stale, (1, 1))
    budget, model = Budget(1, [1, 2]), folder / "large.model"
    for transitions, made in ((20, 20), (25, 5)):  # A campaign each.
        explorer = Explorer(store, program, [model])
        explorer.command(budget, folder)
        explorer.checkpoint(model).touch()
        outcome = explorer.outcome(budget, folder, report(reason="", transitions=transitions, states=2 * transitions))
        assert (outcome.actions, outcome.states) == (made, 2 * made)
    assert not stale.exists()


@with_store
def test_a_model_that_fills_the_memory_is_incomplete(folder, store, program):
    explorer = Explorer(store, program, [folder / "large.model"])
    explorer.command(Budget(1, [1, 2]), folder)
    ran = report(reason="the memory limit was reached", states=9, transitions=20)
    assert explorer.outcome(Budget(1, [1, 2]), folder, ran).incomplete == [
        "large (the memory limit was reached at 9 states)"]
    assert not explorer.unfinished()


@with_store
def test_an_interrupt_before_the_first_state_leaves_a_model_unfinished(folder, store, program):
    explorer = Explorer(store, program, [folder / "small.model"])
    explorer.command(Budget(1, [1, 2]), folder)
    ran = report(reason="the search was interrupted", states=1, transitions=0)
    assert not explorer.outcome(Budget(1, [1, 2]), folder, ran).incomplete
    assert explorer.unfinished()


def main():
    tests = cases_in(globals())
    for test in tests:
        test()
    print(f"{len(tests)} claims hold")


if __name__ == "__main__":
    main()
