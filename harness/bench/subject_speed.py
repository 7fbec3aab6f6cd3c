"""Measures how fast the harness tests each subject.

    ci/subject_speed etcd --for 5s

Prints, for each adapter of ci/subject, the actions per CPU second of both
processes, the harness's share of that time, and the harness's time for one
request. The last column divides that by the CPU time of a bare round trip over
pipes, which is measured just before each adapter.

Exit codes: 0 measured, 2 bad usage, or a program failed.
"""

import argparse
import json
import pathlib
import shlex
import subprocess
import sys
import tempfile
from typing import Any

from harness.support import building, children, units
from harness.support.command_line import Parser
from harness.support.paths import ROOT
from harness.support.toolchain import tool

SUBJECT = ROOT / "ci/subject"
DEFAULT_ADAPTERS = ["libraft", "raftproof", "etcd", "pysyncobj"]
ROW = "{:<22} {:>13} {:>8} {:>12} {:>9} {:>6}"
HEADER = ROW.format("subject", "actions/CPU s", "harness", "us/request",
                    "us/trip", "ratio")


def output_of(*command: object, codes: tuple[int, ...] = (0,)) -> str:
    done = children.run([str(word) for word in command], text=True,
                        stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    if done.returncode not in codes:
        raise building.Failed(f"{command[0]} failed:\n{done.stderr}")
    return str(done.stdout)


def figures(report: dict[str, Any], trip_seconds: float) -> dict[str, Any]:
    """From the JSON report of `raftproof run --subject`."""
    stats = report["subject_stats"]
    harness = stats["harness_cpu_seconds"]
    total = harness + stats["subject_cpu_seconds"]
    return {"subject": report["subject"],
            "actions_per_cpu_second": report["actions"] / total,
            "harness_share": harness / total,
            "harness_seconds_per_request": harness / stats["requests"],
            "pipe_seconds_per_trip": trip_seconds}


def row(measured: dict[str, Any]) -> str:
    request = measured["harness_seconds_per_request"]
    trip = measured["pipe_seconds_per_trip"]
    return ROW.format(measured["subject"],
                      f"{measured['actions_per_cpu_second']:,.0f}",
                      f"{measured['harness_share']:.0%}", f"{request * 1e6:.1f}",
                      f"{trip * 1e6:.1f}", f"{request / trip:.2f}")


def measure(options: argparse.Namespace, folder: pathlib.Path) -> None:
    print("building", file=sys.stderr)
    output_of(SUBJECT, "--build", *options.adapter)
    program = options.raftproof or building.build(
        "//harness:raftproof", config=("--config=opt",))[0]
    pipes = folder / "pipe_round_trip"
    output_of(tool("clang"), "-O2", "-o", pipes,
              ROOT / "harness/bench/pipe_round_trip.c")
    if not options.json:
        print(HEADER)
    for name in options.adapter:
        trip_seconds = float(output_of(pipes))
        # A subject's bugs are violations, and do not spoil the measurement.
        report = output_of(
            program, "run", "--subject", shlex.join([str(SUBJECT), name]),
            "--for", f"{options.seconds}s", "--jobs", 1, "--no-minimize",
            "--json", "--out", folder / name, codes=(0, 1))
        measured = figures(json.loads(report), trip_seconds)
        print(json.dumps(measured) if options.json else row(measured), flush=True)


def main() -> None:
    parser = Parser("ci/subject_speed", __doc__)
    parser.add_argument("adapter", nargs="*", default=DEFAULT_ADAPTERS,
                        help=f"default: {' '.join(DEFAULT_ADAPTERS)}")
    parser.add_argument("--for", dest="seconds", type=units.seconds, default=20,
                        metavar="TIME", help="time per adapter (default: 20s)")
    parser.add_argument("--raftproof", type=pathlib.Path, metavar="PROGRAM",
                        help="use this program instead of an optimized build")
    parser.add_argument("--json", action="store_true",
                        help="print one JSON object per adapter")
    options = parser.parse_args()
    try:
        with tempfile.TemporaryDirectory() as folder:
            measure(options, pathlib.Path(folder))
    except (building.Failed, OSError) as error:
        print(f"ci/subject_speed: {error}", file=sys.stderr)
        sys.exit(2)


if __name__ == "__main__":
    children.run_tool("ci/subject_speed", main)
