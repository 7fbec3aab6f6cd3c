#!/usr/bin/env python3
"""Counts the results of one `bazel test` run and prints `N passed, N failed`.

Reads the labels of the expected tests from standard input. A test without a
result, for example after a build error, counts as failed. A test that is
incompatible with the configuration (target_compatible_with) is reported as
skipped. If Bazel failed but no test did, that counts as one failure. The logs
and output files of failed tests are copied to out/failed-tests/.
"""

import argparse
import json
import pathlib
import shutil
import sys
import urllib.parse

KEPT = pathlib.Path(__file__).resolve().parent.parent / "out/failed-tests"


def statuses(events):
    """The status of each test, by label; SKIPPED if it says that it does not go
    with the configuration."""
    if not events.exists():
        return {}
    found = {}
    for line in events.read_text().splitlines():
        event = json.loads(line)
        label = event["id"].get("testSummary", {}).get("label")
        if label:
            found[label] = event["testSummary"]["overallStatus"]
        label = event["id"].get("targetCompleted", {}).get("label")
        if label and event.get("aborted", {}).get("reason") == "SKIPPED":
            found[label] = "SKIPPED"
    return found


def keep_outputs(events: pathlib.Path) -> None:
    for line in events.read_text().splitlines() if events.exists() else ():
        event = json.loads(line)
        result = event.get("testResult", {})
        if result.get("status", "PASSED") == "PASSED":
            continue
        test = event["id"]["testResult"]
        folder = KEPT / test["label"].lstrip("@/").replace(":", "/")
        folder.mkdir(parents=True, exist_ok=True)
        for output in result.get("testActionOutput", ()):
            file = pathlib.Path(urllib.parse.unquote(
                urllib.parse.urlparse(output["uri"]).path))
            if file.is_file():
                shutil.copyfile(file, folder / f"{test.get('shard', 1)}-{file.name}")


def main():
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("events", type=pathlib.Path,
                        help="the file written by --build_event_json_file")
    parser.add_argument("exit_code", type=int, help="Bazel's exit code")
    options = parser.parse_args()
    exit_code = options.exit_code
    found = statuses(options.events)
    keep_outputs(options.events)
    labels = set(sys.stdin.read().split())
    labels |= {label for label, status in found.items() if status != "SKIPPED"}
    for label in sorted(l for l in labels if found.get(l) == "SKIPPED"):
        print(f"skipped: {label}")
        labels.remove(label)
    failed = sorted(l for l in labels if found.get(l) != "PASSED")
    for label in failed:
        print(f"failed: {label} {found.get(label, 'NO RESULT')}")
    passed = len(labels) - len(failed)
    others = 1 if exit_code and not failed else 0
    if others:
        print(f"failed: bazel itself (exit code {exit_code})")
    print(f"{passed} passed, {len(failed) + others} failed")


if __name__ == "__main__":
    main()
