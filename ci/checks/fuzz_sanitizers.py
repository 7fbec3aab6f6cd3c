"""Checks that the default build of schedule_fuzz finds memory errors in the library.

It injects a use after free into each kind of function, a leak and a misaligned
write. The last line is `N passed, N failed`.
"""

import pathlib
import re
import sys
import tempfile

from harness.campaign.engines.fuzzers import flags_of
from harness.mutation import relink
from harness.support import building, children
from harness.support.paths import ROOT
from harness.support.ran import call

LABEL = "//harness/fuzz:schedule_fuzz"
FUNCTIONS = {
    "raft/core/election.cc": "AnswerVote",
    "raft/raw_node.h": "Tick",  # Inline, and only the harness calls it.
    "raft/base/inline_vector.h": "Grow",  # The harness has unsanitized copies.
}
MUTANT = """
  if (const char* const error = std::getenv("MUTANT_%s")) {
    volatile int* volatile block = new int[2]();
    if (*error == 'I') *(int*)((char*)block + 1) = 0;
    if (*error != 'L') delete[] block;
    if (*block == 7) block = nullptr;
  }
"""
CASES = [*((name, "heap-use-after-free") for name in FUNCTIONS.values()),
         ("AnswerVote", "LeakSanitizer"), ("AnswerVote", "ILL on unknown address")]


def mutated(file: str, function: str) -> str:
    text, count = re.subn(rf"void (\w+::)?{function}\([^;{{]*\{{",
                          r"\g<0>" + MUTANT % function, (ROOT / file).read_text())
    if count != 1:
        sys.exit(f"{file}: expected one definition of {function}")
    return f"#include <cstdlib>\n{text}"


def finds(program: pathlib.Path, function: str, error: str) -> bool:
    with tempfile.TemporaryDirectory() as folder:
        ran = call(program, *flags_of("schedule_fuzz"), "-seed=1", "-runs=200", seconds=300,
                   environment={f"MUTANT_{function}": error}, cwd=folder)
        left, named = (("leak-*", "Direct leak") if error == "LeakSanitizer" else
                       ("sanitizer-fuzz.textproto", f"::{function}"))
        found = error in ran.errors and named in ran.errors and any(pathlib.Path(folder).glob(left))
    print(f"{'' if found else ran.errors[-3000:] + 'failed: '}{error} in {function}", flush=True)
    return found


def main() -> None:
    try:
        building.run("the tools", (ROOT / "ci/setup", "--fuzz"))
        build = relink.Build([LABEL], "fuzz-cluster")
        program = build.link({file: mutated(file, name) for file, name in FUNCTIONS.items()}, [LABEL])[LABEL]
    except building.Failed as error:
        sys.exit(str(error))
    passed = sum(finds(program, *case) for case in CASES)
    print(f"{passed} passed, {len(CASES) - passed} failed")
    sys.exit(passed < len(CASES))


if __name__ == "__main__":
    children.run_tool("fuzz_sanitizers", main)
