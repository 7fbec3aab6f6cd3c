"""Reports on stores from random plans: a CI run has several campaigns, their shards are
removed, killed, repeated or old, and files are damaged.

The oracle knows only what this test did to a plan. It uses no code of the campaign.
"""

import contextlib
import dataclasses
import io
import json
import os
import pathlib
import random
import shutil
import tempfile
import unittest
from unittest import mock
from xml.etree import ElementTree

from harness.campaign import (
    attempts,
    falls,
    losses,
    owner,
    records,
    runs,
    verdict,
)
from harness.campaign.commands import merge_command, report_command
from harness.campaign.store import Store
from harness.support.case_filter import STATISTICS

SEEDS = range(3000 if STATISTICS else 200)
# On a disk that other tests sync, its many small files take minutes.
MEMORY = "/dev/shm" if os.access("/dev/shm", os.W_OK) else None
AGES = ("seed", "count", "ci_run", "code", "edited code")
# Each of these is a documented cause of exit code 3.
CAUSES = ("engine died", "goal missed", "no action", "slice inconclusive")
# In which respect a further campaign of a CI run differs from the first.
DIFFERENCES = ("seed", "settings", "program")
DAMAGE = ("record removed", "record truncated", "trace removed", "both removed")
KNOWN, NEW = "log_matching: known", "election_safety: new"


@dataclasses.dataclass
class Attempt:
    shard: int
    ending: str = "done"
    cause: str = ""
    age: str = ""  # In which respect it belongs to an earlier campaign.
    finds_new: bool = False


@dataclasses.dataclass
class Campaign:
    shards: int
    difference: str
    until_violation: bool
    attempts: list  # In order of time.


@dataclasses.dataclass
class Plan:
    ci_run: str
    code: str  # How it is identified: by `commit`, `hash`, `subject` or `machine`.
    known_ends: int  # Of each attempt's 100 runs.
    is_acknowledged: bool  # The known violation.
    damage: str  # To the new violation, after the merge.
    has_stranger: bool  # Whether the store of another program is offered to the merge.
    campaigns: list


def any_campaign(draw, ci_run, difference):
    shards = 1 if difference == "program" else draw.choice((1, 1, 2, 3, 5, 12))
    campaign = Campaign(shards, difference, draw.random() < 0.2, [])
    trouble = draw.choice((0, 0, 0.5, 1)) / shards
    ages = ("ci_run",) if ci_run else AGES
    for shard in range(1, shards + 1):
        if draw.random() < 0.2:
            campaign.attempts.append(Attempt(shard, age=draw.choice(ages)))
        fate = draw.choice(("removed", "old", "killed", "interrupted", "new", "new", "new", *CAUSES)
                           ) if draw.random() < trouble else "done"
        if fate == "old":
            campaign.attempts.append(Attempt(shard, age=draw.choice(ages)))
        if fate in ("removed", "old"):
            continue
        for _ in range(draw.choice((0, 0, 1, 2))):
            campaign.attempts.append(Attempt(shard, draw.choice(("done", "killed", "interrupted")),
                                             draw.choice(("", *CAUSES)), finds_new=draw.random() < 0.05))
        campaign.attempts.append(Attempt(shard, fate if fate in ("killed", "interrupted") else "done",
                                         fate if fate in CAUSES else "", finds_new=fate == "new"))
    # Without an attempt of its own, nothing but a CI run can show that it was planned.
    if all(one.age for one in campaign.attempts) and not ci_run:
        campaign.attempts = []
    campaign.attempts.sort(key=lambda one: not one.age)
    return campaign


def any_plan(draw):
    ci_run = draw.choice(("", "run 7"))
    differences = ["", *draw.sample(DIFFERENCES, draw.choice((0, 1, 2)) if ci_run else 0)]
    draw.shuffle(differences)
    campaigns = [any_campaign(draw, ci_run, one) for one in differences]
    # Shards with one seed are of one campaign unless a number occurs twice.
    for campaign in campaigns:
        if len(campaigns) > 1 and not any(one.shard == 1 and not one.age for one in campaign.attempts):
            campaign.attempts.append(Attempt(1))
    return Plan(ci_run, draw.choice(("commit", "hash", "subject", "machine")),
                draw.choice((0, 0, 0, 10, 40, 51)), draw.random() < 0.8,
                draw.choice(("", "", *DAMAGE)), draw.random() < 0.2, campaigns)


def is_conclusive(plan, campaign):
    last = {one.shard: one for one in campaign.attempts if not one.age}
    is_complete = len(last) == campaign.shards and all(
        one.ending == "done" and not one.cause for one in last.values())
    is_hidden = (plan.known_ends > 50 and plan.is_acknowledged
                 and not campaign.until_violation and plan.code != "subject")
    return is_complete and not is_hidden


def expected(plan):
    """Whether a violation fails it, and whether it is conclusive."""
    every = [one for campaign in plan.campaigns for one in campaign.attempts]
    has_new = any(one.finds_new for one in every)
    is_lost = has_new and plan.damage not in ("", "trace removed")
    has_known = bool(plan.known_ends and every and not plan.is_acknowledged)
    return ((has_new and not is_lost) or has_known,
            not is_lost and all(is_conclusive(plan, one) for one in plan.campaigns))


def build_of(plan, campaign, attempt, number):
    old = attempt.age in ("code", "edited code"), campaign.difference == "program"
    build = {"sum": f"hash {old}", "commit": "", "version": "raftproof"}
    if plan.code == "subject":
        return build | {"sum": f"hash {number}", "subject": f"tinyraft {old}"}
    if plan.code == "machine":
        return build | {"version": "raftproof 0 with bank", "state_machine": True}
    if plan.code == "commit":  # Each machine has built it.
        return build | {"sum": f"hash {old} {attempt.shard}", "commit": f"commit {old}"}
    return build | {"commit": "c1-dirty" if campaign.shards % 2 else ""}


def journal_of(plan, campaign, attempt, number):
    began, build = 1000.0 * (number + 1), build_of(plan, campaign, attempt, number)
    searched = 0 if attempt.cause == "no action" else 100
    goal, seed = f"goal {number}", 7 + (attempt.age == "seed") + 2 * (campaign.difference == "seed")
    found = [falls.name_of(NEW)] * attempt.finds_new + [falls.name_of(KNOWN)] * bool(plan.known_ends)
    listed = [falls.name_of(KNOWN)] * plan.is_acknowledged
    options = ["--seed", str(seed), f"--store=store-{number}", "--for", f"{number + 1}m",
               *{"settings": ("--set", "nodes=3"), "program": ("--program", "other")}.get(campaign.difference, ())]
    lines = [
        {"is": "begin", "time": began, "began": began, "campaign": f"campaign-{number}",
         "start": seed, "mode": "batch", "machine": "m", "cores": 1, "jobs": 1,
         "shard": [attempt.shard, campaign.shards + (attempt.age == "count")],
         "build": build, "options": options, "offered": ["pct"], "acknowledged": listed,
         "until_violation": campaign.until_violation,
         "ci_run": "run 6" if attempt.age == "ci_run" else plan.ci_run},
        {"is": "slice", "time": began + 1, "engine": "pct", "seeds": [], "seconds": 1,
         "runs": searched, "actions": 1000 * searched, "new": 0, "known": [], "looked": 0,
         "fell": found, "committed": 0, "undecided": 0, "backend": "core",
         "died": int(attempt.cause == "engine died"), "could": {goal: [1000, 1000]},
         "milestones": {} if attempt.cause == "goal missed" else {goal: 1},
         "doubt": "too many runs hung" * (attempt.cause == "slice inconclusive"),
         "ended": {falls.name_of(KNOWN): plan.known_ends * searched // 100}}]
    if attempt.ending != "killed":
        lines.append({"is": "end", "time": began + 2, "how": attempt.ending,
                      "failing": [name for name in found if name not in listed],
                      "excused": [name for name in found if name in listed]})
    return lines


def add_violation(store, signature, begin, told):
    record = falls.fall(signature, kind="schedule", inside_atlas=True)
    record["sightings"][begin["campaign"]] = falls.sighting(
        begin["time"], "pct", 1, begin["build"], "ci/raftproof run", "evidence")
    store.add_exhibit(falls.name_of(signature), b"format: 1\n", ".textproto")
    store.add_fall(dict(record, told=dict.fromkeys(told, 1)))


def claimed(folder, code, name):
    store = Store(folder)
    owner.claim(store, name if code == "subject" else None, machine=name if code == "machine" else None)
    return store


def write_shard(folder, plan, campaign, attempt, number):
    store, lines = claimed(folder, plan.code, "bank"), journal_of(plan, campaign, attempt, number)
    if attempt.ending == "killed":
        records.write_whole(folder / "work/killed/journal", "".join(map(records.line_of, lines)))
    else:
        store.add_run(runs.fold(lines))
    if plan.known_ends:
        add_violation(store, KNOWN, lines[0], ["an earlier campaign"])
    if attempt.finds_new:
        add_violation(store, NEW, lines[0], [lines[0]["campaign"]] * (attempt.ending != "killed"))
    return str(folder)


def write_stranger(folder):
    """The failed campaign of another state machine, in the same CI run."""
    store = claimed(folder, "machine", "shop")
    add_violation(store, "no_panic: shop", {"campaign": "shop", "time": 1, "build": {"sum": "", "commit": ""}}, [])
    return str(folder)


def damage(store, how):
    traces = store / "falls" / falls.name_of(NEW)
    if not (record := traces.with_suffix(".json")).exists():
        return
    if how in ("trace removed", "both removed"):
        shutil.rmtree(traces)
    if how in ("record removed", "both removed"):
        record.unlink()
    if how == "record truncated":
        record.write_bytes(record.read_bytes()[:50])


def reported(plan, draw, folder):
    """Each format's result, as `expected` gives it. The last three show only one word."""
    every = sorted(((campaign, attempt) for campaign in plan.campaigns for attempt in campaign.attempts),
                   key=lambda pair: not pair[1].age)
    shards = [write_shard(folder / str(number), plan, *pair, number) for number, pair in enumerate(every)]
    shards += draw.sample(shards, len(shards) // 3)
    draw.shuffle(shards)
    store, report = str(Store(folder / "all").path), folder / "report"
    environment = dict.fromkeys((*attempts.CI_VARIABLES, "GITHUB_STEP_SUMMARY"), "")
    with (mock.patch.dict(os.environ, environment | {"GITHUB_RUN_ID": plan.ci_run}),
          mock.patch.object(report_command, "add_pages"), contextlib.redirect_stderr(io.StringIO()),
          contextlib.redirect_stdout(io.StringIO()) as printed):
        assert not shards or merge_command.main([*shards, "--store", store], "") == 0
        if shards and plan.has_stranger:
            assert merge_command.main([write_stranger(folder / "shop"), "--store", store], "") == 2
        damage(folder / "all", plan.damage)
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
        fails, conclusive = expected(plan)
        word = "Failed" if fails else "Passed" if conclusive else "Inconclusive"
        with tempfile.TemporaryDirectory(dir=MEMORY) as folder:
            pairs, words = reported(plan, draw, pathlib.Path(folder))
        self.assertEqual((pairs, words), (dict.fromkeys(pairs, (fails, conclusive)),
                                          dict.fromkeys(words, word)), f"seed {seed}: {plan}")
        return word

    def test_exactly_the_complete_plans_pass_in_every_format(self):
        words = [self.check(seed) for seed in SEEDS]
        for word in "Passed", "Failed", "Inconclusive":
            self.assertGreater(words.count(word), len(words) / 20, word)

    def test_the_property_catches_wrong_verdicts(self):
        campaigns_of, failing = attempts.campaigns_of, verdict.failing
        for module, name, mutant in (
                (verdict, "gaps_in_the_plan", lambda *_: ()),
                (verdict, "hidden_by", lambda *_: ()),
                (verdict, "failing", lambda night, stored: [
                    one for one in failing(night, stored) if one != falls.name_of(KNOWN)]),
                (losses, "lost_in", lambda *_: set()),
                (owner, "check", lambda *_: None),
                (attempts, "last_of_each_shard", list),
                (attempts, "campaigns_of", lambda last: campaigns_of(last)[-1:]),
                (attempts, "search_of", lambda _: ()),
                (attempts, "belong_together", lambda a, b: attempts.plan_of(a) == attempts.plan_of(b))):
            with self.subTest(name), mock.patch.object(module, name, mutant), self.assertRaises(AssertionError):
                for seed in range(3000):
                    self.check(seed)


if __name__ == "__main__":
    unittest.main()
