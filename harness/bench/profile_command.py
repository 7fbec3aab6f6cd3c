"""The library's benchmark with profile-guided optimization.

    ci/profile                  prints the table of library_bench
    ci/profile --instructions   with instructions, counted by valgrind

Builds the benchmark so that it counts its branches, runs it, and builds it
again for what was counted. The profile is left in out/profile.
"""

import argparse
import os
import pathlib
import subprocess
import sys
import tempfile

from harness.bench import profiles
from harness.support import building


def build(how, *flags):
    print(f"== building {how}", flush=True)
    return building.build("//harness/bench:library_bench", config=flags)[0]


def count():
    """Returns the flag that builds for what was counted."""
    with tempfile.TemporaryDirectory() as folder:
        building.run("the profile", (build("to count", "--config=profiling"),),
                     {**os.environ, **profiles.counting_into(folder)})
        return profiles.flag_for(pathlib.Path(folder))


def main():
    parser = argparse.ArgumentParser(
        prog="ci/profile", description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--instructions", action="store_true",
                        help="counts them, too: takes a minute")
    flags = ["--instructions"] if parser.parse_args().instructions else []
    if code := subprocess.call((building.ROOT / "ci/setup", "--fuzz")):
        return code
    try:
        bench = build("for what was counted", "--config=profiled", count())
    except building.Failed as failure:
        print(f"ci/profile: {failure}", file=sys.stderr)
        return 2
    return subprocess.call((bench, *flags))


if __name__ == "__main__":
    sys.exit(main())
