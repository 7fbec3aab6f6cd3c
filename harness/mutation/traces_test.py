"""Every regression trace passes on the library, and none is stale.

traces_test.py RAFTPROOF. `ci/hunt --traces` checks them on their mutants.
"""

import pathlib
import re
import sys
import tempfile
import unittest

from harness.mutation.mutant_programs import Raftproof
from harness.mutation.regression_traces import (
    HINT,
    problems_on_library,
    traces_in,
)
from harness.support.stored_traces import TRACES

LIBRARY = Raftproof(pathlib.Path(sys.argv[1]).absolute())


class TracesTest(unittest.TestCase):
    def test_the_stored_traces_keep_the_rule(self):
        traces = traces_in("traces", "beyond")
        self.assertGreater(len(traces), 200)
        wrong = [f"{trace.parent.name}/{trace.name}: {problem}" for trace in traces
                 for problem in problems_on_library(LIBRARY, trace)]
        if wrong:
            self.fail("\n".join(["", *wrong, HINT]))

    def test_a_stale_trace_of_the_core_or_the_node_breaks_the_rule(self):
        copy = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "t.textproto")
        for name in ("votes_for_any_log", "pre_voting_node_hides_its_term"):
            text = (TRACES / f"{name}.textproto").read_text()
            for changed, problem in (
                    (re.sub(r" term: ", r"\g<0>90", text), "do not apply"),
                    (text + 'milestones { name: "disk full" count: 1 }\n', "disk full")):
                copy.write_text(changed)
                self.assertIn(problem, " ".join(problems_on_library(LIBRARY, copy)))

    def test_a_violation_breaks_the_rule(self):
        self.assertIn("the library violates", " ".join(
            problem for trace in traces_in("failures")
            for problem in problems_on_library(LIBRARY, trace)))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
