#!/usr/bin/env python3
"""A search passes only if it tested what was requested."""

import subprocess
import unittest

from harness.explore.tests.case import RAFTPROOF, ExploreCase, sets


class ScopeTest(ExploreCase):
    def test_a_vacuous_search_names_the_bound_to_raise(self):
        for bounds, reason in (
                ("crashes=1", "no node ever led; raise timeouts"),
                ("nodes=5 timeouts=1 crashes=1 in_flight=3", "no node ever led; raise in_flight"),
                ("nodes=5 timeouts=1 in_flight=3", "no node ever led; raise in_flight"),
                ("nodes=1 timeouts=1 transfers=1", "none happened; raise nodes"),
                *((f"timeouts=1 depth=3 {name}=1", f"{name}=1 .* none happened; raise depth")
                  for name in ("proposals", "reads", "changes", "transfers"))):
            found = self.explore(3, *sets(bounds))
            self.assertEqual(found["search"]["verdict"], "inconclusive")
            self.assertRegex(found["reason"], reason)
        self.explore(0, *sets("timeouts=1 depth=4 proposals=1"))

    def test_a_stated_count_decides(self):
        states = self.explore(3, "--set=crashes=1")["states"]
        self.explore(0, self.write("a.model", f"crashes=1\nstates={states}"))
        self.explore(1, *sets(f"crashes=1 states={states + 1}"))

    def test_a_checkpoint_keeps_what_happened(self):
        words = sets("timeouts=1 proposals=1 in_flight=4")
        whole = self.explore(0, *words)
        self.explore(3, *words, "--checkpoint=saved", f"--states={whole['states']}")
        for found in whole, self.explore(0, *words, "--resume=saved"):
            self.assertEqual((found["elections"], found["commits"]), (1, 2))

    def test_inapplicable_actions_of_the_start_are_reported(self):
        trace = self.write("t.textproto", "format: 1 actions { verb: BEAT node: 1 }")
        done = self.raftproof(0, "explore", "--from", trace, *sets("timeouts=1 depth=4"))
        self.assertIn("1 of the first 1 actions were not applicable", done.stdout)

    def test_the_symmetry_figure_is_the_count_without_symmetry(self):
        for drive in "atomic", "sync", "async", "disk":
            words = sets(f"nodes=2 timeouts=1 drive={drive}")
            self.assertEqual(self.explore(0, *words)["states_with_node_names"],
                             self.explore(0, *words, "--set=node_symmetry=0")["states"], drive)

    def test_a_memory_limit_from_outside_gives_exit_code_3(self):
        def limited(limit, *words):
            return subprocess.run(["sh", "-c", f'ulimit {limit}; exec "$@"', "sh", RAFTPROOF, *words],
                                  cwd=self.folder, capture_output=True, text=True, check=False)

        if "Sanitizer" in limited("-v 150000", "--version").stderr:
            self.skipTest("a sanitizer cannot start under a memory limit")
        for limit, jobs in ("-v 150000", 1), ("-v 150000", 64), ("-d 60000", 1), ("-d 9000", 1):
            done = limited(limit, "explore", *sets("timeouts=5 terms=5 proposals=2"), f"--jobs={jobs}")
            self.assertEqual(done.returncode, 3, done.stderr)
            self.assertRegex(done.stdout + done.stderr, "undecided: .*memory")


if __name__ == "__main__":
    unittest.main()
