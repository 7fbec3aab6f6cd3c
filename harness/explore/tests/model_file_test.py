#!/usr/bin/env python3
"""The goals of a model file, and the files that are refused."""

import os
import unittest

from harness.explore.tests.case import ExploreCase, sets


class ModelFileTest(ExploreCase):
    def test_a_missed_goal_fails_only_the_complete_search_of_the_file(self):
        model = self.write(
            "m", "timeouts=1\ngoals=leader elected, read answered\n")
        self.assertEqual(self.explore(1, model)["missed_goals"],
                         ["read answered"])
        self.assertIn("'read answered' was not reached",
                      self.raftproof(1, "explore", model).stderr)
        self.explore(0, model, *sets("depth=4"))
        self.explore(3, model, "--states", 2)

    def test_goals_on_the_command_line_describe_its_search(self):
        words = ("--set", "goals=read answered", *sets("nodes=2 timeouts=1"))
        self.explore(1, *words)
        self.explore(0, *words, *sets("reads=1"))

    def test_bad_lines_are_refused(self):
        for text, message in (
                ("terms=1\n\n terms = 1", "m:3: terms is already set in line 1"),
                ("nodes=2\nnodes=3", "m:2: nodes is already set"),
                ("states=2\nstates=3", "m:2: states is already set"),
                ("timeout=1", "m:1: unknown setting 'timeout'"),
                ("goals=peace", "m:1: unknown coverage goal 'peace'"),
                ("goals=settled,settled", "m:1: goals has 'settled' twice"),
                ("goals=", "m:1: goals must name"),
                ("#" * 4097, "m:1: the line is longer than 4096 bytes"),
                ("\n" * (2**20 + 1), "the file is longer than 1048576 bytes")):
            self.assert_refused(message, self.write("m", text))
        self.assert_refused("Is a directory", self.folder)
        self.explore(0, self.write("m", "#" * 4096 + "\ntimeouts=1"))

    def test_a_line_larger_than_memory_is_refused(self):
        model = self.write("m", "timeouts=1\n")
        os.truncate(model, 2**40)
        self.assert_refused("m:2: the line is longer", model)


if __name__ == "__main__":
    unittest.main()
