"""Checks that the invariants of a subject are Raft's rules.

A search of one CPU minute must find 90% of the breaches in rules_tinyraft.py,
and 2,000 runs of each correct Raft must be silent.
"""

import argparse
import shlex
import subprocess
import sys

from ci.checks import switch_search
from harness.support.paths import ROOT

SUBJECTS = ROOT / "harness/subject"
# Whether a minute finds the rarest breaches depends on the seed.
SEED = 1798947481


def command_of(name: str, *arguments: str) -> str:
    return shlex.join(("env", f"PYTHONPATH={SUBJECTS / 'kits/python'}", sys.executable, "-B",
                       str(SUBJECTS / "tests" / name), *arguments))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=SEED)
    parser.add_argument("--without-log", action="store_true",
                        help="only report the share that is found without the capability log")
    options = parser.parse_args()
    print(f"seed {options.seed}", flush=True)
    flags = ("--no-minimize", *(("--without=log",) if options.without_log else ()))
    checks = {}
    for name in () if options.without_log else ("rules_tinyraft.py", "varied_tinyraft.py"):
        result = switch_search.search(command_of(name), "--runs=2000", f"--seed={options.seed}",
                                      *flags)
        print(f"{name}: {result}", flush=True)
        checks[f"{name} is silent"] = not result.signature
    switches = subprocess.run(shlex.split(command_of("rules_tinyraft.py", "--list")), text=True,
                              stdin=subprocess.DEVNULL, capture_output=True,
                              check=False).stderr.split()
    results = switch_search.search_each(
        {switch: command_of("rules_tinyraft.py", switch) for switch in switches},
        options.seed, *flags)
    found = sum(bool(result.signature) for result in results.values())
    print(f"{found} of {len(switches)} breaches found")
    if options.without_log:
        return 0
    checks["90% of the breaches are found"] = found >= 0.9 * len(switches) > 0
    return switch_search.finish(checks)


if __name__ == "__main__":
    sys.exit(main())
