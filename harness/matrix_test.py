#!/usr/bin/env python3
"""Every engine on every backend, through the commands that a user types."""

import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import typing
import unittest

HARNESS = pathlib.Path("harness").absolute()
TINY = shlex.join([sys.executable, "-B", f"{HARNESS}/subject/kits/python/tinyraft_adapter.py"])


def sets(assignments):
    return [f"--set={word}" for word in assignments.split()]


class Backend(typing.NamedTuple):
    program: str  # With a mutant.
    fuzzer: str | None = None  # With the same one.
    bounds: str = ""
    select: str = ""  # For a search. A trace selects its backend itself.
    subject: tuple = ()


BACKENDS = {
    "core": Backend("planted_raftproof", "planted_fuzzer",
                    "timeouts=2 in_flight=4", "drive=atomic"),
    "node": Backend("planted_node_raftproof", "planted_node_fuzzer",
                    "nodes=2 timeouts=1 proposals=1 reads=1 propose_anywhere=1 deviations=2",
                    "drive=node"),
    "machine": Backend("node_sim/example/broken_bank", "node_sim/example/broken_bank_fuzz",
                       "nodes=1 timeouts=1 proposals=2 retries=1 keys=4 deviations=3"),
    # The teaching Raft lacks an fsync. libFuzzer sees none of its code.
    "subject": Backend("raftproof", None, "timeouts=2 crashes=1 deviations=3 election_tick=3",
                       subject=("--subject", TINY)),
}
FOUND = {}
LIBRARY = Backend("raftproof")
FIRST = ("--until-violation", "--no-minimize")
# A lease that outlasts the next election, outside the fault model.
LEASE = sets("lease_reads=1 lease_margin=0 max_skew=20")


class Case(unittest.TestCase):
    backend = LIBRARY

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(
            tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))))

    def call(self, codes, *words, program=None):
        done = subprocess.run(
            [HARNESS / (program or self.backend.program), *map(str, words), *self.backend.subject],
            cwd=self.folder, capture_output=True, text=True, errors="replace", check=False)
        self.assertIn(done.returncode, codes, done.stdout[-2000:] + done.stderr[-2000:])
        return done

    def report(self, codes, *words, **more):
        return json.loads(self.call(codes, *words, "--json", **more).stdout)

    def search(self, codes, *words):
        return self.report(codes, *words, *sets(self.backend.select))

    def found_by(self, *words):
        """The report of a search that finds a violation. The tests share the search."""
        if (self.backend, words) not in FOUND:
            FOUND[self.backend, words] = self.search([1], *words), {
                path: path.read_bytes() for path in self.folder.glob("out/*")}
        report, files = FOUND[self.backend, words]
        (self.folder / "out").mkdir(exist_ok=True)
        for path, data in files.items():
            (self.folder / "out" / path.name).write_bytes(data)
        return report


class Engines:
    """Each engine returns the file of a failure."""

    def strategies(self):
        return self.found_by("run", *FIRST)["violations"][0]["trace"]

    def guided(self):
        return self.search([1], "run", "--guided", "--seed=100", *FIRST)["violations"][0]["trace"]

    def rapidcheck(self):
        return self.found_by("rapidcheck")["violation"]["trace"]

    def libfuzzer(self):
        self.call([77], "-seed=1", "-runs=1000", "-detect_leaks=0", "--no-settle",
                  program=self.backend.fuzzer)
        trace, = self.folder.glob("*-fuzz.textproto")
        return trace

    def model_checker(self):
        return self.found_by("explore", *sets(self.backend.bounds))["trace"]


def cell(engine):
    def test(self):
        failure = engine(self)
        first = self.report([1], "replay", failure)
        self.assertEqual("subject" in first, self.backend is not BACKENDS["core"])
        # The model checker's trace may be minimal already. A liveness phase alone becomes a few actions.
        bound = 5 if first["actions"] == 1 else first["actions"] + (engine is Engines.model_checker)
        for seconds in (1, 5, 20):  # A second may only suffice to unroll the liveness phase.
            short = self.report([0], "minimize", failure, f"--minimize-for={seconds}")
            if short["actions"] < bound:
                break
        self.assertLess(short["actions"], bound)
        again = self.report([1], "replay", short["trace"])
        self.assertEqual(again["violation"]["signature"], first["violation"]["signature"])
        self.assertEqual(again["fingerprints_agreed"], short["actions"])
    return test


class OnEveryBackend(Engines):
    def test_run_continues_a_trace(self):
        trace = self.model_checker()
        states = self.call([1], "replay", trace, "--fingerprints").stdout.splitlines()
        step = self.report([1], "replay", trace)["actions"] - 2
        found = self.report([1], "run", "--from", trace, "--step", step, "--steps=100", *FIRST)
        continued = self.call([1], "replay", found["violations"][0]["trace"], "--fingerprints")
        self.assertEqual(continued.stdout.splitlines()[:step], states[:step])
        for wrong, why in ((step + 2, "violates"), (step + 3, "the trace has")):
            self.assertIn(why, self.call([2], "run", "--from", trace, "--step", wrong).stderr)

    def test_an_invariant_or_a_signature_can_be_ignored(self):
        known, = self.found_by("run", *FIRST)["violations"]
        for field in ("invariant", "signature"):
            ignore = "--ignore", known[field]
            found = self.search([0, 1], "run", "--seed", known["seed"], "--runs=1", *FIRST, *ignore)
            self.assertIn(known[field], found["ignored"])
            self.assertNotIn(known[field], [row[field] for row in found["violations"]])
            other = self.report([0, 1], "replay", known["trace"], *ignore)["violation"]
            self.assertNotEqual((other or {}).get(field), known[field])
        self.assertIn("unknown invariant", self.call([2], "run", "--ignore=nothing").stderr)

    def test_the_other_engines_ignore_it_too(self):
        for words in (("explore", *sets(self.backend.bounds)), ("rapidcheck",)):
            found = self.found_by(*words)
            known = found["violation"]["signature"]
            limit = (("--runs=1", "--seed", found["violation"]["seed"]) if "runs" in found
                     else ("--states", 2 * found["states"]))
            again = self.search([0, 1, 3], *words, *limit, "--ignore", known)
            others = {*found["ignored"], *again["missing_inputs"], "progress (in some runs)"}
            self.assertEqual(set(again["ignored"]) - others, {known})
            self.assertNotEqual((again.get("violation") or {}).get("signature"), known)


for name, backend in BACKENDS.items():
    globals()[name] = type(name, (OnEveryBackend, Case), {"backend": backend, **{
        f"test_{engine.__name__}": cell(engine) for engine in vars(Engines).values()
        if callable(engine) and (backend.fuzzer or engine is not Engines.libfuzzer)}})


class LibraryTest(Case):
    def test_a_run_goes_on_to_what_an_ignored_violation_causes(self):
        self.backend = BACKENDS["core"]
        early = "--ignore=votes_are_for_the_log,elected_by_its_log"
        for drive in ("atomic", "node"):
            found, = self.report([1], "run", f"--set=drive={drive}", early, *FIRST)["violations"]
            self.assertIn(found["invariant"], ("leader_completeness", "acknowledged_writes_survive"))
            # The trace keeps what was ignored.
            short = self.report([0], "minimize", found["trace"], "--minimize-for=1s")
            self.assertIn(found["signature"],
                          self.call([1], "replay", short["trace"]).stdout)

    def test_minimizing_drops_irrelevant_settings(self):
        noise = ("max_inflight=3 batch_appends=511 step_down_on_removal=511 "
                 "max_size_per_message=777 link_capacity=19")
        for drive in ("disk", "node"):
            found, = self.report([1], "run", f"--set=drive={drive}", *LEASE, *sets(noise),
                                 "--steps=400", *FIRST)["violations"]
            kept = self.report([0], "minimize", found["trace"])["setup"]
            self.assertIn("lease_reads=1", kept)
            self.assertEqual(set(re.findall(r"\w+=", kept)) & set(re.findall(r"\w+=", noise)), set())


class NodeSearchTest(Engines, Case):
    backend = BACKENDS["node"]

    def test_it_finds_a_mutant_far_from_its_start_and_completes_without_it(self):
        words = ("explore", "--from", self.model_checker(), "--step=20",
                 *sets("proposals=1 reads=1 propose_anywhere=1 deviations=2"))
        self.assertGreaterEqual(self.report([1], *words)["actions"], 20 + 10)
        self.assertIn("read answered", self.report([0], *words, program="raftproof")["milestones"])

    def test_merged_histories_lose_no_state_of_a_node(self):
        words = "explore", *sets("nodes=2 timeouts=2 crashes=1 depth=6")
        # No election ends at this depth.
        merged = self.search([3], *words, "--node-states=merged")
        every = self.search([3], *words, "--node-states=every", "--set=partial_order=0")
        self.assertEqual({merged["reason"], every["reason"]}, {"no node ever led; raise depth"})
        self.assertLess(2 * merged["states"], every["states"])
        self.assertEqual((self.folder / "merged").read_text(), (self.folder / "every").read_text())

    def test_a_model_file_has_its_count_and_goals_compared(self):
        text = "drive=node\nnodes=1\ntimeouts=1\nsettle=1\ndeviations=1\n"
        model = self.folder / "node.model"
        model.write_text(text + "goals=leader elected\n")
        found = self.report([0], "explore", model, program="raftproof")
        self.assertEqual(found["settled"], found["states"])
        for wrong in ("goals=leader removed\n", f"states=2\nsemantics={found['semantics']}\n"):
            model.write_text(text + wrong)
            self.call([1], "explore", model, program="raftproof")

    def test_what_it_cannot_do_is_refused(self):
        for word in ("--set=forgets=1", "--jobs=2", "--checkpoint=c"):
            self.assertIn("threaded node", self.call([2], "explore", "--set=drive=node", word).stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
