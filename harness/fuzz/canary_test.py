#!/usr/bin/env python3
"""libFuzzer finds a mutant with schedules of segments.

    canary_test.py PLANTED SOUND INVARIANT RUNS RAFTPROOF [--instrumented]

PLANTED and SOUND are schedule_fuzz with and without the mutant. From an empty
corpus, PLANTED must violate INVARIANT within RUNS executions, and again with its
crash file; SOUND must not. Without instrumentation, only the coverage goals make
the fuzzer keep inputs.
"""

import json
import os
import pathlib
import re
import subprocess
import sys

PLANTED, SOUND, RAFTPROOF = (os.path.abspath(sys.argv[i]) for i in (1, 2, 5))
INVARIANT, RUNS = sys.argv[3:5]
INSTRUMENTED = sys.argv[6:] == ["--instrumented"]
TEMPORARY = pathlib.Path(os.environ["TEST_TMPDIR"])

# Looking for leaks would run inputs twice, with sanitizers only.
OPTIONS = ("-seed=2", f"-runs={RUNS}", "-entropic=0",
           "-detect_leaks=0", f"-artifact_prefix={TEMPORARY}/", "--report")
REPORT = re.compile(r"^schedule_fuzz: (\d+) runs, .*, "
                    r"(\d+) abstract states in .*$",
                    re.MULTILINE)
FELL = re.compile(r"^schedule_fuzz: (\w+) violated at action .*$", re.MULTILINE)


def run(program, *arguments):
    """Returns how many schedules were run, how many shapes of worlds were seen,
    and the line that tells what fell if anything did."""
    done = subprocess.run((program, *arguments), cwd=TEMPORARY, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, stdin=subprocess.DEVNULL)
    said = done.stdout.decode(errors="replace")
    report, fell = REPORT.search(said), FELL.search(said)
    # Whatever else ends a fuzzer is no finding.
    if not report or (done.returncode != 0) != (fell is not None):
        sys.exit(f"{program} ended with {done.returncode}:\n{said[-4000:]}")
    print(f"{pathlib.Path(program).name}: {report[0]}")
    if fell:
        print(fell[0])
    return int(report[1]), int(report[2]), fell


def check(holds, claim):
    if not holds:
        sys.exit(f"not so: {claim}")


def kept(name, *flags):
    """The inputs that SOUND keeps."""
    folder = TEMPORARY / name
    folder.mkdir()
    run(SOUND, *OPTIONS, "-runs=100", "-reduce_inputs=0", "-reload=0", *flags,
        folder)
    return [path.read_text() for path in folder.iterdir()]


def main():
    runs, _, fell = run(PLANTED, *OPTIONS)
    check(fell and fell[1] == INVARIANT, f"{INVARIANT} falls")
    check(runs <= int(RUNS), "it falls within the executions that it has")
    left, = TEMPORARY.glob("crash-*")
    _, _, again = run(PLANTED, "--report", left)
    check(again and again[0] == fell[0], "it falls again under what is left")
    _, _, fell = run(SOUND, "--report", left)
    check(not fell, "it does not fall without the bug")

    replayed = subprocess.run((RAFTPROOF, "replay", "--json", left),
                              stdout=subprocess.PIPE, check=True)
    steps = sum(map(int, re.findall(r"^\w+:\d+:\d+:(\d+)", left.read_text(), re.M)))
    check(json.loads(replayed.stdout)["actions"] == steps + 1,
          "raftproof replays every segment and the liveness phase")

    recorded = json.loads(subprocess.check_output(
        (RAFTPROOF, "replay", "--facts", TEMPORARY / f"{INVARIANT}-fuzz.textproto")))
    check(recorded["invariant"] == INVARIANT and
          f" at action {recorded['fingerprints']}: " in again[0], "it leaves the run's trace")

    runs, _, fell = run(SOUND, *OPTIONS)
    check(not fell, "nothing falls without the bug")
    check(runs >= int(RUNS), "the fuzzer has used its executions")
    check(run(SOUND, *OPTIONS, "--actions=20000")[0] < 30, "--actions ends it")

    inputs = kept("fixed", "--set=nodes=5", "--no-settle")
    check(len(inputs) > 20, "inputs are kept")
    check(all("nodes=5" in text and "liveness" not in text for text in inputs),
          "the flags hold for every input")
    if not INSTRUMENTED:
        check(not kept("plain", "--no-shapes"), "--no-shapes hides the goals")
    for flag in ("--set=drive=7", "--set=nodes=60", "--set=reuse_ids=1"):
        check(subprocess.run((SOUND, "-runs=1", flag)).returncode == 2,
              f"{flag} is refused")


if __name__ == "__main__":
    main()
