"""The statistics of trials against their definitions."""

import itertools
import json
import pathlib
import random
import tempfile

from harness.mutation import trials_report
from harness.mutation.trials import (MISS, a12, interval, mann_whitney, median,
                                     median_together, survival)
from harness.support.case_filter import cases_in


def test_medians_take_misses_for_the_worst():
    assert median([3, MISS, 1]) == 3 and median([1, MISS, MISS]) == MISS
    assert median([1, 2, 3, 4]) == 2.5


def test_intervals_hold_the_true_median():
    draw, held = random.Random(1), 0
    for _ in range(400):
        low, high = interval([draw.random() for _ in range(12)])
        held += low <= 0.5 <= high
    assert 380 <= held < 400, held
    assert interval([4, 2, 3]) == (2, 4)


def test_a12_counts_pairs():
    draw = random.Random(2)
    for _ in range(50):
        some, others = ([draw.randrange(5) for _ in range(draw.randrange(1, 7))]
                        for _ in range(2))
        wins = sum((a < b) + (a == b) / 2
                   for a, b in itertools.product(some, others))
        assert abs(a12(some, others) - wins / len(some) / len(others)) < 1e-9


def test_mann_whitney_is_near_what_all_permutations_say():
    draw = random.Random(3)
    for _ in range(8):
        some = [draw.randrange(12) for _ in range(6)]
        others = [draw.randrange(12) + draw.randrange(6) for _ in range(6)]
        far, both = abs(a12(some, others) - 0.5), some + others
        splits = list(itertools.combinations(range(12), 6))
        exact = sum(abs(a12([both[i] for i in split],
                            [both[i] for i in range(12) if i not in split]) -
                        0.5) >= far - 1e-9 for split in splits) / len(splits)
        assert abs(mann_whitney(some, others) - exact) < 0.06, (some, others)
    assert mann_whitney([1, 1], [1, 1]) == 1


def test_shards_take_together_what_the_first_find_takes_each():
    assert median_together([7], 10) == 70
    draw = random.Random(4)
    values = [draw.randrange(1000) for _ in range(60)] + [MISS] * 20
    for shards in (1, 4, 10):
        firsts = [shards * min(draw.choices(values, k=shards))
                  for _ in range(4000)]
        low, high = (sorted(firsts)[at] for at in (1800, 2200))
        assert low <= median_together(values, shards) <= high, shards
    assert median_together([MISS] * 3, 10) == MISS


def test_survival_ends_with_the_misses():
    assert survival([5, MISS, 2, 5]) == [(0, 1), (2, 0.75), (5, 0.5), (5, 0.25)]


def test_the_report_names_who_is_surely_better():
    found = {"bug": {"fast": list(range(10, 20)),
                     "slow": [500] * 6 + [MISS] * 4}}
    fast, slow = trials_report.rows(found)
    assert fast == ("bug", "fast", "10/10", "14", "11 to 18", "100",
                    "slow (1.00)"), fast
    assert slow[2:] == ("6/10", "500", "500 to not found", "5.0k", ""), slow
    assert trials_report.standing(found) == [("fast", "1.00", 1, 0),
                                             ("slow", "0.00", 0, 1)]
    page = "\n".join(trials_report.page(found, 1000))
    assert "slow, 10 trials" in page and "(Actions: 1.0k)" in page
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, "trials.json")
        trials_report.store(path, found, 1000)
        stored = json.loads(path.read_text())["bug"]["engines"]["slow"]
        assert stored == [500] * 6 + [None] * 4, stored


def main():
    tests = cases_in(globals())
    for test in tests:
        test()
    print(f"{len(tests)} tests passed")


if __name__ == "__main__":
    main()
