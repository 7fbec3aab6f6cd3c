"""The files that a program writes: fingerprints, pages and lists."""

import os
import pathlib
import subprocess
import sys
import tempfile

from ci.checks import message_table
from ci.refreshing import fuzz_page
from ci.refreshing.changes import Changes, committed, lines_changed, name_of
from harness.support import building
from harness.support.paths import ROOT

CORE_GOLDEN, NODE_GOLDEN = "corpus/golden.txt", "corpus/golden_node.txt"
REWRITE_GOLDEN = "//harness/run:rewrite_golden"
# Each file, and the program that prints it.
PRINTED = {"docs/invariants.md": "//invariants:print_manual",
           "docs/goals.md": "//invariants:print_goals",
           "docs/settings.md": "//harness:print_settings",
           "docs/faults.md": "//harness/action:print_faults",
           NODE_GOLDEN: "//harness/node_sim:print_golden"}
# Each list that follows from the sources alone, and the command that rewrites it.
LISTS = {message_table.TABLE: (sys.executable, "-m", message_table.__name__),
         fuzz_page.PAGE: (sys.executable, "-m", fuzz_page.__name__)}


def call(*command: str | pathlib.Path, **variables: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, cwd=ROOT, env=os.environ | variables, text=True,
                          check=False, capture_output=True)


def refresh_lists(changes: Changes) -> None:
    """Comes before the build, which compiles the message table."""
    for name, command in LISTS.items():
        old, done = (ROOT / name).read_text(), call(*command)
        if done.returncode:
            changes.needs_repair(ROOT / name, done.stderr.strip())
        elif (new := (ROOT / name).read_text()) != old:
            changes.written.append(f"{name}: {lines_changed(old, new)}")


def refresh(changes: Changes) -> set[str]:
    """Returns the backends whose seeded runs differ from the last commit's."""
    rewrite, *printers = building.build(REWRITE_GOLDEN, *PRINTED.values())
    results = {ROOT / name: call(program) for name, program in zip(PRINTED, printers)}
    with tempfile.TemporaryDirectory() as scratch:
        copy = pathlib.Path(scratch, CORE_GOLDEN)
        copy.parent.mkdir()
        copy.touch()
        results[ROOT / CORE_GOLDEN] = done = call(rewrite, BUILD_WORKSPACE_DIRECTORY=scratch)
        done.stdout = copy.read_text()
    for path, done in results.items():
        if done.returncode:
            changes.failures.append(
                f"{name_of(path)}: {done.stderr.strip() or f'exit code {done.returncode}'}")
        else:
            changes.propose(path, done.stdout)
    return {backend for backend, name in (("core", CORE_GOLDEN), ("node", NODE_GOLDEN))
            if committed(ROOT / name) not in (None, results[ROOT / name].stdout)}
