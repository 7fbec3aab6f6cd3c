"""Checks the mutants in corpus/bugs/: bugs_test.py RAFTPROOF

Every patch applies and has a valid header. Every invariant is the first to
detect some mutant. The stored results (scoreboard.json, chaos.json) agree with
the headers. Every entry of catalogue.json names a patch or an existing test.
"""

import json
import re
import sys

from harness.mutation import catalogue
from harness.mutation.planted_bugs import planted_bugs
from harness.support.paths import ROOT
from harness.support.stored_traces import facts, is_of_the_node

BUGS_MIN = 75
DOOR_ACTIONS_MAX = 30


def unproven(root, bugs):
    """Yields the invariants that are the first to catch no planted bug."""
    table = "".join((root / f"invariants/{name}.cc").read_text()
                    for name in ("all", "server_invariants"))
    names = re.findall(r'^ +\{"(\w+)",', table, re.MULTILINE)
    if not names:
        yield "invariants/all.cc: no invariants found in the table"
    proven = {bug.header.get("invariant") for bug in bugs.values()
              if not bug.equivalent}
    for name in names:
        if name not in proven:
            yield f"invariants/all.cc: no mutant expects a violation of {name}"
    for other in ("subject", "node"):
        table = (root / f"invariants/{other}_invariants.cc").read_text()
        names += re.findall(r'^ +\{"(\w+)",', table, re.MULTILINE)
    for name in sorted(proven - set(names) - {None}):
        yield f"a mutant expects {name}, which is not in invariants/all.cc"


def is_shown_by_trace(root, name):
    """Whether a trace of the bug is so short that only the search is missing, or
    a long search of the node has left it."""
    trace = root / f"corpus/traces/{name}.textproto"
    if not trace.exists():
        return False
    recorded = facts(sys.argv[1], trace)
    return recorded["actions"] <= DOOR_ACTIONS_MAX or (
        is_of_the_node(recorded) and bool(recorded["strategy"]))


def unshown(root, bugs, board):
    """Yields the bugs of which the scoreboard does not show what they say."""
    for name, bug in bugs.items():
        if bug.equivalent and (bug.header.get("test") or
                               bug.header.get("chaos")):
            continue
        if name not in board:
            yield f"{name} has no scoreboard row: run ci/hunt {name} --store"
            continue
        rows = board[name]["engines"].values()
        fell = {row["invariant"] for row in rows if row["found"]}
        # A search can violate another invariant first.
        if board[name].get("trace") and (fell or is_shown_by_trace(root, name)):
            fell.add(board[name]["trace"])
        if not bug.equivalent and bug.header.get("invariant") not in fell:
            shown = " and ".join(sorted(fell)) or "none"
            yield (f"{bug.patch.name} expects a violation of "
                   f"{bug.header.get('invariant')}, but the scoreboard has "
                   f"{shown}")


def unfired(bugs, found):
    """Yields the bugs that ci/chaos has not found as they say."""
    for name, bug in bugs.items():
        if not (expected := bug.header.get("chaos")):
            continue
        if name not in found:
            yield f"{name} is not in chaos.json: ci/chaos --bugs {name} --store"
        elif not bug.explains(found[name]["fell"]):
            yield (f"{bug.patch.name} expects ci/chaos to report '{expected}', "
                   f"but chaos.json has '{found[name]['fell']}'")
    for name in found:
        if name not in bugs or not bugs[name].header.get("chaos"):
            yield f"chaos.json: {name} is not a mutant with `# chaos:`"


def main():
    root = ROOT
    bugs = planted_bugs(root)
    wrong = []
    for bug in bugs.values():
        wrong.extend(bug.wrong())
        wrong.extend(bug.untested(root))
        if complaint := bug.apply(root, "--dry-run"):
            wrong.append(f"{bug.patch.name} does not apply:\n{complaint}")
    if len(bugs) < BUGS_MIN:
        wrong.append(f"{len(bugs)} mutants, expected at least {BUGS_MIN}")
    wrong.extend(unproven(root, bugs))
    board = json.loads((root / "corpus/bugs/scoreboard.json").read_text())
    wrong.extend(unshown(root, bugs, board["bugs"]))
    found = json.loads((root / "corpus/bugs/chaos.json").read_text())
    wrong.extend(unfired(bugs, found))
    wrong.extend(catalogue.wrong(root, bugs))
    for what in wrong:
        print(what, file=sys.stderr)
    print(f"{len(bugs)} mutants, {len(wrong)} errors")
    sys.exit(1 if wrong else 0)


if __name__ == "__main__":
    main()
