"""Injects mutants into the key-value server and checks that chaos tests find
them.

    ci/chaos --bugs NAME,NAME [--for 10m] [--seed N] [--store]

If a mutant's patch has a `# chaos:` line, only a failure that it names counts.
With a `# server:` line, the trials run under the supervisor.

The last line is `N passed, N failed`. Exit codes: 0 all mutants were found, 1 a
mutant was missed or did not build, 2 bad usage or the test could not run.
"""

import argparse
import json
import subprocess
import sys
import time

from harness.mutation.planted_bugs import PlantedBug, planted_bugs
from harness.mutation.relink import Build
from harness.support import children
from harness.support.building import Failed
from harness.support.paths import ROOT
from harness.support.units import seconds

FOUND = ROOT / "corpus/bugs/chaos.json"
OUT = ROOT / "out/chaos-bugs"
SERVER = "//raft/example/kv_server:kv_server"
CLIENT = "//raft/example/kv_server:kv"
CHECKER = "//harness:raftproof"


def refuse(why):
    print(f"ci/chaos: {why}", file=sys.stderr)
    sys.exit(2)


def parse():
    parser = argparse.ArgumentParser(
        prog="ci/chaos", description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bugs", required=True, metavar="NAMES",
                        help="comma-separated mutants from corpus/bugs/, or "
                             "`all` for those with a `# chaos:` line")
    parser.add_argument("--for", dest="seconds", type=seconds, default=600,
                        metavar="TIME",
                        help="time limit per mutant (default: 10m)")
    parser.add_argument("--seed", type=int, default=1,
                        help="seed of the first trial (default: 1)")
    parser.add_argument("--store", action="store_true",
                        help="record each violation, and the time to find it, "
                             "in corpus/bugs/chaos.json")
    options = parser.parse_args()
    bugs = planted_bugs(ROOT)
    names = options.bugs.split(",")
    if options.bugs == "all":
        names = [name for name, bug in bugs.items() if bug.header.get("chaos")]
    for name in names:
        if name not in bugs:
            parser.error(f"unknown mutant '{name}'; `ci/raftproof bugs` lists "
                         "them")
    return options, [bugs[name] for name in names]


def unmodified_build() -> Build:
    subprocess.run([ROOT / "ci/setup", "--fuzz"], check=True)
    try:
        return Build([SERVER, CLIENT, CHECKER, "//harness:raftproof_supervisor"])
    except Failed as error:
        refuse(error)


def require_run(bug: PlantedBug, code: int) -> None:
    """Exits if the code of ci/chaos says that its trials could not run."""
    if code not in (0, 1, 3):
        refuse(f"the test of {bug.name} exited with code {code}")


def run_trials(server, checker, bug, seed, limit):
    """Runs trials until one fails or the time is up. Returns their time, and
    the failure if there is one."""
    out, began = OUT / bug.name, time.monotonic()
    chosen, described = bug.header.get("faults"), bug.header.get("server")
    done = children.run(
        [sys.executable, "-P", "-m", "harness.chaos.chaos", server, checker,
         "--for", f"{limit:g}", "--seed", str(seed), "--until-fall", "--out", out,
         *([f"--faults={chosen}"] if chosen else []),
         *(["--server", described, "--no-minimize"] if described else [])],
        stdout=subprocess.DEVNULL)
    require_run(bug, done.returncode)
    rows = json.loads((out / "report.json").read_text())["falls"]
    return {"seconds": time.monotonic() - began,
            "fell": [{"seed": int(row["seed"]), "what": row["evidence"]}
                     for row in rows]}


def hunt(server, checker, bug, options):
    """Returns the first failure that fits the mutant's header, or None."""
    seed, spent = options.seed, 0
    while spent < options.seconds:
        report = run_trials(server, checker, bug, seed, options.seconds - spent)
        if not report["fell"]:
            break
        spent += max(report["seconds"], 1)
        fall = report["fell"][0]
        what = fall["what"].replace(f"{OUT / bug.name}/", "").replace(f"{ROOT}/", "")
        if bug.explains(what):
            return {"seconds": round(spent), "seed": fall["seed"], "fell": what}
        print(f"{bug.name}: seed {fall['seed']} does not count: expected "
              f"'{bug.header['chaos']}', but got: {what}", flush=True)
        seed = fall["seed"] + 1
    return None


def store(name, fall):
    kept = json.loads(FOUND.read_text()) if FOUND.exists() else {}
    kept[name] = fall
    FOUND.write_text(json.dumps(kept, indent=1, sort_keys=True) + "\n")


def main():
    children.interruptible()
    options, bugs = parse()
    missed = 0
    build = unmodified_build()
    for bug in bugs:
        try:
            server = build.link(bug.patched(ROOT), [SERVER])[SERVER]
        except Failed as error:
            fall, why = None, error
        else:
            server.with_name("kv").symlink_to(build.program(CLIENT))
            fall = hunt(server, build.program(CHECKER), bug, options)
            why = f"not found in {options.seconds:g} s"
        if not fall:
            missed += 1
            print(f"{bug.name}: {why}", flush=True)
            continue
        print(f"{bug.name}: found in {fall['seconds']} s: {fall['fell']}",
              flush=True)
        if options.store:
            store(bug.name, fall)
    print(f"{len(bugs) - missed} passed, {missed} failed")
    sys.exit(1 if missed else 0)


if __name__ == "__main__":
    main()
