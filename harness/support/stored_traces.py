"""Prepares a trace for corpus/traces, where it is a regression test."""

import re

from harness.support.paths import ROOT

TRACES = ROOT / "corpus/traces"
# The tests of corpus/traces run only the core.
NODE_TRACES = ROOT / "harness/node_sim"
KEPT_ACTIONS_MAX = 60


def is_of_the_node(trace: str) -> bool:
    return bool(re.search(r'^  name: "drive"\n  value: 5$', trace, re.MULTILINE))


def stripped(trace):
    """Without what does not hold in the library without the bug."""
    return re.sub(r"^(fingerprints: .*|no_ops: .*|milestones {\n(  .*\n)*})\n",
                  "", trace, flags=re.MULTILINE)


def named(trace, report):
    """With what it does in the library without the bug, which a test holds."""
    trace += "".join(f'milestones {{\n  name: "{name}"\n  count: {count}\n}}\n'
                     for name, count in report["milestones"].items() if count)
    return trace + (f"no_ops: {report['no_ops']}\n" if report["no_ops"] else "")
