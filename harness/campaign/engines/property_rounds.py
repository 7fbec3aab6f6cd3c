"""The process of a slice of properties: runs rounds of them in turn, each from a new seed.

    python3 -m harness.campaign.engines.property_rounds JOB.json

It prints a JSON report, after the first failure or when its time is over.
SIGUSR1 ends it after the current round, and SIGTERM at once.
"""

import contextlib
import dataclasses
import itertools
import json
import pathlib
import re
import signal
import sys
import tempfile
import time

from harness.support.paths import ROOT
from harness.support.ran import call

PASSED = re.compile(r"^\[  PASSED  \] [1-9]", re.MULTILINE)
CASES_MIN = 100  # RapidCheck's default.
CASES_MAX = 200_000  # A round keeps a record of each case.
ROUND_SECONDS = 0.2
OUTPUT_MAX = 3000  # Characters.


@dataclasses.dataclass
class Round:
    label: str
    name: str
    program: str
    cases: int = CASES_MIN
    seed: int = 0

    @property
    def parameters(self) -> str:
        return f"seed={self.seed} max_success={self.cases}"

    def failure(self, seconds: float) -> str | None:
        """Returns the output, unless the property holds."""
        with tempfile.TemporaryDirectory() as scratch:
            # A shared test program selects its cases by the name that it is run as.
            link = pathlib.Path(scratch, self.label.partition(":")[2])
            link.symlink_to(self.program)
            (temporary := pathlib.Path(scratch, "tmp")).mkdir()
            ran = call(link, f"--gtest_filter={self.name}", cwd=ROOT, seconds=seconds,
                       environment={"RC_PARAMS": self.parameters, "TEST_TMPDIR": str(temporary)})
        if ran.late:
            return f"it has not ended after {seconds:g} s"
        output = ran.output + ran.errors
        if ran.code:
            return output[-OUTPUT_MAX:] or f"it has ended with {ran.code}"
        return None if PASSED.search(output) else "the program has no such test"


def main() -> None:
    job = json.loads(pathlib.Path(sys.argv[1]).read_text())
    rounds, (first, last) = [Round(**one) for one in job["rounds"]], job["seeds"]
    end, cases, seed, failed = [time.monotonic() + job["seconds"]], 0, first, None
    signal.signal(signal.SIGUSR1, lambda *_: end.append(0))
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with contextlib.suppress(KeyboardInterrupt):
        for one in itertools.cycle(rounds):
            one.seed, began = seed, time.monotonic()
            output = one.failure(job["hang_seconds"])
            seed, cases = seed + 1, cases + one.cases
            if output is not None:
                failed = {"round": dataclasses.asdict(one), "output": output}
            if failed or seed == last or time.monotonic() >= min(end):
                break
            fitting = int(one.cases * ROUND_SECONDS / (time.monotonic() - began))
            one.cases = max(min(fitting, CASES_MAX), CASES_MIN)
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    print(json.dumps({"cases": cases, "end": seed, "failed": failed,
                      "rounds": [dataclasses.asdict(one) for one in rounds]}))


if __name__ == "__main__":
    main()
