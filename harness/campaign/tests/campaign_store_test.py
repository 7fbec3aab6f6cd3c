"""The store of campaigns: what is known of a fall, seeds, and stores that
become one in any order."""

import itertools
import os
import pathlib
import random
import tempfile
import time

from harness.campaign import goals, owner, records, runs, seeds, sightings, trace_set
from harness.campaign.commands import merge_command, prune_command
from harness.campaign.engines.engine import Budget
from harness.campaign.merge import doubled, merge
from harness.campaign.trace_set import KEPT, story_of
from harness.campaign.store import Refused, Store
from harness.campaign.tests import stored
from harness.support.case_filter import cases_in


def with_folder(test):
    def run():
        with tempfile.TemporaryDirectory() as folder:
            test(pathlib.Path(folder))
    return run


RUN = {"options": [], "build": {"sum": "", "commit": "", "version": ""}, "fell": [], "failing": [], "began": 1,
       "start": 1, "shard": [1, 1], "ci_run": ""}


@with_folder
def test_seeds_of_campaigns_shards_and_cores_are_disjoint(folder):
    store, other = Store(folder / "a"), Store(folder / "b")
    # Shards of neighbours, too: so a CI numbers its nights.
    taken = [seeds.take_block(store, start, shard)
             for start in (5, 6, 7) for shard in (1, 2, 1000)]
    assert len({first // seeds.WINDOW for first in taken}) == 9, taken
    assert seeds.take_block(store, 5, 1) == taken[0] + seeds.BLOCK
    merge(other, store.path)
    assert seeds.take_block(other, 5, 1) == taken[0] + 2 * seeds.BLOCK


def test_cores_and_machines_give_their_fuzzers_other_seeds():
    firsts = [seeds.window_of(5, shard) for shard in (1, 2, 3)]
    small = {Budget(1, [first + more, first + 9]).small_seed()
             for window in firsts for first in (window, window + seeds.BLOCK)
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


def any_store(folder, draw):
    """A store with some of a few falls, runs, features and inputs."""
    store = Store(folder)
    owner.claim(store, None)
    for _ in range(1 + draw.randrange(12)):
        number, campaign = draw.randrange(3), f"campaign-{draw.randrange(4)}"
        trace = b"\nactions {" * draw.randrange(9)
        stored.add(store, f"invariant_{number}: #", trace, "It fell." if len(trace) % 4 else None,
                   marked=draw.random() < 0.3, time=draw.randrange(9), inside=draw.random() < 0.5)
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
    a, b = stored.add(store, "a: #", b"\nactions {\n}\n", "Why.\n"), stored.add(store, "b: #", b"one\ntwo\n", kind="input")
    (trace,), (fuzzed,) = stored.files(store, a), stored.files(store, b)
    before, after = Store(folder / "before"), Store(folder / "after")
    merge(before, store.path)
    for name, data in files_of(store).items():
        (store.path / name).write_bytes(data.replace(b"\n", b"\r\n"))
    assert stored.files(store, a) == [trace]
    assert stored.files(store, b) == [fuzzed]
    assert fuzzed.read_bytes() == b"one\ntwo\n"
    merge(after, store.path)
    assert files_of(after) == files_of(before)
    trace.write_bytes(trace.read_bytes()[:-3])
    assert not stored.files(store, a)


def kept_after(store, name, failing=()):
    trace_set.trim(store, name, failing)
    return [int(path.name[:8]) for path in stored.files(store, name)]


@with_folder
def test_only_the_shortest_traces_of_a_fall_are_kept(folder):
    store = Store(folder)
    for length in (9, 3, 7, 1, 8, 5):
        name = stored.add(store, "x: #", b"\nactions {" * length, "told")
    assert kept_after(store, name) == [1, 3, 5, 7]
    assert len(list(folder.glob("falls/*/*.story.txt"))) == KEPT == len(stored.violations(store)[name]["traces"])


@with_folder
def test_a_marked_trace_displaces_no_unmarked_one_and_none_a_failing_one(folder):
    store = Store(folder)
    for length in range(1, 13):
        name = stored.add(store, "x: #", b"\nactions {" * length, marked=length <= 6, time=length)
    failing = [one.file for one in stored.traces(store, name) if int(one.file[:8]) in (1, 12)]
    assert sorted(kept_after(store, name, failing)) == [1, 4, 5, 6, 7, 8, 9, 12]


@with_folder
def test_a_mark_outlasts_its_trace(folder):
    store, older = Store(folder / "store"), Store(folder / "older")
    stored.add(older, "x: #", b"first", time=0)
    for found, data in enumerate((b"first", b"2", b"3", b"4", b"5")):
        name = stored.add(store, "x: #", data, marked=True, time=found)
    trace_set.trim(store, name)
    merge(older, store.path)
    assert stored.label(older, name) == "fixed"


@with_folder
def test_equally_short_traces_do_not_displace_the_only_explained_one(folder):
    traces = [b"seed: %d\nactions {" % seed for seed in range(KEPT + 2)]
    for explained in traces:
        store = Store(folder / records.digest(explained))
        for trace in traces:
            trace_set.trim(store, name := stored.add(store, "x: #", trace, "Why." if trace == explained else None))
        assert [path.read_bytes() for path in stored.files(store, name)
                if story_of(path).exists()] == [explained]


@with_folder
def test_what_is_damaged_is_said_set_aside_and_stops_nobody(folder):
    said = []
    store = Store(folder, said.append)
    stored.add(store, "log_matching: #")
    stored.add(store, "other: #")
    path = next(folder.glob("falls/log_matching-*.json"))
    for damage in (path.read_bytes()[:-9], path.read_bytes().replace(
            b'"took":0', b'"took":2'), b"\xff", b"", b"[]"):
        path.write_bytes(damage)
        assert [name.split("-")[0] for name in stored.violations(store)] == ["other"]
        assert not path.exists() and "moved to" in said[-1], said
    assert len(list(folder.glob("damaged/*"))) == 5


@with_folder
def test_a_store_of_another_version_and_one_that_cannot_be_written_are_refused(
        folder):
    (folder / "format").write_text("raftproof-campaigns 5\n")
    (folder / "file").touch()
    for path, why in ((folder, "4 or older, not 'raftproof-campaigns 5'"),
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
    stored.add(store, "x: #")
    assert prune_command.forget_campaigns(store, 90) == 1
    assert list(store.runs()) == ["new"] and len(stored.violations(store)) == 1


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
        stored.add(Store(folder / str(i)), "x: #", b"trace", story)
    for order in itertools.permutations("012"):
        whole = Store(folder / "".join(order))
        for part in order:
            merge(whole, folder / part)
        told, = whole.path.glob("falls/*/*.story.txt")
        assert told.read_text() == stories[2], order


@with_folder
def test_damage_of_other_files_stops_nobody_and_mends_no_fall(folder):
    said = []
    store = Store(folder / "ours", said.append)
    name = stored.add(store, "x: #", b"whole", "told")
    stored.add(store, "x: #", b"cut")
    whole, cut = stored.files(store, name)
    story_of(whole).write_bytes(b"\xff")
    cut.write_bytes(b"c")
    (whole.parent / ".DS_Store").touch()
    (store.path / "runs/folder.json").mkdir()
    merge(Store(folder / "theirs", said.append), store.path)
    assert len(said) == 2, said
    assert len(Store(folder / "theirs").new_damage()) == 2
    assert stored.files(store, name) == [whole] and not store.runs()
    assert len(list(store.path.glob("damaged/*"))) == 2, said
    store.set_aside(store.path / "gone.json", "another campaign was faster")


@with_folder
def test_a_merge_that_cannot_write_is_refused(folder):
    name = stored.add(Store(folder / "theirs"), "x: #", b"trace")
    (Store(folder / "ours").path / "falls" / name).touch()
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
