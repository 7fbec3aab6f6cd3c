"""Runs the library's benchmark with profile-guided optimization.

    ci/profile                  print the table of library_bench
    ci/profile --instructions   also count instructions with valgrind

Builds an instrumented benchmark, runs it to collect a profile, and rebuilds the
benchmark with that profile. The profile is saved in out/profile.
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
        building.run("the profile",
                     (build("with instrumentation", "--config=profiling"),),
                     {**os.environ, **profiles.counting_into(folder)})
        return profiles.flag_for(pathlib.Path(folder))


def main():
    parser = argparse.ArgumentParser(
        prog="ci/profile", description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--instructions", action="store_true",
                        help="also count instructions (takes a minute)")
    flags = ["--instructions"] if parser.parse_args().instructions else []
    if code := subprocess.call((building.ROOT / "ci/setup", "--fuzz")):
        return code
    try:
        bench = build("with the profile", "--config=profiled", count())
    except building.Failed as failure:
        print(f"ci/profile: {failure}", file=sys.stderr)
        return 2
    return subprocess.call((bench, *flags))


if __name__ == "__main__":
    sys.exit(main())
