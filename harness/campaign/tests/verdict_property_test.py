"""Campaigns and reports in drawn histories of builds, stores, clocks and acknowledgements.

A model in this process stands for the program. The oracle uses no code of the campaign.
"""

import contextlib
import dataclasses
import io
import json
import os
import pathlib
import random
import re
import shlex
import shutil
import sys
import tempfile
import time
import unittest
from unittest import mock

from harness.campaign import (
    __main__,
    attempts,
    campaign,
    examination,
    findings,
    program,
    retirement,
    slices,
    trace_set,
    verdict,
)
from harness.campaign.tests.fake_raftproof import SEARCH
from harness.support import stored_traces
from harness.support.case_filter import STATISTICS
from harness.support.ran import Ran

SEEDS = range(1500 if STATISTICS else 60)
# On a disk that other tests sync, its many small files take minutes.
MEMORY = "/dev/shm" if os.access("/dev/shm", os.W_OK) else None
BUGS = "a", "b", "c"
ACTIONS_PER_RUN = 1000


@dataclasses.dataclass
class Build:
    bugs: list  # The first one ends every third trace of the others early.
    findable: list  # By a search.
    format: int  # The traces of another one are stale.
    runs_per_second: int

    def replay(self, trace):
        """The bug that the trace shows, "stale", or None."""
        if trace["format"] != self.format:
            return "stale"
        if self.bugs and trace["seed"] % 3 == 0:
            return self.bugs[0]
        return trace["bug"] if trace["bug"] in self.bugs else None


def check_campaign(code, build, seen, history):
    """The oracle. `seen` has what the store and the acknowledgements held, and what the search found."""
    excused = {bug for bug, trace in seen.acknowledged if build.replay(trace) == bug}
    in_scope = [trace for trace in seen.traces if seen.goes_outside or not trace["outside"]]
    shown = {build.replay(trace) for trace in (*in_scope, *(trace for _, trace in seen.acknowledged))}
    failures = (shown | seen.found) - excused - {None, "stale"}
    assert (code == 1) == bool(failures), f"exit code {code} with the failures {failures}"
    assert code != 0 or len(excused) == len(seen.acknowledged), "a leftover acknowledgement would excuse a regression"
    for trace in in_scope:
        if build.replay(trace) is None or seen.actions >= 4 * ACTIONS_PER_RUN + seen.requested:
            history.cleared.add(trace["seed"])
        # A stale trace needs a pass on some build, a further search, or a retirement by hand.
        assert code != 0 or trace["seed"] in history.cleared or trace["bug"] in excused, f"it passed beside {trace}"


def check_report(code, codes_of_its_campaigns):
    assert code == 1 if 1 in codes_of_its_campaigns else code != 1, codes_of_its_campaigns
    assert code != 0 or set(codes_of_its_campaigns) == {0}, codes_of_its_campaigns


@dataclasses.dataclass
class Seen:
    traces: list
    acknowledged: list
    goes_outside: bool
    requested: int = 8 * ACTIONS_PER_RUN
    found: set = dataclasses.field(default_factory=set)
    actions: int = 0


def read(path):
    with contextlib.suppress(ValueError):
        return json.loads(path.read_text())
    return None


def violation(bug):
    return {"signature": f"{bug}: key", "evidence": "evidence"}


class History:
    def __init__(self, folder, draw):
        self.folder, self.draw = folder, draw
        self.now, self.skew, self.number, self.ci_run = 0.0, 0, 0, 1
        self.cleared, self.running, self.meanwhile = set(), [], None
        self.codes = {"x": {}, "y": {}}  # Of the campaigns in each store, by CI run and seed.

    def call(self, *command, executable=None, **_):
        path, name, *words = map(str, command)
        build = Build(**json.loads(pathlib.Path(executable or path).read_text()))
        words = [part for word in words for part in (word.split("=", 1) if word.startswith("--") else [word])]
        option = dict(zip(words, words[1:]))
        report = {"replay": self.replay, "run": self.run}.get(name, lambda *_: {
            "strategies": [{"name": "calm"}],
            "program": {"stop_signal": "SIGTERM", "options": {"replay": ["--signature"]}}})(build, words, option)
        return Ran([], "raftproof 0" if name == "--version" else json.dumps(report))

    def replay(self, build, words, option):
        if "--facts" in words or not (trace := read(pathlib.Path(words[0]))):
            return {"settings": {"drive": "atomic"}}
        shown, rows = build.replay(trace), []
        if shown in BUGS:
            (path := pathlib.Path(option["--out"], "found.textproto")).write_text(json.dumps(trace | {"bug": shown}))
            rows = [violation(shown) | {"own_seed": True, "trace": str(path)}]
        result = {None: "pass", "stale": "stale", option.get("--signature", trace["bug"])[0]: "same"}.get(shown, "other")
        return {"result": result, "findings": rows, "why_stale": "why" * (shown == "stale"), "lacks_check": False,
                "seed": 1, "outside_fault_model": trace["outside"]}

    def run(self, build, words, option):
        runs, rows, outside = 1, [], "reuse_ids=on" in words
        if "--for" in option:
            seconds, actions = float(option["--for"][:-1]), int(option.get("--actions", 10**9))
            runs = max(min(int(option["--runs"]), int(seconds * build.runs_per_second), -(-actions // ACTIONS_PER_RUN)), 1)
            self.now += runs / build.runs_per_second
            for bug in build.findable if not self.running[-1].found else ():
                self.number += 1
                trace = {"bug": bug, "format": build.format, "seed": self.draw.randrange(3) + 3 * self.number,
                         "outside": outside}
                if build.replay(trace) == bug:
                    (path := pathlib.Path(option["--out"], f"{bug}.textproto")).write_text(json.dumps(trace))
                    rows.append(violation(bug) | {"times": 1, "seed": 1, "replays": True, "trace": str(path),
                                                  "outside_fault_model": outside})
            self.running[-1].found.update(row["signature"][0] for row in rows)
            self.running[-1].actions += runs * ACTIONS_PER_RUN
            if other := self.meanwhile:
                self.meanwhile = None
                other()
        return {"runs": runs, "actions": runs * ACTIONS_PER_RUN, "search": SEARCH, "committed": 0, "milestones": {},
                "runs_outside_fault_model": outside, "could_reach": {}, "violations": rows}

    def child(self, command, *_, **__):
        ran = self.call(*command)
        return mock.Mock(end=lambda: ran, process=mock.Mock(poll=lambda: 0, returncode=0))

    def command(self, *words):
        with (mock.patch.object(sys, "argv", ["campaign", *map(str, words)]),
              mock.patch.dict(os.environ, GITHUB_RUN_ID=str(self.ci_run)),
              contextlib.redirect_stdout(io.StringIO()) as output, contextlib.redirect_stderr(io.StringIO())):
            return __main__.main(), output.getvalue()

    def traces(self, store):
        return [trace for path in self.folder.glob(f"{store}/falls/*/*.textproto") if (trace := read(path))]

    def write(self, build):
        (path := self.folder / f"program-{self.draw.getrandbits(64)}").write_text(json.dumps(dataclasses.asdict(build)))
        return path

    def campaign(self, store, build, outside=False):
        self.number += 1
        seed, self.skew = self.number, self.draw.choice((0, 0, -10**6, 10**6))
        acknowledged = [(path.name[0], read(path)) for path in self.folder.glob("known/*")]
        self.running.append(seen := Seen(self.traces(store), acknowledged, outside))
        code, output = self.command(
            "--program", self.write(build), "--store", self.folder / store, "--acknowledged", self.folder / "known",
            "--engines=calm", "--jobs=1", "--runs=8", "--for=60s", f"--seed={seed}", "--no-minimize",
            *["--set", "reuse_ids=on"] * outside)
        self.running.pop()
        self.codes[store][self.ci_run, seed] = code
        check_campaign(code, build, seen, self)
        return code, output

    def overlapping(self, store, build):
        """Another campaign begins and ends during this one's search."""
        def other():
            self.campaign(store, self.any_build())
            self.running[-1].traces = self.traces(store)

        self.meanwhile = other if not self.traces(store) else None
        return self.campaign(store, build)

    def report(self, store):
        code, output = self.command("report", "--store", self.folder / store, "--out", self.folder / "report",
                                    "--program", self.write(Build([], [], 0, 1)))
        if code != 2:
            check_report(code, [one for (run, _), one in self.codes[store].items() if run == self.ci_run] or
                         [3, *(one for one in self.codes[store].values() if code == 1)])
        return code, output

    def any_build(self):
        bugs = self.draw.sample(BUGS, self.draw.choice((0, 0, 1, 1, 2)))
        return Build(bugs, [bug for bug in bugs if self.draw.random() < 0.6], self.draw.choice((0, 0, 0, 1)),
                     self.draw.choice((100, 0.2)))

    def step(self):
        draw = self.draw
        store, other = draw.sample(sorted(self.codes), 2)
        what = draw.choice(("campaign",) * 6 + ("overlap", "merge", "merge", "night", "lose", "damage"))
        if what in ("campaign", "overlap"):
            build = self.any_build()
            outside = what == "campaign" and not list(self.folder.glob("known/*")) and draw.random() < 0.1
            _, output = self.overlapping(store, build) if what == "overlap" else self.campaign(store, build, outside)
            for line in re.findall(r"To postpone its fix: (.*)", output) if draw.random() < 0.3 else ():
                if not any(trace["outside"] for trace in self.traces(store)):
                    assert self.command(*shlex.split(line)[1:])[0] == 0, line
        elif what == "merge" and self.command("merge", self.folder / other, "--store", self.folder / store)[0] == 0:
            self.codes[store] |= self.codes[other]
        elif what == "night":
            self.ci_run += 1
        elif what == "lose":
            shutil.rmtree(self.folder / store, ignore_errors=True)
            self.codes[store] = {}
        elif what == "damage" and (paths := sorted(self.folder.glob(f"{store}/falls/**/*.*"))):
            if not any(trace["outside"] for trace in self.traces(store)):  # Only its record says so.
                draw.choice((pathlib.Path.unlink, lambda path: path.write_text("{")))(draw.choice(paths))
        self.report(store)

    def pass_after_a_fix(self, store):
        """Follows the commands that the output names."""
        fixed = Build([], [], self.draw.randrange(2), self.draw.choice((100, 0.2)))
        for _ in range(3):
            self.ci_run += 1
            _, output = self.campaign(store, fixed)
            if self.report(store)[0] == 0:
                return
            for line in re.findall("`(.*?)`", output):
                if line.startswith("rm "):
                    os.unlink(shlex.split(line)[1])
                    continue
                self.cleared.update(trace["seed"] for trace in self.traces(store))
                assert self.command(*shlex.split(line)[1:])[0] == 0, line
        raise AssertionError(output)


class VerdictPropertyTest(unittest.TestCase):
    def check(self, seed):
        """Returns the exit codes of its campaigns."""
        with tempfile.TemporaryDirectory(dir=MEMORY) as folder, contextlib.ExitStack() as stack:
            history = History(pathlib.Path(folder), random.Random(seed))
            for module, name, value in (
                    (os, "fsync", lambda _: None), (campaign, "LOOK_SECONDS", 0), (slices, "Child", history.child),
                    (program, "call", history.call), (stored_traces, "call", history.call),
                    (time, "monotonic", lambda: history.now), (time, "time", lambda: 1e9 + history.now + history.skew)):
                stack.enter_context(mock.patch.object(module, name, value))
            stack.enter_context(mock.patch.dict(os.environ, dict.fromkeys((*attempts.CI_VARIABLES, "GITHUB_STEP_SUMMARY"), "")))
            for _ in range(14):
                history.step()
            codes = [*history.codes["x"].values(), *history.codes["y"].values()]
            for store in history.codes:
                history.pass_after_a_fix(store)
        return codes

    def test_no_campaign_passes_beside_a_failure_and_a_fix_leads_to_a_pass(self):
        codes = []
        for seed in SEEDS:
            with self.subTest(seed=seed):
                codes += self.check(seed)
        for code in 0, 1, 3:
            self.assertGreater(codes.count(code), len(codes) / 50, code)

    def test_the_property_catches_wrong_verdicts(self):
        traces, excuse, of_report = trace_set.traces, examination.Examination.excuse, verdict.of_report

        def excuse_by_name(self, folder):
            excuse(self, folder)
            self.findings.excuses |= {path.stem: True for path in folder.glob("*")}

        for name, *mutant in (
                ("marked traces are skipped", trace_set, "traces",
                 lambda *words: [one for one in traces(*words) if not one.is_marked]),
                ("a name is an excuse", examination.Examination, "excuse", excuse_by_name),
                ("nothing is an excuse", findings.Findings, "is_excused", lambda *_, **__: False),
                ("stale is a pass", retirement.Retirement, "finish", lambda _: {}),
                ("no mark counts", trace_set, "mark", lambda *_: None),
                ("only the last campaign counts", verdict, "of_report",
                 lambda store, night, stored: of_report(store, night[-1:], stored))):
            with self.subTest(name), mock.patch.object(*mutant), self.assertRaises(AssertionError):
                for seed in SEEDS:
                    self.check(seed)


if __name__ == "__main__":
    unittest.main()
