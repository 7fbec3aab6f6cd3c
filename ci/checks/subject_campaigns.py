"""Runs a campaign with fresh seeds on every adapter of ci/subject.

A subject with traces in corpus/subjects/ must show one of their invariants
again, and any other subject must show no violation. The stores are kept in
out/subject-campaigns/. The last line is `N passed, N failed`.
"""

import argparse
import shlex
import shutil
import subprocess
import sys

from ci.checks.subject_traces import CORPUS, read_index
from harness.campaign import finish, trace_set
from harness.campaign.engines.subjects import invariant_of
from harness.campaign.store import Store
from harness.support import units
from harness.support.paths import ROOT

SCRIPT = ROOT / "ci/subject"
STORES = ROOT / "out/subject-campaigns"


def failure_of(name: str, options: list[str]) -> str | None:
    store = STORES / name
    shutil.rmtree(store, ignore_errors=True)
    code = subprocess.run(
        (ROOT / "ci/campaign", "--subject", shlex.join((str(SCRIPT), name)),
         "--store", store, *options), check=False).returncode
    if code not in (finish.GOOD, finish.RED):
        return f"the campaign ended with exit code {code}"
    results = Store(store, read=True)
    if any(engine["died"] for run in results.runs().values()
           for engine in run["engines"].values()):
        return "an engine failed"
    found = {invariant_of(row["signature"]) for row in trace_set.violations(results).values()}
    if not (CORPUS / name).is_dir():
        return f"violated {', '.join(sorted(found))}" if found else None
    stored = {row.invariant for row in read_index(CORPUS / name)}
    print(f"{name}: found again: {', '.join(sorted(stored & found)) or 'none'}"
          f"; not found: {', '.join(sorted(stored - found)) or 'none'}")
    return None if stored & found else "no known bug was found again"


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog="Other options go to ci/campaign.",
        allow_abbrev=False)
    parser.add_argument("--for", dest="seconds", type=units.seconds,
                        required=True, metavar="TIME", help="for all subjects")
    parser.add_argument("--only", metavar="NAME,NAME")
    options, rest = parser.parse_known_args()
    names = options.only.split(",") if options.only else subprocess.run(
        (SCRIPT, "--list"), text=True, stdout=subprocess.PIPE,
        check=True).stdout.split()
    failed = 0
    for name in names:
        print(f"== {name}", flush=True)
        share = options.seconds / len(names)
        if failure := failure_of(name, ["--for", f"{share:.1f}s", *rest]):
            print(f"failed: {name}: {failure}", flush=True)
            failed += 1
    print(f"{len(names) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
