"""Reports on stores from random plans, whose shards are removed, killed, repeated or old.

The oracle knows only what this test did to a plan. It uses no code of the campaign.
"""

import contextlib
import dataclasses
import io
import json
import os
import pathlib
import random
import tempfile
import unittest
from unittest import mock
from xml.etree import ElementTree

from harness.campaign import attempts, falls, records, runs, verdict
from harness.campaign.commands import merge_command, report_command
from harness.campaign.store import Store
from harness.support.case_filter import STATISTICS

SEEDS = range(3000 if STATISTICS else 300)
# On a disk that other tests sync, its many small files take minutes.
MEMORY = "/dev/shm" if os.access("/dev/shm", os.W_OK) else None
AGES = ("seed", "count", "ci_run", "code", "edited code")
# Each of these is a documented cause of exit code 3.
CAUSES = ("engine died", "goal missed", "no action", "slice inconclusive")
KNOWN, NEW = "log_matching: known", "election_safety: new"


@dataclasses.dataclass
class Attempt:
    shard: int
    ending: str = "done"
    cause: str = ""
    age: str = ""  # In which respect it belongs to an earlier campaign.
    finds_new: bool = False


@dataclasses.dataclass
class Plan:
    shards: int
    ci_run: str
    code: str  # How it is identified: by `commit`, `hash` or `subject`.
    known_ends: int  # Of each attempt's 100 runs.
    until_violation: bool
    attempts: list  # In order of time.


def any_plan(draw):
    plan = Plan(draw.choice((1, 1, 2, 3, 5, 12)), draw.choice(("", "run 7")),
                draw.choice(("commit", "hash", "subject")), draw.choice((0, 0, 0, 10, 40, 51)),
                draw.random() < 0.2, [])
    trouble = draw.choice((0, 0.5, 1)) / plan.shards
    for shard in range(1, plan.shards + 1):
        if draw.random() < 0.2:
            plan.attempts.append(Attempt(shard, age=draw.choice(AGES)))
        fate = draw.choice(("removed", "old", "killed", "interrupted", "new", *CAUSES)
                           ) if draw.random() < trouble else "done"
        if fate == "old":
            plan.attempts.append(Attempt(shard, age=draw.choice(AGES)))
        if fate in ("removed", "old"):
            continue
        for _ in range(draw.choice((0, 0, 1, 2))):
            plan.attempts.append(Attempt(shard, draw.choice(("done", "killed", "interrupted")),
                                         draw.choice(("", *CAUSES)), finds_new=draw.random() < 0.05))
        plan.attempts.append(Attempt(shard, fate if fate in ("killed", "interrupted") else "done",
                                     fate if fate in CAUSES else "", finds_new=fate == "new"))
    # Without an attempt of its own, nothing but a CI run can show that it was planned.
    if all(one.age for one in plan.attempts):
        plan.attempts = [dataclasses.replace(one, age="ci_run") for one in plan.attempts if plan.ci_run]
    plan.attempts.sort(key=lambda one: not one.age)
    return plan


def expected(plan):
    """Whether it has a new violation, and whether it is conclusive."""
    current = [one for one in plan.attempts if not one.age]
    last = {one.shard: one for one in current}
    is_complete = len(last) == plan.shards and all(
        one.ending == "done" and not one.cause for one in last.values())
    is_hidden = plan.known_ends > 50 and not plan.until_violation and plan.code != "subject"
    return any(one.finds_new for one in current), is_complete and not is_hidden


def build_of(plan, attempt, number):
    old = attempt.age in ("code", "edited code")
    build = {"sum": f"hash {old}", "commit": "", "version": "raftproof"}
    if plan.code == "subject":
        return build | {"sum": f"hash {number}", "subject": f"tinyraft {old}"}
    if plan.code == "commit":  # Each machine has built it.
        return build | {"sum": f"hash {old} {attempt.shard}", "commit": f"commit {old}"}
    return build | {"commit": "c1-dirty" if plan.shards % 2 else ""}


def journal_of(plan, attempt, number):
    began, build = 1000.0 * (number + 1), build_of(plan, attempt, number)
    searched = 0 if attempt.cause == "no action" else 100
    goal = f"goal {number}"
    lines = [
        {"is": "begin", "time": began, "began": began, "campaign": f"campaign-{number}",
         "start": 7 + (attempt.age == "seed"), "mode": "batch", "machine": "m", "cores": 1,
         "shard": [attempt.shard, plan.shards + (attempt.age == "count")], "jobs": 1,
         "build": build, "options": [], "offered": ["pct"], "until_violation": plan.until_violation,
         "ci_run": "run 6" if attempt.age == "ci_run" else plan.ci_run},
        {"is": "slice", "time": began + 1, "engine": "pct", "seeds": [], "seconds": 1,
         "runs": searched, "actions": 1000 * searched, "new": 0, "known": [], "looked": 0,
         "fell": [], "committed": 0, "undecided": 0, "backend": "core",
         "died": int(attempt.cause == "engine died"), "could": {goal: [1000, 1000]},
         "milestones": {} if attempt.cause == "goal missed" else {goal: 1},
         "doubt": "too many runs hung" * (attempt.cause == "slice inconclusive"),
         "ended": {falls.name_of(KNOWN): plan.known_ends * searched // 100}}]
    if attempt.ending != "killed":
        lines.append({"is": "end", "time": began + 2, "how": attempt.ending,
                      "failing": [falls.name_of(NEW)] * attempt.finds_new})
    return lines


def add_violation(store, signature, begin, told):
    record = falls.fall(signature, kind="schedule", inside_atlas=True)
    record["sightings"][begin["campaign"]] = falls.sighting(
        begin["time"], "pct", 1, begin["build"], "ci/raftproof run", "evidence")
    store.add_fall(dict(record, told=dict.fromkeys(told, 1)))


def write_shard(folder, plan, attempt, number):
    store, lines = Store(folder), journal_of(plan, attempt, number)
    if attempt.ending == "killed":
        records.write_whole(folder / "work/killed/journal", "".join(map(records.line_of, lines)))
    else:
        store.add_run(runs.fold(lines))
    if plan.known_ends:
        add_violation(store, KNOWN, lines[0], ["an earlier campaign"])
    if attempt.finds_new:
        add_violation(store, NEW, lines[0], [lines[0]["campaign"]] * (attempt.ending != "killed"))
    return str(folder)


def reported(plan, draw, folder):
    """Each format's result, as `expected` gives it. The last three show only one word."""
    shards = [write_shard(folder / str(number), plan, attempt, number)
              for number, attempt in enumerate(plan.attempts)]
    shards += draw.sample(shards, len(shards) // 3)
    draw.shuffle(shards)
    store, report = str(Store(folder / "all").path), folder / "report"
    environment = dict.fromkeys((*attempts.CI_VARIABLES, "GITHUB_STEP_SUMMARY"), "")
    with (mock.patch.dict(os.environ, environment | {"GITHUB_RUN_ID": plan.ci_run}),
          contextlib.redirect_stdout(io.StringIO()) as printed):
        assert not shards or merge_command.main([*shards, "--store", store], "") == 0
        assert report_command.main(["--store", store, "--out", str(report)], "") == 0
    junit = ElementTree.parse(report / "report.xml")
    sarif, = json.loads((report / "report.sarif").read_text())["runs"]
    view = json.loads((report / "report.json").read_text())
    return {
        "JUnit": (junit.find("*/failure[@type='falls']") is not None, junit.find("*/error") is None),
        "SARIF": (any(row["level"] == "error" for row in sarif["results"]),
                  sarif["invocations"][0]["executionSuccessful"]),
        "JSON": (view["verdict"] == "red", not view["doubts"]),
    }, {
        "JSON": {"green": "Passed", "red": "Failed", "unfit": "Inconclusive"}[view["verdict"]],
        "terminal": printed.getvalue().splitlines()[-2].partition(":")[0],
        "Markdown": (report / "report.md").read_text().partition(":")[0].removeprefix("## "),
        "HTML": (report / "report.html").read_text().partition("<title>")[2].partition(":")[0]}


class PlanPropertyTest(unittest.TestCase):
    def setUp(self):
        self.enterContext(mock.patch.object(os, "fsync", lambda _: None))

    def check(self, seed):
        draw = random.Random(seed)
        plan = any_plan(draw)
        fails, is_conclusive = expected(plan)
        word = "Failed" if fails else "Passed" if is_conclusive else "Inconclusive"
        with tempfile.TemporaryDirectory(dir=MEMORY) as folder:
            pairs, words = reported(plan, draw, pathlib.Path(folder))
        self.assertEqual((pairs, words), (dict.fromkeys(pairs, (fails, is_conclusive)),
                                          dict.fromkeys(words, word)), f"seed {seed}: {plan}")
        return word

    def test_exactly_the_complete_plans_pass_in_every_format(self):
        words = [self.check(seed) for seed in SEEDS]
        for word in "Passed", "Failed", "Inconclusive":
            self.assertGreater(words.count(word), len(words) / 20, word)

    def test_the_property_catches_wrong_verdicts(self):
        for module, name, mutant in (
                (verdict, "gaps_in_the_plan", lambda *_: ()),
                (verdict, "hidden_by", lambda *_: ()),
                (attempts, "last_of_each_shard", lambda stored: stored),
                (attempts, "plan_of", lambda run: (run["start"], run["shard"][1])),
                (attempts, "plan_of", lambda run: (run["start"], run["ci_run"])),
                (attempts, "belong_together", lambda a, b: attempts.plan_of(a) == attempts.plan_of(b))):
            with self.subTest(name), mock.patch.object(module, name, mutant), self.assertRaises(AssertionError):
                for seed in range(3000):
                    self.check(seed)


if __name__ == "__main__":
    unittest.main()
