"""The store of campaigns: what is known of a fall, seeds, and stores that
become one in any order."""

import itertools
import os
import pathlib
import random
import tempfile
import time

from harness.campaign import falls, goals, records, runs, seeds, sightings
from harness.campaign.commands import merge_command, prune_command
from harness.campaign.engines.engine import Budget
from harness.campaign.merge import doubled, merge
from harness.campaign.store import KEPT, Refused, Store, story_of
from harness.support.case_filter import cases_in

OLD = {"sum": "old", "commit": "c1"}
MENDED = {"sum": "mended", "commit": "c2"}
AGAIN = {"sum": "again", "commit": "c3"}


def with_folder(test):
    def run():
        with tempfile.TemporaryDirectory() as folder:
            test(pathlib.Path(folder))
    return run


RUN = {"options": [], "build": {"sum": "", "commit": "", "version": ""}, "fell": [], "began": 1,
       "start": 1, "shard": [1, 1], "ci_run": ""}


def fell(campaign, time, build, signature="log_matching: #"):
    record = falls.fall(signature, kind="schedule", inside_atlas=True)
    record["sightings"][campaign] = falls.sighting(
        time, "pct", 7, build, "ci/raftproof run --seed 7", "1")
    return record


def test_a_fall_is_new_known_fixed_and_returned():
    fall = fell("first", 10, OLD)
    assert falls.state(fall) == falls.state(fall, ["first"]) == "new"
    fall = falls.join(fall, dict(fall, told={"first": 11}))
    # The campaign that told of it still calls it new; the next one does not.
    assert falls.state(fall, ["first"]) == "new"
    assert falls.state(fall, ["second"]) == "known"
    assert not falls.is_news(fall, ["second"])
    fall = falls.replayed(fall, MENDED, 20, fell=False)
    assert falls.state(fall) == "fixed" and falls.since(fall) == "c2"
    again = falls.replayed(fall, AGAIN, 30, fell=True)
    assert falls.state(again) == "returned" and falls.is_news(again)
    seen = falls.join(fall, fell("third", 30, AGAIN))
    assert falls.state(seen) == "returned"
    assert falls.state(falls.replayed(again, MENDED, 40, False)) == "fixed"


def test_one_build_that_both_falls_and_does_not_is_flaky():
    fall = falls.replayed(fell("first", 10, OLD), OLD, 12, fell=False)
    assert falls.state(fall) == "flaky" and falls.is_news(fall)
    told = falls.join(fall, dict(fall, told={"first": 13}))
    assert not falls.is_news(told, ["second"])


def test_seeds_of_campaigns_shards_and_cores_are_disjoint():
    # Shards of neighbours, too: so a CI numbers its nights.
    taken = [seeds.Blocks(None, start, shard, []).take()
             for start in (5, 6, 7) for shard in (1, 2, 1000)]
    windows = sorted({first // seeds.WINDOW for first in taken})
    assert len(windows) == 9, windows
    with tempfile.TemporaryDirectory() as folder:
        blocks = [seeds.Blocks(pathlib.Path(folder), 5, 1, used) for used in (
            [], [], [[taken[0] + 9, taken[0] + 2 * seeds.BLOCK]])]
        firsts = [block.take() for _ in range(3) for block in blocks]
    assert len(set(firsts)) == len(firsts), firsts
    assert taken[0] + 2 * seeds.BLOCK <= firsts[2]


def test_only_seeds_that_were_run_are_left_out():
    """Whatever stands behind them, to the end of the window."""
    first = seeds.Blocks(None, 5, 1, []).take()
    end = first + seeds.WINDOW
    used = [[first, first + 9], [end - 9, end + 9]]
    blocks = seeds.Blocks(None, 5, 1, used)
    assert [blocks.take() - first for _ in range(2)] == [
        seeds.BLOCK, 2 * seeds.BLOCK]


def test_cores_and_machines_give_their_fuzzers_other_seeds():
    firsts = [seeds.Blocks(None, 5, shard, []) for shard in (1, 2, 3)]
    small = {Budget(1, [first + more, first + 9]).small_seed()
             for block in firsts for first in (block.take(), block.take())
             for more in (0, 1)}
    assert len(small) == 12 and 0 < min(small) and max(small) < 2**32, small


def test_overlaps_of_campaigns_are_found():
    a = {"campaign": "a", "seeds": [[1, 5], [90, 99]]}
    b = {"campaign": "b", "seeds": [[5, 7], [93, 95]]}
    assert list(seeds.overlaps([a, b])) == [("a", "b", 2)]
    assert seeds.merged([[5, 7], [1, 5], [9, 9]]) == [[1, 7]]


def test_what_one_run_alone_has_seen_is_known_after_any_merge():
    parts = [{"a": [1], "b": [1, 2]}, {"b": [3], "c": [9]}, {"b": [4]}]
    whole = {"a": [1], "b": [1, 2, 3], "c": [9]}
    for order in itertools.permutations([*parts, parts[0]]):
        known = {}
        for part in order:
            known = sightings.join(known, part)
        assert known == whole, known
    assert sightings.of_exactly(whole, 1) == 2
    assert sightings.changes(whole, {"a": [1], "d": [5]}) == ({"d": [5]}, 1)


def test_a_slice_that_was_killed_keeps_its_seeds():
    begin = dict(campaign="a", began=1, time=1, offered=[])
    ended = dict(seeds=[5, 9], engine="pct", seconds=1, runs=4, actions=40,
                 new=2, known=[2, 0], looked=1, fell=["x"], undecided=0,
                 committed=2, died=0,
                 milestones={"elected": 3},
                 could={"elected": [40, 9], "cut": [40, 9], "far": [40, 99]})
    run = runs.fold([{"is": "begin", **begin},
                     {"is": "claim", "time": 1, "seeds": [5, 100]},
                     {"is": "claim", "time": 2, "seeds": [200, 300]},
                     {"is": "slice", "time": 3, **ended}])
    assert run["seeds"] == [[5, 9], [200, 300]] and run["twice"] == 0, run
    assert (run["how"], run["ended"]) == (runs.UNFINISHED, 3)
    assert [gap.goal for gap in goals.LeftOut([run]).required()] == ["cut"]
    twice = runs.fold([{"is": "begin", **begin}, {"is": "slice", "time": 3,
                       **ended}, {"is": "slice", "time": 4, **ended}])
    assert twice["twice"] == 4


def test_a_violation_that_passed_and_fails_again_is_a_regression_with_any_hash():
    """A shared library may change while the program does not."""
    for fixed_with in OLD, MENDED:
        for back_with in OLD, MENDED, AGAIN:
            fall = dict(fell("first", 10, OLD), told={"first": 11})
            for time in 20, 40:
                fall = falls.passed(falls.passed(fall, fixed_with, time), fixed_with, time + 1)
                assert falls.state(fall) == "fixed" and len(fall["replays"]) == time // 20
                fall = falls.join(fall, fell(f"at {time}", time + 10, back_with))
                assert falls.state(fall) == "returned" and falls.is_news(fall, ["next"])


def test_a_late_shards_replay_of_old_traces_hides_no_find_of_another():
    fixed = falls.passed(fell("first", 10, OLD), MENDED, 20)
    found = falls.join(fixed, fell("early shard", 30, AGAIN))
    for build in AGAIN, dict(AGAIN, sum="of another machine"):
        merged = falls.join(found, falls.passed(fixed, build, 40))
        assert falls.state(merged) == "returned"
        assert falls.state(falls.passed(merged, build, 50)) == "fixed"
    # A find in the old code may also be merged after the fix.
    assert falls.state(falls.join(fixed, fell("elsewhere", 15, OLD))) == "fixed"


def test_a_find_that_never_replayed_is_not_fixed_by_another_silent_replay():
    fall = falls.replayed(fell("first", 10, OLD), OLD, 10, fell=False)
    assert falls.state(falls.passed(fall, OLD, 20)) == "flaky"
    assert falls.state(falls.passed(fall, MENDED, 20)) == "fixed"


def any_store(folder, draw):
    """A store with some of a few falls, runs, features and inputs."""
    store = Store(folder)
    for _ in range(draw.randrange(12)):
        number, campaign = draw.randrange(3), f"campaign-{draw.randrange(4)}"
        fall = fell(campaign, draw.randrange(9), draw.choice([OLD, MENDED]),
                    f"invariant_{number}: #")
        fall = falls.replayed(fall, draw.choice([OLD, AGAIN]),
                              draw.randrange(9), draw.random() < 0.5)
        store.add_fall(fall)
        trace = b"\nactions {" * draw.randrange(9)
        told = "It fell." if len(trace) % 2 else None
        store.add_exhibit(falls.name_of(fall["signature"]), trace,
                          ".textproto", told)
        store.add_run({**RUN, "campaign": campaign, "slices": draw.randrange(3),
                       "how": draw.choice([runs.DONE, runs.UNFINISHED]),
                       "seeds": []})
        store.add_seen({str(draw.randrange(9)): [draw.randrange(99)]})
        data = bytes([draw.randrange(5)])
        records.write_whole(store.path / "corpus/wire" / records.digest(data),
                            data)
    return store


def files_of(store):
    return {str(path.relative_to(store.path)): path.read_bytes()
            for path in store.path.rglob("*")
            if path.is_file() and "work" not in path.parts}


@with_folder
def test_merging_in_any_order_gives_the_same_files(folder):
    for case in range(15):
        draw = random.Random(case)
        parts = [any_store(folder / f"{case}-{i}", draw) for i in range(3)]
        results = []
        for i, order in enumerate(((0, 1, 2), (2, 1, 0), (1, 2, 1, 0, 0))):
            whole = Store(folder / f"{case}-merged-{i}")
            for part in order:
                merge(whole, parts[part].path)
            results.append(files_of(whole))
        # Two and then the third; and all at once.
        merge(parts[1], parts[2].path)
        merge(parts[0], parts[1].path)
        results.append(files_of(parts[0]))
        assert all(result == results[0] for result in results), case


@with_folder
def test_a_store_with_crlf_line_ends_is_intact(folder):
    store = any_store(folder / "store", random.Random(1))
    trace = store.add_exhibit("a", b"\nactions {\n}\n", ".textproto", "Why.\n")
    fuzzed = store.add_exhibit("b", b"one\ntwo\n")
    before, after = Store(folder / "before"), Store(folder / "after")
    merge(before, store.path)
    for name, data in files_of(store).items():
        (store.path / name).write_bytes(data.replace(b"\n", b"\r\n"))
    assert store.exhibits("a") == [trace]
    assert store.exhibits("b") == [fuzzed]
    assert fuzzed.read_bytes() == b"one\ntwo\n"
    merge(after, store.path)
    assert files_of(after) == files_of(before)
    trace.write_bytes(trace.read_bytes()[:-3])
    assert not store.exhibits("a")


@with_folder
def test_only_the_shortest_traces_of_a_fall_are_kept(folder):
    store = Store(folder)
    for length in (9, 3, 7, 1, 8, 5):
        store.add_exhibit("x", b"\nactions {" * length, ".textproto", "told")
    kept = [int(path.name[:8]) for path in store.exhibits("x")]
    assert kept == [1, 3, 5, 7] and len(kept) == KEPT
    assert len(list(folder.glob("falls/x/*.story.txt"))) == KEPT


@with_folder
def test_equally_short_traces_do_not_displace_the_only_explained_one(folder):
    traces = [b"seed: %d\nactions {" % seed for seed in range(KEPT + 2)]
    for explained in traces:
        store = Store(folder / records.digest(explained))
        store.add_exhibit("x", explained, ".textproto", "Why.")
        for trace in traces:
            store.add_exhibit("x", trace, ".textproto")
        assert [path.read_bytes() for path in store.exhibits("x")
                if story_of(path).exists()] == [explained]


@with_folder
def test_what_is_damaged_is_said_set_aside_and_stops_nobody(folder):
    said = []
    store = Store(folder, said.append)
    store.add_fall(fell("a", 1, OLD))
    store.add_fall(fell("a", 1, OLD, "other: #"))
    path = next(folder.glob("falls/log_matching-*.json"))
    for damage in (path.read_bytes()[:-9], path.read_bytes().replace(
            b'"times":1', b'"times":2'), b"\xff", b"", b"[]"):
        path.write_bytes(damage)
        assert [name.split("-")[0] for name in store.falls()] == ["other"]
        assert not path.exists() and "moved to" in said[-1], said
    assert len(list(folder.glob("damaged/*"))) == 5


@with_folder
def test_a_store_of_another_version_and_one_that_cannot_be_written_are_refused(
        folder):
    (folder / "format").write_text("raftproof-campaigns 4\n")
    (folder / "file").touch()
    for path, why in ((folder, "3 or older, not 'raftproof-campaigns 4'"),
                      (folder / "file", "File exists"),
                      (folder / "file/under", "Not a directory"),
                      (pathlib.Path("/proc/none"), "No such file")):
        try:
            Store(path)
        except Refused as refused:
            assert why in str(refused) and "\n" not in str(refused), refused
        else:
            raise AssertionError(f"{path} was taken")


@with_folder
def test_old_campaigns_are_forgotten_but_not_what_they_found(folder):
    store = Store(folder)
    for name, days in (("old", 100), ("new", 80)):
        store.add_run({**RUN, "campaign": name, "how": "done", "slices": 1,
                       "ended": time.time() - days * 86400})
    store.add_fall(fell("old", 1, OLD))
    assert prune_command.forget_campaigns(store, 90) == 1
    assert list(store.runs()) == ["new"] and len(store.falls()) == 1


@with_folder
def test_two_campaigns_that_ran_the_same_seeds_are_named(folder):
    store = Store(folder)
    for name, interval in (("a", [1, 9]), ("b", [4, 6]), ("c", [9, 10])):
        store.add_run({**RUN, "campaign": name, "how": "done", "slices": 1,
                       "seeds": [interval]})
    assert list(doubled(store)) == [
        "campaigns a and b ran the same seeds (2 seeds)"]


@with_folder
def test_of_two_stories_of_one_trace_the_same_stays_in_any_order(folder):
    """One machine was too slow to tell it, or had another build."""
    stories = ("No way.", "1. Node 1 crashes.", "1. Node 1 is down.")
    for i, story in enumerate(stories):
        Store(folder / str(i)).add_exhibit("x", b"trace", story=story)
    for order in itertools.permutations("012"):
        whole = Store(folder / "".join(order))
        for part in order:
            merge(whole, folder / part)
        told, = whole.path.glob("falls/x/*.story.txt")
        assert told.read_text() == stories[2], order


@with_folder
def test_damage_of_other_files_stops_nobody_and_mends_no_fall(folder):
    said = []
    store = Store(folder / "ours", said.append)
    whole = store.add_exhibit("x", b"whole", story="told")
    story_of(whole).write_bytes(b"\xff")
    store.add_exhibit("x", b"cut").write_bytes(b"c")
    (whole.parent / ".DS_Store").touch()
    (store.path / "runs/folder.json").mkdir()
    merge(Store(folder / "theirs", said.append), store.path)
    assert len(said) == 2, said
    assert store.exhibits("x") == [whole] and not store.runs()
    assert len(list(store.path.glob("damaged/*"))) == 2, said
    store.set_aside(store.path / "gone.json", "another campaign was faster")


@with_folder
def test_a_merge_that_cannot_write_is_refused(folder):
    Store(folder / "theirs").add_exhibit("x", b"trace")
    (Store(folder / "ours").path / "falls/x").touch()
    assert merge_command.main([f"{folder}/theirs", "--store", f"{folder}/ours"],
                              "") == 2


def main():
    os.fsync = lambda _: None  # It takes a minute, and no power fails here.
    tests = cases_in(globals())
    for test in tests:
        test()
    print(f"{len(tests)} claims hold")


if __name__ == "__main__":
    main()
